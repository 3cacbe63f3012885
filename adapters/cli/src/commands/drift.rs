//! The two ways out when someone else has changed a machine.

use bronzeward_client::api::bodies::ingestion::StartKind;
use bronzeward_words::PlanKind;
use clap::Subcommand;

use super::common::SomeMachines;
use super::importing::Importing;
use crate::failure::{Done, Failure};
use crate::planning::Planning;
use crate::reach::reach;
use crate::session::{Session, name};

reach! {
    "drift accept": StartIngestion;
    "drift put-back": CreatePlan;
}

#[derive(Subcommand)]
pub enum Command {
    /// Read what the machines have now into your draft, to keep it
    Accept(Importing),
    /// Plan to send the wanted configuration over the change
    PutBack {
        #[command(flatten)]
        machines: SomeMachines,
        #[command(flatten)]
        planning: Planning,
    },
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::Accept(importing) => importing.run(s, StartKind::DriftAdoption, None),
            Self::PutBack { machines, planning } => {
                let machines = machines.find(s, |one| one.open_drift.is_some())?;
                if let Some(whole) = machines.iter().find(|one| one.open_drift.is_none()) {
                    return Err(Failure::new(format!(
                        "No change by someone else was seen on {}.",
                        name(whole)
                    ))
                    .next(format!("bronzectl why {}", name(whole))));
                }
                if machines.is_empty() {
                    s.out.note("No machine needs that.");
                }
                super::plan::wanted(s, &planning, &machines, Some(PlanKind::ApplyConfig))
            }
        }
    }
}
