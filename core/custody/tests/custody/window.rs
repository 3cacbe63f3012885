//! What a cutover needs, beside figures that were worked out by hand.

use bronzeward_custody::window::{Load, MIB, Measured};

use crate::stage::TIMING;

fn host(bucket: u64, packing: u64) -> Measured {
    Measured {
        bucket: Some(bucket * MIB),
        across: Some(10 * MIB),
        packing: Some(packing * MIB),
    }
}

fn load([database, folder, behind]: [u64; 3], across_regions: bool, target: Measured) -> Load {
    Load {
        database: database * MIB,
        folder: folder * MIB,
        behind: behind * MIB,
        across_regions,
        source: host(250, 500),
        target,
    }
}

fn tenths(load: &Load, tries: u32) -> u64 {
    (load.needs(&TIMING, tries) * 10.0).round() as u64
}

// covers: MOV-RDY-2 (what a cutover needs and how many tries fit, to a tenth of a second)
#[test]
fn a_cutover_needs_what_its_sizes_and_the_slower_host_make_it() {
    let (fast, slow) = (host(250, 500), host(30, 40));
    let cases = [
        (load([1, 1, 1], true, fast), 592, Some(2)),
        (load([2048, 16, 16], true, fast), 788, Some(1)),
        (load([2048, 16, 16], false, fast), 756, Some(1)),
        (load([8192, 16, 16], true, fast), 1279, None),
        (load([256, 16, 4], true, slow), 835, Some(1)),
        (load([2048, 16, 16], true, slow), 2527, None),
    ];
    for (load, needs, tries) in &cases {
        assert_eq!(
            (tenths(load, 1), load.tries(&TIMING, 120)),
            (*needs, *tries)
        );
    }
    assert_eq!(tenths(&cases[0].0, 2), 1092);
    assert_eq!(cases[0].0.tries(&TIMING, 900), Some(3));
    assert_eq!(
        load([7168, 16, 16], true, fast).tries(&TIMING, 120),
        Some(1)
    );
    assert_eq!(load([7270, 16, 16], true, fast).tries(&TIMING, 120), None);
}

#[test]
fn where_no_host_has_measured_a_slow_one_is_assumed() {
    let mut unmeasured = load([256, 16, 4], true, Measured::default());
    assert!(tenths(&unmeasured, 1) < 835);
    unmeasured.source = Measured::default();
    assert_eq!(tenths(&unmeasured, 1), 835);
}
