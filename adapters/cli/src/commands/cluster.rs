//! Clusters.

use std::path::PathBuf;

use bronzeward_client::api::bodies::cluster::{
    Contract, CreateCluster, RaiseContract, ReplaceTalosCluster, ReplaceTalosEndpoints,
};
use bronzeward_client::api::bodies::drift::AnnounceWork;
use bronzeward_client::api::{Text, Whole, form, routes};
use bronzeward_client::wording::count;
use clap::{ArgGroup, Args, Subcommand};

use super::common::{Listing, Reason, rows};
use super::{access, talosctl};
use crate::failure::{Done, Failure, Refusals, What};
use crate::reach::reach;
use crate::session::Session;
use crate::value::{self, joined, quoted};

reach! {
    "cluster list": ListClusters;
    "cluster show": ReadCluster;
    "cluster add": CreateCluster, CreateMachine;
    "cluster access": ReadCluster;
    "cluster set": ReplaceTalosCluster, ReplaceTalosEndpoints, RaiseContract;
    "cluster announce": AnnounceWork;
}

#[derive(Subcommand)]
pub enum Command {
    /// List the clusters
    List(Listing),
    /// Show a cluster
    Show(Named),
    /// Record a running cluster with its machines, or those that have joined since
    Add(Add),
    /// Check a talosconfig, and say how it gets into OpenBao
    Access(access::Access),
    /// Change how a cluster is reached, its Talos minor, or a mistyped cluster id
    Set(Set),
    /// Say that other tools will change the machines, so that this raises no alert
    Announce {
        #[command(flatten)]
        named: Named,
        /// For how long, up to a day; 0s ends it
        #[arg(long = "for", value_name = "LENGTH", value_parser = value::seconds::<0, 86400>)]
        length: Whole<0, 86400>,
        #[command(flatten)]
        reason: Reason,
    },
}

#[derive(Args)]
pub struct Named {
    /// The cluster, where there are several
    #[arg(value_name = "CLUSTER")]
    pub name: Option<String>,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::List(listing) => listing.show(
                s,
                "clusters",
                &["NAME", "TALOS", "KUBERNETES API", "ID"],
                &|| {
                    rows(
                        s.first(listing.limit, routes::ListClusters, &[("order", "oldest")])?,
                        |one| {
                            Ok(vec![
                                one.name.clone(),
                                one.contract.as_str().into(),
                                one.endpoint.clone(),
                                s.out.id(one.id),
                            ])
                        },
                    )
                },
            ),
            Self::Show(named) => show(s, &named),
            Self::Add(add) => add.run(s).what("the cluster was not recorded"),
            Self::Access(access) => access.run(s),
            Self::Set(set) => set.run(s),
            Self::Announce {
                named,
                length,
                reason,
            } => {
                let cluster = s.cluster_named(named.name.as_deref())?;
                let body = AnnounceWork {
                    expected_for_seconds: length,
                    reason: reason.given(s)?,
                };
                let work = s.write(routes::AnnounceWork::new(cluster.id), &body)?;
                s.out.done(
                    &work.raw,
                    format!(
                        "Until {}, changes by someone else in {} raise no alert.",
                        value::time(&work.expected_until),
                        cluster.name
                    ),
                );
                Ok(())
            }
        }
    }
}

fn show(s: &Session, named: &Named) -> Done {
    let cluster = s.read(routes::ReadCluster::new(
        s.cluster_named(named.name.as_deref())?.id,
    ))?;
    let work = cluster.announced_work.iter().map(|work| {
        format!(
            "until {}: {}",
            value::time(&work.expected_until),
            work.reason
        )
    });
    s.out.record(
        &cluster.raw,
        &[
            ("Name", cluster.name.clone()),
            ("Identifier", cluster.id.to_string()),
            ("Talos", cluster.contract.as_str().into()),
            ("Talos cluster id", cluster.talos_cluster_id.clone()),
            ("Kubernetes API", cluster.endpoint.clone()),
            ("Reached through", joined(&cluster.talos_endpoints)),
            (
                "Talos access ends",
                joined(cluster.talos_access_expires_at.iter().map(value::relative)),
            ),
            ("Announced work", joined(work)),
        ],
    );
    Ok(())
}

