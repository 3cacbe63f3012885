//! The subcommands of the binary.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;

use bronzeward_engine::dependency::Settings as Watching;
use bronzeward_engine::ports::Entropy;
use bronzeward_engine::ports::renderer::Renderer;
use bronzeward_engine::ports::store::{RequestReads, Snapshot, Store};
use bronzeward_machinery::MachineryRenderer;
use bronzeward_postgres::migrate::{Founding, MIGRATIONS, Migrator};
use bronzeward_postgres::session::Pool;
use bronzeward_postgres::store::PgStore;
use bronzeward_wake::Shutdown;
use bronzeward_words::id::EpochId;
use bronzeward_words::rules::Rules;
use clap::{Args, CommandFactory as _, Parser, Subcommand};
use tokio::signal::unix::{SignalKind, signal};

use crate::apps::ObjectsCommand;
use crate::check_token;
use crate::config::Config;
use crate::doctor::{CheckConfig, Doctor};
use crate::observed::DecisionsCommand;
use crate::orphans;
use crate::parts::SystemEntropy;
use crate::reload::Reload;
use crate::run::{self, ServeError, Starting};
use crate::secrets;
use crate::tokens::{self, TokenCommand};

#[derive(Debug, Parser)]
#[command(
    name = "bronzeward",
    version,
    about = "Change control for Talos Linux clusters"
)]
pub struct Cli {
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Args)]
pub struct ConfigFile {
    /// The server's configuration file.
    #[arg(long, value_name = "FILE")]
    pub(crate) config: PathBuf,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Serve the API and the pages until a SIGTERM or SIGINT. A SIGHUP reads roles and denied subjects again.
    Serve {
        #[command(flatten)]
        file: ConfigFile,
        /// After a restore: serve nothing but recovery entry until that has committed, and
        /// carry nothing out until a restart without this.
        #[arg(long)]
        recovery_start: bool,
    },
    /// Bring the database to this binary's schema, with the service stopped.
    Migrate {
        #[command(flatten)]
        file: ConfigFile,
    },
    /// List every fault of a configuration and of the files that it names. Asks no peer.
    CheckConfig(CheckConfig),
    /// Ask the database, OpenBao, the identity provider and the renderer whether a server can work
    /// with them. Changes nothing.
    Doctor(Doctor),
    /// List the secret values in OpenBao that no stored text refers to. Changes nothing.
    Orphans {
        #[command(flatten)]
        file: ConfigFile,
        /// One cluster's; all that the provider lists without it.
        #[arg(long)]
        cluster: Option<String>,
    },
    /// Report secrets that earlier versions stored in clear, by place, with the service
    /// stopped. Changes nothing without `--close`.
    Secrets {
        #[command(flatten)]
        file: ConfigFile,
        /// Move them to the provider, and rewrite every text that shows them.
        #[arg(long)]
        close: bool,
    },
    /// Say why a server takes the access token on standard input or refuses it, and which roles
    /// it gives.
    CheckToken {
        #[command(flatten)]
        file: ConfigFile,
    },
    /// Automation tokens, with access to the database.
    Token {
        #[command(subcommand)]
        command: TokenCommand,
    },
    /// Decisions about observed state, with access to the database.
    Decisions {
        #[command(subcommand)]
        command: DecisionsCommand,
    },
    /// The object store that holds the custodies of apps.
    Objects {
        #[command(subcommand)]
        command: ObjectsCommand,
    },
    /// Carry out approved decisions, or read the world for their end, until a SIGTERM or SIGINT.
    Runner {
        /// The runner's own configuration file.
        #[arg(long, value_name = "FILE")]
        config: PathBuf,
    },
    /// Print the script with which a shell completes these commands.
    Completion {
        /// The shell that reads it.
        shell: clap_complete::Shell,
    },
    /// Write the manual pages.
    Man {
        /// Their folder, which is made if it is not there.
        dir: PathBuf,
    },
}

