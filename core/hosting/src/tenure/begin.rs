//! Deciding on a start, and the write that begins its tenure.

use std::sync::{Arc, Mutex};

use bronzeward_apps::Unchanged;
use bronzeward_apps::ports::{Fault, Runtime};
use bronzeward_custody::{Beginning, Begun, Custody, Origin, PROTOCOL, Piece, Plan, Stay, keys};
use bronzeward_words::apps::{AppAlert, AppRefusal, AppSettings, CustodyKind};
use bronzeward_words::rules::{Rule, Rules};

use super::continuing::inherit;
use super::install::pieces_of;
use super::{State, Tenure, Trial};
use crate::keeper::Keeper;
use crate::ports::{AppFolder, HostWorld, Launch, Place, Programs, Replicas};

const WAY_BACK_TRIES: u32 = 9;

/// `None` where the custody has changed meanwhile, or the start was refused.
pub(super) async fn begin<'k, W: HostWorld>(
    keeper: &'k Keeper<W>,
    custody: &Custody,
    stay: &Stay,
) -> Result<Option<Tenure<'k, W>>, Fault> {
    let (ports, least) = (keeper.ports(), keeper.least_protocol().await?);
    if !ports.rules.holds(Rule::AgentProtocol, PROTOCOL >= least) {
        let say = format!("this agent speaks protocol {PROTOCOL}, and {least} is asked for");
        return Err(Fault::Unfit(say));
    }
    let place = Place {
        app: custody.app,
        stay: stay.id,
    };
    let settings = match make_ready(keeper, custody, stay, place).await {
        Err(Fault::Unfit(say)) => return refuse(keeper, custody, &say).await.map(|()| None),
        settings => settings?,
    };
    let tag = ports.folder.tag(place).await?;
    let mut from = custody.beginning(&ports.rules, stay, tag.as_ref(), ports.folder.boot());
    let has_database = ports.folder.has_database(place, &settings.database).await?;
    if matches!(from, Beginning::Disk { .. }) && !has_database {
        // Somebody has removed it. The program would make an empty one, and that be stored.
        let origin = custody.origin(&ports.rules, stay);
        if holds_a_database(keeper, &origin).await? {
            from = Beginning::Stored(origin);
        }
    }
    let loses = matches!(from, Beginning::Stored(_)) && !custody.at_stake().is_empty();
    let inherited = inherit(keeper, custody, (stay, &settings.database), &from).await?;
    let begun = Begun {
        stay: stay.clone(),
        lineage: (inherited.as_ref()).map_or_else(|| ports.runtime.mint(), |of| of.lineage),
        agent: format!("{:032x}", ports.runtime.bits()),
        stored_position: match loses {
            true => stored_position(keeper, custody).await?,
            false => None,
        },
        replaces: loses && has_database,
        from,
    };
    if !loses && tag.is_some() && !ports.rules.enforced(Rule::BeginBeforeLaunch) {
        let launch = Launch {
            settings: &settings,
            trial: false,
            tied: true,
        };
        ports.programs.launch(place, launch).await?;
    }
    let Some(own) = write(keeper, custody, &begun).await else {
        return Ok(None);
    };
    keeper.count(|figures| figures.tenures += 1);
    let last = custody.tenure.as_ref().map(|last| last.number);
    let worth_keeping = loses && (has_database || tag.is_some());
    Ok(Some(Tenure {
        keeper,
        place,
        number: own.number,
        prefix: keys::lineage(custody.app, own.lineage),
        aside: tag.map(|tag| tag.tenure).or(last).filter(|_| worth_keeping),
        stay: begun.stay,
        from: begun.from,
        inherited,
        settings: (custody.settings, settings),
        state: Mutex::new(State {
            trial: trial_of(custody),
            ..State::default()
        }),
    }))
}

