//! Folders that are refused, each with path, line and rule.

use bronzeward_words::observed::ModuleRule::*;

use super::*;
use crate::limits::{MODULES_BYTES, RECIPE_BYTES};

/// What is replaced in a file of the example, by what, and the one flaw that this is.
type Case = (&'static str, &'static str, u32, ModuleRule);

#[rustfmt::skip]
const OF_SUBSCRIBER: &[Case] = &[
    ("exec =", "exce = 1\nexec =", 4, UnknownKey),
    ("max_age = \"3m\"", "maxage = \"3m\"", 8, UnknownKey),
    ("\"key\" }", "\"key\", by = 1 }", 9, UnknownKey),
    ("id = \"size\"", "ident = \"size\"", 11, UnknownKey),
    ("[trigger]", "[trigger]\nwhen = 1", 15, UnknownKey),
    ("[runtime]", "[runtime]\nimage = 1", 17, UnknownKey),
    ("timeout = \"30m\"", "timeout = \"30m\"\nretries = 1", 25, UnknownKey),
    ("[observe]", "[observe]\nnormalize = \"normalize/ended.jsonnet\"", 5, Role),
    ("from = \"cloud:actions/inventory.toml\"", "", 5, Role),
    ("[observe]", "[observe]\nscope = \"prod\"", 6, Role),
    ("[observe]", "[observe]\ntypes.server.size = \"string\"", 6, Role),
    ("actions/inventory.toml", "actions/absent.toml", 6, Reference),
    ("actions/inventory.toml", "actions/resize.toml", 6, Reference),
    ("actions/ended.toml", "actions/resize.toml", 21, Reference),
    ("[\"resize\"]", "[\"resize\",\n\"absent\"]", 18, Reference),
    ("\"machine\"", "\"volume\"", 2, Type),
    ("\"3m\"", "0", 8, Type),
    ("\"3m\"", "1.5", 8, Type),
    ("\"3m\"", "\"3 days\"", 8, Type),
    ("\"3m\"", "\"9999999999999999h\"", 8, Type),
    ("[[\"./resize\"]]", "[\"./resize\"]", 4, Type),
    ("[[\"./resize\"]]", "[[\"./resize\", \"\\u0000\"]]", 4, Type),
    ("\"difference\"", "\"start\"", 15, Type),
    ("[trigger]", "[trigger]\nmode = \"observe\"", 15, Type),
    ("origin_resource = \"machine\"", "", 1, Match),
    ("value = \"prod\"", "like = \"prod\"", 3, Match),
    (", value = \"prod\"", "", 3, Match),
    ("value = \"prod\"", "value = \"a\", not = \"b\"", 3, Match),
    ("value = \"prod\"", "regexp = \"(\"", 3, Match),
    ("value = \"prod\"", "exists = \"yes\"", 3, Match),
    ("value = \"prod\"", "greater = true", 3, Match),
    ("property = \"cluster\", value = \"prod\"", "or = []", 3, Match),
    ("\"cluster\"", "\"machine.doc[0]machine\"", 3, Match),
    ("property = \"smbios_uuid\", ", "", 9, Match),
    ("\"smbios_uuid\"", "\"doc[01]/a\"", 9, Match),
    ("io~1instance", "io~instance", 12, Comparison),
    ("io~1instance", "io|yaml/instance", 12, Comparison),
    ("id = \"size\"", "operator = \"greater\"", 11, Comparison),
    ("[trigger]", "[[observe.compare]]\nproperty = \"size\"\n[trigger]", 15, Comparison),
    ("exec = [[\"./resize\"]]", "", 14, Finality),
    ("[[\"./resize\"]]", "[]", 14, Finality),
    ("max_age = \"60s\"", "", 20, Finality),
    ("collection = \"server_end\"", "", 20, Finality),
    ("\"30m\"", "\"1m\"", 24, Finality),
    ("[runtime]", "[runtime]\nengine = \"docker\"", 17, Engine),
    ("[runtime]", "[runtime]\nmount = \"out\"", 17, Engine),
    ("exec =", "mount = [\"out\"]\nexec =", 4, Engine),
    ("[\"resize\"]", "[\"../bronzeward.toml\"]", 17, Path),
    ("[\"resize\"]", "[\"/bin/sh\"]", 17, Path),
    ("[env]", "[env]\nPASSWORD = \"lark\"", 19, Secret),
    ("[env]", "[env", 18, Syntax),
    ("[env]", "[env]\nA = \"1\"\nA = \"2\"", 20, Syntax),
];

