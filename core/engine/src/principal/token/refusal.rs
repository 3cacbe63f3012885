//! Why the token tool does not do what it was asked.

use bronzeward_core::principal::token::IssueRefusal;

use crate::tx::Failure;

/// Why the tool refuses. Nothing was committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("a service identity's name is 1 to 128 printable characters without spaces")]
    Name,
    #[error("a service identity has this name already")]
    NameTaken,
    #[error("roles are one or more of viewer, author and publisher")]
    Roles,
    #[error("a token's life is from 1 to 90 days")]
    Expiry,
    #[error("there is no such service identity")]
    UnknownService,
    #[error("there is no such human")]
    UnknownHuman,
    #[error("the identity is revoked")]
    IdentityRevoked,
    #[error("auth.deniedSubjects lists the identity or its name")]
    Denied,
    #[error("the responsible human or the operator is revoked")]
    HumanRevoked,
    #[error("auth.deniedSubjects lists the responsible human or the operator")]
    HumanDenied,
    #[error("the identity has no unrevoked token")]
    NoToken,
    #[error("the database could not be used; nothing was committed")]
    Unavailable,
    #[error("the connection was lost at commit; list the tokens and rotate")]
    Unknown,
}

impl crate::tx::Refusal for Refusal {}

impl From<IssueRefusal> for Refusal {
    fn from(refusal: IssueRefusal) -> Self {
        match refusal {
            IssueRefusal::Roles => Self::Roles,
            IssueRefusal::Expiry => Self::Expiry,
            IssueRefusal::IdentityRevoked => Self::IdentityRevoked,
            IssueRefusal::Denied => Self::Denied,
            IssueRefusal::HumanRevoked => Self::HumanRevoked,
            IssueRefusal::HumanDenied => Self::HumanDenied,
        }
    }
}

impl From<Failure<Refusal>> for Refusal {
    fn from(failure: Failure<Refusal>) -> Self {
        match failure {
            Failure::Refused(refusal) => refusal,
            Failure::Unknown => Self::Unknown,
            Failure::Unique("principal_name_key") => Self::NameTaken,
            Failure::Deadlock
            | Failure::Unavailable
            | Failure::Unique(_)
            | Failure::Integrity(_)
            | Failure::Fault => Self::Unavailable,
        }
    }
}
