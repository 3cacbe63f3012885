//! The context and the items of the views in the API's spelling.

use bronzeward_api::bodies::observed as wire;
use bronzeward_core::time::DbTime;
use bronzeward_engine::observed::{
    CollectionItem, DecisionItem, DifferenceItem, Heading, ResourceItem,
};
use bronzeward_observed::compare::Comparison;
use bronzeward_observed::decision::{Approval, Pause, Run};
use bronzeward_observed::value::Value;
use bronzeward_observed::vertex::Subject;
use bronzeward_words::observed::{CollectionStatus, ExecutionStatus, ScopeClosure};

pub fn context(heading: &Heading) -> wire::Context {
    let age = |second: i64| heading.as_of - second;
    wire::Context {
        configuration: heading.configuration,
        observation_revision: heading.observation_revision,
        control_revision: heading.control_revision,
        as_of: heading.as_of,
        latest_read_at: heading.latest_read_at,
        latest_read_age: heading.latest_read_at.map(age),
        normalization: wire::Backlog {
            pending: heading.pending as u64,
            // A further page is as of the first, and an input may have come since.
            oldest_age: (heading.oldest_pending).map(|at| age(at.as_seconds()).max(0)),
        },
        ceiling: heading.ceiling,
        pause: pause(&heading.pause),
    }
}

pub fn pause(pause: &Pause) -> wire::Pause {
    wire::Pause {
        workspace: pause.workspace,
        actions: pause.actions.iter().cloned().collect(),
    }
}

pub fn collection(item: &CollectionItem) -> wire::Collection {
    let collection = &item.collection;
    let failed = collection.failure.zip(collection.latest);
    wire::Collection {
        producer: collection.producer.clone(),
        collection: collection.name.clone(),
        status: collection.status(),
        scope: item.scope.clone(),
        usable: collection.status() == CollectionStatus::Available,
        rows: collection.rows,
        read_at: collection.latest.map(|place| place.read_at),
        complete_read_at: collection.complete.as_ref().map(|read| read.place.read_at),
        failure: failed.map(|(code, place)| wire::Failure {
            code,
            read_at: place.read_at,
            sequence: place.sequence,
        }),
        authority_epoch: collection.authority_epoch,
    }
}

pub fn resource(item: &ResourceItem, as_of: i64) -> wire::Resource {
    let values = item.row.values.iter();
    let matches = item.matches.iter().map(|(action, subject)| wire::Matched {
        action: action.clone(),
        desired: vertex(subject),
    });
    wire::Resource {
        producer: item.producer.clone(),
        collection: item.collection.clone(),
        key: item.row.key.clone(),
        name: item.row.name.clone(),
        status: item.status,
        reason: item.reason,
        values: values.map(|(name, of)| (name.clone(), value(of))).collect(),
        read_at: item.source.place.read_at,
        age: as_of - item.source.place.read_at,
        submission_id: item.source.submission_id.clone(),
        sequence: item.source.place.sequence,
        matches: matches.collect(),
    }
}

pub fn difference(item: &DifferenceItem, as_of: i64) -> wire::Difference {
    let finding = &item.finding;
    let subject = finding.subject.as_ref();
    let name = subject.map(|subject| &subject.name);
    let read_at = finding.source.as_ref().map(|read| read.place.read_at);
    wire::Difference {
        action: item.action.clone(),
        producer: item.producer.clone(),
        collection: item.collection.clone(),
        key: (finding.keys.first().filter(|_| finding.keys.len() == 1)).cloned(),
        name: name.or(finding.row_name.as_ref()).cloned(),
        status: finding.status,
        desired: subject.map(vertex),
        matching: wire::Match {
            state: finding.state,
            keys: finding.keys.clone(),
            reason: finding.reason,
        },
        comparisons: finding.comparisons.iter().map(comparison).collect(),
        read_at,
        age: read_at.map(|read_at| as_of - read_at),
        decision: item.decision.map(|(id, _)| id),
    }
}

pub fn decision(item: &DecisionItem) -> wire::Decision {
    let (decision, terms) = (&item.decision, &item.decision.terms);
    wire::Decision {
        id: decision.id,
        status: decision.state,
        revision: decision.revision,
        action: terms.action.clone(),
        desired: vertex(&terms.subject),
        producer: terms.producer.clone(),
        collection: terms.collection.clone(),
        key: terms.key.clone(),
        scope: terms.scope.clone(),
        configuration: terms.configuration,
        material: decision.material.clone(),
        comparisons: terms.comparisons.iter().map(comparison).collect(),
        finality: wire::Finality {
            producer: terms.finality.producer.clone(),
            collection: terms.finality.collection.clone(),
            settle_timeout: terms.finality.settle_timeout,
            timeout: terms.finality.timeout,
            max_age: terms.finality.max_age,
        },
        mode: terms.mode,
        effective_mode: item.effective_mode,
        held: item.held.iter().copied().collect(),
        approval: approval(&decision.approval),
        execution: execution(item.run.as_ref()),
        scope_closure: match decision.scope_closed_at {
            Some(_) => ScopeClosure::Asserted,
            None => ScopeClosure::NotAsserted,
        },
        scope_closed_at: decision.scope_closed_at.map(DbTime::as_seconds),
        converged_read_at: decision.converged_read_at,
    }
}

fn approval(approval: &Approval) -> wire::Approval {
    let (at, self_approval) = match approval {
        Approval::Person {
            at, self_approval, ..
        } => (Some(*at), self_approval.clone()),
        Approval::Automatic { at, .. } => (Some(*at), Vec::new()),
        Approval::None | Approval::Invalidated => (None, Vec::new()),
    };
    wire::Approval {
        state: approval.state(),
        by: approval.person(),
        at: at.map(DbTime::as_seconds),
        self_approval,
    }
}

fn execution(run: Option<&Run>) -> wire::Execution {
    wire::Execution {
        status: run.map_or(ExecutionStatus::NotSent, Run::execution),
        run: run.map(|run| run.id),
        started_at: run.and_then(|run| run.started_at).map(DbTime::as_seconds),
        ended_at: run.and_then(|run| run.ended_at).map(DbTime::as_seconds),
        exit_code: run.and_then(|run| run.exit_code),
        overdue: run.is_some_and(|run| run.overdue),
        outcome: run.and_then(|run| run.outcome),
        missing: run.map(|run| run.missing.clone()).unwrap_or_default(),
    }
}

fn vertex(subject: &Subject) -> wire::Vertex {
    wire::Vertex {
        kind: subject.kind.clone(),
        id: subject.id.clone(),
        name: subject.name.clone(),
    }
}

fn comparison(comparison: &Comparison) -> wire::Comparison {
    wire::Comparison {
        id: comparison.id.clone(),
        property: comparison.property.clone(),
        observed_property: comparison.observed_property.clone(),
        operator: wire::Operator::Equal,
        status: comparison.status,
        reason: comparison.reason,
        desired: value(&comparison.desired),
        observed: value(&comparison.observed),
    }
}

fn value(value: &Value) -> wire::Value {
    wire::Value {
        kind: value.kind(),
        value: value.json().cloned().unwrap_or_default(),
        exact_json: value.json().map(ToString::to_string),
    }
}
