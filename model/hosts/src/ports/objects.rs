//! The object store: a request takes effect when it lands, whoever still waits for it.

use std::sync::{Arc, OnceLock};

use bronzeward_apps::ports::{
    Condition, ControlObjects, Fault, Found, LaneObjects, LocalFile, Named, Page, RegionObjects,
    Versioned, Written,
};
use bronzeward_custody::window::MIB;
use bronzeward_custody::{Moment, Region, Version};

use super::{Port, away, unfit};
use crate::bucket::{Bucket, Stored};
use crate::judges::Landing;
use crate::requests::Verb;
use crate::sched::{Ms, SECOND};
use crate::trace::note;
use crate::world::{CONTROL, TIMING, World, bucket_of, ms};
use crate::writes::Content;

/// Bytes a second between a host and any bucket.
const RATE: u64 = 100 * MIB;

impl Port {
    fn own_bucket(&self) -> usize {
        self.sim.world().hosts[self.home].region
    }

    fn file(&self, file: &LocalFile) -> Result<Content, Fault> {
        match self.sim.world().hosts[self.home].files.get(&file.0) {
            Some(content) => Ok(content.clone()),
            None => unfit("the file is not in the spool"),
        }
    }

    async fn look<T>(
        &self,
        (bucket, verb, key): (usize, Verb, &str),
        see: impl FnOnce(&Bucket, usize) -> T,
    ) -> Result<T, Fault> {
        let course = {
            let mut world = self.sim.world();
            world.judge_rights(self.actor, bucket, verb, key)?;
            world.course(self.actor, bucket, verb, key)
        };
        let see = || {
            let world = self.sim.world();
            see(&world.buckets[bucket], world.weather.page)
        };
        // What it saw is as old as it can be, or as new: one wait is half the cost of two.
        let seen = match course.lands.filter(|_| course.answered) {
            Some((_, lands)) if lands * 2 > course.returns => {
                self.sim.sleep(course.returns).await;
                return Ok(see());
            }
            Some(_) => Ok(see()),
            None => away("the store does not answer"),
        };
        self.sim.sleep(course.returns).await;
        seen
    }

