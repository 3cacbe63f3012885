//! Reaching a node with its cluster's Talos access, and reading it.

use bronzeward_core::node_observation::{AccessVersion, Read, Started, Unread, Values};
use bronzeward_words::id::ClusterId;

use super::{Begun, Observer};
use crate::machine::name::take_hostname;
use crate::ports::node::{Asked, NodeObservation, NodeReader};
use crate::ports::provider::ExecutorSecrets;
use crate::talos_access::Accessed;
use crate::world::World;
use crate::{drift, talos_access};

impl<W: World> Observer<W> {
    /// Reads the cluster's latest Talos access as the executor. A read that gives nothing
    /// usable gives the values to record instead.
    pub async fn access(&self, cluster: ClusterId) -> Result<Accessed, Box<Values>> {
        let none = || Box::new(Values::none(Unread::TalosAccessUnavailable));
        let read = match self.executor.read_talos_access(cluster).await {
            Ok(read) => read,
            Err(failure) => {
                tracing::warn!(
                    event = "talos-access-unread",
                    %cluster,
                    code = failure.code(),
                    "a cluster's Talos access could not be read"
                );
                return Err(none());
            }
        };
        let version = AccessVersion {
            path: read.version.path,
            version: i64::try_from(read.version.version).map_err(|_| none())?,
            created: read.version.created,
        };
        let mut access_expires = None;
        let usable = match self.reader.access(read.talosconfig.expose().as_bytes()) {
            Ok(access) => {
                access_expires = access.expires();
                let lasts = talos_access::check(&self.db, cluster, &access).await;
                lasts.map(|()| access)
            }
            Err(unusable) => Err(unusable),
        };
        match usable {
            Ok(access) => Ok(Accessed {
                cluster,
                access: talos_access::of_cluster(&self.db, cluster, access).await,
                version,
            }),
            // The version was read and is recorded; what it holds opens no node.
            Err(unusable) => {
                tracing::warn!(
                    event = "talos-access-unusable",
                    %cluster,
                    member = unusable.member,
                    rule = unusable.rule,
                    "a cluster's Talos access is no usable talosconfig"
                );
                Err(Box::new(Values {
                    access: Read::Value(version),
                    access_expires,
                    ..Values::none(Unread::TalosAccessUnavailable)
                }))
            }
        }
    }

    /// The access and the node's values; where the access gives none, what is recorded instead.
    pub(super) async fn reading(
        &self,
        started: &Started,
        begun: Begun,
    ) -> (Values, Option<Accessed>) {
        match self.access(begun.cluster).await {
            Ok(accessed) => {
                let values = self.read(started, &accessed, begun.asked).await;
                (values, Some(accessed))
            }
            Err(values) => (*values, None),
        }
    }

    pub async fn read(&self, started: &Started, accessed: &Accessed, asked: Asked) -> Values {
        let seen = self.dial(started, accessed, asked).await;
        accessed.beside(seen)
    }

    /// Dials the endpoint the beginning recorded, over one connection.
    pub(super) async fn dial(
        &self,
        started: &Started,
        accessed: &Accessed,
        asked: Asked,
    ) -> NodeObservation {
        let (access, limits) = (&accessed.access, self.limits);
        let reading = self.reader.observe(access, started.endpoint, asked, limits);
        let mut seen = reading.await;
        self.make_use_of(started, &mut seen).await;
        seen
    }

    /// What is done with a node's text and host name, which no record of the reading keeps.
    pub(super) async fn make_use_of(&self, started: &Started, seen: &mut NodeObservation) {
        if let Some(renderer) = self.renderer.as_deref() {
            Box::pin(drift::difference::note(&self.db, renderer, started, seen)).await;
        }
        // It does something once for a machine, and every reading would have room for it.
        Box::pin(take_hostname(&self.db, started.machine, seen)).await;
    }
}
