//! An app on `dub` in one region, and `lon` in another to move it to.

use std::sync::LazyLock;
use std::time::Duration;

use bronzeward_custody::window::{MIB, Measured};
use bronzeward_custody::{
    Beginning, Begun, Checks, Custody, Deciding, Epoch, Moment, MoveAsked, NewApp, Origin,
    PowerOffProof, Region, Seen, SourceReport, Stay, Step, StopProof, TargetReport, Timing,
    Unstored,
};
use bronzeward_without::Without;
use bronzeward_words::apps::{Cutover, MoveCheck};
use bronzeward_words::id::{Id, Kind, MoveId};

pub static TIMING: LazyLock<Timing> = LazyLock::new(Timing::default);
pub type With = Deciding<'static, Without>;

/// One that is told from others by its first letter.
pub fn id<K: Kind>(letter: char) -> Id<K> {
    Id::from_bits((letter as u128 - 'a' as u128) << 123)
}

pub fn at(second: u64) -> Moment {
    Moment(1_800_000_000_000) + Duration::from_secs(second)
}

pub fn with(second: u64) -> With {
    without(Without::nothing(), second)
}

pub fn without(rules: Without, second: u64) -> With {
    Deciding::new(rules, &TIMING, at(second), second.into())
}

pub fn stay(letter: char, region: &str) -> Stay {
    Stay {
        id: id(letter),
        host: id(letter),
        region: Region(region.to_owned()),
    }
}

pub fn dub() -> Stay {
    stay('d', "ie")
}

pub fn lon() -> Stay {
    stay('l', "uk")
}

pub fn the_move() -> MoveId {
    id('m')
}

pub fn epoch() -> Epoch {
    Epoch {
        id: id('e'),
        began: at(0),
        entered: false,
    }
}

pub fn taken(step: Step) -> Custody {
    step.unwrap().by("test")
}

pub fn asked_for(app: char, stay: Stay) -> Custody {
    let new = NewApp {
        app: id(app),
        name: "notes".to_owned(),
        stay,
        settings: id('s'),
    };
    Custody::create(&with(0), &epoch(), new).by("test")
}

pub fn begun(stay: Stay, lineage: char, from: Beginning) -> Begun {
    Begun {
        stay,
        lineage: id(lineage),
        agent: lineage.to_string(),
        from,
        stored_position: Some(7),
        replaces: true,
    }
}

pub fn afresh(stay: Stay, lineage: char) -> Begun {
    begun(stay, lineage, Beginning::Stored(Origin::Nothing))
}

pub fn tenure(custody: &Custody) -> u64 {
    custody.tenure.as_ref().unwrap().number
}

pub fn proof(position: Option<u64>) -> StopProof {
    let seen = Seen {
        locked: true,
        processes: 0,
        holders: 0,
    };
    StopProof::take(&Without::nothing(), seen, Unstored::default(), position).unwrap()
}

pub fn off(stay: Stay) -> PowerOffProof {
    let said = ("power", Some("off"));
    PowerOffProof::take(&Without::nothing(), stay.host, said, None, at(0)).unwrap()
}

pub fn move_asked() -> MoveAsked {
    MoveAsked {
        id: the_move(),
        to: lon(),
        by: id('p'),
        cutover: Cutover::Manual,
        window_s: 120,
        probe: "probe".to_owned(),
    }
}

fn holding(checks: &[MoveCheck]) -> Checks {
    checks.iter().map(|check| (*check, Ok(()).into())).collect()
}

pub fn source(second: u64) -> SourceReport {
    SourceReport {
        at: at(second),
        settings: id('s'),
        program: "digest".to_owned(),
        checks: holding(&MoveCheck::ALL[..4]),
        stored_bytes: MIB,
        behind_bytes: 0,
        database_bytes: MIB,
        files_bytes: 0,
        rates: Measured::default(),
    }
}

pub fn target(second: u64) -> TargetReport {
    TargetReport {
        at: at(second),
        settings: id('s'),
        checks: holding(&MoveCheck::ALL[4..13]),
        rates: Measured::default(),
    }
}

pub fn inputs(custody: &Custody) -> String {
    let ready = custody.moving.as_ref().and_then(|of| of.ready.as_ref());
    ready.unwrap().inputs.clone()
}

pub fn started(custody: &Custody, begun: &Begun, second: u64) -> Custody {
    let custody = taken(custody.begin(&with(second), begun));
    taken(custody.open(&with(second + 1), tenure(&custody)))
}

pub fn serving() -> Custody {
    let created = taken(asked_for('a', dub()).created(&with(1), dub().host));
    started(&created, &afresh(dub(), 'f'), 2)
}

pub fn moving() -> Custody {
    taken(serving().begin_move(&with(10), &move_asked()))
}

pub fn ready() -> Custody {
    let told = taken(moving().report_source(&with(11), the_move(), &source(11)));
    taken(told.report_target(&with(12), the_move(), &target(12)))
}

pub fn approved() -> Custody {
    taken(ready().approve(&with(13), the_move(), id('q'), &inputs(&ready())))
}

/// Its deadline is second 135.
pub fn stopping() -> Custody {
    let approved = approved();
    taken(approved.stop(&with(20), the_move(), tenure(&approved), &source(20)))
}

pub fn arriving() -> Custody {
    let of = (the_move(), tenure(&stopping()));
    taken(stopping().hand_over(&with(21), of, &proof(Some(7)), None))
}

pub fn on_trial() -> Custody {
    started(&arriving(), &afresh(lon(), 'g'), 22)
}

pub fn retreating() -> Custody {
    taken(on_trial().retreat(&with(30), the_move(), "it does not answer"))
}

pub fn returning() -> Custody {
    let of = (the_move(), Some(tenure(&retreating())));
    taken(retreating().hand_back(&with(31), of, &proof(Some(2)), None))
}

pub fn stranded() -> Custody {
    taken(serving().lose_host(&with(40), &off(dub())))
}
