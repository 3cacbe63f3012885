//! Acts: what every committed request records beside its effect.
//!
//! An act names identifiers and holds nothing else of a request's body.

use crate::principal::Actor;
use crate::request::IdempotencyKey;
pub use bronzeward_words::Action;
use bronzeward_words::Role;
use bronzeward_words::id::{ActId, EpochId, Id, Kind, RequestId};

/// What a body did, before the wrapper adds who and when.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActDraft {
    /// Minted with the body, since effects and timeline entries name it.
    pub id: ActId,
    pub action: Action,
    /// The role it is recorded under, where the act itself decided that.
    pub role: Option<Role>,
    /// Identifiers of what it touched, in the order of the action's own account.
    pub subjects: Vec<String>,
}

impl ActDraft {
    pub const fn new(id: ActId, action: Action) -> Self {
        Self {
            id,
            action,
            role: None,
            subjects: Vec::new(),
        }
    }

    /// Under this role, whichever the request was let in under.
    #[must_use]
    pub const fn under(mut self, role: Role) -> Self {
        self.role = Some(role);
        self
    }

    #[must_use]
    pub fn on<K: Kind>(mut self, subject: Id<K>) -> Self {
        self.subjects.push(subject.to_string());
        self
    }

    /// The act as it is written.
    pub fn by(
        self,
        actor: Actor,
        key: Option<IdempotencyKey>,
        request: Option<RequestId>,
        epoch: EpochId,
    ) -> ActEntry {
        ActEntry {
            id: self.id,
            actor: Actor {
                role: self.role.unwrap_or(actor.role),
                ..actor
            },
            action: self.action,
            subjects: self.subjects,
            key,
            request,
            epoch,
        }
    }
}

/// An act's row but for its time, which is read after the act-order lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActEntry {
    pub id: ActId,
    pub actor: Actor,
    pub action: Action,
    pub subjects: Vec<String>,
    /// None for the token tool's acts, which no request carries.
    pub key: Option<IdempotencyKey>,
    pub request: Option<RequestId>,
    pub epoch: EpochId,
}
