//! Releases.

use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::release::{ContinueRelease, Release};
use bronzeward_client::api::routes;
use bronzeward_client::wording;
use bronzeward_words::id::ReleaseId;
use clap::Subcommand;

use super::common::{Listing, NEWEST, OneMachine, Reason, Record, rows};
use crate::failure::{Done, Failure};
use crate::reach::reach;
use crate::session::{Got, Session};
use crate::value::{self, joined};

reach! {
    "release list": ListReleases;
    "release show": ReadRelease;
    "release config": ReadReleaseReview;
    "release continue": ContinueRelease;
}

#[derive(Subcommand)]
pub enum Command {
    /// List releases, newest first
    List(Listing),
    /// Show a release
    Show(Record),
    /// Print a machine's whole configuration, secrets withheld
    Config {
        #[command(flatten)]
        machine: OneMachine,
        /// Of this release; by default the wanted one
        #[arg(long, value_name = "ID")]
        release: Option<String>,
    },
    /// Let the other machines get a release that has failed on one
    Continue {
        #[command(flatten)]
        release: Record,
        #[command(flatten)]
        reason: Reason,
    },
}

pub fn find(s: &Session, given: &str) -> Done<ReleaseId> {
    s.id("release", routes::ListReleases, given)
}

pub fn title(s: &Session, release: &Release) -> Done<String> {
    Ok(s.with_names(&s.read(routes::ReadDraft::new(release.draft))?.title))
}

/// The latest operation of a release that stops the rest of it.
pub fn failure(s: &Session, release: ReleaseId) -> Done<Option<Got<Operation>>> {
    use bronzeward_words::OperationState::{Failed, Rejected};
    let all = s.list(
        routes::ListOperations,
        &[("release", release.as_str()), NEWEST],
    )?;
    Ok(all
        .into_iter()
        .find(|one| matches!(one.state, Failed | Rejected)))
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::List(listing) => listing.show(
                s,
                "releases",
                &["ID", "CLUSTER", "PUBLISHED", "BY", "TITLE"],
                &|| {
                    let all = s.first(
                        listing.bound(),
                        routes::ListReleases,
                        &[("cluster", &s.within()?), NEWEST],
                    )?;
                    rows(all, |one| {
                        Ok(vec![
                            s.out.id(one.id),
                            s.called(one.cluster),
                            value::time(&one.published_at),
                            s.called(one.published_by.principal),
                            title(s, one)?,
                        ])
                    })
                },
            )?,
            Self::Show(given) => {
                let release = s.read(routes::ReadRelease::new(find(s, &given.id)?))?;
                s.out.record(
                    &release.raw,
                    &[
                        ("Title", title(s, &release)?),
                        ("Release", release.id.to_string()),
                        ("Cluster", s.called(release.cluster)),
                        (
                            "Published",
                            format!(
                                "{} by {}",
                                value::time(&release.published_at),
                                s.called(release.published_by.principal)
                            ),
                        ),
                        ("Draft", release.draft.to_string()),
                        (
                            "Checked for",
                            format!(
                                "Talos {}, Kubernetes {}",
                                release.renderer.machinery_version,
                                release.renderer.kubernetes_version
                            ),
                        ),
                        (
                            "Machines",
                            joined(
                                release
                                    .machines
                                    .iter()
                                    .map(|one| s.called(one.machine))
                                    .collect::<std::collections::BTreeSet<_>>(),
                            ),
                        ),
                        (
                            "Left out",
                            joined(release.left_out.iter().map(|one| s.called(one.machine))),
                        ),
                    ],
                );
            }
            Self::Config { machine, release } => {
                let machine = machine.find(s)?;
                let release = release
                    .map_or_else(|| super::plan::desired(&machine), |given| find(s, &given))?;
                let review = s.read(routes::ReadReleaseReview::new(release, machine.id))?;
                if !s.out.data(&review.raw) {
                    let withheld = || {
                        Failure::new(wording::plain(
                            review.notice.as_deref().unwrap_or("It is withheld."),
                        ))
                    };
                    s.out.line(
                        review
                            .configuration
                            .as_deref()
                            .ok_or_else(withheld)?
                            .trim_end(),
                    );
                }
            }
            Self::Continue { release, reason } => {
                let release = find(s, &release.id)?;
                let failed = failure(s, release)?.ok_or_else(|| {
                    Failure::new("The release has failed on no machine.").next("bronzectl status")
                })?;
                s.out.heading(format!(
                    "{}: {}",
                    super::operation::doing(s, &failed),
                    wording::operation_state(failed.state)
                ));
                super::operation::events(s, failed.id)?;
                let body = ContinueRelease {
                    operation: failed.id,
                    reason: reason.given(s)?,
                };
                s.confirm("Send the same change to the other machines?")?;
                s.out.done(
                    &s.write(routes::ContinueRelease { release }, &body)?.raw,
                    "The other approved plans go on.",
                );
                s.out.next(format!("bronzectl wait {}", s.out.id(release)));
            }
        }
        Ok(())
    }
}
