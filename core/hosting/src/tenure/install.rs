//! Making the stay's folder the app's whole data, and the first files of that.

use std::collections::BTreeMap;

use bronzeward_apps::ports::{Fault, LocalFile, RegionObjects, whole};
use bronzeward_custody::{Beginning, Extent, Origin, Piece, Plan, Tag, Version};
use bronzeward_words::apps::AppAlert;
use bronzeward_words::rules::{Rule, Rules};

use super::{Stored, Tenure, Unsent};
use crate::keeper::Keeper;
use crate::ports::{AppFolder, Archive, HostWorld, Replicas, Unless, Verify};
use crate::race::side_by_side;

/// A stored copy, as far as a start needs it.
struct Planned {
    prefix: String,
    plan: Plan,
    versions: BTreeMap<Piece, Version>,
}

/// The current version of each of a lineage's objects.
pub(super) async fn pieces_of<W: HostWorld>(
    keeper: &Keeper<W>,
    extent: &Extent,
) -> Result<BTreeMap<Piece, Stored>, Fault> {
    if extent.region != keeper.agent.me.region {
        let say = format!("its stored copy lies in region {}", extent.region);
        return Err(Fault::Unfit(say));
    }
    let bucket = &keeper.ports().bucket;
    let listed = whole(|after| bucket.versions(&extent.prefix, after)).await?;
    let current = listed
        .into_iter()
        .filter(|object| object.latest && !object.marker);
    let pieces = current.filter_map(|object| {
        let piece = Piece::parse(object.key.strip_prefix(&extent.prefix)?)?;
        let (version, bytes) = (object.version, object.bytes);
        Some((piece, Stored { version, bytes }))
    });
    Ok(pieces.collect())
}

