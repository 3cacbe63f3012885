//! Marks on a text under review, and the machinery's own encoding beside it.

use super::*;
use crate::text::document::walk::tests::list;
use bronzeward_words::digest::ConfigDigest;

fn file(content: &str) -> Node {
    map(vec![("content", text(content)), ("path", text("/var/a"))])
}

fn configuration(files: Vec<Node>) -> Node {
    map(vec![
        ("token", reference("ingested/earlier")),
        ("word", text("sparrow")),
        ("note", text("sparrow")),
        ("files", list(files)),
    ])
}

/// A review of a staged text with one file, whose machine shows these files.
fn reviewed(shown: Vec<Node>) -> Bench {
    let staged = configuration(vec![file("heron-55-lane")]);
    let mut bench = Bench::new(Purpose::Review(SourceRole::Base), staged)
        .declares("ingested/earlier")
        .marks(&["doc[0]/word", "doc[0]/files/0/content"]);
    let document = bench.toy.text(configuration(shown));
    bench.encoding = Some(Canonical {
        document: document.expose().to_string(),
        digest: ConfigDigest::of(b"as it was shown"),
    });
    bench
}

fn encoding(bench: &Bench, extraction: &Extraction) -> Node {
    let canonical = extraction.sanitized.canonical().expect("an encoding");
    assert_eq!(canonical.digest, ConfigDigest::of(b"as it was shown"));
    let text = Plaintext::new(canonical.document.clone());
    bench.toy.read(&text).expect("the toy's own text").documents[0].clone()
}

#[test]
fn a_value_marked_under_review_is_a_reference_in_the_machinerys_encoding_too() {
    let bench = reviewed(vec![file("heron-55-lane")]);
    let extraction = bench.ingest(Enforced).expect("ingests");
    let root = encoding(&bench, &extraction);
    let references = ["token", "word", "files/0/content"];
    for path in references {
        assert!(leaf(&root, path).is_some_and(Node::is_reference), "{path}");
    }
    // A copy of an ordinary word tells nobody that it is a secret.
    assert_eq!(leaf(&root, "note").and_then(Node::text), Some("sparrow"));
    // The path could spell a value that was taken out before.
    let paths = extraction.taken.iter().map(|one| one.path.as_str());
    assert_eq!(paths.collect::<Vec<_>>(), ["doc[0]", "doc[0]"]);

    // The control: the value stays where it stood.
    let control = Without::rules(&[Rule::MarkInEncoding]);
    let extraction = bench.ingest(control).expect("ingests");
    let root = encoding(&bench, &extraction);
    let kept = leaf(&root, "files/0/content").and_then(Node::text);
    assert_eq!(kept, Some("heron-55-lane"));
}

#[test]
fn a_marked_word_is_found_in_a_list_that_the_machine_shows_longer() {
    let marked = |shown| {
        let mut bench = reviewed(shown);
        bench.root = configuration(vec![file("plover")]);
        let extraction = bench.ingest(Enforced).expect("ingests");
        encoding(&bench, &extraction)
    };
    let root = marked(vec![file("of a fragment"), file("plover")]);
    let first = leaf(&root, "files/0/content").and_then(Node::text);
    assert_eq!(first, Some("of a fragment"));
    assert!(leaf(&root, "files/1/content").is_some_and(Node::is_reference));
}
