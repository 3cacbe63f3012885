//! Plans and their approval.

use std::collections::BTreeMap;

use bronzeward_api::bodies::plan::{
    ApprovalPolicy, CreatePlan, Plan as WirePlan, PlanCancellation, PlanEvidence, PlanRefusal,
};
use bronzeward_api::routes;
use bronzeward_core::plan::waiting::Waiting;
use bronzeward_core::plan::{AnyPlan, Binding, PlanDefaults, PlanLimits, Requested};
use bronzeward_core::problem::{Member, Problem};
use bronzeward_engine::operation::adoption::refusals;
use bronzeward_engine::plan::{self, waiting};
use bronzeward_engine::plan::{PlanInput, Planner, PlansAsked};
use bronzeward_engine::ports::store::{EntryRow, Paged, PlanRow, StoreError, StoreReads};
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;
use bronzeward_words::PlanState;
use bronzeward_words::id::PlanId;

use super::wire;
use crate::app::App;
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ListPlans => list,
    ReadPlan => read,
    CreatePlan => create,
    CancelPlan => cancel,
}

fn body(row: PlanRow) -> Result<WirePlan, Refused> {
    let bound: &Binding = row.plan.binding();
    let deadlines = bound.deadlines();
    let delivery = bound.delivery;
    Ok(WirePlan {
        id: bound.id,
        revision: wire::count(row.plan.revision().0),
        state: state(&row.plan),
        waiting_for: None,
        refusal: None,
        committed_operation: match &row.plan {
            AnyPlan::Committed(plan) => Some(plan.state().operation),
            _ => None,
        },
        release: bound.release,
        machine: bound.machine,
        cluster: bound.cluster,
        operation: bound.terms.kind(),
        mode: deadlines.map(|_| delivery.mode.word()),
        approval: row.approval,
        assignment_revision: bound.assignment_revision,
        desired_release: bound.desired,
        baseline_revision: bound.baseline.map(|baseline| wire::count(baseline.0)),
        drift_record: bound.drift.map(|opened| wire::count(opened.0)),
        route: bound.route.to_string(),
        rollout_limit: wire::count(Binding::ROLLOUT_LIMIT),
        approval_policy: ApprovalPolicy::OneApprover,
        epoch: bound.epoch,
        timeline_revision: wire::count(bound.timeline_revision.0),
        max_observation_age_seconds: wire::count(bound.max_observation_age.as_seconds()),
        check_validity_seconds: wire::count(bound.check_validity.as_seconds()),
        transport_deadline_seconds: deadlines.map(|it| wire::count(it.transport.as_seconds())),
        verification_deadline_seconds: deadlines
            .map(|it| wire::count(it.verification.as_seconds())),
        max_attempts: deadlines.map(|it| u64::from(it.max_attempts)),
        try_timeout_seconds: delivery
            .mode
            .try_timeout()
            .map(|it| wire::count(it.as_seconds())),
        allow_two_etcd_members: delivery
            .control_plane
            .then_some(delivery.allow_two_etcd_members),
        evidence: evidence(row.evidence)?,
        created_by: wire::acting(bound.created_by),
        created_at: wire::time(bound.created_at),
        expires_at: wire::time(bound.expires_at),
    })
}

/// What is read beside plans: what they wait for, and what ended them.
struct Beside {
    waiting: BTreeMap<PlanId, Waiting>,
    refusals: BTreeMap<PlanId, EntryRow>,
}

impl Beside {
    async fn read<S: StoreReads>(snapshot: &mut S, rows: &[PlanRow]) -> Result<Self, StoreError> {
        Ok(Self {
            waiting: waiting::plans(snapshot, rows).await?,
            refusals: refusals(snapshot, rows).await?,
        })
    }
}

fn refusal(entry: &EntryRow) -> PlanRefusal {
    let data = crate::problem::value(&entry.data);
    let paths = data["paths"].as_array().into_iter().flatten();
    PlanRefusal {
        at: wire::time(entry.at),
        detail: data["detail"].as_str().unwrap_or_default().to_owned(),
        paths: paths
            .filter_map(|path| path.as_str().map(str::to_owned))
            .collect(),
    }
}

fn read_body(row: PlanRow, beside: &Beside) -> Result<WirePlan, Refused> {
    let id = row.plan.binding().id;
    Ok(WirePlan {
        waiting_for: beside.waiting.get(&id).map(wire::waiting),
        refusal: beside.refusals.get(&id).map(refusal),
        ..body(row)?
    })
}

fn state(plan: &AnyPlan) -> PlanState {
    match plan {
        AnyPlan::Proposed(_) => PlanState::Proposed,
        AnyPlan::Approved(_) => PlanState::Approved,
        AnyPlan::Committed(_) => PlanState::Committed,
        AnyPlan::Revoked(_) => PlanState::Revoked,
        AnyPlan::Cancelled(_) => PlanState::Cancelled,
        AnyPlan::Expired(_) => PlanState::Expired,
    }
}

