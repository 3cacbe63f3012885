//! Service identities and their tokens.

use std::collections::BTreeMap;

use bronzeward_core::principal::token::{Token, TokenDigest};
use bronzeward_core::principal::{Principal, Roles};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AllTokens, Find, Guard, InsertWith, LatestRolesOf, ListedToken, Read, RevokedAt, Save,
    TokenReads, TokenWrites, Written,
};
use bronzeward_words::id::{PrincipalId, TokenId};
use diesel::prelude::*;

use crate::convert::{Out, fault};
use crate::guard::{predicate, written};
use crate::schema::{automation_token, principal};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::spelling::spelled;
use crate::stored::{Stored, insert, stored};

spelled! {
    TokenDigest as [u8; 32], |it| *it.as_bytes(), |bytes| Some(Self::from_bytes(bytes));
}

stored!(Token in automation_token {
    id,
    owner: principal_id,
    digest: secret_sha256,
    roles,
    expires_at,
    epoch,
    revoked_at,
});
impl PgTx {
    /// Of those of these principals that have one.
    pub(crate) async fn unrevoked_tokens(
        &mut self,
        ids: Vec<String>,
    ) -> Out<BTreeMap<PrincipalId, TokenId>> {
        let query = automation_token::table
            .filter(automation_token::principal_id.eq_any(ids))
            .filter(automation_token::revoked_at.is_null())
            .select((automation_token::principal_id, automation_token::id));
        let tokens: Vec<(PrincipalId, TokenId)> = self.rows(query).await?;
        Ok(BTreeMap::from_iter(tokens))
    }
}

impl<M: Access> Read<TokenId, (Token, Principal)> for PgRows<M> {
    async fn read(&mut self, of: TokenId) -> Out<Option<(Token, Principal)>> {
        let query = automation_token::table
            .inner_join(principal::table)
            .filter(automation_token::id.eq(of.raw()))
            .select((Token::COLUMNS, Principal::COLUMNS));
        self.row(query).await
    }
}

impl<M: Access> Find<AllTokens, ListedToken> for PgRows<M> {
    async fn find(&mut self, _: &AllTokens) -> Out<Vec<ListedToken>> {
        let issued = automation_token::issued_at;
        let query = automation_token::table
            .inner_join(principal::table)
            .order((principal::name, issued.desc()))
            .select((Token::COLUMNS, issued, Principal::COLUMNS));
        let rows: Vec<(Token, DbTime, Principal)> = self.rows(query).await?;
        let listed = |(token, at, owner)| ListedToken::of(token, at, owner).ok_or_else(fault);
        rows.into_iter().map(listed).collect()
    }
}

impl<M: Access> Read<LatestRolesOf, Roles> for PgRows<M> {
    async fn read(&mut self, LatestRolesOf(identity): LatestRolesOf) -> Out<Option<Roles>> {
        let query = automation_token::table
            .filter(automation_token::principal_id.eq(identity.to_string()))
            .order(automation_token::issued_at.desc())
            .limit(1)
            .select(automation_token::roles);
        self.row(query).await
    }
}

impl<M: Access> TokenReads for PgRows<M> {}

impl InsertWith<Token, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &Token, at: &DbTime) -> Out<()> {
        insert!(self, automation_token { [Token]: *new, issued_at: at })
    }
}

impl Save<TokenId, RevokedAt> for PgTx {
    async fn save(&mut self, of: TokenId, guard: &Guard, at: RevokedAt) -> Out<Written> {
        let row = automation_token::table
            .find(of.raw())
            .filter(automation_token::revoked_at.is_null())
            .filter(predicate(guard)?);
        let update = diesel::update(row).set(automation_token::revoked_at.eq(at.0.raw()));
        written(self.execute(update).await?)
    }
}

impl TokenWrites for PgTx {}