fn minor(given: &str) -> Result<Contract, &'static str> {
    let word = format!("v{}", given.trim_start_matches('v'));
    serde_json::from_value(word.into())
        .map_err(|_| "it is no Talos minor that this version knows, as v1.13")
}

fn forwarders(given: &[String]) -> Done<Vec<Text<form::Forwarder>>> {
    given
        .iter()
        .filter(|one| !one.is_empty())
        .map(|one| value::text("--via", one))
        .collect()
}

#[derive(Args)]
#[command(group(ArgGroup::new("source").required(true)))]
pub struct Add {
    /// What to call it
    name: String,
    /// Ask your own talosctl, which changes nothing
    #[arg(long, group = "source")]
    from_talosctl: bool,
    /// Read the saved output of `talosctl get -o json`
    #[arg(long, group = "source", value_name = "FILE")]
    from: Option<PathBuf>,
    /// Record it without machines, by the id that `talosctl get info` prints
    #[arg(long, group = "source", value_name = "ID", requires_all = ["endpoint", "talos"])]
    talos_cluster_id: Option<String>,
    /// Nodes for talosctl to ask first; the other members are found through them
    #[arg(long, short, value_delimiter = ',', value_name = "ADDRESS")]
    nodes: Vec<String>,
    /// The Kubernetes API; by default port 6443 of a control plane
    #[arg(long, value_name = "URL")]
    endpoint: Option<String>,
    /// The Talos minor that fragments are written for; by default the oldest that runs
    #[arg(long, value_name = "MINOR", value_parser = minor)]
    talos: Option<Contract>,
    /// Reach the machines through these control planes, and not directly
    #[arg(long, value_delimiter = ',', value_name = "ADDRESS")]
    via: Vec<String>,
}

impl Add {
    fn run(self, s: &Session) -> Done {
        let clusters = s.list(routes::ListClusters, &[])?;
        let mut found = match (&self.from, &self.talos_cluster_id) {
            (Some(file), _) => talosctl::read(&value::file(file)?)?,
            (_, Some(id)) => talosctl::Found {
                cluster_id: id.clone(),
                ..Default::default()
            },
            (None, None) => talosctl::read(&talosctl::ask(&self.nodes)?)?,
        };
        let known = clusters
            .iter()
            .find(|one| one.talos_cluster_id == found.cluster_id);
        if !found.silent.is_empty() {
            s.out.warn(format!(
                "These members are left out, since talosctl did not say who they are: {}",
                joined(&found.silent)
            ));
        }
        let cluster = match known {
            Some(known) => {
                let recorded = s.machines(known.id)?;
                found
                    .nodes
                    .retain(|node| !recorded.iter().any(|machine| node.is(machine)));
                agreed(s, &found, &format!("Add to cluster {}", known.name))?;
                known.clone()
            }
            None if clusters.iter().any(|one| one.name == self.name) => {
                return Err(
                    Failure::new("Another cluster has this name.").next("bronzectl cluster list")
                );
            }
            None => {
                let body = self.request(&found)?;
                agreed(
                    s,
                    &found,
                    &format!(
                        "Record cluster {} (Talos {}) and",
                        self.name,
                        body.contract.as_str()
                    ),
                )?;
                s.write(routes::CreateCluster, &body)?
            }
        };
        let (mut recorded, mut refusals) = (0, Refusals::default());
        for node in &found.nodes {
            let made = node
                .request(cluster.id)
                .and_then(|body| s.write(routes::CreateMachine, &body));
            recorded += usize::from(
                refusals
                    .keep(made.what(format!("{} was not recorded", node.address)))?
                    .is_some(),
            );
        }
        s.out.done(
            &cluster.raw,
            format!(
                "Cluster {} is recorded, with {}.",
                cluster.name,
                count(recorded, "new machine")
            ),
        );
        s.out.next(match known {
            Some(_) => format!("bronzectl status {}", quoted(&cluster.name)),
            None => format!("bronzectl cluster access {}", quoted(&cluster.name)),
        });
        refusals.end(&s.out)
    }

