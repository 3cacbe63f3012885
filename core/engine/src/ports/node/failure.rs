//! How a call of a node fails: its code, and what that leaves unread.

use bronzeward_core::node_observation;

/// What a call came to, from a closed list: a gRPC status by name, or one of the
/// failures of our own side. Safe to store and to serve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeCode(&'static str);

impl NodeCode {
    /// No connection was made.
    pub const DIAL_FAILED: NodeCode = NodeCode("dial-failed");
    /// The handshake failed, as for a certificate of another address.
    pub const TLS_FAILED: NodeCode = NodeCode("tls-failed");
    /// The node's certificate is from another authority.
    pub const NOT_OF_CLUSTER: NodeCode = NodeCode("not-of-cluster");
    /// No forwarder took a connection, or the one that did lost it.
    pub const ENDPOINT_UNREACHABLE: NodeCode = NodeCode("endpoint-unreachable");
    /// A forwarder got no answer from the node.
    pub const MACHINE_UNREACHABLE: NodeCode = NodeCode("machine-unreachable");
    /// No answer within our deadline.
    pub const NO_ANSWER: NodeCode = NodeCode("no-answer");
    /// The connection ended, or carried something that is not gRPC.
    pub const CONNECTION_LOST: NodeCode = NodeCode("connection-lost");
    /// An answer that is not what the call answers.
    pub const MALFORMED: NodeCode = NodeCode("malformed");

    pub(super) const OURS: [NodeCode; 8] = [
        Self::DIAL_FAILED,
        Self::TLS_FAILED,
        Self::NOT_OF_CLUSTER,
        Self::ENDPOINT_UNREACHABLE,
        Self::MACHINE_UNREACHABLE,
        Self::NO_ANSWER,
        Self::CONNECTION_LOST,
        Self::MALFORMED,
    ];

    const GRPC: [&'static str; 17] = [
        "ok",
        "cancelled",
        "unknown",
        "invalid-argument",
        "deadline-exceeded",
        "not-found",
        "already-exists",
        "permission-denied",
        "resource-exhausted",
        "failed-precondition",
        "aborted",
        "out-of-range",
        "unimplemented",
        "internal",
        "unavailable",
        "data-loss",
        "unauthenticated",
    ];

    /// The name of a gRPC status; a number that gRPC does not have is malformed.
    pub fn grpc(number: i32) -> NodeCode {
        usize::try_from(number)
            .ok()
            .and_then(|index| Self::GRPC.get(index))
            .map_or(Self::MALFORMED, |name| NodeCode(name))
    }

    /// A stored code, read back.
    pub fn parse(text: &str) -> Option<NodeCode> {
        Self::OURS
            .iter()
            .map(|code| code.0)
            .chain(Self::GRPC)
            .find(|name| *name == text)
            .map(NodeCode)
    }

    pub const fn as_str(self) -> &'static str {
        self.0
    }

    /// The gRPC status by number, as responses are recorded: the one that Go's client would
    /// have made where the failure is ours.
    pub fn number(self) -> i32 {
        let ours = match self {
            Self::NO_ANSWER => "deadline-exceeded",
            Self::MALFORMED => "internal",
            Self::DIAL_FAILED
            | Self::TLS_FAILED
            | Self::NOT_OF_CLUSTER
            | Self::ENDPOINT_UNREACHABLE
            | Self::MACHINE_UNREACHABLE
            | Self::CONNECTION_LOST => "unavailable",
            NodeCode(name) => name,
        };
        (0_i32..)
            .zip(Self::GRPC)
            .find(|(_, name)| *name == ours)
            .map_or(2, |(number, _)| number)
    }
}

/// Why a value was not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum UnreadClass {
    /// Unavailable or DeadlineExceeded, whichever side ended the call, and every failure
    /// of the connection: how an endpoint that does not answer and a certificate that the
    /// node does not accept look.
    Unreachable,
    /// The node accepted the certificate and not the call.
    Denied,
    /// The node has no such value. (For the SMBIOS UUID that is a reading, not this.)
    Absent,
    /// Any other status of the node's.
    Failed,
    /// The node answered and its answer is not what the call answers.
    Malformed,
}

/// A value that was asked for and not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Unread {
    pub class: UnreadClass,
    pub code: NodeCode,
}

/// What an ingestion fails with when a read fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadFailure {
    /// `talos-access-unavailable`.
    AccessUnavailable,
    /// `machine-identity-mismatch`.
    IdentityUnread,
}

impl Unread {
    /// For one of the three identity reads: any error but Unavailable and
    /// DeadlineExceeded is an identity that could not be read.
    pub const fn of_identity(self) -> ReadFailure {
        match self.class {
            UnreadClass::Unreachable => ReadFailure::AccessUnavailable,
            UnreadClass::Denied
            | UnreadClass::Absent
            | UnreadClass::Failed
            | UnreadClass::Malformed => ReadFailure::IdentityUnread,
        }
    }

    /// For the configuration: a credential that may not read it is one Talos refused,
    /// and no other problem names a configuration that could not be read.
    pub const fn of_configuration(self) -> ReadFailure {
        ReadFailure::AccessUnavailable
    }

    /// As an observation records it.
    pub fn cause(self) -> node_observation::Unread {
        match self.class {
            UnreadClass::Unreachable => match self.code {
                NodeCode::NOT_OF_CLUSTER => node_observation::Unread::NotOfCluster,
                NodeCode::ENDPOINT_UNREACHABLE => node_observation::Unread::EndpointUnreachable,
                NodeCode::MACHINE_UNREACHABLE => node_observation::Unread::MachineUnreachable,
                _ => node_observation::Unread::TalosAccessUnavailable,
            },
            UnreadClass::Denied | UnreadClass::Failed => node_observation::Unread::Refused,
            UnreadClass::Absent => node_observation::Unread::Absent,
            UnreadClass::Malformed => node_observation::Unread::Malformed,
        }
    }

    /// The same for the configuration, where a refused credential is a cause of
    /// `talos-access-unavailable`.
    pub fn cause_of_configuration(self) -> node_observation::Unread {
        match self.class {
            UnreadClass::Denied => node_observation::Unread::TalosAccessUnavailable,
            UnreadClass::Unreachable
            | UnreadClass::Absent
            | UnreadClass::Failed
            | UnreadClass::Malformed => self.cause(),
        }
    }
}
