//! What an app has left behind: versions are parked, and folders put aside.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bronzeward_apps::Unchanged;
use bronzeward_apps::ports::{Fault, RegionObjects, Written};
use bronzeward_custody::{Chore, Extent, Moment, Owed, Version, keys};
use bronzeward_words::apps::AppAlert;
use bronzeward_words::id::ChoreId;
use bronzeward_words::rules::{Rule, Rules};
use serde::{Deserialize, Serialize};

use super::Keeper;
use crate::ports::{AppFolder, HostWorld, Place};
use crate::race::side_by_side;

/// `parked.json`: these versions are copied, and they and these markers are deleted.
#[derive(Serialize, Deserialize)]
struct Parked {
    versions: Vec<Item>,
    markers: Vec<Item>,
}

#[derive(Serialize, Deserialize)]
struct Item {
    key: String,
    version: Version,
}

impl<W: HostWorld> Keeper<W> {
    /// Beside the duties, whose readings of the custody it goes by: a chore never changes.
    pub(super) async fn chores(&self) {
        let (agent, me) = (&self.agent, &self.agent.me);
        // When this process parked each that now waits.
        let mut parked = BTreeMap::new();
        let mut patrol_owed = false;
        loop {
            agent.sleep(agent.timing.rest).await;
            let Some(custody) = self.latest() else {
                continue;
            };
            let chores: Vec<_> = custody.chores_of(me.host, &me.region).collect();
            parked.retain(|id, _| chores.iter().any(|chore| chore.id == *id));
            if chores.is_empty() && patrol_owed {
                patrol_owed = agent.patrol(self.app).await.is_err();
            }
            for chore in chores {
                patrol_owed = true;
                if let Err(fault) = self.carry_out(chore, &mut parked).await {
                    self.warn(&fault);
                }
            }
        }
    }

    async fn carry_out(
        &self,
        chore: &Chore,
        parked: &mut BTreeMap<ChoreId, Moment>,
    ) -> Result<(), Fault> {
        let (id, rules) = (chore.id, self.ports().rules);
        let more = match &chore.owed {
            &Owed::Leaving { stay, .. } => {
                let app = self.app;
                if self.state().busy == Some(Place { app, stay }) {
                    return Ok(());
                }
                self.prove_stopped(Place { app, stay }).await?;
                self.ports().folder.put_aside(Place { app, stay }).await?;
                false
            }
            Owed::Parking { extent, .. }
                if !rules.holds(Rule::ExtentHolds, extent.is_of(self.app)) =>
            {
                self.beyond(id);
                false
            }
            Owed::Parking {
                extent,
                evidence_at,
                wait_s,
            } => {
                if !parked.contains_key(&id) {
                    self.park(id, extent).await?;
                }
                let first = *parked.entry(id).or_insert(self.agent.now());
                let evidence = rules
                    .when(Rule::EvidenceKept, *evidence_at)
                    .unwrap_or(first);
                let landed = self.agent.now() > evidence + Duration::from_secs(*wait_s);
                if !rules.holds(Rule::HorizonWaited, landed) {
                    return Ok(());
                }
                !self.agent.versions(&extent.prefix).await?.is_empty()
            }
        };
        match self
            .change(|now, with| now.finish_chore(with, id, more))
            .await
        {
            Ok(_) | Err(Unchanged::Refused(_)) => Ok(()),
            Err(unchanged) => Err(unchanged.into()),
        }
    }

    fn beyond(&self, id: ChoreId) {
        let say = format!("chore {id} names what is not its own, which is left alone");
        self.trouble(AppAlert::BeyondExtent, Some(say));
    }

    async fn park(&self, id: ChoreId, extent: &Extent) -> Result<(), Fault> {
        let (bucket, rules) = (&self.ports().bucket, self.ports().rules);
        let own = rules.when(Rule::ChoreOwnFolder, id);
        let folder = keys::parked(self.app, own.unwrap_or(ChoreId::from_bits(0)));
        let key = format!("{folder}parked.json");
        let list = match bucket.read(&key).await? {
            Some(found) => {
                let list = serde_json::from_slice(&found.bytes)
                    .map_err(|_| Fault::Unfit(format!("{key} cannot be read")))?;
                self.without_the_deleted(list, extent).await?
            }
            None => {
                let list = self.copy_all(extent, &folder).await?;
                if list.versions.is_empty() && list.markers.is_empty() {
                    return Ok(());
                }
                let bytes = serde_json::to_vec(&list).unwrap_or_default();
                if bucket.create(&key, bytes, self.agent.now()).await? == Written::Refused {
                    return Err(Fault::Away("another host parks the same".to_owned()));
                }
                list
            }
        };
        let items = list.versions.iter().chain(&list.markers);
        let (within, beyond): (Vec<_>, Vec<_>) =
            items.partition(|item| rules.holds(Rule::ExtentHolds, extent.holds(&item.key)));
        if !beyond.is_empty() {
            self.beyond(id);
        }
        // Never two of one key at once: a store may let the second wait for a second.
        let mut rounds: BTreeMap<usize, Vec<_>> = BTreeMap::new();
        let mut counts = BTreeMap::<&str, usize>::new();
        for item in within {
            let version = rules.when(Rule::ExactVersions, &item.version);
            let deletion = async move { bucket.delete(&item.key, version, self.agent.now()).await };
            let round = counts.entry(&item.key).or_default();
            rounds.entry(*round).or_default().push(deletion);
            *round += 1;
        }
        for deletions in rounds.into_values() {
            side_by_side(deletions).await?;
        }
        Ok(())
    }

    /// Else each fault would begin a long list anew, and it might never end.
    async fn without_the_deleted(
        &self,
        mut list: Parked,
        extent: &Extent,
    ) -> Result<Parked, Fault> {
        let listed = self.agent.versions(&extent.prefix).await?;
        let left: BTreeSet<_> = listed.iter().map(|of| (&of.key, &of.version)).collect();
        for items in [&mut list.versions, &mut list.markers] {
            items.retain(|of| left.contains(&(&of.key, &of.version)) || !extent.holds(&of.key));
        }
        Ok(list)
    }

    async fn copy_all(&self, extent: &Extent, folder: &str) -> Result<Parked, Fault> {
        let (bucket, rules) = (&self.ports().bucket, self.ports().rules);
        let mut list = Parked {
            versions: Vec::new(),
            markers: Vec::new(),
        };
        for object in self.agent.versions(&extent.prefix).await? {
            let into = match object.marker {
                true => &mut list.markers,
                false => &mut list.versions,
            };
            let (key, version) = (object.key, object.version);
            into.push(Item { key, version });
        }
        if list.versions.is_empty() || !rules.adds(Rule::CopiedBeforeDeleted) {
            return Ok(list);
        }
        let copied = self.agent.versions(folder).await?.into_iter();
        let copied = copied.filter(|object| object.latest && !object.marker);
        let copied: BTreeSet<_> = copied.map(|object| object.key).collect();
        let mut copies = Vec::new();
        for Item { key, version } in &list.versions {
            let to = format!("{folder}{key}@{}", version.0);
            if extent.holds(key) && !copied.contains(&to) {
                copies.push(async move { bucket.copy(key, version, &to, self.agent.now()).await });
            }
        }
        side_by_side(copies).await?;
        Ok(list)
    }
}
