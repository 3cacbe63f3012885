//! The steps of a request that has a body and no idempotency key.

use bronzeward_api::routes::Endpoint;
use bronzeward_api::{Checked, SentInput};
use bronzeward_engine::observed::Caller;
use bronzeward_engine::ports::Notifier;
use bronzeward_engine::request::{EpochRead, Refused};
use bronzeward_engine::world::World;
use bronzeward_words::Action;
use bronzeward_words::id::EpochId;

use super::Call;
use crate::headers;
use crate::reply::{Answered, ok};
use crate::sent::Sent;

impl<W: World, E: Endpoint> Call<'_, W, E> {
    /// The body of a request that changes nothing.
    pub async fn body(&mut self) -> Result<E::Request, Refused>
    where
        E::Request: Checked,
    {
        let body = self.accepted.take_body();
        Ok(Sent::new(&self.headers, body).typed(self.route).await?)
    }

    /// Accepts a command: headers, body, principal, in this order.
    pub async fn command(&mut self) -> Result<(Caller, E::Request), Refused>
    where
        E::Request: Checked,
    {
        let expected_epoch = headers::expected_epoch(&self.headers)?;
        let body = self.body().await?;
        Ok((self.caller(expected_epoch).await?, body))
    }

    /// The same for an input, whose body needs a place.
    pub async fn input(&mut self) -> Result<(Caller, SentInput), Refused> {
        let body = self.accepted.take_body();
        let sent = Sent::new(&self.headers, body);
        let expected_epoch = headers::expected_epoch(&self.headers)?;
        let input = self.app.readers.input(self.route, sent).await?;
        Ok((self.caller(expected_epoch).await?, input))
    }

    async fn caller(&self, expected_epoch: Option<EpochId>) -> Result<Caller, Refused> {
        Ok(Caller {
            actor: self.actor().await?,
            expected_epoch,
            request: self.request,
        })
    }

    /// Answers what has committed, and wakes the worker that goes on from its act.
    pub fn done(&self, act: Option<Action>, read: EpochRead, body: &E::Answer) -> Answered<E> {
        if let Some(worker) = act.and_then(|act| act.wake) {
            self.app.notifier.wake(worker);
        }
        self.reads.report(read);
        ok(body)
    }
}
