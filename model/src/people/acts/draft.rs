//! The acts on drafts and their entries.

use bronzeward_core::head::{AssignmentContent, ProfileContent};
use bronzeward_core::revision::Etag;
use bronzeward_engine::draft::entry::Proposal;
use bronzeward_engine::ingestion::{FragmentPut, Said};
use bronzeward_machineconfig::secret::Unresolved;
use bronzeward_words::id::{ClusterId, DraftId, FragmentRevisionId, MachineId};
use bronzeward_words::name::Name;
use bronzeward_words::{Action, Layer};

use super::{on, route};
use crate::people::hand::{Ended, Hand, requests, said};

impl Hand {
    pub async fn open_draft(&self, cluster: ClusterId) -> Ended {
        let bits = self.sim.state().rng.u64(..);
        self.open_draft_with(cluster, &format!("{bits}")).await
    }

    /// The same; `text` is what makes the request itself.
    pub async fn open_draft_with(&self, cluster: ClusterId, text: &str) -> Ended {
        self.ask(
            route("open draft", Action::DRAFT_CREATED),
            text,
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .create_draft(&admitted, cluster, "draft", |row, _| said(row.id))
                        .await
                })
            },
        )
        .await
    }

    pub async fn discard_draft(&self, draft: DraftId, etag: Etag) -> Ended {
        self.ask(
            on(etag, route("discard draft", Action::DRAFT_DISCARDED)),
            &format!("{draft} {etag}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .discard_draft(&admitted, draft, Some(etag), |row, _| said(row.id))
                        .await
                })
            },
        )
        .await
    }

    pub async fn put_fragment(
        &self,
        draft: DraftId,
        etag: Etag,
        name: Name,
        text: String,
    ) -> Ended {
        self.ask(
            on(etag, route("put fragment", Action::DRAFT_UPDATED)),
            &format!("{draft} {etag} {name} {text}"),
            move |server, admitted| {
                let put = FragmentPut {
                    draft,
                    name: name.clone(),
                    layer: Layer::Cluster,
                    input: Unresolved::new(text.clone().into_bytes()),
                    said: Said::default(),
                    if_match: Some(etag),
                };
                Box::pin(async move {
                    let refuse = |problem: &bronzeward_core::problem::Problem| {
                        let mut rendered = said(problem.code.as_str());
                        rendered.status = 422;
                        rendered
                    };
                    let render =
                        |update: &bronzeward_engine::draft::entry::EntryUpdate| said(update.draft);
                    server
                        .ingester
                        .put_fragment(&admitted, put, render, refuse)
                        .await
                })
            },
        )
        .await
    }

    async fn propose(&self, draft: DraftId, etag: Etag, proposal: Proposal, text: String) -> Ended {
        self.ask(
            on(etag, route("propose", Action::DRAFT_UPDATED)),
            &format!("{draft} {etag} {text}"),
            move |server, admitted| {
                let proposal = proposal.clone();
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .propose(&admitted, draft, &proposal, Some(etag), |update| {
                            said(update.draft)
                        })
                        .await
                })
            },
        )
        .await
    }

    pub async fn put_profile(
        &self,
        draft: DraftId,
        etag: Etag,
        name: Name,
        fragments: Vec<FragmentRevisionId>,
    ) -> Ended {
        let text = format!("profile {name} {fragments:?}");
        let proposal = Proposal::Profile(name, ProfileContent { fragments });
        self.propose(draft, etag, proposal, text).await
    }

    pub async fn put_assignment(
        &self,
        draft: DraftId,
        etag: Etag,
        machine: MachineId,
        content: AssignmentContent,
    ) -> Ended {
        let text = format!("assignment {machine} {content:?}");
        let proposal = Proposal::Assignment(machine, content);
        self.propose(draft, etag, proposal, text).await
    }
}
