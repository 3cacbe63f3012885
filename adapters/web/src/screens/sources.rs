//! Fragments, profiles and what each machine uses, with their histories. Nothing is edited here.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use bronzeward_client::api::bodies::head::{
    AssignmentRevision, FragmentHead, FragmentRevision, ProfileHead,
};
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_words::id::{FragmentRevisionId, MachineId, PrincipalId};

use crate::failure::Result;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Link, Several};
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "sources.html")]
struct Sources<'a> {
    names: &'a Names,
    cluster: &'a str,
    fragments: Vec<(FragmentHead, Several)>,
    profiles: Vec<(ProfileHead, Vec<String>, Several)>,
    /// Machines by what they use.
    uses: Vec<(String, Several)>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let names = Names::read(&visit).await?;
    let cluster = match (visit.query.one("cluster"), names.clusters.first()) {
        ("", Some(first)) => first.id.as_str(),
        (asked, _) => asked,
    };
    let its = [("cluster", cluster)];
    let (mut fragments, mut heads, assignments) = tokio::try_join!(
        visit.all(routes::ListFragments, &its),
        visit.all(routes::ListProfiles, &its),
        visit.all(routes::ListAssignments, &its),
    )?;
    fragments.sort_by_cached_key(|one| (one.layer, one.name.clone()));
    heads.sort_by_cached_key(|one| one.name.clone());
    let mut by_profile = BTreeMap::<String, BTreeSet<MachineId>>::new();
    let mut by_fragment = by_profile.clone();
    let mut uses = BTreeMap::<_, Vec<_>>::new();
    for head in assignments {
        let revision = head
            .revision
            .filter(|_| !names.is_decommissioned(head.machine));
        let Some(one) = visit
            .read_any(revision.map(routes::ReadAssignmentRevision::new))
            .await?
        else {
            continue;
        };
        let history = Link::to(
            &format!("/sources/assignments/{}", head.id),
            &names.of(&one.machine),
        );
        uses.entry(used(&one).join(", ")).or_default().push(history);
        for profile in one.profiles {
            by_profile.entry(profile).or_default().insert(one.machine);
        }
        for fragment in one.fragments.into_values().flatten() {
            by_fragment.entry(fragment).or_default().insert(one.machine);
        }
    }
    let mut profiles = Vec::new();
    for head in heads {
        let revision = visit
            .read_any(head.revision.map(routes::ReadProfileRevision::new))
            .await?;
        let pinned = pinned(
            &visit,
            revision.map(|one| one.fragments).unwrap_or_default(),
        )
        .await?;
        let machines = by_profile.remove(&head.name).unwrap_or_default();
        for fragment in &pinned {
            by_fragment
                .entry(fragment.text.clone())
                .or_default()
                .extend(&machines);
        }
        profiles.push((
            head,
            pinned.into_iter().map(|link| link.text).collect(),
            names.several(machines),
        ));
    }
    let with_users = |head: FragmentHead| {
        let machines = names.several(by_fragment.remove(&head.name).unwrap_or_default());
        (head, machines)
    };
    let sources = Sources {
        names: &names,
        cluster,
        fragments: fragments.into_iter().map(with_users).collect(),
        profiles,
        uses: uses
            .into_iter()
            .map(|(what, who)| (what, Several::sorted(who)))
            .collect(),
    };
    // It takes a request for each machine.
    Ok(Page::new("Sources", &sources)?.still())
}

fn used(assignment: &AssignmentRevision) -> Vec<String> {
    let profiles = assignment
        .profiles
        .iter()
        .map(|name| format!("profile {name}"));
    let layers = assignment.fragments.iter();
    let fragments =
        layers.flat_map(|(layer, names)| names.iter().map(move |name| format!("{name} ({layer})")));
    profiles.chain(fragments).collect()
}

async fn pinned(visit: &Visit, revisions: Vec<FragmentRevisionId>) -> Result<Vec<Link>> {
    let mut links = Vec::new();
    for revision in revisions {
        let name = visit
            .read(routes::ReadFragmentRevision { revision })
            .await?
            .name;
        links.push(Link::to(&format!("/sources/revisions/{revision}"), &name));
    }
    Ok(links)
}

#[derive(Template)]
#[template(path = "history.html")]
struct History<'a> {
    title: &'a str,
    names: Names,
    revisions: Vec<Revision>,
    older: Option<String>,
}

struct Revision {
    author: PrincipalId,
    at: Timestamp,
    published: bool,
    parts: Vec<Link>,
    text: Option<String>,
}

fn written(published: bool, one: FragmentRevision) -> Revision {
    Revision {
        author: one.author,
        at: one.created_at,
        published,
        parts: vec![Link::plain(&format!("layer {}", one.layer))],
        text: Some(one.document),
    }
}

async fn history(
    visit: &Visit,
    title: &str,
    revisions: Vec<Revision>,
    next: Option<String>,
) -> Result<Page> {
    let (mut names, authors) = (
        Names::default(),
        revisions.iter().map(|one| one.author).collect(),
    );
    names.learn_people(visit, authors).await?;
    Ok(Page::new(
        title,
        &History {
            title,
            names,
            revisions,
            older: visit.older(next),
        },
    )?
    .still())
}

pub async fn fragment(visit: Visit) -> Result<Page> {
    let head = visit.read(routes::ReadFragment::new(visit.at(3)?)).await?;
    let route = routes::ListFragmentRevisions::new(head.id);
    let page = visit
        .page(route, &[], visit.query.one("cursor"), 10)
        .await?;
    let revisions = page
        .items
        .into_iter()
        .map(|one| written(head.revision == Some(one.id), one))
        .collect();
    history(
        &visit,
        &format!("Fragment {}", head.name),
        revisions,
        page.next,
    )
    .await
}

pub async fn revision(visit: Visit) -> Result<Page> {
    let one = visit
        .read(routes::ReadFragmentRevision::new(visit.at(3)?))
        .await?;
    let title = format!("A revision of {}", one.name);
    history(&visit, &title, vec![written(false, one)], None).await
}

pub async fn profile(visit: Visit) -> Result<Page> {
    let head = visit.read(routes::ReadProfile::new(visit.at(3)?)).await?;
    let route = routes::ListProfileRevisions::new(head.id);
    let page = visit
        .page(route, &[], visit.query.one("cursor"), 10)
        .await?;
    let mut revisions = Vec::new();
    for one in page.items {
        revisions.push(Revision {
            author: one.author,
            at: one.created_at,
            published: head.revision == Some(one.id),
            parts: pinned(&visit, one.fragments).await?,
            text: None,
        });
    }
    history(
        &visit,
        &format!("Profile {}", head.name),
        revisions,
        page.next,
    )
    .await
}

pub async fn assignment(visit: Visit) -> Result<Page> {
    let head = visit
        .read(routes::ReadAssignment::new(visit.at(3)?))
        .await?;
    let title = format!("What {} uses", Names::read(&visit).await?.of(&head.machine));
    let route = routes::ListAssignmentRevisions::new(head.id);
    let page = visit
        .page(route, &[], visit.query.one("cursor"), 10)
        .await?;
    let revision = |one: AssignmentRevision| Revision {
        parts: vec![Link::plain(&used(&one).join(", "))],
        author: one.author,
        at: one.created_at,
        published: head.revision == Some(one.id),
        text: None,
    };
    let revisions = page.items.into_iter().map(revision).collect();
    history(&visit, &title, revisions, page.next).await
}
