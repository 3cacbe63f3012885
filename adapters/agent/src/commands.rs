//! The subcommands of the binary, and its exit codes.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::thread::available_parallelism;

use bronzeward_hosting::Ports;
use bronzeward_hosting::ports::HostWorld;
use clap::{Args, Parser, Subcommand};
use tokio::runtime::Builder;

use crate::config::Config;
use crate::run::{Ended, Real};
use crate::{check, log, run};

/// An app's task is one future; a debug build needs more than the usual 2 MiB for it.
const STACK: usize = 8 << 20;

#[derive(Parser)]
#[command(
    name = "bronzeward-agent",
    version,
    about = "Runs the apps of one host, stores their writes and takes part in their moves"
)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Args)]
struct ConfigFile {
    /// The agent's configuration file.
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
}

#[derive(Subcommand)]
enum Command {
    /// Try everything that a host needs, and say what is missing.
    Check(ConfigFile),
    /// Run the host's apps until a SIGTERM or SIGINT, which closes them. A SIGUSR1 begins a patrol.
    Run(ConfigFile),
}

/// The whole process, to be called first in `main`. A test's program puts other rules and its gates
/// `around` the ports.
pub fn process<W: HostWorld>(around: impl FnOnce(Ports<Real>) -> Ports<W>) -> ExitCode {
    bronzeward_host::enter();
    let Err(ended) = carry_out(Cli::parse().command, around) else {
        return ExitCode::SUCCESS;
    };
    for line in ended.to_string().lines() {
        let _nobody_reads = writeln!(std::io::stderr(), "bronzeward-agent: {line}");
    }
    match ended {
        Ended::Taken => ExitCode::from(2),
        _ => ExitCode::FAILURE,
    }
}

fn carry_out<W: HostWorld>(
    command: Command,
    around: impl FnOnce(Ports<Real>) -> Ports<W>,
) -> Result<(), Ended> {
    let (Command::Check(file) | Command::Run(file)) = &command;
    let config = Config::read(&file.config)?;
    let threads = available_parallelism().map_or(2, |count| count.get().clamp(2, 8));
    let runtime = Builder::new_multi_thread()
        .worker_threads(threads)
        .thread_stack_size(STACK)
        .enable_all()
        .build()
        .map_err(|_| Ended::System("no thread can be started"))?;
    let ended = match command {
        Command::Check(_) => print(&runtime.block_on(check::everything(&config))),
        Command::Run(_) => {
            log::begin(config.log.format);
            runtime.block_on(run::run(&config, around))
        }
    };
    // A thread that waits for a disk or a child must not keep the process.
    runtime.shutdown_background();
    ended
}

fn print(report: &check::Report) -> Result<(), Ended> {
    write!(std::io::stdout(), "{report}").map_err(|_| Ended::System("nothing can be printed"))?;
    match report.lacks().count() {
        0 => Ok(()),
        failed => Err(Ended::Checks(failed)),
    }
}
