//! Heads and revisions of fragments, profiles and assignments.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_api::bodies::common::Page;
use bronzeward_api::bodies::head::{
    AssignmentHead, AssignmentRevision, FragmentHead, FragmentRevision, ProfileHead,
    ProfileRevision, SourceScope,
};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::problem::Problem;
use bronzeward_engine::ports::store::{
    AssignmentRevisionRow, Find, FragmentRevisionRow, HeadsOf, List, Paged, ProfileRevisionRow,
    Read, RevisionsOf, StoreError,
};
use bronzeward_engine::request::Refused;
use bronzeward_engine::rows::HeadRow;
use bronzeward_engine::world::{RawSnapshot, World};
use bronzeward_words::HeadKind;
use bronzeward_words::Layer;
use bronzeward_words::id::RevisionId;
use bronzeward_words::id::{HeadId, Id, Kind, MachineId};
use bronzeward_words::name::Name;

use super::wire;
use crate::call::{Call, closing, missing};
use crate::cursor;
use crate::handlers::served;
use crate::reply::{Handled, ok, ok_with_etag};

served! {
    ListFragments => fragments,
    ReadFragment => read_fragment,
    ListFragmentRevisions => fragment_revisions,
    ReadFragmentRevision => read_fragment_revision,
    ListProfiles => profiles,
    ReadProfile => read_profile,
    ListProfileRevisions => profile_revisions,
    ReadProfileRevision => read_profile_revision,
    ListAssignments => assignments,
    ReadAssignment => read_assignment,
    ListAssignmentRevisions => assignment_revisions,
    ReadAssignmentRevision => read_assignment_revision,
}

fn mixed() -> Refused {
    Problem::internal("A head of mixed kinds.").into()
}

fn fragment_head(row: &HeadRow) -> Result<FragmentHead, Refused> {
    let HeadId::Fragment(id) = row.id else {
        return Err(mixed());
    };
    Ok(FragmentHead {
        id,
        cluster: row.cluster,
        scope: SourceScope::Cluster,
        name: row.subject.clone(),
        layer: row.layer.ok_or_else(mixed)?,
        revision: match row.revision {
            Some(RevisionId::Fragment(revision)) => Some(revision),
            None => None,
            Some(_) => return Err(mixed()),
        },
        head_revision: wire::count(row.etag.revision.0),
        created_at: wire::time(row.created_at),
    })
}

fn profile_head(row: &HeadRow) -> Result<ProfileHead, Refused> {
    let HeadId::Profile(id) = row.id else {
        return Err(mixed());
    };
    Ok(ProfileHead {
        id,
        cluster: row.cluster,
        scope: SourceScope::Cluster,
        name: row.subject.clone(),
        revision: match row.revision {
            Some(RevisionId::Profile(revision)) => Some(revision),
            None => None,
            Some(_) => return Err(mixed()),
        },
        head_revision: wire::count(row.etag.revision.0),
        created_at: wire::time(row.created_at),
    })
}

fn assignment_head(row: &HeadRow) -> Result<AssignmentHead, Refused> {
    let HeadId::Assignment(id) = row.id else {
        return Err(mixed());
    };
    let machine = MachineId::parse(&row.subject).map_err(|_| mixed())?;
    Ok(AssignmentHead {
        id,
        cluster: row.cluster,
        machine,
        revision: match row.revision {
            Some(RevisionId::Assignment(revision)) => Some(revision),
            None => None,
            Some(_) => return Err(mixed()),
        },
        head_revision: wire::count(row.etag.revision.0),
        created_at: wire::time(row.created_at),
    })
}

fn fragment(row: &FragmentRevisionRow) -> Result<FragmentRevision, Refused> {
    Ok(FragmentRevision {
        id: row.id,
        cluster: row.cluster,
        name: row.name.to_string(),
        layer: row.layer,
        document: row.document.clone(),
        declarations: super::said::served(&row.declarations)?,
        author: row.author.principal,
        created_at: wire::time(row.created_at),
    })
}

fn profile(row: &ProfileRevisionRow) -> Result<ProfileRevision, Refused> {
    Ok(ProfileRevision {
        id: row.id,
        cluster: row.cluster,
        name: row.name.to_string(),
        fragments: row.content.fragments.clone(),
        author: row.author.principal,
        created_at: wire::time(row.created_at),
    })
}

