//! Changing how a cluster's machines are reached, and which Talos its fragments are written for.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::machine::Forwarder;
use bronzeward_core::problem::Problem;
use bronzeward_words::id::ClusterId;
use bronzeward_words::talos::Contract;

use crate::ports::store::{ClusterRow, LockMode, Read as _, Set as _};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, Settled};
use crate::world::World;

impl<W: World> Requests<'_, W> {
    /// Machines that are dialled directly stay so.
    pub async fn replace_forwarders(
        &self,
        admitted: &Admitted,
        cluster: ClusterId,
        next: &[Forwarder],
        render: impl Fn(&ClusterRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let change = |row| {
            Ok(ClusterRow {
                forwarders: next.to_vec(),
                ..row
            })
        };
        self.change_cluster(
            admitted,
            cluster,
            Action::TALOS_ENDPOINTS_REPLACED,
            change,
            render,
        )
        .await
    }

    /// Releases keep the renderers that they were made with.
    pub async fn raise_contract(
        &self,
        admitted: &Admitted,
        cluster: ClusterId,
        next: &str,
        render: impl Fn(&ClusterRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let change = |row: ClusterRow| {
            if Contract::parse(next) <= Contract::parse(&row.contract) {
                let problem =
                    Problem::conflict("A contract is only raised, and the cluster's is as high.");
                return Err(problem.naming("contract", &row.contract));
            }
            Ok(ClusterRow {
                contract: next.to_owned(),
                ..row
            })
        };
        self.change_cluster(admitted, cluster, Action::CONTRACT_RAISED, change, render)
            .await
    }

    /// A cluster has no lock of its own, so no other request writes meanwhile.
    async fn change_cluster(
        &self,
        admitted: &Admitted,
        cluster: ClusterId,
        action: Action,
        change: impl Fn(ClusterRow) -> Result<ClusterRow, Problem> + Send + Sync,
        render: impl Fn(&ClusterRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, act) = (self.db.rules(), self.db.mint());
        let outcome = self.run(admitted, Some(LockMode::Update), async |mut tx, _| {
            let row = tx.peek().read(cluster).await?;
            let row = change(row.ok_or_else(|| Problem::not_found("No such cluster."))?)?;
            let (mut acts, _) = tx.open().lock_acts(&rules).await?;
            acts.rows().set(cluster, row.clone()).await?;
            Ok(Settled {
                acts,
                rendered: render(&row),
                act: ActDraft::new(act, action).on(cluster),
            })
        });
        outcome.await.map_err(NotDone::refused)
    }
}
