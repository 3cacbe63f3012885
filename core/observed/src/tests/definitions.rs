//! What an accepted folder defines.

use bronzeward_words::canonical::Digest;
use bronzeward_words::observed::{Mode, ValueKind};
use serde_json::json;

use super::*;
use crate::modules::{Compare, Finality};

const LEAST: &str = r#"origin_resource = "cluster"
[observe]
from = "dns:actions/zones/all.toml"
match.property = "name"
compare = [{ property = "endpoint" }]
"#;

const PARAMS: &str = r#"[params]
zone = { default = "a", allowed_values = ["a", "b"] }
ratio = { type = "float", default = 2 }
port = { type = "integer", required = true }
strict = { type = "boolean", default = true, description = "whether it is" }
unset = {}"#;

fn with_params() -> Files {
    let files = example().adding(MANIFEST, PARAMS);
    files.adding(SETTINGS, "params.cloud = { zone = \"b\", port = 0x1_bb }")
}

// covers-part: OBS-DEF-1 (the example module is read as it is written)
#[test]
fn the_example_is_accepted_and_says_what_is_written() {
    let read = example().read();
    assert_eq!((&read.flaws, &read.outline.unused), (&vec![], &vec![]));
    assert_eq!(read.outline.producers, [ENDED, INVENTORY]);
    assert_eq!(read.outline.subscribers, [RESIZE]);
    assert_eq!((read.outline.files.len(), read.normalisers.len()), (9, 2));
    let asked = read.identities.iter();
    let asked: Vec<_> = asked
        .map(|(name, flaw)| (&**name, &*flaw.path, flaw.line))
        .collect();
    assert_eq!(asked, [("resizer", SETTINGS, 1), ("witness", SETTINGS, 2)]);
    let modules = read.modules;
    assert_eq!(
        json!([modules.runners, modules.readers]),
        json!([["resizer"], ["witness"]])
    );
    let inventory = &modules.producers[INVENTORY];
    assert_eq!(
        inventory.recipe.types["server"]["cores"],
        ValueKind::Integer
    );
    assert_eq!((&*inventory.recipe.scope, &inventory.work), ("prod", &None));
    assert_eq!(
        json!(modules.producers[ENDED].collections),
        json!(["server_end"])
    );
    let resize = &modules.subscribers[RESIZE];
    assert_eq!((resize.max_age, &*resize.compare[0].property), (180, SIZE));
    let trigger = resize.trigger.as_ref().unwrap();
    let finality = Finality {
        producer: ENDED.into(),
        collection: "server_end".into(),
        settle_timeout: 60,
        timeout: 1800,
        max_age: 60,
    };
    assert_eq!(
        (trigger.mode, &trigger.finality),
        (Mode::Approval, &finality)
    );
    let sha256 = Digest::of(example().text("cloud/runtimes/resize").as_bytes()).hex();
    let work = json!({
        "commands": [["./resize"]], "files": {"resize": {"sha256": sha256, "executable": true}},
        "env": {"CLOUD_TOKEN": "${secrets.cloud.token}"},
        "engine": null, "flake": null, "params": {}, "input": {},
    });
    assert_eq!(json!(trigger.work), work);
}

// covers-part: OBS-DEF-1 (every default of a module holds)
#[test]
fn what_is_left_out_has_its_default() {
    let producer = "[observe]\nnormalize = \"./all.jsonnet\"\ntypes.record.ttl = \"integer\"";
    let modules = Files(Vec::new())
        .with(
            "module.toml",
            "module.name = \"dns\"\nparams.zone.default = \"a\"",
        )
        .with("actions/zones/all.toml", producer)
        .with("actions/least.toml", LEAST)
        .with("all.jsonnet", "{}")
        .modules();
    assert!(modules.runners.is_empty() && modules.readers.is_empty());
    let all = &modules.producers["dns:actions/zones/all.toml"];
    assert_eq!(all.recipe.scope, "dns:actions/zones/all.toml");
    assert_eq!(
        json!([all.recipe.params, all.recipe.lookups]),
        json!([{"zone": "a"}, {}])
    );
    assert_eq!((&all.senders, &all.work), (&None, &None));
    let least = &modules.subscribers["dns:actions/least.toml"];
    assert_eq!(
        (&*least.collection, &*least.match_observed),
        ("record", "key")
    );
    assert_eq!(
        (least.max_age, &least.trigger, least.match_on.len()),
        (60, &None, 0)
    );
    let [id, property, observed_property] = ["endpoint"; 3].map(str::to_owned);
    assert_eq!(
        least.compare,
        [Compare {
            id,
            property,
            observed_property
        }]
    );
}

