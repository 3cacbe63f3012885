//! Whether a world is at rest, and what it holds then.

use bronzeward_custody::{Custody, Owed, keys};
use bronzeward_hosting::ports::Place;
use bronzeward_words::apps::{AppAlert, CustodyKind, TenureState};

use super::Invariant::{self, AppRests, NoSilentLoss, NothingLeft, TrueCopy};
use super::{App, Violation};
use crate::ledger::Database;
use crate::world::{CONTROL, REGIONS, World, bucket_of};

fn must(holds: bool, invariant: Invariant, say: impl FnOnce() -> String) -> Result<(), Violation> {
    match holds {
        true => Ok(()),
        false => Err(Violation {
            invariant,
            say: say(),
        }),
    }
}

impl World {
    pub fn is_peopled(&self, region: usize) -> bool {
        (self.hosts.iter()).any(|host| host.region == region && !host.burnt)
    }

    /// What is wrong if it stays as it is now.
    pub fn rests(&self) -> Result<(), Violation> {
        let database = self.database();
        must(database.open.is_empty(), AppRests, || {
            format!("{} stays open", database.open[0].id)
        })?;
        must(self.now > self.last_landing, AppRests, || {
            "a request is on its way".to_owned()
        })?;
        let apps = || {
            self.apps
                .iter()
                .filter_map(|app| Some((app, app.custody()?)))
        };
        for (app, custody) in apps() {
            self.app_rests(app, custody, database)?;
        }
        for (app, custody) in apps() {
            let copied = database.custodies.get(&app.id).map(|copy| copy.revision);
            must(copied == Some(custody.revision), TrueCopy, || {
                format!("the database has revision {copied:?} of {}", app.id)
            })?;
            self.nothing_left(custody)?;
        }
        let ended = |(app, id): &&(_, _)| {
            let custody = self.apps[self.app(*app)].custody();
            custody.and_then(|now| Some(now.moving.as_ref()?.id)) != Some(*id)
        };
        let ended = database.moves.iter().find(ended);
        must(ended.is_none(), TrueCopy, || {
            format!("the database never ends {ended:?}")
        })
    }

    fn app_rests(
        &self,
        app: &App,
        custody: &Custody,
        database: &Database,
    ) -> Result<(), Violation> {
        let (id, kind) = (app.id, custody.kind);
        let doable = custody.chores.iter().find(|chore| match &chore.owed {
            Owed::Parking { extent, .. } => {
                bucket_of(&extent.region).is_none_or(|region| self.is_peopled(region))
            }
            Owed::Leaving { .. } => true,
        });
        // A healed world has a person, who clears and rescues whatever can be.
        let unpeopled = custody
            .data
            .as_ref()
            .and_then(|data| bucket_of(&data.region));
        let hopeless = unpeopled.is_some_and(|region| !self.is_peopled(region));
        let waits = match kind {
            CustodyKind::Stranded if hopeless || self.healed.is_none() => Some(AppAlert::Stranded),
            _ if custody.failed.is_some() && self.healed.is_none() => {
                Some(AppAlert::AppDoesNotStart)
            }
            _ => None,
        };
        if waits.is_none() && kind != CustodyKind::Gone {
            self.serves(app, custody)?;
        }
        must(doable.is_none(), AppRests, || {
            format!("{id} keeps its chore {doable:?}")
        })?;
        let alerts = database.alerts.iter().filter(|standing| standing.app == id);
        let incidents = alerts.map(|standing| standing.alert);
        let incidents: Vec<_> = incidents.filter(|alert| alert.is_incident()).collect();
        must(incidents == waits.as_slice(), AppRests, || {
            format!("{id} is {kind}, and has the incidents {incidents:?}")
        })
    }

    fn serves(&self, app: &App, custody: &Custody) -> Result<(), Violation> {
        let id = app.id;
        let open = (custody.tenure.as_ref())
            .filter(|last| last.state == TenureState::Open && custody.kind == CustodyKind::Serving);
        let served = open.and_then(|last| {
            let (host, stay) = (&self.hosts[self.host(last.host)], last.stay);
            let place = Place { app: id, stay };
            let reached = host.listening.contains(&id) && host.traffic.contains(&place);
            host.program(id).filter(|_| reached)?;
            Some(host.stays.get(&place)?.writes())
        });
        let (Some(holds), Some(data)) = (served, &custody.data) else {
            let say = || format!("{id} is {}, and serves nobody", custody.kind);
            return must(false, AppRests, say);
        };
        let lacks = (app.owed | app.safe) - holds;
        must(lacks.is_empty(), NoSilentLoss, || {
            format!("{id} serves without {lacks:?}")
        })?;
        let unstored = holds - self.restored(&data.extent(id));
        must(unstored.is_empty(), AppRests, || {
            format!("{id} never stores {unstored:?}")
        })
    }

    fn nothing_left(&self, custody: &Custody) -> Result<(), Violation> {
        let app = custody.app;
        let lineages = (custody.data.iter().map(|data| data.lineage)).chain(
            custody
                .failed
                .as_ref()
                .and(custody.tenure.as_ref())
                .map(|last| last.lineage),
        );
        let used: Vec<_> = lineages
            .map(|lineage| keys::lineage(app, lineage))
            .collect();
        for region in (0..REGIONS.len()).filter(|region| self.is_peopled(*region)) {
            for prefix in [keys::lineages(app), keys::lanes(app)] {
                for (key, _) in self.buckets[region].below(&prefix) {
                    let in_use = used.iter().any(|prefix| key.starts_with(prefix));
                    must(in_use, NothingLeft, || format!("{key} is left"))?;
                }
            }
        }
        for host in self.hosts.iter().filter(|host| !host.burnt) {
            let at_home = custody.custodian == Some(host.id);
            let stay = custody.stay_on(host.id).filter(|_| at_home);
            let dead = |place: &&Place| place.app == app && stay.is_none_or(|s| s.id != place.stay);
            let left = host.stays.keys().find(dead);
            must(left.is_none(), NothingLeft, || {
                format!("{} keeps {left:?}", host.name)
            })?;
            let note = self.buckets[CONTROL].current(&keys::note(host.id, app));
            must(at_home || note.is_none(), NothingLeft, || {
                format!("{} keeps its note of {app}", host.name)
            })?;
        }
        Ok(())
    }
}
