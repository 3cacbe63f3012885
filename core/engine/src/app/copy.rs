//! Taking over what a custody says: of its app, its timeline and its moves.

use std::collections::BTreeSet;

use bronzeward_apps::ports::{Outcome, Refused};
use bronzeward_core::principal::Principal;
use bronzeward_core::time::DbTime;
use bronzeward_custody::{Custody, Entry, LastMove, Move, Region};
use bronzeward_words::apps::{
    AppRefusal, AppSettings, CustodyKind, CustodyStep, Cutover, InstructionKind, InstructionState,
    MoveState,
};
use bronzeward_words::id::{AppId, HostId, InstructionId, MoveId};
use bronzeward_words::rules::{Rule, Rules};

use super::{storable, time};
use crate::ports::store::{
    AppEntryRow, AppRow, AppWrites, HostRow, InstructionRow, Instructions, MoveFilter, MoveRow,
    SettingsRow, StoreError, Whole, responsible_human,
};

type Stored = Result<(), StoreError>;

/// It is called by its identifier until its card is read.
pub(super) fn found_host(id: HostId, region: &str, now: DbTime) -> HostRow {
    HostRow {
        id,
        name: id.to_string(),
        region: Region(storable(region)),
        machine: None,
        by: None,
        at: now,
        card: None,
        lost_at: None,
    }
}

fn found_move(app: AppId, id: MoveId, (from, to): (HostId, HostId), at: DbTime) -> MoveRow {
    MoveRow {
        id,
        app,
        from,
        to,
        cutover: None,
        window_s: None,
        by: None,
        at,
        state: MoveState::Asked,
        record: None,
        self_approval: false,
        ended_at: None,
        offline_ms: None,
        refusal: None,
        say: None,
    }
}

/// A move or an app that its custody has shown is not ended by a refusal: a restored database may
/// hold an instruction as open that was carried out long ago.
pub(super) async fn settle<T: AppWrites>(
    rows: &mut T,
    id: InstructionId,
    outcome: &Outcome,
    now: DbTime,
) -> Stored {
    let row: Option<InstructionRow> = rows.read(id).await?;
    let Some(mut row) = row.filter(|row| row.state == InstructionState::Open) else {
        return Ok(());
    };
    row.state = InstructionState::Done;
    if let Err(Refused { why, say }) = outcome {
        (row.state, row.refusal) = (InstructionState::Refused, Some(*why));
        row.say = say.as_deref().map(storable);
        if let (InstructionKind::Move, Some(id)) = (row.kind, row.moving) {
            let asked: Option<MoveRow> = rows.read(id).await?;
            if let Some(mut asked) = asked.filter(|asked| asked.state == MoveState::Asked) {
                (asked.state, asked.refusal) = (MoveState::Refused, Some(*why));
                asked.ended_at = Some(now);
                rows.set(Whole, asked).await?;
            }
        }
        if let (InstructionKind::Create, Some(id)) = (row.kind, row.app) {
            let app: Option<AppRow> = rows.read(id).await?;
            if let Some(mut app) = app.filter(|app| app.custody.is_none()) {
                (app.kind, app.host) = (CustodyKind::Gone, None);
                rows.set(Whole, app).await?;
            }
        }
    }
    rows.set(Whole, row).await
}

