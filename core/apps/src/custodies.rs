//! Reading and changing custodies: the one place where either happens.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bronzeward_custody::{Custody, Deciding, Next, Step, Timing, keys};
use bronzeward_words::apps::{AppAlert, AppRefusal, AppSettings};
use bronzeward_words::id::{AppId, AppSettingsId};
use bronzeward_words::rules::{Rule, Rules};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::ports::{Condition, ControlObjects, Etag, Fault, Runtime, Written};

/// How often a change is decided afresh before its caller is told that others are faster.
const TRIES: usize = 8;

/// One revision, and what a write that follows from it must match.
#[derive(Clone, Debug)]
pub struct Read {
    pub custody: Arc<Custody>,
    pub etag: Etag,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unread {
    Absent,
    Unreadable {
        revision: Option<u64>,
    },
    /// The bucket was restored from a backup. An absent custody has the revision 0.
    WentBack {
        revision: u64,
        seen: u64,
    },
    Fault(Fault),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unchanged {
    Refused(AppRefusal),
    /// Somebody else has written since.
    Stale,
    /// After a fault, the write may still land.
    Unread(Unread),
}

impl Unread {
    pub fn alert(&self) -> Option<AppAlert> {
        match self {
            Unread::Unreadable { .. } => Some(AppAlert::CustodyUnreadable),
            Unread::WentBack { .. } => Some(AppAlert::CustodyWentBack),
            Unread::Absent | Unread::Fault(_) => None,
        }
    }
}

impl fmt::Display for Unread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unread::Absent => f.write_str("it has no custody"),
            Unread::Unreadable { revision: None } => f.write_str("its custody cannot be read"),
            Unread::Unreadable {
                revision: Some(revision),
            } => write!(f, "revision {revision} of its custody cannot be read"),
            Unread::WentBack { revision, seen } => {
                write!(f, "its custody has revision {revision}, and had {seen}")
            }
            Unread::Fault(fault) => fault.fmt(f),
        }
    }
}

impl From<Unchanged> for Fault {
    fn from(unchanged: Unchanged) -> Fault {
        match unchanged {
            Unchanged::Refused(why) => Fault::Away(format!("its custody refuses: {why}")),
            Unchanged::Stale => Fault::Away("others keep writing its custody".to_owned()),
            Unchanged::Unread(unread) => unread.into(),
        }
    }
}

impl From<Unread> for Fault {
    fn from(unread: Unread) -> Fault {
        Fault::Away(unread.to_string())
    }
}

#[derive(Default)]
struct Known {
    highest: u64,
    latest: Option<Read>,
}

/// The control bucket, as one writer uses it.
pub struct Custodies<C, T, R> {
    pub control: Arc<C>,
    pub runtime: Arc<T>,
    pub rules: R,
    pub timing: Timing,
    /// For the log of each custody.
    writer: String,
    known: Mutex<BTreeMap<AppId, Known>>,
}

impl<C: ControlObjects, T: Runtime, R: Rules> Custodies<C, T, R> {
    pub fn new(control: Arc<C>, runtime: Arc<T>, rules: R, timing: Timing, writer: &str) -> Self {
        Self {
            control,
            runtime,
            rules,
            timing,
            writer: writer.to_owned(),
            known: Mutex::default(),
        }
    }

    fn known(&self) -> MutexGuard<'_, BTreeMap<AppId, Known>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// An earlier process has seen this revision.
    pub fn recall(&self, app: AppId, revision: u64) {
        let mut known = self.known();
        let known = known.entry(app).or_default();
        known.highest = known.highest.max(revision);
    }

    /// The highest revision that this process has read or written. It asks nobody.
    pub fn latest(&self, app: AppId) -> Option<Read> {
        self.known().get(&app)?.latest.clone()
    }

    fn learn(&self, read: &Read) {
        let mut known = self.known();
        let known = known.entry(read.custody.app).or_default();
        let onward = read.custody.revision >= known.highest;
        if self.rules.holds(Rule::CustodyNeverBack, onward) {
            (known.highest, known.latest) = (read.custody.revision, Some(read.clone()));
        }
    }

