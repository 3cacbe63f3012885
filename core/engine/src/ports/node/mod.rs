//! A Talos node, as the workflows see it: what can be observed of it, and the one
//! request that may change it.
//!
//! A [`NodeReader`] cannot change a node; a [`NodeWriter`]'s request takes a committed attempt by
//! value. Both call the node they are given and no other.

mod failure;

use std::any::Any;
use std::future::Future;
use std::time::Duration;

use bronzeward_core::drift::TextDifference;
use bronzeward_core::machine::{Endpoint, Forwarder};
use bronzeward_core::node_observation;
use bronzeward_core::node_observation::{
    AccessVersion, ConfigurationRead, Health, NodeIdentity, Read, RunningVersion, Values,
};
use bronzeward_core::operation::attempt::ResponseClass;
use bronzeward_core::operation::control_plane::Etcd;
use bronzeward_core::plan::delivery::Mode;
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::name::MachineName;
pub use failure::{NodeCode, ReadFailure, Unread, UnreadClass};
use zeroize::Zeroizing;

/// The parts of a talosconfig that are used, keys and certificates in DER. It lives as
/// long as the one use it was read for, and has no form that could be shown or copied:
///
/// ```compile_fail
/// # use bronzeward_engine::ports::node::TalosAccess;
/// fn shown(access: &TalosAccess) -> String { format!("{access:?}") }
/// ```
///
/// ```
/// # use bronzeward_engine::ports::node::TalosAccess;
/// fn shown(access: &TalosAccess) -> String { format!("{:?}", access.authorities().len()) }
/// ```
pub struct TalosAccess {
    authorities: Vec<Vec<u8>>,
    certificates: Vec<Vec<u8>>,
    key: Zeroizing<Vec<u8>>,
    expires: Option<DbTime>,
    forwarders: Vec<Forwarder>,
    prepared: Option<Box<dyn Any + Send + Sync>>,
}

impl TalosAccess {
    /// `authorities` are the only roots that a node's certificate may lead to;
    /// `certificates` is the client's chain, its own first; `key` is its PKCS#8 key.
    pub fn new(authorities: Vec<Vec<u8>>, certificates: Vec<Vec<u8>>, key: Vec<u8>) -> Self {
        Self {
            authorities,
            certificates,
            key: Zeroizing::new(key),
            expires: None,
            forwarders: Vec::new(),
            prepared: None,
        }
    }

    /// With the end of the client's own certificate.
    #[must_use]
    pub fn expiring(self, at: DbTime) -> Self {
        let expires = Some(at);
        Self { expires, ..self }
    }

    /// With these as the way to nodes that are not dialled directly.
    #[must_use]
    pub fn through(self, forwarders: Vec<Forwarder>) -> Self {
        Self { forwarders, ..self }
    }

    /// With what a client has made of its keys, so that no connection makes that again.
    #[must_use]
    pub fn preparing(self, made: impl Any + Send + Sync) -> Self {
        Self {
            prepared: Some(Box::new(made)),
            ..self
        }
    }

    pub fn prepared<T: Any>(&self) -> Option<&T> {
        self.prepared.as_deref()?.downcast_ref()
    }

    pub fn forwarders(&self) -> &[Forwarder] {
        &self.forwarders
    }

    pub fn expires(&self) -> Option<DbTime> {
        self.expires
    }

    pub fn authorities(&self) -> &[Vec<u8>] {
        &self.authorities
    }

    pub fn certificates(&self) -> &[Vec<u8>] {
        &self.certificates
    }

    /// The private key. Whoever calls this answers for where it goes.
    pub fn expose_key(&self) -> &[u8] {
        &self.key
    }
}

/// A document that is no usable talosconfig: which member failed, and by what rule.
/// Never a text of the document or of its parser.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a usable talosconfig: {member} {rule}")]
pub struct NotUsable {
    pub member: &'static str,
    pub rule: &'static str,
}

/// One value of an observation.
pub type Reading<T> = Result<T, Unread>;

/// The configuration in force: its exact bytes, wiped on drop, and what is recorded of
/// it. The resource's version is in the node's memory and restarts at 1 when the node
/// reboots, so it is evidence only beside the creation time. No Debug, Display or Clone.
pub struct NodeConfiguration {
    bytes: Zeroizing<Vec<u8>>,
    read: ConfigurationRead,
}

impl NodeConfiguration {
    pub fn new(bytes: Vec<u8>, resource_version: String, resource_created: String) -> Self {
        Self {
            read: ConfigurationRead {
                digest: ConfigDigest::of(&bytes),
                difference: None,
                resource_version,
                resource_created,
            },
            bytes: Zeroizing::new(bytes),
        }
    }

    pub const fn read(&self) -> &ConfigurationRead {
        &self.read
    }

    /// Says how the text differs from Applied.
    pub const fn differs(&mut self, difference: TextDifference) {
        self.read.difference = Some(difference);
    }

    /// The text, for a comparison; none where it is no text. It is wiped with its value.
    pub fn text(&self) -> Option<Plaintext> {
        let text = std::str::from_utf8(&self.bytes).ok()?;
        Some(Plaintext::new(text.to_owned()))
    }

    /// The bytes, for the reader of an ingestion to wrap at once.
    pub fn into_bytes(mut self) -> Vec<u8> {
        std::mem::take(&mut *self.bytes)
    }
}

