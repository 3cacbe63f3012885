//! The tree of commands.

use bronzeward_words::HeadKind;
use clap::{CommandFactory, Parser, Subcommand};
use clap_complete::ArgValueCandidates;

use crate::commands::*;
use crate::convert::Convert;
use crate::failure::{Done, Exit};
use crate::folder::{apply::Apply, diff::Diff, export::Export};
use crate::session::{Options, Session};

const START: &str = "\
First steps:
  bronzectl login https://bronzeward.example
  bronzectl cluster add prod --from-talosctl
  bronzectl status

Each command names the next one. Nothing is sent to a machine before somebody approves it.";

/// Change control for Talos Linux machines
#[derive(Parser)]
#[command(name = "bronzectl", version, after_help = START, disable_help_flag = true)]
pub struct Line {
    #[command(subcommand)]
    command: Command,
    #[command(flatten)]
    pub options: Options,
    /// Print help; `bronzectl help COMMAND` has the rare options too
    #[arg(long, short, global = true, action = clap::ArgAction::HelpShort)]
    help: Option<bool>,
}

#[derive(Subcommand)]
enum Command {
    /// Show what waits, and for whom
    Status(status::Status),
    /// Say why a machine is not up to date, and what to do
    Why(common::OneMachine),
    /// Change a fragment in your editor; it goes into your draft
    Edit(edit::Edit),
    /// Write a cluster's fragments, and which machine uses which, into a folder
    Export(Export),
    /// Compare a folder with what is published
    Diff(Diff),
    /// Put a folder into a draft; nothing is sent to a machine
    Apply(Apply),
    /// Make a folder from the patches of talhelper or topf
    #[command(subcommand)]
    Convert(Convert),
    /// List the changes and decisions that wait for approval, or show one
    Review(approve::Review),
    /// Show a change and approve its plans
    Approve(approve::Approve),
    /// Wait until a release, a plan, a decision or an operation is carried out
    Wait(common::Record),
    /// Show who did what
    Log(log::Log),
    /// Record clusters, and say how they are reached
    #[command(subcommand)]
    Cluster(cluster::Command),
    /// Look at machines, freeze, move or write them off
    #[command(subcommand)]
    Machine(machine::Command),
    /// Take in the configurations that machines have
    #[command(subcommand)]
    Import(import::Command),
    /// Read fragments: Talos configuration patches with a name
    #[command(subcommand)]
    Fragment(sources::Command),
    /// Read profiles: lists of fragments that machines share
    #[command(subcommand)]
    Profile(sources::Command),
    /// Read and change which fragments and profiles machines use
    #[command(subcommand)]
    Assignment(selection::Command),
    /// Collect changes and publish them
    #[command(subcommand)]
    Draft(draft::Command),
    /// Read releases: the finished configuration of each machine
    #[command(subcommand)]
    Release(release::Command),
    /// Make and cancel plans: one release for one machine
    #[command(subcommand)]
    Plan(plan::Command),
    /// Show an approval, or take it back
    #[command(subcommand)]
    Approval(approve::Command),
    /// Follow what is carried out, and settle a lost answer
    #[command(subcommand)]
    Operation(operation::Command),
    /// Accept or put back what someone else has changed
    #[command(subcommand)]
    Drift(drift::Command),
    /// Say how outside systems are read and put right
    #[command(subcommand)]
    Modules(observed::modules::Command),
    /// Post reports of outside systems
    #[command(subcommand)]
    Input(observed::input::Command),
    /// See which lists outside systems have reported
    #[command(subcommand)]
    Collection(observed::views::Collections),
    /// See what outside systems have
    #[command(subcommand)]
    Resource(observed::views::Resources),
    /// Compare what outside systems have with what is wanted
    #[command(subcommand)]
    Difference(observed::views::Differences),
    /// Approve, reject or pause what puts outside systems right
    #[command(subcommand)]
    Decision(observed::decision::Command),
    /// Run programs with a database on hosts, and move them
    #[command(subcommand)]
    App(app::Command),
    /// Record the machines that run apps, or give one up
    #[command(subcommand)]
    Host(host::Command),
    /// Come back after a backup was restored
    #[command(subcommand)]
    Recovery(recovery::Command),
    /// Look at the secrets and keys that releases need
    #[command(subcommand)]
    Dependency(dependency::Command),
    /// Shut somebody out
    #[command(subcommand)]
    Identity(log::Identity),
    /// Sign in to a server, with a browser on any device or with --token-file
    Login(login::Login),
    /// Forget the sign-in
    Logout,
    /// Show who you are, and your roles
    Whoami,
    /// Choose among servers and clusters
    #[command(subcommand)]
    Context(context::Command),
    /// Show the server's version and how its peers are
    Server(server::About),
    /// Send any request of the API, and print its answer
    #[command(
        after_help = "Roles: those of the route. The requests of a runner take viewer, author or publisher, for automation that `runners` names."
    )]
    Api(server::Api),
    /// Print the script that completes commands and names in a shell
    Completion(shell::Completion),
    /// Write the manual pages into a folder
    Man(shell::Man),
}

