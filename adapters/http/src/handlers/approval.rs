//! Approvals and their revocation.

use bronzeward_api::bodies::approval::{
    Approval as WireApproval, ApprovalRevocation, SelfApproval,
};
use bronzeward_api::routes;
use bronzeward_core::plan::Approval;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_engine::ports::store::Read;

use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;

use super::wire;
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ApprovePlan => approve,
    RevokeApproval => revoke,
    ReadApproval => read_approval,
}

fn approval(approval: &Approval, evidence: &Member) -> Result<WireApproval, Refused> {
    let reboot = match evidence {
        Member::Object(members) => members.get("reboot"),
        _ => None,
    };
    let reboot = serde_json::from_value(reboot.map(crate::problem::value).unwrap_or_default())
        .map_err(|_| Problem::internal("A plan's evidence has no wire form."))?;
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
        reboot,
    })
}

async fn approve<W: World>(
    mut call: Call<'_, W, routes::ApprovePlan>,
) -> Handled<routes::ApprovePlan> {
    let plan = call.at.plan;
    let write = call.write().await?;
    let reply = call.reply();
    let answer = call
        .requests()
        .approve_plan(&write.admitted, plan, |row, evidence| {
            let at = routes::ReadApproval { approval: row.id };
            reply.at(at, approval(row, evidence))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn read_approval<W: World>(
    call: Call<'_, W, routes::ReadApproval>,
) -> Handled<routes::ReadApproval> {
    let id = call.at.approval;
    let (mut snapshot, _) = call.read().await?;
    let read = async {
        let row: Option<Approval> = snapshot.read(id).await?;
        let Some(row) = row else {
            return Ok(None);
        };
        Ok(snapshot.read(row.plan).await?.map(|plan| (row, plan)))
    };
    let read = read.await;
    let (row, plan) = closing(snapshot, read).await?.ok_or_else(missing)?;
    Ok(ok(&approval(&row, &plan.evidence)?))
}

async fn revoke<W: World>(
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
