//! Makes the plans of a release: for each machine the one that it needs, if any.

use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::plan::{CancelPlan, CreatePlan, Plan, PlanSeconds};
use bronzeward_client::api::bodies::release::Release;
use bronzeward_client::api::{Whole, routes};
use bronzeward_client::wording::count;
use bronzeward_client::{leaves, wording};
use bronzeward_words::id::ReleaseId;
use bronzeward_words::{AppliedSource, PlanKind, PlanMode, PlanState};
use clap::Args;

use crate::drafting::Drafting;
use crate::failure::{Done, Failure, Refusals, What};
use crate::session::{Got, Session, name};
use crate::value::{self, joined};
use crate::{change, follow};

#[derive(Args)]
pub struct Planning {
    /// Wait until the plans are approved and carried out
    #[arg(long)]
    wait: bool,
    /// How machines take the change; by default the mode that suits it
    #[arg(long, value_parser = value::word::<PlanMode>(PlanMode::WORDS))]
    mode: Option<PlanMode>,
    /// How long the plans can be approved and started
    #[arg(long, value_parser = seconds, value_name = "LENGTH")]
    expires_in: Option<PlanSeconds>,
    /// How long a machine may take to answer
    #[arg(long, value_parser = seconds, value_name = "LENGTH", hide_short_help = true)]
    answer_within: Option<PlanSeconds>,
    /// How long a machine may take to be healthy with the change
    #[arg(long, value_parser = seconds, value_name = "LENGTH", hide_short_help = true)]
    verify_within: Option<PlanSeconds>,
    /// How old the reading before a request may be
    #[arg(long, value_parser = seconds, value_name = "LENGTH", hide_short_help = true)]
    max_reading_age: Option<PlanSeconds>,
    /// How old the check of the configuration before a request may be
    #[arg(long, value_parser = seconds, value_name = "LENGTH", hide_short_help = true)]
    max_check_age: Option<PlanSeconds>,
    /// How many requests a machine may be sent
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=10), value_name = "N", hide_short_help = true)]
    max_requests: Option<u64>,
    /// In the mode try: when a machine takes back what was not confirmed
    #[arg(long, value_parser = seconds, value_name = "LENGTH", hide_short_help = true)]
    try_for: Option<PlanSeconds>,
    /// Change a control plane even where etcd has two members, and stops without either
    #[arg(long, hide_short_help = true)]
    allow_two_etcd_members: bool,
}

fn seconds(given: &str) -> Result<PlanSeconds, String> {
    value::seconds(given)
}

pub fn is_open(plan: &Plan) -> bool {
    matches!(plan.state, PlanState::Proposed | PlanState::Approved)
}

/// Whether a setting differs between what is wanted and applied. A machine that was never sent
/// anything has its file in another form, and the API counts that as a difference too.
pub fn behind(s: &Session, machine: &Machine) -> Done<bool> {
    let accepted = machine
        .applied
        .as_ref()
        .filter(|applied| applied.source == AppliedSource::Adoption);
    let (true, Some(applied), Some(wanted)) =
        (machine.pending_convergence, accepted, machine.desired)
    else {
        return Ok(machine.pending_convergence);
    };
    if wanted != applied.release {
        let text = |release| {
            s.read(routes::ReadReleaseReview {
                release,
                machine: machine.id,
            })
            .map(|read| read.body.configuration)
        };
        let now = text(wanted)?;
        if now.is_none() || now != text(applied.release)? {
            return Ok(true);
        }
    }
    let filters = [
        ("machine", machine.id.as_str()),
        ("release", applied.release.as_str()),
        ("state", "committed"),
        ("order", "newest"),
    ];
    let plans = s.list(routes::ListPlans, &filters)?;
    let accepting = plans.iter().find(|plan| plan.operation == PlanKind::Adopt);
    Ok(accepting
        .and_then(|plan| plan.evidence.changes.as_ref())
        .is_none_or(|changes| !changes.is_empty()))
}

/// Each costs a request.
const MOST_EXEMPT: usize = 20;

