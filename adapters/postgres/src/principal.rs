//! Principals and their revocation.

use std::collections::BTreeSet;

use bronzeward_core::principal::{Principal, Subject};
use bronzeward_engine::ports::store::{
    DisplayName, Find, Insert, NewHuman, NewIdentityRevocation, NewServiceIdentity, PrincipalBy,
    PrincipalReads, PrincipalWrites, Read, Set,
};
use bronzeward_words::id::PrincipalId;
use diesel::prelude::*;

use crate::convert::{Out, fault, id};
use crate::schema::{automation_token, principal};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode, raws};
use crate::stored::{Stored, fact, insert, loaded, values};
use crate::time::Stamp;

/// Issuer, subject, name and responsible human.
type Known = (
    Option<String>,
    Option<String>,
    Option<String>,
    Option<String>,
);

impl Decode<Known> for Subject {
    fn decode(known: Known) -> Out<Self> {
        match known {
            (Some(issuer), Some(subject), None, None) => Ok(Self::Human { issuer, subject }),
            (None, None, Some(name), Some(human)) => Ok(Self::Service {
                name,
                responsible: id(&human)?,
            }),
            _ => Err(fault()),
        }
    }
}

loaded!(Principal in principal {
    id,
    subject: (iss, sub, name, responsible),
    display,
    created_at,
    revoked_at,
});
impl<M: Access> Read<PrincipalBy, Principal> for PgRows<M> {
    async fn read(&mut self, by: PrincipalBy) -> Out<Option<Principal>> {
        let all = principal::table.select(Principal::COLUMNS).into_boxed();
        let query = match by {
            PrincipalBy::Id(id) => all.filter(principal::id.eq(id.raw())),
            PrincipalBy::Human(issuer, subject) => all
                .filter(principal::iss.eq(issuer))
                .filter(principal::sub.eq(subject)),
            PrincipalBy::Service(name) => all.filter(principal::name.eq(name)),
        };
        self.row(query).await
    }
}

impl<M: Access> Find<BTreeSet<PrincipalId>, Principal> for PgRows<M> {
    async fn find(&mut self, ids: &BTreeSet<PrincipalId>) -> Out<Vec<Principal>> {
        let rows = principal::table.filter(principal::id.eq_any(raws(ids)));
        self.rows(rows.order(principal::id).select(Principal::COLUMNS))
            .await
    }
}

impl Insert<NewHuman> for PgTx {
    async fn insert(&mut self, new: &NewHuman) -> Out<()> {
        let human = values!(principal {
            id: new.id,
            kind: "human",
            iss: new.issuer,
            sub: new.subject
        });
        let insert = diesel::insert_into(principal::table).values(human);
        let insert = insert.on_conflict((principal::iss, principal::sub));
        self.execute(insert.do_nothing()).await.map(drop)
    }
}

impl Insert<NewServiceIdentity> for PgTx {
    async fn insert(&mut self, new: &NewServiceIdentity) -> Out<()> {
        insert!(
            self,
            principal {
                id: new.id,
                kind: "service",
                name: new.name,
                responsible: new.responsible
            }
        )
    }
}

impl Set<PrincipalId, DisplayName> for PgTx {
    async fn set(&mut self, of: PrincipalId, DisplayName(display): DisplayName) -> Out<()> {
        use principal::dsl;
        let update = diesel::update(
            dsl::principal
                .filter(dsl::id.eq(of.to_string()))
                .filter(dsl::kind.eq("human"))
                .filter(dsl::revoked.eq(false))
                .filter(dsl::display.is_distinct_from(display.clone())),
        )
        .set(dsl::display.eq(display.clone()));
        self.execute(update).await.map(drop)
    }
}

impl Insert<NewIdentityRevocation> for PgTx {
    async fn insert(&mut self, new: &NewIdentityRevocation) -> Out<()> {
        let identity = new.identity.raw();
        fact!(
            self,
            new,
            identity_revocation {
                revoked_id: identity,
                reason: new.reason
            }
        )?;
        let principal = diesel::update(principal::table.find(&identity)).set((
            principal::revoked.eq(true),
            principal::revoked_at.eq(Stamp(new.at)),
        ));
        self.execute(principal).await?;
        let token = diesel::update(
            automation_token::table
                .filter(automation_token::principal_id.eq(&identity))
                .filter(automation_token::revoked_at.is_null()),
        )
        .set(automation_token::revoked_at.eq(Stamp(new.at)));
        self.execute(token).await.map(drop)
    }
}

impl<M: Access> PrincipalReads for PgRows<M> {}

impl PrincipalWrites for PgTx {}
