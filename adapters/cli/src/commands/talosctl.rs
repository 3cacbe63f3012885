//! What `talosctl get -o json` says of a cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::process::{Command, Stdio};

use bronzeward_client::api::Text;
use bronzeward_client::api::bodies::machine::{CreateMachine, Machine};
use bronzeward_words::Platform;
use bronzeward_words::id::ClusterId;
use serde_json::Value;

use crate::failure::{Done, Failure};
use crate::value;

const OF_EACH_NODE: [&str; 4] = [
    "infos",
    "identities",
    "systeminformation",
    "platformmetadata",
];
const CONTROL_PLANE: &str = "control plane";

#[derive(Default)]
pub struct Found {
    pub cluster_id: String,
    pub nodes: Vec<Node>,
    /// Members that are not among the nodes.
    pub silent: BTreeSet<String>,
    pub oldest_minor: Option<u32>,
}

pub struct Node {
    pub name: Option<String>,
    pub kind: &'static str,
    pub address: String,
    pub platform: Platform,
    id: String,
    pub uuid: Option<String>,
    serial: Option<String>,
}

impl Node {
    pub fn is(&self, machine: &Machine) -> bool {
        match self.uuid {
            Some(_) => machine.hardware.smbios_uuid == self.uuid,
            None => machine.hardware.talos_node_id.as_ref() == Some(&self.id),
        }
    }

    pub fn request(&self, cluster: ClusterId) -> Done<CreateMachine> {
        Ok(CreateMachine {
            cluster,
            name: self.name.as_deref().and_then(Text::new),
            smbios_uuid: value::optional("Its UUID", self.uuid.as_deref())?,
            talos_node_id: value::optional("Its node id", self.uuid.is_none().then_some(&self.id))?,
            serial: self.serial.as_deref().and_then(Text::new),
            platform: self.platform,
            talos_endpoint: value::text("Its address", &self.address)?,
            direct: None,
        })
    }
}

impl Found {
    pub fn kubernetes(&self) -> Option<String> {
        let first = self.nodes.iter().find(|node| node.kind == CONTROL_PLANE)?;
        Some(format!(
            "https://{}",
            SocketAddr::new(socket(&first.address)?.ip(), 6443)
        ))
    }
}

fn socket(address: &str) -> Option<SocketAddr> {
    address
        .parse()
        .or_else(|_| {
            address
                .parse()
                .map(|ip: IpAddr| SocketAddr::new(ip, 50_000))
        })
        .ok()
}

/// Runs the user's talosctl: for the members, and then for each of them.
pub fn ask(first: &[String]) -> Done<String> {
    let mut said = get("members", first)?;
    let mut nodes = first.to_vec();
    for member in resources(&said)? {
        let addresses = addresses(&member);
        if !nodes.iter().any(|node| addresses.contains(&node.as_str())) {
            nodes.extend(addresses.first().map(|first| (*first).to_owned()));
        }
    }
    for resource in OF_EACH_NODE {
        said += &get(resource, &nodes)?;
    }
    Ok(said)
}

fn get(resource: &str, nodes: &[String]) -> Done<String> {
    let mut command = Command::new("talosctl");
    command
        .args(["get", resource, "-o", "json"])
        .stderr(Stdio::inherit());
    if !nodes.is_empty() {
        command.arg(format!("--nodes={}", nodes.join(",")));
    }
    let ran = command.output().map_err(|_| {
        Failure::new("talosctl is not on the search path.")
            .next("Install it, or read its saved output with --from FILE.")
    })?;
    // It also fails where only one node is silent, and prints the others.
    if !ran.status.success() && ran.stdout.is_empty() {
        return Err(Failure::new(format!("`talosctl get {resource}` failed."))
            .next("Check your talosconfig, and name a control plane with --nodes ADDRESS."));
    }
    Ok(String::from_utf8_lossy(&ran.stdout).into_owned())
}

