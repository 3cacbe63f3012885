//! Principals and their revocation.

use std::collections::BTreeSet;

use bronzeward_core::principal::{Principal, Signed, Subject};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ActId, PrincipalId};

use crate::ports::store::{Find, Insert, Read, Set};

/// What a principal is known by.
pub enum PrincipalBy {
    Id(PrincipalId),
    /// Issuer and subject.
    Human(String, String),
    Service(String),
}

impl PrincipalBy {
    pub fn human(issuer: &str, subject: &str) -> Self {
        Self::Human(issuer.to_owned(), subject.to_owned())
    }
}

/// A human, inserted unless another request has; the caller reads the row after.
pub struct NewHuman {
    pub id: PrincipalId,
    pub issuer: String,
    pub subject: String,
}

impl NewHuman {
    pub fn of(id: PrincipalId, issuer: &str, subject: &str) -> Self {
        Self {
            id,
            issuer: issuer.to_owned(),
            subject: subject.to_owned(),
        }
    }
}

/// `Unique("principal_name_key")` where a service identity has the name.
pub struct NewServiceIdentity {
    pub id: PrincipalId,
    pub name: String,
    pub responsible: PrincipalId,
}

impl NewServiceIdentity {
    pub fn of(id: PrincipalId, name: &str, responsible: PrincipalId) -> Self {
        Self {
            id,
            name: name.to_owned(),
            responsible,
        }
    }
}

/// A service identity with the human who answers for it.
pub fn responsible_human(of: &Principal) -> Option<(PrincipalId, PrincipalId)> {
    match of.subject {
        Subject::Service { responsible, .. } => Some((of.id, responsible)),
        Subject::Human { .. } => None,
    }
}

/// A human's name, written where it differs and the human is not revoked.
pub struct DisplayName(pub String);

/// An identity's revocation. It revokes the principal, held FOR UPDATE, and its token.
#[derive(Clone, Debug)]
pub struct NewIdentityRevocation {
    pub identity: PrincipalId,
    pub by: Signed,
    pub reason: String,
    pub epoch: bronzeward_words::id::EpochId,
    pub act: ActId,
    pub at: DbTime,
}

pub trait PrincipalReads:
    Read<PrincipalBy, Principal> + Find<BTreeSet<PrincipalId>, Principal>
{
}

pub trait PrincipalWrites:
    Insert<NewHuman>
    + Insert<NewServiceIdentity>
    + Set<PrincipalId, DisplayName>
    + Insert<NewIdentityRevocation>
{
}