    pub async fn read(&self, app: AppId) -> Result<Read, Unread> {
        // Taken before the request: a later one of this process may be answered first.
        let seen = self.known().get(&app).map_or(0, |known| known.highest);
        let key = keys::custody(app);
        let found = self.control.read(&key).await.map_err(Unread::Fault)?;
        let read = match found {
            None => None,
            Some(found) => Some(match self.latest(app) {
                Some(same) if same.etag == found.etag => same,
                _ => Read {
                    custody: Arc::new(Custody::parse(app, &found.bytes).map_err(|unreadable| {
                        Unread::Unreadable {
                            revision: unreadable.revision,
                        }
                    })?),
                    etag: found.etag,
                },
            }),
        };
        let revision = read.as_ref().map_or(0, |read| read.custody.revision);
        if !self.rules.holds(Rule::CustodyNeverBack, revision >= seen) {
            return Err(Unread::WentBack { revision, seen });
        }
        read.inspect(|read| self.learn(read)).ok_or(Unread::Absent)
    }

    pub fn deciding(&self) -> Deciding<'_, R> {
        let (now, random) = (self.runtime.now(), self.runtime.bits());
        Deciding::new(self.rules, &self.timing, now, random)
    }

    /// Writes what was decided on `read`, or the first revision.
    pub async fn write(&self, read: Option<&Read>, next: Next) -> Result<Read, Unchanged> {
        let condition = read.map_or(Condition::Absent, |read| {
            Condition::Matches(read.etag.clone())
        });
        let condition = self.rules.when(Rule::CustodyAsRead, condition);
        let (at, custody) = (next.at(), next.by(&self.writer));
        let key = keys::custody(custody.app);
        let written = self.put(&key, &custody, condition.unwrap_or(Condition::None), at);
        match written.await {
            Ok(Written::Stored(etag)) => {
                if let Some(entry) = custody.log.last() {
                    let (app, revision) = (custody.app, custody.revision);
                    tracing::info!(%app, revision, kind = %entry.to, "{}", entry.what);
                }
                let custody = Arc::new(custody);
                let read = Read { custody, etag };
                self.learn(&read);
                Ok(read)
            }
            Ok(Written::Refused) => Err(Unchanged::Stale),
            Err(fault) => Err(Unchanged::Unread(Unread::Fault(fault))),
        }
    }

    /// Reads, decides and writes, and does all three again where somebody else was faster.
    pub async fn change(
        &self,
        app: AppId,
        decide: impl Fn(&Custody, &Deciding<'_, R>) -> Step + Send,
    ) -> Result<Read, Unchanged> {
        for _ in 0..TRIES {
            let read = self.read(app).await.map_err(Unchanged::Unread)?;
            let next = decide(&read.custody, &self.deciding()).map_err(Unchanged::Refused)?;
            match self.write(Some(&read), next).await {
                Err(Unchanged::Stale) => {}
                ended => return ended,
            }
        }
        Err(Unchanged::Stale)
    }

    /// Of an object that is no custody.
    pub async fn fetch<V: DeserializeOwned>(&self, key: &str) -> Result<Option<V>, Fault> {
        let found = self.control.read(key).await?;
        let parsed = found.map(|found| serde_json::from_slice(&found.bytes));
        let unfit = |_| Fault::Unfit(format!("{key} of the control bucket cannot be read"));
        parsed.transpose().map_err(unfit)
    }

    pub async fn settings(&self, id: AppSettingsId) -> Result<AppSettings, Fault> {
        let missing = || Fault::Unfit(format!("the control bucket has no settings {id}"));
        self.fetch(&keys::settings(id)).await?.ok_or_else(missing)
    }

    pub async fn put(
        &self,
        key: &str,
        value: &(impl Serialize + Sync),
        condition: Condition,
        at: bronzeward_custody::Moment,
    ) -> Result<Written, Fault> {
        let unfit = |_| Fault::Unfit(format!("{key} has no JSON form"));
        let bytes = serde_json::to_vec(value).map_err(unfit)?;
        self.control.write(key, bytes, condition, at).await
    }
}
