use super::*;
use crate::fence::Owner;
use bronzeward_without::Without;
use bronzeward_words::id::EpochId;
use bronzeward_words::rules::Enforced;

pub(crate) fn identity() -> MachineIdentity {
    MachineIdentity {
        key: IdentityKey::TalosNodeId(TalosNodeId::parse("node-a").unwrap()),
        talos_cluster: talos_cluster(1),
    }
}

pub(crate) fn talos_cluster(byte: u8) -> TalosClusterId {
    TalosClusterId::parse(&data_encoding::BASE64URL.encode(&[byte; 32])).unwrap()
}

pub(crate) fn seen(node: &str) -> NodeIdentity {
    NodeIdentity {
        smbios_uuid: None,
        node_id: TalosNodeId::parse(node).unwrap(),
        talos_cluster: talos_cluster(1),
    }
}

pub(crate) fn endpoint() -> Endpoint {
    Endpoint::parse("10.55.0.3").unwrap()
}

pub(crate) fn access(version: i64) -> AccessVersion {
    AccessVersion {
        path: "secret/data/access/talos/cl".into(),
        version,
        created: format!("2026-09-26T09:14:0{version}Z"),
    }
}

pub(crate) fn controller() -> Controller {
    Controller {
        owner: Owner::new("a", 1, 1).unwrap(),
        generation: None,
        epoch: EpochId::from_bits(1),
    }
}

/// A complete reading of `configuration`, begun at `basis`.
pub(crate) fn observation(purpose: Purpose, basis: i64, configuration: &[u8]) -> Observation {
    Observation {
        started: Started {
            id: ObservationId::from_bits(basis as u128),
            machine: MachineId::from_bits(1),
            purpose,
            basis: TimelineRevision(basis),
            started_at: DbTime::from_seconds(basis),
            endpoint: endpoint(),
            controller: controller(),
            plan: None,
            operation: None,
            publication_generation: None,
            assignment: None,
            baseline: Some(BaselineRevision(1)),
        },
        revision: TimelineRevision(basis + 1),
        at: DbTime::from_seconds(basis + 1),
        values: Values {
            access: Read::Value(access(1)),
            access_expires: None,
            identity: Read::Value(seen("node-a")),
            running_version: Read::Value(RunningVersion::parse("v1.13.6").unwrap()),
            configuration: Read::Value(ConfigurationRead {
                digest: ConfigDigest::of(configuration),
                difference: None,
                resource_version: "1".into(),
                resource_created: "2026-09-26T09:00:00Z".into(),
            }),
            saved: Read::Unread(Unread::NotAsked),
            etcd: Read::Unread(Unread::NotAsked),
            health: Read::Value(Health {
                running: true,
                ready: true,
            }),
        },
    }
}

fn contract() -> Contract {
    Contract {
        major: 1,
        minor: 13,
    }
}

#[test]
fn a_node_is_compared_by_its_recorded_key_and_its_cluster() {
    let uuid = SmbiosUuid::parse("12345678-abcd-ef01-2345-6789abcdef01").unwrap();
    let other = SmbiosUuid::parse("12345678-abcd-ef01-2345-6789abcdef02").unwrap();
    let by_uuid = MachineIdentity {
        key: IdentityKey::SmbiosUuid(uuid.clone()),
        ..identity()
    };
    let with = |smbios_uuid, node| NodeIdentity {
        smbios_uuid,
        ..seen(node)
    };
    assert_eq!(with(Some(uuid.clone()), "any").mismatch(&by_uuid), None);
    assert_eq!(
        with(Some(other), "node-a").mismatch(&by_uuid),
        Some(IdentityMismatch::SmbiosUuidDiffers)
    );
    assert_eq!(
        with(None, "node-a").mismatch(&by_uuid),
        Some(IdentityMismatch::SmbiosUuidAbsent)
    );
    assert_eq!(with(None, "node-a").mismatch(&identity()), None);
    assert_eq!(
        with(None, "node-b").mismatch(&identity()),
        Some(IdentityMismatch::NodeIdDiffers)
    );
    assert_eq!(
        with(Some(uuid), "node-a").mismatch(&identity()),
        Some(IdentityMismatch::SmbiosUuidReported)
    );
    let elsewhere = NodeIdentity {
        talos_cluster: talos_cluster(2),
        ..seen("node-a")
    };
    assert_eq!(
        elsewhere.mismatch(&identity()),
        Some(IdentityMismatch::TalosClusterDiffers)
    );
}

#[test]
fn a_contradiction_needs_a_higher_basis_and_a_value_that_was_read() {
    let bound = Postconditions {
        identity: identity(),
        assignment: None,
        digest: ConfigDigest::of(b"a"),
    };
    let chosen = observation(Purpose::Completion, 10, b"a");
    let contradicted = |other| bound.contradicted(&Enforced, &chosen, &[other]);
    assert!(contradicted(observation(Purpose::Drift, 11, b"b")));
    assert!(!contradicted(observation(Purpose::Drift, 9, b"b")));
    assert!(!contradicted(observation(Purpose::Drift, 11, b"a")));
    let mut unread = observation(Purpose::Drift, 11, b"b");
    unread.values = Values::none(Unread::TalosAccessUnavailable);
    assert!(!contradicted(unread));
}

