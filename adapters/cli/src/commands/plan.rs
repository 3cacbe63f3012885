//! Plans.

use std::collections::BTreeMap;

use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::plan::{CancelPlan, Plan};
use bronzeward_client::api::routes;
use bronzeward_client::wording;
use bronzeward_words::id::ReleaseId;
use bronzeward_words::{PlanKind, PlanState};
use clap::{Args, Subcommand};

use super::common::{Listing, NEWEST, Reason, Record, rows};
use super::{release, shell};
use crate::failure::{Done, Failure, Refusals, What};
use crate::planning::{Planning, is_open};
use crate::reach::reach;
use crate::session::{Got, Session, name};
use crate::value::{self, joined};
use crate::{change, follow};

reach! {
    "plan create": CreatePlan;
    "plan list": ListPlans;
    "plan show": ReadPlan;
    "plan cancel": CancelPlan;
}

#[derive(Subcommand)]
pub enum Command {
    /// Plan a release for the machines on which it changes something
    Create(Create),
    /// List plans, newest first
    List {
        /// Only in this state
        #[arg(long, value_parser = value::word::<PlanState>(PlanState::WORDS))]
        state: Option<PlanState>,
        #[command(flatten)]
        only: Only,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show a plan with its change
    Show {
        #[command(flatten)]
        plan: Record,
        /// Also show the difference line by line
        #[arg(long)]
        diff: bool,
    },
    /// Cancel a plan, or the open plans of a release
    Cancel {
        /// A release or a plan: its identifier, or the start of it
        change: String,
        /// Only the plans of these machines
        #[arg(long, value_delimiter = ',', add = shell::machines())]
        machine: Vec<String>,
        #[command(flatten)]
        reason: Reason,
    },
}

#[derive(Args)]
pub struct Only {
    /// Only of this machine
    #[arg(long, add = shell::machines())]
    machine: Option<String>,
    /// Only of this release
    #[arg(long, value_name = "ID")]
    release: Option<String>,
}

impl Only {
    /// The filters `cluster`, `machine` and `release`.
    pub fn filters(&self, s: &Session) -> Done<[String; 3]> {
        let release = self
            .release
            .as_ref()
            .map(|given| release::find(s, given))
            .transpose()?;
        Ok([
            s.within()?,
            s.only_machine(self.machine.as_deref())?,
            joined(release),
        ])
    }
}

/// The named plans or those of a release, by machine and then newest first.
pub fn of_change(s: &Session, given: &str, machines: &[String]) -> Done<Vec<Got<Plan>>> {
    let mut plans = match given.starts_with("pln_") {
        true => given
            .split(',')
            .map(|one| {
                s.read(routes::ReadPlan::new(s.id(
                    "plan",
                    routes::ListPlans,
                    one,
                )?))
            })
            .collect::<Done<Vec<_>>>()?,
        false => {
            let release = s.read(routes::ReadRelease::new(release::find(s, given)?))?;
            s.list(
                routes::ListPlans,
                &[("release", release.id.as_str()), NEWEST],
            )?
        }
    };
    if plans.iter().any(|plan| plan.release != plans[0].release) {
        return Err(Failure::usage("The plans belong to different releases."));
    }
    if let Some(first) = plans.first()
        && s.options.cluster.is_some()
        && s.cluster()?.id != first.cluster
    {
        return Err(Failure::usage(format!(
            "That is a change of {}, and --cluster names another one.",
            s.called(first.cluster)
        )));
    }
    if let Some(first) = plans.first().filter(|_| !machines.is_empty()) {
        let all = s.machines(first.cluster)?;
        let only = machines
            .iter()
            .map(|given| Ok(s.machine_among(&all, given)?.id))
            .collect::<Done<Vec<_>>>()?;
        plans.retain(|plan| only.contains(&plan.machine));
    }
    plans.sort_by_key(|plan| s.called(plan.machine));
    Ok(plans)
}

/// How far a plan is, its operation included.
pub fn progress(s: &Session, plan: &Plan) -> Done<&'static str> {
    match plan.committed_operation.filter(|_| s.out.for_people()) {
        Some(operation) => Ok(wording::operation_state(
            s.read(routes::ReadOperation { operation })?.state,
        )),
        None => Ok(follow::standing(plan)),
    }
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::Create(create) => create.run(s),
            Self::List {
                state,
                only,
                listing,
            } => {
                let [cluster, machine, release] = only.filters(s)?;
                listing.show(
                    s,
                    "plans",
                    &["ID", "MACHINE", "WHAT", "STATE", "RELEASE", "MADE"],
                    &|| {
                        let all = s.first(
                            listing.bound(),
                            routes::ListPlans,
                            &[
                                ("cluster", &cluster),
                                ("machine", &machine),
                                ("release", &release),
                                ("state", &joined(state)),
                                NEWEST,
                            ],
                        )?;
                        rows(all, |one| {
                            Ok(vec![
                                s.out.id(one.id),
                                s.called(one.machine),
                                wording::plan_kind(one).into(),
                                progress(s, one)?.into(),
                                s.out.id(one.release),
                                value::time(&one.created_at),
                            ])
                        })
                    },
                )
            }
            Self::Show { plan, diff } => show(
                s,
                s.read(routes::ReadPlan::new(s.id(
                    "plan",
                    routes::ListPlans,
                    &plan.id,
                )?))?,
                diff,
            ),
            Self::Cancel {
                change,
                machine,
                reason,
            } => {
                let mut plans = of_change(s, &change, &machine)?;
                // A plan that has started is cancelled only by its own identifier.
                plans.retain(|plan| is_open(plan) || change.starts_with("pln_"));
                if plans.is_empty() {
                    s.out.note("No plan of it is open.");
                    return Ok(());
                }
                let body = CancelPlan {
                    reason: reason.given(s)?,
                };
                s.confirm(format!(
                    "Cancel what is planned for {}?",
                    joined(plans.iter().map(|plan| s.called(plan.machine)))
                ))?;
                let (mut answers, mut refusals) = (Vec::new(), Refusals::default());
                for plan in plans {
                    let what = format!("the plan of {} was not cancelled", s.called(plan.machine));
                    answers.extend(
                        refusals
                            .keep(s.write(routes::CancelPlan::new(plan.id), &body).what(what))?
                            .map(|answer| answer.raw),
                    );
                }
                s.out.items(&answers);
                s.out.say(format!(
                    "{} cancelled. What was sent already is not taken back.",
                    wording::count(answers.len(), "plan")
                ));
                refusals.end(&s.out)
            }
        }
    }
}

