//! Approvals and their revocation.

use bronzeward_api::bodies::approval::{
    Approval as WireApproval, ApprovalRevocation, SelfApproval,
};
use bronzeward_api::routes;
use bronzeward_core::plan::Approval;
use bronzeward_engine::ports::store::Read;

use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;

use super::wire;
use crate::call::{Call, closing, missing};
use crate::reply::{Handled, ok};

fn approval(approval: &Approval) -> Result<WireApproval, Refused> {
    Ok(WireApproval {
        id: approval.id,
        plan: approval.plan,
        approver: wire::acting(approval.approver),
        epoch: approval.epoch,
        self_approval: SelfApproval {
            marked: !approval.self_approval.is_empty(),
            reasons: approval.self_approval.to_vec(),
        },
        unseen_overwrite: approval.unseen_overwrite,
    })
}

pub async fn approve<W: World>(
    mut call: Call<'_, W, routes::ApprovePlan>,
) -> Handled<routes::ApprovePlan> {
    let plan = call.at.plan;
    let write = call.write().await?;
    let reply = call.reply();
    let answer = call
        .requests()
        .approve_plan(&write.admitted, plan, |row| {
            let at = routes::ReadApproval { approval: row.id };
            reply.at(at, approval(row))
        })
        .await?;
    Ok(call.answer(answer))
}

pub async fn read_approval<W: World>(
    call: Call<'_, W, routes::ReadApproval>,
) -> Handled<routes::ReadApproval> {
    let id = call.at.approval;
    let (mut snapshot, _) = call.read().await?;
    let row = snapshot.read(id).await;
    let row = closing(snapshot, row).await?.ok_or_else(missing)?;
    Ok(ok(&approval(&row)?))
}

pub async fn revoke<W: World>(
    mut call: Call<'_, W, routes::RevokeApproval>,
) -> Handled<routes::RevokeApproval> {
    let approval = call.at.approval;
    let write = call.write().await?;
    let reason = write.body.reason.as_str();
    let reply = call.reply();
    let answer = call
        .requests()
        .revoke_approval(&write.admitted, approval, reason, |new| {
            let body = ApprovalRevocation {
                approval: new.approval,
                plan: new.plan,
                machine: new.machine,
                revoked_by: new.by.principal,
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
