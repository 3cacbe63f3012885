//! Compares the text that a node shows with Applied, between its reading and the reading's record.

use std::collections::BTreeMap;

use bronzeward_core::drift::{Cause, TextDifference};
use bronzeward_core::node_observation::{Observation, Read, Started};
use bronzeward_machineconfig::changes::cause::suspect;
use bronzeward_machineconfig::changes::empty::EmptyMembers;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::MachineId;
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::talos::Contract;

use crate::plan::applied;
use crate::ports::node::NodeObservation;
use crate::ports::renderer::{RenderError, Renderer};
use crate::ports::store::{
    LastConfigurations, LastObservation, Snapshot, Store, StoreError, StoreReads,
};
use crate::rows::MachineRow;
use crate::world::{Db, World};

/// What is known of Applied without opening a secret.
struct Ran {
    digest: ConfigDigest,
    /// Of the machinery's encoding, with or without the empty members.
    encoded: ConfigDigest,
    /// That encoding without its secrets; none where it was withheld.
    redacted: Option<Plaintext>,
    /// A text that has the same empty members.
    file: Plaintext,
}

enum Recorded {
    /// The reading before showed the same text.
    Difference(TextDifference),
    Applied(Ran),
}

/// Notes in `seen` how its text differs. Where database or renderer give no answer nothing is
/// noted: the text then counts as drift, until a later reading knows better.
pub(crate) async fn note<W: World>(
    db: &Db<W>,
    renderer: &W::Renderer,
    started: &Started,
    seen: &mut NodeObservation,
) {
    if started.purpose == Purpose::Publication {
        return;
    }
    let minor = seen.version.as_ref().ok().map(|version| version.contract);
    let Some(Ok(configuration)) = &mut seen.configuration else {
        return;
    };
    let Ok(mut snapshot) = db.store().snapshot().await else {
        return;
    };
    let recorded = recorded(&mut snapshot, started, configuration.read().digest).await;
    snapshot.close().await;
    let ran = match recorded {
        Ok(Some(Recorded::Applied(ran))) => ran,
        Ok(Some(Recorded::Difference(known))) => return configuration.differs(known),
        Ok(None) | Err(_) => return,
    };
    let Some(text) = configuration.text() else {
        return;
    };
    let own = minor.and_then(|minor| renderer.of(minor));
    let renderer = own.as_ref().unwrap_or(renderer);
    let cause = match cause(db.rules(), renderer, &ran, &text, minor).await {
        Ok(cause) => cause,
        Err(RenderError::Refused(_)) => Some(Cause::Other),
        Err(RenderError::Unavailable(_)) => return,
    };
    let from = ran.digest;
    configuration.differs(TextDifference { from, cause });
}

/// A publication waits for no renderer here: its readings repeat what is known of the same text.
/// For machines that hold Applied's bytes nothing is asked.
pub(crate) async fn carry_over<S: StoreReads>(
    rows: &mut S,
    machines: &BTreeMap<MachineId, MachineRow>,
    observations: &mut [Observation],
) -> Result<(), StoreError> {
    let mut differing = BTreeMap::new();
    for observation in observations {
        let machine = observation.started.machine;
        if observation.started.purpose == Purpose::Publication
            && let Read::Value(read) = &mut observation.values.configuration
            && let Some(applied) = machines.get(&machine).and_then(applied)
            && applied.digest != read.digest
        {
            differing.insert(machine, (read, applied.digest));
        }
    }
    if differing.is_empty() {
        return Ok(());
    }
    let of = LastConfigurations(differing.keys().copied().collect());
    for last in rows.find(&of).await? {
        if let Some((read, applied)) = differing.remove(&last.started.machine) {
            read.difference = known(&last, read.digest, applied);
        }
    }
    Ok(())
}

/// What a machine's last reading found, if that was of these two texts.
fn known(last: &Observation, shown: ConfigDigest, applied: ConfigDigest) -> Option<TextDifference> {
    let found = last.difference().filter(|_| last.digest() == Some(shown));
    found.filter(|found| found.from == applied)
}