fn evidence(stored: Member) -> Result<PlanEvidence, Refused> {
    serde_json::from_value(crate::problem::into_value(stored))
        .map_err(|_| Problem::internal("A plan's evidence has no wire form.").into())
}

fn seconds(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

fn limits<W: World>(app: &App<W>) -> PlanLimits {
    let defaults = &app.served.plan_defaults;
    PlanLimits {
        defaults: PlanDefaults {
            expires_in: seconds(defaults.expires_in_seconds),
            max_observation_age: seconds(defaults.max_observation_age_seconds),
            check_validity: seconds(defaults.check_validity_seconds),
            transport_deadline: seconds(defaults.transport_deadline_seconds),
            verification_deadline: seconds(defaults.verification_deadline_seconds),
            max_attempts: seconds(defaults.max_attempts),
        },
        max_transport: seconds(app.served.max_transport_deadline_seconds),
    }
}

fn input(sent: &CreatePlan) -> Result<PlanInput, Refused> {
    let length = |value: Option<bronzeward_api::bodies::plan::PlanSeconds>| {
        value.map(|value| seconds(value.value()))
    };
    Ok(PlanInput {
        release: sent.release_id,
        machine: sent.machine,
        kind: sent.operation,
        requested: Requested {
            expires_in: length(sent.expires_in_seconds),
            max_observation_age: length(sent.max_observation_age_seconds),
            check_validity: length(sent.check_validity_seconds),
            transport_deadline: length(sent.transport_deadline_seconds),
            verification_deadline: length(sent.verification_deadline_seconds),
            mode: sent.mode,
            try_timeout: length(sent.try_timeout_seconds),
            allow_two_etcd_members: sent.allow_two_etcd_members.unwrap_or(false),
            max_attempts: sent.max_attempts.map(|value| seconds(value.value())),
        },
    })
}

async fn create<W: World>(
    mut call: Call<'_, W, routes::CreatePlan>,
) -> Handled<routes::CreatePlan> {
    let write = call.write().await?;
    let input = input(&write.body)?;
    let planner = Planner {
        requests: call.requests(),
        renderer: call.app.renderer.as_deref(),
        eyes: call.app.recoverer.eyes.as_ref(),
        limits: limits(call.app),
    };
    let reply = call.reply();
    let answer = planner
        .create_plan(&write.admitted, &input, |row| {
            let plan = row.plan.binding().id;
            reply.at(routes::ReadPlan { plan }, body(row.clone()))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn list<W: World>(call: Call<'_, W, routes::ListPlans>) -> Handled<routes::ListPlans> {
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let asked = PlansAsked {
        machine: call.filter("machine")?,
        cluster: call.filter("cluster")?,
        release: call.filter("release")?,
        state: call.query.value("state").map(str::to_owned),
    };
    let read = async {
        let paged = plan::plans(&mut snapshot, &asked, &page).await?;
        let beside = Beside::read(&mut snapshot, &paged.items).await?;
        Ok::<_, StoreError>((paged, beside))
    };
    let read = read.await;
    let (paged, beside) = closing(snapshot, read).await?;
    let items = paged
        .items
        .into_iter()
        .map(|row| read_body(row, &beside))
        .collect::<Result<Vec<_>, _>>()?;
    let paged = Paged {
        items,
        more: paged.more,
    };
    Ok(call.paged(&scope, paged, |plan| plan.id.to_string(), |plan| plan))
}

async fn read<W: World>(call: Call<'_, W, routes::ReadPlan>) -> Handled<routes::ReadPlan> {
    let id = call.at.plan;
    let (mut snapshot, _) = call.read().await?;
    let read = async {
        let row = plan::plan(&mut snapshot, id).await?;
        let beside = Beside::read(&mut snapshot, row.as_slice()).await?;
        Ok::<_, StoreError>((row, beside))
    };
    let read = read.await;
    let (row, beside) = closing(snapshot, read).await?;
    let row = row.ok_or_else(missing)?;
    Ok(ok(&read_body(row, &beside)?))
}

async fn cancel<W: World>(
    mut call: Call<'_, W, routes::CancelPlan>,
) -> Handled<routes::CancelPlan> {
    let plan = call.at.plan;
    let write = call.write().await?;
    let reason = write.body.reason.as_str();
    let reply = call.reply();
    let answer = call
        .requests()
        .cancel_plan(&write.admitted, plan, &call.who.roles, reason, |new| {
            let body = PlanCancellation {
                plan: new.plan,
                machine: new.machine,
                cancelled_by: new.by.principal,
                role: new.by.role,
                reason: new.reason.clone(),
                act: new.act,
                epoch: new.epoch,
                at: wire::time(new.at),
            };
            reply.with(Ok(body))
        })
        .await?;
    Ok(call.answer(answer))
}
