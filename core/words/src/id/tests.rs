use super::*;
use proptest::prelude::*;

#[test]
fn the_contracts_own_example_parses_and_prints_itself() {
    let text = "rel_fgqvcvz3ck7h7234ljgdbzsj6m";
    let id: ReleaseId = text.parse().unwrap();
    assert_eq!(id.to_string(), text);
    assert_eq!(ReleaseId::from_bits(id.bits()), id);
}

#[test]
fn another_kinds_prefix_is_refused() {
    assert!(PlanId::parse("op_fgqvcvz3ck7h7234ljgdbzsj6m").is_err());
    assert!(FragmentId::parse("frv_fgqvcvz3ck7h7234ljgdbzsj6m").is_err());
}

#[test]
fn only_the_canonical_text_is_accepted() {
    for text in [
        "",
        "rel",
        "rel_",
        "rel_fgqvcvz3ck7h7234ljgdbzsj6",
        "rel_fgqvcvz3ck7h7234ljgdbzsj6mm",
        "rel_FGQVCVZ3CK7H7234LJGDBZSJ6M",
        "REL_fgqvcvz3ck7h7234ljgdbzsj6m",
        "rel_fgqvcvz3ck7h7234ljgdbzsj6n",
        "rel_fgqvcvz3ck7h7234ljgdbzsj60",
        "rel_fgqvcvz3ck7h7234ljgdbzsj6m ",
        "rel_fgqvcvz3ck7h7234ljgdbzsj6é",
        "7",
    ] {
        assert!(ReleaseId::parse(text).is_err(), "{text}");
    }
}

#[test]
fn no_two_kinds_share_a_prefix() {
    let distinct: std::collections::BTreeSet<_> = PREFIXES.iter().collect();
    assert_eq!(distinct.len(), PREFIXES.len());
    assert!(PREFIXES.iter().all(|prefix| prefix.len() <= 3));
}

#[test]
fn heads_of_different_kinds_sort_as_their_texts_do() {
    let mut heads = vec![
        HeadId::Profile(ProfileId::from_bits(1)),
        HeadId::Fragment(FragmentId::from_bits(u128::MAX)),
        HeadId::Fragment(FragmentId::from_bits(1)),
        HeadId::Assignment(AssignmentId::from_bits(u128::MAX)),
    ];
    heads.sort();
    let texts: Vec<_> = heads.iter().map(HeadId::to_string).collect();
    let mut sorted = texts.clone();
    sorted.sort();
    assert_eq!(texts, sorted);
    for head in heads {
        assert_eq!(HeadId::parse(&head.to_string()), Ok(head));
    }
}

proptest! {
    #[test]
    fn bits_survive_the_text(bits in any::<u128>()) {
        let id = MachineId::from_bits(bits);
        let text = id.to_string();
        prop_assert_eq!(text.len(), "mch_".len() + LENGTH);
        prop_assert_eq!(MachineId::parse(&text), Ok(id));
        prop_assert_eq!(id.bits(), bits);
    }

    #[test]
    fn the_order_is_the_order_of_the_text(a in any::<u128>(), b in any::<u128>()) {
        let (a, b) = (MachineId::from_bits(a), MachineId::from_bits(b));
        prop_assert_eq!(a.cmp(&b), a.to_string().cmp(&b.to_string()));
    }

    #[test]
    fn a_parse_accepts_what_it_prints_and_nothing_else(text in "mch_[a-z2-7]{26}") {
        if let Ok(id) = MachineId::parse(&text) {
            prop_assert_eq!(id.to_string(), text);
        }
    }
}
