//! `bronzeward check-config`, which reads files alone, and `bronzeward doctor`, which also asks
//! the peers. Neither changes anything.
//!
//! What depends on something that failed is not looked at, so that one cause is one line.

mod database;
mod files;
mod host;
mod identity;
mod openbao;
mod renderer;
mod report;
mod talos;

use std::path::PathBuf;

use bronzeward_core::time::DbTime;
use bronzeward_words::rules::Rules;
use clap::Args;

use crate::commands::ConfigFile;
use crate::run::ServeError;
use report::{Format, Report};

#[derive(Debug, Args)]
pub struct CheckConfig {
    #[command(flatten)]
    file: ConfigFile,
    /// How the findings are printed.
    #[arg(short, long, default_value = "text", value_name = "FORMAT")]
    output: Format,
}

#[derive(Debug, Args)]
pub struct Doctor {
    #[command(flatten)]
    check: CheckConfig,
    /// Also read every machine, with its cluster's Talos access.
    #[arg(long)]
    machines: bool,
    /// Also check the access token of a person in this file.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// A folder on the disk that takes the log.
    #[arg(long, default_value = "/var/log", value_name = "DIR")]
    log_dir: PathBuf,
}

impl CheckConfig {
    pub(crate) fn run(&self) -> Result<(), ServeError> {
        let mut report = Report::default();
        files::look(&self.file.config, &mut report);
        report.print(self.output)
    }
}

impl Doctor {
    pub(crate) async fn run<R: Rules>(&self, rules: R) -> Result<(), ServeError> {
        let mut report = Report::default();
        if let Some(config) = files::look(&self.check.file.config, &mut report) {
            let store = database::look(&config, &mut report).await?;
            let provider = openbao::look(&config, &mut report).await?;
            identity::look(&config, rules, self.token_file.as_deref(), &mut report).await?;
            let renderer = renderer::look(&config, &mut report).await;
            match (self.machines, store, provider, &renderer) {
                (false, ..) => {}
                (true, Some(store), Some(provider), Some(renderer)) => {
                    talos::look(&store, provider, renderer, &mut report).await?;
                }
                (true, ..) => report.warn(
                    "machines",
                    "not read",
                    "Mend the database, OpenBao and the renderer first.",
                ),
            }
            host::look(&config, &self.log_dir, &mut report).await;
        }
        report.print(self.check.output)
    }
}

/// By this host's clock.
fn now() -> DbTime {
    DbTime::from_micros(chrono::Utc::now().timestamp_micros())
}
