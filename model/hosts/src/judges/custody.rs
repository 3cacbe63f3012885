//! Each write of a custody: the step that it takes, its tenures, its losses and its proofs.

use std::collections::BTreeSet;
use std::sync::Arc;

use bronzeward_custody::{Custody, Entry, Loss, Owed, PROTOCOL, Protocol, keys};
use bronzeward_words::apps::{CustodyKind, CustodyStep as Step};

use super::{Invariant, Landing, Sometimes, Tenure, demand, table};
use crate::trace::note;
use crate::world::{CONTROL, World};
use crate::writes::{Content, Writes};

impl World {
    pub(super) fn judge_custody(&mut self, landing: &Landing, app: usize, bytes: &[u8]) {
        let (id, name) = (self.apps[app].id, self.actors[landing.actor].name);
        let after = Custody::parse(id, bytes).ok().map(Arc::new);
        let Some((entry, after)) = after.and_then(|after| Some((after.log.last()?.clone(), after)))
        else {
            return self.violated(Invariant::ByTheTable, format!("{name} writes no custody"));
        };
        let (what, revision, kind) = (entry.what, after.revision, after.kind);
        let say = after
            .moving
            .as_ref()
            .and_then(|moving| moving.say.as_deref());
        note!(
            self,
            name,
            "== {id} {revision} {what}: {kind} {}",
            say.unwrap_or_default()
        );
        let before = self.apps[app].custody().cloned();
        self.apps[app].history.push(Arc::clone(&after));
        self.judge_instruction(landing, before.as_deref(), &after);
        let Some(before) = before else {
            let first = (revision, what, kind) == (1, Step::Asked, CustodyKind::Creating);
            self.apps[app].held_since = self.now;
            demand!(self, ByTheTable, first, "{id} begins with {what}");
            return;
        };
        if before.custodian != after.custodian {
            self.apps[app].held_since = self.now;
        }
        self.judge_step(landing, &before, &after, &entry);
        self.judge_programs(app);
        if self.judges.violation.is_some() {
            return;
        }
        self.judge_losses(app, &before, &after, what);
        self.follow_tenure(app, &after, what);
        self.judge_proofs(app, &before, &after, what);
        self.judge_move(landing, app, &before, &after, what);
        self.follow_chores(app, &before, &after, what);
        self.follow_copies(app, &before, &after, what);
        self.count_step(&before, &after, what);
        if self.is_late(landing) {
            self.saw(Sometimes::LateCustodyWriteLanded);
        }
        self.cue(app, what);
    }

    fn judge_step(&mut self, landing: &Landing, before: &Custody, after: &Custody, entry: &Entry) {
        let (name, what) = (self.actors[landing.actor].name, entry.what);
        let (had, has) = (before.revision, after.revision);
        demand!(
            self,
            ByTheTable,
            has == had + 1,
            "{name} writes revision {has} over {had}"
        );
        let told = (entry.revision, entry.from, entry.to, entry.by.as_str())
            == (has, before.kind, after.kind, name)
            && before.log.ends_with(&after.log[..after.log.len() - 1]);
        demand!(
            self,
            ByTheTable,
            told,
            "the log does not tell revision {has}"
        );
        let by = self.host_of(landing.actor).map(|host| self.hosts[host].id);
        demand!(
            self,
            ByTheTable,
            table::allows(before, after, what, by),
            "{name} writes {what}, from {} to {}",
            before.kind,
            after.kind
        );
        if what == Step::TenureBegun {
            let least = self.least_protocol();
            demand!(
                self,
                ByTheTable,
                least <= PROTOCOL,
                "{name} is below protocol {least}"
            );
        }
    }

    fn least_protocol(&self) -> u32 {
        let stored = self.buckets[CONTROL].current(keys::PROTOCOL);
        let Some(Content::Bytes(bytes)) = stored.and_then(|stored| stored.content.as_ref()) else {
            return 0;
        };
        serde_json::from_slice(bytes).map_or(0, |least: Protocol| least.min)
    }

    fn judge_losses(&mut self, app: usize, before: &Custody, after: &Custody, what: Step) {
        let named: BTreeSet<_> = after.losses.iter().map(|loss| loss.tenure).collect();
        demand!(
            self,
            TrueLosses,
            named.len() == after.losses.len(),
            "a loss is named twice"
        );
        if let Some(moving) = before.moving.as_ref().filter(|_| what == Step::HostLost)
            && before.custodian == Some(moving.to)
            && after.custodian == Some(moving.from)
        {
            let promises = |loss: &Loss| loss.position.is_some() || loss.kept_aside;
            let mut given_up =
                (after.losses.iter()).filter(|of| moving.tenures.contains(&of.tenure));
            demand!(
                self,
                TrueLosses,
                !given_up.any(promises),
                "a lost target's writes are called kept"
            );
        }
        let new = |loss: &&Loss| before.losses.iter().all(|old| old.tenure != loss.tenure);
        for loss in after.losses.iter().filter(new) {
            let (number, truth) = (loss.tenure, &mut self.apps[app]);
            let Some(tenure) = truth.tenures.get_mut(&number) else {
                return self.violated(Invariant::TrueLosses, format!("{number} is no tenure"));
            };
            let host = &self.hosts[tenure.host];
            let taken_up = after
                .tenure
                .as_ref()
                .is_some_and(|last| last.kept.is_some());
            let needless = host.boot == tenure.boot && !tenure.writes.is_empty();
            let wrong = match () {
                () if tenure.lost => Some("was named before"),
                () if tenure.closed => Some("was closed"),
                () if host.id != loss.host => Some("was another host's"),
                () if what == Step::TenureBegun && taken_up => Some("has its disk taken up"),
                () if needless => Some("has all its writes on a disk that is sound"),
                () => None,
            };
            tenure.lost = true;
            truth.owed = truth.owed - tenure.writes;
            if let Some(wrong) = wrong {
                let say = format!("a loss names tenure {number}, which {wrong}");
                self.violated(Invariant::TrueLosses, say);
            }
            self.saw(Sometimes::Loss);
        }
    }