    /// `label` is what traps and the trace know it by.
    async fn change<T: Clone + Send + Sync + 'static>(
        &self,
        (bucket, verb, key): (usize, Verb, &str),
        (at, label): (Moment, &str),
        effect: impl FnOnce(&mut World, &Landing) -> Result<T, Fault> + Send + 'static,
    ) -> Result<T, Fault> {
        let answer = Arc::new(OnceLock::new());
        let course = {
            let world = &mut *self.sim.world();
            world.judge_rights(self.actor, bucket, verb, key)?;
            let course = world.course(self.actor, bucket, verb, label);
            if let Some((accepted, lands)) = course.lands {
                let expired = world.moment().0 + accepted > at.0 + ms(TIMING.signed_for);
                let landing = Landing {
                    actor: self.actor,
                    bucket,
                    key: key.to_owned(),
                    sent: world.now,
                    signed: at,
                    timely: lands - accepted <= ms(TIMING.request_most),
                };
                if lands > SECOND && !expired {
                    world.last_landing = world.last_landing.max(world.now + lands);
                }
                let answer = Arc::clone(&answer);
                world.after(lands, move |world| {
                    answer.get_or_init(|| match expired {
                        true => away("its address has expired"),
                        false => effect(world, &landing),
                    });
                });
            }
            course
        };
        self.sim.sleep(course.returns).await;
        let heard = answer.get().filter(|_| course.answered).cloned();
        heard.unwrap_or_else(|| away("the store does not answer"))
    }

    async fn small(&self, bucket: usize, key: &str) -> Result<Option<Found>, Fault> {
        let found = |bucket: &Bucket, _| {
            let stored = bucket.current(key)?;
            let bytes = match &stored.content {
                Some(Content::Bytes(bytes)) => Arc::clone(bytes),
                _ => Arc::default(),
            };
            let etag = stored.etag();
            Some(Found { bytes, etag })
        };
        self.look((bucket, Verb::Read, key), found).await
    }

    async fn write_if(
        &self,
        (bucket, key): (usize, &str),
        bytes: Vec<u8>,
        condition: Condition,
        at: Moment,
    ) -> Result<Written, Fault> {
        let label = match last_step(&bytes) {
            Some(step) => format!("{key} <{step}>"),
            None => key.to_owned(),
        };
        let write = move |world: &mut World, landing: &Landing| {
            if !world.buckets[bucket].meets(&landing.key, &condition) {
                world.judge_refused(landing);
                return Ok(Written::Refused);
            }
            let stored = world.store(landing, Some(Content::Bytes(bytes.into())));
            Ok(Written::Stored(stored.etag()))
        };
        (self.change((bucket, Verb::Write, key), (at, &label), write)).await
    }

    async fn send(
        &self,
        request: (usize, Verb, &str),
        content: Content,
        at: Moment,
    ) -> Result<Version, Fault> {
        let bytes = self.sim.world().size(&content);
        let put = |world: &mut World, landing: &Landing| {
            Ok(world.store(landing, Some(content)).version())
        };
        let version = self.change(request, (at, request.2), put).await?;
        self.transfer(bytes).await;
        Ok(version)
    }

    async fn transfer(&self, bytes: u64) {
        if bytes > MIB {
            self.sim.sleep((bytes * 1000 / RATE) as Ms).await;
        }
    }

    async fn erase(
        &self,
        (bucket, key): (usize, &str),
        version: Option<&Version>,
        at: Moment,
    ) -> Result<(), Fault> {
        let version = version.cloned();
        let own = (self.sim.world()).is_housekeeping(self.actor, bucket, key, version.as_ref());
        let erase = move |world: &mut World, landing: &Landing| {
            let key = &landing.key;
            match version {
                None => drop(world.store(landing, None)),
                Some(version) => {
                    if let Some(removed) = world.buckets[bucket].remove(key, &version) {
                        let name = world.actors[landing.actor].name;
                        note!(world, name, "deletes {key}@{}", version.0);
                        world.judge_deletion(landing, &removed, own);
                    }
                }
            }
            Ok(())
        };
        (self.change((bucket, Verb::Delete, key), (at, key), erase)).await
    }
}

/// Of a custody, without parsing it.
fn last_step(bytes: &[u8]) -> Option<&str> {
    let end = str::from_utf8(&bytes[bytes.len().saturating_sub(200)..]).ok()?;
    end.rsplit_once("\"what\":\"")?.1.split('"').next()
}

impl World {
    /// Somebody else than an agent or a steward has put it there.
    pub(crate) fn plant(&mut self, bucket: usize, key: &str, content: Content) {
        let stored = Stored {
            number: self.serial(),
            bytes: self.size(&content),
            content: Some(content),
            by: usize::MAX,
            timely: false,
        };
        self.buckets[bucket].add(key, stored);
    }

    fn store(&mut self, landing: &Landing, content: Option<Content>) -> Stored {
        let stored = Stored {
            number: self.serial(),
            bytes: content.as_ref().map_or(0, |content| self.size(content)),
            content,
            by: landing.actor,
            timely: landing.timely,
        };
        self.buckets[landing.bucket].add(&landing.key, stored.clone());
        self.judge_stored(landing, &stored);
        stored
    }
}

impl ControlObjects for Port {
    async fn read(&self, key: &str) -> Result<Option<Found>, Fault> {
        self.small(CONTROL, key).await
    }

    async fn write(
        &self,
        key: &str,
        bytes: Vec<u8>,
        condition: Condition,
        at: Moment,
    ) -> Result<Written, Fault> {
        self.write_if((CONTROL, key), bytes, condition, at).await
    }

    async fn remove(&self, key: &str, at: Moment) -> Result<(), Fault> {
        self.erase((CONTROL, key), None, at).await
    }

    async fn list(&self, prefix: &str, after: Option<String>) -> Result<Page<Named>, Fault> {
        let list = |bucket: &Bucket, most| bucket.list(prefix, after.as_deref(), most);
        self.look((CONTROL, Verb::List, prefix), list).await
    }

