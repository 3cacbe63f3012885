//! People: they look at the database, which may be behind, and give instructions.

use std::sync::Arc;

use bronzeward_apps::ports::{Instruction, Order};
use bronzeward_custody::Custody;
use bronzeward_words::apps::{AppProgram, AppSettings, CustodyKind, Cutover, MoveCheck};
use bronzeward_words::id::{AppId, AppSettingsId, MoveId};

use crate::judges::{App, Asked};
use crate::ledger::Database;
use crate::plan::{Act, Habit};
use crate::sched::SECOND;
use crate::trace::note;
use crate::world::{World, region};

fn settings(habit: Habit) -> Box<AppSettings> {
    Box::new(AppSettings {
        program: AppProgram {
            path: "/opt/notes".to_owned(),
            sha256: "0".repeat(64),
            arguments: Vec::new(),
        },
        database: "notes.db".to_owned(),
        ready_path: "/ready".to_owned(),
        listen: 8080,
        environment: Default::default(),
        secrets: None,
        reach: Vec::new(),
        restart: habit.restart,
    })
}

fn worded(order: &Order) -> String {
    match order {
        Order::Create { app, host, .. } => format!("create {app} on {host}"),
        Order::Settings { app, settings } => format!("give {app} {}", settings.0),
        Order::Move {
            app,
            id,
            to,
            cutover,
            window_s,
        } => format!("{id}: {app} to {to}, {cutover}, in {window_s} s"),
        Order::Approve { id, .. } => format!("approve {id}"),
        Order::Abort { id, .. } => format!("abort {id}"),
        Order::Clear { app } => format!("clear {app}"),
        Order::Rescue { app, host } => format!("rescue {app} on {host}"),
        Order::Delete { app } => format!("delete {app}"),
        Order::Lost { host, apps } => format!("{host} is lost, with {apps:?}"),
    }
}

impl World {
    pub fn database(&self) -> &Database {
        &self.databases[self.desk]
    }

    pub fn ask(&mut self, order: Order, shown: Option<(AppSettingsId, u32)>) {
        let instruction = Instruction {
            id: self.mint(),
            by: self.mint(),
            epoch: self.database().epoch.id,
            order,
        };
        if !self.databases[self.desk].record(self.rules, &instruction) {
            return;
        }
        note!(
            self,
            "person",
            "{}: {}",
            instruction.id,
            worded(&instruction.order)
        );
        self.judge_moves_recorded();
        let asked = Asked {
            instruction,
            at: self.now,
            shown,
            carried: None,
            settled: None,
        };
        self.judges.asked.insert(asked.instruction.id, asked);
    }

    pub fn create(&mut self, host: usize, habit: Habit) {
        let (app, settings) = (self.mint(), (self.mint(), settings(habit)));
        let (name, host) = (format!("app-{}", self.apps.len()), self.hosts[host].id);
        self.apps.push(App::new(app, habit));
        let order = Order::Create {
            app,
            name,
            host,
            settings,
        };
        self.ask(order, None);
    }

    pub fn ask_move(&mut self, app: AppId, to: usize, cutover: Cutover, window_s: u32) -> MoveId {
        let (id, to) = (self.mint(), self.hosts[to].id);
        let order = Order::Move {
            app,
            id,
            to,
            cutover,
            window_s,
        };
        self.ask(order, None);
        id
    }

    pub fn change_settings(&mut self, app: AppId) {
        let settings = (self.mint(), settings(self.apps[self.app(app)].habit));
        self.ask(Order::Settings { app, settings }, None);
    }

    /// What was ready in this revision.
    pub fn approve(&mut self, shown: &Custody) {
        if let Some(moving) = &shown.moving
            && let Some(ready) = &moving.ready
        {
            let (app, id, inputs) = (shown.app, moving.id, ready.inputs.clone());
            let approval = Order::Approve { app, id, inputs };
            self.ask(approval, Some((shown.settings, ready.tries)));
        }
    }

