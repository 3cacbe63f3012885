//! Seeds, witnesses and dropped rules of the simulator of apps, and its store against the list that
//! the real one passes.

use std::time::Duration;

use bronzeward_apps::ports::{LocalFile, Runtime};
use bronzeward_custody::{Moment, Region};
use bronzeward_model_hosts::mutate::{self, Fate};
use bronzeward_model_hosts::plan::{Hazard, Plan};
use bronzeward_model_hosts::ports::Port;
use bronzeward_model_hosts::seed::{self, Setting};
use bronzeward_model_hosts::{End, Invariant, Run, Sometimes, TIMING, witness};
use bronzeward_object_cases::{Case, Subject};
use bronzeward_without::Without;
use bronzeward_words::rules::Rule;

const SEEDS: u64 = 40;

fn seeds_are_clean(hazard: Hazard, must_see: &[Sometimes]) {
    let setting = Setting {
        hazard: Some(hazard),
        ..Setting::default()
    };
    let mut unseen = must_see.to_vec();
    for seed in 0..SEEDS {
        let ran = seed::run(seed, &setting);
        assert_eq!(ran.end, Ok(()), "{}", setting.replay(seed));
        unseen.retain(|what| !ran.seen.contains(what));
    }
    assert_eq!(unseen, []);
}

// covers-part: MOV-MOV-3 (some seeds about moves break no invariant and come to rest)
#[test]
fn seeds_about_moves_are_clean() {
    use Sometimes::{MovedAcrossRegions, MovedWithinRegion, Returned};
    seeds_are_clean(
        Hazard::Moves,
        &[MovedWithinRegion, MovedAcrossRegions, Returned],
    );
}

// covers-part: MOV-MOV-3 (some seeds about hosts break no invariant and come to rest)
#[test]
fn seeds_about_hosts_are_clean() {
    use Sometimes::{DiskTakenUp, Loss, Rescued};
    seeds_are_clean(Hazard::Hosts, &[DiskTakenUp, Loss, Rescued]);
}

#[test]
fn a_seed_repeats_its_run_and_another_has_another() {
    let setting = Setting {
        traced: true,
        ..Setting::default()
    };
    let ran = seed::run(1, &setting);
    assert!(ran.trace.contains("tenure-opened"));
    assert!(ran == seed::run(1, &setting));
    assert!(ran.trace != seed::run(2, &setting).trace);
}

#[test]
fn each_witness_holds_with_every_rule() {
    for one in witness::every() {
        let end = one.play(Without::nothing(), false).end;
        assert_eq!(end, Ok(()), "bw-sim-hosts witness {} --trace", one.name);
        let end = one.play_with(1, Without::nothing(), false).end;
        assert_eq!(end, Ok(()), "{} hangs on milliseconds", one.name);
    }
}

// covers-part: MOV-MOV-3 (each rule of apps that no type carries breaks an invariant when it is dropped)
// covers-part: MOV-PRK-4 (a file that lands after its chore is parked by the next patrol, and a patrol leaves a starting tenure alone; neither holds without its rule)
#[test]
fn each_rule_of_apps_is_caught_by_its_witness() {
    let fates = mutate::rules().map(|rule| (rule, mutate::fate(rule, 0)));
    let uncaught: Vec<_> =
        (fates.filter(|(_, fate)| !matches!(fate, Fate::Caught { .. }))).collect();
    assert_eq!(uncaught, [(Rule::CustodyProof, Fate::Type)]);
}

#[test]
fn a_failing_seed_shrinks_to_less_that_fails_in_the_same_way() {
    let setting = Setting {
        rules: Without::rule(Rule::OpenAfterFirstFile),
        ..Setting::default()
    };
    let breaks = |seed, plan: &Plan| {
        matches!(seed::run_plan(seed, plan, &setting).end,
            Err(End::Violated(found)) if found.invariant == Invariant::WholeCopy)
    };
    let short = |seed: &u64| (5..10).contains(&Plan::of(*seed, None).events.len());
    let mut seeds = (0..1000).filter(short);
    let seed = (seeds.find(|seed| breaks(*seed, &Plan::of(*seed, None)))).unwrap();
    let least = seed::shrunk(seed, &setting);
    assert!(least.events.len() < 5, "{least:?}");
    assert!(breaks(seed, &least));
}

struct Store {
    server: Port,
    near: Port,
    far: Port,
}

impl Subject for Store {
    type Control = Port;
    type Region = Port;
    type Lanes = Port;

    fn control(&self) -> &Port {
        &self.server
    }

    fn region(&self) -> &Port {
        &self.near
    }

    fn lanes(&self) -> &Port {
        &self.far
    }

    fn region_name(&self) -> Region {
        self.near.region()
    }

    fn now(&self) -> Moment {
        self.server.now()
    }

    fn signed_for(&self) -> Duration {
        TIMING.signed_for
    }

    fn file(&self, content: u8) -> LocalFile {
        self.near.file_of(content)
    }

    fn content(&self, file: &LocalFile) -> Option<u8> {
        self.near.byte_of(file)
    }
}

#[test]
fn the_simulated_store_passes_the_cases_of_the_real_one() {
    for &case in Case::ALL {
        let ended = Run::on_ports(|[server, near, far]| async move {
            bronzeward_object_cases::run(case, &Store { server, near, far }).await;
        });
        assert_eq!(ended, Ok(()), "{case:?}");
    }
}
