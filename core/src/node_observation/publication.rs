//! What a publication asks of the readings of its machines.

use bronzeward_words::Purpose;
use bronzeward_words::id::{EpochId, MachineId, OperationId};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::talos::Contract;

use super::{IdentityMismatch, Observation, Unread, Values};
use crate::fence::Generation;
use crate::machine::{Endpoint, MachineIdentity};
use crate::principal::Controller;
use crate::revision::TimelineRevision;

/// Why a publication does not go on with a machine's reading.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PublicationRefusal {
    /// 422 `validation-failed`, rule `publication-identity`.
    Identity(IdentityMismatch),
    /// 422 `validation-failed`, rule `publication-version`.
    Version { seen: Contract },
    /// 503 `dependency-unavailable`, rule `publication-evidence`.
    Unread(Unread),
}

impl PublicationRefusal {
    pub const fn rule(self) -> &'static str {
        match self {
            PublicationRefusal::Identity(_) => "publication-identity",
            PublicationRefusal::Version { .. } => "publication-version",
            PublicationRefusal::Unread(_) => "publication-evidence",
        }
    }
}

/// What a machine's reading says to a publication.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PublicationReading {
    /// It is the recorded machine, and runs this minor.
    Runs(Contract),
    /// Its node did not answer.
    Silent,
}

/// Judges a machine's reading before anything is compiled: a node that answers must be the
/// recorded machine and say its running minor. Configuration and health are not asked for.
pub fn publication_reading<R: Rules>(
    rules: &R,
    recorded: &MachineIdentity,
    values: &Values,
) -> Result<PublicationReading, PublicationRefusal> {
    // A known mismatch is told before an unread value: it cannot become right by a
    // second look.
    if let Some(seen) = values.identity.value()
        && let Some(mismatch) = seen.mismatch(recorded)
        && !rules.holds(Rule::PublicationIdentity, false)
    {
        return Err(PublicationRefusal::Identity(mismatch));
    }
    if values.silent() {
        return Ok(PublicationReading::Silent);
    }
    let unread = [
        (values.access.cause(), Rule::PublicationEvidenceOwn),
        (values.identity.cause(), Rule::PublicationIdentity),
        (values.running_version.cause(), Rule::PublicationVersion),
    ];
    for (cause, rule) in unread {
        if let Some(cause) = cause
            && !rules.holds(rule, false)
        {
            return Err(PublicationRefusal::Unread(cause));
        }
    }
    let running = values.running_version.value();
    Ok(running.map_or(PublicationReading::Silent, |running| {
        PublicationReading::Runs(running.contract)
    }))
}

/// Whether a publication goes on with what its machines' nodes said. Where none answers, it is
/// the access or the network that fails, and not a node.
pub fn some_node_answered<R: Rules>(rules: &R, readings: &[PublicationReading]) -> bool {
    let mut readings = readings.iter();
    let answered = readings.any(|reading| matches!(reading, PublicationReading::Runs(_)));
    rules.holds(Rule::PublicationAnswered, answered)
}

/// The job a publication's evidence must belong to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicationContext<'a> {
    pub machine: MachineId,
    pub operation: OperationId,
    pub controller: &'a Controller,
    pub epoch: EpochId,
    pub generation: Generation,
    pub identity: &'a MachineIdentity,
    /// The minor that its configuration was compiled for.
    pub contract: Contract,
    pub access_path: &'a str,
    /// The machine's endpoint now, and the revision of its latest change.
    pub endpoint: Endpoint,
    pub endpoint_changed: Option<TimelineRevision>,
}

/// Whether a publication's chosen observation still carries it at its commit; all that
/// fails here is `stale-input` naming the machine. `recorded` holds the
/// machine's observations recorded until then.
pub fn publication_evidence<R: Rules>(
    rules: &R,
    context: &PublicationContext<'_>,
    chosen: &Observation,
    recorded: &[Observation],
) -> bool {
    let started = &chosen.started;
    let own = started.machine == context.machine
        && started.purpose == Purpose::Publication
        && started.operation == Some(context.operation)
        && started.publication_generation == Some(context.generation)
        && started.controller.owner == context.controller.owner
        && started.controller.epoch == context.epoch
        && chosen
            .values
            .access
            .value()
            .is_some_and(|access| access.path == context.access_path);
    let kept = started.endpoint == context.endpoint
        && context
            .endpoint_changed
            .is_none_or(|changed| changed < started.basis);
    // A node that does not answer says nothing against what was compiled for it.
    let good = |values: &Values| match publication_reading(rules, context.identity, values) {
        Ok(PublicationReading::Runs(minor)) => {
            rules.holds(Rule::PublicationVersion, minor == context.contract)
        }
        Ok(PublicationReading::Silent) => true,
        Err(_) => false,
    };
    let contradicted = recorded.iter().any(|other| {
        other.started.machine == context.machine
            && other.basis(rules) > chosen.basis(rules)
            && !good(&other.values)
    });
    rules.holds(Rule::PublicationEvidenceOwn, own)
        && rules.holds(Rule::PublicationEndpoint, kept)
        && good(&chosen.values)
        && rules.holds(Rule::PublicationNotContradicted, !contradicted)
}
