//! What the last long sweep went through. Only a clean one is recorded.

use bronzeward_model_hosts::Sometimes;

const SEEDS: u64 = 30_000;

fn recorded() -> String {
    let command = format!("./dev sim --hazard apps --seeds {SEEDS} --record");
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../last-sweep-apps.txt");
    let sweep = std::fs::read_to_string(file).expect(&command);
    assert!(sweep.starts_with(&format!("{command}\n{SEEDS} seeds, ")));
    sweep
}

fn seeds_that_saw(sweep: &str, what: Sometimes) -> u64 {
    let ending = format!("seeds saw {what:?}");
    let count = sweep.lines().find_map(|line| line.strip_suffix(&ending));
    count.map_or(0, |count| count.trim().parse().unwrap())
}

// covers: MOV-MOV-3 (each rule of apps is caught, and 30,000 clean worlds are recorded)
#[test]
fn the_figures_of_a_clean_sweep_are_recorded() {
    let sweep = recorded();
    for &what in Sometimes::ALL {
        assert_ne!(seeds_that_saw(&sweep, what), 0, "{what:?}");
    }
}

// covers: MOV-PRK-4 (the next patrol parks what appears after every chore, and in 1,000 recorded worlds a patrol beside a starting app touched nothing alive)
#[test]
fn a_thousand_of_its_worlds_had_a_patrol_beside_a_start() {
    let seeds = seeds_that_saw(&recorded(), Sometimes::PatrolBesideStart);
    assert!(seeds >= 1_000, "{seeds}");
}
