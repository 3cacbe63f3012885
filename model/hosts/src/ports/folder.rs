//! An agent's data folder.

use std::time::Duration;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::Tag;
use bronzeward_custody::window::MIB;
use bronzeward_hosting::ports::{AppFolder, Archive, Place, Sizes, Space, Unless};
use bronzeward_words::id::AppId;

use super::{Port, away, unfit};
use crate::machine::{Captured, Host, StayFolder};
use crate::trace::note;
use crate::world::World;
use crate::writes::{Content, Writes};

const SMALL_FILE: u64 = 4096;

impl World {
    fn archivable(&self, host: usize) -> Result<(), Fault> {
        match self.hosts[host].unarchivable_until > self.now {
            true => unfit("the folder holds a socket"),
            false => Ok(()),
        }
    }

    pub(super) fn size(&self, content: &Content) -> u64 {
        match content {
            Content::Bytes(bytes) => bytes.len() as u64,
            Content::Database(file) if file.span.min == 1 => {
                self.apps[self.app(file.app)].habit.database_bytes
            }
            Content::Database(_) | Content::Archive { .. } => SMALL_FILE,
        }
    }
}

impl Host {
    pub(super) fn stay(&mut self, place: Place) -> Result<&mut StayFolder, Fault> {
        let stay = self.stays.get_mut(&place);
        stay.map_or_else(|| away("the stay has no folder"), Ok)
    }

    fn empty_spool(&mut self, place: Place) {
        let stay = place.stay.as_str();
        self.files.retain(|name, _| !name.starts_with(stay));
    }
}

impl AppFolder for Port {
    fn boot(&self) -> &str {
        &self.boot
    }

    async fn space(&self) -> Result<Space, Fault> {
        let space = Space {
            free: (900_000 + self.home as u64) * MIB,
            total: 1_000_000 * MIB,
        };
        self.fallible("space", |_| Ok(space)).await
    }

    async fn apps(&self) -> Result<Vec<AppId>, Fault> {
        self.fallible("apps", |world| {
            let stays = world.hosts[self.home].stays.keys();
            let mut apps: Vec<_> = stays.map(|place| place.app).collect();
            apps.dedup();
            Ok(apps)
        })
        .await
    }

    async fn lock(&self, app: AppId) -> Result<(), Fault> {
        self.fallible("lock", |world| {
            world.hosts[self.home].locks.insert(app);
            Ok(())
        })
        .await
    }

    fn unlock(&self, app: AppId) {
        self.at_once(|world| world.hosts[self.home].locks.retain(|held| *held != app));
    }

    async fn revision(&self, app: AppId) -> Result<u64, Fault> {
        self.fallible("revision", |world| {
            let revisions = &world.hosts[self.home].revisions;
            Ok(revisions.get(&app).copied().unwrap_or(0))
        })
        .await
    }

    async fn remember(&self, app: AppId, revision: u64) -> Result<(), Fault> {
        self.fallible("remember", |world| {
            let highest = world.hosts[self.home].revisions.entry(app).or_default();
            *highest = revision.max(*highest);
            Ok(())
        })
        .await
    }

    async fn prepare(&self, place: Place) -> Result<(), Fault> {
        self.fallible("prepare", |world| {
            let host = &mut world.hosts[self.home];
            host.stays.entry(place).or_default().captured = Captured::default();
            host.empty_spool(place);
            Ok(())
        })
        .await
    }

    async fn tag(&self, place: Place) -> Result<Option<Tag>, Fault> {
        self.fallible("tag", |world| {
            let stay = world.hosts[self.home].stays.get(&place);
            Ok(stay.and_then(|stay| stay.tag.clone()))
        })
        .await
    }

    async fn set_tag(&self, place: Place, tag: Option<&Tag>) -> Result<(), Fault> {
        self.fallible("set_tag", |world| {
            note!(
                world,
                world.hosts[self.home].name,
                "tags {}: {tag:?}",
                place.app
            );
            world.hosts[self.home].stay(place)?.tag = tag.cloned();
            Ok(())
        })
        .await
    }

    async fn has_database(&self, place: Place, _: &str) -> Result<bool, Fault> {
        self.fallible("has_database", |world| {
            let stay = world.hosts[self.home].stays.get(&place);
            Ok(stay.is_some_and(|stay| stay.database.is_some()))
        })
        .await
    }

    async fn empty(&self, place: Place, _: Option<u64>) -> Result<(), Fault> {
        self.fallible("empty", |world| {
            note!(world, world.hosts[self.home].name, "empties {}", place.app);
            let stay = world.hosts[self.home].stay(place)?;
            (stay.database, stay.files, stay.spoiled) = (None, Writes::default(), false);
            Ok(())
        })
        .await
    }

    fn spooled(&self, place: Place, name: &str) -> LocalFile {
        LocalFile([place.stay.as_str(), name].join("/"))
    }

    async fn discard(&self, file: &LocalFile) {
        (self.local(|world| drop(world.hosts[self.home].files.remove(&file.0)))).await;
    }

    async fn measure(&self, place: Place, _: &str) -> Result<Sizes, Fault> {
        self.fallible("measure", |world| {
            world.archivable(self.home)?;
            let bytes = world.apps[world.app(place.app)].habit.database_bytes;
            let stay = world.hosts[self.home].stay(place)?;
            Ok(Sizes {
                database: stay.database.map_or(0, |_| bytes),
                folder: SMALL_FILE,
            })
        })
        .await
    }

    async fn pack(
        &self,
        place: Place,
        _: &str,
        into: &LocalFile,
        unless: Unless<'_>,
    ) -> Result<Option<Archive>, Fault> {
        self.fallible("pack", |world| {
            world.archivable(self.home)?;
            let host = &mut world.hosts[self.home];
            let (app, writes) = (place.app, host.stay(place)?.files);
            let digest = writes.digest();
            if let Unless::LooksLike(last) | Unless::Holds(last) = unless
                && last.digest == digest
            {
                return Ok(None);
            }
            (host.files).insert(into.0.clone(), Content::Archive { app, writes });
            Ok(Some(Archive {
                bytes: SMALL_FILE,
                glance: digest.clone(),
                digest,
            }))
        })
        .await
    }

    async fn unpack(&self, place: Place, archive: &LocalFile) -> Result<(), Fault> {
        self.fallible("unpacking the archive", |world| {
            let host = &mut world.hosts[self.home];
            let Some(&Content::Archive { app, writes }) = host.files.get(&archive.0) else {
                return unfit("the file is no archive");
            };
            let stay = host.stay(place)?;
            (stay.database, stay.files, stay.spoiled) = (None, writes, app != place.app);
            Ok(())
        })
        .await
    }

    async fn put_aside(&self, place: Place) -> Result<(), Fault> {
        self.fallible("put_aside", |world| {
            note!(
                world,
                world.hosts[self.home].name,
                "puts {} aside",
                place.stay
            );
            world.hosts[self.home].stays.remove(&place);
            world.hosts[self.home].empty_spool(place);
            Ok(())
        })
        .await
    }

    async fn put_all_aside(&self) -> Result<(), Fault> {
        self.fallible("put_all_aside", |world| {
            world.hosts[self.home].stays.clear();
            world.hosts[self.home].files.clear();
            Ok(())
        })
        .await
    }

    async fn forget_aside(&self, _: Duration) -> Result<(), Fault> {
        self.fallible("forget_aside", |_| Ok(())).await
    }
}