async fn make_ready<W: HostWorld>(
    keeper: &Keeper<W>,
    custody: &Custody,
    stay: &Stay,
    place: Place,
) -> Result<Arc<AppSettings>, Fault> {
    let (own, enrolled) = (&keeper.agent.me.region, &stay.region);
    if own != enrolled {
        let say = format!("its host is enrolled in region {enrolled}, and its agent is of {own}");
        return Err(Fault::Unfit(say));
    }
    let settings = keeper.settings(custody.settings).await?;
    // Its clients are told to come back from now on. A port that is taken fails the launch.
    let _ = keeper
        .ports()
        .programs
        .listen(place.app, settings.listen)
        .await;
    keeper.stop(place, None).await?;
    keeper.trouble(AppAlert::StopNotProved, None);
    keeper.ports().replicas.release(place).await;
    keeper.ports().folder.prepare(place).await?;
    Ok(settings)
}

async fn holds_a_database<W: HostWorld>(
    keeper: &Keeper<W>,
    origin: &Origin,
) -> Result<bool, Fault> {
    Ok(match origin {
        Origin::Nothing => false,
        Origin::List(list) => list.position > 0,
        Origin::Lineage { extent, .. } => {
            let mut pieces = pieces_of(keeper, extent).await?.into_keys();
            pieces.any(|piece| matches!(piece, Piece::Database(_)))
        }
    })
}

pub(super) async fn refuse<W: HostWorld>(
    keeper: &Keeper<W>,
    custody: &Custody,
    say: &str,
) -> Result<(), Fault> {
    let host = keeper.agent.me.host;
    match (custody.kind, &custody.moving) {
        (CustodyKind::Retreating, _) => return Err(Fault::Unfit(say.to_owned())),
        (CustodyKind::Arriving, Some(moving)) => {
            keeper
                .change(|now, with| now.retreat(with, moving.id, say))
                .await?
        }
        _ => {
            keeper
                .change(|now, with| now.give_up(with, host, 1, say))
                .await?
        }
    };
    Ok(())
}

/// How far the stored copy reaches, if its own tenure is among the losses.
async fn stored_position<W: HostWorld>(
    keeper: &Keeper<W>,
    custody: &Custody,
) -> Result<Option<u64>, Fault> {
    let data = custody.data.as_ref();
    let Some(data) = data.filter(|data| custody.at_stake().contains(&data.tenure)) else {
        return Ok(None);
    };
    let pieces = pieces_of(keeper, &data.extent(custody.app)).await?;
    let pieces: Vec<_> = pieces.into_keys().collect();
    let plan = Plan::of(&keeper.ports().rules, &pieces, None);
    Ok(plan.ok().map(|plan| plan.position))
}

/// Writes until it knows whether the tenure is its own.
async fn write<W: HostWorld>(
    keeper: &Keeper<W>,
    decided_on: &Custody,
    begun: &Begun,
) -> Option<bronzeward_custody::Tenure> {
    let rules = keeper.ports().rules;
    // All that the start was prepared by.
    let grounds = |custody: &Custody| {
        let (moving, stay) = (custody.moving.as_ref(), custody.stay_on(begun.stay.host));
        let of_move = moving.map(|moving| (moving.id, moving.list.clone()));
        let kind = rules.when(Rule::BeginKinds, (custody.kind, of_move));
        let data = (custody.tenure.clone(), custody.data.clone());
        (kind, data, stay.cloned(), custody.settings)
    };
    while !keeper.agent.is_ending() {
        let written = keeper.change(|now, with| match grounds(now) == grounds(decided_on) {
            true => now.begin(with, begun),
            false => Err(AppRefusal::Tenure),
        });
        match written.await {
            Ok(_) | Err(Unchanged::Refused(_)) => {
                let last = keeper.latest()?.tenure.clone();
                return last.filter(|last| last.agent == begun.agent);
            }
            Err(unchanged) => keeper.warn(&unchanged.into()),
        }
        keeper.agent.sleep(keeper.agent.timing.poll).await;
    }
    None
}

fn trial_of(custody: &Custody) -> Option<Trial> {
    let moving = custody.moving.as_ref()?;
    let tries = match custody.kind {
        CustodyKind::Arriving => moving.tries,
        CustodyKind::Reopening | CustodyKind::Returning => WAY_BACK_TRIES,
        CustodyKind::Retreating => 0,
        _ => return None,
    };
    Some(Trial {
        kind: custody.kind,
        of: moving.id,
        tries,
    })
}