#[rustfmt::skip]
const OF_PRODUCER: &[Case] = &[
    ("scope =", "max_age = 5\nscope =", 4, Role),
    ("name =", "trigger.on = \"difference\"\nname =", 1, Role),
    ("normalize/inventory", "normalize/absent", 3, Reference),
    ("scope =", "lookups.a = \"absent.json\"\nscope =", 4, Reference),
    ("scope =", "params = [\"absent\"]\nscope =", 4, Reference),
    ("\"integer\"", "\"number\"", 6, Type),
    ("\"integer\"", "\"withheld\"", 6, Type),
    ("\"prod\"", "\" \"", 4, Type),
    ("types.server", "types.\"a\\u0000\"", 5, Type),
    ("normalize/inventory", "../cloud/normalize/inventory", 3, Path),
    ("[observe]", "[observe", 2, Syntax),
];

#[rustfmt::skip]
const OF_MANIFEST: &[Case] = &[
    ("[module]", "dependencies.absent = {}\n[module]", 1, Reference),
    ("[module]", "assets.\"absent.csv\" = {}\n[module]", 1, Reference),
    ("[module]", "params.a.required = true\n[module]", 1, Reference),
    ("[module]", "params.a.type = \"list\"\n[module]", 1, Type),
    ("[module]", "params.a.type = \"integer\"\nparams.a.default = \"4\"\n[module]", 2, Type),
    ("[module]", "params.a.allowed_values = [\"a\"]\nparams.a.default = \"b\"\n[module]", 2, Type),
    ("[module]", "params.user-data.default = \"lark\"\n[module]", 1, Secret),
    ("\"cloud\"", "\"our:cloud\"", 2, Syntax),
    ("name = \"cloud\"", "", 1, Syntax),
];

#[rustfmt::skip]
const OF_SETTINGS: &[Case] = &[
    ("readers", "reader", 2, UnknownKey),
    ("readers =", "params.absent.a = 1\nreaders =", 2, Reference),
    ("readers =", "params.cloud.absent = 1\nreaders =", 2, Reference),
    ("readers =", "senders.\"cloud:actions/resize.toml\" = []\nreaders =", 2, Reference),
    ("[\"witness\"]", "\"witness\"", 2, Type),
];

