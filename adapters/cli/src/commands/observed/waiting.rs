//! The decisions that need somebody, for the commands that say what waits.

use std::collections::BTreeMap;

use bronzeward_client::api::bodies::observed::Decision;
use bronzeward_client::api::bodies::server::Feature;
use bronzeward_client::api::routes;
use bronzeward_client::deciding::UNDER_WAY;
use bronzeward_client::wording::observed::{self as wording, Needs};
use bronzeward_words::id::{ClusterId, MachineId};
use bronzeward_words::observed::DecisionState;

use super::called;
use super::views::{DECISION_HEADS, decision_cells};
use crate::failure::{Done, labelled};
use crate::session::{Got, Session};

#[derive(Default)]
pub struct Decisions {
    pub items: Vec<Got<Decision>>,
    /// Pauses, or why the decisions are not known.
    pub warnings: Vec<String>,
}

impl Decisions {
    /// With a cluster, none about other clusters and their machines.
    pub fn read(s: &Session, states: &[DecisionState], cluster: Option<ClusterId>) -> Done<Self> {
        let mut all = Self::default();
        if !s
            .read(routes::ReadServer)?
            .features
            .contains(&Feature::Observed)
        {
            return Ok(all);
        }
        for state in states {
            let only = [("status", state.as_str())];
            let view = match s.view(routes::ListObservedDecisions, &only, |_| false) {
                Ok(view) => view,
                Err(failure) if failure.problem.is_some() => {
                    all.warnings = vec![format!(
                        "Whether decisions wait is not known. {} bronzectl decision list",
                        failure.why
                    )];
                    break;
                }
                Err(failure) => return Err(failure),
            };
            all.warnings = wording::pauses(&view.context.pause);
            // One that moved on meanwhile is here twice.
            all.items
                .retain(|old| view.items.iter().all(|new| new.id != old.id));
            all.items.extend(view.items);
            if view.context.configuration.is_none() {
                break;
            }
        }
        if let Some(cluster) = cluster.filter(|_| !all.items.is_empty()) {
            let machines = s.list(routes::ListMachines, &[("cluster", cluster.as_str())])?;
            all.items.retain(|one| match one.desired.kind.as_str() {
                "cluster" => one.desired.id == cluster.as_str(),
                "machine" => machines.iter().any(|its| its.id.as_str() == one.desired.id),
                _ => true,
            });
        }
        Ok(all)
    }

    /// Those that need somebody, by their state: whom they are for, and the command that shows them.
    pub fn by_state(&self, s: &Session) -> Vec<(&'static str, Vec<String>, String)> {
        let mut alike = BTreeMap::<_, Vec<&Decision>>::new();
        for one in &self.items {
            let standing = wording::standing(one);
            if standing.needs != Needs::Nobody {
                alike
                    .entry((standing.state, one.status))
                    .or_default()
                    .push(one);
            }
        }
        let line = |((state, status), some): ((_, DecisionState), Vec<&Decision>)| {
            let command = match some[..] {
                [only] => format!("bronzectl decision show {}", s.out.id(only.id)),
                _ => format!("bronzectl decision list --status {status}"),
            };
            (
                state,
                some.iter().map(|one| called(s, &one.desired)).collect(),
                command,
            )
        };
        alike.into_iter().map(line).collect()
    }
}

/// Tells an approver which decisions wait, and says whether any may.
pub fn for_approval(s: &Session) -> Done<bool> {
    let waits = [DecisionState::AwaitingApproval];
    let all = Decisions::read(s, &waits, s.within()?.parse().ok())?;
    all.warnings.iter().for_each(|warning| s.out.warn(warning));
    if let Some(first) = all.items.first() {
        let rows = all.items.iter().map(|one| decision_cells(s, one));
        s.out.table(&DECISION_HEADS, rows.collect());
        s.out
            .next(format!("bronzectl decision approve {}", s.out.id(first.id)));
    }
    Ok(!all.items.is_empty() || !all.warnings.is_empty())
}

/// Lines on the decisions about a machine that are under way.
pub fn about(s: &Session, machine: MachineId) -> Done<Vec<String>> {
    let all = Decisions::read(s, &UNDER_WAY, None)?;
    let its = all
        .items
        .iter()
        .filter(|one| one.desired.id == machine.as_str());
    let lines = its.map(|one| {
        format!(
            "a decision of {}: {}\nbronzectl decision show {}",
            wording::spelled(&one.action),
            wording::standing(one).state,
            s.out.id(one.id)
        )
    });
    Ok(lines
        .chain(all.warnings.clone())
        .map(|line| labelled("also", &line))
        .collect())
}
