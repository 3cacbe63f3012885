//! Writes a folder's differences into a draft.

use std::collections::BTreeMap;

use bronzeward_client::api::InputText;
use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::draft::{
    DraftEntry, FragmentEntry, PutAssignment, PutFragment, PutProfile,
};
use bronzeward_client::api::bodies::head::{Declarations, Embedded};
use bronzeward_client::api::routes;
use bronzeward_words::id::FragmentRevisionId;
use bronzeward_words::name::Name;

use super::Folder;
use super::compare::{Difference, Step};
use super::secrets::{Found, Marks, meant};
use crate::drafting::Drafting;
use crate::failure::{Done, Exit, Failure, What};
use crate::session::Session;
use crate::value;

/// `revisions` follows the fragments that are written. Profiles that pin one follow by themselves.
pub fn fill(
    drafting: &mut Drafting<'_>,
    folder: &Folder,
    differences: &[Difference],
    marks: &Marks,
    revisions: &mut BTreeMap<Name, FragmentRevisionId>,
) -> Done {
    let (draft, mut found) = (drafting.draft.id, Found::default());
    let texts = |names: &[Name]| {
        names
            .iter()
            .map(|name| value::text("A name", name.as_str()))
            .collect::<Done<Vec<_>>>()
    };
    for difference in differences {
        let update = match &difference.step {
            Step::Fragment(name) => drafting
                .change(
                    routes::PutDraftFragment::new(draft, name.clone()),
                    &body(folder, name, marks),
                )
                .what(format!(
                    "{} was not taken",
                    folder.fragments[name].file.display()
                )),
            Step::Profile(name) => {
                let fragments = folder.manifest.profiles[name]
                    .iter()
                    .map(|one| revisions[one])
                    .collect();
                drafting.change(
                    routes::PutDraftProfile::new(draft, name.clone()),
                    &PutProfile { fragments },
                )
            }
            Step::Machine(machine, profiles, layers) => {
                let fragments = layers
                    .iter()
                    .map(|(layer, names)| Ok((*layer, texts(names)?)));
                let body = PutAssignment {
                    profiles: texts(profiles)?,
                    fragments: Some(fragments.collect::<Done<_>>()?),
                };
                drafting.change(routes::PutDraftAssignment::new(draft, *machine), &body)
            }
            Step::RemoveMachine(machine) => {
                drafting.change(routes::RemoveDraftAssignment::new(draft, *machine), &())
            }
            Step::RemoveProfile(name) => {
                drafting.change(routes::RemoveDraftProfile::new(name.clone(), draft), &())
            }
            Step::RemoveFragment(name) => {
                drafting.change(routes::RemoveDraftFragment::new(name.clone(), draft), &())
            }
        };
        let update = update
            .what(format!("{} was not taken", difference.subject()))?
            .body;
        if let Step::Fragment(name) = &difference.step {
            let DraftEntry::Fragment(FragmentEntry {
                revision: Some(revision),
                document: Some(stored),
                ..
            }) = update.entry
            else {
                return Err(Failure::new(format!(
                    "The server's answer does not hold the fragment {name}."
                )));
            };
            revisions.insert(name.clone(), revision);
            found.taken(
                folder,
                name,
                marks,
                &update.secrets.unwrap_or_default(),
                &stored,
            );
        }
    }
    found.refuse(folder)
}

fn body(folder: &Folder, name: &Name, marks: &Marks) -> PutFragment {
    let (fragment, declared) = (&folder.fragments[name], folder.manifest.declared(name));
    let open = declared
        .not_secret
        .iter()
        .flat_map(|given| match given.contains('|') {
            true => vec![given.clone()],
            false => meant(&fragment.documents, given),
        });
    let embedded = declared.embedded.iter().map(|(path, format)| Embedded {
        path: InputText::new(path.clone()),
        format: *format,
    });
    PutFragment {
        layer: fragment.layer,
        document: InputText::new(fragment.text.clone()),
        marks: marks.get(name).and_then(|paths| value::places(paths)),
        not_secret: value::places(&Vec::from_iter(open)),
        declarations: Some(Declarations {
            references: Some(declared.references_in(&fragment.documents)),
            embedded: Some(embedded.collect()),
        }),
    }
}

/// Ends a draft that only this run knows. After a lost answer it stays for the repeated command.
pub fn discard<T>(s: &Session, drafting: &mut Drafting<'_>, after: &Done<T>) {
    if after
        .as_ref()
        .is_err_and(|failure| failure.exit == Exit::NoAnswer)
    {
        return;
    }
    let draft = drafting.draft.id;
    // A conflict: it is published, or on its way there.
    if drafting
        .change(routes::DiscardDraft { draft }, &Nothing {})
        .is_err_and(|failure| !failure.is("conflict"))
    {
        s.out.note(format!(
            "A draft stays open. End it with: bronzectl draft discard {draft}"
        ));
    }
}
