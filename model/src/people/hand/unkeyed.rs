//! A request without an idempotency key: it is sent once.

use std::sync::Arc;

use bronzeward_core::problem::ProblemCode;
use bronzeward_engine::observed::Caller;
use bronzeward_engine::ports::Notifier;
use bronzeward_engine::request::Refused;

use super::asked::actor;
use super::{Final, Hand, Route};
use crate::call::call;
use crate::faults::Fault;
use crate::server::Server;

impl Hand {
    /// The answer, or a refusal that is final; neither where the outcome is not known.
    pub async fn unkeyed<T: Send + 'static, F: Future<Output = Result<T, Refused>> + Send>(
        &self,
        route: Route,
        act: impl FnOnce(Arc<Server>, Caller) -> F + Send + 'static,
    ) -> Result<T, Option<ProblemCode>> {
        let server = self.server().ok_or(None)?;
        let (credential, expected_epoch) = (self.credential(), self.expected(route));
        let request = self.request(route, expected_epoch, &credential);
        let ended = call(&self.sim, server.id, async move {
            let caller = Caller {
                actor: actor(&server, route, &credential).await?,
                expected_epoch,
                request,
            };
            let answer = act(Arc::clone(&server), caller).await?;
            if let Some(worker) = route.action.wake {
                server.notifier.wake(worker);
            }
            Ok(answer)
        });
        let ended: Option<Result<T, Refused>> = ended.await;
        let lost = self.sim.state().strikes(Fault::AnswerLost);
        let heard = ended.filter(|_| !lost).ok_or(None)?;
        let heard = heard.map_err(|refused| refused.problem.code);
        self.say(
            route,
            0,
            heard.as_ref().map_or_else(|code| code.as_str(), |_| "done"),
        );
        heard.map_err(|code| code.is_final().then_some(code))
    }
}