fn show(s: &Session, plan: Got<Plan>, diff: bool) -> Done {
    s.out.record(
        &plan.raw,
        &[
            ("Plan", plan.id.to_string()),
            (
                "Machine",
                format!("{} of {}", s.called(plan.machine), s.called(plan.cluster)),
            ),
            ("State", progress(s, &plan)?.into()),
            (
                "Refused",
                joined(plan.refusal.iter().map(|refusal| {
                    format!(
                        "{}\n{}",
                        wording::plain(&refusal.detail),
                        refusal.paths.join("\n")
                    )
                })),
            ),
            ("Release", plan.release.to_string()),
            ("Takes effect", joined(plan.mode.map(wording::mode))),
            (
                "Made",
                format!(
                    "{} by {}",
                    value::time(&plan.created_at),
                    s.called(plan.created_by.principal)
                ),
            ),
            (
                "Expires",
                joined(is_open(&plan).then(|| value::relative(&plan.expires_at))),
            ),
            ("Approval", joined(plan.approval)),
            ("Operation", joined(plan.committed_operation)),
        ],
    );
    if s.out.for_people() {
        change::show(s, &[plan], diff);
    }
    Ok(())
}

#[derive(Args)]
pub struct Create {
    /// Only these machines
    #[arg(value_name = "MACHINE", add = shell::machines())]
    machines: Vec<String>,
    /// The release; by default the wanted one
    #[arg(long, value_name = "ID")]
    release: Option<String>,
    /// Accept what the machines have, and send nothing
    #[arg(long, requires = "machines", conflicts_with = "put_back")]
    adopt: bool,
    /// Send the configuration in any case, also over someone else's change
    #[arg(long, requires = "machines")]
    put_back: bool,
    #[command(flatten)]
    planning: Planning,
}

impl Create {
    fn run(self, s: &Session) -> Done {
        let kind = self
            .adopt
            .then_some(PlanKind::Adopt)
            .or(self.put_back.then_some(PlanKind::ApplyConfig));
        let release = match self.release {
            Some(given) => s.read(routes::ReadRelease::new(release::find(s, &given)?))?,
            None if self.machines.is_empty() => {
                let newest = s
                    .first(
                        Some(1),
                        routes::ListReleases,
                        &[("cluster", s.cluster()?.id.as_str()), NEWEST],
                    )?
                    .pop();
                newest.ok_or_else(|| {
                    Failure::new("Nothing is published yet.").next("bronzectl draft publish --plan")
                })?
            }
            None => {
                return wanted(
                    s,
                    &self.planning,
                    &self
                        .machines
                        .iter()
                        .map(|given| s.machine(given))
                        .collect::<Done<Vec<_>>>()?,
                    kind,
                );
            }
        };
        self.planning.run(s, &release, &self.machines, kind)
    }
}

pub fn desired(machine: &Machine) -> Done<ReleaseId> {
    machine.desired.ok_or_else(|| {
        Failure::new(format!("{} is in no release yet.", name(machine)))
            .next(format!("bronzectl why {}", name(machine)))
    })
}

/// Plans for each machine the release that is wanted for it.
pub fn wanted(
    s: &Session,
    planning: &Planning,
    machines: &[Got<Machine>],
    kind: Option<PlanKind>,
) -> Done {
    let mut releases = BTreeMap::<_, Vec<_>>::new();
    for machine in machines {
        releases
            .entry(desired(machine)?)
            .or_default()
            .push(machine.id.to_string());
    }
    for (release, machines) in releases {
        planning.run(
            s,
            &s.read(routes::ReadRelease { release })?.body,
            &machines,
            kind,
        )?;
    }
    Ok(())
}
