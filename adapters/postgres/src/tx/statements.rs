//! The statements of a transaction. Each is queued; whoever needs an answer sends the queue.
//!
//! A query is turned into its text and values at once, so no future holds its type.

use diesel::deserialize;
use diesel::pg::Pg;
use diesel::query_builder::QueryFragment;
use futures::channel::oneshot;
use futures::future::BoxFuture;
use tokio_postgres::Row;

use super::{Mode, Transaction};
use crate::convert::Out;
use crate::session::error;
use crate::session::exchange::Answer;
use crate::session::statement::{Load, Statement};

/// How many statements, and bytes of their values, stay unsent at most.
const UNSENT: (usize, usize) = (64, 1 << 20);

/// What becomes of a statement's answer.
pub(super) enum Wanted {
    Nothing,
    /// It is a fault unless one row was touched.
    OneRow,
    Answer(oneshot::Sender<Answer>),
}

type Decode<U> = fn(&Row) -> deserialize::Result<U>;

/// A query in the queue, for [`Transaction::answer`].
#[must_use]
pub struct Asked<U> {
    answer: oneshot::Receiver<Answer>,
    decode: Decode<U>,
}

pub(super) fn decoded<U>(answer: &Answer, decode: Decode<U>) -> Out<Vec<U>> {
    let rows: Result<_, _> = answer.rows.iter().map(decode).collect();
    rows.map_err(|_| error::fault("a row of an unexpected form"))
}

impl Transaction {
    /// Queues a query, which goes out with the next one whose answer is waited for.
    pub fn ask<U, Q: Load<U>>(&mut self, query: Q) -> Out<Asked<U>> {
        let (answer, decode) = (self.expect(query.statement())?, Q::decode);
        Ok(Asked { answer, decode })
    }

    /// Every row of a query that was asked.
    pub async fn answer<U>(&mut self, asked: Asked<U>) -> Out<Vec<U>> {
        let answer = self.awaited(asked.answer).await?;
        decoded(&answer, asked.decode).map_err(|error| self.fail(error))
    }

    /// Runs a query and reads every row.
    pub fn load<U: Send + 'static>(&mut self, query: impl Load<U>) -> BoxFuture<'_, Out<Vec<U>>> {
        let asked = self.ask(query);
        self.boxed(asked)
    }

    fn boxed<U: Send + 'static>(&mut self, asked: Out<Asked<U>>) -> BoxFuture<'_, Out<Vec<U>>> {
        Box::pin(async move { self.answer(asked?).await })
    }

    /// The first row, or none. The query limits itself where more could match.
    pub fn optional<U: Send + 'static>(
        &mut self,
        query: impl Load<U>,
    ) -> BoxFuture<'_, Out<Option<U>>> {
        let rows = self.load(query);
        Box::pin(async move { Ok(rows.await?.into_iter().next()) })
    }

    /// Exactly one row; none is a fault, since the caller has just locked or written it.
    pub fn one<U: Send + 'static>(&mut self, query: impl Load<U>) -> BoxFuture<'_, Out<U>> {
        let asked = self.ask(query);
        Box::pin(async move {
            let row = self.answer(asked?).await?.into_iter().next();
            row.ok_or_else(|| self.fault("a row that must exist does not"))
        })
    }

    /// Runs a statement; answers how many rows it touched.
    pub fn execute(&mut self, query: impl QueryFragment<Pg>) -> BoxFuture<'_, Out<usize>> {
        let answer = self.expect(Statement::of(&query));
        self.touched(answer)
    }

    fn touched(&mut self, answer: Out<oneshot::Receiver<Answer>>) -> BoxFuture<'_, Out<usize>> {
        Box::pin(async move {
            let touched = self.awaited(answer?).await?.touched;
            Ok(usize::try_from(touched).unwrap_or(usize::MAX))
        })
    }

    /// Runs a statement whose answer nobody needs. A deferring transaction only queues it, and its
    /// failure is that of the call which sends it.
    pub fn post(&mut self, query: impl QueryFragment<Pg>) -> BoxFuture<'_, Out<()>> {
        self.posted(Statement::of(&query), Wanted::Nothing)
    }

    /// [`Self::post`] for a write that must touch one row.
    pub fn post_one(&mut self, query: impl QueryFragment<Pg>) -> BoxFuture<'_, Out<()>> {
        self.posted(Statement::of(&query), Wanted::OneRow)
    }

    fn posted(&mut self, statement: Out<Statement>, wanted: Wanted) -> BoxFuture<'_, Out<()>> {
        Box::pin(async move {
            self.queue(statement, wanted)?;
            let bytes: usize = self.unsent.iter().map(|(one, _)| one.size()).sum();
            match self.deferring && self.unsent.len() < UNSENT.0 && bytes < UNSENT.1 {
                true => Ok(()),
                false => self.send_all().await,
            }
        })
    }

    /// Statements without parameters, in one message.
    pub async fn batch(&mut self, sql: &str) -> Out<()> {
        self.send_all().await?;
        let answer = self.send()?.plain(sql).await;
        self.received(answer)
    }

    /// Waits until every statement that was queued is carried out.
    pub async fn settle(&mut self) -> Out<()> {
        match self.unsent.is_empty() {
            true => Ok(()),
            false => self.send_all().await,
        }
    }

    fn queue(&mut self, statement: Out<Statement>, wanted: Wanted) -> Out<()> {
        self.usable()?;
        let statement = statement.map_err(|error| self.fail(error))?;
        self.unsent.push((statement, wanted));
        Ok(())
    }

    fn expect(&mut self, statement: Out<Statement>) -> Out<oneshot::Receiver<Answer>> {
        let (to, answer) = oneshot::channel();
        self.queue(statement, Wanted::Answer(to))?;
        Ok(answer)
    }

    async fn awaited(&mut self, mut answer: oneshot::Receiver<Answer>) -> Out<Answer> {
        self.settle().await?;
        let answer = answer.try_recv().ok().flatten();
        answer.ok_or_else(|| error::fault("an answer behind a failed statement"))
    }

    /// Boxed: it is part of every statement's future.
    pub(super) fn send_all(&mut self) -> BoxFuture<'_, Out<()>> {
        Box::pin(async move {
            self.usable()?;
            let begin = self.beginning.take().map(Mode::begin);
            let (statements, wanted): (Vec<_>, Vec<_>) = self.unsent.drain(..).unzip();
            let answers = self.send()?.exchange(begin, &statements).await;
            for (answer, wanted) in self.received(answers)?.into_iter().zip(wanted) {
                match wanted {
                    Wanted::OneRow if answer.touched != 1 => {
                        return Err(self.fault("a write of one row touched none or several"));
                    }
                    Wanted::Nothing | Wanted::OneRow => {}
                    Wanted::Answer(to) => drop(to.send(answer)),
                }
            }
            Ok(())
        })
    }
}