/// Says where a machine without a plan has a value of its own in a field that the plans set.
fn say_kept(s: &Session, release: ReleaseId, machine: &Machine, plans: &[Got<Plan>]) -> Done {
    let review = s.read(routes::ReadReleaseReview::new(release, machine.id))?;
    let changes = || {
        plans
            .iter()
            .flat_map(|plan| plan.evidence.changes.iter().flatten())
    };
    for leaf in leaves::of(review.configuration.as_deref().unwrap_or_default()) {
        // Other documents have other numbers on other machines.
        let set = changes().find(|one| one.document == "v1alpha1" && one.path == leaf.path);
        if let Some(change) = set.filter(|_| !leaf.withheld) {
            let (value, field) = (&leaf.value, wording::field(change));
            s.out
                .say(format!("  {} keeps {value} for {field}", name(machine)));
        }
    }
    Ok(())
}

impl Planning {
    /// Plans for the `named` machines, or for all of the release. With a `kind` each gets that.
    pub fn run(
        &self,
        s: &Session,
        release: &Release,
        named: &[String],
        kind: Option<PlanKind>,
    ) -> Done {
        let mut machines = s.machines(release.cluster)?;
        if named.is_empty() {
            machines.retain(|machine| release.machines.iter().any(|one| one.machine == machine.id));
        } else {
            machines = named
                .iter()
                .map(|given| s.machine_among(&machines, given))
                .collect::<Done<_>>()?;
        }
        let draft = Drafting::read(s, release.draft)?;
        let earlier = s.list(routes::ListPlans, &[("release", release.id.as_str())])?;
        let running = s.list(routes::ListOperations, &[("release", release.id.as_str())])?;
        let runs = |plan: &Plan| {
            running
                .iter()
                .any(|one| one.subject.plan == Some(plan.id) && !one.state.is_terminal())
        };
        let (mut plans, mut unchanged, mut refusals) =
            (Vec::new(), Vec::new(), Refusals::default());
        for machine in &machines {
            let earlier: Vec<_> = earlier
                .iter()
                .filter(|plan| plan.machine == machine.id)
                .collect();
            let imported = draft.imports(machine.id)
                && !earlier
                    .iter()
                    .any(|plan| plan.state == PlanState::Committed);
            let planned = match earlier.iter().find(|plan| runs(plan)) {
                Some(plan) => Ok(Some((*plan).clone())),
                None => kind
                    .map_or_else(|| needed(s, machine, imported), |kind| Ok(Some(kind)))
                    .and_then(|kind| {
                        kind.map(|kind| self.plan(s, release.id, machine, kind, &earlier))
                            .transpose()
                    }),
            };
            match refusals.keep(planned.what(format!("{} was not planned", name(machine))))? {
                Some(Some(plan)) => plans.push(plan),
                Some(None) => unchanged.push(machine),
                None => {}
            }
        }
        s.out.items(plans.iter().map(|plan| &plan.raw));
        change::show(s, &plans, false);
        if !unchanged.is_empty() {
            s.out.say(format!(
                "No plan is needed where nothing changes: {}",
                joined(unchanged.iter().map(|machine| name(machine)))
            ));
            for machine in unchanged.iter().take(MOST_EXEMPT) {
                say_kept(s, release.id, machine, &plans)?;
            }
        }
        let proposed = plans
            .iter()
            .filter(|plan| plan.state == PlanState::Proposed)
            .count();
        if proposed > 0 {
            let page = s
                .page(&format!("/changes/{}", release.id))
                .map_or(".".to_owned(), |page| format!(": {page}"));
            let wait = if proposed == 1 { "waits" } else { "wait" };
            s.out.say(format!(
                "{} {wait} for an approver{page}",
                count(proposed, "plan")
            ));
            s.out
                .next(format!("bronzectl approve {} --wait", s.out.id(release.id)));
        }
        refusals.end(&s.out)?;
        if self.wait && !plans.is_empty() {
            follow::plans(s, &plans)?;
        }
        Ok(())
    }