/// None where there is nothing to compare.
async fn recorded<S: StoreReads>(
    rows: &mut S,
    started: &Started,
    shown: ConfigDigest,
) -> Result<Option<Recorded>, StoreError> {
    let machine = rows.read(started.machine).await?;
    let applied = machine.as_ref().and_then(applied);
    let Some(applied) = applied.filter(|applied| applied.digest != shown) else {
        return Ok(None);
    };
    // What an operation has sent needs no explanation.
    if let Some(plan) = started
        .plan
        .filter(|_| started.purpose != Purpose::Evidence)
        && let Some(row) = rows.read(plan).await?
        && row.plan.binding().artifact_digest == shown
    {
        return Ok(None);
    }
    let last = rows
        .read(LastObservation::OfConfiguration(started.machine))
        .await?;
    if let Some(known) = last.and_then(|last| known(&last, shown, applied.digest)) {
        return Ok(Some(Recorded::Difference(known)));
    }
    let release = rows
        .planned_release(applied.release, started.machine)
        .await?;
    let covered = release
        .and_then(|release| release.machine)
        .ok_or(StoreError::Fault)?;
    let base = rows.read(covered.facts.import_base).await?;
    let base = base.ok_or(StoreError::Fault)?;
    let artifact = covered.facts.artifact_digest;
    let sent = artifact == applied.digest;
    let file = covered
        .review
        .clone()
        .filter(|_| sent)
        .unwrap_or(base.document);
    let (encoded, redacted) = match base.canonical_digest {
        _ if sent => (artifact, covered.review),
        Some(encoded) => (ConfigDigest::from_bytes(encoded), Some(base.canonical)),
        // Earlier versions stored no encoding of an import. An artifact without fragments is one.
        None if covered.facts.assignment.is_none() => (artifact, covered.review),
        None => (applied.digest, Some(base.canonical)),
    };
    Ok(Some(Recorded::Applied(Ran {
        digest: applied.digest,
        encoded,
        redacted: redacted.map(Plaintext::new),
        file: Plaintext::new(file),
    })))
}

/// None where the text means what Applied does.
async fn cause<R: Rules, N: Renderer>(
    rules: R,
    renderer: &N,
    ran: &Ran,
    text: &Plaintext,
    minor: Option<Contract>,
) -> Result<Option<Cause>, RenderError> {
    let encoded = renderer.compose(text, &[]).await?;
    let empty = empty_members(renderer, &ran.file).await?;
    let same = is_applied(renderer, ran, &empty, &encoded).await?
        && empty
            .differences(&empty_members(renderer, text).await?, minor)
            .is_empty();
    if rules.holds(Rule::SpellingMeansApplied, same) {
        return Ok(None);
    }
    let Some(redacted) = &ran.redacted else {
        return Ok(Some(Cause::Other));
    };
    let was = renderer.parse(redacted).await?.without_empty();
    let Some(suspected) = suspect(&was, &renderer.parse(&encoded).await?) else {
        return Ok(Some(Cause::Other));
    };
    if let Some(back) = &suspected.taken_back {
        let back = renderer.compose(&renderer.encode(back).await?, &[]).await?;
        if !is_applied(renderer, ran, &empty, &back).await? {
            return Ok(Some(Cause::Other));
        }
    }
    Ok(Some(suspected.cause))
}

/// Whether a text of the machinery's is Applied, empty members aside.
async fn is_applied<N: Renderer>(
    renderer: &N,
    ran: &Ran,
    empty: &EmptyMembers,
    encoded: &Plaintext,
) -> Result<bool, RenderError> {
    let is = |text: &Plaintext| ConfigDigest::of(text.expose().as_bytes()) == ran.encoded;
    if is(encoded) {
        return Ok(true);
    }
    match empty.added_to(&renderer.parse(encoded).await?) {
        Some(with) => Ok(is(&renderer.encode(&with).await?)),
        None => Ok(false),
    }
}

pub(crate) async fn empty_members<N: Renderer>(
    renderer: &N,
    text: &Plaintext,
) -> Result<EmptyMembers, RenderError> {
    Ok(EmptyMembers::of(&renderer.parse(text).await?))
}
