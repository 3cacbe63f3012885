//! Hosts, apps and moves in the API's spelling.

use bronzeward_api::Timestamp;
use bronzeward_api::bodies::app::{
    App, AppEntry, AppFailure, Chore, LastMove, Loss, ShownProgram, ShownSettings, StandingAlert,
    Tenure,
};
use bronzeward_api::bodies::host::{Host, HostCard, HostTrouble, Stake, Stakes};
use bronzeward_api::bodies::instruction::Instruction;
use bronzeward_api::bodies::moves::{Move, MoveApproval, MoveFinding, MoveReady, MoveSizes};
use bronzeward_custody::{self as custody, Moment, Owed};
use bronzeward_engine::app::view::{self, AppView, HostView};
use bronzeward_engine::ports::store::{AppEntryRow, InstructionRow, MoveRow, SettingsRow};
use bronzeward_words::apps::{Cutover, MoveCheck};

use crate::handlers::wire::{acting, time};

fn moment(at: Moment) -> Timestamp {
    time(bronzeward_engine::app::time(at))
}

pub fn instruction(row: InstructionRow) -> Instruction {
    Instruction {
        id: row.id,
        kind: row.kind,
        app: row.app,
        host: row.host,
        moving: row.moving,
        settings: row.settings,
        by: acting(row.by),
        at: time(row.at),
        state: row.state,
        refusal: row.refusal,
        say: row.say,
    }
}

pub fn host(view: HostView) -> Host {
    let row = view.row;
    let trouble = |it: custody::Trouble| HostTrouble {
        app: it.app,
        alert: it.alert,
        say: it.say,
    };
    Host {
        id: row.id,
        name: row.name,
        region: row.region.0,
        machine: row.machine,
        live: view.live,
        lost_at: row.lost_at.map(time),
        card: row.card.map(|card| HostCard {
            at: moment(card.at),
            version: card.version,
            protocol: card.protocol,
            recipient: card.key,
            free_bytes: card.free_bytes,
            apps: card.apps,
            troubles: card.troubles.into_iter().map(trouble).collect(),
        }),
        found: row.by.is_none(),
        enrolled_by: row.by.map(acting),
        created_at: time(row.at),
        instructions: view.instructions.into_iter().map(instruction).collect(),
    }
}

pub fn stakes(stakes: view::Stakes) -> Stakes {
    let stake = |it: view::Stake| Stake {
        app: it.app,
        name: it.name,
        kind: it.kind,
        since: it.since.map(time),
        tenures: it.tenures,
        stored_in: it.stored_in.map(|region| region.0),
        restart: it.restart,
    };
    Stakes {
        digest: stakes.digest(),
        host: stakes.host,
        apps: stakes.apps.into_iter().map(stake).collect(),
    }
}

pub fn app(view: AppView) -> App {
    let row = view.row;
    let held = row.custody.as_ref();
    let alerts = view.alerts.into_iter().map(|it| StandingAlert {
        alert: it.alert,
        say: it.say,
        since: time(it.since),
    });
    App {
        id: row.id,
        kind: row.kind,
        revision: row.revision(),
        custodian: row.host,
        settings: row.settings,
        tenure: held.and_then(|it| it.tenure.as_ref()).map(|it| Tenure {
            number: it.number,
            host: it.host,
            state: it.state,
        }),
        answered: view.answered,
        stored_in: held.and_then(|it| Some(it.data.as_ref()?.region.0.clone())),
        failed: held.and_then(|it| it.failed.as_ref()).map(|it| AppFailure {
            at: moment(it.at),
            tries: it.tries,
            say: it.say.clone(),
        }),
        moving: view.moving.map(moving),
        last_move: held.and_then(|it| it.last_move.as_ref()).map(last_move),
        losses: held.iter().flat_map(|it| &it.losses).map(loss).collect(),
        chores: held.iter().flat_map(|it| &it.chores).map(chore).collect(),
        alerts: alerts.collect(),
        instructions: view.instructions.into_iter().map(instruction).collect(),
        found: row.found,
        created_by: row.by.map(acting),
        created_at: time(row.at),
        name: row.name,
    }
}

