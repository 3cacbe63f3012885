use super::*;
use bronzeward_without::Without;
use bronzeward_words::rules::Enforced;

fn name(text: &str) -> Name {
    Name::parse(text).unwrap()
}

fn frv(bits: u128) -> FragmentRevisionId {
    FragmentRevisionId::from_bits(bits)
}

fn names() -> Names {
    let prv = ProfileRevisionId::from_bits(1);
    Names {
        fragments: BTreeMap::from([
            (
                name("kept"),
                (Standing::Published(frv(1)), Some(Layer::Cluster)),
            ),
            (
                name("changed"),
                (Standing::Proposed(frv(3)), Some(Layer::Role)),
            ),
            (name("gone"), (Standing::Removed, None)),
        ]),
        profiles: BTreeMap::from([
            (name("workers"), Standing::Published(prv)),
            (name("old"), Standing::Removed),
        ]),
        pins: [(1, "kept"), (2, "changed"), (3, "changed"), (4, "gone")]
            .into_iter()
            .map(|(bits, text)| {
                let target = PinTarget {
                    name: name(text),
                    layer: Layer::Cluster,
                };
                (frv(bits), target)
            })
            .collect(),
    }
}

#[test]
fn a_name_has_its_grammar() {
    let longest = "a".repeat(63);
    for text in ["a", "0", "a-b", longest.as_str()] {
        assert!(Name::parse(text).is_ok(), "{text}");
    }
    let too_long = "a".repeat(64);
    for text in ["", "-a", "a-", "A", "a_b", "a.b", too_long.as_str()] {
        assert!(Name::parse(text).is_err(), "{text}");
    }
}

// covers-part: PA-DRF-1 (a profile names only current revisions of fragments that exist)
#[test]
fn a_pin_is_what_the_draft_proposes_or_else_what_the_head_has() {
    let check = |pins: &[u128]| {
        let profile = ProfileContent {
            fragments: pins.iter().copied().map(frv).collect(),
        };
        check_profile(&Enforced, &profile, &names())
    };
    assert_eq!(check(&[1, 3]), Ok(()));
    for (pins, path, rule) in [
        (vec![1, 2], "/fragments/1", "pin-stale"),
        (vec![4], "/fragments/0", "pin-removed"),
        (vec![9], "/fragments/0", "pin-unknown"),
    ] {
        assert_eq!(
            check(&pins),
            Err(Unselectable {
                path: path.into(),
                rule
            })
        );
    }
    let stale = ProfileContent {
        fragments: vec![frv(2)],
    };
    assert!(check_profile(&Without::rules(&[Rule::PinIsCurrent]), &stale, &names()).is_ok());
}

// covers-part: PA-DRF-1 (an assignment selects only names that exist, in their layer)
#[test]
fn a_selected_name_stands_and_carries_its_layer() {
    let select = |profiles: &[&str], layer, fragments: &[&str]| AssignmentContent {
        profiles: profiles.iter().map(|text| name(text)).collect(),
        fragments: BTreeMap::from([(layer, fragments.iter().map(|text| name(text)).collect())]),
    };
    let check = |assignment: &AssignmentContent| {
        check_assignment(&Enforced, assignment, &names()).map_err(|it| (it.path, it.rule))
    };
    assert_eq!(
        check(&select(&["workers"], Layer::Cluster, &["kept"])),
        Ok(())
    );
    let cases = [
        (
            select(&["old"], Layer::Role, &[]),
            "/profiles/0",
            "selection-removed",
            Rule::SelectionExists,
        ),
        (
            select(&["none"], Layer::Role, &[]),
            "/profiles/0",
            "selection-missing",
            Rule::SelectionExists,
        ),
        (
            select(&[], Layer::Role, &["gone"]),
            "/fragments/role/0",
            "selection-removed",
            Rule::SelectionExists,
        ),
        (
            select(&[], Layer::Role, &["none"]),
            "/fragments/role/0",
            "selection-missing",
            Rule::SelectionExists,
        ),
        (
            select(&[], Layer::Role, &["changed", "kept"]),
            "/fragments/role/1",
            "selection-layer",
            Rule::SelectionLayer,
        ),
    ];
    for (assignment, path, refused, rule) in cases {
        assert_eq!(check(&assignment), Err((path.to_owned(), refused)));
        let rules: &'static [Rule] = vec![rule].leak();
        assert!(check_assignment(&Without::rules(rules), &assignment, &names()).is_ok());
    }
}

#[test]
fn composition_goes_by_layer_then_profiles_then_the_assignments_own() {
    let pins = vec![
        vec![(Layer::Override, frv(1)), (Layer::Global, frv(2))],
        vec![(Layer::Global, frv(3))],
    ];
    let own = BTreeMap::from([
        (Layer::Global, vec![frv(4)]),
        (Layer::Cluster, vec![frv(5)]),
    ]);
    let order: Vec<_> = composition_order(&pins, &own)
        .into_iter()
        .map(|placed| placed.revision)
        .collect();
    assert_eq!(order, [frv(2), frv(3), frv(4), frv(5), frv(1)]);
}
