mod refusals;

use std::collections::BTreeMap;

use super::*;
use crate::renderer::Answer;
use crate::renderer::toy::{Toy, leaf, nest, reference};
use crate::secret::Scalar;
use crate::text::document::walk::tests::{alias, anchored, map, text};
use crate::text::document::{Comments, Content, Node};
use bronzeward_without::Without;
use bronzeward_words::EmbeddedFormat;
use bronzeward_words::ReferenceKind;
use bronzeward_words::rules::Enforced;

fn at(path: &str) -> Path {
    Path::parse(path).expect("a path")
}

fn named(name: &str) -> Name {
    Name::parse(name).expect("a name")
}

struct Bench {
    toy: Toy,
    root: Node,
    purpose: Purpose,
    marks: Vec<&'static str>,
    declarations: Declarations,
    not_secret: Vec<&'static str>,
    before: Option<(Node, Declarations)>,
    places: Vec<(&'static str, &'static str)>,
    encoding: Option<Canonical>,
}

impl Bench {
    fn new(purpose: Purpose, root: Node) -> Bench {
        Bench {
            toy: Toy::default(),
            root,
            purpose,
            marks: Vec::new(),
            declarations: Declarations::default(),
            not_secret: Vec::new(),
            before: None,
            places: Vec::new(),
            encoding: None,
        }
    }