#[test]
fn a_parameter_has_the_installations_value_or_its_default_and_a_normaliser_gets_those_it_lists() {
    let listed = "params = [\"port\", \"unset\"]\nscope =";
    let modules = with_params()
        .replacing(INVENTORY_FILE, "scope =", listed)
        .modules();
    let all = json!({"zone": "b", "ratio": 2.0, "port": 443, "strict": true});
    assert_eq!(json!(modules.producers[ENDED].recipe.params), all);
    assert_eq!(
        json!(modules.producers[INVENTORY].recipe.params),
        json!({"port": 443})
    );
    let trigger = modules.subscribers[RESIZE].trigger.as_ref().unwrap();
    assert_eq!(json!(trigger.work.params), all);
}

#[test]
fn an_action_runs_with_files_of_runtimes_or_else_of_the_module() {
    let runtime =
        "files = [\"./resize\", \"lib/\", \"flake.nix\"]\nengine = \"nix\"\nflake = \".#ops\"";
    let modules = example()
        .replacing(RESIZE_FILE, "files = [\"resize\"]", runtime)
        .replacing(RESIZE_FILE, "[trigger]", "[trigger]\nmode = \"auto\"")
        .replacing(RESIZE_FILE, "name =", "auto_execute = true\nname =")
        .adding(
            RESIZE_FILE,
            "[input]\nwait.default = 5\nasked.type = \"string\"",
        )
        .with("cloud/runtimes/lib/a/b.sh", [0xff, 0])
        .with("cloud/runtimes/library", "")
        .with("cloud/lib/other.sh", "")
        .with("cloud/flake.nix", "")
        .modules();
    let trigger = modules.subscribers[RESIZE].trigger.clone().unwrap();
    let work = trigger.work;
    assert_eq!(
        Vec::from_iter(work.files.keys()),
        ["flake.nix", "lib/a/b.sh", "resize"]
    );
    assert_eq!(
        json!([work.engine, work.flake, work.input]),
        json!(["nix", ".#ops", {"wait": 5}])
    );
    assert_eq!(trigger.mode, Mode::Auto);
}

#[test]
fn a_module_subscribes_to_one_that_it_depends_on_and_senders_are_of_one_producer() {
    let subscriber = LEAST.replace("dns:actions/zones/all.toml", INVENTORY);
    let files = example()
        .adding(SETTINGS, &format!("senders.\"{INVENTORY}\" = [\"cron\"]"))
        .with("teams/net/module.toml", "module.name = \"Our net\"")
        .with("teams/net/actions/a.toml", subscriber);
    files.is_refused(&[("teams/net/actions/a.toml", 3, ModuleRule::Reference)]);
    let files = files.adding(
        "teams/net/module.toml",
        "dependencies.cloud.version = \"1\"",
    );
    let modules = files.modules();
    assert_eq!(
        modules.subscribers["Our net:actions/a.toml"].collection,
        "server"
    );
    let senders = [INVENTORY, ENDED].map(|name| &modules.producers[name].senders);
    assert_eq!(json!(senders), json!([["cron"], null]));
    assert!(
        files
            .read()
            .identities
            .iter()
            .any(|(name, _)| name == "cron")
    );
}

