use super::*;
use bronzeward_without::Without;
use bronzeward_words::id::FragmentId;
use bronzeward_words::rules::Enforced;

fn base(bits: u128) -> Option<ImportBaseRevisionId> {
    Some(ImportBaseRevisionId::from_bits(bits))
}

fn candidate(applied: Option<ImportBaseRevisionId>) -> Candidate {
    Candidate {
        applied_base: applied,
        draft_base: None,
        assignment: None,
        assignment_changed: false,
        retired: false,
    }
}

fn machine_check() -> MachineCheck {
    MachineCheck {
        machine: MachineId::from_bits(1),
        compiled_on: base(1),
        actual: base(1),
        covered: true,
        left_out: false,
        from_draft: false,
        retired: false,
        assignment_changed: false,
        holder: None,
        recovery_closed: false,
        evidence_holds: true,
    }
}

#[test]
fn a_versions_minor_is_its_contract() {
    let contract = Contract::parse("v1.13").unwrap();
    assert_eq!(contract.to_string(), "v1.13");
    for version in ["v1.13.6", "v1.13.0-alpha.1", "v1.13.6-dirty"] {
        assert_eq!(Contract::of_version(version), Some(contract), "{version}");
    }
    for text in ["1.13", "v1", "v1.013", "v1.13.6", "v1.x", ""] {
        assert_eq!(Contract::parse(text), None, "{text}");
    }
    for text in ["v1.13", "v1.13.", "v1.13.x", "1.13.6", "v1.13.6.x.y"] {
        let read = Contract::of_version(text);
        assert!(read.is_none() || text == "v1.13.6.x.y", "{text}");
    }
}

#[test]
fn a_release_says_the_newest_minor_and_kubernetes_of_its_machines() {
    let record = |contract, kubernetes: &str| RendererRecord {
        contract: Contract::parse(contract).unwrap(),
        machinery_version: format!("{contract}.1"),
        machinery_checksum: "h1:".into(),
        kubernetes_version: kubernetes.into(),
    };
    let all = [
        record("v1.13", "v1.36.0"),
        record("v1.14", "v1.9.1"),
        record("v1.14", "v1.10.0"),
    ];
    assert_eq!(RendererRecord::newest(all.iter()), all.last());
    assert_eq!(RendererRecord::newest([].iter()), None);
}

#[test]
fn a_release_covers_every_machine_with_a_base_after_the_draft() {
    let mut machines = BTreeMap::from([
        (MachineId::from_bits(1), candidate(base(1))),
        (MachineId::from_bits(2), candidate(None)),
        (
            MachineId::from_bits(3),
            Candidate {
                draft_base: base(9),
                ..candidate(base(3))
            },
        ),
        (
            MachineId::from_bits(4),
            Candidate {
                retired: true,
                ..candidate(base(4))
            },
        ),
    ]);
    let covered = coverage(&Enforced, &machines).unwrap();
    assert_eq!(
        covered.keys().copied().collect::<Vec<_>>(),
        [MachineId::from_bits(1), MachineId::from_bits(3)]
    );
    assert_eq!(Some(covered[&MachineId::from_bits(3)].import_base), base(9));
    let control = coverage(&Without::rules(&[Rule::ReleaseCoversCluster]), &machines).unwrap();
    assert_eq!(control.len(), 1);
    machines
        .get_mut(&MachineId::from_bits(2))
        .unwrap()
        .assignment_changed = true;
    assert_eq!(
        coverage(&Enforced, &machines),
        Err(CoverageRefusal::AssignmentWithoutBase {
            machine: MachineId::from_bits(2)
        })
    );
    assert!(coverage(&Without::rules(&[Rule::AssignmentNeedsBase]), &machines).is_ok());
    assert_eq!(
        coverage(&Enforced, &BTreeMap::new()),
        Err(CoverageRefusal::CoversNothing)
    );
}

