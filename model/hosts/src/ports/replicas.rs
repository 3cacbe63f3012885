//! The replicator: a file is the set of writes that it adds.

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::{Level, Moment, Span};
use bronzeward_hosting::ports::{Alarm, Packed, Place, Replicas, Verify};

use super::{Port, away, unfit};
use crate::machine::Captured;
use crate::world::World;
use crate::writes::{Content, Damage, DatabaseFile, Writes};

impl World {
    /// With one more if the database has changed.
    fn capture(&mut self, host: usize, place: Place) -> Result<&Captured, Fault> {
        let stay = self.hosts[host].stay(place)?;
        let changed = stay
            .database
            .filter(|now| stay.captured.last() != Some(*now));
        stay.captured.files.extend(changed);
        Ok(&stay.captured)
    }

    fn pack(&mut self, host: usize, place: Place, span: Span, writes: Writes) -> Packed {
        let content = Content::Database(DatabaseFile {
            app: place.app,
            span,
            writes,
            damage: None,
        });
        let Span { level, min, max } = span;
        let name = format!("{}/packed/{level}-{min}-{max}", place.stay);
        let bytes = self.size(&content);
        self.hosts[host].files.insert(name.clone(), content);
        let file = LocalFile(name);
        Packed { span, file, bytes }
    }

    fn database_file(&self, host: usize, file: &LocalFile) -> Result<DatabaseFile, Fault> {
        match self.hosts[host].files.get(&file.0) {
            Some(Content::Database(file)) => Ok(*file),
            _ => unfit("the file is none of a database"),
        }
    }
}

impl Replicas for Port {
    async fn capture(&self, place: Place, _: &str, after: u64) -> Result<Vec<Packed>, Fault> {
        self.fallible("capture", |world| {
            let captured = world.capture(self.home, place)?;
            let new = (after + 1..=captured.position()).map(|number| captured.added_by(number));
            let new: Vec<_> = new.collect();
            let pack = |(number, writes)| {
                let (level, min, max) = (0, number, number);
                world.pack(self.home, place, Span { level, min, max }, writes)
            };
            Ok((after + 1..).zip(new).map(pack).collect())
        })
        .await
    }

    async fn resume(
        &self,
        place: Place,
        _: &str,
        position: u64,
        mark: Option<&str>,
    ) -> Result<bool, Fault> {
        self.fallible("resume", |world| {
            let stay = world.hosts[self.home].stay(place)?;
            let same = |now: &Writes| mark.is_none_or(|mark| mark == now.digest());
            let Some(now) = stay.database.filter(same) else {
                return Ok(false);
            };
            stay.captured = Captured {
                after: position,
                known: now,
                files: vec![now],
            };
            Ok(true)
        })
        .await
    }

    async fn mark(&self, place: Place) -> Result<String, Fault> {
        self.fallible("mark", |world| {
            let last = world.hosts[self.home].stay(place)?.captured.last();
            Ok(last.map(Writes::digest).unwrap_or_default())
        })
        .await
    }

    async fn full(&self, place: Place, _: &str) -> Result<Packed, Fault> {
        self.fallible("full", |world| {
            let captured = world.capture(self.home, place)?;
            let Some(writes) = captured.last() else {
                return away("there is no database");
            };
            let (level, min, max) = (Span::FULL, 1, captured.position());
            Ok(world.pack(self.home, place, Span { level, min, max }, writes))
        })
        .await
    }

    async fn merge(&self, place: Place, level: Level, files: &[Packed]) -> Result<Packed, Fault> {
        self.fallible("merge", |world| {
            let follow = |pair: &[Packed]| pair[0].span.max + 1 == pair[1].span.min;
            let (Some(first), Some(last), true) =
                (files.first(), files.last(), files.windows(2).all(follow))
            else {
                return unfit("the files do not follow each other");
            };
            let mut writes = Writes::default();
            for packed in files {
                writes |= world.database_file(self.home, &packed.file)?.writes;
            }
            let (min, max) = (first.span.min, last.span.max);
            Ok(world.pack(self.home, place, Span { level, min, max }, writes))
        })
        .await
    }

    async fn alarms(&self, _: Place, _: &str, _: Moment) -> Result<Vec<Alarm>, Fault> {
        self.fallible("alarms", |_| Ok(Vec::new())).await
    }

    async fn release(&self, _: Place) {
        self.local(|_| ()).await;
    }

    async fn unpack(
        &self,
        place: Place,
        _: &str,
        files: &[LocalFile],
        verify: Verify,
    ) -> Result<(), Fault> {
        self.fallible("unpacking the database", |world| {
            world.hosts[self.home].stay(place)?.database = None;
            let (mut writes, mut spoiled) = (Writes::default(), false);
            for (number, file) in files.iter().enumerate() {
                let file = world.database_file(self.home, file)?;
                match file.damage {
                    Some(Damage::Bit) if verify.files => return unfit("a checksum is wrong"),
                    Some(Damage::Page) if verify.database => return unfit("it is malformed"),
                    _ if number == 0 && file.span.min != 1 => return unfit("pages are missing"),
                    damage => spoiled |= damage.is_some() || file.app != place.app,
                }
                writes |= file.writes;
            }
            let stay = world.hosts[self.home].stay(place)?;
            stay.database = Some(writes);
            stay.spoiled |= spoiled;
            Ok(())
        })
        .await
    }
}
