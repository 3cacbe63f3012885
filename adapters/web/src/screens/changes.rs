//! The releases, newest first, and one machine's configuration in a release.

use std::collections::BTreeSet;

use askama::Template;
use bronzeward_client::api::bodies::release::{Release, ReleaseReview};
use bronzeward_client::api::routes;
use bronzeward_client::wording;

use super::change;
use crate::behind;
use crate::failure::Result;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Tag, Tone};
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "changes.html")]
struct Changes<'a> {
    visit: &'a Visit,
    names: &'a Names,
    rows: Vec<(&'a Release, BTreeSet<Tag>)>,
    older: Option<String>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let filters = [("cluster", visit.query.one("cluster"))];
    let (mut names, releases, plans) = tokio::try_join!(
        Names::read(&visit),
        visit.page(
            routes::ListReleases,
            &filters,
            visit.query.one("cursor"),
            20
        ),
        change::open_plans(&visit, ""),
    )?;
    behind::ignore_form(&visit, &mut names.machines, &plans).await?;
    let mut rows = Vec::new();
    for release in &releases.items {
        let draft = visit.read(routes::ReadDraft::new(release.draft)).await?;
        names.learn(&release.id, draft.title);
        let open = plans.iter().filter(|plan| plan.release == release.id);
        let mut tags: BTreeSet<_> = open.map(show::plan).collect();
        if tags.is_empty() {
            tags.insert(standing(&names, release));
        }
        rows.push((release, tags));
    }
    let publishers = releases
        .items
        .iter()
        .map(|one| one.published_by.principal)
        .collect();
    names.learn_people(&visit, publishers).await?;
    Page::new(
        "Changes",
        &Changes {
            visit: &visit,
            names: &names,
            rows,
            older: visit.older(releases.next),
        },
    )
}

fn standing(names: &Names, release: &Release) -> Tag {
    let wanting = || {
        names
            .machines
            .iter()
            .filter(|one| one.desired == Some(release.id))
    };
    match wanting().filter(|one| one.pending_convergence).count() {
        _ if wanting().count() == 0 => Tone::Plain.tag("has a newer release"),
        0 => Tone::Good.tag("applied"),
        behind => Tone::Waits.tag(&format!("{} to go", wording::count(behind, "machine"))),
    }
}

#[derive(Template)]
#[template(path = "configuration.html")]
struct Configuration {
    names: Names,
    review: ReleaseReview,
}

pub async fn configuration(visit: Visit) -> Result<Page> {
    let review = visit
        .read(routes::ReadReleaseReview::new(visit.at(2)?, visit.at(4)?))
        .await?;
    let mut names = Names::read(&visit).await?;
    names
        .learn_releases(&visit, [review.release].into())
        .await?;
    let title = format!("Configuration of {}", names.of(&review.machine));
    Ok(Page::new(&title, &Configuration { names, review })?.still())
}
