//! Statements, interleaved by hand: who waits, for whom, and what is then so.

mod draft;
mod operation;

use bronzeward_words::id::MachineId;

use super::LEAST;

#[test]
fn the_least_identifier_sorts_before_the_ends_of_the_numbers_and_their_middle() {
    let least = MachineId::from_bits(LEAST);
    for place in 0..128 {
        for bits in [1 << place, !(1 << place), u128::MAX << place, 0, u128::MAX] {
            assert!(MachineId::from_bits(bits) >= least);
        }
    }
}