impl<W: HostWorld> Tenure<'_, W> {
    /// What cannot be read is waited for, never worked around. It fails for a database that
    /// cannot be stored.
    pub(super) async fn install(&self) -> Result<(), String> {
        let (began, timing) = (self.now(), self.timing());
        let mut wait = timing.poll;
        while let Err(fault) = self.put_in_place().await {
            self.keeper.warn(&fault);
            if self.now().since(began) >= timing.rest * 12 {
                let say = Some(fault.to_string());
                self.keeper.trouble(AppAlert::StoredCopyIncomplete, say);
            }
            self.sleep(wait).await;
            // Each try may fetch the whole database.
            wait = (wait * 2).min(timing.card_interval());
        }
        self.keeper.trouble(AppAlert::StoredCopyIncomplete, None);
        loop {
            let made = match &self.inherited {
                Some(inherited) => self.take_up(inherited).await,
                None => self.make_first_files().await,
            };
            match made {
                Ok(()) => break,
                Err(Fault::Unfit(say)) if !self.retreats() => return Err(say),
                Err(fault) => self.keeper.warn(&fault),
            }
            self.sleep(timing.poll).await;
        }
        self.state().installed = true;
        Ok(())
    }

    async fn put_in_place(&self) -> Result<(), Fault> {
        let (folder, place) = (&self.ports().folder, self.place);
        let tag = Tag {
            tenure: self.number,
            boot: folder.boot().to_owned(),
        };
        if let Beginning::Stored(origin) = &self.from {
            // What the folder holds is given up only for a copy that is whole.
            let planned = self.plan(origin).await?;
            let early = !self.ports().rules.enforced(Rule::TagLast);
            folder.set_tag(place, early.then_some(&tag)).await?;
            folder.empty(place, self.aside).await?;
            if let Some(planned) = planned {
                self.restore(&planned).await?;
            }
        }
        folder.set_tag(place, Some(&tag)).await
    }

    async fn plan(&self, origin: &Origin) -> Result<Option<Planned>, Fault> {
        let (prefix, versions, closed_at): (_, BTreeMap<_, _>, _) = match origin {
            Origin::Nothing => return Ok(None),
            Origin::Lineage { extent, closed_at } => {
                let pieces = pieces_of(self.keeper, extent).await?.into_iter();
                let versions = pieces.map(|(piece, stored)| (piece, stored.version));
                (&extent.prefix, versions.collect(), *closed_at)
            }
            Origin::List(list) => {
                let objects = list.objects.iter();
                let named =
                    objects.filter_map(|of| Some((Piece::parse(&of.name)?, of.version.clone())));
                (&list.extent.prefix, named.collect(), Some(list.position))
            }
        };
        let pieces: Vec<_> = versions.keys().copied().collect();
        let plan = Plan::of(&self.ports().rules, &pieces, closed_at).map_err(|incomplete| {
            let reaches = incomplete.reaches;
            Fault::Away(format!("{prefix} is whole only up to position {reaches}"))
        })?;
        Ok(Some(Planned {
            prefix: prefix.clone(),
            plan,
            versions,
        }))
    }

    async fn fetch(&self, from: &Planned, piece: Piece) -> Result<(LocalFile, u64), Fault> {
        let (ports, began) = (self.ports(), self.now());
        let name = format!("fetched-{piece}").replace('/', "-");
        let file = ports.folder.spooled(self.place, &name);
        let version = ports
            .rules
            .when(Rule::ListByVersion, from.versions.get(&piece));
        let key = format!("{}{piece}", from.prefix);
        let bytes = ports.bucket.fetch(&key, version.flatten(), &file).await?;
        (self.keeper.agent).measured(|rates| &mut rates.bucket, bytes, began);
        Ok((file, bytes))
    }

    async fn restore(&self, from: &Planned) -> Result<(), Fault> {
        let (ports, place) = (self.ports(), self.place);
        if let Some(number) = from.plan.archive {
            let (archive, _) = self.fetch(from, Piece::Archive(number)).await?;
            ports.folder.unpack(place, &archive).await?;
            ports.folder.discard(&archive).await;
        }
        let mut fetches = Vec::new();
        for span in &from.plan.files {
            fetches.push(self.fetch(from, Piece::Database(*span)));
        }
        let (files, sizes): (Vec<_>, Vec<_>) = side_by_side(fetches).await?.into_iter().unzip();
        if !files.is_empty() {
            let verify = Verify {
                files: ports.rules.adds(Rule::FileVerified),
                database: ports.rules.adds(Rule::DatabaseChecked),
            };
            let began = self.now();
            ports
                .replicas
                .unpack(place, self.database(), &files, verify)
                .await?;
            (self.keeper.agent).measured(|rates| &mut rates.packing, sizes.iter().sum(), began);
        }
        for file in &files {
            ports.folder.discard(file).await;
        }
        let (app, tenure, position) = (place.app, self.number, from.plan.position);
        tracing::info!(%app, tenure, position, "the stored copy is in place");
        Ok(())
    }

    async fn make_first_files(&self) -> Result<(), Fault> {
        self.capture().await?;
        match self.pack_archive(1, Unless::Never).await {
            Err(fault @ Fault::Unfit(_)) => {
                // It served with this folder until now: a crash of its agent must not end that.
                self.keeper.warn(&fault);
                self.state().behind = true;
                self.carry_archive_over().await
            }
            packed => packed,
        }
    }

    /// The stored copy's newest archive becomes this lineage's first.
    async fn carry_archive_over(&self) -> Result<(), Fault> {
        let custody = self.keeper.latest();
        let origin = custody.map(|custody| custody.origin(&self.ports().rules, &self.stay));
        let Some(from) = self.plan(&origin.unwrap_or(Origin::Nothing)).await? else {
            return Ok(());
        };
        let Some(number) = from.plan.archive else {
            return Ok(());
        };
        let (file, bytes) = self.fetch(&from, Piece::Archive(number)).await?;
        let unlike_any = Archive {
            bytes,
            digest: String::new(),
            glance: String::new(),
        };
        let (piece, mut state) = (Piece::Archive(1), self.state());
        state.archive = Some((1, unlike_any));
        state.unsent_archive = Some(Unsent { piece, file, bytes });
        Ok(())
    }
}