    /// Keeps an open plan that does the same, and replaces the others.
    fn plan(
        &self,
        s: &Session,
        release: ReleaseId,
        machine: &Machine,
        kind: PlanKind,
        earlier: &[&Got<Plan>],
    ) -> Done<Got<Plan>> {
        let mut replaced: Vec<_> = earlier
            .iter()
            .filter(|plan| is_open(plan))
            .map(|plan| (*plan).clone())
            .collect();
        let create = |mode| {
            s.write(
                routes::CreatePlan,
                &self.request(release, machine, kind, mode),
            )
        };
        let kept = |mode: Option<PlanMode>| {
            earlier.iter().find(|plan| {
                is_open(plan)
                    && plan.operation == kind
                    && self.fits(plan, machine)
                    && mode.zip(plan.mode).is_none_or(|(asked, has)| asked == has)
            })
        };
        let made = |mode| {
            kept(mode).map_or_else(
                || create(mode.unwrap_or(PlanMode::NoReboot)),
                |same| Ok((*same).clone()),
            )
        };
        let mut plan = made(self.mode)?;
        // Only a plan says which mode suits its change.
        if let Some(suits) = plan.evidence.suggested_mode.filter(|_| {
            self.mode.is_none()
                && plan.mode == Some(PlanMode::NoReboot)
                && plan.state == PlanState::Proposed
        }) {
            replaced.retain(|old| old.id != plan.id);
            replaced.push(std::mem::replace(&mut plan, made(Some(suits))?));
        }
        let reason = value::reason(&format!("replaced by {}", plan.id))?;
        for old in replaced.iter().filter(|old| old.id != plan.id) {
            s.write(
                routes::CancelPlan { plan: old.id },
                &CancelPlan {
                    reason: reason.clone(),
                },
            )?;
        }
        Ok(plan)
    }

    fn fits(&self, plan: &Plan, machine: &Machine) -> bool {
        let limits = [
            (self.answer_within, plan.transport_deadline_seconds),
            (self.verify_within, plan.verification_deadline_seconds),
            (self.max_reading_age, Some(plan.max_observation_age_seconds)),
            (self.max_check_age, Some(plan.check_validity_seconds)),
            (self.try_for, plan.try_timeout_seconds),
        ];
        let limits = limits
            .into_iter()
            .map(|(asked, has)| (asked.map(Whole::value), has));
        limits
            .chain([(self.max_requests, plan.max_attempts)])
            .filter_map(|(asked, has)| asked.zip(has))
            .all(|(asked, has)| asked == has)
            && !(self.allow_two_etcd_members && plan.allow_two_etcd_members == Some(false))
            && plan.drift_record == machine.open_drift.as_ref().map(|drift| drift.revision)
            && plan.route.split(' ').next() == Some(&machine.talos_endpoint)
            && plan.route.ends_with("forwarded") != machine.direct
    }

    fn request(
        &self,
        release: ReleaseId,
        machine: &Machine,
        kind: PlanKind,
        mode: PlanMode,
    ) -> CreatePlan {
        let sends = kind.sends();
        CreatePlan {
            release_id: release,
            machine: machine.id,
            operation: kind,
            mode: sends.then_some(mode),
            expires_in_seconds: self.expires_in,
            max_observation_age_seconds: self.max_reading_age,
            check_validity_seconds: self.max_check_age,
            transport_deadline_seconds: self.answer_within.filter(|_| sends),
            verification_deadline_seconds: self.verify_within.filter(|_| sends),
            max_attempts: self.max_requests.and_then(Whole::new).filter(|_| sends),
            try_timeout_seconds: self.try_for.filter(|_| sends && mode == PlanMode::Try),
            allow_two_etcd_members: (sends && self.allow_two_etcd_members).then_some(true),
        }
    }
}

/// Someone else's change is overwritten only by a person who says so.
fn needed(s: &Session, machine: &Machine, imported: bool) -> Done<Option<PlanKind>> {
    if imported
        || machine
            .applied
            .as_ref()
            .is_none_or(|applied| applied.closed_by.is_some())
    {
        return Ok(Some(PlanKind::Adopt));
    }
    match behind(s, machine)? {
        true if machine.open_drift.is_some() => Err(Failure::new(
            "Someone else has changed it, and a plan would overwrite that.",
        )
        .next(format!("bronzectl why {}", name(machine)))),
        behind => Ok(behind.then_some(PlanKind::ApplyConfig)),
    }
}
