//! Statements that go out together. The server carries them out one after the other, each with a
//! snapshot of its own, so they do what they would do if each were waited for.

use std::pin::{Pin, pin};
use std::time::Duration;

use bronzeward_engine::ports::store::StoreError;
use futures::future::{BoxFuture, MaybeDone, maybe_done};
use futures::{FutureExt as _, TryFutureExt as _, TryStreamExt as _};
use tokio_postgres::{Error, Row};

use super::statement::{BY_VALUES, Statement};
use super::{Session, error};

/// How many statements a session keeps prepared, each with its plan in the server's memory.
const KEPT: usize = 400;

/// A statement with more parameters lists rows, and seldom comes again with as many.
const PARAMETERS: usize = 100;

#[derive(Default)]
pub(crate) struct Answer {
    pub rows: Vec<Row>,
    pub touched: u64,
}

/// Why not all was carried out.
pub(crate) enum Stopped {
    /// At a statement; ROLLBACK can follow.
    Failed(StoreError),
    /// Nobody knows in which state the session is: it must end.
    Astray(StoreError),
}

impl From<Stopped> for StoreError {
    fn from(stopped: Stopped) -> Self {
        let (Stopped::Failed(error) | Stopped::Astray(error)) = stopped;
        error
    }
}

type Sent<'s> = MaybeDone<BoxFuture<'s, Result<Answer, Error>>>;

impl Session {
    /// Sends `begin`, then the statements, and gives the answers of these. That takes one round
    /// trip, and more where one of them is new to the session or a write follows `begin`: behind a
    /// BEGIN that failed it would commit by itself.
    pub(crate) async fn exchange(
        &mut self,
        mut begin: Option<&str>,
        statements: &[Statement],
    ) -> Result<Vec<Answer>, Stopped> {
        let mut answers = Vec::with_capacity(statements.len());
        loop {
            let left = &statements[answers.len()..];
            let goes = |one: &&Statement| self.knows(one) && (begin.is_none() || one.only_reads());
            let (now, later) = left.split_at(left.iter().take_while(goes).count());
            answers.extend(self.round_trip(begin.take(), now).await?);
            match later.first() {
                None => return Ok(answers),
                Some(next) if self.knows(next) => {}
                // Not earlier: preparing locks tables, and may wait.
                Some(next) => self.prepare(next).await?,
            }
        }
    }

    /// Statements without parameters, in one message.
    pub(crate) async fn plain(&self, text: &str) -> Result<(), Stopped> {
        self.wire.expect_answer();
        self.answered(self.client.batch_execute(text)).await
    }

    fn prepared(&self, statement: &Statement) -> Option<&tokio_postgres::Statement> {
        let prepared = self.prepared.get(&statement.text);
        prepared.filter(|prepared| prepared.params() == statement.types)
    }

    /// Whether it can be sent as it is.
    fn knows(&self, statement: &Statement) -> bool {
        self.prepared(statement).is_some()
            || statement.types.len() > PARAMETERS
            || statement.text.contains(BY_VALUES)
    }

    async fn prepare(&mut self, statement: &Statement) -> Result<(), Stopped> {
        if self.prepared.len() >= KEPT {
            self.prepared.clear();
        }
        self.wire.expect_answer();
        let preparing = self.client.prepare_typed(&statement.text, &statement.types);
        let prepared = self.answered(preparing).await?;
        self.prepared.insert(statement.text.clone(), prepared);
        Ok(())
    }

    async fn round_trip(
        &self,
        begin: Option<&str>,
        statements: &[Statement],
    ) -> Result<Vec<Answer>, Stopped> {
        self.wire.expect_answer();
        let begin = begin.map(|text| self.client.batch_execute(text));
        let mut begin: Option<Sent<'_>> =
            begin.map(|begun| maybe_done(begun.map_ok(|()| Answer::default()).boxed()));
        let each = statements.iter();
        let mut sent: Vec<Sent<'_>> = each.map(|one| maybe_done(self.run(one).boxed())).collect();
        // The driver sends a request when it is first polled: this is their order at the server.
        for request in begin.iter_mut().chain(&mut sent) {
            let _answered_below = futures::poll!(request);
        }
        if let Some(begin) = begin {
            match within(self.first_answer(), outcome(begin)).await {
                Some(Ok(_)) => {}
                Some(Err(_)) => return Err(Stopped::Astray(error::begin(&self.wire))),
                None => return Err(Stopped::Astray(StoreError::Unavailable)),
            }
        }
        let mut answers = Vec::with_capacity(sent.len());
        for request in sent {
            answers.push(self.answered(outcome(request)).await?);
        }
        Ok(answers)
    }

    async fn run(&self, statement: &Statement) -> Result<Answer, Error> {
        let values = &statement.values;
        let mut coming = pin!(match self.prepared(statement) {
            Some(prepared) => self.client.query_raw(prepared, values).await?,
            None => {
                let typed: Vec<_> = values.iter().zip(statement.types.clone()).collect();
                self.client.query_typed_raw(&statement.text, typed).await?
            }
        });
        let mut rows = Vec::new();
        while let Some(row) = coming.try_next().await? {
            rows.push(row);
        }
        let touched = coming.rows_affected().unwrap_or(0);
        Ok(Answer { rows, touched })
    }

    async fn answered<T>(
        &self,
        answer: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Stopped> {
        match within(self.any_answer(), answer).await {
            Some(answer) => answer.map_err(|_| Stopped::Failed(error::statement(&self.wire))),
            None => Err(Stopped::Astray(StoreError::Unavailable)),
        }
    }
}

async fn outcome(mut request: Sent<'_>) -> Result<Answer, Error> {
    (&mut request).await;
    let outcome = Pin::new(&mut request).take_output();
    outcome.expect("a request that has ended has its outcome")
}

/// The answer, or none where the server keeps silent for longer than `limit`.
pub(crate) async fn within<T>(
    limit: Option<Duration>,
    answer: impl Future<Output = T>,
) -> Option<T> {
    let Some(limit) = limit else {
        return Some(answer.await);
    };
    let answer = tokio::time::timeout(limit, answer).await.ok();
    if answer.is_none() {
        tracing::warn!("the database did not answer in time");
    }
    answer
}
