//! What principal identifiers name, and identity revocation.

use bronzeward_api::bodies::identity::{
    IdentityRevocation, Principal as WirePrincipal, PrincipalKind, Principals,
};
use bronzeward_api::routes;
use bronzeward_core::principal::{Principal, Subject};
use bronzeward_core::problem::Problem;
use bronzeward_engine::plan::approval::{IdentityRevoked, Named};
use bronzeward_engine::ports::store::Find;
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;
use bronzeward_words::id::PrincipalId;
use std::collections::BTreeSet;

use super::wire;
use crate::call::{Call, closing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ReadPrincipals => principals,
    RevokeIdentity => revoke,
}

/// What an operator has to see to, since the database alone cannot keep it.
const NOTE: &str = "A database restore can remove this revocation. The deniedSubjects list of \
    the deployment's configuration survives one: list the identity there first, a human by \
    issuer and subject, a service identity by identifier and name in one entry.";

fn body(revoked: &IdentityRevoked) -> Result<IdentityRevocation, Refused> {
    let row = &revoked.revocation;
    Ok(IdentityRevocation {
        identity: row.identity,
        revoked_by: row.by.principal,
        role: row.by.role,
        reason: row.reason.clone(),
        act: row.act,
        epoch: row.epoch,
        at: wire::time(row.at),
        denied_subjects_listed: revoked.denied_listed,
        note: NOTE.to_owned(),
    })
}

async fn revoke<W: World>(
    mut call: Call<'_, W, routes::RevokeIdentity>,
) -> Handled<routes::RevokeIdentity> {
    let write = call.write().await?;
    let sent = &write.body;
    let named = match (&sent.identity, &sent.iss, &sent.sub) {
        (Some(identity), None, None) => Named::Identity(*identity),
        (None, Some(issuer), Some(subject)) => Named::Human {
            issuer: issuer.as_str().to_owned(),
            subject: subject.as_str().to_owned(),
        },
        _ => return Err(Problem::invalid_request("It names exactly one identity.").into()),
    };
    let access = &call.app.access.now();
    let reply = call.reply();
    let answer = call
        .requests()
        .revoke_identity(
            &write.admitted,
            &named,
            sent.reason.as_str(),
            |principal| match &principal.subject {
                Subject::Human { issuer, subject } => access.denies_human(issuer, subject),
                Subject::Service { name, .. } => access.lists_service_fully(principal.id, name),
            },
            |revoked| reply.with(body(revoked)),
        )
        .await?;
    Ok(call.answer(answer))
}

/// What principal identifiers name, in the order asked for. A restored database may lack some.
async fn principals<W: World>(
    call: Call<'_, W, routes::ReadPrincipals>,
) -> Handled<routes::ReadPrincipals> {
    let asked = call.query.identifiers.iter().map(|text| text.parse());
    let asked: Vec<PrincipalId> = asked
        .collect::<Result<_, _>>()
        .map_err(|_| Problem::invalid_request("An identifier is malformed."))?;
    let (mut snapshot, _) = call.read().await?;
    let found = snapshot
        .find(&asked.iter().copied().collect::<BTreeSet<_>>())
        .await;
    let found = closing(snapshot, found).await?;
    let items = asked.into_iter().map(|id| {
        let row = found.iter().find(|principal| principal.id == id);
        principal(id, row)
    });
    Ok(ok(&Principals {
        items: items.collect(),
    }))
}

fn principal(id: PrincipalId, row: Option<&Principal>) -> WirePrincipal {
    let mut named = WirePrincipal {
        id,
        kind: PrincipalKind::Unknown,
        issuer: None,
        subject: None,
        display: row.and_then(|row| row.display.clone()),
        service: None,
    };
    match row.map(|row| &row.subject) {
        Some(Subject::Human { issuer, subject }) => {
            named.kind = PrincipalKind::Human;
            named.issuer = Some(issuer.clone());
            named.subject = Some(subject.clone());
        }
        Some(Subject::Service { name, .. }) => {
            named.kind = PrincipalKind::Service;
            named.service = Some(name.clone());
        }
        None => {}
    }
    named
}
