//! `bronzectl`, the command line. It speaks the public API with its user's own token.

mod change;
mod commands;
mod convert;
mod drafting;
mod failure;
mod folder;
mod follow;
mod home;
mod out;
mod planning;
mod publish;
mod reach;
mod session;
mod tree;
mod value;

use std::ffi::OsString;
use std::io::ErrorKind;
use std::process::ExitCode;

use clap::error::{ContextKind, ContextValue};
use clap::{ArgMatches, FromArgMatches};
use clap_complete::CompleteEnv;

use failure::{Exit, Failure};
use out::Out;
pub use reach::reaches;
pub use tree::command;

pub fn main() -> ExitCode {
    CompleteEnv::with_factory(command)
        .var(commands::shell::COMPLETE)
        .complete();
    let parsed = command()
        .try_get_matches_from(arguments())
        .and_then(|matches| Ok((tree::Line::from_arg_matches(&matches)?, words(&matches))));
    let (line, words) = match parsed {
        Ok(parsed) => parsed,
        Err(mut error) => {
            withhold_values(&mut error);
            let _reader_has_gone = error.print();
            return ExitCode::from(if error.use_stderr() {
                Exit::Usage as u8
            } else {
                0
            });
        }
    };
    let out = Out {
        format: line.options.output,
        color: line.options.color,
    };
    let failure = match (line.run(), out::UNWRITTEN.get()) {
        (Ok(()), None | Some(ErrorKind::BrokenPipe)) => return ExitCode::SUCCESS,
        (Ok(()), Some(cause)) => Failure::new(cause.to_string()).what("the output was not written"),
        (Err(failure), _) => failure,
    };
    let mut failure = failure.what(format!("`{words}` was not carried out"));
    if failure.exit == Exit::Usage {
        failure
            .next
            .get_or_insert(format!("bronzectl {words} --help"));
    }
    out.failure(&failure);
    ExitCode::from(failure.exit as u8)
}

/// `export -o DIR` names a folder, as it does for `talosctl`; everywhere else `-o` is a format.
fn arguments() -> Vec<OsString> {
    let mut all: Vec<_> = std::env::args_os().collect();
    let lenient = command().ignore_errors(true).try_get_matches_from(&all);
    if lenient.is_ok_and(|matches| matches.subcommand_name() == Some("export")) {
        all.retain(|word| word != "-o" && word != "--output");
    }
    all
}

/// A word in the wrong place may be a secret.
fn withhold_values(error: &mut clap::Error) {
    let stray = error.kind() == clap::error::ErrorKind::UnknownArgument;
    let kind = if stray {
        ContextKind::InvalidArg
    } else {
        ContextKind::InvalidValue
    };
    let said = error.get(kind).map(ToString::to_string).unwrap_or_default();
    let flag = stray && said.starts_with('-');
    if !said.is_empty() && !flag {
        error.insert(kind, ContextValue::String("…".to_owned()));
    }
}

/// The command's name, as `machine freeze`.
fn words(matches: &ArgMatches) -> String {
    let steps = std::iter::successors(matches.subcommand(), |(_, below)| below.subcommand());
    steps.map(|(word, _)| word).collect::<Vec<_>>().join(" ")
}
