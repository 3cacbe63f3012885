//! Counts, and then only what needs somebody.

use std::collections::BTreeMap;

use bronzeward_client::api::bodies::cluster::Cluster;
use bronzeward_client::api::bodies::recovery::RecoveryMode;
use bronzeward_client::api::routes;
use bronzeward_client::deciding::UNDER_WAY;
use bronzeward_client::wording::{apps, count};
use clap::Args;
use serde_json::json;

use super::cluster::Named;
use super::common::NEWEST;
use super::observed::waiting::Decisions;
use super::why;
use crate::drafting::Drafting;
use crate::failure::{Done, Exit, Failure};
use crate::reach::reach;
use crate::session::{Session, name};
use crate::value::joined;

reach! {
    "status": ReadServer, ReadRecovery, ListMachines, ListPlans;
}

#[derive(Args)]
pub struct Status {
    #[command(flatten)]
    named: Named,
    /// Exit with 2 if anything waits
    #[arg(long)]
    check: bool,
}

/// Who waits, by what for and the command that goes on.
type Waiting = BTreeMap<(&'static str, String), Vec<String>>;

impl Status {
    pub fn run(self, s: &Session) -> Done {
        let chosen = self.named.name.as_ref().or(s.context.cluster.as_ref());
        let clusters = match chosen {
            Some(name) => vec![s.cluster_named(Some(name))?],
            None => s.list(routes::ListClusters, &[("order", "oldest")])?,
        };
        let only = chosen.and(clusters.first()).map(|cluster| cluster.id);
        let decisions = Decisions::read(s, &UNDER_WAY, only)?;
        let apps = super::app::show::all(s)?;
        let mut warnings = [warnings(s)?, decisions.warnings.clone()].concat();
        warnings.extend(apps.iter().flat_map(|app| apps::warnings(app)));
        if !apps.is_empty() {
            for host in s.list(routes::ListHosts, &[])? {
                warnings.extend(apps::silence(&host, apps.iter().map(|app| &**app)));
            }
        }
        warnings.iter().for_each(|warning| s.out.warn(warning));
        if clusters.is_empty() && apps.is_empty() {
            s.out.say("No cluster is recorded yet.");
            s.out.next("bronzectl cluster add NAME --from-talosctl");
        }
        let mut all = Vec::new();
        for cluster in &clusters {
            for ((state, command), machines) in of(s, cluster)? {
                say(s, state, &machines, &command);
                all.push(json!({ "cluster": cluster.name, "state": state, "machines": machines, "command": command }));
            }
            if let Some(own) = Drafting::current(s, cluster.id)? {
                s.out.say(format!(
                    "  your draft \"{}\" is not published\n      bronzectl draft show{}",
                    own.draft.title,
                    s.naming(cluster.id)
                ));
            }
        }
        for (at, (state, names, command)) in decisions.by_state(s).into_iter().enumerate() {
            if at == 0 {
                s.out.heading("Decisions about outside systems");
            }
            say(s, state, &names, &command);
            all.push(json!({ "cluster": null, "state": state, "machines": [], "decisionsFor": names, "command": command }));
        }
        let needy = apps
            .iter()
            .filter_map(|app| Some((&app.name, apps::needs(app)?)));
        for (at, (app, (state, command))) in needy.enumerate() {
            if at == 0 {
                s.out.heading("Apps");
            }
            say(s, state, std::slice::from_ref(app), &command);
            all.push(json!({ "cluster": null, "state": state, "machines": [], "app": app, "command": command }));
        }
        s.out.data(&json!({ "waiting": all, "warnings": warnings }));
        match all.is_empty() && warnings.is_empty() {
            true if !clusters.is_empty() => s.out.say("Nothing waits."),
            false if self.check => return Err(Failure::silent(Exit::Changes)),
            _ => {}
        }
        Ok(())
    }
}

fn say(s: &Session, state: &str, names: &[String], command: &str) {
    let more = names
        .len()
        .checked_sub(8)
        .filter(|more| *more > 0 && s.out.on_terminal());
    let names = more.map_or(joined(names), |more| {
        format!("{} and {more} more", joined(&names[..8]))
    });
    s.out.say(format!("  {state}: {names}\n      {command}"));
}

fn warnings(s: &Session) -> Done<Vec<String>> {
    let mut warnings = Vec::new();
    if s.read(routes::ReadRecovery)?.mode == RecoveryMode::Recovery {
        warnings
            .push("Bronzeward was restored from a backup: bronzectl recovery status".to_owned());
    }
    if let Some(peers) = s
        .read(routes::ReadServer)?
        .body
        .peers
        .filter(|peers| peers.provider != "ok")
    {
        warnings.push(format!("OpenBao: {}", peers.provider));
    }
    for class in ["lost", "blocked"] {
        if !s
            .first(Some(1), routes::ListDependencies, &[("class", class)])?
            .is_empty()
        {
            warnings.push(format!("A secret or key that a release needs is {class}: bronzectl dependency list --class {class}"));
        }
    }
    Ok(warnings)
}

/// Prints a cluster's counts.
fn of(s: &Session, cluster: &Cluster) -> Done<Waiting> {
    let within = ("cluster", cluster.id.as_str());
    let machines = s.machines(cluster.id)?;
    let mut plans = Vec::new();
    let wanted: std::collections::BTreeSet<_> = machines
        .iter()
        .filter_map(|machine| machine.desired)
        .collect();
    for release in wanted {
        plans.extend(s.list(routes::ListPlans, &[("release", release.as_str()), NEWEST])?);
    }
    let (mut waiting, mut fine, naming) = (Waiting::new(), 0, s.naming(cluster.id));
    for machine in &machines {
        let Some(standing) = why::standing(s, machine, &plans)? else {
            fine += 1;
            continue;
        };
        let command = match (standing.for_all, &machine.waiting_for) {
            // What holds a machine back is read before anything is done about it.
            (_, Some(_)) => waiting
                .keys()
                .find(|(state, _)| *state == standing.state)
                .map_or(
                    format!("bronzectl why {}{naming}", name(machine)),
                    |(_, first)| first.clone(),
                ),
            (Some(command), None) => format!("bronzectl {command}{naming}"),
            (None, None) => s.with_names(&joined(standing.advice.command)),
        };
        waiting
            .entry((standing.state, command))
            .or_default()
            .push(name(machine));
    }
    for import in s.list(routes::ListIngestions, &[within, ("state", "paused")])? {
        let command = format!("bronzectl import review {}", s.out.id(import.id));
        waiting.insert(
            ("import waits for review", command),
            import
                .machine
                .iter()
                .map(|machine| s.called(machine))
                .collect(),
        );
    }
    s.out.heading(format!(
        "{}: {}, {fine} up to date",
        cluster.name,
        count(machines.len(), "machine")
    ));
    Ok(waiting)
}
