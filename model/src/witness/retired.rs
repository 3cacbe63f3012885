//! A publication beside a decommissioned machine: what only that machine selects is none of the
//! release.

use std::sync::Arc;

use bronzeward_core::head::AssignmentContent;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_words::id::{DraftId, FragmentRevisionId};

use super::drafting::{FRAGMENT, name};
use super::stage::{AUTHOR, Stage, Step, play};
use crate::genesis::Genesis;
use crate::people::view::View;
use crate::pg::Eye;
use crate::seed::{End, keep_panics};
use crate::server::Server;

const OWN: &str = "of-one-machine";

fn published(stage: &mut Stage, desk: &Arc<Server>, draft: DraftId) -> Step {
    let job = stage.queue(desk, draft)?;
    stage.ends(job)?;
    let row = stage.operation(job)?;
    match row.state.as_str() {
        "succeeded" => Ok(()),
        _ => Err(End::Error(format!("a publication: {:?}", row.error))),
    }
}

#[test]
fn a_profile_that_only_a_decommissioned_machine_selects_stops_no_publication() {
    keep_panics();
    let genesis = Genesis::make().unwrap_or_else(|error| panic!("no genesis: {error}"));
    let end = play(&genesis, Default::default(), |stage| {
        let desk = stage.server()?;
        let subject = stage.subject()?;
        stage.worker()?;
        let cluster = subject.binding.cluster;
        let draft = stage.draft(&desk, cluster)?;
        let (at, own) = (stage.etag(draft)?, name(OWN)?);
        let fragments = stage.see(|tables| View(tables).fragments_of(cluster, draft));
        let profile = own.clone();
        stage.asked(&desk, AUTHOR, move |hand| async move {
            hand.put_profile(draft, at, profile, fragments).await
        })?;
        let content = AssignmentContent {
            profiles: vec![own],
            ..AssignmentContent::default()
        };
        stage.assign(&desk, draft, subject.machine, content)?;
        published(stage, &desk, draft)?;

        // What the profile pins is gone, as before profiles followed their fragments.
        let profile = stage.see(|tables| {
            let mut profiles = tables.head.profiles.values(Eye::COMMITTED);
            let own = profiles.find(|profile| profile.name.as_str() == OWN);
            own.map(|profile| profile.id)
        });
        let profile = profile.ok_or_else(|| End::Error("no profile".to_owned()))?;
        stage.alter(
            |tables| &mut tables.head.profiles,
            profile,
            |row| row.content.fragments = vec![FragmentRevisionId::from_bits(1)],
        )?;
        stage.alter(
            |tables| &mut tables.machine.machines,
            subject.machine,
            |row| row.scope = ScopeState::Retired,
        )?;
        let draft = stage.draft(&desk, cluster)?;
        stage.rewrite(&desk, draft, FRAGMENT)?;
        published(stage, &desk, draft)
    });
    assert_eq!(end, End::Clean);
}
