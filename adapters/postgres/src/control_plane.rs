//! Control planes: which machines they are, what they say of etcd, and their plans.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::control_plane::Etcd;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::ControlPlaneReads;
use bronzeward_words::id::{ClusterId, MachineId, PlanId, ReleaseId};
use diesel::QueryableByName;
use diesel::sql_types::{Text, Timestamptz};

use crate::convert::{Out, id};
use crate::store::{Access, PgRows};
use crate::stored::spelling::spelled;
use crate::time::Stamp;

spelled! {
    Etcd as (String, bool, bool), |it| {
        let ids: Vec<_> = it.members.iter().map(|id| format!("{id:016x}")).collect();
        (ids.join(" "), it.learner, it.alarm)
    }, |(ids, learner, alarm)| {
        let members: Option<_> = ids.split(' ').map(|id| u64::from_str_radix(id, 16).ok()).collect();
        members.map(|members| Self { members, learner, alarm })
    };
}

const MACHINES: &str = "
    SELECT m.id::text
      FROM machine m
      JOIN machine_state s ON s.machine_id = m.id
      JOIN release_machine r
        ON r.machine_id = m.id AND r.release_id IN (s.desired_release, s.applied_release)
     WHERE m.cluster_id = $1 AND m.scope_state <> 'retired' AND r.machine_type <> 'worker'";

const PLANS: &str = "
    SELECT DISTINCT ON (p.release_id) p.release_id::text AS release, p.id::text AS plan
      FROM plan p
      JOIN plan_state ps ON ps.plan_id = p.id
      JOIN machine m ON m.id = p.machine_id
      JOIN machine_state s ON s.machine_id = m.id
     WHERE p.control_plane AND p.expires_at > $1 AND ps.state IN ('proposed', 'approved')
       AND m.scope_state <> 'retired'
       AND (s.baseline_revision, s.desired_release) = (p.baseline_revision, p.desired_release)
       AND NOT EXISTS (
           SELECT FROM approval a JOIN principal i ON i.id = a.principal_id
            WHERE a.id = ps.approval_id AND i.revoked)
     ORDER BY p.release_id, p.created_at, p.id";

#[derive(QueryableByName)]
struct IdRecord {
    #[diesel(sql_type = Text)]
    id: String,
}

#[derive(QueryableByName)]
struct PlanRecord {
    #[diesel(sql_type = Text)]
    release: String,
    #[diesel(sql_type = Text)]
    plan: String,
}

impl<M: Access> ControlPlaneReads for PgRows<M> {
    async fn control_planes(&mut self, of: ClusterId) -> Out<BTreeSet<MachineId>> {
        let query = diesel::sql_query(MACHINES).bind::<Text, _>(of.to_string());
        let rows: Vec<IdRecord> = self.load(query).await?;
        rows.iter().map(|row| id(&row.id)).collect()
    }

    async fn control_plane_plans(&mut self, at: DbTime) -> Out<BTreeMap<ReleaseId, PlanId>> {
        let query = diesel::sql_query(PLANS).bind::<Timestamptz, _>(Stamp(at));
        let rows: Vec<PlanRecord> = self.load(query).await?;
        rows.iter()
            .map(|row| Ok((id(&row.release)?, id(&row.plan)?)))
            .collect()
    }
}