fn resources(said: &str) -> Done<Vec<Value>> {
    let all: Result<_, _> = serde_json::Deserializer::from_str(said)
        .into_iter()
        .collect();
    all.map_err(|error| incomplete(&format!("Line {} is not JSON.", error.line())))
}

fn incomplete(why: &str) -> Failure {
    Failure::new(why).next(format!(
        "Save `talosctl get RESOURCE -o json` of all nodes into one file, for members, {}.",
        OF_EACH_NODE.join(", ")
    ))
}

fn spec<'a>(resource: &'a Value, member: &str) -> Option<&'a str> {
    resource["spec"][member]
        .as_str()
        .filter(|text| !text.is_empty())
}

fn addresses(member: &Value) -> Vec<&str> {
    member["spec"]["addresses"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .collect()
}

pub fn read(said: &str) -> Done<Found> {
    let all = resources(said)?;
    let of = |kind: &'static str| {
        all.iter().filter(move |one| {
            one["metadata"]["type"]
                .as_str()
                .is_some_and(|word| word.starts_with(kind))
        })
    };
    let ids: BTreeSet<_> = of("Infos.")
        .filter_map(|info| spec(info, "clusterId"))
        .collect();
    let (Some(cluster_id), 1) = (ids.first(), ids.len()) else {
        return Err(incomplete(
            "The resources `infos` do not name exactly one cluster.",
        ));
    };
    let mut nodes = BTreeMap::new();
    for identity in of("Identities.") {
        let Some(id) = spec(identity, "nodeId") else {
            continue;
        };
        let beside = |kind| of(kind).find(|one| one["node"] == identity["node"]);
        let member = of("Members.")
            .find(|member| spec(member, "nodeId") == Some(id))
            .unwrap_or(&Value::Null);
        let address = identity["node"]
            .as_str()
            .into_iter()
            .chain(addresses(member))
            .find_map(socket);
        let address = address.ok_or_else(|| {
            incomplete("A node was asked by its name, and its IP address is not known.")
        })?;
        let lacks = |resource| {
            incomplete(&format!(
                "The resource `{resource}` of {address} is missing."
            ))
        };
        let platform = match beside("PlatformMetadatas.").and_then(|one| spec(one, "platform")) {
            Some("metal") => Platform::Metal,
            Some("container") => Platform::Container,
            Some(_) => Platform::Cloud,
            None => return Err(lacks("platformmetadata")),
        };
        let system = beside("SystemInformations.").unwrap_or(&Value::Null);
        nodes.insert(
            id,
            Node {
                name: spec(member, "hostname").map(str::to_ascii_lowercase),
                kind: match spec(member, "machineType") {
                    Some("worker") => "worker",
                    Some(_) => CONTROL_PLANE,
                    None => "",
                },
                address: address.to_string(),
                platform,
                id: id.to_owned(),
                uuid: spec(system, "uuid").map(str::to_ascii_lowercase),
                serial: spec(system, "serialnumber").map(str::to_owned),
            },
        );
    }
    let silent = of("Members.")
        .filter(|member| !nodes.contains_key(spec(member, "nodeId").unwrap_or_default()));
    let silent = silent
        .filter_map(|member| spec(member, "hostname"))
        .map(str::to_owned)
        .collect();
    let mut nodes: Vec<_> = nodes.into_values().collect();
    if nodes.is_empty() {
        return Err(incomplete("The resources `identities` are missing."));
    }
    nodes.sort_by_key(|node| (node.kind, node.name.clone()));
    // As `Talos (v1.13.6)`.
    let minors = of("Members.").filter_map(|member| {
        spec(member, "operatingSystem")?
            .split('.')
            .nth(1)?
            .parse()
            .ok()
    });
    Ok(Found {
        cluster_id: (*cluster_id).to_owned(),
        nodes,
        silent,
        oldest_minor: minors.min(),
    })
}
