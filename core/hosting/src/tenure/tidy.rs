//! What keeps a lineage short and its folder current: merges, full files, archives.
//!
//! It runs beside the storing of changes, which a large file must not hold up.

use bronzeward_apps::ports::{Fault, RegionObjects};
use bronzeward_custody::{Level, Moment, Piece, Span, is_long};

use super::{Ended, Tenure, Unsent};
use crate::ports::{AppFolder, HostWorld, Packed, Replicas};

struct Tidied {
    archive_at: Moment,
    /// `None` while one is due at once.
    full_at: Option<Moment>,
    /// The position of the last file that has every page.
    full: u64,
    /// Made, and not stored yet.
    unsent: Option<Packed>,
}

impl<W: HostWorld> Tenure<'_, W> {
    pub(super) async fn tidy(&self) -> Ended {
        let spans = self.stored_spans();
        let whole = spans.iter().filter(|(span, _)| span.level == Span::FULL);
        let mut tidied = Tidied {
            archive_at: self.now(),
            // What earlier tenures stored is not on this disk to be merged, and each of them may
            // have been shorter than the interval.
            full_at: (!is_long(&spans)).then(|| self.now()),
            full: whole.map(|(span, _)| span.max).max().unwrap_or(1),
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

    fn stored_spans(&self) -> Vec<(Span, u64)> {
        let state = self.state();
        let spans = state
            .stored
            .iter()
            .filter_map(|(piece, stored)| match piece {
                Piece::Database(span) => Some((*span, stored.bytes)),
                Piece::Archive(_) => None,
            });
        spans.collect()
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
            let bucket = &self.ports().bucket;
            let delete = async { bucket.delete(&key, Some(&version), self.now()).await };
            self.heard(delete).await?;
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
        let interval = self.timing().full_file_interval;
        let due = (tidied.full_at).is_none_or(|at| self.now().since(at) >= interval);
        if !due || self.state().position <= tidied.full {
            return Ok(None);
        }
        let full = ports.replicas.full(place, self.database()).await?;
        (tidied.full_at, tidied.full) = (Some(self.now()), full.span.max);
        Ok(Some(full))
    }
}
