//! What a compilation asks of the machinery: a publication takes as long as that.

use std::cell::RefCell;
use std::rc::Rc;

use super::*;

/// Each composition by its number of fragments, and how many validations there were.
fn asked(mut bench: Bench) -> (Vec<usize>, usize) {
    let asked = Rc::new(RefCell::new((Vec::new(), 0)));
    let seen = Rc::clone(&asked);
    bench.toy.tamper = Some(Box::new(move |request, answer| {
        match request {
            Request::Compose { fragments, .. } => seen.borrow_mut().0.push(fragments.len()),
            Request::Validate { .. } => seen.borrow_mut().1 += 1,
            _ => {}
        }
        answer
    }));
    bench.compile(Enforced);
    asked.take()
}

fn with_a_secret(members: Vec<(&str, Node)>) -> Bench {
    Bench::new(map(members)).holds("a/pass", string("wren-secret-phrase"))
}

#[test]
fn an_ordinary_machine_takes_two_compositions_and_one_validation() {
    let bench = with_a_secret(vec![("pass", reference("a/pass"))]);
    let bench = bench.fragment(nest("zone", text("north")));
    assert_eq!(asked(bench), (vec![1, 1], 1));
}

#[test]
fn the_base_is_composed_alone_where_it_has_an_alias_or_has_lost_a_reference() {
    let aliased = vec![
        ("pass", anchored("p", reference("a/pass"))),
        ("again", alias("p")),
    ];
    let aliased = with_a_secret(aliased).fragment(nest("again", text("mine")));
    assert_eq!(asked(aliased).0, [1, 1, 0, 0]);
    let lost = with_a_secret(vec![("pass", reference("a/pass"))]);
    let lost = lost.fragment(nest("pass", text("mine")));
    assert_eq!(asked(lost).0, [1, 1, 0, 0]);
}

#[test]
fn the_traced_composition_is_validated_to_explain_an_error() {
    let bench = with_a_secret(vec![("pass", reference("a/pass"))]);
    let bench = bench.fragment(nest("zone", text("no zone")));
    assert_eq!(asked(bench).1, 2);
}

#[test]
fn the_comments_of_the_base_are_not_written_again_and_those_of_a_fragment_are() {
    let commented = |name: &str, comment: &str| {
        let mut node = reference(name);
        node.comments.line = comment.to_owned();
        node
    };
    let mut bench = with_a_secret(vec![("pass", commented("a/pass", "# base"))])
        .fragment(nest("other", commented("a/other", "# fragment")))
        .holds("a/other", string("wren-other-phrase"));
    let written = Rc::new(RefCell::new(Vec::new()));
    let seen = Rc::clone(&written);
    bench.toy.tamper = Some(Box::new(move |request, answer| {
        if let Request::Encode { stream, .. } = request {
            let leaves = ["pass", "other"].map(|name| leaf(&stream.documents[0], name));
            let comments = leaves.into_iter().flatten();
            seen.borrow_mut()
                .extend(comments.map(|node| node.comments.line.clone()));
        }
        answer
    }));
    bench.compile(Enforced);
    assert_eq!(written.borrow()[..4], ["", "", "# fragment", "# fragment"]);
}
