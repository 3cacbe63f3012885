//! A reviewer: reads what an import would store, marks what is secret in it, and lets it go on.

use bronzeward_engine::ingestion::paused::Reviewed;
use bronzeward_engine::ingestion::read_claim;
use bronzeward_engine::ingestion::start::Issued;
use bronzeward_engine::ports::store::{Read, RequestReads, Snapshot, Store};
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::Action;
use bronzeward_words::id::IngestionId;

use super::acts::route;
use super::hand::{Ended, Hand, accepted, requests};
use crate::call::call;
use crate::furniture::SECRETS;
use crate::server::Server;

/// Where a node has the secret that no schema knows, and where a hand leaves its note.
const PROXY: &str = "doc[0]/machine/env/proxy";
const NOTE: &str = "doc[0]/machine/nodeAnnotations/edited";

impl Hand {
    /// Mostly one that waits.
    pub(super) async fn review_some(&self) -> Option<()> {
        let any = self.number(12) == 0;
        let ingestion = self.pick(|view| match any {
            true => view.live_ingestions(),
            false => view.paused_ingestions(),
        })?;
        let text = self.under_review(ingestion).await;
        let text = text.unwrap_or_default();
        let secret = SECRETS.iter().any(|secret| text.contains(secret));
        let marks: &[&str] = match self.number(6) {
            _ if secret => &[PROXY],
            0 if text.contains("hand-") => &[NOTE, PROXY],
            // A place that is a reference already, and one that the text does not have.
            1 => &[PROXY],
            2 => &["doc[0]/machine/nosuch"],
            _ => &[],
        };
        let marks = marks.iter().filter_map(|mark| Path::parse(mark).ok());
        let marks: Vec<Path> = marks.collect();
        match marks.is_empty() {
            true => self.continue_ingestion(ingestion).await,
            false => self.mark_ingestion(ingestion, marks).await,
        };
        Some(())
    }

    /// The text as a server shows it; none where it refuses, or does not answer.
    pub async fn under_review(&self, ingestion: IngestionId) -> Option<String> {
        let server = self.server()?;
        call(&self.sim, server.id, async move {
            shown(&server, ingestion).await
        })
        .await?
    }

    pub async fn mark_ingestion(&self, ingestion: IngestionId, marks: Vec<Path>) -> Ended {
        let text: Vec<String> = marks.iter().map(Path::written).collect();
        self.ask(
            route("mark ingestion", Action::INGESTION_MARKED),
            &format!("{ingestion} {text:?}"),
            move |server, admitted| {
                let marks = marks.clone();
                Box::pin(async move {
                    let timers = server.ingester.settings.timers;
                    let asked = Reviewed::Marked(marks.len());
                    let requests = requests(&server);
                    let taken = |issued: &Issued| accepted(issued.operation);
                    let taken = requests.take_paused(&admitted, ingestion, asked, timers, taken);
                    let (answer, issued) = taken.await?;
                    if let Some(issued) = issued {
                        server.ingester.begin_marked(issued, marks);
                    }
                    Ok(answer)
                })
            },
        )
        .await
    }

    pub async fn continue_ingestion(&self, ingestion: IngestionId) -> Ended {
        self.ask(
            route("continue ingestion", Action::INGESTION_CONTINUED),
            &format!("{ingestion}"),
            move |server, admitted| {
                Box::pin(async move {
                    let timers = server.ingester.settings.timers;
                    let asked = Reviewed::Continued;
                    let requests = requests(&server);
                    let taken = |issued: &Issued| accepted(issued.operation);
                    let taken = requests.take_paused(&admitted, ingestion, asked, timers, taken);
                    let (answer, issued) = taken.await?;
                    if let Some(issued) = issued {
                        server.ingester.begin_continued(issued);
                    }
                    Ok(answer)
                })
            },
        )
        .await
    }
}

async fn shown(server: &Server, ingestion: IngestionId) -> Option<String> {
    let mut snapshot = server.db.store().snapshot().await.ok()?;
    let now = snapshot.clock().await;
    let found = snapshot.read(ingestion).await;
    snapshot.close().await;
    let (row, operation) = found.ok()??;
    let read = read_claim(&server.db.rules(), row, operation, now.ok()?).ok()?;
    let text = server.ingester.under_review(&read).await.ok()?;
    Some(text.document().to_owned())
}
