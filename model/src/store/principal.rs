//! Principals and their revocation.

use std::collections::BTreeSet;

use bronzeward_core::principal::{Principal, Subject};
use bronzeward_engine::ports::store::{
    DisplayName, Find, Insert, NewHuman, NewIdentityRevocation, NewServiceIdentity, PrincipalBy,
    PrincipalReads, PrincipalWrites, Read, Set,
};
use bronzeward_words::CallerKind;
use bronzeward_words::id::PrincipalId;

use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Row, Tables, Taken, TxId};
use crate::store::kept::{Out, kept};
use crate::store::token::{TokenOf, holder};

tables! {
    PrincipalTables in principal {
        principals: PrincipalId => Principal,
        identity_revocations: PrincipalId => NewIdentityRevocation,
    }
}

impl Row<PrincipalId> for NewIdentityRevocation {}

kept!(Principal as "principal", |id: PrincipalId, row| {
    lock Principal(id.bits())
    unique { "principal_name_key": service(row).map(|(name, _)| name) }
    parents { responsible: service(row).map(|(_, human)| human) }
});

kept!(NewIdentityRevocation as "identity_revocation", |_: PrincipalId, row| {
    parents { act_id: row.act, revoked_id: row.identity, principal_id: row.by.principal }
});

fn is_human(principal: &Principal, iss: &str, sub: &str) -> bool {
    let Subject::Human { issuer, subject } = &principal.subject else {
        return false;
    };
    issuer == iss && subject == sub
}

/// A service identity's name and its responsible human.
fn service(row: &Principal) -> Option<(&str, PrincipalId)> {
    match &row.subject {
        Subject::Service { name, responsible } => Some((name, *responsible)),
        Subject::Human { .. } => None,
    }
}

impl Session {
    async fn add_principal(&mut self, id: PrincipalId, subject: Subject) -> Out<()> {
        let row = Principal {
            id,
            subject,
            display: None,
            created_at: self.began_at()?,
            revoked_at: None,
        };
        self.add_row(id, row).await
    }
}

impl Read<PrincipalBy, Principal> for Session {
    async fn read(&mut self, by: PrincipalBy) -> Out<Option<Principal>> {
        let is = |row: &Principal| match &by {
            PrincipalBy::Id(id) => row.id == *id,
            PrincipalBy::Human(issuer, subject) => is_human(row, issuer, subject),
            PrincipalBy::Service(called) => service(row).is_some_and(|(name, _)| name == called),
        };
        let pick = |row: &Principal| is(row).then(|| row.clone());
        Ok(self.select("read principal", pick).await?.pop())
    }
}

impl Find<BTreeSet<PrincipalId>, Principal> for Session {
    async fn find(&mut self, ids: &BTreeSet<PrincipalId>) -> Out<Vec<Principal>> {
        self.locked("read principals", ids, None).await
    }
}

impl Insert<NewHuman> for Session {
    async fn insert(&mut self, new: &NewHuman) -> Out<()> {
        let (id, issuer, subject) = (new.id, &new.issuer, &new.subject);
        self.statement("ensure human").await?;
        let taken = |tables: &Tables, me: TxId| -> Taken {
            let principals = &tables.principal.principals;
            principals.taken(me, None, 1, |row| is_human(row, issuer, subject))
        };
        loop {
            if self.meets(taken).await? {
                return Ok(());
            }
            let key = |tables: &Tables, me: TxId| tables.principal.principals.key_taken(me, &id);
            self.unique("principal_pkey", key).await?;
            // While the key was waited for, the name may have been taken.
            if self.write(|db, me, _| taken(&db.tables, me))? == Taken::Free {
                break;
            }
        }
        let (issuer, subject) = (issuer.clone(), subject.clone());
        self.add_principal(id, Subject::Human { issuer, subject })
            .await
    }
}

impl Insert<NewServiceIdentity> for Session {
    async fn insert(&mut self, new: &NewServiceIdentity) -> Out<()> {
        self.statement("insert service identity").await?;
        let (name, responsible) = (new.name.clone(), new.responsible);
        self.add_principal(new.id, Subject::Service { name, responsible })
            .await
    }
}

impl Set<PrincipalId, DisplayName> for Session {
    async fn set(&mut self, of: PrincipalId, name: DisplayName) -> Out<()> {
        let differs = |row: &Principal, _| {
            row.kind() == CallerKind::Human
                && row.revoked_at.is_none()
                && row.display.as_ref() != Some(&name.0)
        };
        let next = |row: &mut Principal| row.display = Some(name.0.clone());
        let update = self.update_if("refresh display", of, differs, next);
        update.await.map(drop)
    }
}

impl Insert<NewIdentityRevocation> for Session {
    async fn insert(&mut self, new: &NewIdentityRevocation) -> Out<()> {
        let (of, at) = (new.identity, Some(new.at));
        self.add("insert identity revocation", of, new.clone())
            .await?;
        let revoke = |row: &mut Principal| row.revoked_at = at;
        self.update("revoke principal", of, revoke).await?;
        let own = |row: &TokenOf| (holder(row) == Some(of)).then_some(row.token.id);
        for token in self.select("revoke identity's token", own).await? {
            let unrevoked = |row: &TokenOf, _| holder(row).is_some();
            self.change_row(token, unrevoked, |row| row.token.revoked_at = at)
                .await?;
        }
        Ok(())
    }
}

impl PrincipalReads for Session {}

impl PrincipalWrites for Session {}
