//! Drafts: opening, reading and discarding them.

use bronzeward_api::bodies::draft::{
    AssignmentEntry, Draft, DraftEntry, DraftState, FragmentEntry, ImportBaseEntry, ProfileEntry,
};
use bronzeward_api::routes;
use bronzeward_core::problem::Problem;
use bronzeward_engine::ports::store::{
    DraftsOf, EntriesOf, EntriesOfEach, EntryKind, EntryOfDraft, Find, List, Paged, Read,
};
use bronzeward_engine::request::Refused;
use bronzeward_engine::rows::{DraftRow, DraftStateRow};
use bronzeward_engine::world::World;
use bronzeward_words::id::RevisionId;
use bronzeward_words::id::{HeadId, MachineId};
use std::collections::BTreeSet;

use super::wire;
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::reply::{Handled, ok_with_etag};

served! {
    ListDrafts => list,
    ReadDraft => read,
    CreateDraft => create,
    DiscardDraft => discard,
    RenewPins => renew,
}

fn mixed() -> Refused {
    Problem::internal("A draft entry of mixed kinds.").into()
}

/// One entry. A fragment's text is answered by the update that proposed it and by its
/// revision's own read.
pub(super) fn entry(row: &EntryOfDraft) -> Result<DraftEntry, Refused> {
    let base = row.base.map(|(_, base)| wire::count(base));
    let head = row.base.map(|(head, _)| head);
    let machine = || MachineId::parse(&row.subject).map_err(|_| mixed());
    Ok(match row.kind {
        EntryKind::ImportBase => match row.revision {
            Some(RevisionId::ImportBase(revision)) => DraftEntry::ImportBase(ImportBaseEntry {
                machine: machine()?,
                revision,
            }),
            _ => return Err(mixed()),
        },
        EntryKind::Fragment => DraftEntry::Fragment(FragmentEntry {
            name: row.subject.clone(),
            head: match head {
                Some(HeadId::Fragment(id)) => Some(id),
                None => None,
                Some(_) => return Err(mixed()),
            },
            base,
            revision: match row.revision {
                Some(RevisionId::Fragment(id)) => Some(id),
                None => None,
                Some(_) => return Err(mixed()),
            },
            document: None,
        }),
        EntryKind::Profile => DraftEntry::Profile(ProfileEntry {
            name: row.subject.clone(),
            head: match head {
                Some(HeadId::Profile(id)) => Some(id),
                None => None,
                Some(_) => return Err(mixed()),
            },
            base,
            revision: match row.revision {
                Some(RevisionId::Profile(id)) => Some(id),
                None => None,
                Some(_) => return Err(mixed()),
            },
        }),
        EntryKind::Assignment => DraftEntry::Assignment(AssignmentEntry {
            machine: machine()?,
            head: match head {
                Some(HeadId::Assignment(id)) => Some(id),
                None => None,
                Some(_) => return Err(mixed()),
            },
            base,
            revision: match row.revision {
                Some(RevisionId::Assignment(id)) => Some(id),
                None => None,
                Some(_) => return Err(mixed()),
            },
        }),
    })
}

fn body(row: &DraftRow, entries: &[EntryOfDraft]) -> Result<Draft, Refused> {
    Ok(Draft {
        id: row.id,
        cluster: row.cluster,
        title: row.title.clone(),
        state: match row.state {
            DraftStateRow::Open => DraftState::Open,
            DraftStateRow::Published(_) => DraftState::Published,
            DraftStateRow::Discarded => DraftState::Discarded,
        },
        revision: wire::count(row.etag.revision.0),
        entries: entries.iter().map(entry).collect::<Result<_, _>>()?,
    })
}

async fn list<W: World>(call: Call<'_, W, routes::ListDrafts>) -> Handled<routes::ListDrafts> {
    let cluster = call.filter("cluster")?;
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let found = async {
        let paged = snapshot.list(&DraftsOf(cluster), &page).await?;
        let drafts = paged.items.iter().map(|row| row.id).collect();
        Ok((paged, snapshot.find(&EntriesOfEach(drafts)).await?))
    }
    .await;
    let (Paged { items, more }, entries) = closing(snapshot, found).await?;
    let mut entries = wire::by_owner(entries);
    let items = items
        .iter()
        .map(|row| body(row, &entries(row.id)))
        .collect::<Result<Vec<_>, _>>()?;
    let paged = Paged { items, more };
    Ok(call.paged(&scope, paged, |draft| draft.id.to_string(), |draft| draft))
}

async fn read<W: World>(call: Call<'_, W, routes::ReadDraft>) -> Handled<routes::ReadDraft> {
    let id = call.at.draft;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let row = snapshot.read(id).await?;
        let entries = snapshot.find(&EntriesOf(id)).await?;
        let proposed = entries.iter().filter_map(|entry| match entry.revision {
            Some(RevisionId::Fragment(revision)) => Some(revision),
            _ => None,
        });
        let fragments = snapshot.find(&proposed.collect::<BTreeSet<_>>()).await?;
        Ok(row.map(|row| (row, entries, fragments)))
    }
    .await;
    let (row, entries, fragments) = closing(snapshot, found).await?.ok_or_else(missing)?;
    let mut body = body(&row, &entries)?;
    for entry in &mut body.entries {
        if let DraftEntry::Fragment(entry) = entry {
            let text = fragments.iter().find(|row| Some(row.id) == entry.revision);
            entry.document = text.map(|row| row.document.clone());
        }
    }
    Ok(ok_with_etag(&body, row.etag))
}

async fn create<W: World>(
    mut call: Call<'_, W, routes::CreateDraft>,
) -> Handled<routes::CreateDraft> {
    let write = call.write().await?;
    let cluster = write.body.cluster;
    let reply = call.reply();
    let answer = call
        .requests()
        .create_draft(
            &write.admitted,
            cluster,
            write.body.title.as_str(),
            |row, entries| {
                let at = routes::ReadDraft { draft: row.id };
                reply.tagged(row.etag).at(at, body(row, entries))
            },
        )
        .await?;
    Ok(call.answer(answer))
}

async fn renew<W: World>(mut call: Call<'_, W, routes::RenewPins>) -> Handled<routes::RenewPins> {
    let id = call.at.draft;
    let write = call.write().await?;
    let reply = call.reply();
    let answer = call
        .requests()
        .renew_pins(&write.admitted, id, write.if_match, |row, entries| {
            reply.tagged(row.etag).with(body(row, entries))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn discard<W: World>(
    mut call: Call<'_, W, routes::DiscardDraft>,
) -> Handled<routes::DiscardDraft> {
    let id = call.at.draft;
    let write = call.write().await?;
    let reply = call.reply();
    let answer = call
        .requests()
        .discard_draft(&write.admitted, id, write.if_match, |row, entries| {
            reply.tagged(row.etag).with(body(row, entries))
        })
        .await?;
    Ok(call.answer(answer))
}
