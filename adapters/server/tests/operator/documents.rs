//! The documents against what exists: keys, commands, metrics and problem codes.
//!
//! The commands of `bronzectl` are held to them in its own crate, and the reference of metrics by the
//! test that moves each metric.

use std::collections::BTreeSet;

use bronzeward_client::wording::PROBLEMS;
use bronzeward_core::problem::ProblemCode;
use bronzeward_server::commands::Cli;
use bronzeward_server::config::Config;
use clap::CommandFactory as _;
use serde_json::json;

use crate::{read, rows};

type Names = BTreeSet<String>;

/// The keys below a place, which the reader lists when it meets an unknown one there.
fn keys(place: &[&str]) -> Names {
    let known = [json!({"?": 0}), json!([{"?": 0}])].map(|unknown| {
        let tree = place
            .iter()
            .rfold(unknown, |inner, key| json!({*key: inner}));
        let refusal = serde_json::from_value::<Config>(tree)
            .unwrap_err()
            .to_string();
        refusal.strip_prefix("unknown field `?`").map(str::to_owned)
    });
    let Some(known) = known.into_iter().flatten().next() else {
        return Names::from([place.join(".")]);
    };
    quoted(&known)
        .flat_map(|key| keys(&[place, &[key]].concat()))
        .collect()
}

fn quoted(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

/// `a.{b,c}` is two keys.
fn spelled_out(row: &str) -> Vec<String> {
    let (block, keys) = row.split_once('{').unwrap_or((row, ""));
    keys.trim_end_matches('}')
        .split(',')
        .map(|key| format!("{block}{key}"))
        .collect()
}

fn is_command(line: &str) -> bool {
    let mut program = Cli::command();
    program.build();
    let mut command = &program;
    for word in line
        .split_whitespace()
        .take_while(|word| !["|", "&&", "#", "…"].contains(word))
    {
        if let Some(flag) = word.strip_prefix("--") {
            if !command
                .get_arguments()
                .any(|one| one.get_long() == flag.split('=').next())
            {
                return false;
            }
        } else if command.has_subcommands() {
            let Some(inner) = command.find_subcommand(word) else {
                return false;
            };
            command = inner;
        }
    }
    true
}

/// What a text names although it does not exist.
fn made_up(text: &str, keys: &Names, metrics: &Names) -> Vec<String> {
    let text = text.replace("\\\n", "");
    let in_block = |block: &str| keys.iter().any(|key| key.starts_with(&format!("{block}.")));
    let mut wrong = Vec::new();
    for code in quoted(&text)
        .flat_map(str::lines)
        .map(|line| line.trim_start_matches([' ', '$']))
    {
        let key = code.split(':').next().unwrap();
        let spelled = key
            .chars()
            .all(|sign| sign.is_ascii_alphabetic() || sign == '.');
        let file = [".rs", ".md", ".js", ".mjs", ".proto"]
            .iter()
            .any(|end| key.ends_with(end));
        let of_ours = spelled && !file && key.split_once('.').is_some_and(|(top, _)| in_block(top));
        let no_key = of_ours && !keys.contains(key) && !in_block(key);
        if no_key || !code.strip_prefix("bronzeward ").is_none_or(is_command) {
            wrong.push(code.to_owned());
        }
    }
    let behind = |prefix: &'static str, joint: char| {
        let ends = move |sign: char| !sign.is_ascii_lowercase() && sign != joint;
        let names = text
            .split(prefix)
            .skip(1)
            .filter_map(move |rest| rest.split(ends).next());
        names.filter(|name| !name.is_empty()).map(str::to_owned)
    };
    wrong.extend(
        behind("bronzeward_", '_')
            .filter(|name| !metrics.contains(name.trim_end_matches("_bucket"))),
    );
    let codes = behind(":problem:", '-').chain(behind("  code  ", '-'));
    wrong.extend(codes.filter(|code| ProblemCode::parse(code).is_none()));
    wrong
}

// covers: OPS-DOC-1 (each command, flag, key, metric and code in the documents exists, and each that exists is documented)
#[test]
fn the_documents_name_every_key_and_code_and_nothing_that_does_not_exist() {
    let (keys, metrics) = (keys(&[]), rows("docs/reference/metrics.md"));
    let listed = rows("docs/reference/configuration.md");
    let listed: Names = listed.iter().flat_map(|row| spelled_out(row)).collect();
    assert_eq!(&keys ^ &listed, Names::new());

    let mut files = [
        "README.md",
        "docs/API.md",
        "packaging/alerts.yaml",
        "packaging/dashboard.json",
    ]
    .map(str::to_owned)
    .to_vec();
    for folder in ["docs/operator", "docs/reference", "docs/how"] {
        let pages = bronzeward_harness::tool::checkout()
            .join(folder)
            .read_dir()
            .unwrap();
        files.extend(pages.map(|page| format!("{folder}/{}", page.unwrap().file_name().display())));
    }
    let found = files
        .iter()
        .map(|file| (file, made_up(&read(file), &keys, &metrics)));
    assert_eq!(
        Vec::from_iter(found.filter(|(_, wrong)| !wrong.is_empty())),
        []
    );
    let planted =
        "`web.colour` `bronzeward heal` `bronzeward serve --fast` bronzeward_joy :problem:none";
    assert_eq!(made_up(planted, &keys, &metrics).len(), 5);

    let problems = read("docs/reference/problems.md");
    assert!(
        ProblemCode::ALL
            .iter()
            .all(|code| problems.contains(code.as_str()))
    );
}

#[test]
fn the_clients_have_words_for_exactly_the_codes_that_a_server_answers() {
    let worded: BTreeSet<_> = PROBLEMS.iter().map(|words| words.code).collect();
    assert_eq!(
        worded,
        ProblemCode::ALL.iter().map(|code| code.as_str()).collect()
    );
}
