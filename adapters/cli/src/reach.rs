//! Which routes each command is there for, and so which roles it needs.

use bronzeward_client::api::routes::{self, Access, Route};
use clap::Command;

use crate::{commands, convert, folder};

/// A command's words, and its routes.
pub type Reach = (&'static str, &'static [&'static Route]);

/// Stands beside the commands that it names.
macro_rules! reach {
    ($($command:literal: $($route:ident),*;)+) => {
        pub(crate) const REACH: &[$crate::reach::Reach] = &[$(($command, &[$({
            use bronzeward_client::api::routes::{self, Endpoint};
            routes::$route::ROUTE
        }),*])),+];
    };
}
pub(crate) use reach;

const FILES: &[&[Reach]] = &[
    commands::app::REACH,
    commands::approve::REACH,
    commands::cluster::REACH,
    commands::context::REACH,
    commands::dependency::REACH,
    commands::draft::REACH,
    commands::drift::REACH,
    commands::edit::REACH,
    commands::host::REACH,
    commands::import::REACH,
    commands::log::REACH,
    commands::login::REACH,
    commands::machine::REACH,
    commands::observed::decision::REACH,
    commands::observed::input::REACH,
    commands::observed::modules::REACH,
    commands::observed::views::REACH,
    commands::operation::REACH,
    commands::plan::REACH,
    commands::recovery::REACH,
    commands::release::REACH,
    commands::selection::REACH,
    commands::server::REACH,
    commands::shell::REACH,
    commands::sources::REACH,
    commands::status::REACH,
    commands::why::REACH,
    convert::REACH,
    folder::apply::REACH,
    folder::diff::REACH,
    folder::export::REACH,
];

pub fn reaches() -> impl Iterator<Item = &'static Reach> {
    FILES.iter().copied().flatten()
}

// A route without a command does not compile, and the error names it.
const _: () = {
    let mut features = routes::TABLE;
    while let [feature, others @ ..] = features {
        let mut left = *feature;
        while let [route, rest @ ..] = left {
            assert!(is_reached(route), "{}", route.id);
            left = rest;
        }
        features = others;
    }
};

const fn is_reached(route: &Route) -> bool {
    let mut files = FILES;
    while let [commands, others @ ..] = files {
        if is_reached_by(route, commands) {
            return true;
        }
        files = others;
    }
    false
}

const fn is_reached_by(route: &Route, mut commands: &[Reach]) -> bool {
    while let [(_, reached), others @ ..] = commands {
        let mut left = *reached;
        while let [one, rest @ ..] = left {
            // `==` is not constant.
            if one.id.eq_ignore_ascii_case(route.id) {
                return true;
            }
            left = rest;
        }
        commands = others;
    }
    false
}

/// Ends the help of each command below `path` with its roles.
pub fn with_roles(command: Command, path: &str) -> Command {
    match reaches().find(|(name, _)| *name == path) {
        Some(_) if names_roles(&command) => command,
        Some((_, routes)) => {
            let before = command
                .get_after_help()
                .map(|text| format!("{text}\n\n"))
                .unwrap_or_default();
            command.after_help(format!("{before}Roles: {}.", roles(routes)))
        }
        None => command.mut_subcommands(|below| {
            let path = format!("{path} {}", below.get_name());
            with_roles(below, path.trim_start())
        }),
    }
}

/// Some commands need more or less than their routes say.
fn names_roles(command: &Command) -> bool {
    let help = command.get_after_help();
    help.is_some_and(|help| help.to_string().starts_with("Roles: "))
}

fn roles(routes: &[&Route]) -> String {
    let mut needed = Vec::new();
    for route in routes {
        if let Access::Roles(roles) = route.access {
            let either = roles
                .iter()
                .map(|role| role.as_str())
                .collect::<Vec<_>>()
                .join(" or ");
            if !needed.contains(&either) {
                needed.push(either);
            }
        }
    }
    let person = if routes.iter().any(|route| route.human_only) {
        " (a person, not automation)"
    } else {
        ""
    };
    match needed.is_empty() {
        true if routes.iter().any(|route| route.access == Access::AnyRole) => "any".to_owned(),
        true => "none".to_owned(),
        false => format!("{}{person}", needed.join("; for later steps ")),
    }
}
