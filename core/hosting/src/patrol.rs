//! The look for what lies in the region's bucket and no custody knows of.

use std::collections::BTreeSet;
use std::sync::Arc;

use bronzeward_apps::ports::{ControlObjects, Fault, RegionObjects, Versioned, whole};
use bronzeward_apps::{Read, Unchanged};
use bronzeward_custody::{Extent, keys};
use bronzeward_words::id::AppId;
use bronzeward_words::rules::{Rule, Rules};

use crate::Agent;
use crate::ports::{AppFolder, HostWorld};

impl<W: HostWorld> Agent<W> {
    pub(crate) async fn patrols(self: &Arc<Self>) {
        let interval = self.timing.patrol_interval;
        // Soon, so that an agent that is restarted each day patrols too.
        let mut due = self.now() + interval.min(self.timing.horizon());
        loop {
            self.sleep(self.timing.rest).await;
            let asked = std::mem::take(&mut self.state().patrol_asked);
            if self.is_ending() || (self.now() < due && !asked) {
                continue;
            }
            due = match self.patrol_all().await {
                Ok(()) => self.now() + interval,
                Err(fault) => {
                    tracing::warn!(%fault, "the patrol left something out");
                    self.now() + interval.min(self.timing.horizon())
                }
            };
        }
    }

    async fn patrol_all(self: &Arc<Self>) -> Result<(), Fault> {
        let (control, bucket) = (&self.ports.control, &self.ports.bucket);
        let mut done = self.ports.folder.forget_aside(self.timing.aside_for).await;
        let folders = whole(|after| bucket.folders(keys::APPS, after)).await?;
        let listed = whole(|after| control.list(keys::CUSTODIES, after)).await?;
        let named = listed
            .iter()
            .map(|object| keys::named(keys::CUSTODIES, &object.key));
        let apps: BTreeSet<AppId> = named.flatten().collect();
        let known: BTreeSet<_> = apps.iter().map(|app| keys::lineages(*app)).collect();
        for prefix in folders.iter().filter(|prefix| !known.contains(*prefix)) {
            tracing::warn!(prefix, "no custody is of this prefix: it is left alone");
        }
        for app in apps {
            match self.patrol(app).await {
                Ok(read) => {
                    let (host, region) = (self.me.host, &self.me.region);
                    let owed = read.custody.chores_of(host, region).next().is_some();
                    if owed || read.custody.names_host(host) {
                        self.keep(app);
                    }
                }
                Err(fault) => done = Err(fault),
            }
        }
        done
    }

    /// Makes chores of the app's prefixes that its custody does not name.
    pub(crate) async fn patrol(&self, app: AppId) -> Result<Read, Fault> {
        let (folder, rules) = (&self.ports.folder, self.ports.rules);
        // By an old copy of a custody, the lineage that is in use would be a leftover.
        self.custodies.recall(app, folder.revision(app).await?);
        let read = self.custodies.read(app).await?;
        let lanes = rules.when(Rule::PatrolLanes, keys::lanes(app));
        let places = [keys::lineages(app)].into_iter().chain(lanes);
        let mut found = BTreeSet::new();
        for below in places.filter(|_| rules.adds(Rule::PatrolRuns)) {
            for object in self.versions(&below).await? {
                let rest = object.key.strip_prefix(&below);
                let name = rest.and_then(|rest| rest.split_once('/'));
                found.extend(name.map(|(name, _)| Extent {
                    region: self.me.region.clone(),
                    prefix: format!("{below}{name}/"),
                }));
            }
        }
        let found: Vec<_> = found.into_iter().collect();
        let Ok(next) = (read.custody).note_leftovers(&self.custodies.deciding(), &found) else {
            return Ok(read);
        };
        // On the revision that was read before the listing, or not at all.
        let written: Result<_, Unchanged> = self.custodies.write(Some(&read), next).await;
        Ok(written?)
    }

    /// What a chore or a patrol decides on.
    pub(crate) async fn versions(&self, prefix: &str) -> Result<Vec<Versioned>, Fault> {
        let bucket = &self.ports.bucket;
        if self.ports.rules.enforced(Rule::WholeListing) {
            return whole(|after| bucket.versions(prefix, after)).await;
        }
        let first = bucket.versions(prefix, None).await;
        Ok(first.map(|page| page.items).unwrap_or_default())
    }
}