    async fn time(&self) -> Result<Moment, Fault> {
        self.look((CONTROL, Verb::Read, ""), |_, _| ()).await?;
        Ok(Moment(self.sim.world().moment().0 / SECOND * SECOND))
    }
}

impl RegionObjects for Port {
    async fn put(&self, key: &str, file: &LocalFile, at: Moment) -> Result<Version, Fault> {
        let request = (self.own_bucket(), Verb::Put, key);
        self.send(request, self.file(file)?, at).await
    }

    async fn fetch(
        &self,
        key: &str,
        version: Option<&Version>,
        into: &LocalFile,
    ) -> Result<u64, Fault> {
        let find = |bucket: &Bucket, _| bucket.find(key, version)?.content.clone();
        let found = self.look((self.own_bucket(), Verb::Read, key), find);
        let Some(mut content) = found.await? else {
            return unfit("there is no such version");
        };
        let bytes = self.sim.world().size(&content);
        self.transfer(bytes).await;
        let world = &mut *self.sim.world();
        if let Content::Database(file) = &mut content {
            file.damage = world.hosts[self.home].damages.take();
        }
        world.hosts[self.home].files.insert(into.0.clone(), content);
        Ok(bytes)
    }

    async fn versions(
        &self,
        prefix: &str,
        after: Option<String>,
    ) -> Result<Page<Versioned>, Fault> {
        let list = |bucket: &Bucket, most| bucket.versions(prefix, after.as_deref(), most);
        let mut page = (self.look((self.own_bucket(), Verb::List, prefix), list)).await?;
        let mut world = self.sim.world();
        world.count_listing(prefix);
        if let Some(unlisted) = &world.unlisted {
            page.items.retain(|item| item.key != *unlisted);
        }
        Ok(page)
    }

    async fn folders(&self, prefix: &str, after: Option<String>) -> Result<Page<String>, Fault> {
        let list = |bucket: &Bucket, most| bucket.folders(prefix, after.as_deref(), most);
        (self.look((self.own_bucket(), Verb::List, prefix), list)).await
    }

    async fn copy(&self, key: &str, version: &Version, to: &str, at: Moment) -> Result<(), Fault> {
        let (bucket, from, version) = (self.own_bucket(), key.to_owned(), version.clone());
        let copy = move |world: &mut World, landing: &Landing| {
            let found = world.buckets[bucket].find(&from, Some(&version));
            let Some(original) = found.filter(|found| found.content.is_some()).cloned() else {
                return unfit("there is no such version");
            };
            world.judge_copy(landing, &from, original.number);
            world.store(landing, original.content);
            Ok(())
        };
        self.change((bucket, Verb::Copy, to), (at, to), copy).await
    }

    async fn delete(&self, key: &str, version: Option<&Version>, at: Moment) -> Result<(), Fault> {
        self.erase((self.own_bucket(), key), version, at).await
    }

    async fn read(&self, key: &str) -> Result<Option<Found>, Fault> {
        self.small(self.own_bucket(), key).await
    }

    async fn create(&self, key: &str, bytes: Vec<u8>, at: Moment) -> Result<Written, Fault> {
        (self.write_if((self.own_bucket(), key), bytes, Condition::Absent, at)).await
    }
}

fn lanes_of(region: &Region) -> Result<usize, Fault> {
    bucket_of(region).map_or_else(|| unfit("there are no credentials for the region"), Ok)
}

impl LaneObjects for Port {
    async fn push(
        &self,
        region: &Region,
        key: &str,
        file: Option<&LocalFile>,
        at: Moment,
    ) -> Result<Version, Fault> {
        let content = file.map_or(Ok(Content::Bytes(Arc::default())), |file| self.file(file))?;
        (self.send((lanes_of(region)?, Verb::Push, key), content, at)).await
    }

    async fn withdraw(
        &self,
        region: &Region,
        key: &str,
        version: &Version,
        at: Moment,
    ) -> Result<(), Fault> {
        (self.erase((lanes_of(region)?, key), Some(version), at)).await
    }
}
