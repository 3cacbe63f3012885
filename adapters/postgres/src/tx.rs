//! One transaction: statements, then COMMIT or ROLLBACK, on a session of the pool or on a
//! pinned one.
//!
//! A transaction that saw an error, or whose statement was dropped half-way, never sends
//! COMMIT: the server would answer ROLLBACK and the library would call it success. A
//! transaction dropped open takes its connection out of the pool: it would go back with its
//! locks.

mod statements;

use bronzeward_engine::ports::store::StoreError;

use crate::session::exchange::{Stopped, within};
use crate::session::statement::{Load, Statement};
use crate::session::{Place, Pool, Pooled, Session, error};

pub use statements::Asked;
use statements::Wanted;

/// How a transaction begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Read committed, writing.
    Write,
    /// Repeatable read, read only: one state of the database.
    Snapshot,
}

impl Mode {
    const fn begin(self) -> &'static str {
        match self {
            Self::Write => "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE",
            Self::Snapshot => "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY",
        }
    }
}

enum Holder {
    Pooled(Box<Pooled>),
    Pinned(Box<Session>),
    /// From a place that it goes back to.
    Lent(Box<Session>, Place),
}

impl Holder {
    fn session(&mut self) -> &mut Session {
        match self {
            Self::Pooled(session) => session,
            Self::Pinned(session) | Self::Lent(session, _) => session,
        }
    }

    /// Ends the session instead of giving it back.
    fn discard(self) {
        match self {
            Self::Pooled(session) => Pooled::take(*session).cut(),
            Self::Pinned(session) | Self::Lent(session, _) => session.cut(),
        }
    }

    /// Gives the session back after a transaction that has ended.
    fn give_back(self) {
        if let Self::Lent(session, place) = self {
            place.put(session);
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    Open,
    /// A statement was sent and its answer not read: the server's state is not known.
    UnderWay,
    Failed,
}

impl Place {
    /// Begins a transaction on the session here, which is back once that has ended in order.
    pub(crate) async fn begin(&self, mode: Mode) -> Result<Transaction, StoreError> {
        let session = self.take()?;
        Transaction::begin(Holder::Lent(session, self.clone()), mode).await
    }
}

/// An open transaction.
#[must_use]
pub struct Transaction {
    /// None once it ended.
    holder: Option<Holder>,
    progress: Progress,
    /// Its BEGIN, until that is sent.
    beginning: Option<Mode>,
    /// What goes out with the next statement whose answer somebody waits for.
    unsent: Vec<(Statement, Wanted)>,
    /// Whether a statement whose answer nobody needs stays unsent until then.
    deferring: bool,
}

impl Pool {
    /// Begins a transaction on a session of the pool.
    pub async fn begin(&self, mode: Mode) -> Result<Transaction, StoreError> {
        Transaction::begin(Holder::Pooled(Box::new(self.session().await?)), mode).await
    }

    /// [`Self::begin`] for a transaction that sends nothing before somebody waits for an answer.
    pub async fn begin_deferring(&self, mode: Mode) -> Result<Transaction, StoreError> {
        let mut transaction = self.outside().await?;
        (transaction.beginning, transaction.deferring) = (Some(mode), true);
        Ok(transaction)
    }

    async fn outside(&self) -> Result<Transaction, StoreError> {
        let session = self.session().await?;
        Ok(Transaction::on(Holder::Pooled(Box::new(session))))
    }

    /// The rows of one statement that is a transaction by itself. A read that failed or was
    /// dropped half-way ends the session, as it does in a longer transaction.
    pub(crate) async fn read_alone<U: Send + 'static>(
        &self,
        query: impl Load<U>,
    ) -> Result<Vec<U>, StoreError> {
        let mut alone = self.outside().await?;
        let limit = alone.session()?.first_answer();
        let rows = within(limit, alone.load(query)).await;
        let rows = rows.ok_or(StoreError::Unavailable)??;
        drop(alone.release()?);
        Ok(rows)
    }
}

impl Session {
    /// Begins a transaction on a pinned session; [`Transaction::commit_pinned`] gives it back.
    pub async fn begin(self, mode: Mode) -> Result<Transaction, StoreError> {
        Transaction::begin(Holder::Pinned(Box::new(self)), mode).await
    }

    /// One statement outside a transaction.
    pub(crate) async fn load<U, Q: Load<U>>(&mut self, query: Q) -> Result<Vec<U>, StoreError> {
        let statement = query.statement()?;
        let answer = self.exchange(None, &[statement]).await?.pop();
        statements::decoded(&answer.unwrap_or_default(), Q::decode)
    }
}

impl Transaction {
    const fn on(holder: Holder) -> Self {
        Self {
            holder: Some(holder),
            progress: Progress::Open,
            beginning: None,
            unsent: Vec::new(),
            deferring: false,
        }
    }

