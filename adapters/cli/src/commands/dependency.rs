//! The secrets and keys in OpenBao that releases need.

use bronzeward_client::api::routes;
use clap::Subcommand;

use super::common::{Listing, Record, rows};
use crate::failure::Done;
use crate::reach::reach;
use crate::session::Session;
use crate::value::{self, joined};

reach! {
    "dependency list": ListDependencies;
    "dependency show": ReadDependency, ListDependencyReleases;
    "dependency alerts": ListDependencyAlerts, ListAlertsOfDependency;
}

#[derive(Subcommand)]
pub enum Command {
    /// List them, with what OpenBao last said of each
    List {
        /// Only of this class
        #[arg(long, value_parser = ["retained", "blocked", "lost", "unknown"])]
        class: Option<String>,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show one, with the releases that need it
    Show(Record),
    /// List the alerts about them
    Alerts {
        /// Only of this dependency
        id: Option<String>,
        #[command(flatten)]
        listing: Listing,
    },
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        let find = |given: &str| s.id("dependency", routes::ListDependencies, given);
        match self {
            Self::List { class, listing } => listing.show(
                s,
                "dependencies",
                &["ID", "CLASS", "VERSION", "IN OPENBAO"],
                &|| {
                    rows(
                        s.first(
                            listing.limit,
                            routes::ListDependencies,
                            &[("class", &joined(&class))],
                        )?,
                        |one| {
                            let class = joined(
                                [
                                    Some(one.class.as_str()),
                                    one.reason.as_deref(),
                                    one.stale.then_some("not checked lately"),
                                ]
                                .into_iter()
                                .flatten(),
                            );
                            Ok(vec![
                                s.out.id(one.id),
                                class,
                                one.version.to_string(),
                                one.object.clone(),
                            ])
                        },
                    )
                },
            ),
            Self::Show(given) => {
                let one = s.read(routes::ReadDependency::new(find(&given.id)?))?;
                let releases = s.list(routes::ListDependencyReleases::new(one.id), &[])?;
                s.out.record(
                    &one.raw,
                    &[
                        ("Dependency", one.id.to_string()),
                        (
                            "In OpenBao",
                            format!("{}, version {}", one.object, one.version),
                        ),
                        ("Class", one.class.clone()),
                        ("Reason", joined(&one.reason)),
                        (
                            "Checked",
                            one.recorded_at
                                .as_ref()
                                .map_or("never".into(), value::relative),
                        ),
                        (
                            "Needed by",
                            joined(releases.iter().map(|needing| s.out.id(needing.release))),
                        ),
                    ],
                );
                Ok(())
            }
            Self::Alerts { id, listing } => listing.show(
                s,
                "alerts",
                &["TIME", "ALERT", "CLASS", "REASON", "DEPENDENCY"],
                &|| {
                    let alerts = match &id {
                        Some(given) => s.first(
                            listing.limit,
                            routes::ListAlertsOfDependency::new(find(given)?),
                            &[],
                        )?,
                        None => s.first(listing.limit, routes::ListDependencyAlerts, &[])?,
                    };
                    rows(alerts, |one| {
                        Ok(vec![
                            value::time(&one.at),
                            one.kind.clone(),
                            joined(&one.class),
                            joined(&one.reason),
                            joined(one.dependency.map(|id| s.out.id(id))),
                        ])
                    })
                },
            ),
        }
    }
}
