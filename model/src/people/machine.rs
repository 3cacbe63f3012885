//! What an author changes of a machine's record, one function each, over the engine's own.

use bronzeward_core::machine::Endpoint;
use bronzeward_words::Action;
use bronzeward_words::id::MachineId;
use bronzeward_words::name::MachineName;

use super::acts::route;
use super::hand::{Ended, Hand, requests, said};

impl Hand {
    pub async fn change_endpoint(&self, machine: MachineId, next: Endpoint) -> Ended {
        self.ask(
            route("change endpoint", Action::ENDPOINT_CHANGED),
            &format!("{machine} {next}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .change_endpoint(&admitted, machine, next.into(), None, |row, _| {
                            said(row.id)
                        })
                        .await
                })
            },
        )
        .await
    }

    pub async fn rename_machine(&self, machine: MachineId, next: MachineName) -> Ended {
        self.ask(
            route("rename machine", Action::MACHINE_RENAMED),
            &format!("{machine} {next}"),
            move |server, admitted| {
                let next = next.clone();
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .rename_machine(&admitted, machine, &next, None, |row, _| said(row.id))
                        .await
                })
            },
        )
        .await
    }
}
