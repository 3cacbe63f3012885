use super::*;

#[test]
fn a_code_is_read_back_as_it_was_written() {
    for number in 0..17 {
        let code = NodeCode::grpc(number);
        assert_eq!(NodeCode::parse(code.as_str()), Some(code));
        assert_eq!(code.number(), number);
    }
    for code in NodeCode::OURS {
        assert_eq!(NodeCode::parse(code.as_str()), Some(code));
    }
    assert_eq!(NodeCode::grpc(-1), NodeCode::MALFORMED);
    assert_eq!(NodeCode::grpc(17), NodeCode::MALFORMED);
    assert_eq!(NodeCode::parse("rpc error: code = Unknown"), None);
    assert_eq!(NodeCode::NO_ANSWER.number(), 4);
    assert_eq!(NodeCode::MALFORMED.number(), 13);
    assert_eq!(NodeCode::DIAL_FAILED.number(), 14);
}

#[test]
fn only_unreachable_is_not_an_identity_failure() {
    for (class, failure) in [
        (UnreadClass::Unreachable, ReadFailure::AccessUnavailable),
        (UnreadClass::Denied, ReadFailure::IdentityUnread),
        (UnreadClass::Absent, ReadFailure::IdentityUnread),
        (UnreadClass::Failed, ReadFailure::IdentityUnread),
        (UnreadClass::Malformed, ReadFailure::IdentityUnread),
    ] {
        let unread = Unread {
            class,
            code: NodeCode::MALFORMED,
        };
        assert_eq!(unread.of_identity(), failure);
        assert_eq!(unread.of_configuration(), ReadFailure::AccessUnavailable);
    }
}
