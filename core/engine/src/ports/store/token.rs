//! Service identities and their tokens, for the operator's own tool.
//!
//! Of a token's secret only the digest is stored. An identity has one unrevoked token at most:
//! `Unique("automation_token_unrevoked")`.

use bronzeward_core::principal::token::Token;
use bronzeward_core::principal::{Principal, Roles, Subject};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{EpochId, PrincipalId, TokenId};

use crate::ports::store::{Find, InsertWith, Read, Save};

/// A service identity's token as the tool lists it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedToken {
    pub id: TokenId,
    pub identity: PrincipalId,
    pub name: String,
    pub responsible: PrincipalId,
    pub roles: Roles,
    pub epoch: EpochId,
    pub issued_at: DbTime,
    pub expires_at: DbTime,
    pub revoked_at: Option<DbTime>,
    pub identity_revoked: bool,
}

/// The roles of the identity's latest token, revoked or not.
pub struct LatestRolesOf(pub PrincipalId);

pub trait TokenReads:
    Read<TokenId, (Token, Principal)> + Find<AllTokens, ListedToken> + Read<LatestRolesOf, Roles>
{
}

/// Every token ever issued, by its identity's name, the newest first within one.
pub struct AllTokens;

/// A token's revocation; it is stale for one that is revoked already.
pub struct RevokedAt(pub DbTime);

impl ListedToken {
    /// None where the owner is no service identity.
    pub fn of(token: Token, issued_at: DbTime, owner: Principal) -> Option<Self> {
        let Subject::Service { name, responsible } = owner.subject else {
            return None;
        };
        Some(Self {
            id: token.id,
            identity: token.owner,
            name,
            responsible,
            roles: token.roles,
            epoch: token.epoch,
            issued_at,
            expires_at: token.expires_at,
            revoked_at: token.revoked_at,
            identity_revoked: owner.revoked_at.is_some(),
        })
    }
}

pub trait TokenWrites: InsertWith<Token, DbTime> + Save<TokenId, RevokedAt> {}