fn assignment(row: &AssignmentRevisionRow) -> Result<AssignmentRevision, Refused> {
    let names = |names: &Vec<Name>| names.iter().map(Name::to_string).collect();
    let fragments: BTreeMap<Layer, Vec<String>> = row
        .content
        .fragments
        .iter()
        .map(|(of, selected)| (*of, names(selected)))
        .collect();
    Ok(AssignmentRevision {
        id: row.id,
        cluster: row.cluster,
        machine: row.machine,
        profiles: names(&row.content.profiles),
        fragments,
        author: row.author.principal,
        created_at: wire::time(row.created_at),
    })
}

async fn heads<W: World, E: Endpoint<Answer = Page<B>>, K: Kind, B>(
    call: Call<'_, W, E>,
    kind: HeadKind,
    wrap: fn(Id<K>) -> HeadId,
    body: fn(&HeadRow) -> Result<B, Refused>,
) -> Handled<E> {
    let cluster = call.filter("cluster")?;
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?.of(wrap);
    let paged = snapshot.list(&HeadsOf(kind, cluster), &page).await;
    let paged = closing(snapshot, paged).await?;
    let items = paged.items.iter();
    let items = items.map(|row| Ok((row.id.to_string(), body(row)?)));
    let paged = Paged {
        items: items.collect::<Result<Vec<_>, Refused>>()?,
        more: paged.more,
    };
    Ok(call.paged(&scope, paged, |one| one.0.clone(), |one| one.1))
}

async fn head<W: World, E: Endpoint>(
    call: Call<'_, W, E>,
    id: HeadId,
    body: fn(&HeadRow) -> Result<E::Answer, Refused>,
) -> Handled<E> {
    let (mut snapshot, _) = call.read().await?;
    let row = snapshot.read(id).await;
    let row = closing(snapshot, row).await?.ok_or_else(missing)?;
    Ok(ok_with_etag(&body(&row)?, row.etag))
}

async fn fragments<W: World>(
    call: Call<'_, W, routes::ListFragments>,
) -> Handled<routes::ListFragments> {
    heads(call, HeadKind::Fragment, HeadId::Fragment, fragment_head).await
}

async fn profiles<W: World>(
    call: Call<'_, W, routes::ListProfiles>,
) -> Handled<routes::ListProfiles> {
    heads(call, HeadKind::Profile, HeadId::Profile, profile_head).await
}

async fn assignments<W: World>(
    call: Call<'_, W, routes::ListAssignments>,
) -> Handled<routes::ListAssignments> {
    let kind = HeadKind::Assignment;
    heads(call, kind, HeadId::Assignment, assignment_head).await
}

async fn read_fragment<W: World>(
    call: Call<'_, W, routes::ReadFragment>,
) -> Handled<routes::ReadFragment> {
    let id = call.at.fragment;
    head(call, HeadId::Fragment(id), fragment_head).await
}

async fn read_profile<W: World>(
    call: Call<'_, W, routes::ReadProfile>,
) -> Handled<routes::ReadProfile> {
    let id = call.at.profile;
    head(call, HeadId::Profile(id), profile_head).await
}

async fn read_assignment<W: World>(
    call: Call<'_, W, routes::ReadAssignment>,
) -> Handled<routes::ReadAssignment> {
    let id = call.at.assignment;
    head(call, HeadId::Assignment(id), assignment_head).await
}

/// A page of a head's revisions, before they are read.
struct Revisions<W: World, K> {
    snapshot: RawSnapshot<W>,
    scope: cursor::Scope,
    ids: Vec<Id<K>>,
    more: bool,
}

async fn revisions<W: World, E, K: Kind>(
    call: &Call<'_, W, E>,
    of: HeadId,
    wrap: fn(Id<K>) -> RevisionId,
    only: fn(RevisionId) -> Option<Id<K>>,
) -> Result<Revisions<W, K>, Refused> {
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?.of(wrap);
    let found = async {
        match snapshot.read(of).await? {
            Some(head) => snapshot
                .list(&RevisionsOf(head.clone()), &page)
                .await
                .map(Some),
            None => Ok(None),
        }
    }
    .await;
    match found {
        Ok(Some(found)) => Ok(Revisions {
            snapshot,
            scope,
            ids: found.items.into_iter().filter_map(only).collect(),
            more: found.more,
        }),
        Ok(None) => closing(snapshot, Ok(None)).await?.ok_or_else(missing),
        Err(error) => closing(snapshot, Err(error)).await,
    }
}

