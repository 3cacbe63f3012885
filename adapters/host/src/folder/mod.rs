//! The port `AppFolder` on a folder of this machine.

mod aside;
mod layout;
mod lock;
mod pack;
mod unpack;
mod walk;

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::Tag;
use bronzeward_hosting::ports::{AppFolder, Archive, Place, Sizes, Space, Unless};
use bronzeward_words::id::AppId;

use crate::disk::{self, cannot};
use crate::held;
use crate::key::Key;
use crate::turns::{Turns, blocking};
pub(crate) use layout::{Layout, database_files};
use lock::Lock;

/// No other agent opens the folder for as long as a clone of this lives.
#[derive(Clone)]
pub struct DataFolder(Arc<Inner>);

struct Inner {
    layout: Layout,
    boot: String,
    key: Key,
    files_most: u64,
    turns: Turns,
    locks: Mutex<BTreeMap<AppId, Lock>>,
    /// The last glance of each app that was read through, with its digest. A folder that was touched
    /// and not changed would else be read again at every look.
    digests: Mutex<BTreeMap<AppId, (String, String)>>,
    _agent: Lock,
}

#[derive(Debug, PartialEq, Eq)]
pub enum NotOpened {
    Taken,
    Fault(Fault),
}

impl fmt::Display for NotOpened {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NotOpened::Taken => f.write_str("another agent runs on this data folder"),
            NotOpened::Fault(fault) => fault.fmt(f),
        }
    }
}

impl std::error::Error for NotOpened {}

impl From<Fault> for NotOpened {
    fn from(fault: Fault) -> Self {
        NotOpened::Fault(fault)
    }
}

impl DataFolder {
    /// `files_most` is in bytes.
    pub fn open(data: &Path, boot: String, key: Key, files_most: u64) -> Result<Self, NotOpened> {
        disk::make_folder(data)?;
        let data = data.canonicalize().map_err(cannot("read", data))?;
        if data.to_str().is_none() {
            return Err(disk::unfit(&data, "must be a path in UTF-8").into());
        }
        let agent = Lock::take(data.join("agent.lock"))?.ok_or(NotOpened::Taken)?;
        let layout = Layout(data);
        disk::make_folder(&layout.apps())?;
        disk::settle_name(&layout.apps())?;
        Ok(DataFolder(Arc::new(Inner {
            layout,
            boot,
            key,
            files_most,
            turns: Turns::default(),
            locks: Mutex::default(),
            digests: Mutex::default(),
            _agent: agent,
        })))
    }

    /// Absolute, and without links.
    pub fn path(&self) -> &Path {
        &self.0.layout.0
    }

    pub(crate) fn layout(&self) -> &Layout {
        &self.0.layout
    }

    pub(crate) fn key(&self) -> &Key {
        &self.0.key
    }

    pub(crate) fn has_lock(&self, app: AppId) -> bool {
        held(&self.0.locks).get(&app).is_some_and(Lock::holds)
    }

    /// `on` is a folder below the data folder.
    async fn in_turn<T: Send + 'static>(
        &self,
        on: String,
        work: impl FnOnce(&Inner) -> Result<T, Fault> + Send + 'static,
    ) -> Result<T, Fault> {
        let inner = self.0.clone();
        self.0.turns.run(on, blocking(move || work(&inner))).await
    }

    fn file(&self, file: &LocalFile) -> PathBuf {
        self.path().join(&file.0)
    }

    async fn places(&self) -> Result<Vec<Place>, Fault> {
        let layout = self.layout().clone();
        blocking(move || layout.places()).await
    }
}

impl AppFolder for DataFolder {
    fn boot(&self) -> &str {
        &self.0.boot
    }

    async fn space(&self) -> Result<Space, Fault> {
        let found = rustix::fs::statvfs(self.path());
        let found = found.map_err(|error| cannot("measured", self.path())(error.into()))?;
        // What the file system keeps for root is neither free nor used.
        let used = found.f_blocks.saturating_sub(found.f_bfree);
        Ok(Space {
            free: found.f_bavail.saturating_mul(found.f_frsize),
            total: (used + found.f_bavail).saturating_mul(found.f_frsize),
        })
    }

    async fn apps(&self) -> Result<Vec<AppId>, Fault> {
        let mut apps: Vec<_> = self.places().await?.iter().map(|place| place.app).collect();
        apps.dedup();
        Ok(apps)
    }

    // Without an await: a dropped call cannot take the lock after an `unlock` that followed it.
    async fn lock(&self, app: AppId) -> Result<(), Fault> {
        let mut locks = held(&self.0.locks);
        if !locks.get(&app).is_some_and(Lock::holds) {
            disk::make_folder(&self.layout().app(app))?;
            let lock = Lock::take(self.layout().lock(app))?;
            let taken = || Fault::Away("another process holds the app's lock".into());
            locks.insert(app, lock.ok_or_else(taken)?);
        }
        Ok(())
    }

    fn unlock(&self, app: AppId) {
        held(&self.0.locks).remove(&app);
    }

    async fn revision(&self, app: AppId) -> Result<u64, Fault> {
        let read = move |inner: &Inner| disk::read_record(&inner.layout.revision(app));
        Ok(self
            .in_turn(format!("apps/{app}"), read)
            .await?
            .unwrap_or(0))
    }

