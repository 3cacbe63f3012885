//! Observed state's parts as a configuration names them, and the command that archives decisions.

use std::path::PathBuf;
use std::sync::Arc;

use bronzeward_core::time::DbTime;
use bronzeward_engine::observed::{Observed, Transactions};
use bronzeward_engine::ports::renderer::Renderer;
use bronzeward_engine::world::Db;
use bronzeward_machinery::{MachineryNormaliser, NormaliserSettings};
use bronzeward_openbao::Ingestion;
use bronzeward_words::rules::Rules;
use bronzeward_words::talos::Contract;
use clap::Subcommand;

use crate::commands::ConfigFile;
use crate::config::Config;
use crate::parts::{Alerts, Bells, Real};
use crate::run::{ServeError, part};
use crate::tokens::database;

/// Every worker program evaluates normalisers; without `observed.worker` the newest does.
fn evaluator(config: &Config) -> Option<PathBuf> {
    let renderer = config.renderer.as_ref()?;
    let programs = renderer.programs.iter();
    let newest = programs.max_by_key(|(minor, _)| Contract::parse(minor));
    let named = config.observed.worker.as_ref().or(renderer.worker.as_ref());
    named.or(newest.map(|(_, program)| program)).cloned()
}

pub(crate) fn observed<R: Rules, D: Renderer + 'static>(
    config: &Config,
    db: &Db<Real<R, D>>,
    secrets: Option<&Arc<Ingestion>>,
    notifier: &Arc<Bells>,
    alerts: &Arc<Alerts>,
) -> Observed<Real<R, D>> {
    let normaliser = evaluator(config).map(NormaliserSettings::new);
    Observed {
        db: db.clone(),
        secrets: secrets.cloned(),
        normaliser: normaliser.map(|settings| Arc::new(MachineryNormaliser::new(settings))),
        notifier: Arc::clone(notifier),
        alerts: Arc::clone(alerts),
        settings: config.observed.settings(),
        memory: Arc::default(),
    }
}

#[derive(Debug, Subcommand)]
pub enum DecisionsCommand {
    /// Set aside closed decisions, and those whose action or vertex is gone. They are kept, and
    /// no longer listed or counted.
    Archive {
        #[command(flatten)]
        file: ConfigFile,
        /// Those that closed, or else opened, before this day (2027-01-31, UTC) or RFC 3339 time.
        #[arg(long, value_name = "DATE")]
        before: String,
    },
}

impl DecisionsCommand {
    pub(crate) async fn run(self, rules: impl Rules) -> Result<Vec<String>, ServeError> {
        let Self::Archive { file, before } = self;
        let before = DbTime::parse_rfc3339(&before)
            .or_else(|_| DbTime::parse_rfc3339(&format!("{before}T00:00:00Z")))
            .map_err(|_| part("--before", "is a day, as 2027-01-31, or an RFC 3339 time"))?;
        let config = Config::read(&file.config)?;
        let transactions = Transactions {
            db: database(&config, rules, "decisions-archive").await?,
            settings: config.observed.settings(),
            memory: Arc::default(),
            stamp: None,
        };
        let archived = transactions.archive(before).await;
        let archived = archived.map_err(|_| part("database", "did not confirm it; try again"))?;
        Ok(vec![format!("archived {archived}")])
    }
}