pub(super) async fn copy<R: Rules, T: AppWrites>(
    rules: R,
    rows: &mut T,
    custody: &Custody,
    settings: Option<&AppSettings>,
    now: DbTime,
) -> Stored {
    let known: Option<AppRow> = rows.read(custody.app).await?;
    let known = known.as_ref();
    if custody.revision <= known.map_or(0, AppRow::revision) {
        return Ok(());
    }
    for stay in &custody.stays {
        let host: Option<HostRow> = rows.read(stay.host).await?;
        if host.is_none() {
            let found = found_host(stay.host, &stay.region.0, now);
            rows.set(Whole, found).await?;
        }
    }
    let entries = entries(known.and_then(|row| row.custody.as_ref()), custody);
    let row = AppRow {
        id: custody.app,
        name: known.map_or_else(|| storable(&custody.name), |row| row.name.clone()),
        kind: custody.kind,
        host: custody.custodian,
        host_since: entries
            .iter()
            .fold(known.and_then(|row| row.host_since), host_since),
        settings: custody.settings,
        // The name of one whose creation was recorded as refused has been free since.
        found: known
            .is_none_or(|row| row.found || row.kind == CustodyKind::Gone && row.custody.is_none()),
        by: known.and_then(|row| row.by),
        at: known.map_or(now, |row| row.at),
        custody: Some(custody.clone()),
    };
    rows.set(Whole, row).await?;
    let kept: Option<SettingsRow> = rows.read(custody.settings).await?;
    if let (None, Some(settings)) = (kept, settings) {
        let found = SettingsRow {
            id: custody.settings,
            app: custody.app,
            settings: settings.clone(),
            by: None,
            at: now,
        };
        rows.insert(&found).await?;
    }
    for entry in &entries {
        rows.insert(entry).await?;
    }
    end_moves(rows, custody, &entries, now).await?;
    match &custody.moving {
        Some(moving) => follow_move(rules, rows, custody, moving).await,
        None => Ok(()),
    }
}

/// Those after `copied`, with one in the place of all that have left the log.
fn entries(copied: Option<&Custody>, custody: &Custody) -> Vec<AppEntryRow> {
    let mut revision = copied.map_or(0, |copied| copied.revision);
    let mut before: Option<&Entry> = copied.and_then(|copied| copied.log.last());
    let mut rows = Vec::new();
    for entry in &custody.log {
        if entry.revision <= revision || entry.revision > custody.revision {
            continue;
        }
        let row = AppEntryRow {
            app: custody.app,
            revision: entry.revision,
            at: time(entry.at),
            by: storable(&entry.by),
            what: entry.what,
            from: entry.from,
            to: entry.to,
            moving: entry.moving,
            took_ms: None,
        };
        if entry.revision > revision + 1 {
            rows.push(AppEntryRow {
                revision: entry.revision - 1,
                by: "steward".to_owned(),
                what: CustodyStep::EntriesNotRead,
                from: before.map_or(CustodyKind::Creating, |before| before.to),
                to: entry.from,
                moving: None,
                ..row.clone()
            });
            before = None;
        }
        let took_ms = before.map(|before| entry.at.since(before.at).as_millis() as u64);
        rows.push(AppEntryRow { took_ms, ..row });
        (revision, before) = (entry.revision, Some(entry));
    }
    rows
}

/// Since when the custodian is what it is after this entry.
fn host_since(before: Option<DbTime>, entry: &AppEntryRow) -> Option<DbTime> {
    use CustodyStep::{
        Asked, EntriesNotRead, HandedBack, HandedOver, HostLost, Rescued, TakenBack,
    };
    match entry.what {
        Asked | HandedOver | HandedBack | TakenBack | Rescued => Some(entry.at),
        HostLost if entry.to == CustodyKind::Returning && entry.from != entry.to => Some(entry.at),
        EntriesNotRead => None,
        _ => before,
    }
}

/// How the entry ends its move, if it does.
fn outcome(entry: &AppEntryRow) -> Option<MoveState> {
    match (entry.what, entry.to) {
        (CustodyStep::Confirmed, _) => Some(MoveState::Moved),
        (CustodyStep::Reopened, _) => Some(MoveState::Reopened),
        (CustodyStep::Returned, _) => Some(MoveState::Returned),
        (CustodyStep::HostLost, CustodyKind::Stranded) => Some(MoveState::Stranded),
        (CustodyStep::Aborted | CustodyStep::HostLost, CustodyKind::Serving) => {
            Some(MoveState::Aborted)
        }
        _ => None,
    }
}

fn ended_as(row: MoveRow, last: &LastMove) -> MoveRow {
    MoveRow {
        state: last.outcome,
        ended_at: Some(time(last.at)),
        offline_ms: last.offline_ms,
        refusal: None,
        say: last.say.as_deref().map(storable),
        ..row
    }
}

