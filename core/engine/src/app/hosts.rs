//! Enrolling a host, and reporting it lost.

use bronzeward_core::problem::Problem;
use bronzeward_custody::Region;
use bronzeward_words::apps::{AppRefusal, InstructionKind};
use bronzeward_words::id::{HostId, MachineId};
use bronzeward_words::rules::{Rule, Rules};

use super::Recorded;
use super::recording::{Done, Recording};
use super::refusal::{label, stale};
use super::view::{HostView, Stakes};
use crate::ports::store::{AppWrites, HostFilter, HostRow, InstructionRow, Whole};
use crate::rows::MachineRow;

impl<R: Rules, T: AppWrites> Recording<'_, R, T> {
    pub async fn enrol(
        &mut self,
        name: &str,
        region: &str,
        machine: Option<MachineId>,
    ) -> Done<Recorded> {
        label("/name", name)?;
        label("/region", region)?;
        if let Some(machine) = machine {
            let row: Option<MachineRow> = self.rows.read(machine).await?;
            row.ok_or_else(|| Problem::not_found("No such machine."))?;
        }
        let named = HostFilter {
            name: Some(name.to_owned()),
        };
        let others: Vec<HostRow> = self.rows.find(&named).await?;
        if let Some(other) = others.iter().find(|other| other.lost_at.is_none()) {
            let problem = Problem::conflict("Another host has this name.");
            return Err(problem.naming("host", other.id).into());
        }
        let row = HostRow {
            id: self.minted.host,
            name: name.to_owned(),
            region: Region(region.to_owned()),
            machine,
            by: Some(self.decided.by),
            at: self.decided.at,
            card: None,
            lost_at: None,
        };
        self.rows.set(Whole, row.clone()).await?;
        let view = HostView::of(self.rows, row, &self.deployment.timing, self.decided.at).await?;
        Ok(Recorded::Host(Box::new(view)))
    }

    pub async fn report_lost(&mut self, host: HostId, shown: &str) -> Done<InstructionRow> {
        self.host(host).await?;
        let stakes = Stakes::of(self.rows, host).await?;
        if !self
            .rules
            .holds(Rule::StakesAsShown, stakes.digest() == shown)
        {
            let words = "The host's stakes are not those that were shown. Read them again.";
            let problem = stale(AppRefusal::OtherStakes, words);
            return Err(problem.naming("host", host).into());
        }
        Ok(InstructionRow {
            host: Some(host),
            stakes: stakes.apps.iter().map(|stake| stake.app).collect(),
            ..self.instruction(InstructionKind::Lost, None)
        })
    }
}
