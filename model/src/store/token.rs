//! The tokens of service identities.

use bronzeward_core::principal::token::Token;
use bronzeward_core::principal::{Principal, Roles};
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::store::{
    AllTokens, Find, Guard, InsertWith, LatestRolesOf, ListedToken, Read, RevokedAt, Save,
    TokenReads, TokenWrites, Written,
};
use bronzeward_engine::rows::PrincipalRow;
use bronzeward_words::id::{PrincipalId, TokenId};
use bronzeward_words::{CallerKind, Role};

use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::guard::Columns;
use crate::store::kept::{Out, kept};

tables! {
    TokenTables in token {
        tokens: TokenId => TokenOf,
    }
}

#[derive(Clone, Debug)]
pub struct TokenOf {
    pub token: Token,
    pub issued_at: DbTime,
}

kept!(TokenOf as "automation_token", |id: TokenId, row| {
    lock Token(id.bits())
    checks {
        "automation_token_expiry": row.token.expires_at > row.issued_at
            && row.token.expires_at - row.issued_at <= Span::seconds(90 * 24 * 60 * 60),
        "automation_token_roles_check": !row.token.roles.is_empty()
            && row.token.roles.is_subset(&[Role::Viewer, Role::Author, Role::Publisher].into()),
    }
    unique { "automation_token_unrevoked": holder(row) }
    parents { principal_id: row.token.owner }
});

/// The owner of a token that is not revoked.
pub(super) fn holder(row: &TokenOf) -> Option<PrincipalId> {
    row.token.revoked_at.is_none().then_some(row.token.owner)
}

impl Session {
    /// Each principal with its unrevoked token.
    pub(super) async fn with_tokens(
        &mut self,
        principals: Vec<Principal>,
    ) -> Out<Vec<PrincipalRow>> {
        self.query("read tokens of principals", |tables, eye| {
            let token_of = |owner: PrincipalId| {
                let mut tokens = tables.token.tokens.values(eye).map(|row| &row.token);
                let token = tokens.find(|t| t.owner == owner && t.revoked_at.is_none());
                token.map(|token| token.id)
            };
            let rows = principals.into_iter().map(|principal| PrincipalRow {
                token: match principal.kind() {
                    CallerKind::Human => None,
                    CallerKind::Service => token_of(principal.id),
                },
                principal,
            });
            rows.collect()
        })
        .await
    }
}

impl Read<TokenId, (Token, Principal)> for Session {
    async fn read(&mut self, id: TokenId) -> Out<Option<(Token, Principal)>> {
        self.query("read token", |tables, eye| {
            let token = &tables.token.tokens.get(eye, &id)?.token;
            let owner = tables.principal.principals.get(eye, &token.owner)?;
            Some((token.clone(), owner.clone()))
        })
        .await
    }
}

impl Find<AllTokens, ListedToken> for Session {
    async fn find(&mut self, _: &AllTokens) -> Out<Vec<ListedToken>> {
        self.query("read tokens", |tables, eye| {
            let listed = tables.token.tokens.values(eye).filter_map(|row| {
                let owner = tables.principal.principals.get(eye, &row.token.owner)?;
                ListedToken::of(row.token.clone(), row.issued_at, owner.clone())
            });
            let mut listed: Vec<_> = listed.collect();
            listed.sort_by(|a, b| (&a.name, b.issued_at).cmp(&(&b.name, a.issued_at)));
            listed
        })
        .await
    }
}

impl Read<LatestRolesOf, Roles> for Session {
    async fn read(&mut self, LatestRolesOf(identity): LatestRolesOf) -> Out<Option<Roles>> {
        self.query("read latest roles", |tables, eye| {
            let tokens = tables.token.tokens.values(eye);
            let own = tokens.filter(|row| row.token.owner == identity);
            let latest = own.max_by_key(|row| row.issued_at);
            latest.map(|row| row.token.roles.clone())
        })
        .await
    }
}

impl TokenReads for Session {}

impl InsertWith<Token, DbTime> for Session {
    async fn insert_with(&mut self, new: &Token, at: &DbTime) -> Out<()> {
        let (token, issued_at) = (new.clone(), *at);
        self.add("insert token", new.id, TokenOf { token, issued_at })
            .await
    }
}

impl Save<TokenId, RevokedAt> for Session {
    async fn save(&mut self, of: TokenId, guard: &Guard, at: RevokedAt) -> Out<Written> {
        let fits = |row: &TokenOf, now| {
            let columns = Columns {
                expires_at: Some(row.token.expires_at),
                ..Columns::default()
            };
            holder(row).is_some() && columns.satisfy(guard, now)
        };
        let revoke = |row: &mut TokenOf| row.token.revoked_at = Some(at.0);
        self.update_if("revoke token", of, fits, revoke).await
    }
}

impl TokenWrites for Session {}