    fn request(&self, found: &talosctl::Found) -> Done<CreateCluster> {
        let endpoint = self.endpoint.clone().or_else(|| found.kubernetes());
        let endpoint = endpoint.ok_or_else(|| {
            Failure::usage("talosctl named no control plane.")
                .next("Name the Kubernetes API with --endpoint https://HOST:6443")
        })?;
        let contract = self
            .talos
            .or_else(|| minor(&format!("1.{}", found.oldest_minor?)).ok());
        Ok(CreateCluster {
            name: value::text("The name", &self.name)?,
            endpoint: value::text("--endpoint", &endpoint)?,
            contract: contract.ok_or_else(|| {
                Failure::usage("talosctl named no Talos minor that this version knows.")
                    .next("Name one, as --talos v1.13")
            })?,
            talos_cluster_id: value::text("The cluster id", &found.cluster_id)?,
            talos_endpoints: Some(forwarders(&self.via)?).filter(|via| !via.is_empty()),
        })
    }
}

/// Asks before machines are recorded, since no record is ever deleted.
fn agreed(s: &Session, found: &talosctl::Found, question: &str) -> Done {
    if found.nodes.is_empty() {
        return Ok(());
    }
    let rows = found.nodes.iter().map(|node| {
        vec![
            joined(&node.name),
            node.kind.to_owned(),
            node.address.clone(),
            node.platform.to_string(),
        ]
    });
    s.out
        .table(&["NAME", "TYPE", "ADDRESS", "PLATFORM"], rows.collect());
    for node in found.nodes.iter().filter(|node| {
        node.uuid.is_none() && node.platform != bronzeward_words::Platform::Container
    }) {
        s.out.warn(format!("talosctl named no UUID for {}. If `talosctl get systeminformation` shows one, stop here: it cannot be added later.", node.address));
    }
    s.confirm(format!(
        "{question} {}?",
        count(found.nodes.len(), "machine")
    ))
}

#[derive(Args)]
#[command(group(ArgGroup::new("change").required(true).multiple(true)))]
pub struct Set {
    #[command(flatten)]
    named: Named,
    /// Control planes through which its machines are reached; "" for those of the talosconfig
    #[arg(long, group = "change", value_delimiter = ',', value_name = "ADDRESS")]
    via: Vec<String>,
    /// The later Talos minor that its fragments are written for
    #[arg(long, group = "change", value_name = "MINOR", value_parser = minor)]
    talos: Option<Contract>,
    /// The right cluster id, while nothing is imported
    #[arg(long, group = "change", value_name = "ID")]
    talos_cluster_id: Option<String>,
}

impl Set {
    fn run(self, s: &Session) -> Done {
        let cluster = s.cluster_named(self.named.name.as_deref())?.id;
        let talos_endpoints = forwarders(&self.via)?;
        if let Some(talos_cluster_id) =
            value::optional("--talos-cluster-id", self.talos_cluster_id.as_deref())?
        {
            s.write(
                routes::ReplaceTalosCluster { cluster },
                &ReplaceTalosCluster { talos_cluster_id },
            )?;
        }
        if !self.via.is_empty() {
            s.write(
                routes::ReplaceTalosEndpoints { cluster },
                &ReplaceTalosEndpoints { talos_endpoints },
            )?;
        }
        if let Some(contract) = self.talos {
            s.write(
                routes::RaiseContract { cluster },
                &RaiseContract { contract },
            )?;
        }
        show(s, &self.named)
    }
}