/// The page of the revisions' rows, which were read in any order.
async fn page_of<W: World, E: Endpoint<Answer = Page<B>>, R, K: Kind, B>(
    call: &Call<'_, W, E>,
    page: Revisions<W, K>,
    rows: Result<Vec<R>, StoreError>,
    id: fn(&R) -> Id<K>,
    body: fn(&R) -> Result<B, Refused>,
) -> Handled<E> {
    let mut rows = closing(page.snapshot, rows).await?;
    rows.sort_by_cached_key(|row| page.ids.iter().position(|one| *one == id(row)));
    let items = rows.iter().map(|row| Ok((id(row).to_string(), body(row)?)));
    let paged = Paged {
        items: items.collect::<Result<Vec<_>, Refused>>()?,
        more: page.more,
    };
    Ok(call.paged(&page.scope, paged, |one| one.0.clone(), |one| one.1))
}

async fn fragment_revisions<W: World>(
    call: Call<'_, W, routes::ListFragmentRevisions>,
) -> Handled<routes::ListFragmentRevisions> {
    let of = HeadId::Fragment(call.at.fragment);
    let only = |id| match id {
        RevisionId::Fragment(id) => Some(id),
        _ => None,
    };
    let mut page = revisions(&call, of, RevisionId::Fragment, only).await?;
    let ids: BTreeSet<_> = page.ids.iter().copied().collect();
    let rows = page.snapshot.find(&ids).await;
    page_of(&call, page, rows, |row| row.id, fragment).await
}

async fn profile_revisions<W: World>(
    call: Call<'_, W, routes::ListProfileRevisions>,
) -> Handled<routes::ListProfileRevisions> {
    let of = HeadId::Profile(call.at.profile);
    let only = |id| match id {
        RevisionId::Profile(id) => Some(id),
        _ => None,
    };
    let mut page = revisions(&call, of, RevisionId::Profile, only).await?;
    let ids: BTreeSet<_> = page.ids.iter().copied().collect();
    let rows = page.snapshot.find(&ids).await;
    page_of(&call, page, rows, |row| row.id, profile).await
}

async fn assignment_revisions<W: World>(
    call: Call<'_, W, routes::ListAssignmentRevisions>,
) -> Handled<routes::ListAssignmentRevisions> {
    let of = HeadId::Assignment(call.at.assignment);
    let only = |id| match id {
        RevisionId::Assignment(id) => Some(id),
        _ => None,
    };
    let mut page = revisions(&call, of, RevisionId::Assignment, only).await?;
    let ids: BTreeSet<_> = page.ids.iter().copied().collect();
    let rows = page.snapshot.find(&ids).await;
    page_of(&call, page, rows, |row| row.id, assignment).await
}

async fn read_fragment_revision<W: World>(
    call: Call<'_, W, routes::ReadFragmentRevision>,
) -> Handled<routes::ReadFragmentRevision> {
    let id = call.at.revision;
    let (mut snapshot, _) = call.read().await?;
    let rows = snapshot.find(&BTreeSet::from([id])).await;
    let row = closing(snapshot, rows).await?.pop().ok_or_else(missing)?;
    Ok(ok(&fragment(&row)?))
}

async fn read_profile_revision<W: World>(
    call: Call<'_, W, routes::ReadProfileRevision>,
) -> Handled<routes::ReadProfileRevision> {
    let id = call.at.revision;
    let (mut snapshot, _) = call.read().await?;
    let rows = snapshot.find(&BTreeSet::from([id])).await;
    let row = closing(snapshot, rows).await?.pop().ok_or_else(missing)?;
    Ok(ok(&profile(&row)?))
}

async fn read_assignment_revision<W: World>(
    call: Call<'_, W, routes::ReadAssignmentRevision>,
) -> Handled<routes::ReadAssignmentRevision> {
    let id = call.at.revision;
    let (mut snapshot, _) = call.read().await?;
    let rows = snapshot.find(&BTreeSet::from([id])).await;
    let row = closing(snapshot, rows).await?.pop().ok_or_else(missing)?;
    Ok(ok(&assignment(&row)?))
}