    async fn remember(&self, app: AppId, revision: u64) -> Result<(), Fault> {
        self.in_turn(format!("apps/{app}"), move |Inner { layout, .. }| {
            let known: Option<u64> = disk::read_record(&layout.revision(app))?;
            if known.is_none() {
                disk::make_folder(&layout.app(app))?;
                disk::settle_name(&layout.app(app))?;
            }
            if known < Some(revision) {
                disk::write_record(&layout.revision(app), &revision)?;
            }
            Ok(())
        })
        .await
    }

    async fn prepare(&self, place: Place) -> Result<(), Fault> {
        self.in_turn(place.path(), move |Inner { layout, .. }| {
            layout.refuse_foreign(place)?;
            disk::remove(&layout.spare(place))?;
            disk::remove(&layout.spool(place))?;
            disk::make_folder(&layout.spool(place))?;
            disk::make_folder(&layout.folder(place))
        })
        .await
    }

    async fn tag(&self, place: Place) -> Result<Option<Tag>, Fault> {
        let read = move |inner: &Inner| disk::read_record(&inner.layout.tag(place));
        self.in_turn(place.path(), read).await
    }

    async fn set_tag(&self, place: Place, tag: Option<&Tag>) -> Result<(), Fault> {
        let (path, tag) = (self.layout().tag(place), tag.cloned());
        self.in_turn(place.path(), move |_| match tag {
            Some(tag) => disk::write_record(&path, &tag),
            None => disk::remove(&path).and_then(|()| disk::settle_name(&path)),
        })
        .await
    }

    async fn has_database(&self, place: Place, database: &str) -> Result<bool, Fault> {
        let path = self.layout().folder(place).join(database);
        let look = move |_: &Inner| Ok(disk::look(&path)?.is_some_and(|file| file.len() > 0));
        self.in_turn(place.path(), look).await
    }

    async fn empty(&self, place: Place, aside: Option<u64>) -> Result<(), Fault> {
        self.in_turn(place.path(), move |Inner { layout, .. }| {
            if let Some(tenure) = aside {
                aside::keep_folder(layout, place, tenure)?;
            }
            disk::remove(&layout.folder(place))?;
            disk::make_folder(&layout.folder(place))
        })
        .await
    }

    fn spooled(&self, place: Place, name: &str) -> LocalFile {
        let path = self.layout().spool(place).join(name);
        LocalFile(path.to_string_lossy().into_owned())
    }

    async fn discard(&self, file: &LocalFile) {
        let path = self.file(file);
        let Some(place) = self.layout().place_of_spooled(&path) else {
            tracing::warn!("a file that lies in no spool is not discarded");
            return;
        };
        let removed = self.in_turn(place.path(), move |_| disk::remove(&path));
        if let Err(fault) = removed.await {
            tracing::warn!(app = %place.app, %fault, "a spooled file stays");
        }
    }

    async fn measure(&self, place: Place, database: &str) -> Result<Sizes, Fault> {
        let database = database.to_owned();
        self.in_turn(place.path(), move |inner| {
            let folder = inner.layout.folder(place);
            let listing = walk::list(&folder, &database, inner.files_most)?;
            let [file, log, ..] = database_files(&database);
            let size = |path| Ok(disk::look(&folder.join(path))?.map_or(0, |found| found.len()));
            Ok(Sizes {
                database: [size(file), size(log)]
                    .into_iter()
                    .sum::<Result<_, Fault>>()?,
                folder: listing.bytes,
            })
        })
        .await
    }

    async fn pack(
        &self,
        place: Place,
        database: &str,
        into: &LocalFile,
        unless: Unless<'_>,
    ) -> Result<Option<Archive>, Fault> {
        let (glance, digest) = match unless {
            Unless::Never => (None, None),
            Unless::LooksLike(last) => (Some(last.glance.clone()), Some(last.digest.clone())),
            Unless::Holds(last) => (None, Some(last.digest.clone())),
        };
        let (database, into) = (database.to_owned(), self.file(into));
        self.in_turn(place.path(), move |inner| {
            let folder = inner.layout.folder(place);
            pack::while_it_changes(|| {
                let listing = walk::list(&folder, &database, inner.files_most)?;
                if let Some(digest) = &digest {
                    let same = (listing.glance.clone(), digest.clone());
                    let seen = || held(&inner.digests).get(&place.app) == Some(&same);
                    if glance
                        .as_ref()
                        .is_some_and(|glance| *glance == listing.glance || seen())
                    {
                        return Ok(None);
                    }
                    if pack::digest(&listing)? == *digest {
                        held(&inner.digests).insert(place.app, same);
                        return Ok(None);
                    }
                }
                pack::archive(&listing, &inner.key, &into).map(Some)
            })
        })
        .await
    }

    async fn unpack(&self, place: Place, archive: &LocalFile) -> Result<(), Fault> {
        let archive = self.file(archive);
        self.in_turn(place.path(), move |Inner { layout, key, .. }| {
            unpack::replace(&layout.folder(place), &layout.spare(place), &archive, key)
        })
        .await
    }

    async fn put_aside(&self, place: Place) -> Result<(), Fault> {
        let keep = move |inner: &Inner| aside::keep_stay(&inner.layout, place);
        self.in_turn(place.path(), keep).await
    }

    async fn put_all_aside(&self) -> Result<(), Fault> {
        let mut all = Ok(());
        for place in self.places().await? {
            all = all.and(self.put_aside(place).await);
        }
        all
    }

    async fn forget_aside(&self, after: Duration) -> Result<(), Fault> {
        let forget = move |inner: &Inner| aside::forget(&inner.layout, after);
        self.in_turn("apps".into(), forget).await
    }
}
