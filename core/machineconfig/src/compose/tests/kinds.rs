//! Each means of redaction on each kind of document.

use bronzeward_without::Without;
use bronzeward_words::rules::Rule;
use bronzeward_words::{EmbeddedFormat, Platform};

use super::*;
use crate::text::document::Stream;
use crate::text::path::Path;

/// The review of a fragment whose secrets stand in its document at this position, or in a text
/// that this one embeds.
fn review(position: usize, embedded: Option<EmbeddedFormat>, dropped: &[Rule]) -> String {
    let mut bench = Bench::new(nest("base", text("b")))
        .holds("a/pin", string("pw-20417-x"))
        .holds("a/wipe", Value::Scalar(Scalar::Boolean(true)));
    bench.toy.schema = vec!["secret"];
    let (base, mut declarations) = bench.sources.remove(0);
    let mut contents = map(vec![
        ("pin", reference("a/pin")),
        ("wipe", reference("a/wipe")),
        ("copy", text("see pw-20417-x")),
    ]);
    if let Some(format) = embedded {
        contents = text(bench.toy.text(contents).expose());
        let path = Path::parse(&format!("doc[{position}]/contents")).expect("a path");
        declarations.embedded.insert(path, format);
    }
    let mut documents = vec![nest("before", text("b")); position];
    documents.push(map(vec![
        ("contents", contents),
        ("secret", text("of-the-schema")),
    ]));
    let source = |documents, declarations| {
        let text = bench.toy.write(Stream { documents });
        let digest = Digest::of(text.expose().as_bytes());
        Source {
            digest,
            text,
            declarations,
        }
    };
    let input = Input {
        cluster: cluster(),
        mode: Platform::Metal,
        base: source(vec![base], Declarations::default()),
        fragments: vec![source(documents, declarations)],
        pins: bench.pins.clone().into_iter().collect(),
    };
    let output = bench.toy.run(&mut Job::new(Without::rules(dropped), input));
    match output.expect("an output").report.review {
        Review::Shown(text) => text,
        other => panic!("{position} {embedded:?} {dropped:?}: {other:?}"),
    }
}

#[test]
fn each_means_hides_its_own_in_a_first_a_further_and_an_embedded_document() {
    for position in [0, 1] {
        for embedded in [None, Some(EmbeddedFormat::Yaml), Some(EmbeddedFormat::Json)] {
            for (means, secret) in [
                (Rule::RedactByPath, "true"),
                (Rule::RedactByValue, "pw-20417-x"),
                (Rule::RedactBySchema, "of-the-schema"),
            ] {
                let shows = |dropped: &[Rule]| review(position, embedded, dropped).contains(secret);
                let shown = (shows(&[]), shows(&[means, Rule::RenderingChecked]));
                assert_eq!(shown, (false, true), "{position} {embedded:?} {means:?}");
            }
        }
    }
}
