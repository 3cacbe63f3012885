//! What changes between an approval and its request.

use std::sync::Arc;

use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::Span;
use bronzeward_words::Purpose;
use bronzeward_words::id::EpochId;

use super::Play;
use crate::pg::Eye;
use crate::ports::node;
use crate::seed::End;
use crate::witness::stage::{ADMIN, APPROVER, PUBLISHER, Stage, Step};

pub(super) fn cancelled(stage: &mut Stage, play: &mut Play) -> Step {
    let plan = play.subject.plan;
    stage
        .asked(&play.desk, PUBLISHER, move |hand| async move {
            hand.cancel(plan).await
        })
        .map(drop)
}

pub(super) fn revoked(stage: &mut Stage, play: &mut Play) -> Step {
    let approval = play.subject.approval;
    stage
        .asked(&play.desk, APPROVER, move |hand| async move {
            hand.revoke_approval(approval).await
        })
        .map(drop)
}

/// Its approver is revoked.
pub(super) fn approver_revoked(stage: &mut Stage, play: &mut Play) -> Step {
    let approval = play.subject.approval;
    let identity = stage.see(|tables| {
        let record = tables.plan.approvals.get(Eye::COMMITTED, &approval);
        record.map(|record| record.approval.approver.principal)
    });
    let identity = identity.ok_or_else(|| End::Error("no such approval".to_owned()))?;
    stage
        .asked(&play.desk, ADMIN, move |hand| async move {
            hand.revoke_identity(identity).await
        })
        .map(drop)
}

/// The plan runs out now.
pub(super) fn expired(stage: &mut Stage, play: &mut Play) -> Step {
    let now = stage.now();
    stage.rebind(&mut play.subject, |binding| binding.expires_at = now)
}

/// The plan lets an observation stand for a second, which passes.
pub(super) fn an_old_reading(stage: &mut Stage, play: &mut Play) -> Step {
    stage.rebind(&mut play.subject, |binding| {
        binding.max_observation_age = Span::seconds(1);
    })?;
    stage.pass(Span::seconds(2))
}

/// A hand changes the configuration before anybody reads it.
pub(super) fn edited(stage: &mut Stage, play: &mut Play) -> Step {
    stage.edit_by_hand(&play.subject)
}

pub(super) fn of_another_epoch(stage: &mut Stage, play: &mut Play) -> Step {
    stage.alter(
        |tables| &mut tables.plan.approvals,
        play.subject.approval,
        |record| {
            record.approval.epoch = EpochId::from_bits(1);
        },
    )
}

pub(super) fn rebased(stage: &mut Stage, play: &mut Play) -> Step {
    stage.rebase(&play.subject)
}

pub(super) fn reassigned(stage: &mut Stage, play: &mut Play) -> Step {
    stage.reassign(&play.subject)
}

pub(super) fn another_desired(stage: &mut Stage, play: &mut Play) -> Step {
    stage.desire_another(&play.subject)
}

pub(super) fn frozen(stage: &mut Stage, play: &mut Play) -> Step {
    let machine = play.subject.machine;
    stage
        .asked(&play.desk, ADMIN, move |hand| async move {
            hand.freeze(machine).await
        })
        .map(drop)
}

pub(super) fn recovering(stage: &mut Stage, _: &mut Play) -> Step {
    stage.alter(
        |tables| &mut tables.request.installation,
        (),
        |row| row.recovery_mode = true,
    )
}

pub(super) fn drifted(stage: &mut Stage, play: &mut Play) -> Step {
    stage.open_drift(&play.subject)
}

/// The plan reverts a drift whose record is closed.
pub(super) fn returned(stage: &mut Stage, play: &mut Play) -> Step {
    stage.rebind(&mut play.subject, |binding| {
        binding.drift = Some(TimelineRevision(1));
    })
}

pub(super) fn replaced(stage: &mut Stage, play: &mut Play) -> Step {
    let route = play.subject.binding.route;
    stage.outside(|state| node::replace(state, route))
}

pub(super) fn another_minor(stage: &mut Stage, play: &mut Play) -> Step {
    let route = play.subject.binding.route;
    stage.outside(|state| {
        if let Some(node) = state.outside.nodes.at_mut(route) {
            node.running_version = "v1.12.3".to_owned();
        }
    })
}

/// A hand changes the configuration, and somebody reads it.
pub(super) fn edited_and_read(stage: &mut Stage, play: &mut Play) -> Step {
    stage.edit_by_hand(&play.subject)?;
    stage.read(&play.desk, play.subject.machine, Purpose::Recovery)
}

/// The node moved to another address, where the evidence was gathered.
pub(super) fn readdressed(stage: &mut Stage, play: &mut Play) -> Step {
    let route = play.subject.binding.route;
    let mut other = route;
    other.port = 50_001;
    stage.outside(|state| {
        if let Some(node) = state.outside.nodes.at(route).cloned() {
            state.outside.nodes.place(other, node);
        }
    })?;
    play.evidence().observation.started.endpoint = other;
    let id = play.evidence().observation.started.id;
    stage.alter(
        |tables| &mut tables.node_observation.observations,
        id,
        |seen| seen.started.endpoint = other,
    )
}

pub(super) fn another_access(_: &mut Stage, play: &mut Play) -> Step {
    if let Some(access) = &mut play.evidence().access {
        access.version += 1;
    }
    Ok(())
}

pub(super) fn a_rewritten_access(_: &mut Stage, play: &mut Play) -> Step {
    if let Some(access) = &mut play.evidence().access {
        access.created = "2020-01-01T00:00:00Z".to_owned();
    }
    Ok(())
}

/// Another controller's evidence for the same plan.
pub(super) fn of_another(stage: &mut Stage, play: &mut Play) -> Step {
    let desk = Arc::clone(&play.desk);
    let evidence = stage.gather(&desk, &play.subject, None)?;
    play.evidence = Some(evidence);
    Ok(())
}

/// The plan lets a check stand for a second, which passes while its evidence stays fresh.
pub(super) fn an_old_check(stage: &mut Stage, play: &mut Play) -> Step {
    stage.rebind(&mut play.subject, |binding| {
        binding.check_validity = Span::seconds(1);
    })?;
    stage.pass(Span::seconds(2))
}

/// Somebody applied the artifact by hand before anything was sent.
pub(super) fn applied_by_hand(stage: &mut Stage, play: &mut Play) -> Step {
    stage.rebind(&mut play.subject, |binding| {
        std::mem::swap(
            &mut binding.artifact_digest,
            &mut binding.pre_dispatch_digest,
        );
    })
}