// covers-part: PA-PUB-2 (the decisions, without a database)
#[test]
fn each_moved_input_is_named_and_its_rule_alone_lets_it_pass() {
    let head = HeadId::Fragment(FragmentId::from_bits(1));
    let moved = |changed| HeadCheck {
        head,
        expected: Revision(3),
        actual: Some(Revision(4)),
        changed,
    };
    let conflict = StaleInput::Head {
        head,
        expected: Some(Revision(3)),
        actual: Some(Revision(4)),
    };
    for (changed, rule) in [
        (true, Rule::ChangedHeadUnmoved),
        (false, Rule::UnchangedHeadUnmoved),
    ] {
        assert_eq!(
            commit_checks(&Enforced, &[moved(changed)], &[]),
            Err(CommitRefusal::StaleInput(vec![conflict.clone()]))
        );
        let rules: &'static [Rule] = vec![rule].leak();
        assert_eq!(
            commit_checks(&Without::rules(rules), &[moved(changed)], &[]),
            Ok(())
        );
    }
    let cases = [
        (
            MachineCheck {
                actual: base(2),
                ..machine_check()
            },
            Rule::ImportBaseUnmoved,
        ),
        (
            MachineCheck {
                covered: false,
                compiled_on: None,
                ..machine_check()
            },
            Rule::NotCoveredSince,
        ),
        (
            MachineCheck {
                assignment_changed: true,
                holder: Some(OperationId::from_bits(1)),
                ..machine_check()
            },
            Rule::AssignmentScopeFree,
        ),
        (
            MachineCheck {
                assignment_changed: true,
                recovery_closed: true,
                ..machine_check()
            },
            Rule::AssignmentScopeReleased,
        ),
    ];
    for (check, rule) in cases {
        assert!(
            commit_checks(&Enforced, &[], &[check]).is_err(),
            "{}",
            rule.name()
        );
        let rules: &'static [Rule] = vec![rule].leak();
        assert_eq!(commit_checks(&Without::rules(rules), &[], &[check]), Ok(()));
    }
}

#[test]
fn what_did_not_move_commits() {
    let carried = MachineCheck {
        from_draft: true,
        actual: base(7),
        ..machine_check()
    };
    let retired = MachineCheck {
        retired: true,
        covered: false,
        ..machine_check()
    };
    assert_eq!(
        commit_checks(&Enforced, &[], &[machine_check(), carried, retired]),
        Ok(())
    );
}

#[test]
fn a_second_commit_of_a_draft_revision_finds_its_release() {
    let release = ReleaseId::from_bits(1);
    let found = |existing, done| existing_release(&Enforced, existing, done);
    assert_eq!(found(None, None), ExistingRelease::Absent);
    assert_eq!(
        found(Some((release, true)), None),
        ExistingRelease::Finish(release)
    );
    assert_eq!(
        found(Some((release, true)), Some(release)),
        ExistingRelease::Done(release)
    );
    assert_eq!(
        found(Some((release, false)), None),
        ExistingRelease::Differs(release)
    );
}

#[test]
fn an_observed_configuration_is_of_the_release_whose_artifact_it_is() {
    let [old, new] = [1, 2].map(ReleaseId::from_bits);
    let [first, second, other] = [b"1", b"2", b"3"].map(|text| ConfigDigest::of(text));
    let of = |seen| observed_release(seen, Some((old, first)), Some((new, second)));
    assert_eq!(of(first), Some(old));
    assert_eq!(of(second), Some(new));
    assert_eq!(of(other), None);
    let same = observed_release(first, Some((old, first)), Some((new, first)));
    assert_eq!(same, Some(old));
    assert_eq!(observed_release(first, None, None), None);
}

#[test]
fn convergence_compares_digests_and_not_names() {
    let applied = Applied {
        release: ReleaseId::from_bits(1),
        digest: ConfigDigest::of(b"base"),
        source: AppliedSource::Adoption,
        baseline: crate::revision::BaselineRevision::FIRST,
    };
    assert!(!pending_convergence(None, Some(&applied)));
    assert!(pending_convergence(Some(ConfigDigest::of(b"x")), None));
    assert!(pending_convergence(
        Some(ConfigDigest::of(b"x")),
        Some(&applied)
    ));
    assert!(!pending_convergence(
        Some(ConfigDigest::of(b"base")),
        Some(&applied)
    ));
}
