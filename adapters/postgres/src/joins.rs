//! The tables that may stand in one statement, by a join or a subquery.
//!
//! Diesel writes ten impls for each pair, and the compiler compares these with each other: with
//! every table here, that is most of the time that this crate takes to compile. A table that is
//! missing shows as an error about `TableNotEqual` or `AppearsInFromClause`.

use crate::schema::{
    accounting, approval, approval_revocation, attempt, automation_token, cluster,
    dependency_effective, dependency_encryption, dependency_reproduction, drift_record,
    import_base_revision, installation_state, machine, machine_state, observation,
    observation_start, operation, plan, plan_state, principal, release, release_machine, response,
    scope_freeze, use_time_check,
};

diesel::allow_tables_to_appear_in_same_query!(
    accounting,
    approval,
    approval_revocation,
    attempt,
    automation_token,
    cluster,
    dependency_effective,
    dependency_encryption,
    dependency_reproduction,
    drift_record,
    import_base_revision,
    installation_state,
    machine,
    machine_state,
    observation,
    observation_start,
    operation,
    plan,
    plan_state,
    principal,
    release,
    release_machine,
    response,
    scope_freeze,
    use_time_check,
);