    async fn begin(holder: Holder, mode: Mode) -> Result<Self, StoreError> {
        let mut transaction = Self::on(holder);
        transaction.beginning = Some(mode);
        transaction.send_all().await?;
        Ok(transaction)
    }

    /// Refuses to go on: what was read cannot be. COMMIT is refused from here on.
    pub fn fault(&mut self, what: &'static str) -> StoreError {
        self.fail(error::fault(what))
    }

    fn fail(&mut self, error: StoreError) -> StoreError {
        self.progress = Progress::Failed;
        self.unsent.clear();
        error
    }

    fn session(&mut self) -> Result<&mut Session, StoreError> {
        let session = self.holder.as_mut().map(Holder::session);
        session.ok_or_else(|| error::fault("a statement after the transaction's end"))
    }

    fn usable(&self) -> Result<(), StoreError> {
        match self.progress {
            Progress::Open => Ok(()),
            Progress::UnderWay | Progress::Failed => {
                Err(error::fault("a statement after a failed one"))
            }
        }
    }

    fn send(&mut self) -> Result<&mut Session, StoreError> {
        self.usable()?;
        self.progress = Progress::UnderWay;
        self.session()
    }

    fn received<T>(&mut self, answer: Result<T, Stopped>) -> Result<T, StoreError> {
        match answer {
            Ok(value) => {
                self.progress = Progress::Open;
                Ok(value)
            }
            Err(Stopped::Failed(error)) => Err(self.fail(error)),
            // It stays under way, so that the session ends with this value.
            Err(Stopped::Astray(error)) => Err(error),
        }
    }

    /// Sends COMMIT and gives the session back.
    pub async fn commit(self) -> Result<(), StoreError> {
        self.end_committed().await.map(Holder::give_back)
    }

    /// [`Self::commit`] for a transaction begun on a pinned session, which comes back.
    pub async fn commit_pinned(self) -> Result<Session, StoreError> {
        match self.end_committed().await? {
            Holder::Pinned(session) => Ok(*session),
            Holder::Pooled(_) | Holder::Lent(..) => {
                Err(error::fault("a session of somebody else's is not pinned"))
            }
        }
    }

    async fn end_committed(mut self) -> Result<Holder, StoreError> {
        if self.progress != Progress::Open {
            self.rollback().await;
            return Err(error::fault("COMMIT after a failed statement"));
        }
        // COMMIT never travels with a write: one that waits for a lock would be committed after
        // this process has died.
        if let Err(error) = self.send_all().await {
            if error != StoreError::Unavailable {
                self.rollback().await;
            }
            return Err(error);
        }
        // Until its answer is read the transaction counts as open, so that a commit that is
        // dropped half-way ends the session.
        let session = self.send()?;
        let (wire, limit) = (session.wire.clone(), session.any_answer());
        wire.expect_answer();
        let answer = within(limit, session.client.batch_execute("COMMIT")).await;
        let answer = answer.ok_or(StoreError::CommitUnknown)?;
        let tag = wire.tag();
        match (answer, tag.as_deref()) {
            (Ok(()), Some("COMMIT")) => self.release(),
            // The server rolled back and the library calls it success.
            (Ok(()), Some("ROLLBACK")) => {
                self.release()?;
                Err(error::fault("ROLLBACK answered to COMMIT"))
            }
            (Ok(()), _) => Err(StoreError::CommitUnknown),
            (Err(_), _) => {
                let failed = error::commit(&wire);
                if failed != StoreError::CommitUnknown {
                    self.release()?;
                }
                Err(failed)
            }
        }
    }

    /// Sends ROLLBACK and gives the session back, or ends it where that is not certain.
    pub async fn rollback(mut self) {
        if self.progress == Progress::UnderWay {
            return;
        }
        self.progress = Progress::Open;
        self.unsent.clear();
        // A failed ROLLBACK leaves the value open, and dropping it ends the session.
        if self.beginning.is_some() || self.batch("ROLLBACK").await.is_ok() {
            // It was open until here.
            let _given_back = self.release().map(Holder::give_back);
        }
    }

    fn release(&mut self) -> Result<Holder, StoreError> {
        self.holder
            .take()
            .ok_or_else(|| error::fault("a transaction ended twice"))
    }
}

impl Drop for Transaction {
    fn drop(&mut self) {
        if let Some(holder) = self.holder.take() {
            holder.discard();
        }
    }
}

#[cfg(test)]
#[path = "tests/tx.rs"]
mod tests;
