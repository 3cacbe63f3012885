//! Ingestions under review: paused, marked, continued.

use std::sync::Arc;

use bronzeward_engine::ingestion::start::IngestionStart;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::Staging;
use bronzeward_words::id::IngestionId;

use super::claims::{LAPSE, held, the_live};
use super::stage::{AUTHOR, Stage, Step};
use super::steps::Subject;
use super::{Witness, rows};
use crate::furniture::SECRETS;
use crate::people::acts::from_node;
use crate::people::view::View;
use crate::pg::Eye;
use crate::seed::End;
use crate::server::Server;

const SEEN: Eye = Eye::COMMITTED;

/// Waits until no process works on an ingestion: it is paused, or has ended.
fn until_left(stage: &mut Stage) -> Step {
    stage.until("an ingestion that nobody works on", |state| {
        let mut claims = state.db.tables.ingestion.claims.values(SEEN);
        !claims.any(|claim| matches!(claim.state.as_str(), "held" | "resumed"))
    })
}

/// An import under review, as far as it goes by itself.
fn reviewed(stage: &mut Stage, desk: &Arc<Server>, subject: &Subject) -> Step {
    let draft = stage.draft(desk, subject.binding.cluster)?;
    let etag = stage.etag(draft)?;
    let start = IngestionStart {
        review: true,
        ..from_node(subject.machine, draft, etag, Staging::Encrypted)
    };
    // Nobody marks anything before the text is read.
    stage.asked(desk, AUTHOR, move |hand| async move {
        hand.import(start, Vec::new()).await
    })?;
    until_left(stage)
}

/// Nobody has looked at the text yet.
fn left_to_its_review(stage: &mut Stage) -> Step {
    let desk = stage.server()?;
    let subject = stage.subject()?;
    reviewed(stage, &desk, &subject)
}

fn mark(stage: &mut Stage, desk: &Arc<Server>, ingestion: IngestionId, path: &str) -> Step {
    let path = Path::parse(path);
    let marks = vec![path.map_err(|_| End::Error("no path".to_owned()))?];
    stage.asked(desk, AUTHOR, move |hand| async move {
        hand.mark_ingestion(ingestion, marks).await
    })?;
    Ok(())
}

/// A mark comes for an ingestion that its process has left in the middle.
fn marked_too_early(stage: &mut Stage) -> Step {
    let held = held(stage, Staging::Encrypted)?;
    stage.pass(LAPSE)?;
    mark(stage, &held.other, held.ingestion, "doc[0]/machine/token")
}

/// The configuration has a secret that only a person recognises.
fn marked_and_continued(stage: &mut Stage) -> Step {
    let desk = stage.server()?;
    let subject = stage.subject()?;
    let [_, word] = SECRETS;
    let note = format!(r#""nodeAnnotations":{{"note":"{word} of somebody"}},"network""#);
    let noted = stage.see_node(&subject, |text| text.replacen(r#""network""#, &note, 1))?;
    stage.install(&subject, Plaintext::new(noted))?;
    reviewed(stage, &desk, &subject)?;
    let ingestion = the_live(stage)?;
    mark(
        stage,
        &desk,
        ingestion,
        "doc[0]/machine/nodeAnnotations/note",
    )?;
    until_left(stage)?;
    stage.asked(&desk, AUTHOR, move |hand| async move {
        hand.continue_ingestion(ingestion).await
    })?;
    until_left(stage)?;
    match stage
        .see(|tables| View(tables).live_ingestions())
        .is_empty()
    {
        true => Ok(()),
        false => Err(End::Error("a continued ingestion waits".to_owned())),
    }
}

pub const WITNESSES: &[Witness] = rows! {
    "written without its review", [ClaimPausesForReview],
        "what waits for its review is not written", left_to_its_review;
    "paused under a live lease", [PauseEndsLease], "a paused claim has no live lease",
        left_to_its_review;
    "marked where nothing is paused", [ReviewNeedsPause], "a reviewer takes what is paused",
        marked_too_early;
    "marked in one of two texts", [MarkInEncoding], "no secret is in a row", marked_and_continued;
};