    fn follow_tenure(&mut self, app: usize, after: &Custody, what: Step) {
        let Some(last) = &after.tenure else {
            return;
        };
        let host = self.host(last.host);
        let begun = Tenure {
            host,
            boot: self.hosts[host].boot,
            begun_in: after.kind,
            writes: Writes::default(),
            opened: false,
            closed: false,
            tried: false,
            passed: false,
            lost: false,
        };
        let tenure = self.apps[app].tenures.entry(last.number).or_insert(begun);
        match what {
            Step::TenureOpened => tenure.opened = true,
            Step::TenureClosed | Step::HandedOver | Step::HandedBack => tenure.closed = true,
            Step::Confirmed | Step::Reopened | Step::Returned => tenure.passed = true,
            _ => {}
        }
    }

    fn judge_proofs(&mut self, app: usize, before: &Custody, after: &Custody, what: Step) {
        let (id, Some(host)) = (after.app, before.custodian.map(|host| self.host(host))) else {
            return;
        };
        let name = self.hosts[host].name;
        match what {
            Step::HostLost if before.custodian != after.custodian => {
                let proved = self.judges.proved_off.contains(&host);
                demand!(
                    self,
                    Proved,
                    proved,
                    "{id} is taken from {name}, which has no proof"
                );
            }
            Step::TenureClosed | Step::HandedOver | Step::HandedBack | Step::TakenBack => {
                let runs = self.hosts[host].of(id).next().is_some();
                demand!(
                    self,
                    Proved,
                    !runs,
                    "{what} while {id} has a process on {name}"
                );
                let stored = after
                    .data
                    .as_ref()
                    .map(|data| self.restored(&data.extent(id)));
                let left = self.apps[app].owed - stored.unwrap_or_default();
                demand!(
                    self,
                    Proved,
                    left.is_empty(),
                    "{what} while {left:?} are not stored"
                );
            }
            _ => {}
        }
    }

    fn follow_chores(&mut self, app: usize, before: &Custody, after: &Custody, what: Step) {
        for chore in &after.chores {
            if let Owed::Parking { extent, .. } = &chore.owed
                && !self.apps[app].retired.contains(extent)
            {
                self.apps[app].retired.push(extent.clone());
            }
        }
        let done = |chore: &&bronzeward_custody::Chore| !after.chores.contains(chore);
        for chore in before.chores.iter().filter(done) {
            if let Owed::Parking { extent, .. } = &chore.owed {
                self.judge_chore_done(after, extent, what);
            }
        }
    }

    fn count_continuing(&mut self, before: &Custody, after: &Custody, what: Step) {
        let (Some(earlier), Some(data), Some(last)) = (&before.data, &after.data, &after.tenure)
        else {
            return;
        };
        let same = earlier.lineage == data.lineage;
        self.saw(match what {
            Step::TenureOpened if same && last.kept.is_some() => Sometimes::ContinuedOnItsDisk,
            Step::TenureOpened if same => Sometimes::ContinuedElsewhere,
            Step::HostLost if same && earlier != data => Sometimes::ContinuedOnTrialAndLost,
            Step::TenureClosed | Step::HandedOver if data.continuable.is_none() => {
                Sometimes::ClosedUnheard
            }
            _ => return,
        });
    }

    fn count_step(&mut self, before: &Custody, after: &Custody, what: Step) {
        let (moving, last) = (before.moving.as_ref(), after.tenure.as_ref());
        let listed = moving.is_some_and(|moving| moving.list.is_some());
        let same_disk = before.tenure.as_ref().zip(last);
        let same_disk = same_disk.is_some_and(|(earlier, last)| earlier.stay == last.stay);
        let lost = |host| before.stay_on(host).is_some() && after.stay_on(host).is_none();
        self.count_continuing(before, after, what);
        let seen = match what {
            Step::Confirmed if listed => Sometimes::MovedAcrossRegions,
            Step::Confirmed => Sometimes::MovedWithinRegion,
            Step::Reopened => Sometimes::Reopened,
            Step::Returned if listed => Sometimes::ReturnedOverLane,
            Step::Returned => Sometimes::Returned,
            Step::TakenBack => Sometimes::TakenBack,
            Step::Aborted => Sometimes::Aborted,
            Step::TenureBegun if after.kind == CustodyKind::Retreating => {
                Sometimes::TenureBegunToClose
            }
            Step::TenureBegun if last.is_some_and(|last| last.kept.is_some()) => {
                Sometimes::DiskTakenUp
            }
            Step::TenureBegun if same_disk && after.losses.iter().any(|loss| loss.kept_aside) => {
                Sometimes::DiskRefusedAfterRestart
            }
            Step::GivenUp => Sometimes::GivenUp,
            Step::HostLost => match moving {
                Some(moving) if lost(moving.from) => Sometimes::SourceLost,
                Some(moving) if lost(moving.to) => Sometimes::TargetLost,
                None if before.custodian != after.custodian => Sometimes::HostLostAtRest,
                _ => return,
            },
            Step::Rescued => Sometimes::Rescued,
            Step::Gone => Sometimes::Deleted,
            Step::EpochChanged => Sometimes::EpochChanged,
            Step::LeftoverFound => Sometimes::LeftoverFound,
            _ => return,
        };
        self.saw(seen);
        if after.kind == CustodyKind::Stranded {
            self.saw(Sometimes::Stranded);
        }
    }
}
