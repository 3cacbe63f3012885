//! One adopt plan: a fresh reading of its machine, then the adoption record.
//!
//! Whether the reading suffices is decided under the machine's lock, in `operation/adoption.rs`.

use bronzeward_core::node_observation::Observation;
use bronzeward_core::plan::{Adopt, Terms};
use bronzeward_core::plan::{Approved, Plan};
use bronzeward_machineconfig::changes::difference;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::text::path::ShownPath;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::{PreflightCause, Purpose};

use super::gather::not_observed;
use super::{Controller, Stop, class};
use crate::drift::difference::empty_members;
use crate::node_observation::Wanted;
use crate::operation::adoption::{
    AdoptionRefused, Compared, end_refused, record_adoption, record_refusal,
};
use crate::operation::refusal::tell;
use crate::ports::node::Asked;
use crate::ports::renderer::{RenderError, Renderer};
use crate::ports::store::{Read, Snapshot, Store};
use crate::tx::Failure;
use crate::world::World;

impl<W: World> Controller<W> {
    pub(crate) async fn adopt(&self, approved: &Plan<Approved>) -> Result<(), Stop> {
        let binding = approved.binding();
        let wanted = Wanted {
            id: self.parts.db.mint(),
            machine: binding.machine,
            purpose: Purpose::Evidence,
            plan: Some(binding.id),
            operation: None,
            route: Some(binding.route),
            fence: None,
            asked: Asked::EVERYTHING,
        };
        // A reading that shows nothing is recorded too, and the adoption is refused on it.
        let observed = self.parts.observer.observe_text(&wanted).await;
        let (observation, text) = observed.map_err(not_observed)?;
        let compared = self.compared(approved, &observation, text).await?;
        let (plan, compared) = (binding.id, compared.as_ref());
        match record_adoption(&self.parts.db, plan, compared, self.parts.db.mint()).await {
            Ok(committed) => {
                let adopted = committed.into_inner();
                tracing::info!(
                    event = "adopted",
                    %plan,
                    machine = %adopted.machine,
                    operation = %adopted.operation,
                    pending_convergence = adopted.pending_convergence,
                    "a release was adopted"
                );
                Ok(())
            }
            // Another process adopted it, or its state moved: the next pass reads which.
            Err(Failure::Refused(AdoptionRefused::NotAdoptable)) => {
                Err(Stop::Later("the plan is not to be adopted any more"))
            }
            Err(Failure::Refused(AdoptionRefused::Failed(machine, refused))) => {
                let db = &self.parts.db;
                let recorded = record_refusal(db, plan, machine, &refused, compared).await;
                let recorded = recorded.map_err(|failure| Stop::Later(class(&failure)))?;
                self.raise(recorded.into_inner()).await;
                tell(binding, &refused);
                // Everything else that refuses may hold later.
                let for_good = refused.failed == [PreflightCause::AnotherConfiguration];
                if for_good && compared.is_some() {
                    let ended = end_refused(db, plan).await;
                    return ended.map_err(|failure| Stop::Later(class(&failure)));
                }
                Err(Stop::Refused)
            }
            Err(failure) => Err(Stop::Later(class(&failure))),
        }
    }

    /// What the machine runs, in the machinery's own encoding, where its bytes are not the
    /// imported ones. None where there is nothing to compare, or nothing to compare it with.
    async fn compared(
        &self,
        approved: &Plan<Approved>,
        observation: &Observation,
        text: Option<Plaintext>,
    ) -> Result<Option<Compared>, Stop> {
        let Terms::Adopt(Adopt {
            import_base,
            import_base_digest,
        }) = approved.binding().terms
        else {
            return Ok(None);
        };
        let differs = observation.digest() != Some(import_base_digest);
        let (true, Some(text), Some(renderer)) = (differs, text, &self.parts.renderer) else {
            return Ok(None);
        };
        let mut compared = Compared {
            observation: observation.started.id,
            encoded: None,
            places: Vec::new(),
        };
        let encoded = match renderer.compose(&text, &[]).await {
            Ok(encoded) => encoded,
            Err(RenderError::Refused(_)) => return Ok(Some(compared)),
            Err(RenderError::Unavailable(_)) => {
                return Err(Stop::Later("the renderer gave no answer"));
            }
        };
        let digest = ConfigDigest::of(encoded.expose().as_bytes());
        compared.encoded = Some(digest);
        let unread = |_| Stop::Later("the database was lost");
        let mut snapshot = self.parts.db.store().snapshot().await.map_err(unread)?;
        let base = snapshot.read(import_base).await;
        snapshot.close().await;
        let Some(base) = base.map_err(unread)? else {
            return Ok(Some(compared));
        };
        if base.canonical_digest.map(ConfigDigest::from_bytes) != Some(digest) {
            compared.places = self.places(&**renderer, base.canonical, &encoded).await?;
            return Ok(Some(compared));
        }
        // Artifacts get the import's empty members, and a node with other ones would take none.
        let silent = |_| Stop::Later("the renderer gave no answer");
        let imported = empty_members(&**renderer, &Plaintext::new(base.document)).await;
        let shown = empty_members(&**renderer, &text).await.map_err(silent)?;
        let minor = observation.values.running_version.value();
        let minor = minor.map(|running| running.contract);
        compared.places = imported.map_err(silent)?.differences(&shown, minor);
        compared.encoded = compared.places.is_empty().then_some(digest);
        Ok(Some(compared))
    }

    async fn places(
        &self,
        renderer: &W::Renderer,
        imported: String,
        encoded: &Plaintext,
    ) -> Result<Vec<ShownPath>, Stop> {
        let imported = renderer.parse(&Plaintext::new(imported)).await;
        let shown = renderer.parse(encoded).await;
        match (imported, shown) {
            (Ok(imported), Ok(shown)) => Ok(difference::places(&imported, &shown)),
            (Err(RenderError::Unavailable(_)), _) | (_, Err(RenderError::Unavailable(_))) => {
                Err(Stop::Later("the renderer gave no answer"))
            }
            _ => Ok(Vec::new()),
        }
    }
}
