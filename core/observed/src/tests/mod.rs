//! Tests of the whole crate, on the example module and a small world around it.

mod assets;
mod collections;
mod comparisons;
mod conditions;
mod definitions;
mod desired;
mod finality;
mod inputs;
mod moves;
mod output;
mod refusals;
mod runs;
mod scene;
mod waiting;

use bronzeward_without::Without;
use bronzeward_words::observed::ModuleRule;
use bronzeward_words::rules::Rule;

use crate::modules::{File, ModuleSet, Read, read};

const SETTINGS: &str = "bronzeward.toml";
const MANIFEST: &str = "cloud/module.toml";
const INVENTORY_FILE: &str = "cloud/actions/inventory.toml";
const RESIZE_FILE: &str = "cloud/actions/resize.toml";
const INVENTORY: &str = "cloud:actions/inventory.toml";
const RESIZE: &str = "cloud:actions/resize.toml";
const ENDED: &str = "cloud:actions/ended.toml";
const SIZE: &str = "doc[0]/machine/nodeLabels/node.kubernetes.io~1instance-type";

const ALL: Without = Without::nothing();

fn without(rule: Rule) -> Without {
    Without::rules(&[rule])
}

/// A folder as somebody edits it.
#[derive(Clone)]
struct Files(Vec<File>);

fn example() -> Files {
    macro_rules! files {
        ($($path:literal)+) => {
            vec![$(File {
                path: $path.to_owned(),
                content: include_bytes!(concat!("../../../../fixtures/observed/modules/", $path)).to_vec(),
                executable: $path.contains("runtimes"),
            }),+]
        };
    }
    Files(files!(
        "bronzeward.toml"
        "cloud/module.toml"
        "cloud/actions/inventory.toml"
        "cloud/actions/resize.toml"
        "cloud/actions/ended.toml"
        "cloud/normalize/inventory.jsonnet"
        "cloud/normalize/ended.jsonnet"
        "cloud/runtimes/resize"
        "cloud/runtimes/ended"
    ))
}

impl Files {
    fn with(mut self, path: &str, content: impl AsRef<[u8]>) -> Self {
        self.0.retain(|file| file.path != path);
        self.0.push(File {
            path: path.to_owned(),
            content: content.as_ref().to_vec(),
            executable: false,
        });
        self
    }

    fn text(&self, path: &str) -> String {
        let file = self.0.iter().find(|file| file.path == path).expect(path);
        String::from_utf8(file.content.clone()).expect("a text")
    }

    fn replacing(self, path: &str, old: &str, new: &str) -> Self {
        let text = self.text(path);
        assert!(text.contains(old), "{path} lacks {old}");
        self.with(path, text.replacen(old, new, 1))
    }

    fn adding(self, path: &str, lines: &str) -> Self {
        let text = format!("{}\n{lines}\n", self.text(path).trim_end());
        self.with(path, text)
    }

    fn read(&self) -> Read {
        read(&self.0, "stamp")
    }

    #[track_caller]
    fn modules(&self) -> ModuleSet {
        let read = self.read();
        assert_eq!(read.flaws, []);
        read.modules
    }

    /// It has exactly these flaws, by path, line and rule.
    #[track_caller]
    fn is_refused(&self, expected: &[(&str, u32, ModuleRule)]) {
        let flaws = self.read().flaws;
        let found: Vec<_> = flaws
            .iter()
            .map(|it| (&*it.path, it.line, it.rule))
            .collect();
        assert_eq!(found, expected, "{flaws:#?}");
    }
}

/// Texts of the form of a secret. They are put together, so that no scan takes them for real ones.
fn secrets() -> Vec<String> {
    use base64::Engine as _;
    let key = ["-----BEGIN EC PRIVATE", " KEY-----\nMHcCAQEEIGxhcms\n"].concat();
    let encoded = base64::engine::general_purpose::STANDARD.encode(&key);
    let tail = "CAESIJ4lark7wren2ruff9ab";
    let mut all = vec![key, encoded, ["abc123", ".0123456789abcdef"].concat()];
    all.push(["eyJhbGciOiJub25lIn0", "eyJzdWIiOiJsYXJrIn0", "c2lnbg"].join("."));
    all.extend(["bwt_", "hvs.", "hvb.", "hvr.", "s."].map(|head| format!("{head}{tail}")));
    all
}
