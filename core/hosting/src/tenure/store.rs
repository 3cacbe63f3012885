//! Storing what the program writes: the first files, then each change in order.

use bronzeward_apps::Unchanged;
use bronzeward_apps::ports::{Fault, RegionObjects};
use bronzeward_custody::Piece;
use bronzeward_words::apps::AppRefusal;
use bronzeward_words::rules::{Rule, Rules};

use super::{Ended, State, Stored, Tenure, Unsent};
use crate::ports::{AppFolder, HostWorld, Packed, Replicas, Unless};

impl From<&Packed> for Unsent {
    fn from(packed: &Packed) -> Self {
        Self {
            piece: Piece::Database(packed.span),
            file: packed.file.clone(),
            bytes: packed.bytes,
        }
    }
}

impl State {
    pub(super) fn note_stored(&mut self, piece: Piece, stored: Stored) {
        if self.stored.keys().any(|other| piece.is_replaced_by(*other)) {
            return self.superfluous.push((piece, stored.version));
        }
        let replaced = self
            .stored
            .extract_if(.., |old, _| old.is_replaced_by(piece));
        self.superfluous
            .extend(replaced.map(|(old, stored)| (old, stored.version)));
        self.stored.insert(piece, stored);
    }

    pub(super) fn stored_bytes(&self) -> u64 {
        self.stored.values().map(|stored| stored.bytes).sum()
    }
}

impl<W: HostWorld> Tenure<'_, W> {
    pub(super) async fn follow(&self) -> Ended {
        loop {
            let began = self.now();
            let opened = self.open().await;
            // Also while nothing can be sent: what is captured lets SQLite shorten its log.
            let captured = self.capture().await;
            let sent = match opened {
                Ok(()) => self.send_changes().await,
                failed => failed,
            };
            if let Err(fault) = captured.and(sent) {
                self.keeper.warn(&fault);
            }
            let took = self.now().since(began);
            self.sleep(self.timing().sync.saturating_sub(took)).await;
        }
    }

    /// Makes files of the commits since the last.
    pub(super) async fn capture(&self) -> Result<(), Fault> {
        let (began, after) = (self.now(), self.state().captured);
        let files = self
            .ports()
            .replicas
            .capture(self.place, self.database(), after)
            .await;
        if let Ok(files) = &files {
            let bytes = files.iter().map(|file| file.bytes).sum();
            (self.keeper.agent).measured(|rates| &mut rates.packing, bytes, began);
        }
        let mut state = self.state();
        match files {
            Ok(files) => {
                state.captured = files.last().map_or(after, |last| last.span.max);
                state.changes.extend(files);
                (state.looked_at, state.unfit) = (began, None);
                Ok(())
            }
            Err(Fault::Unfit(say)) => {
                (state.looked_at, state.unfit) = (began, Some(say.clone()));
                Err(Fault::Unfit(say))
            }
            Err(fault) => Err(fault),
        }
    }

    /// Stores the first files, and makes the lineage the stored copy. Into one that it continues
    /// it sends nothing while the custody says where that ends.
    pub(super) async fn open(&self) -> Result<(), Fault> {
        if self.state().open {
            return Ok(());
        }
        let continues = self.inherited.is_some();
        if !continues && self.ports().rules.adds(Rule::OpenAfterFirstFile) {
            self.send_archive().await?;
            self.send_changes().await?;
        }
        let behind = self.state().behind;
        let opened = self.keeper.change(|now, with| match behind {
            true => now.open_behind(with, self.number),
            false => now.open(with, self.number),
        });
        match opened.await {
            Ok(_) | Err(Unchanged::Refused(AppRefusal::Done)) => {}
            Err(unchanged) => return Err(unchanged.into()),
        }
        if continues {
            self.send_changes().await?;
        }
        self.state().open = true;
        Ok(())
    }

    /// A file is sent as it was first made, however often: any of the requests may land last.
    pub(super) async fn send(&self, unsent: &Unsent) -> Result<(), Fault> {
        let (key, at) = (format!("{}{}", self.prefix, unsent.piece), self.now());
        let put = async { self.ports().bucket.put(&key, &unsent.file, at).await };
        let version = self.heard(put).await?;
        let bytes = unsent.bytes;
        (self.keeper.agent).measured(|rates| &mut rates.bucket, bytes, at);
        self.state()
            .note_stored(unsent.piece, Stored { version, bytes });
        Ok(())
    }

    pub(super) async fn send_changes(&self) -> Result<(), Fault> {
        loop {
            let next = self.state().changes.front().cloned();
            let Some(change) = next else { break };
            self.send(&Unsent::from(&change)).await?;
            self.state().changes.pop_front();
            self.state().position = change.span.max;
            // Until there is a full file a start begins at the first, so that one is never merged.
            match change.span.min {
                1 => self.ports().folder.discard(&change.file).await,
                _ => self.state().mergeable[0].push(change),
            }
        }
        let mut state = self.state();
        if state.unfit.is_none() {
            state.stored_through = state.looked_at;
        }
        let figures = (Some(state.stored_through), state.stored_bytes());
        drop(state);
        (self.keeper).count(|of| (of.stored_through, of.stored_bytes) = figures);
        Ok(())
    }

    pub(super) async fn pack_archive(&self, number: u32, unless: Unless<'_>) -> Result<(), Fault> {
        let folder = &self.ports().folder;
        let file = folder.spooled(self.place, &format!("archive-{number}"));
        if let Some(archive) = folder
            .pack(self.place, self.database(), &file, unless)
            .await?
        {
            let (piece, bytes, mut state) = (Piece::Archive(number), archive.bytes, self.state());
            state.archive = Some((number, archive));
            state.unsent_archive = Some(Unsent { piece, file, bytes });
        }
        Ok(())
    }

    async fn send_archive(&self) -> Result<(), Fault> {
        let unsent = self.state().unsent_archive.clone();
        if let Some(unsent) = unsent {
            self.send(&unsent).await?;
            self.state().unsent_archive = None;
            self.ports().folder.discard(&unsent.file).await;
        }
        Ok(())
    }

    /// Stores the folder if it has changed; `exactly` does not trust sizes and times.
    pub(super) async fn renew_archive(&self, exactly: bool) -> Result<(), Fault> {
        if self.ports().rules.adds(Rule::SameBytes) {
            self.send_archive().await?;
        }
        let (last, unsent) = {
            let state = self.state();
            (state.archive.clone(), state.unsent_archive.is_some())
        };
        let (number, unless) = match &last {
            None => (1, Unless::Never),
            Some((number, _)) if unsent => (*number, Unless::Never),
            Some((number, archive)) if exactly => (number + 1, Unless::Holds(archive)),
            Some((number, archive)) => (number + 1, Unless::LooksLike(archive)),
        };
        self.pack_archive(number, unless).await?;
        self.send_archive().await
    }
}
