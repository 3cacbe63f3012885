//! Reviewing and approving.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_client::api::bodies::approval::RevokeApproval;
use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::plan::Plan;
use bronzeward_client::api::routes;
use bronzeward_client::wording::{self, count};
use bronzeward_words::id::ApprovalId;
use bronzeward_words::{PlanState, WaitingCondition};
use clap::{Args, Subcommand};

use super::common::Reason;
use super::observed::{self, Judged, decision};
use super::{plan, release, shell};
use crate::failure::{Done, Failure, Refusals, What};
use crate::reach::reach;
use crate::session::{Got, Session};
use crate::value::{self, joined};
use crate::{change, follow};

reach! {
    "review": ListPlans;
    "approve": ApprovePlan;
    "approval show": ReadApproval;
    "approval revoke": RevokeApproval;
}

#[derive(Args)]
pub struct Review {
    /// A release, a decision, or plans with commas between them: identifiers, or their starts
    change: Option<String>,
    /// Only the plans of these machines
    #[arg(long, value_delimiter = ',', requires = "change", add = shell::machines())]
    machine: Vec<String>,
    /// Also show each machine's difference line by line
    #[arg(long, requires = "change")]
    diff: bool,
}

fn needs_approval(plan: &Plan) -> bool {
    match &plan.waiting_for {
        Some(waits) => matches!(
            waits.condition,
            WaitingCondition::Approval | WaitingCondition::EarlierEpoch
        ),
        None => plan.state == PlanState::Proposed,
    }
}

fn expiry(plans: &[Got<Plan>]) -> String {
    joined(
        plans
            .iter()
            .map(|plan| &plan.expires_at)
            .min_by_key(|at| &at.0)
            .map(value::relative),
    )
}

impl Review {
    pub fn run(self, s: &Session) -> Done {
        let Some(given) = &self.change else {
            return waiting(s);
        };
        if given.starts_with("dcn_") {
            return decision::review(s, given);
        }
        let mut plans = plan::of_change(s, given, &self.machine)?;
        let open = plans.iter().any(|plan| needs_approval(plan));
        match open {
            true => plans.retain(|plan| needs_approval(plan)),
            false => plans.dedup_by_key(|plan| plan.machine),
        }
        if !s.out.items(plans.iter().map(|plan| &plan.raw)) {
            self.show(s, &plans)?;
            let only = joined(
                (!self.machine.is_empty())
                    .then(|| format!(" --machine {}", self.machine.join(","))),
            );
            match open {
                // With --yes nobody looks again, and the release may have other plans by then.
                true if !s.attended() => s.out.next(format!(
                    "bronzectl approve {} --wait",
                    joined(plans.iter().map(|plan| plan.id)).replace(' ', "")
                )),
                true => s
                    .out
                    .next(format!("bronzectl approve {given}{only} --wait")),
                false => s.out.note("No plan of it waits for approval."),
            }
        }
        Ok(())
    }

    fn show(&self, s: &Session, plans: &[Got<Plan>]) -> Done {
        let Some(first) = plans.first() else {
            return Ok(());
        };
        let release = s.read(routes::ReadRelease::new(first.release))?;
        let planners: BTreeSet<_> = plans
            .iter()
            .map(|plan| s.called(plan.created_by.principal))
            .collect();
        s.out.heading(format!(
            "{}: {}",
            s.called(release.cluster),
            release::title(s, &release)?
        ));
        s.out.say(format!(
            "{}; {}; expires {}",
            count(plans.len(), "machine"),
            change::effects(plans),
            expiry(plans)
        ));
        s.out.say(format!(
            "Published {} by {}, planned by {}",
            value::relative(&release.published_at),
            s.called(release.published_by.principal),
            joined(planners)
        ));
        change::show(s, plans, self.diff);
        Ok(())
    }
}

fn waiting(s: &Session) -> Done {
    let (cluster, mut changes) = (s.within()?, BTreeMap::<_, Vec<_>>::new());
    for state in ["proposed", "approved"] {
        for plan in s
            .list(
                routes::ListPlans,
                &[("cluster", &cluster), ("state", state)],
            )?
            .into_iter()
            .filter(|plan| needs_approval(plan))
        {
            changes.entry(plan.release).or_default().push(plan);
        }
    }
    let decisions = observed::waiting::for_approval(s)?;
    let moves = super::app::show::for_approval(s)?;
    if s.out
        .items(changes.values().flatten().map(|plan| &plan.raw))
    {
        return Ok(());
    }
    let Some(first) = changes.keys().next() else {
        if !decisions && !moves {
            s.out.note("Nothing waits for approval.");
        }
        return Ok(());
    };
    let mut rows = Vec::new();
    for (id, plans) in &changes {
        let release = s.read(routes::ReadRelease::new(*id))?;
        rows.push(vec![
            s.out.id(id),
            s.called(release.cluster),
            plans.len().to_string(),
            release::title(s, &release)?,
            change::effects(plans),
            expiry(plans),
        ]);
    }
    s.out.table(
        &["CHANGE", "CLUSTER", "MACHINES", "WHAT", "EFFECT", "EXPIRES"],
        rows,
    );
    s.out.note("`approve` shows a change before it asks.");
    s.out
        .next(format!("bronzectl approve {} --wait", s.out.id(first)));
    Ok(())
}

#[derive(Args)]
#[command(mut_arg("change", |change| change.required(true)))]
pub struct Approve {
    #[command(flatten)]
    review: Review,
    /// Wait until the plans are carried out
    #[arg(long)]
    wait: bool,
}