/// The whole process: arguments, the log on standard error, a command, an exit code. Called
/// by `main`, and by the harness's program under other rules, with a gate `around` the renderer,
/// and with a dependency monitor of other lengths or none.
pub async fn process<R: Rules, D: Renderer + 'static>(
    rules: R,
    around: impl FnOnce(MachineryRenderer) -> D,
    watching: Option<Watching>,
) -> ExitCode {
    let cli = Cli::parse();
    // A server begins its own log, and the two checks say all in their findings.
    if !matches!(
        cli.command,
        Command::Serve { .. } | Command::CheckConfig(_) | Command::Doctor(_)
    ) {
        crate::log::begin(None);
    }
    match run(cli, rules, around, watching).await {
        Ok(lines) => match print(&lines) {
            Ok(()) => ExitCode::SUCCESS,
            Err(_) => ExitCode::FAILURE,
        },
        Err(error) => {
            // Its text names places and rules only.
            let _nobody_reads = writeln!(std::io::stderr(), "bronzeward: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Runs a command under `rules`; the lines it prints are what a person asked for.
async fn run<R: Rules, D: Renderer + 'static>(
    cli: Cli,
    rules: R,
    around: impl FnOnce(MachineryRenderer) -> D,
    watching: Option<Watching>,
) -> Result<Vec<String>, ServeError> {
    match cli.command {
        Command::Serve {
            file,
            recovery_start,
        } => {
            let starting = match recovery_start {
                true => Starting::Recovery,
                false => Starting::Normal,
            };
            let reload = Reload::of(file.config.clone())?;
            let config = Config::read(&file.config)?;
            let shutdown = Shutdown::new();
            stop_on_signal(shutdown.clone())?;
            let tested = (around, watching);
            run::serve(config, rules, starting, tested, shutdown, reload).await?;
            Ok(Vec::new())
        }
        Command::Migrate { file } => migrate(&Config::read(&file.config)?).await,
        Command::Orphans { file, cluster } => {
            orphans::run(&Config::read(&file.config)?, cluster.as_deref(), rules).await
        }
        Command::Secrets { file, close } => {
            secrets::run(&Config::read(&file.config)?, close, rules).await
        }
        Command::CheckToken { file } => {
            let (lines, refusal) = check_token::run(&Config::read(&file.config)?, rules).await?;
            match refusal {
                None => Ok(lines),
                Some(refusal) => {
                    print(&lines).map_err(|_| ServeError::Output)?;
                    Err(ServeError::Examined(refusal))
                }
            }
        }
        Command::Token { command } => tokens::run(command, rules).await,
        Command::Decisions { command } => command.run(rules).await,
        Command::Objects { command } => command.run().await,
        Command::Runner { config } => {
            bronzeward_runner::run(&config).await?;
            Ok(Vec::new())
        }
        Command::CheckConfig(check) => check.run().map(|()| Vec::new()),
        Command::Doctor(doctor) => doctor.run(rules).await.map(|()| Vec::new()),
        Command::Completion { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Cli::command(), "bronzeward", &mut script);
            Ok(vec![String::from_utf8_lossy(&script).into_owned()])
        }
        Command::Man { dir } => std::fs::create_dir_all(&dir)
            .and_then(|()| clap_mangen::generate_to(Cli::command(), &dir))
            .map(|()| Vec::new())
            .map_err(|_| run::part("the folder", "cannot be written")),
    }
}

/// What a person asked for, on standard output.
pub(crate) fn print(lines: &[String]) -> std::io::Result<()> {
    let mut out = std::io::stdout().lock();
    lines.iter().try_for_each(|line| writeln!(out, "{line}"))
}

fn stop_on_signal(shutdown: Shutdown) -> Result<(), ServeError> {
    let mut terminate = signal(SignalKind::terminate()).map_err(|_| ServeError::Listener)?;
    let mut interrupt = signal(SignalKind::interrupt()).map_err(|_| ServeError::Listener)?;
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        shutdown.ask();
    });
    Ok(())
}

/// Applied versions, the installation's epoch, and the schema version.
async fn migrate(config: &Config) -> Result<Vec<String>, ServeError> {
    let sessions = run::sessions(&config.database)?;
    let founding = Founding {
        epoch: EpochId::from_bits(SystemEntropy.bits()),
        cursor_key: SystemEntropy::bytes(),
    };
    let applied = Migrator::new(sessions.clone()).run(&founding).await?;
    let unread = |_| ServeError::Part {
        place: "database",
        rule: "could not be read",
    };
    let store = PgStore::new(Pool::new(sessions).map_err(unread)?);
    let mut snapshot = store.snapshot().await.map_err(unread)?;
    let installation = snapshot.installation().await.map_err(unread)?;
    snapshot.close().await;
    let newest = MIGRATIONS.last().map_or(0, |migration| migration.version);
    let mut lines: Vec<String> = applied
        .iter()
        .map(|version| format!("applied {version}"))
        .collect();
    lines.push(format!("epoch {}", installation.epoch));
    lines.push(format!("schema {newest}"));
    if applied.contains(&2) && !applied.contains(&1) {
        lines.push(
            "next: `bronzeward secrets` finds secrets that earlier versions stored in clear".into(),
        );
    }
    Ok(lines)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use clap::CommandFactory;

    use super::Cli;

    /// Each option behind the commands that lead to it.
    fn surface(command: &clap::Command, before: &str, found: &mut BTreeSet<String>) {
        let options = command.get_arguments().filter_map(clap::Arg::get_long);
        found.extend(options.map(|name| format!("{before}--{name}")));
        for inner in command.get_subcommands() {
            surface(inner, &format!("{before}{} ", inner.get_name()), found);
        }
    }

    #[test]
    fn every_command_and_option_of_a_released_version_is_still_there() {
        let mut today = BTreeSet::new();
        surface(&Cli::command(), "", &mut today);
        let released = include_str!("../../../fixtures/released/76a4d2c/commands.txt");
        let gone: Vec<&str> = released
            .lines()
            .filter(|one| !today.contains(*one))
            .collect();
        assert_eq!(gone, Vec::<&str>::new());
        assert!(!today.contains("serve --planted"));
    }
}