/// Ends each move that the custody no longer has.
async fn end_moves<T: AppWrites>(
    rows: &mut T,
    custody: &Custody,
    entries: &[AppEntryRow],
    now: DbTime,
) -> Stored {
    if let Some(last) = custody
        .last_move
        .as_ref()
        .filter(|it| it.outcome.has_ended())
    {
        let known: Option<MoveRow> = rows.read(last.id).await?;
        let found = || found_move(custody.app, last.id, (last.from, last.to), time(last.at));
        let ended = ended_as(known.clone().unwrap_or_else(found), last);
        if known.as_ref() != Some(&ended) {
            rows.set(Whole, ended).await?;
        }
    }
    let current = custody.moving.as_ref();
    let mut open: Vec<MoveRow> = rows.find(&MoveFilter::open_of(custody.app)).await?;
    open.retain(|row| current.is_none_or(|moving| moving.id != row.id));
    for mut row in open {
        let own = |entry: &&AppEntryRow| entry.moving == Some(row.id);
        let end = |entry: &AppEntryRow| Some((outcome(entry)?, entry.at));
        let end = entries.iter().filter(own).find_map(end);
        if let Some((state, at)) = end {
            (row.state, row.ended_at) = (state, Some(at));
        } else if row.state != MoveState::Asked {
            let next = custody.last_move.as_ref().map(|last| last.from);
            row.state = match next.or(custody.custodian) == Some(row.to) {
                true => MoveState::Moved,
                false => MoveState::Aborted,
            };
            let say = "its end was not read: the outcome is told by where the app was later";
            (row.ended_at, row.say) = (Some(now), Some(say.to_owned()));
        } else {
            // It makes way for one that the database had lost, or else waits for the steward.
            if current.is_some() {
                refuse_move(rows, row.id, now).await?;
            }
            continue;
        }
        rows.set(Whole, row).await?;
    }
    Ok(())
}

async fn refuse_move<T: AppWrites>(rows: &mut T, id: MoveId, now: DbTime) -> Stored {
    let refused = Err(Refused {
        why: AppRefusal::OtherMove,
        say: None,
    });
    let open: Vec<InstructionRow> = rows.find(&Instructions::Open).await?;
    for instruction in open {
        if instruction.moving == Some(id) {
            settle(rows, instruction.id, &refused, now).await?;
        }
    }
    Ok(())
}

fn state(kind: CustodyKind, moving: &Move) -> MoveState {
    match kind {
        CustodyKind::Stopping => MoveState::Stopping,
        CustodyKind::Reopening => MoveState::Reopening,
        CustodyKind::Arriving => MoveState::Arriving,
        CustodyKind::Retreating => MoveState::Retreating,
        CustodyKind::Returning => MoveState::Returning,
        _ if moving.is_approved() => MoveState::Approved,
        _ if moving.ready.is_some() => MoveState::Ready,
        _ => MoveState::Copying,
    }
}

async fn follow_move<R: Rules, T: AppWrites>(
    rules: R,
    rows: &mut T,
    custody: &Custody,
    moving: &Move,
) -> Stored {
    let known: Option<MoveRow> = rows.read(moving.id).await?;
    let hosts = (moving.from, moving.to);
    let found = || found_move(custody.app, moving.id, hosts, time(moving.asked_at));
    let asker: Vec<Principal> = rows.find(&BTreeSet::from([moving.asked_by])).await?;
    let responsible = asker.first().and_then(responsible_human);
    let own = |by| by == moving.asked_by || responsible.is_some_and(|(_, human)| human == by);
    let approver = moving.approved.as_ref().map(|approval| approval.by);
    let own = moving.cutover == Cutover::Auto || approver.is_some_and(own);
    let row = MoveRow {
        from: moving.from,
        cutover: Some(moving.cutover),
        window_s: Some(moving.window_s),
        state: state(custody.kind, moving),
        record: Some(moving.clone()),
        self_approval: own && rules.adds(Rule::SelfApprovalMarked),
        ended_at: None,
        refusal: None,
        say: moving.say.as_deref().map(storable),
        ..known.unwrap_or_else(found)
    };
    rows.set(Whole, row).await
}