impl Approve {
    pub fn run(self, s: &Session) -> Done {
        let given = self.review.change.as_deref().unwrap_or_default();
        if given.starts_with("dcn_") {
            return Judged::any_revision(given).approve(s, self.wait);
        }
        let all = plan::of_change(s, given, &self.review.machine)?;
        let (mut plans, mut others): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|plan| needs_approval(plan));
        if plans.is_empty() {
            others.dedup_by_key(|plan| plan.machine);
            plans.extend(
                others
                    .iter()
                    .filter(|plan| matches!(plan.state, PlanState::Approved | PlanState::Committed))
                    .cloned(),
            );
            if plans.is_empty() {
                let each: String = others
                    .iter()
                    .map(|plan| format!("\n{}: {}", s.called(plan.machine), follow::standing(plan)))
                    .collect();
                return Err(
                    Failure::new(format!("No plan of it waits for approval.{each}"))
                        .what("nothing was approved")
                        .next("bronzectl review"),
                );
            }
            s.out.say("It is approved already.");
        } else {
            self.approve(s, &plans)?;
        }
        if self.wait {
            return follow::plans(s, &plans);
        }
        s.out.next(format!("bronzectl wait {given}"));
        Ok(())
    }

    fn approve(&self, s: &Session, plans: &[Got<Plan>]) -> Done {
        let release = plans[0].release;
        if let Some([one, _]) = plans
            .windows(2)
            .find(|pair| pair[0].machine == pair[1].machine)
        {
            return Err(Failure::new(format!("{} has more than one plan of this release.", s.called(one.machine))).what("nothing was approved")
.next(format!("Cancel one, or approve plans by their identifiers.\nbronzectl plan list --release {release}")));
        }
        self.review.show(s, plans)?;
        let known = release::failure(s, release)?;
        if let Some(failed) = &known {
            s.out.warn(format!(
                "This release has failed before, while {}: bronzectl operation show {}",
                super::operation::doing(s, failed),
                s.out.id(failed.id)
            ));
        }
        if plans.iter().filter(|plan| plan.operation.sends()).count() > 1 {
            s.out.say("The machines get exactly this, one by one. A failure or a lost answer stops the rest.");
        }
        s.confirm(format!("Approve {}?", count(plans.len(), "plan")))?;
        let (mut approvals, mut refusals) = (Vec::new(), Refusals::default());
        for plan in plans {
            // A failure holds back only what was approved before it.
            if let Some(failed) = release::failure(s, release)?
                .filter(|failed| known.as_ref().is_none_or(|known| known.id != failed.id))
            {
                return Err(Failure::new(format!(
                    "The release has just failed, while {}.",
                    super::operation::doing(s, &failed)
                ))
                .what(format!(
                    "only {} of the plans were approved",
                    approvals.len()
                ))
                .next(format!("bronzectl operation show {}", failed.id)));
            }
            let what = format!("the plan of {} was not approved", s.called(plan.machine));
            approvals.extend(
                refusals.keep(
                    s.write(routes::ApprovePlan::new(plan.id), &Nothing {})
                        .what(what),
                )?,
            );
        }
        s.out.items(approvals.iter().map(|approval| &approval.raw));
        let own = approvals
            .iter()
            .any(|approval| approval.self_approval.marked);
        s.out.say(format!(
            "{} approved{}.",
            count(approvals.len(), "plan"),
            if own {
                ", and recorded as your own work"
            } else {
                ""
            }
        ));
        refusals.end(&s.out)
    }
}

#[derive(Subcommand)]
pub enum Command {
    /// Show who approved a plan, and whether it was their own work
    Show(Which),
    /// Take an approval back; its plan ends
    Revoke {
        #[command(flatten)]
        which: Which,
        #[command(flatten)]
        reason: Reason,
    },
}

#[derive(Args)]
pub struct Which {
    /// The approval's identifier, or its plan's
    id: String,
}

impl Which {
    fn find(&self, s: &Session) -> Done<ApprovalId> {
        self.id.parse().or_else(|_| {
            let plan = s.read(routes::ReadPlan::new(s.id(
                "plan",
                routes::ListPlans,
                &self.id,
            )?))?;
            plan.approval.ok_or_else(|| {
                Failure::new("Nobody has approved this plan.")
                    .next(format!("bronzectl plan show {}", plan.id))
            })
        })
    }
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::Show(which) => {
                let approval = s.read(routes::ReadApproval::new(which.find(s)?))?;
                let own = approval
                    .self_approval
                    .reasons
                    .iter()
                    .map(|reason| wording::own_work(*reason));
                s.out.record(
                    &approval.raw,
                    &[
                        ("Approval", approval.id.to_string()),
                        ("Plan", approval.plan.to_string()),
                        ("By", s.called(approval.approver.principal)),
                        (
                            "Own work",
                            if approval.self_approval.marked {
                                joined(own)
                            } else {
                                "no".into()
                            },
                        ),
                        (
                            "Overwrites",
                            joined(
                                approval
                                    .unseen_overwrite
                                    .then_some("a change that nobody had looked at"),
                            ),
                        ),
                    ],
                );
            }
            Self::Revoke { which, reason } => {
                let (approval, reason) = (which.find(s)?, reason.given(s)?);
                s.confirm("Take the approval back? The machine then needs a new plan.")?;
                let revoked = s.write(
                    routes::RevokeApproval { approval },
                    &RevokeApproval { reason },
                )?;
                s.out.done(
                    &revoked.raw,
                    format!(
                        "The approval for {} is revoked. What was sent already is not taken back.",
                        s.called(revoked.machine)
                    ),
                );
            }
        }
        Ok(())
    }
}