/// Every command, with the roles that it needs in its help.
pub fn command() -> clap::Command {
    // Three nouns share their verbs, and only the names differ.
    let completing = |names: fn() -> ArgValueCandidates| {
        move |noun: clap::Command| {
            ["show", "history"].into_iter().fold(noun, |noun, verb| {
                noun.mut_subcommand(verb, |verb| verb.mut_arg("name", |name| name.add(names())))
            })
        }
    };
    let all = Line::command()
        .mut_subcommand("fragment", completing(shell::fragments))
        .mut_subcommand("assignment", completing(shell::machines));
    crate::reach::with_roles(all, "")
}

impl Line {
    pub fn run(self) -> Done {
        let s = match self.command {
            // These need no context, or make one.
            Command::Login(_) | Command::Convert(_) | Command::Completion(_) | Command::Man(_) => {
                Session::of(self.options, String::new(), Default::default())
            }
            _ => Session::open(self.options),
        }?;
        self.command.run(&s).map_err(|mut failure| {
            if let Some(again) = s.again().filter(|_| failure.exit == Exit::NoAnswer) {
                failure.what = Some("it is not known whether this was done".to_owned());
                return failure.next(format!(
                    "Ask again with this command, which does nothing twice:\n{again}"
                ));
            }
            if failure.problem.is_some() {
                failure.why = s.with_names(&failure.why);
            }
            failure
        })
    }
}

impl Command {
    fn run(self, s: &Session) -> Done {
        match self {
            Self::Status(command) => command.run(s),
            Self::Why(command) => why::run(s, &command.find(s)?),
            Self::Edit(command) => command.run(s, None),
            Self::Export(command) => command.run(s),
            Self::Diff(command) => command.run(s),
            Self::Apply(command) => command.run(s),
            Self::Convert(command) => command.run(s),
            Self::Review(command) => command.run(s),
            Self::Approve(command) => command.run(s),
            Self::Wait(command) => operation::wait(s, &command),
            Self::Log(command) => command.run(s),
            Self::Cluster(command) => command.run(s),
            Self::Machine(command) => command.run(s),
            Self::Import(command) => command.run(s),
            Self::Fragment(command) => command.run(s, HeadKind::Fragment),
            Self::Profile(command) => command.run(s, HeadKind::Profile),
            Self::Assignment(command) => command.run(s),
            Self::Draft(command) => command.run(s),
            Self::Release(command) => command.run(s),
            Self::Plan(command) => command.run(s),
            Self::Approval(command) => command.run(s),
            Self::Operation(command) => command.run(s),
            Self::Drift(command) => command.run(s),
            Self::Modules(command) => command.run(s),
            Self::Input(command) => command.run(s),
            Self::Collection(command) => command.run(s),
            Self::Resource(command) => command.run(s),
            Self::Difference(command) => command.run(s),
            Self::Decision(command) => command.run(s),
            Self::App(command) => command.run(s),
            Self::Host(command) => command.run(s),
            Self::Recovery(command) => command.run(s),
            Self::Dependency(command) => command.run(s),
            Self::Identity(command) => command.run(s),
            Self::Login(command) => command.run(s.options.clone()),
            Self::Logout => login::logout(s),
            Self::Whoami => login::whoami(s),
            Self::Context(command) => command.run(s),
            Self::Server(command) => command.run(s),
            Self::Api(command) => command.run(s),
            Self::Completion(command) => command.run(s),
            Self::Man(command) => command.run(),
        }
    }
}