// covers: OBS-DEF-2 (each rule refuses the whole folder with path and line, all failures at once, and the running revision stays)
#[test]
fn each_mistake_is_one_flaw_at_its_line() {
    let all = [
        (RESIZE_FILE, OF_SUBSCRIBER),
        (INVENTORY_FILE, OF_PRODUCER),
        (MANIFEST, OF_MANIFEST),
        (SETTINGS, OF_SETTINGS),
    ];
    let mut wrong = Vec::new();
    for (path, cases) in all {
        for &(old, new, line, rule) in cases {
            let flaws = example().replacing(path, old, new).read().flaws;
            let found = flaws.iter().map(|it| (&*it.path, it.line, it.rule));
            if !found.eq([(path, line, rule)]) {
                wrong.push((old, new, flaws));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

// covers: OBS-DEF-2 (each rule refuses the whole folder with path and line, all failures at once, and the running revision stays)
#[test]
fn all_flaws_are_told_at_once_and_none_repeats_a_value() {
    let files = example()
        .replacing(SETTINGS, "[\"witness\"]", "lark")
        .replacing(INVENTORY_FILE, "\"integer\"", "\"lark\"")
        .replacing(RESIZE_FILE, "value = \"prod\"", "regexp = \"lark(\"")
        .replacing(RESIZE_FILE, "inventory.toml", "lark.toml")
        .replacing(RESIZE_FILE, "\"3m\"", "\"lark\"")
        .replacing(RESIZE_FILE, "\"30m\"", "60")
        .adding(RESIZE_FILE, &format!("\"{}\" = 1", secrets()[4]));
    files.is_refused(&[
        (SETTINGS, 2, Syntax),
        (INVENTORY_FILE, 6, Type),
        (RESIZE_FILE, 3, Match),
        (RESIZE_FILE, 6, Reference),
        (RESIZE_FILE, 8, Type),
        (RESIZE_FILE, 24, Finality),
        (RESIZE_FILE, 26, UnknownKey),
        (RESIZE_FILE, 26, Secret),
    ]);
    assert!(!format!("{:?}", files.read().flaws).contains("lark"));
}

#[test]
fn a_subscriber_needs_a_comparison_a_collection_and_for_its_trigger_a_finality() {
    let text = example().text(RESIZE_FILE);
    let up_to = |end| example().with(RESIZE_FILE, text.split(end).next().unwrap());
    up_to("[execution_finality]").is_refused(&[(RESIZE_FILE, 14, Finality)]);
    up_to("[[observe.compare]]").is_refused(&[(RESIZE_FILE, 5, Comparison)]);
    let empty = up_to("[[observe.compare]]").adding(RESIZE_FILE, "compare = []");
    empty.is_refused(&[(RESIZE_FILE, 10, Comparison)]);
    assert_eq!(
        up_to("[trigger]").modules().subscribers[RESIZE].trigger,
        None
    );
    let listing = |all| {
        example().replacing(
            INVENTORY_FILE,
            "scope =",
            &format!("collections = {all}\nscope ="),
        )
    };
    listing("[\"volume\"]").is_refused(&[(RESIZE_FILE, 7, Reference)]);
    let two = listing("[\"server\", \"volume\"]");
    assert_eq!(two.modules().producers[INVENTORY].collections.len(), 2);
    let unnamed = two.replacing(RESIZE_FILE, "collection = \"server\"", "");
    unnamed.is_refused(&[(RESIZE_FILE, 5, Reference)]);
}

#[test]
fn a_path_leads_into_the_folder_and_names_one_file() {
    for path in [
        "",
        "/etc/a",
        "../a",
        "cloud/../../a",
        "cloud//a",
        "./a",
        "a/",
        "cloud\\a",
    ] {
        example().with(path, "").is_refused(&[(path, 1, Path)]);
    }
    example().with("a\0b", "").is_refused(&[("a?b", 1, Path)]);
    for path in ["cloud/actions", "dns/actions/a.toml"] {
        example().with(path, "").is_refused(&[(path, 1, Path)]);
    }
    let mut twice = example();
    twice.0.push(twice.0[0].clone());
    twice.is_refused(&[(SETTINGS, 1, Path)]);
    let namesake = example().with("other/module.toml", "module.name = \"cloud\"");
    namesake.is_refused(&[("other/module.toml", 1, Reference)]);
    let own = example().with("cloud/runtimes/run.json", "");
    let own = own.replacing(RESIZE_FILE, "[\"resize\"]", "[\".\"]");
    own.is_refused(&[(RESIZE_FILE, 17, Path)]);
}

#[test]
fn a_folder_and_a_recipe_of_the_greatest_size_are_taken_and_a_byte_more_is_not() {
    let used: usize = example().0.iter().map(|file| file.content.len()).sum();
    let filled = |more| example().with("cloud/big", "\0".repeat(MODULES_BYTES - used + more));
    filled(0).is_refused(&[]);
    filled(1).is_refused(&[("cloud/big", 1, Size)]);
    let path = "cloud/normalize/inventory.jsonnet";
    // No parameters and no lookups are `{}` each.
    let long = |more| example().with(path, " ".repeat(RECIPE_BYTES - 4 + more));
    long(0).is_refused(&[]);
    long(1).is_refused(&[(INVENTORY_FILE, 3, Size)]);
    let binary = example().with(path, b"{\n\xff}");
    binary.is_refused(&[(path, 2, Normaliser)]);
}

#[test]
fn a_lookup_is_json_that_the_evaluator_keeps_as_it_is() {
    let path = "cloud/a.json";
    let named = example().replacing(INVENTORY_FILE, "scope =", "lookups.a = \"a.json\"\nscope =");
    let lookup = |json| named.clone().with(path, json);
    lookup("{\n\"a\": }").is_refused(&[(path, 2, Syntax)]);
    lookup("[9007199254740992]").is_refused(&[(path, 1, Size)]);
    lookup("{\"a\": {\n\"Password\": \"lark\"}}").is_refused(&[(path, 2, Secret)]);
    let param = "[params.id]\ntype = \"integer\"\ndefault = 9007199254740992";
    let ended = "cloud/actions/ended.toml";
    let both = [(ended, 4, Size), (INVENTORY_FILE, 3, Size)];
    example().adding(MANIFEST, param).is_refused(&both);
}

#[test]
fn a_secret_in_any_file_is_found_at_its_line_and_a_members_name_is_none() {
    let path = "cloud/notes";
    for secret in secrets() {
        let files = example().with(path, format!("one\ntwo\nexport A={secret}\nfour"));
        files.is_refused(&[(path, 3, Secret)]);
    }
    let encoded = &secrets()[1];
    let wrapped = format!("one two\n\n{}\n{}", &encoded[..24], &encoded[24..]);
    example()
        .with(path, wrapped)
        .is_refused(&[(path, 3, Secret)]);
    example()
        .with(path, "{ zone: server.availabilityzone }")
        .is_refused(&[]);
}

#[test]
fn what_is_nested_deeper_than_it_could_be_read_back_is_refused() {
    let deep = format!("value = {}{}", "[".repeat(70), "]".repeat(70));
    let files = example().replacing(RESIZE_FILE, "value = \"prod\"", &deep);
    files.is_refused(&[(RESIZE_FILE, 3, Match)]);
}
