//! Hosts: the machines whose agents run apps.

use bronzeward_client::api::bodies::host::{EnrolHost, Host, ReportHostLost, Stake};
use bronzeward_client::api::routes;
use bronzeward_client::wording::apps as wording;
use bronzeward_words::apps::{CustodyKind, Restart};
use clap::{Args, Subcommand};

use super::app::{self, show};
use super::common::{Confirmation, Listing, rows};
use super::shell;
use crate::failure::{Done, Failure};
use crate::folder::yaml::quoted;
use crate::follow::until;
use crate::reach::reach;
use crate::session::{Got, Session, begins, one};
use crate::value::{self, joined};

reach! {
    "host list": ListHosts;
    "host show": ReadHost;
    "host add": EnrolHost;
    "host lost": ReadStakes, ReportHostLost;
}

#[derive(Subcommand)]
pub enum Command {
    /// List the hosts, with their apps and when each was last heard of
    List(Listing),
    /// Show a host, and what its agent said last
    Show(OneHost),
    /// Record a host, and print the first lines of its agent's configuration
    Add {
        /// What to call it
        name: String,
        /// Its region; the hosts of one share a bucket
        #[arg(long)]
        region: String,
        /// The same machine in the inventory, of which the power check is then told
        #[arg(long, add = shell::machines())]
        machine: Option<String>,
    },
    /// Give up a host whose machine is off for good; its apps are stranded
    Lost {
        #[command(flatten)]
        host: OneHost,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

#[derive(Args)]
pub struct OneHost {
    /// Its name, or the start of its identifier
    #[arg(add = shell::hosts())]
    host: String,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::List(listing) => list(s, &listing),
            Self::Show(given) => show(s, &find(s, &given.host)?),
            Self::Add {
                name,
                region,
                machine,
            } => add(s, &name, &region, machine.as_deref()),
            Self::Lost { host, confirmation } => lost(s, &find(s, &host.host)?, &confirmation),
        }
    }
}

pub fn find(s: &Session, given: &str) -> Done<Got<Host>> {
    among(s.list(routes::ListHosts, &[])?, given)
}

fn fits(host: &Host, given: &str) -> bool {
    host.name == given || begins(host.id.as_str(), given)
}

/// A lost host's name may be another's by now.
fn among(mut all: Vec<Got<Host>>, given: &str) -> Done<Got<Host>> {
    all.retain(|host| fits(host, given));
    if all.iter().any(|host| host.lost_at.is_none()) {
        all.retain(|host| host.lost_at.is_none());
    }
    one("host", all, |host| format!("{}  {}", host.id, host.name))
}

/// A host's identifier, or the name of a region that no host is called by.
pub fn or_region(s: &Session, given: &str) -> Done<String> {
    let all = s.list(routes::ListHosts, &[])?;
    if all.iter().any(|host| fits(host, given)) {
        return Ok(among(all, given)?.id.to_string());
    }
    match all.iter().any(|host| host.region == given) {
        true => Ok(given.to_owned()),
        false => Err(Failure::new("There is no such host or region.").next("bronzectl host list")),
    }
}

fn heard(host: &Host) -> String {
    let card = host.card.as_ref();
    card.map_or("never".to_owned(), |card| value::relative(&card.at))
}

fn free(host: &Host) -> String {
    let gibibytes = host
        .card
        .iter()
        .map(|card| card.free_bytes as f64 / f64::from(1 << 30));
    joined(gibibytes.map(|free| format!("{free:.1} GiB")))
}

fn list(s: &Session, listing: &Listing) -> Done {
    let heads = ["NAME", "REGION", "STATE", "HEARD", "FREE", "APPS"];
    listing.show(s, "hosts", &heads, &|| {
        let apps = s.list(routes::ListApps, &[("order", "oldest")])?;
        let mut all = s.list(routes::ListHosts, &[])?;
        all.sort_by_key(|host| (host.lost_at.is_some(), host.name.clone()));
        rows(all, |host| {
            let its = apps.iter().filter(|app| app.custodian == Some(host.id));
            Ok(vec![
                host.name.clone(),
                host.region.clone(),
                wording::host_state(host).to_owned(),
                heard(host),
                free(host),
                joined(its.map(|app| &app.name)),
            ])
        })
    })
}