    pub fn abort(&mut self, app: AppId, id: MoveId) {
        let reason = "not today".to_owned();
        self.ask(Order::Abort { app, id, reason }, None);
    }

    pub fn report_lost(&mut self, host: usize) {
        let host = self.hosts[host].id;
        let custodies = self.database().custodies.values();
        let held = custodies.filter(|custody| custody.custodian == Some(host));
        let apps = held.map(|custody| custody.app).collect();
        self.ask(Order::Lost { host, apps }, None);
    }

    /// Hasty and wrong ones too, and now and then at a server that a restore has left behind.
    pub fn act(&mut self, app: usize, act: Act) {
        let (host, desk) = (self.rng.usize(..self.hosts.len()), self.desk);
        if desk > 0 && self.chance(300) {
            self.desk -= 1;
        }
        let earlier = self.apps.get(app).map(|app| app.history.clone());
        let moves = earlier
            .into_iter()
            .flatten()
            .filter(|of| of.moving.is_some());
        let moves: Vec<_> = moves.collect();
        let meant = match self.rng.bool() {
            true => moves.last().cloned(),
            false => self.pick(moves),
        };
        match (act, self.apps.get(app).map(|app| app.id), meant) {
            (Act::Create(habit), ..) => self.create(host, habit),
            (Act::Move, Some(app), _) => {
                let cutover = self.pick(Cutover::ALL.into()).unwrap_or(Cutover::Auto);
                let window_s = self.pick(vec![30, 45, 60, 60]).unwrap_or(60);
                self.ask_move(app, host, cutover, window_s);
            }
            (Act::Abort, Some(app), Some(meant)) => {
                if let Some(moving) = &meant.moving {
                    self.abort(app, moving.id);
                }
            }
            (Act::ApproveLate, _, Some(meant)) => self.approve(&meant),
            (Act::Settings, Some(app), _) => self.change_settings(app),
            (Act::Clear, Some(app), _) => self.ask(Order::Clear { app }, None),
            (Act::Rescue, Some(app), _) => {
                let host = self.hosts[host].id;
                self.ask(Order::Rescue { app, host }, None);
            }
            (Act::Delete, Some(app), _) => self.ask(Order::Delete { app }, None),
            (Act::ReportLost, ..) => self.report_lost(host),
            _ => {}
        }
        self.desk = desk;
    }

    /// Somebody who does, every few seconds, what waits for a person.
    pub fn attend(&mut self) {
        let next = self.within(SECOND..=7 * SECOND);
        self.after(next, World::attend);
        if !self.database().open.is_empty() {
            return;
        }
        for host in 0..self.hosts.len() {
            let known = self.database().lost.contains(&self.hosts[host].id);
            if self.hosts[host].burnt && !known && self.chance(400) {
                self.report_lost(host);
            }
        }
        let custodies: Vec<Arc<Custody>> = self.database().custodies.values().cloned().collect();
        for custody in custodies {
            self.attend_to(&custody);
        }
    }

    fn attend_to(&mut self, custody: &Custody) {
        let app = custody.app;
        match (custody.kind, &custody.moving) {
            _ if custody.failed.is_some() => self.ask(Order::Clear { app }, None),
            (CustodyKind::Stranded, _) => {
                let data = custody.data.as_ref();
                let near = self.hosts.iter().filter(|host| {
                    !host.burnt && data.is_none_or(|data| data.region == region(host.region))
                });
                if let Some(host) = self.pick(near.map(|host| host.id).collect()) {
                    self.ask(Order::Rescue { app, host }, None);
                }
            }
            (CustodyKind::Moving, Some(moving)) => {
                let window =
                    (moving.source.as_ref()).and_then(|of| of.checks.get(&MoveCheck::Window));
                if window.is_some_and(|found| !found.holds) && self.chance(300) {
                    self.abort(app, moving.id);
                } else if moving.cutover == Cutover::Manual && moving.approved.is_none() {
                    self.approve(custody);
                }
            }
            _ => {}
        }
    }
}
