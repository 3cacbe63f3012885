//! What happened, in a line each: entries of a timeline, events of an operation, and acts.

use bronzeward_api::bodies::timeline::{Event, TimelineEntry};
use bronzeward_words::observed::DecisionState;
use bronzeward_words::{
    Action, EventKind, JobEventKind, OperationState, PlanKind, Purpose, TimelineKind as Kind,
};
use serde::Deserialize;
use serde_json::{Map, Value};

use super::observed::decision_state;
use super::problems::told;
use super::states::planned;
use super::{operation_state, purpose, recovery_state, unread};

pub fn entry(entry: &TimelineEntry) -> String {
    line(entry.kind, &entry.data)
}

pub fn event(event: &Event) -> String {
    match event.kind {
        EventKind::Job(kind) => job(kind).to_owned(),
        EventKind::Entry(kind) => line(kind, &event.data),
    }
}

/// For the `class` of what a machine answered to a request.
pub fn response(class: &str) -> &'static str {
    match class {
        "accepted" => "the machine took the configuration",
        "refused-validation" => "the machine refused the configuration as not valid",
        "refused-immediate" => {
            "the machine refused to take it without a reboot: plan it in the mode staged"
        }
        "transport" => "no answer: nobody knows whether it landed",
        _ => "the machine answered with an error that leaves the outcome open",
    }
}

fn line(kind: Kind, data: &Map<String, Value>) -> String {
    let data = Value::Object(data.clone());
    let reason = data["reason"]
        .as_str()
        .or(data["requested"]["reason"].as_str());
    match reason {
        Some(reason) => format!("{}: {reason}", happened(kind, &data)),
        None => happened(kind, &data),
    }
}

fn happened(kind: Kind, data: &Value) -> String {
    let of = |member: &str| told(&data[member]);
    let state = |member| OperationState::parse(&of(member)).map_or("goes on", operation_state);
    let fixed = match kind {
        Kind::Plan => PlanKind::parse(&of("operation")).map_or("change planned", planned),
        Kind::Approval if of("selfApproval").is_empty() => "plan approved",
        Kind::Approval => "plan approved, as own work",
        Kind::ApprovalRevocation => "approval revoked",
        Kind::IdentityRevocation => "the approver's identity was revoked",
        Kind::Cancellation => "plan cancelled",
        Kind::ObservationStarted => "reading began",
        Kind::Observation => return reading(data),
        Kind::UseTimeCheck => match of("artifact").as_str() {
            "matches" => "the configuration to send is the approved one",
            "differs" => "the stored configuration is not the approved one",
            _ => "the approved configuration was not decrypted",
        },
        Kind::Commitment => "approved plan started",
        Kind::Refusal if of("failed").is_empty() => "not carried out",
        Kind::Refusal => return format!("not carried out: {}", of("failed")),
        Kind::Attempt => return format!("configuration sent, request {}", of("number")),
        Kind::Response => response(&of("class")),
        Kind::OwnershipTransition => "operation taken over",
        Kind::Accounting => "settled: no earlier request can land any more",
        Kind::Classification if of("outcome") == "safe-to-retry" => "judged: safe to send again",
        Kind::Classification => return format!("judged: {}", state("outcome")),
        Kind::OperationState => state("to"),
        Kind::AppliedChange => "release recorded as applied",
        Kind::DriftOpened | Kind::DriftExtended if !data["lateLanding"].is_null() => {
            "changed, perhaps by an earlier request that landed late"
        }
        Kind::DriftOpened => "changed by someone else",
        Kind::DriftExtended => "changed by someone else again",
        Kind::DriftClosed => match of("resolution").as_str() {
            "adopted" => "someone else's change was accepted",
            "reverted" => "the configuration was put back",
            _ => "holds what was applied again",
        },
        Kind::Freeze => "changes frozen",
        Kind::Unfreeze => "unfrozen",
        Kind::AdoptionRecord => "accepted what it has; nothing was sent",
        Kind::EndpointChange => return format!("moved from {} to {}", of("from"), of("to")),
        Kind::NameChange => return format!("named {}", of("to")),
        Kind::RecoveryEntry => "recovery began after a restore",
        Kind::ScopeState => {
            let to = Deserialize::deserialize(&data["to"]).map_or("goes on", recovery_state);
            return match of("missing").as_str() {
                "" => format!("recovery: {to}"),
                missing => format!("recovery: {to} ({missing})"),
            };
        }
        Kind::ScopeRelease => "released from recovery",
        Kind::Continuation => "the rest of the release goes on",
        Kind::Decision => return format!("decision of {}: {}", of("action"), moved(data)),
        Kind::Decommission => "decommissioned",
    };
    fixed.to_owned()
}

fn moved(data: &Value) -> &'static str {
    use DecisionState as Is;
    let state = |member: &str| data[member].as_str().and_then(Is::parse);
    match (state("from"), state("to")) {
        (None, Some(Is::AwaitingApproval)) => "a difference waits for approval",
        (None, Some(Is::Approved)) => "a difference is approved automatically",
        (Some(Is::AwaitingApproval), Some(Is::AwaitingApproval)) => "its values or terms changed",
        (Some(_), Some(Is::AwaitingApproval)) => "its approval no longer counts",
        (Some(Is::Queued), Some(Is::Approved)) => "its run was given back, and nothing was done",
        (Some(Is::Finalized), Some(Is::Finalized)) => "its run holds nothing any more",
        (_, Some(Is::Possible)) => "its run started",
        (_, Some(Is::Finalized)) => "the end of its run was verified",
        (_, Some(Is::ClosedAndRearmed)) => "closed, since all is as wanted",
        (_, to) => to.map_or("goes on", decision_state),
    }
}

fn reading(data: &Value) -> String {
    let lacking = data["unread"].as_array().into_iter().flatten();
    let mut codes = lacking.filter_map(|one| one["code"].as_str());
    let why = Purpose::deserialize(&data["purpose"]).map_or("again", purpose);
    match codes.find(|code| !["not-asked", "absent"].contains(code)) {
        Some(code) => format!("reading failed: {}", unread(code)),
        None => format!("read {why}"),
    }
}

const fn job(kind: JobEventKind) -> &'static str {
    match kind {
        JobEventKind::Queued => "queued",
        JobEventKind::Claimed => "a server took it up",
        JobEventKind::Started => "started",
        JobEventKind::TalosAccess => "Talos access read",
        JobEventKind::Staged => "secrets moved out",
        JobEventKind::TakenOver => "taken over",
        JobEventKind::ResumeFailed => "could not go on",
        JobEventKind::Paused => "waits for review",
        JobEventKind::Marked => "a further secret moved out",
        JobEventKind::MarkRefused => "a further secret was refused",
        JobEventKind::Continued => "goes on after review",
        JobEventKind::Succeeded => "done",
        JobEventKind::Failed => "failed",
    }
}

/// What somebody did, to stand behind their name. A newer server's act keeps its word.
pub fn act(action: &str) -> String {
    let known = Action::ALL.iter().find(|one| one.as_str() == action);
    known.map_or(action, |one| one.did).to_owned()
}