/// What to read beside the identity and the running version, which are always read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Asked {
    pub configuration: bool,
    pub health: bool,
    /// Of a machine without a name.
    pub hostname: bool,
    /// What the node will boot with.
    pub saved: bool,
    /// Of a control plane.
    pub etcd: bool,
}

impl Asked {
    pub const EVERYTHING: Asked = Asked {
        configuration: true,
        health: true,
        hostname: false,
        saved: false,
        etcd: false,
    };
    pub const CONFIGURATION: Asked = Asked {
        configuration: true,
        health: false,
        hostname: false,
        saved: false,
        etcd: false,
    };
    pub const IDENTITY: Asked = Asked {
        configuration: false,
        health: false,
        hostname: false,
        saved: false,
        etcd: false,
    };

    /// The same, with the host name or without.
    #[must_use]
    pub const fn with_hostname(self, hostname: bool) -> Self {
        Self { hostname, ..self }
    }
}

/// How long to wait: for a connection with its handshake, and for each call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadLimits {
    pub connect: Duration,
    pub call: Duration,
}

/// What one connection showed. Identity is read first, so that a configuration is used
/// only beside the identity that the same connection showed. Once a read finds the node
/// unreachable, the rest is unread for the same cause and not called.
pub struct NodeObservation {
    /// All three reads of it, or why the first that failed did. A node that reports no
    /// SMBIOS UUID is a reading like any other.
    pub identity: Reading<NodeIdentity>,
    pub version: Reading<RunningVersion>,
    /// `None` where it was not asked for.
    pub configuration: Option<Reading<NodeConfiguration>>,
    pub health: Option<Reading<Health>>,
    /// Read before the configuration: a boot between the two then looks like no loss.
    pub saved: Option<Reading<ConfigDigest>>,
    pub etcd: Option<Reading<Etcd>>,
    /// The host name, where it was asked for, was read, and can be a machine's name. It is no
    /// evidence, and why there is none is not kept.
    pub hostname: Option<MachineName>,
}

impl NodeObservation {
    /// An observation of which nothing could be read.
    pub fn unread(asked: Asked, unread: Unread) -> Self {
        Self {
            identity: Err(unread),
            version: Err(unread),
            configuration: asked.configuration.then_some(Err(unread)),
            health: asked.health.then_some(Err(unread)),
            saved: asked.saved.then_some(Err(unread)),
            etcd: asked.etcd.then_some(Err(unread)),
            hostname: None,
        }
    }

    /// What is recorded of it, beside the access it was made with; the configuration's
    /// bytes end here.
    pub fn into_values(self, access: AccessVersion) -> Values {
        Values {
            access: Read::Value(access),
            access_expires: None,
            identity: recorded(self.identity, Unread::cause),
            running_version: recorded(self.version, Unread::cause),
            configuration: self.configuration.map_or(NOT_ASKED, |reading| {
                recorded(
                    reading.map(|configuration| configuration.read),
                    Unread::cause_of_configuration,
                )
            }),
            health: if_asked(self.health),
            saved: if_asked(self.saved),
            etcd: if_asked(self.etcd),
        }
    }
}

const NOT_ASKED: Read<ConfigurationRead> = Read::Unread(node_observation::Unread::NotAsked);

fn if_asked<T>(reading: Option<Reading<T>>) -> Read<T> {
    match reading {
        Some(reading) => recorded(reading, Unread::cause),
        None => Read::Unread(node_observation::Unread::NotAsked),
    }
}

fn recorded<T>(reading: Reading<T>, cause: fn(Unread) -> node_observation::Unread) -> Read<T> {
    match reading {
        Ok(value) => Read::Value(value),
        Err(unread) => Read::Unread(cause(unread)),
    }
}

/// The read-only client. Its calls are a closed list, and none of them changes a node.
pub trait NodeReader: Send + Sync + 'static {
    /// Reads a talosconfig document in memory. Its nodes are ignored.
    fn access(&self, talosconfig: &[u8]) -> Result<TalosAccess, NotUsable>;

    /// Observes the node at `endpoint` over one connection.
    fn observe(
        &self,
        access: &TalosAccess,
        endpoint: Endpoint,
        asked: Asked,
        limits: ReadLimits,
    ) -> impl Future<Output = NodeObservation> + Send;
}

/// What came of a request: its class and its code, and no text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ApplyAnswer {
    pub class: ResponseClass,
    pub code: NodeCode,
}

/// An answer with the warnings of a node that accepted. They can quote secrets.
pub struct ApplyReply {
    pub answer: ApplyAnswer,
    pub warnings: Vec<Plaintext>,
}

impl From<ApplyAnswer> for ApplyReply {
    fn from(answer: ApplyAnswer) -> Self {
        let warnings = Vec::new();
        Self { answer, warnings }
    }
}

/// The mutating client: ApplyConfiguration, once, and nothing else.
pub trait NodeWriter: Send + Sync + 'static {
    /// The proof that an attempt was committed. The engine binds it to the type that only
    /// `transact` can make, so that no request is sent on another path; the
    /// adapter knows nothing about it and consumes it.
    type Permit: Send + 'static;

    /// Sends the request on a connection of its own and waits at most `deadline`, dialling
    /// included. The end of the wait is not the end of the request: it may still land.
    fn apply(
        &self,
        permit: Self::Permit,
        access: &TalosAccess,
        endpoint: Endpoint,
        configuration: &[u8],
        mode: Mode,
        deadline: Duration,
    ) -> impl Future<Output = ApplyReply> + Send;
}

#[cfg(test)]
mod tests;
