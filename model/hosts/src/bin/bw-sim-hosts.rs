//! The command line of the simulator of apps, behind `./dev sim` and `./dev mutate`.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Instant;

use bronzeward_model_hosts::mutate::{self, Fate};
use bronzeward_model_hosts::plan::{Hazard, Plan};
use bronzeward_model_hosts::seed::{self, Setting};
use bronzeward_model_hosts::sweep::sweep;
use bronzeward_model_hosts::{End, trace, witness};
use bronzeward_without::Without;
use clap::{Parser, Subcommand};

/// From so many seeds on, a sweep must have seen all that happens sometimes.
const TELLING: u64 = 1_000;
/// A sweep ends when so many have failed.
const FAILURES_MOST: usize = 20;

/// A closed standard output ends nothing.
macro_rules! say {
    ($($text:tt)+) => {{
        let _closed = writeln!(std::io::stdout(), $($text)+);
    }};
}

#[derive(Parser)]
#[command(about = "Runs agents and stewards in a simulated world")]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Runs seeds; with --seed, one seed with its trace.
    Sim {
        /// How many seeds.
        #[arg(long, default_value_t = TELLING)]
        seeds: u64,
        /// The first of them.
        #[arg(long, default_value_t = 0)]
        from: u64,
        /// One seed, with its whole trace.
        #[arg(long, conflicts_with = "shrink")]
        seed: Option<u64>,
        /// The least of a seed's world that still fails as the seed does, with its trace.
        #[arg(long)]
        shrink: Option<u64>,
        /// Rules to drop, separated by commas.
        #[arg(long, default_value = "")]
        without: String,
        /// What every seed is about: moves, hosts, or apps for both in turn.
        #[arg(long, default_value = "apps")]
        hazard: String,
        /// The folder in which the figures of a clean sweep are kept.
        #[arg(long, conflicts_with_all = ["from", "seed", "shrink", "without"])]
        record: Option<PathBuf>,
    },
    /// Plays the witnesses whose name has this part, or all.
    Witness {
        #[arg(default_value = "")]
        part: String,
        #[arg(long)]
        trace: bool,
        /// Rules to drop, separated by commas.
        #[arg(long, default_value = "")]
        without: String,
    },
    /// Drops every rule of apps in turn, or one, and says what caught it.
    Mutate {
        rule: Option<String>,
        /// Over how many seeds each is dropped, beside its witness.
        #[arg(long, default_value_t = 300)]
        seeds: u64,
    },
}

fn main() -> ExitCode {
    match serve(Arguments::parse().command) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("bw-sim-hosts: {error}");
            ExitCode::FAILURE
        }
    }
}

fn serve(command: Command) -> Result<bool, String> {
    let named = |names: &str| Without::named(names).map_err(|error| error.to_string());
    match command {
        Command::Sim {
            seeds,
            from,
            seed,
            shrink,
            without,
            hazard,
            record,
        } => {
            let known = Hazard::ALL.into_iter().find(|one| one.name() == hazard);
            if known.is_none() && hazard != "apps" {
                return Err("the hazards of apps are moves and hosts; apps is both".to_owned());
            }
            let setting = Setting {
                rules: named(&without)?,
                hazard: known,
                traced: seed.or(shrink).is_some(),
            };
            Ok(match (seed, shrink) {
                (Some(seed), _) => one(seed, &Plan::of(seed, known), &setting),
                (_, Some(seed)) => one(seed, &seed::shrunk(seed, &setting), &setting),
                _ => match (many(from..from.saturating_add(seeds), &setting), record) {
                    (Some(figures), Some(folder)) => keep(&folder, &hazard, seeds, &figures)?,
                    (clean, _) => clean.is_some(),
                },
            })
        }
        Command::Witness {
            part,
            trace,
            without,
        } => witnesses(&part, named(&without)?, trace),
        Command::Mutate { rule, seeds } => {
            let wanted = |name| rule.as_deref().is_none_or(|rule| rule == name);
            let rules: Vec<_> = mutate::rules().filter(|one| wanted(one.name())).collect();
            if rules.is_empty() {
                return Err(format!(
                    "no rule of apps is called {}",
                    rule.unwrap_or_default()
                ));
            }
            // A witness that fails with every rule catches nothing.
            let (sound, mut missed) = (witnesses("", Without::nothing(), false)?, 0);
            for rule in rules {
                let fate = mutate::fate(rule, seeds);
                missed += usize::from(matches!(fate, Fate::Missed(_)));
                say!("{}: {fate}", rule.name());
            }
            say!("{missed} missed");
            Ok(sound && missed == 0)
        }
    }
}

fn worded(end: &Result<(), End>) -> String {
    match end {
        Ok(()) => "clean".to_owned(),
        Err(End::Violated(found)) => format!("{}: {}", found.invariant, found.say),
        Err(End::Error(error)) => format!("ERROR: {error}"),
    }
}

fn one(seed: u64, plan: &Plan, setting: &Setting) -> bool {
    say!("seed {seed}: {}, {:?}", plan.hazard.name(), plan.weather);
    trace::hear_logs();
    let ran = seed::run_plan(seed, plan, setting);
    say!("{}{}", ran.trace, worded(&ran.end));
    say!("seed {seed}: {}", setting.replay(seed));
    ran.end.is_ok()
}

/// Only if the witnesses hold too.
fn keep(folder: &Path, hazard: &str, seeds: u64, figures: &str) -> Result<bool, String> {
    if !witnesses("", Without::nothing(), false)? {
        return Ok(false);
    }
    let file = folder.join(format!("last-sweep-{hazard}.txt"));
    let text = format!("./dev sim --hazard {hazard} --seeds {seeds} --record\n{figures}\n");
    std::fs::write(&file, text).map_err(|error| format!("{}: {error}", file.display()))?;
    Ok(true)
}

/// The figures, if the sweep was clean.
fn many(seeds: std::ops::Range<u64>, setting: &Setting) -> Option<String> {
    say!("seeds {seeds:?}");
    let began = Instant::now();
    let report = sweep(seeds, setting, FAILURES_MOST);
    let (seeds, steps) = (report.seeds, report.steps);
    let rate = seeds as f64 / began.elapsed().as_secs_f64();
    let mut lines = vec![format!("{seeds} seeds, {steps} steps, {rate:.0} seeds/s")];
    let seen = report.seen.iter();
    lines.extend(seen.map(|(what, count)| format!("{count:>8}  seeds saw {what:?}")));
    let figures = lines.join("\n");
    say!("{figures}");
    let telling = seeds >= TELLING && setting.hazard.is_none();
    let mut never = report.never_seen();
    never.retain(|_| telling);
    for what in &never {
        say!("never seen: {what:?}");
    }
    let clean = report.failed.is_empty() && never.is_empty();
    for (seed, end) in report.failed {
        say!(
            "seed {seed}: {}\n    {}",
            worded(&Err(end)),
            setting.replay(seed)
        );
    }
    clean.then_some(figures)
}

fn witnesses(part: &str, rules: Without, traced: bool) -> Result<bool, String> {
    let found: Vec<_> = (witness::every().filter(|one| one.name.contains(part))).collect();
    if found.is_empty() {
        return Err(format!("no witness is called {part}"));
    }
    if traced {
        trace::hear_logs();
    }
    let mut failed = 0;
    for one in &found {
        let ran = one.play(rules, traced);
        failed += usize::from(ran.end.is_err());
        if traced || ran.end.is_err() {
            say!("{}witness {}: {}", ran.trace, one.name, worded(&ran.end));
        }
    }
    say!("{} of {} witnesses hold", found.len() - failed, found.len());
    Ok(failed == 0)
}
