//! No two apps of a host have one `listen` port.

use std::collections::BTreeSet;

use bronzeward_core::problem::Problem;
use bronzeward_words::id::{AppId, HostId};
use bronzeward_words::rules::Rules;

use super::recording::{Done, Recording};
use crate::ports::store::{
    AppFilter, AppRow, AppWrites, InstructionRow, Instructions, MoveFilter, MoveRow, SettingsRow,
};

/// An app's hosts and ports, with those that it is about to get.
pub(super) struct Listening {
    pub app: AppId,
    pub hosts: BTreeSet<HostId>,
    pub ports: BTreeSet<u32>,
}

impl<R: Rules, T: AppWrites> Recording<'_, R, T> {
    pub async fn listening(&mut self, app: &AppRow) -> Done<Listening> {
        let moves: Vec<MoveRow> = self.rows.find(&MoveFilter::open_of(app.id)).await?;
        let mut open: Vec<InstructionRow> = self.rows.find(&Instructions::Open).await?;
        open.retain(|asked| asked.app == Some(app.id));
        let mut hosts = BTreeSet::from_iter(app.host);
        hosts.extend(moves.iter().flat_map(|moving| [moving.from, moving.to]));
        hosts.extend(open.iter().filter_map(|asked| asked.host));
        let mut settings = vec![app.settings];
        settings.extend(open.iter().filter_map(|asked| asked.settings));
        let mut ports = BTreeSet::new();
        for id in settings {
            let row: Option<SettingsRow> = self.rows.read(id).await?;
            ports.extend(row.map(|row| row.settings.listen));
        }
        let app = app.id;
        Ok(Listening { app, hosts, ports })
    }

    /// The refusal, where another app has one of these ports on one of these hosts.
    pub async fn port_taken(&mut self, wanted: &Listening) -> Done<Option<Problem>> {
        let open: Vec<InstructionRow> = self.rows.find(&Instructions::Open).await?;
        for &host in &wanted.hosts {
            let there = AppFilter {
                host: Some(host),
                ..AppFilter::default()
            };
            let moving = MoveFilter {
                host: Some(host),
                open: true,
                ..MoveFilter::default()
            };
            let mut others: Vec<AppRow> = self.rows.find(&there).await?;
            let moves: Vec<MoveRow> = self.rows.find(&moving).await?;
            let mut coming = BTreeSet::from_iter(moves.iter().map(|moving| moving.app));
            coming.extend(
                open.iter()
                    .filter_map(|it| it.app.filter(|_| it.host == Some(host))),
            );
            for app in coming {
                let row: Option<AppRow> = self.rows.read(app).await?;
                others.extend(row);
            }
            others.retain(|other| other.id != wanted.app);
            for other in others {
                let has = self.listening(&other).await?.ports;
                if let Some(&port) = has.intersection(&wanted.ports).next() {
                    let problem = Problem::conflict("The app ").name(other.id);
                    let problem = problem.say(" has that `listen` port on ").name(host);
                    let problem = problem.say(".").naming("app", other.id);
                    let problem = problem.naming("host", host);
                    return Ok(Some(problem.with("listen", i64::from(port))));
                }
            }
        }
        Ok(None)
    }

    pub async fn port_free(&mut self, wanted: Listening) -> Done<()> {
        match self.port_taken(&wanted).await? {
            Some(problem) => Err(problem.into()),
            None => Ok(()),
        }
    }

    /// What the app would need on this host.
    pub async fn listening_on(&mut self, app: &AppRow, host: HostId) -> Done<Listening> {
        Ok(Listening {
            hosts: [host].into(),
            ..self.listening(app).await?
        })
    }
}
