//! What is printed from the server's commands: their reference, manual pages and completions.

use bronzeward_harness::process::run;
use bronzeward_server::commands::Cli;
use clap::{Arg, Command, CommandFactory as _};

use crate::{bronzeward, read};

const PAGE: &str = "docs/reference/server.md";

const OPENING: &str = "# The server's commands

All but `runner` need the server's host or its database. Everything else is done with [`bronzectl`](commands.md).
A command exits with 0, with 1 if it or one of its checks fails, and with 2 on wrong usage.
This page is printed from their help.
";

fn row(argument: &Arg) -> String {
    let mut help = argument.get_help().unwrap().to_string().replace('|', "\\|");
    if argument.get_action().takes_values() {
        let words = argument.get_possible_values();
        let words: Vec<_> = words.iter().map(|word| word.get_name()).collect();
        if !words.is_empty() {
            help += &format!(": `{}`", words.join("`, `"));
        }
        if let [default] = argument.get_default_values() {
            help += &format!(". By default `{}`", default.display());
        }
    }
    let short = argument.get_short().map(|letter| format!("-{letter}, "));
    let required = if argument.is_required_set() {
        "yes"
    } else {
        ""
    };
    format!(
        "| `{}{argument}` | {required} | {help} |\n",
        short.unwrap_or_default()
    )
}

fn sections(parent: &Command, page: &mut String) {
    for command in parent
        .get_subcommands()
        .filter(|one| one.get_name() != "help")
    {
        if command.has_subcommands() {
            sections(command, page);
            continue;
        }
        let (name, about) = (
            command.get_bin_name().unwrap(),
            command.get_about().unwrap(),
        );
        *page += &format!("\n## {name}\n\n{about}.\n\n");
        *page += "| argument | required | meaning |\n| --- | --- | --- |\n";
        page.extend(
            command
                .get_arguments()
                .filter(|one| one.get_id() != "help")
                .map(row),
        );
    }
}

// covers-part: OPS-DOC-1 (the reference has every command and flag of the server)
#[test]
fn the_reference_of_commands_is_what_their_help_says() {
    let (mut program, mut page) = (Cli::command(), OPENING.to_owned());
    program.build();
    sections(&program, &mut page);
    if std::env::var_os("WRITE").is_some() {
        std::fs::write(bronzeward_harness::tool::checkout().join(PAGE), &page).unwrap();
    }
    assert!(
        read(PAGE) == page,
        "`WRITE=1 ./dev test operator` prints it"
    );
}

#[test]
fn manual_pages_and_completions_know_the_flags_of_inner_commands() {
    let folder = tempfile::tempdir().unwrap();
    let pages = folder.path().join("man1");
    run(bronzeward(&["man", pages.to_str().unwrap()])).unwrap();
    let page = std::fs::read(pages.join("bronzeward-token-issue.1")).unwrap();
    let scripts =
        ["bash", "zsh", "fish"].map(|shell| run(bronzeward(&["completion", shell])).unwrap());
    for text in scripts.into_iter().chain([page]) {
        assert!(String::from_utf8(text).unwrap().contains("responsible"));
    }
}
