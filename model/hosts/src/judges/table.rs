//! `by-the-table`: who may take which step, from which kinds to which.

use bronzeward_custody::Custody;
use bronzeward_words::apps::CustodyKind::{self, *};
use bronzeward_words::apps::CustodyStep as Step;
use bronzeward_words::id::HostId;

const RUNS_IN: [CustodyKind; 6] = [Serving, Moving, Reopening, Arriving, Returning, Retreating];

/// `by` is `None` for a steward.
pub fn allows(before: &Custody, after: &Custody, what: Step, by: Option<HostId>) -> bool {
    let (from, to, moving) = (before.kind, after.kind, before.moving.as_ref());
    let (steward, custodian) = (by.is_none(), by.is_some() && by == before.custodian);
    let party = moving.is_some_and(|moving| by == Some(moving.from) || by == Some(moving.to));
    let stays = |kinds: &[CustodyKind]| from == to && kinds.contains(&from);
    let turns = |kinds: &[CustodyKind], into| kinds.contains(&from) && to == into;
    let allowed = match what {
        Step::Created => custodian && turns(&[Creating], Serving),
        Step::TenureBegun => custodian && stays(&RUNS_IN) && before.failed.is_none(),
        Step::TenureOpened => custodian && stays(&RUNS_IN),
        Step::TenureClosed => custodian && stays(&[Serving, Moving]),
        Step::GivenUp => custodian && stays(&[Serving, Moving, Reopening, Returning]),
        Step::MoveBegun => steward && turns(&[Serving], Moving) && before.failed.is_none(),
        Step::Checked => party && stays(&[Moving]),
        Step::LaneExtended => party && stays(&[Moving, Stopping, Retreating]),
        Step::Approved => steward && stays(&[Moving]),
        Step::Stopped => custodian && turns(&[Moving], Stopping),
        Step::Reopening => (custodian || steward) && turns(&[Stopping], Reopening),
        Step::Reopened => custodian && turns(&[Reopening], Serving),
        Step::HandedOver => custodian && turns(&[Stopping], Arriving),
        Step::Confirmed => custodian && turns(&[Arriving], Serving),
        Step::Retreating => (party || steward) && turns(&[Arriving], Retreating),
        Step::TakenBack => (party || steward) && turns(&[Arriving, Retreating], Returning),
        Step::HandedBack => custodian && turns(&[Retreating], Returning),
        Step::Returned => custodian && turns(&[Returning], Serving),
        Step::Aborted => steward && turns(&[Moving], Serving),
        Step::HostLost if after.custodian == before.custodian => {
            steward && (from == to || turns(&[Moving], Serving) || turns(&[Stopping], Reopening))
        }
        Step::HostLost => {
            let into = match from {
                Arriving | Retreating => Returning,
                Deleting => Gone,
                _ => Stranded,
            };
            steward && to == into
        }
        Step::Rescued => steward && turns(&[Stranded], Serving),
        Step::Deleting => steward && turns(&[Creating, Serving, Stranded], Deleting),
        Step::Gone => by == before.custodian && turns(&[Deleting], Gone),
        Step::ChoreDone | Step::LeftoverFound => !steward && from == to,
        Step::SettingsChanged => {
            steward && stays(&[Serving, Moving, Reopening, Returning, Stranded])
        }
        Step::Cleared | Step::EpochChanged | Step::InstructionRefused => steward && from == to,
        Step::Asked | Step::EntriesNotRead => false,
    };
    let same_custodian = match what {
        Step::HandedOver => after.custodian == moving.map(|moving| moving.to),
        Step::TakenBack | Step::HandedBack => after.custodian == moving.map(|moving| moving.from),
        Step::Deleting if from == Creating => after.custodian.is_none() && before.tenure.is_none(),
        Step::HostLost | Step::Rescued | Step::Gone => true,
        _ => after.custodian == before.custodian,
    };
    let in_a_move = [Moving, Stopping, Reopening, Arriving, Retreating, Returning].contains(&to);
    let same_move = match (moving, &after.moving) {
        (Some(before), Some(after)) => before.id == after.id,
        _ => true,
    };
    allowed
        && same_custodian
        && same_move
        && in_a_move == after.moving.is_some()
        && (before.settings == after.settings || what == Step::SettingsChanged)
        && (before.epoch == after.epoch || what == Step::EpochChanged)
}
