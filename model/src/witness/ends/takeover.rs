//! Operations that somebody asks to take over and may not.

use bronzeward_core::time::Span;

use super::unsent;
use crate::seed::End;
use crate::server::LEASE;
use crate::witness::stage::{Stage, Step};

/// A pass takes what a live owner is about to send.
pub(super) fn live(stage: &mut Stage) -> Step {
    let (desk, _, _, owned) = unsent(stage)?;
    let row = stage.operation(owned.operation)?;
    stage.take_over(&desk, &row).map(drop)
}

/// A pass that read the operation before another took it, whose lease has lapsed too.
pub(super) fn unseen(stage: &mut Stage) -> Step {
    let (desk, server, _, owned) = unsent(stage)?;
    let row = stage.operation(owned.operation)?;
    stage.pass(LEASE + Span::seconds(1))?;
    stage.take_over(&desk, &row)?;
    stage.pass(LEASE + Span::seconds(1))?;
    stage.take_over(&server, &row).map(drop)
}

/// A pass that read the operation before it ended.
pub(super) fn ended(stage: &mut Stage) -> Step {
    let (desk, _, subject, owned) = unsent(stage)?;
    stage.pass(LEASE + Span::seconds(1))?;
    let row = stage.operation(owned.operation)?;
    let Some(owned) = stage.take_over(&desk, &row)? else {
        return Err(End::Error("a lapsed takeover".to_owned()));
    };
    let row = stage.operation(owned.operation)?;
    let approval = subject.approval;
    stage.asked(
        &desk,
        crate::witness::stage::APPROVER,
        move |hand| async move { hand.revoke_approval(approval).await },
    )?;
    stage.judge_operation(&desk, &owned)?;
    stage.pass(LEASE + Span::seconds(1))?;
    stage.take_over(&desk, &row).map(drop)
}