    fn marks(mut self, marks: &[&'static str]) -> Bench {
        self.marks = marks.to_vec();
        self
    }

    fn schema(mut self, schema: &[&'static str]) -> Bench {
        self.toy.schema = schema.to_vec();
        self
    }

    fn declares(mut self, name: &str) -> Bench {
        let declaration = Declaration {
            kind: ReferenceKind::String,
            version: 1,
            encoding: None,
        };
        let name = Name::parse(name).expect("a name");
        self.declarations.references.insert(name, declaration);
        self
    }

    fn embeds(mut self, path: &str, format: EmbeddedFormat) -> Bench {
        let path = Path::parse(path).expect("a path");
        self.declarations.embedded.insert(path, format);
        self
    }

    fn ingest<R: Rules>(&self, rules: R) -> Result<Extraction, Refusal> {
        let marks = self
            .marks
            .iter()
            .map(|mark| Path::parse(mark).expect("a path"));
        let input = Input {
            purpose: self.purpose,
            text: self.toy.text(self.root.clone()),
            declarations: self.declarations.clone(),
            marks: marks.collect(),
            not_secret: self.not_secret.iter().map(|path| at(path)).collect(),
            before: Before {
                source: self
                    .before
                    .clone()
                    .map(|(root, declarations)| (self.toy.text(root), declarations)),
                places: self
                    .places
                    .iter()
                    .map(|(path, name)| (at(path), named(name)))
                    .collect(),
                encoding: self.encoding.clone(),
            },
        };
        self.toy.run(&mut Job::new(rules, input))
    }

    fn rule<R: Rules>(&self, rules: R) -> Option<String> {
        self.ingest(rules).err().map(|refusal| refusal.rule_name())
    }

    fn document(&self, extraction: &Extraction) -> Node {
        let text = Plaintext::new(extraction.sanitized.document().to_string());
        self.toy.read(&text).expect("the toy's own text").documents[0].clone()
    }
}

fn value_text(generation: &Generation) -> String {
    match &generation.value {
        Value::Scalar(scalar) => scalar.written().to_string(),
        Value::Mapping(members) => members.keys().cloned().collect::<Vec<_>>().join(","),
    }
}

#[test]
fn schema_fields_and_marks_become_references_and_everything_else_stays() {
    let mut commented = text("heron-55-lane");
    commented.comments = Comments {
        line: "# rotated in May".into(),
        ..Comments::default()
    };
    let root = map(vec![
        ("token", text("wren.0123456789abcdef\n")),
        ("empty", text("")),
        ("label/with~", commented),
        ("port", Node::scalar("!!int", "7452")),
        ("plain", text("stays")),
    ]);
    let bench = Bench::new(Purpose::Base, root)
        .schema(&["token", "empty", "absent"])
        .marks(&["doc[0]/label~1with~0", "doc[0]/port"]);
    let extraction = bench.ingest(Enforced).expect("ingests");
    let values: Vec<String> = extraction.generations.iter().map(value_text).collect();
    assert_eq!(values, ["wren.0123456789abcdef\n", "heron-55-lane", "7452"]);
    let root = bench.document(&extraction);
    for path in ["token", "port"] {
        assert!(leaf(&root, path).is_some_and(Node::is_reference), "{path}");
    }
    let Content::Mapping(entries) = &root.content else {
        panic!("a mapping");
    };
    assert!(entries[2].1.is_reference());
    assert_eq!(entries[2].1.comments.line, "# rotated in May");
    assert_eq!(leaf(&root, "empty").and_then(Node::text), Some(""));
    assert_eq!(leaf(&root, "plain").and_then(Node::text), Some("stays"));
    let declared = extraction.sanitized.declarations();
    assert_eq!(declared.references.len(), 3);
    assert!(
        declared
            .references
            .values()
            .all(|one| one.version == 1 && one.encoding.is_none())
    );
}

#[test]
fn one_anchored_secret_with_an_alias_is_one_reference_and_no_clear_copy() {
    let root = map(vec![
        ("token", anchored("t", text("dunlin.aaaa"))),
        ("other", alias("t")),
    ]);
    let bench = Bench::new(Purpose::Base, root).schema(&["token", "other"]);
    let extraction = bench.ingest(Enforced).expect("ingests");
    assert_eq!(extraction.generations.len(), 1);
    let root = bench.document(&extraction);
    assert_eq!(
        root.child(1).and_then(|node| node.anchor.as_deref()),
        Some("t")
    );
    assert!(leaf(&root, "other").is_some_and(Node::is_reference));
}

#[test]
fn a_marked_mapping_is_one_reference_with_the_schema_fields_inside_it() {
    let auth = map(vec![
        ("username", text("wren-login")),
        ("password", text("wren-phrase")),
    ]);
    let bench = Bench::new(
        Purpose::Base,
        map(vec![("auth", auth), ("usernames", text("x"))]),
    )
    .schema(&["auth/password"])
    .marks(&["doc[0]/auth"]);
    let extraction = bench.ingest(Enforced).expect("ingests");
    assert_eq!(extraction.generations.len(), 1);
    assert_eq!(value_text(&extraction.generations[0]), "password,username");
}

#[test]
fn a_mark_inside_an_embedded_document_goes_through_its_format() {
    let toy = Toy::default();
    let inner = toy.text(nest("stringData/phrase", text("wren-phrase")));
    let root = map(vec![("contents", text(inner.expose()))]);
    let mut bench = Bench::new(Purpose::Base, root)
        .marks(&["doc[0]/contents|yaml/stringData/phrase"])
        .embeds("doc[0]/contents", EmbeddedFormat::Yaml);
    bench.toy = toy;
    let extraction = bench.ingest(Enforced).expect("ingests");
    assert_eq!(value_text(&extraction.generations[0]), "wren-phrase");
    assert!(!extraction.sanitized.document().contains("wren-phrase"));
    assert_eq!(extraction.sanitized.declarations().embedded.len(), 1);
    bench.marks = vec!["doc[0]/contents"];
    let whole = bench.ingest(Enforced).expect("ingests");
    assert!(
        whole.sanitized.declarations().embedded.is_empty(),
        "the holder is a reference now"
    );
}

#[test]
fn a_review_changes_nothing_but_the_marked_nodes_and_passes_over_references() {
    let root = map(vec![
        ("token", reference("ingested/earlier")),
        ("files", text("wren-file-token")),
        ("plain", text("stays")),
    ]);
    let bench = Bench::new(Purpose::Review(SourceRole::Base), root)
        .declares("ingested/earlier")
        .marks(&["doc[0]/token", "doc[0]/files"]);
    let extraction = bench.ingest(Enforced).expect("ingests");
    assert_eq!(
        extraction.generations.len(),
        1,
        "a reference is not extracted again"
    );
    assert_eq!(extraction.sanitized.declarations().references.len(), 2);
    // An encoder that rewrites other text: the mark is refused.
    let mut rewriting = Bench::new(
        Purpose::Review(SourceRole::Base),
        map(vec![
            ("files", text("wren-file-token")),
            ("plain", text("stays")),
        ]),
    )
    .marks(&["doc[0]/files"]);
    rewriting.toy.tamper = Some(Box::new(|request, answer| match (request, answer) {
        (Request::Parse { text: at, .. }, Answer::Parsed(shared)) => {
            let mut stream = shared.as_ref().clone();
            if at.expose().contains("!bwref") {
                let plain = stream.documents[0].child_mut(3).expect("a value");
                plain.replace(text("stay"));
            }
            Answer::Parsed(stream.into())
        }
        (_, answer) => answer,
    }));
    assert_eq!(
        rewriting.rule(Enforced).as_deref(),
        Some("mark-rewrites-text")
    );
    assert_eq!(
        rewriting.rule(Without::rules(&[Rule::MarkRewritesNothing])),
        None
    );
}

#[test]
fn mapping_members_keep_their_kinds() {
    let root = map(vec![(
        "m",
        map(vec![
            ("n", Node::scalar("!!int", "18446744073709551615")),
            ("b", Node::scalar("!!bool", "false")),
            ("s", text("wren-text")),
        ]),
    )]);
    let bench = Bench::new(Purpose::Fragment, root).marks(&["doc[0]/m"]);
    let extraction = bench.ingest(Enforced).expect("ingests");
    let Value::Mapping(members) = &extraction.generations[0].value else {
        panic!("a mapping");
    };
    let kinds: BTreeMap<&str, ReferenceKind> = members
        .iter()
        .map(|(key, one)| (key.as_str(), one.kind()))
        .collect();
    let wanted = [
        ("b", ReferenceKind::Boolean),
        ("n", ReferenceKind::Integer),
        ("s", ReferenceKind::String),
    ];
    assert_eq!(kinds, BTreeMap::from(wanted));
    assert!(matches!(
        members["n"],
        Scalar::Integer(18_446_744_073_709_551_615)
    ));
}

mod dropped;
mod review;
mod unmarked;

#[test]
fn a_machines_configuration_is_kept_in_the_machinerys_own_encoding_too_without_a_value() {
    let root = map(vec![
        ("token", anchored("t", text("kelp-token-41"))),
        ("copy", alias("t")),
        ("note", text("open")),
    ]);
    let imported = Bench::new(Purpose::Base, root.clone()).schema(&["token"]);
    let extraction = imported.ingest(Enforced).expect("it is taken");
    let canonical = extraction.sanitized.canonical().expect("an encoding");
    assert!(!canonical.document.contains("kelp-token-41"));
    let encoded = Plaintext::new(canonical.document.clone());
    let encoded = imported.toy.read(&encoded).expect("the toy's own text");
    let at = |key: &str| {
        leaf(&encoded.documents[0], key)
            .expect("a leaf")
            .is_reference()
    };
    assert_eq!([at("token"), at("copy"), at("note")], [true, true, false]);

    let mut commented = root;
    commented.comments.head = "# a note of somebody's".to_string();
    let again = Bench::new(Purpose::Base, commented.clone()).schema(&["token"]);
    let again = again.ingest(Enforced).expect("it is taken");
    assert!(again.sanitized.canonical().is_some());
    let fragment = Bench::new(Purpose::Fragment, commented).schema(&["token"]);
    let fragment = fragment.ingest(Enforced).expect("it is taken");
    assert_eq!(fragment.sanitized.canonical(), None);
}
