//! The help, the reference pages and the operators' pages say what the program has.

use std::fmt::Write;
use std::fs;
use std::path::{Path, PathBuf};

use bronzeward_cli::{command, reaches};
use bronzeward_client::api::routes;
use bronzeward_client::wording::PROBLEMS;
use clap::{Arg, Command};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn built() -> Command {
    let mut all = command().disable_help_subcommand(true);
    all.build();
    all
}

fn leaves(command: &Command) -> Vec<&Command> {
    let mut below: Vec<_> = command.get_subcommands().collect();
    below.sort_by_key(|one| one.get_display_order());
    match below.is_empty() {
        true => vec![command],
        false => below.into_iter().flat_map(leaves).collect(),
    }
}

fn name(leaf: &Command) -> &str {
    leaf.get_bin_name()
        .unwrap()
        .trim_start_matches("bronzectl ")
}

// covers: OPS-CLI-1 (every route has a command, and each command's help names its roles)
#[test]
fn every_route_has_a_command_whose_help_names_the_roles() {
    let all = built();
    let leaves = leaves(&all);
    for leaf in &leaves {
        assert!(
            leaf.get_after_help()
                .is_some_and(|help| help.to_string().contains("Roles: ")),
            "{}",
            name(leaf)
        );
    }
    for route in routes::all() {
        let row = reaches().find(|(_, routes)| routes.iter().any(|one| one.id == route.id));
        let (words, _) = row.unwrap_or_else(|| panic!("no command has the route {}", route.id));
        let help = leaves
            .iter()
            .find(|leaf| name(leaf) == *words)
            .expect(words)
            .get_after_help()
            .unwrap()
            .to_string();
        if let routes::Access::Roles(roles) = route.access {
            assert!(
                roles.iter().all(|role| help.contains(role.as_str())),
                "{words}: {help}"
            );
        }
    }
}

/// Holds the end of a page, from `heading` on, to `printed`.
fn compare(page: &str, heading: &str, printed: &str) {
    let path = root().join("docs/reference").join(page);
    let now = fs::read_to_string(&path).unwrap();
    let whole = format!("{}{heading}\n{printed}", now.split(heading).next().unwrap());
    match std::env::var_os("WRITE") {
        Some(_) => fs::write(path, whole).unwrap(),
        None => assert!(
            now == whole,
            "{page} is out of date: WRITE=1 ./dev test manual"
        ),
    }
}

fn arguments<'a>(all: impl Iterator<Item = &'a Arg>) -> String {
    let mut text = String::new();
    for argument in all.filter(|argument| argument.get_id() != "help") {
        let short = argument
            .get_short()
            .map(|short| format!("-{short}, "))
            .unwrap_or_default();
        write!(
            text,
            "* `{short}{argument}`: {}.",
            argument.get_help().expect("every argument is explained")
        )
        .unwrap();
        if argument.get_action().takes_values() {
            let values: Vec<_> = argument
                .get_possible_values()
                .iter()
                .map(|value| format!("`{}`", value.get_name()))
                .collect();
            text.extend((!values.is_empty()).then(|| format!(" One of {}.", values.join(", "))));
            text.extend(
                argument
                    .get_default_values()
                    .iter()
                    .map(|value| format!(" Default: `{}`.", value.display())),
            );
        }
        text.extend(
            argument
                .get_visible_aliases()
                .into_iter()
                .flatten()
                .map(|alias| format!(" Also `--{alias}`.")),
        );
        text.extend(
            argument
                .get_env()
                .map(|variable| format!(" Variable: `{}`.", variable.display())),
        );
        text.push('\n');
    }
    if text.is_empty() {
        text
    } else {
        format!("\n{text}")
    }
}

// covers-part: OPS-DOC-1 (every command, flag and problem code of bronzectl is documented)
#[test]
fn the_reference_has_every_command_flag_and_problem_code() {
    let all = built();
    let mut page = arguments(all.get_arguments());
    for leaf in leaves(&all) {
        let own = arguments(
            leaf.get_arguments()
                .filter(|argument| !argument.is_global_set()),
        );
        write!(
            page,
            "\n## {}\n\n{}. {}\n{own}",
            name(leaf),
            leaf.get_about().unwrap(),
            leaf.get_after_help().unwrap()
        )
        .unwrap();
    }
    compare("commands.md", "## Options of every command", &page);

    let rows = PROBLEMS.iter().map(|words| {
        let command = words
            .command
            .map(|command| format!(" `{command}`"))
            .unwrap_or_default();
        format!(
            "| `{}` | {} | {}{command} |\n",
            words.code, words.why, words.next
        )
    });
    compare(
        "problems.md",
        "| code | why | next |\n| --- | --- | --- |",
        &rows.collect::<String>(),
    );
}

/// Commands and flags that a page names in code, and the program does not have.
fn unknown(all: &Command, page: &str) -> Vec<String> {
    let page = page.replace("\\\n", " ");
    let code = page.split('`').skip(1).step_by(2).flat_map(str::lines);
    let lines = code.flat_map(|line| line.split('#').next().unwrap().split("bronzectl ").skip(1));
    let exists = |line: &&str| {
        let mut at = all;
        let mut value = false;
        line.split(['|', '&', ';', ')'])
            .next()
            .unwrap()
            .split_whitespace()
            .all(|word| {
                if let Some(flag) = word.strip_prefix("--") {
                    let flag = flag.split('=').next().unwrap();
                    let found = at.get_arguments().find(|one| {
                        one.get_long_and_visible_aliases()
                            .is_some_and(|all| all.contains(&flag))
                    });
                    value = found.is_some_and(|one| one.get_action().takes_values());
                    return found.is_some();
                }
                let verb = word.starts_with(char::is_lowercase)
                    && word.chars().all(|c| c.is_lowercase() || c == '-');
                std::mem::take(&mut value)
                    || !verb
                    || !at.has_subcommands()
                    || at.find_subcommand(word).map(|below| at = below).is_some()
            })
    };
    lines
        .filter(|line| !exists(line))
        .map(str::to_owned)
        .collect()
}

// covers-part: OPS-DOC-1 (every command and flag of bronzectl that a page names exists)
#[test]
fn the_pages_name_no_command_or_flag_that_does_not_exist() {
    let all = built();
    assert_eq!(
        unknown(
            &all,
            "`bronzectl machine thaw a`\n```\nbronzectl status --check && bronzectl status --all\n```"
        ),
        ["machine thaw a", "status --all"]
    );
    let folders = ["", "docs", "docs/how", "docs/operator", "docs/reference"];
    let files = folders
        .iter()
        .flat_map(|folder| fs::read_dir(root().join(folder)).unwrap());
    for page in files
        .map(|file| file.unwrap().path())
        .filter(|path| path.extension() == Some("md".as_ref()))
    {
        assert_eq!(
            unknown(&all, &fs::read_to_string(&page).unwrap()),
            [""; 0],
            "{}",
            page.display()
        );
    }
}

#[test]
fn each_command_has_a_manual_page() {
    let folder = tempfile::tempdir().unwrap();
    let mut man = std::process::Command::new(env!("CARGO_BIN_EXE_bronzectl"));
    assert!(
        man.arg("man")
            .arg(folder.path())
            .status()
            .unwrap()
            .success()
    );
    for leaf in leaves(&built()) {
        let page = folder
            .path()
            .join(format!("bronzectl-{}.1", name(leaf).replace(' ', "-")));
        assert!(fs::read_to_string(page).unwrap().contains("Roles: "));
    }
}
