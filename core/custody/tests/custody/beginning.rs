//! Where a start begins, and which losses it names.

use bronzeward_custody::{Beginning, Custody, Marks, Origin, Stay, StopProof, Tag};
use bronzeward_without::Without;

use crate::stage::*;

fn takes_disk_up(custody: &Custody, tagged: u64, boot: &str) -> bool {
    let tag = Tag {
        tenure: tagged,
        boot: "this".to_owned(),
    };
    let from = custody.beginning(&Without::nothing(), &dub(), Some(&tag), boot);
    from == Beginning::Disk { kept: tagged }
}

fn killed_before_its_tag(custody: &Custody, kept: u64, lineage: char) -> Custody {
    taken(custody.begin(&with(5), &begun(dub(), lineage, Beginning::Disk { kept })))
}

fn lost(custody: &Custody) -> Vec<(u64, Option<u64>)> {
    let losses = custody.losses.iter();
    losses.map(|loss| (loss.tenure, loss.position)).collect()
}

#[test]
fn a_disk_is_taken_up_only_where_nobody_wrote_since_and_the_machine_stayed_on() {
    let first = tenure(&serving());
    assert!(takes_disk_up(&serving(), first, "this"));
    assert!(!takes_disk_up(&serving(), first, "another"));
    assert!(!takes_disk_up(&returning(), first, "this"));
    let taken_back = taken(arriving().time_out(&with(136)));
    assert!(takes_disk_up(&taken_back, first, "this"));
    let twice = killed_before_its_tag(&killed_before_its_tag(&serving(), first, 'g'), first, 'h');
    assert!(takes_disk_up(&twice, first, "this"));
}

#[test]
fn all_tenures_of_a_disk_that_is_not_taken_up_are_losses() {
    let first = tenure(&serving());
    let second = killed_before_its_tag(&serving(), first, 'g');
    assert_eq!(lost(&second), []);
    let restarted = taken(second.begin(&with(6), &afresh(dub(), 'h')));
    assert_eq!(
        lost(&restarted),
        [(first, Some(7)), (tenure(&second), None)]
    );
    assert!(restarted.losses.iter().all(|loss| loss.kept_aside));
}

#[test]
fn a_closed_tenure_is_no_loss_and_one_of_a_lost_host_is_not_kept_aside() {
    let closed = taken(serving().close(&with(5), tenure(&serving()), &proof(Some(7))));
    assert_eq!(
        lost(&taken(closed.begin(&with(6), &afresh(dub(), 'h')))),
        []
    );
    let rescued = taken(stranded().rescue(&with(41), &stay('c', "ie")));
    let begun = taken(rescued.begin(&with(42), &afresh(stay('c', "ie"), 'h')));
    assert_eq!(lost(&begun), [(tenure(&serving()), Some(7))]);
    let loss = &begun.losses[0];
    assert_eq!((loss.host, loss.kept_aside), (dub().host, false));
}

#[test]
fn what_a_lost_target_wrote_is_named_once() {
    let first = tenure(&on_trial());
    let restarted = taken(on_trial().begin(&with(25), &afresh(lon(), 'h')));
    let returning = taken(restarted.lose_host(&with(40), &off(lon())));
    let back = taken(returning.begin(&with(41), &afresh(dub(), 'i')));
    let named: Vec<_> = back.losses.iter().map(|loss| loss.tenure).collect();
    assert_eq!(named, [first, tenure(&restarted)]);
    assert_eq!(back.data, arriving().data);
    // The source goes on without the target's lineage, so no position of that is kept.
    assert!(back.losses.iter().all(|loss| loss.position.is_none()));
}

fn leaving(unanswered: u64) -> StopProof {
    proof(Some(7)).leaving(&Without::nothing(), Marks::default(), unanswered)
}

fn continues(custody: &Custody, stay: &Stay, from: &Beginning) -> bool {
    (custody.to_continue(&Without::nothing(), stay, from)).is_some()
}

const STORED: Beginning = Beginning::Stored(Origin::Nothing);

#[test]
fn only_a_lineage_of_the_own_region_whose_tenure_closed_with_every_answer_is_continued() {
    let first = tenure(&serving());
    let closed = |unanswered| taken(serving().close(&with(5), first, &leaving(unanswered)));
    let disk = Beginning::Disk { kept: first };
    assert!(continues(&closed(0), &dub(), &disk) && continues(&closed(0), &dub(), &STORED));
    assert!(!continues(&closed(0), &lon(), &STORED));
    assert!(!continues(&closed(1), &dub(), &disk));
    assert!(!continues(&serving(), &dub(), &disk));

    // Until it opens, a tenure has sent nothing, but its program may have written to the disk.
    let begun = killed_before_its_tag(&closed(0), first, 'f');
    assert!(continues(&begun, &dub(), &STORED) && !continues(&begun, &dub(), &disk));
    let open = taken(begun.open(&with(6), tenure(&begun)));
    assert!(!continues(&open, &dub(), &STORED));
    assert_eq!(open.chores, []);
}

#[test]
fn a_source_takes_back_a_lineage_that_its_lost_target_continued_as_far_as_it_reaches() {
    let of = (the_move(), tenure(&stopping()));
    let arriving = taken(stopping().hand_over(&with(21), of, &leaving(0), None));
    let target = Stay {
        region: dub().region,
        ..lon()
    };
    let mut near = arriving.clone();
    near.stays = vec![dub(), target.clone()];
    let on_trial = started(&near, &afresh(target.clone(), 'f'), 22);
    assert!(!on_trial.is_as_handed_over());
    let back = taken(on_trial.lose_host(&with(40), &off(target)));
    let (before, after) = (arriving.data.unwrap(), back.data.clone().unwrap());
    assert_eq!((after.lineage, after.position), (before.lineage, None));
    assert!(!continues(&back, &dub(), &STORED));
    assert_eq!(lost(&back), [(tenure(&on_trial), None)]);
}
