//! The words in which a route's row of the table is declared.

use bronzeward_words::{Action, Role};
use http::StatusCode;
use schemars::JsonSchema;

use super::{Access, Body, Manners, Parameter, Route, Start, Success, Verb};

pub(crate) const BY_MACHINE: Parameter = Parameter::Identifier("machine", &["mch"]);
pub(crate) const BY_CLUSTER: Parameter = Parameter::Identifier("cluster", &["cl"]);
pub(crate) const BY_HOST: Parameter = Parameter::Identifier("host", &["hst"]);
pub(crate) const BY_RELEASE: Parameter = Parameter::Identifier("release", &["rel"]);
/// Without it a list is in the order of its identifiers; a timeline and the acts, oldest first.
pub(crate) const ORDER: Parameter = Parameter::Choice("order", &["oldest", "newest"]);

/// The statuses of success that routes have.
const fn status(number: u16) -> StatusCode {
    match number {
        200 => StatusCode::OK,
        201 => StatusCode::CREATED,
        202 => StatusCode::ACCEPTED,
        204 => StatusCode::NO_CONTENT,
        _ => panic!("no status that a route answers"),
    }
}

/// Whether the names in braces are these, in whatever order.
const fn has(path: &str, names: &[&str]) -> bool {
    let path = path.as_bytes();
    let (mut at, mut found) = (0, 0);
    while at < path.len() {
        if path[at] == b'{' {
            let mut one = 0;
            while one < names.len() && !in_braces(path, at, names[one].as_bytes()) {
                one += 1;
            }
            if one == names.len() {
                return false;
            }
            found += 1;
        }
        at += 1;
    }
    found == names.len()
}

const fn in_braces(path: &[u8], open: usize, name: &[u8]) -> bool {
    let mut at = 0;
    while at < name.len() {
        if open + 1 + at >= path.len() || path[open + 1 + at] != name[at] {
            return false;
        }
        at += 1;
    }
    open + 1 + at < path.len() && path[open + 1 + at] == b'}'
}

/// A route is open to every role, and served after a recovery start's entry, unless it says
/// otherwise.
impl Route {
    pub(crate) const fn new(
        id: &'static str,
        method: Verb,
        path: &'static str,
        fields: &[&str],
    ) -> Self {
        assert!(has(path, fields), "the path has other parameters");
        Self {
            id,
            method,
            path,
            action: None,
            access: Access::AnyRole,
            human_only: false,
            if_match: false,
            keyed_fingerprint: false,
            manners: Manners::Own,
            only_reads: false,
            request: None,
            body_bytes: crate::MAX_BODY_BYTES,
            success: Success {
                status: StatusCode::OK,
                body: None,
                streamed: false,
                etag: false,
                location: false,
                checks: false,
            },
            paginated: false,
            parameters: &[],
            start: Start::AfterEntry,
            implemented: true,
        }
    }

    pub(crate) const fn takes<T: JsonSchema>(mut self) -> Self {
        self.request = Some(Body::of::<T>());
        self
    }

    pub(crate) const fn gives<T: JsonSchema>(mut self, number: u16) -> Self {
        self.success.status = status(number);
        self.success.body = Some(Body::of::<T>());
        self
    }

    /// The document does not say what the answer holds.
    pub(crate) const fn undescribed(mut self) -> Self {
        self.success.body = None;
        self
    }

    pub(crate) const fn streamed(mut self) -> Self {
        self.success.streamed = true;
        self
    }

    /// The answer has an ETag.
    pub(crate) const fn etag(mut self) -> Self {
        self.success.etag = true;
        self
    }

    /// The answer has a Location.
    pub(crate) const fn located(mut self) -> Self {
        self.success.location = true;
        self
    }

    pub(crate) const fn checks(mut self) -> Self {
        self.success.checks = true;
        self
    }

    pub(crate) const fn body_bytes(mut self, most: usize) -> Self {
        self.body_bytes = most;
        self
    }

    pub(crate) const fn observed(mut self) -> Self {
        self.manners = Manners::Observed;
        self
    }

    pub(crate) const fn only_reads(mut self) -> Self {
        self.only_reads = true;
        self
    }

    /// A view of observed state, with these filters.
    pub(crate) const fn view(self, filters: &'static [Parameter]) -> Self {
        self.observed().paged(filters)
    }

    /// A write: whoever may do the act may call it.
    pub(crate) const fn does(mut self, action: Action) -> Self {
        self.action = Some(action);
        self.human_only = action.human_only;
        self.open_to(Access::Roles(action.roles))
    }

    /// A read for people in one of these roles alone.
    pub(crate) const fn by_human(mut self, roles: &'static [Role]) -> Self {
        self.human_only = true;
        self.open_to(Access::Roles(roles))
    }

    pub(crate) const fn open_to(mut self, access: Access) -> Self {
        self.access = access;
        self
    }

    /// A request brings the ETag of what it changes.
    pub(crate) const fn if_match(mut self) -> Self {
        self.if_match = true;
        self
    }

    pub(crate) const fn keyed(mut self) -> Self {
        self.keyed_fingerprint = true;
        self
    }

    /// A list in pages, with these filters.
    pub(crate) const fn paged(mut self, parameters: &'static [Parameter]) -> Self {
        self.paginated = true;
        self.parameters = parameters;
        self
    }

    pub(crate) const fn query(mut self, parameters: &'static [Parameter]) -> Self {
        self.parameters = parameters;
        self
    }

    pub(crate) const fn start(mut self, start: Start) -> Self {
        self.start = start;
        self
    }
}
