//! The world's modules, as the folder that somebody brings in.

use bronzeward_observed::modules::File;
use bronzeward_words::observed::Mode;

use super::{COLLECTOR, READER, RUNNERS};
use crate::ports::cloud::{ENDED, INVENTORY};

/// Puts a machine's server back on its platform.
pub const PLACE: &str = "cloud:actions/place.toml";
/// Gives a load balancer its size.
pub const RESIZE: &str = "cloud:actions/resize.toml";
/// Gives it another one.
pub const RIVAL: &str = "cloud:actions/rival.toml";

/// Seconds from a run's start to the first reading of its end.
pub const SETTLE: i64 = 3;

/// What one revision of the modules may have otherwise than another.
#[derive(Clone, Copy, Debug)]
pub struct Edition {
    /// Of every trigger.
    pub mode: Mode,
    pub rival: bool,
    /// Of the first load balancer.
    pub size: i64,
    /// The members of the payloads that the two normalisers read.
    pub servers: &'static str,
    pub ends: &'static str,
    /// A size must be an integer.
    pub typed: bool,
    /// Only the collector may post lists.
    pub senders: bool,
    /// A runner is among the readers too.
    pub runner_reads: bool,
}

impl Default for Edition {
    fn default() -> Self {
        Self {
            mode: Mode::Approval,
            rival: false,
            size: 2,
            servers: "servers",
            ends: "ends",
            typed: true,
            senders: true,
            runner_reads: false,
        }
    }
}

fn text(when: bool, text: String) -> String {
    if when { text } else { String::new() }
}

impl Edition {
    pub fn drawn(rng: &mut fastrand::Rng) -> Self {
        let mut one_in = |times| rng.u32(0..times) == 0;
        Self {
            mode: if one_in(2) {
                Mode::Auto
            } else {
                Mode::Approval
            },
            rival: one_in(4),
            size: if one_in(4) { 3 } else { 2 },
            servers: if one_in(8) { "halves" } else { "servers" },
            ends: if one_in(2) { "again" } else { "ends" },
            typed: one_in(2),
            senders: one_in(2),
            runner_reads: one_in(2),
        }
    }

    fn subscriber(&self, of: &str, matched: [&str; 2], compared: [&str; 2]) -> String {
        let ([by, row], [desired, observed], mode) = (matched, compared, self.mode);
        format!(
            r#"origin_resource = "{of}"
exec = [["true"]]
[observe]
from = "{INVENTORY}"
collection = "server"
max_age = 12
match = {{ property = "{by}", observed_property = "{row}" }}
compare = [{{ property = "{desired}", observed_property = "{observed}" }}]
[trigger]
on = "difference"
mode = "{mode}"
[execution_finality]
producer = "{ENDED}"
collection = "server_end"
settle_timeout = {SETTLE}
timeout = 14
max_age = 5
"#
        )
    }

    pub fn files(&self) -> Vec<File> {
        let runners = RUNNERS.map(|runner| runner.name);
        let readers = &[READER.name, runners[0]][..=usize::from(self.runner_reads)];
        let senders = format!("senders.\"{INVENTORY}\" = [\"{}\"]\n", COLLECTOR.name);
        let senders = text(self.senders, senders);
        let own = format!("runners = {runners:?}\nreaders = {readers:?}\n{senders}");
        let module = r#"module.name = "cloud"
[assets."balancer.csv"]
columns = { size.type = "integer", spare.type = "integer" }
"#;
        let assets = format!("name,size,spare\nedge-1,{},4\nedge-2,2,2\n", self.size);
        let normaliser = |collection, member| format!(r#"{{"{collection}": "{member}"}}"#);
        let types = text(self.typed, "types.server.size = \"integer\"\n".to_owned());
        let producer = |file| format!("[observe]\nnormalize = \"{file}\"\nscope = \"world\"\n");
        let place = self.subscriber("machine", ["smbios_uuid", "key"], ["platform"; 2]);
        let balancer = |desired| self.subscriber("balancer", ["name"; 2], [desired, "size"]);
        let files = [
            ("bronzeward.toml", own),
            ("cloud/module.toml", module.to_owned()),
            ("cloud/assets/balancer.csv", assets),
            ("cloud/list.jsonnet", normaliser("server", self.servers)),
            ("cloud/end.jsonnet", normaliser("server_end", self.ends)),
            (
                "cloud/actions/inventory.toml",
                producer("list.jsonnet") + &types,
            ),
            ("cloud/actions/ended.toml", producer("end.jsonnet")),
            ("cloud/actions/place.toml", place),
            ("cloud/actions/resize.toml", balancer("size")),
            (
                "cloud/actions/rival.toml",
                text(self.rival, balancer("spare")),
            ),
        ];
        let file = |(path, text): (&str, String)| File {
            path: path.to_owned(),
            content: text.into_bytes(),
            executable: false,
        };
        let there = files.into_iter().filter(|(_, text)| !text.is_empty());
        there.map(file).collect()
    }
}
