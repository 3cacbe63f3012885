//! Where a start begins, and which losses it names.

use bronzeward_custody::{Beginning, Custody, Tag};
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
