//! A plan's row, both ways.

use std::sync::Arc;

use bronzeward_core::machine::MachineIdentity;
use bronzeward_core::plan::Adopt;
use bronzeward_core::plan::delivery::{Delivery, Mode};
use bronzeward_core::plan::{Binding, Deadlines, Terms};
use bronzeward_core::problem::Member;
use bronzeward_core::release::TransitKey;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::store::{Insert, PlanRecord};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{ActId, ImportBaseRevisionId};
use bronzeward_words::{PlanKind, PlanMode};

use crate::convert::{Out, fault};
use crate::schema::import_base_revision;
use crate::store::PgTx;
use crate::stored::raw::{Decode, RawOf};
use crate::stored::spelling::{parts, spelled, texts};
use crate::stored::{Stored, insert, stored};

texts!(PlanKind, PlanMode);

spelled! {
    TransitKey as (String, i64, String), |it| {
        (it.name.clone(), it.version, it.created.to_string())
    }, |(name, version, created)| Some(Self { name, version, created: key_created(&created)? });
}

parts!(Deadlines {
    transport: Span,
    verification: Span,
    max_attempts: u8
});

stored!(MachineIdentity in plan {
    key: (smbios_uuid, talos_node_id),
    talos_cluster: talos_cluster_id,
});
stored!(Binding in plan {
    id,
    cluster: cluster_id,
    machine: machine_id,
    release: release_id,
    artifact_digest: configuration_digest,
    renderer: (contract, machinery_version, machinery_checksum, kubernetes_version),
    key: (key_name, key_version, key_created),
    identity: [MachineIdentity],
    assignment: (assignment_head_id, assignment_head_revision),
    assignment_revision: assignment_revision_id,
    baseline: baseline_revision,
    desired: desired_release,
    applied_release,
    drift: drift_revision,
    route,
    max_observation_age: max_observation_age_s,
    check_validity: check_validity_s,
    created_by: (principal_id, role),
    epoch,
    timeline_revision,
    created_at,
    expires_at,
} beside (terms: Terms, delivery: Delivery, pre_dispatch_digest: ConfigDigest));
/// The columns that differ by the plan's kind, and those that its binding lacks.
pub(crate) struct Rest {
    kind: PlanKind,
    deadlines: Option<Deadlines>,
    mode: Option<PlanMode>,
    try_timeout: Option<Span>,
    control_plane: bool,
    allow_two_etcd_members: bool,
    /// An adopt plan has none: it expects its import base's own digest.
    expected: Option<ConfigDigest>,
    import_base: ImportBaseRevisionId,
    evidence: Member,
    act: ActId,
}

stored!(Rest in plan {
    kind,
    deadlines: (transport_deadline_s, verification_deadline_s, max_attempts),
    mode,
    try_timeout: try_timeout_s,
    control_plane,
    allow_two_etcd_members,
    expected: predispatch_digest,
    import_base: import_base_revision_id,
    evidence,
    act: act_id,
});
type Columns = (
    <Binding as Stored>::Columns,
    <Rest as Stored>::Columns,
    import_base_revision::configuration_digest,
);

/// Of a plan joined with its import base.
pub(super) const COLUMNS: Columns = (
    Binding::COLUMNS,
    Rest::COLUMNS,
    import_base_revision::configuration_digest,
);

/// A key version's creation time: whole seconds, or RFC 3339 as a dependency row may have it.
fn key_created(text: &str) -> Out<i64> {
    match text.parse() {
        Ok(seconds) => Ok(seconds),
        Err(_) => DbTime::parse_rfc3339(text)
            .map(DbTime::as_seconds)
            .map_err(|_| fault()),
    }
}

impl Decode<RawOf<Columns>> for PlanRecord {
    fn decode((binding, rest, base): RawOf<Columns>) -> Out<Self> {
        let (rest, base) = (Rest::decode(rest)?, ConfigDigest::decode(base)?);
        let terms = match rest.kind {
            PlanKind::ApplyConfig => Terms::ApplyConfig(rest.deadlines.ok_or_else(fault)?),
            PlanKind::Adopt => Terms::Adopt(Adopt {
                import_base: rest.import_base,
                import_base_digest: base,
            }),
        };
        let mode = match rest.mode {
            None | Some(PlanMode::NoReboot) => Mode::NoReboot,
            Some(PlanMode::Staged) => Mode::Staged,
            Some(PlanMode::Try) => Mode::Try {
                timeout: rest.try_timeout.ok_or_else(fault)?,
            },
        };
        let delivery = Delivery {
            mode,
            control_plane: rest.control_plane,
            allow_two_etcd_members: rest.allow_two_etcd_members,
        };
        let binding = Binding::decode((binding, terms, delivery, rest.expected.unwrap_or(base)))?;
        Ok(Self {
            binding: Arc::new(binding),
            import_base: rest.import_base,
            evidence: rest.evidence,
            act: rest.act,
        })
    }
}

impl Insert<PlanRecord> for PgTx {
    async fn insert(&mut self, new: &PlanRecord) -> Out<()> {
        let deadlines = new.binding.deadlines();
        let delivery = new.binding.delivery;
        let rest = Rest {
            kind: new.binding.terms.kind(),
            deadlines,
            mode: deadlines.map(|_| delivery.mode.word()),
            try_timeout: delivery.mode.try_timeout(),
            control_plane: delivery.control_plane,
            allow_two_etcd_members: delivery.allow_two_etcd_members,
            expected: deadlines.map(|_| new.binding.pre_dispatch_digest),
            import_base: new.import_base,
            evidence: new.evidence.clone(),
            act: new.act,
        };
        insert!(self, plan { [Binding]: new.binding, [Rest]: rest })?;
        insert!(self, plan_state { (plan_id, state): (new.binding.id, "proposed") })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_versions_creation_time_reads_the_same_in_both_spellings() {
        assert_eq!(key_created("1767225600").ok(), Some(1_767_225_600));
        assert_eq!(
            key_created("2026-01-01T00:00:00Z").ok(),
            Some(1_767_225_600)
        );
        assert!(key_created("yesterday").is_err());
    }
}
