use super::*;

#[test]
fn a_service_identitys_name_is_short_and_printable() {
    assert_eq!(named("ci-publisher"), Ok(()));
    for refused in ["", "two words", "line\nbreak", &"x".repeat(129)] {
        assert_eq!(named(refused), Err(Refusal::Name));
    }
}