fn show(s: &Session, host: &Got<Host>) -> Done {
    if s.out.data(&host.raw) {
        return Ok(());
    }
    let apps = s.list(routes::ListApps, &[("host", host.id.as_str())])?;
    let card = host.card.as_ref();
    let troubles = card.iter().flat_map(|card| &card.troubles);
    let troubles = troubles.map(|it| format!("{}: {}", s.called(it.app), it.say));
    let found = "in the control bucket; the database had lost it";
    s.out.fields(&[
        ("Host", format!("{}  {}", host.name, host.id)),
        ("Region", host.region.clone()),
        ("Machine", joined(host.machine.map(|id| s.called(id)))),
        ("State", wording::host_state(host).to_owned()),
        ("Lost", joined(host.lost_at.as_ref().map(value::time))),
        ("Found", joined(host.found.then_some(found))),
        ("Heard", heard(host)),
        ("Agent", joined(card.map(|card| &card.version))),
        ("Free", free(host)),
        ("Apps", joined(apps.iter().map(|app| &app.name))),
        ("Troubles", troubles.collect::<Vec<_>>().join("\n")),
        ("Asked", show::pending(s, &host.instructions)),
    ]);
    let ours = s.read(routes::ReadServer)?.body.apps;
    if (card.zip(ours)).is_some_and(|(card, ours)| card.recipient != ours.recipient) {
        s.out.warn("Its key is not the deployment's.");
    }
    Ok(())
}

fn add(s: &Session, name: &str, region: &str, machine: Option<&str>) -> Done {
    let body = EnrolHost {
        name: value::label("The name", name)?,
        region: value::label("--region", region)?,
        machine: (machine.map(|given| Done::Ok(s.machine(given)?.id))).transpose()?,
    };
    let host = s.write(routes::EnrolHost, &body)?;
    s.out.note(format!(
        "{name} is recorded. Its agent.yaml begins with these lines:"
    ));
    // To the agent's reader of YAML, as to most, these are booleans.
    let text = |word: &str| match word {
        "y" | "n" | "yes" | "no" | "on" | "off" => format!("\"{word}\""),
        _ => quoted(word),
    };
    let (id, name, region) = (host.id, text(&host.name), text(&host.region));
    let lines = format!("host: {id}\nname: {name}\nregion: {region}");
    s.out.done(&host.raw, lines);
    Ok(())
}

fn at_stake(stake: &Stake) -> Vec<String> {
    let writes = match (&stake.stored_in, stake.tenures.is_empty()) {
        (_, true) => "nothing".to_owned(),
        (None, false) => "all that it has written".to_owned(),
        (Some(_), false) => format!("the last writes of tenure {}", joined(&stake.tenures)),
    };
    let region = stake.stored_in.as_deref().unwrap_or("any region");
    let then = match (stake.kind, stake.restart) {
        (CustodyKind::Arriving | CustodyKind::Retreating, _) => "goes back to its source".into(),
        (CustodyKind::Deleting, _) => "is gone".to_owned(),
        (_, Some(Restart::Anywhere)) => format!("starts on a host of {region}"),
        _ => format!("waits for a rescue in {region}"),
    };
    let since = joined(stake.since.as_ref().map(value::time));
    vec![stake.name.clone(), since, writes, then]
}

fn lost(s: &Session, host: &Got<Host>, confirmation: &Confirmation) -> Done {
    let (id, name) = (host.id, &host.name);
    let stakes = s.read(routes::ReadStakes::new(id))?.body;
    let state = wording::host_state(host);
    let heard = heard(host);
    s.out
        .say(format!("{name}: {state}, last heard of {heard}."));
    match stakes.apps.is_empty() {
        true => s.out.say("It has no app."),
        false => s.out.table(
            &["APP", "THERE SINCE", "MAY BE GONE", "THEN"],
            stakes.apps.iter().map(at_stake).collect(),
        ),
    }
    let consequence = "If its machine is off, this host never runs an app again. \
        That cannot be undone.";
    confirmation.of(s, name, consequence)?;
    let body = ReportHostLost {
        stakes: stakes.digest,
    };
    let asked = s.write(routes::ReportHostLost::new(id), &body);
    let asked = asked.map_err(app::shown_otherwise)?;
    let again = format!("bronzectl host show {name}");
    let now = until(s, &again, || {
        let now = s.read(routes::ReadHost::new(id))?;
        let done = app::outcome(&now.instructions, |one| one.id == asked.id, &again)?;
        Ok(done.then_some(now))
    })?;
    let said = format!("{name} is lost: its machine is off.");
    s.out.done(&now.raw, said);
    for app in s.list(routes::ListApps, &[])? {
        let its = |stake: &Stake| stake.app == app.id && stake.restart != Some(Restart::Anywhere);
        if let Some((_, next)) = wording::needs(&app).filter(|_| stakes.apps.iter().any(its)) {
            s.out.next(next);
        }
    }
    Ok(())
}
