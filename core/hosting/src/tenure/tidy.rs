//! What keeps a lineage short and its folder current: merges, full files, archives.
//!
//! It runs beside the storing of changes, which a large file must not hold up.

use bronzeward_apps::ports::{Fault, RegionObjects};
use bronzeward_custody::{Level, Moment, Span};

use super::{Ended, Tenure, Unsent};
use crate::ports::{AppFolder, HostWorld, Packed, Replicas};

struct Tidied {
    archive_at: Moment,
    full_at: Moment,
    /// The position of the last file that has every page.
    full: u64,
    /// Made, and not stored yet.
    unsent: Option<Packed>,
}

impl<W: HostWorld> Tenure<'_, W> {
    pub(super) async fn tidy(&self) -> Ended {
        let mut tidied = Tidied {
            archive_at: self.now(),
            full_at: self.now(),
            full: 1,
            unsent: None,
        };
        loop {
            self.sleep(self.timing().rest).await;
            if !self.state().open {
                continue;
            }
            let archived = self.archive_if_due(&mut tidied).await;
            let shortened = self.shorten(&mut tidied).await;
            if let Err(fault) = archived.and(shortened) {
                self.keeper.warn(&fault);
            }
        }
    }

    async fn archive_if_due(&self, tidied: &mut Tidied) -> Result<(), Fault> {
        let due = self.now().since(tidied.archive_at) >= self.timing().folder_interval;
        if due || self.state().unsent_archive.is_some() {
            tidied.archive_at = self.now();
            self.renew_archive(false).await?;
        }
        Ok(())
    }

    async fn shorten(&self, tidied: &mut Tidied) -> Result<(), Fault> {
        loop {
            if tidied.unsent.is_none() {
                tidied.unsent = self.next_replacement(tidied).await?;
            }
            let Some(packed) = &tidied.unsent else { break };
            self.send(&Unsent::from(packed)).await?;
            let (packed, level) = (packed.clone(), usize::from(packed.span.level));
            tidied.unsent = None;
            match level < Span::MERGED.len() {
                true => self.state().mergeable[level].push(packed),
                false => self.ports().folder.discard(&packed.file).await,
            }
        }
        loop {
            let next = self.state().superfluous.last().cloned();
            let Some((piece, version)) = next else { break };
            let key = format!("{}{piece}", self.prefix);
            self.ports()
                .bucket
                .delete(&key, Some(&version), self.now())
                .await?;
            self.state()
                .superfluous
                .retain(|(_, other)| *other != version);
        }
        Ok(())
    }

    /// A file that makes stored ones superfluous, if one is due.
    async fn next_replacement(&self, tidied: &mut Tidied) -> Result<Option<Packed>, Fault> {
        let (ports, place) = (self.ports(), self.place);
        for (level, count) in Span::MERGED.into_iter().enumerate() {
            let files = self.state().mergeable[level]
                .get(..count)
                .map(<[_]>::to_vec);
            let Some(files) = files else { continue };
            let merged = ports
                .replicas
                .merge(place, level as Level + 1, &files)
                .await?;
            self.state().mergeable[level].drain(..count);
            for packed in &files {
                ports.folder.discard(&packed.file).await;
            }
            return Ok(Some(merged));
        }
        let due = self.now().since(tidied.full_at) >= self.timing().full_file_interval;
        if !due || self.state().position <= tidied.full {
            return Ok(None);
        }
        let full = ports.replicas.full(place, self.database()).await?;
        (tidied.full_at, tidied.full) = (self.now(), full.span.max);
        Ok(Some(full))
    }
}