// covers-part: EaR-OBS-1 (a slow reading that is recorded last is still the earlier one)
#[test]
fn a_read_that_began_earlier_and_was_recorded_later_is_the_earlier_one() {
    let mut slow = observation(Purpose::Drift, 9, b"b");
    slow.revision = TimelineRevision(20);
    let chosen = observation(Purpose::Completion, 10, b"a");
    let bound = Postconditions {
        identity: identity(),
        assignment: None,
        digest: ConfigDigest::of(b"a"),
    };
    let recorded = [slow];
    assert!(!bound.contradicted(&Enforced, &chosen, &recorded));
    let control = Without::rules(&[Rule::BasisIsReadStart]);
    assert!(bound.contradicted(&control, &chosen, &recorded));
}

#[test]
fn a_publication_tells_a_mismatch_from_a_value_it_could_not_read() {
    let judge = |values: &Values| publication_reading(&Enforced, &identity(), values);
    let good = observation(Purpose::Publication, 1, b"a").values;
    let runs = PublicationReading::Runs(contract());
    assert_eq!(judge(&good), Ok(runs));
    let stranger = Values {
        identity: Read::Value(seen("node-b")),
        running_version: Read::Unread(Unread::Refused),
        ..good.clone()
    };
    assert_eq!(
        judge(&stranger).map_err(PublicationRefusal::rule),
        Err("publication-identity")
    );
    let silent = Values {
        access: good.access.clone(),
        ..Values::none(Unread::TalosAccessUnavailable)
    };
    assert_eq!(judge(&silent), Ok(PublicationReading::Silent));
    let hesitant = Values {
        running_version: Read::Unread(Unread::TalosAccessUnavailable),
        ..good.clone()
    };
    assert_eq!(
        judge(&hesitant).map_err(PublicationRefusal::rule),
        Err("publication-evidence")
    );
    assert_eq!(
        judge(&Values::none(Unread::TalosAccessUnavailable)),
        Err(PublicationRefusal::Unread(Unread::TalosAccessUnavailable))
    );
    let blind = Values {
        configuration: Read::Unread(Unread::NotAsked),
        health: Read::Unread(Unread::NotAsked),
        ..good
    };
    assert_eq!(judge(&blind), Ok(runs));
}

#[test]
fn a_publication_goes_on_without_some_nodes_and_not_without_all() {
    let runs = PublicationReading::Runs(contract());
    let silent = PublicationReading::Silent;
    assert!(some_node_answered(&Enforced, &[silent, runs]));
    assert!(!some_node_answered(&Enforced, &[silent, silent]));
    let control = Without::rules(&[Rule::PublicationAnswered]);
    assert!(some_node_answered(&control, &[silent]));
}

#[test]
fn a_publications_evidence_is_its_own_and_still_stands_at_the_commit() {
    let controller = controller();
    let recorded_identity = identity();
    let context = PublicationContext {
        machine: MachineId::from_bits(1),
        operation: OperationId::from_bits(1),
        controller: &controller,
        epoch: EpochId::from_bits(1),
        generation: Generation(2),
        identity: &recorded_identity,
        contract: contract(),
        access_path: "secret/data/access/talos/cl",
        endpoint: endpoint(),
        endpoint_changed: Some(TimelineRevision(3)),
    };
    let mut chosen = observation(Purpose::Publication, 5, b"a");
    chosen.started.operation = Some(OperationId::from_bits(1));
    chosen.started.publication_generation = Some(Generation(2));
    assert!(publication_evidence(&Enforced, &context, &chosen, &[]));
    let mut foreign = chosen.clone();
    foreign.started.publication_generation = Some(Generation(1));
    let mut later = observation(Purpose::Drift, 6, b"a");
    later.values = Values::none(Unread::TalosAccessUnavailable);
    let mut upgraded = observation(Purpose::Drift, 6, b"a");
    upgraded.values.running_version = Read::Value(RunningVersion::parse("v1.14.0").unwrap());
    let mut silent = observation(Purpose::Drift, 6, b"a");
    silent.values = Values {
        access: silent.values.access,
        ..Values::none(Unread::TalosAccessUnavailable)
    };
    assert!(publication_evidence(
        &Enforced,
        &context,
        &chosen,
        &[silent]
    ));
    let mut agreeing = observation(Purpose::Drift, 6, b"other");
    agreeing.started.id = ObservationId::from_bits(99);
    let moved_back = PublicationContext {
        endpoint_changed: Some(TimelineRevision(8)),
        ..context.clone()
    };
    assert!(publication_evidence(
        &Enforced,
        &context,
        &chosen,
        &[agreeing]
    ));
    for (context, chosen, recorded, rule) in [
        (&context, &foreign, vec![], Rule::PublicationEvidenceOwn),
        (&moved_back, &chosen, vec![], Rule::PublicationEndpoint),
        (
            &context,
            &chosen,
            vec![later],
            Rule::PublicationNotContradicted,
        ),
        (&context, &chosen, vec![upgraded], Rule::PublicationVersion),
    ] {
        assert!(!publication_evidence(&Enforced, context, chosen, &recorded));
        let rules: &'static [Rule] = vec![rule].leak();
        assert!(publication_evidence(
            &Without::rules(rules),
            context,
            chosen,
            &recorded
        ));
    }
}
