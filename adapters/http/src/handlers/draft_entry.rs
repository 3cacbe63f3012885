//! A draft's entries: fragments, profiles and assignments proposed or removed.

use std::collections::BTreeMap;

use bronzeward_api::bodies::draft::{DraftEntry, DraftUpdate};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::head::{AssignmentContent, ProfileContent};
use bronzeward_core::problem::Problem;
use bronzeward_engine::draft::entry::{EntryUpdate, Proposal};
use bronzeward_engine::ingestion::FragmentPut;
use bronzeward_engine::request::{Refused, Rendered};
use bronzeward_engine::world::World;
use bronzeward_machineconfig::secret::Unresolved;
use bronzeward_words::id::DraftId;
use bronzeward_words::name::Name;

use super::said;
use crate::call::{Call, Write, malformed};
use crate::handlers::ingestion::ingester;
use crate::handlers::{draft, served};
use crate::reply::{Handled, Reply, refusal};

served! {
    PutDraftFragment => put_fragment,
    RemoveDraftFragment => remove_fragment,
    PutDraftProfile => put_profile,
    RemoveDraftProfile => remove_profile,
    PutDraftAssignment => put_assignment,
    RemoveDraftAssignment => remove_assignment,
}

fn body(update: &EntryUpdate) -> Result<DraftUpdate, Refused> {
    let mut entry = draft::entry(&update.entry)?;
    if let DraftEntry::Fragment(fragment) = &mut entry {
        fragment.document.clone_from(&update.document);
    }
    let renewed = update.renewed.iter().map(draft::entry);
    let renewed = renewed.filter_map(|entry| match entry {
        Ok(DraftEntry::Profile(profile)) => Some(Ok(profile)),
        Ok(_) => None,
        Err(refused) => Some(Err(refused)),
    });
    let renewed = renewed.collect::<Result<Vec<_>, _>>()?;
    Ok(DraftUpdate {
        draft: update.draft,
        entry,
        ingestion: update.ingestion,
        secrets: update.ingestion.map(|_| said::taken(&update.taken)),
        renewed: Some(renewed).filter(|renewed| !renewed.is_empty()),
    })
}

/// A route that changes an entry.
trait Changes: Endpoint<Answer = DraftUpdate> {}

impl<E: Endpoint<Answer = DraftUpdate>> Changes for E {}

fn render<E: Changes>(reply: Reply<E>) -> impl Fn(&EntryUpdate) -> Rendered + Clone {
    move |update| reply.tagged(update.etag).with(body(update))
}

async fn put_fragment<W: World>(
    mut call: Call<'_, W, routes::PutDraftFragment>,
) -> Handled<routes::PutDraftFragment> {
    let draft = call.at.draft;
    let name = call.at.name.clone();
    let write = call.write().await?;
    let sent = write.body;
    let put = FragmentPut {
        draft,
        name,
        layer: sent.layer,
        said: said::said(sent.marks, sent.not_secret, sent.declarations)?,
        input: Unresolved::new(sent.document.into_inner().into_bytes()),
        if_match: write.if_match,
    };
    let request = call.request();
    let refuse = |problem: &Problem| refusal(request, problem);
    let answer = ingester(&call)?
        .put_fragment(&write.admitted, put, render(call.reply()), refuse)
        .await?;
    Ok(call.answer(answer))
}

async fn put_profile<W: World>(
    mut call: Call<'_, W, routes::PutDraftProfile>,
) -> Handled<routes::PutDraftProfile> {
    let draft = call.at.draft;
    let name = call.at.name.clone();
    let write = call.write().await?;
    let content = ProfileContent {
        fragments: write.body.fragments.clone(),
    };
    let proposal = Proposal::Profile(name, content);
    propose(&call, &write, draft, &proposal).await
}

async fn put_assignment<W: World>(
    mut call: Call<'_, W, routes::PutDraftAssignment>,
) -> Handled<routes::PutDraftAssignment> {
    let draft = call.at.draft;
    let machine = call.at.machine;
    let write = call.write().await?;
    let parse = |name: &str| Name::parse(name).map_err(malformed);
    let profiles = write.body.profiles.iter();
    let mut fragments = BTreeMap::new();
    for (of, names) in write.body.fragments.iter().flatten() {
        let names = names.iter().map(|name| parse(name.as_str()));
        fragments.insert(*of, names.collect::<Result<_, _>>()?);
    }
    let content = AssignmentContent {
        profiles: profiles
            .map(|name| parse(name.as_str()))
            .collect::<Result<_, _>>()?,
        fragments,
    };
    let proposal = Proposal::Assignment(machine, content);
    propose(&call, &write, draft, &proposal).await
}

async fn remove_fragment<W: World>(
    call: Call<'_, W, routes::RemoveDraftFragment>,
) -> Handled<routes::RemoveDraftFragment> {
    let removal = Proposal::RemoveFragment(call.at.name.clone());
    let draft = call.at.draft;
    remove(call, draft, removal).await
}

async fn remove_profile<W: World>(
    call: Call<'_, W, routes::RemoveDraftProfile>,
) -> Handled<routes::RemoveDraftProfile> {
    let removal = Proposal::RemoveProfile(call.at.name.clone());
    let draft = call.at.draft;
    remove(call, draft, removal).await
}

async fn remove_assignment<W: World>(
    call: Call<'_, W, routes::RemoveDraftAssignment>,
) -> Handled<routes::RemoveDraftAssignment> {
    let removal = Proposal::RemoveAssignment(call.at.machine);
    let draft = call.at.draft;
    remove(call, draft, removal).await
}

async fn remove<W: World, E: Changes + Endpoint<Request = ()>>(
    mut call: Call<'_, W, E>,
    draft: DraftId,
    removal: Proposal,
) -> Handled<E> {
    let write = call.write_bare().await?;
    propose(&call, &write, draft, &removal).await
}

async fn propose<W: World, E: Changes, T>(
    call: &Call<'_, W, E>,
    write: &Write<T>,
    draft: DraftId,
    proposal: &Proposal,
) -> Handled<E> {
    let (requests, render) = (call.requests(), render(call.reply()));
    let (admitted, if_match) = (&write.admitted, write.if_match);
    let proposed = requests.propose(admitted, draft, proposal, if_match, render);
    Ok(call.answer(proposed.await?))
}
