use super::*;
use crate::timeline::Data;
use bronzeward_words::id::{ObservationId, PlanId};

#[test]
fn a_refusal_names_each_failed_check_with_its_cause_and_by_its_number_as_before() {
    let entry = Data::Refusal {
        plan: PlanId::from_bits(1),
        operation: None,
        failed: vec![
            PreflightCause::ApprovalRevoked,
            PreflightCause::MachineFrozen,
            PreflightCause::DriftOpen,
            PreflightCause::EpochSuperseded,
        ],
        differs: None,
    };
    let Member::Object(members) = entry.members() else {
        panic!("an entry's members are an object");
    };
    let failed = [
        ("plan-authorised", "approval-revoked"),
        ("gate-open", "machine-frozen"),
        ("gate-open", "drift-open"),
        ("process-current", "epoch-superseded"),
    ];
    let failed =
        failed.map(|(check, why)| Member::object([("check", name(check)), ("why", name(why))]));
    assert_eq!(members["failed"], Member::List(failed.to_vec()));
    let numbers = [Member::Number(1), Member::Number(6), name("process-epoch")];
    assert_eq!(members["comparisons"], Member::List(numbers.to_vec()));
}

#[test]
fn a_field_is_a_member_in_camel_case_and_null_where_it_has_no_value() {
    let observation = ObservationId::from_bits(1);
    let entry = Data::DriftExtended {
        drift: TimelineRevision(7),
        observation,
        late_landing: None,
    };
    let members = [
        ("drift", Member::Number(7)),
        ("observation", name(observation)),
        ("lateLanding", Member::Null),
    ];
    assert_eq!(entry.members(), Member::object(members));
}