fn last_move(it: &custody::LastMove) -> LastMove {
    LastMove {
        id: it.id,
        outcome: it.outcome,
        from: it.from,
        to: it.to,
        at: moment(it.at),
        offline_ms: it.offline_ms,
        say: it.say.clone(),
    }
}

fn loss(it: &custody::Loss) -> Loss {
    Loss {
        tenure: it.tenure,
        host: it.host,
        position: it.position,
        kept_aside: it.kept_aside,
        at: moment(it.at),
    }
}

fn chore(it: &custody::Chore) -> Chore {
    let (extent, host) = match &it.owed {
        Owed::Parking { extent, .. } => (Some(extent), None),
        Owed::Leaving { host, .. } => (None, Some(*host)),
    };
    Chore {
        id: it.id,
        region: extent.map(|extent| extent.region.0.clone()),
        prefix: extent.map(|extent| extent.prefix.clone()),
        host,
    }
}

pub fn settings(row: SettingsRow) -> ShownSettings {
    let settings = row.settings;
    ShownSettings {
        id: row.id,
        app: row.app,
        program: ShownProgram {
            path: settings.program.path,
            sha256: settings.program.sha256,
            arguments: settings.program.arguments,
        },
        database: settings.database,
        ready_path: settings.ready_path,
        listen: settings.listen,
        environment: settings.environment,
        encrypted: settings.secrets.is_some(),
        reach: settings.reach,
        restart: settings.restart,
        created_by: row.by.map(acting),
        created_at: time(row.at),
    }
}

pub fn entry(row: AppEntryRow) -> AppEntry {
    AppEntry {
        revision: row.revision,
        step: row.what,
        at: time(row.at),
        by: row.by,
        from: row.from,
        to: row.to,
        moving: row.moving,
        took_ms: row.took_ms,
    }
}

/// An automatic cutover was approved with its request, for whatever the inputs are.
fn approval(record: &custody::Move, self_approval: bool) -> Option<MoveApproval> {
    let (by, at, inputs) = match (&record.approved, record.cutover) {
        (Some(given), _) => (given.by, given.at, &given.inputs),
        (None, Cutover::Auto) => (
            record.asked_by,
            record.asked_at,
            &record.ready.as_ref()?.inputs,
        ),
        (None, Cutover::Manual) => return None,
    };
    Some(MoveApproval {
        by,
        at: moment(at),
        inputs: inputs.clone(),
        self_approval,
    })
}

pub fn moving(row: MoveRow) -> Move {
    let (record, open) = (row.record.as_ref(), !row.state.has_ended());
    let source = record.and_then(|it| it.source.as_ref()).filter(|_| open);
    let target = record.and_then(|it| it.target.as_ref());
    let finding = |check| {
        let found = source.and_then(|it| it.checks.get(&check));
        let found = found.or_else(|| target?.checks.get(&check));
        MoveFinding {
            check,
            holds: found.map(|found| found.holds),
            say: found.and_then(|found| found.say.clone()),
        }
    };
    Move {
        id: row.id,
        app: row.app,
        from: row.from,
        to: row.to,
        state: row.state,
        cutover: row.cutover,
        window_seconds: row.window_s,
        checks: MoveCheck::ALL
            .into_iter()
            .filter(|_| open)
            .map(finding)
            .collect(),
        sizes: source.map(|it| MoveSizes {
            stored_bytes: it.stored_bytes,
            behind_bytes: it.behind_bytes,
            database_bytes: it.database_bytes,
            files_bytes: it.files_bytes,
        }),
        ready: record.and_then(|it| it.ready.as_ref()).map(|it| MoveReady {
            at: moment(it.at),
            inputs: it.inputs.clone(),
            needs_seconds: it.needs_s,
            tries: it.tries,
        }),
        approval: record.and_then(|it| approval(it, row.self_approval)),
        stopped_from: record.and_then(|it| it.stopped_from).map(moment),
        deadline: record.and_then(|it| it.deadline).map(moment),
        ended_at: row.ended_at.map(time),
        offline_ms: row.offline_ms,
        say: row.say,
        refusal: row.refusal,
        found: row.by.is_none(),
        asked_by: row.by.map(acting),
        asked_at: time(row.at),
    }
}