// covers: OBS-DEF-4 (graph rules, outputs, generators and plain actions are kept and listed as unused)
#[test]
fn parts_of_another_tool_are_accepted_and_listed_as_unused() {
    let more = "description = \"ours\"\n[generators.regions]\ncommand = [\"./fetch\"]";
    let files = example()
        .adding(MANIFEST, more)
        .with("README.md", "# Ours")
        .with(
            "cloud/actions/plain.toml",
            "exec = \"anything\"\nmount = \"out\"",
        )
        .with("cloud/models/server.toml", "{% not even TOML %}")
        .with("cloud/output/report.toml", "origin_resource = \"server\"");
    let unused = [
        "README.md",
        "cloud/actions/plain.toml",
        "cloud/models/server.toml",
        "cloud/module.toml#generators",
        "cloud/output/report.toml",
    ];
    let outline = files.read().outline;
    assert_eq!(
        (outline.unused, outline.files.len()),
        (unused.map(String::from).to_vec(), 13)
    );
    assert_eq!(files.modules(), example().modules());
}

#[test]
fn files_with_a_byte_order_mark_and_carriage_returns_say_the_same() {
    let mut files = example();
    for path in [SETTINGS, MANIFEST, INVENTORY_FILE, RESIZE_FILE] {
        let saved = format!("\u{feff}{}", files.text(path).replace('\n', "\r\n"));
        files = files.with(path, saved);
    }
    assert_eq!(files.modules(), example().modules());
    let wrong = files.replacing(RESIZE_FILE, "\"3m\"", "\"3\u{b5}\"");
    wrong.is_refused(&[(RESIZE_FILE, 8, ModuleRule::Type)]);
}

fn with_lookup(json: &str) -> Files {
    let lookup = "lookups.sizes = \"sizes.json\"\nscope =";
    let files = with_params().replacing(INVENTORY_FILE, "scope =", lookup);
    files.with("cloud/sizes.json", json)
}

#[test]
fn a_recipes_hash_changes_with_each_of_its_parts_and_with_nothing_else() {
    let hash = |files: Files| files.modules().producers[INVENTORY].recipe_hash.clone();
    let files = || with_lookup(r#"{"a": {"x": 1, "y": 2}, "b": 2}"#);
    let first = hash(files());
    for same in [
        with_lookup("\u{feff}{\"b\":2,\r\n\"a\":{\"y\":2,\"x\":1}}"),
        files().replacing(INVENTORY_FILE, "name =", "exec = [[\"a\"]] # why\nname ="),
        files().replacing(RESIZE_FILE, "\"server\"", "\"volume\""),
        files().replacing(MANIFEST, "1.0.0", "2.0.0"),
        files().adding(SETTINGS, &format!("senders.\"{INVENTORY}\" = []")),
    ] {
        assert_eq!(hash(same), first);
    }
    for other in [
        with_lookup(r#"{"a": {"x": 1, "y": 3}, "b": 2}"#),
        files().adding("cloud/normalize/inventory.jsonnet", "+ {}"),
        files().replacing(SETTINGS, "0x1_bb", "80"),
        files().replacing(INVENTORY_FILE, "\"integer\"", "\"float\""),
        files().replacing(INVENTORY_FILE, "\"prod\"", "\"test\""),
    ] {
        assert_ne!(hash(other), first);
    }
    let stamped = read(&files().0, "another").modules;
    assert_ne!(stamped.producers[INVENTORY].recipe_hash, first);
}

#[test]
fn modules_are_read_back_from_their_stored_form_with_every_number_as_it_was() {
    let or =
        "{ or = [{ property = \"a\", greater = 1.0 }, [{ property = \"b\", regexp = \"x\" }]] }, {";
    let modules = with_lookup("[1, 1.0, 0.1, 2.2250738585072014e-308, 1.0715660391465826e-75]")
        .replacing(
            RESIZE_FILE,
            "{ property = \"cluster\"",
            &format!("{or} property = \"c\""),
        )
        .adding(
            MANIFEST,
            "[assets.\"lb.csv\".columns]\nweight.type = \"float\"",
        )
        .with("cloud/assets/lb.csv", "name,weight\na,2")
        .modules();
    let stored = serde_json::to_string(&modules).unwrap();
    let back: ModuleSet = serde_json::from_str(&stored).unwrap();
    assert!(back.assets["lb"][0]["weight"].is_f64());
    assert_eq!(back, modules);
}
