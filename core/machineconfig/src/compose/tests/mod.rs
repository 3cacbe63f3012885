mod output;
mod questions;
mod redaction;

use std::collections::BTreeMap;

use super::*;
use crate::compose::resolve::Pinned;
use crate::refusal::{Origin, Site};
use crate::renderer::toy::{Toy, leaf, nest, reference};
use crate::renderer::{Class, Rejected};
use crate::secret::reference::{Declaration, Name, Version};
use crate::secret::{Scalar, Value, base64};
use crate::text::document::walk::tests::{alias, anchored, list, map, text};
use crate::text::document::{Content, Node};
use crate::text::path::ShownPath;
use bronzeward_words::Encoding;
use bronzeward_words::ReferenceKind;
use bronzeward_words::rules::Enforced;

/// A composition on the toy machinery.
struct Bench {
    toy: Toy,
    sources: Vec<(Node, Declarations)>,
    pins: BTreeMap<Version, Pinned>,
}

fn cluster() -> ClusterId {
    ClusterId::from_bits(1)
}

fn string(text: &str) -> Value {
    Value::Scalar(Scalar::string(text))
}

impl Bench {
    fn new(base: Node) -> Bench {
        Bench {
            toy: Toy::default(),
            sources: vec![(base, Declarations::default())],
            pins: BTreeMap::new(),
        }
    }

    fn fragment(mut self, root: Node) -> Bench {
        self.sources.push((root, Declarations::default()));
        self
    }

    /// Declares a name in the last source and pins its value.
    fn holds(self, name: &str, value: Value) -> Bench {
        let kind = value.kind();
        self.declares(name, kind, None).pins(name, value)
    }

    fn declares(mut self, name: &str, kind: ReferenceKind, encoding: Option<Encoding>) -> Bench {
        let name = Name::parse(name).expect("a name");
        let declaration = Declaration {
            kind,
            version: 1,
            encoding,
        };
        let (_, declarations) = self.sources.last_mut().expect("a source");
        declarations.references.insert(name, declaration);
        self
    }

    fn pins(mut self, name: &str, value: Value) -> Bench {
        let pinned = Pinned {
            cluster: cluster(),
            value: Some(value),
        };
        let name = Name::parse(name).expect("a name");
        self.pins.insert(Version { name, version: 1 }, pinned);
        self
    }

    fn compile<R: Rules>(&self, rules: R) -> Output {
        let mut sources = self.sources.iter().map(|(root, declarations)| {
            let text = self.toy.text(root.clone());
            Source {
                digest: Digest::of(text.expose().as_bytes()),
                text,
                declarations: declarations.clone(),
            }
        });
        let input = Input {
            cluster: cluster(),
            mode: Platform::Metal,
            base: sources.next().expect("a base"),
            fragments: sources.collect(),
            pins: self.pins.clone().into_iter().collect(),
        };
        let output = self.toy.run(&mut Job::new(rules, input));
        output.expect("a compilation ends with an output")
    }

    fn rule<R: Rules>(&self, rules: R) -> Option<String> {
        self.compile(rules)
            .outcome
            .err()
            .map(|refusal| refusal.rule_name())
    }

    /// The leaf of the composed configuration.
    fn composed(&self, output: &Output, path: &str) -> Option<String> {
        let compiled = output.outcome.as_ref().ok()?;
        let stream = self.toy.read(&compiled.configuration)?;
        leaf(&stream.documents[0], path)?.text().map(str::to_string)
    }
}

fn fates(output: &Output) -> Vec<(String, Fate)> {
    let records = output.report.provenance.iter();
    records
        .map(|record| {
            (
                record.version.name.as_str().to_string(),
                record.fate.clone(),
            )
        })
        .collect()
}

fn effective(paths: &[&str]) -> Fate {
    Fate::Effective(
        paths
            .iter()
            .map(|path| ShownPath(path.to_string()))
            .collect(),
    )
}

#[test]
fn an_aliased_reference_is_one_occurrence_with_two_outputs() {
    let root = map(vec![
        ("one", anchored("p", reference("a/pass"))),
        ("two", alias("p")),
    ]);
    let bench = Bench::new(map(vec![("x", text("1"))]))
        .fragment(root)
        .holds("a/pass", string("wren-secret-phrase"));
    let output = bench.compile(Enforced);
    assert_eq!(
        bench.composed(&output, "two").as_deref(),
        Some("wren-secret-phrase")
    );
    let fate = effective(&["doc[0]/one", "doc[0]/two"]);
    assert_eq!(fates(&output), [("a/pass".to_string(), fate)]);
    assert_eq!(output.report.reproduction.len(), 1);
}

// covers-part: IC-DEP-1 (an overridden value is needed to compose again, not to apply)
#[test]
fn each_override_names_the_fragment_after_which_the_value_is_gone() {
    let bench = Bench::new(map(vec![("x", text("1"))]))
        .fragment(nest("a/pass", reference("one")))
        .holds("one", string("wren-secret-one"))
        .fragment(nest("b", text("other")))
        .fragment(nest("a/pass", reference("two")))
        .holds("two", string("wren-secret-two"))
        .fragment(nest("a", nest("$patch", text("delete"))));
    let output = bench.compile(Enforced);
    assert!(output.outcome.is_ok());
    let wanted = [
        ("one".to_string(), Fate::Overridden(2)),
        ("two".to_string(), Fate::Overridden(3)),
    ];
    assert_eq!(fates(&output), wanted);
    assert!(output.report.effective.is_empty());
    assert_eq!(
        output.report.reproduction.len(),
        2,
        "overridden ones are needed all the same"
    );
}

#[test]
fn a_boolean_is_attributed_by_its_flip_and_its_override_by_flipped_prefixes() {
    let boolean = |truth| Value::Scalar(Scalar::Boolean(truth));
    let bench = Bench::new(map(vec![("wipe", Node::scalar("!!bool", "false"))]))
        .fragment(nest("wipe", reference("one")))
        .holds("one", boolean(true))
        .fragment(nest("up", reference("two")))
        .holds("two", boolean(false))
        .fragment(nest("wipe", Node::scalar("!!bool", "true")));
    let output = bench.compile(Enforced);
    let wanted = [
        ("one".to_string(), Fate::Overridden(2)),
        ("two".to_string(), effective(&["doc[0]/up"])),
    ];
    assert_eq!(fates(&output), wanted);
}

#[test]
fn integers_mappings_and_encoded_strings_are_attributed() {
    let members = BTreeMap::from([
        ("user".to_string(), Scalar::string("wren-login")),
        ("pin-of-wren".to_string(), Scalar::Integer(4711)),
        ("on".to_string(), Scalar::Boolean(true)),
    ]);
    let bench = Bench::new(map(vec![("x", text("1"))]))
        .fragment(map(vec![
            ("auth", reference("a/auth")),
            ("port", reference("a/port")),
            ("crt", reference("a/crt")),
        ]))
        .holds("a/auth", Value::Mapping(members))
        .holds("a/port", Value::Scalar(Scalar::Integer(7452)))
        .declares("a/crt", ReferenceKind::String, Some(Encoding::Base64))
        .pins("a/crt", string("wren-root-bytes"));
    let output = bench.compile(Enforced);
    assert_eq!(
        bench.composed(&output, "crt"),
        Some(base64("wren-root-bytes"))
    );
    let mut rows: Vec<(Option<usize>, Fate)> = output
        .report
        .provenance
        .iter()
        .map(|record| (record.member, record.fate.clone()))
        .collect();
    rows.sort_by_key(|(member, _)| *member);
    let wanted = [
        (None, effective(&["doc[0]/port"])),
        (None, effective(&["doc[0]/crt"])),
        // Keys of a mapping are values: their tokens are hidden, but for ordinary words.
        (Some(0), effective(&["doc[0]/auth/on"])),
        (Some(1), effective(&["doc[0]/auth/<redacted>"])),
        (Some(2), effective(&["doc[0]/auth/user"])),
    ];
    assert_eq!(rows, wanted);
}

#[test]
fn a_stand_in_that_equals_an_unchanged_literal_fails_closed() {
    let bench = Bench::new(map(vec![("literal", text("xx-0"))]))
        .fragment(nest("short", reference("a/pin")))
        .holds("a/pin", string("ab-1"));
    assert_eq!(bench.rule(Enforced).as_deref(), Some("leaf-unattributed"));
}

#[test]
fn a_pass_that_fails_alone_refuses_and_both_failing_is_the_machinerys_answer() {
    let port = |value| {
        Bench::new(map(vec![("x", text("1"))]))
            .fragment(nest("port", reference("prism/port")))
            .holds("prism/port", value)
    };
    let bench = port(string("wren-no-port"));
    let output = bench.compile(Enforced);
    assert_eq!(
        output.outcome.err().map(|one| one.rule_name()).as_deref(),
        Some("fragment[0]")
    );
    let token = "line 3: cannot construct `<redacted:prism/port@1>...` into int";
    assert_eq!(output.report.compose, View::Redacted(token.into()));
    assert_eq!(
        fates(&Bench::compile(&bench, Enforced))[0].1,
        Fate::NotComposed
    );
    let mut bench = port(Value::Scalar(Scalar::Integer(7452)));
    bench.toy.tamper = Some(Box::new(|request, answer| match request {
        Request::Compose { fragments, .. }
            if fragments.iter().any(|text| text.expose().contains("61000")) =>
        {
            Answer::Rejected(Rejected {
                class: Class::Load,
                document: None,
                line: 0,
                fragment: Some(0),
                message: Plaintext::new("port out of range".into()),
                tokens: Vec::new(),
                hint: None,
            })
        }
        _ => answer,
    }));
    let output = bench.compile(Enforced);
    let rule = output.outcome.err().map(|one| one.rule_name());
    assert_eq!(rule.as_deref(), Some("passes-disagree"));
    assert_eq!(output.report.compose, View::Withheld);
}

#[test]
fn a_base_reference_with_one_alias_replaced_is_an_override_of_the_first_fragment_that_did_it() {
    let base = map(vec![
        ("token", anchored("t", reference("base/token"))),
        ("two", alias("t")),
    ]);
    let bench = Bench::new(map(vec![("machine", base)]))
        .holds("base/token", string("dunlin.token-text"))
        .fragment(nest("other", text("x")))
        .fragment(nest("machine/two", text("mine")));
    let output = bench.compile(Enforced);
    let refusal = output.outcome.err().expect("refused");
    assert_eq!(refusal.rule_name(), "base-override");
    let path = ShownPath("doc[0]/machine/token".into());
    assert_eq!(refusal.sites, [Site::path(Some(Origin::Fragment(1)), path)]);
}

#[test]
fn stand_ins_that_nothing_tells_apart_refuse_naming_both() {
    let bench = Bench::new(map(vec![("x", text("1"))]))
        .fragment(map(vec![
            ("a", reference("a/one")),
            ("b", reference("a/two")),
        ]))
        .holds("a/one", string("ab"))
        .holds("a/two", string("cd"));
    let refusal = bench.compile(Enforced).outcome.err().expect("refused");
    assert_eq!(refusal.rule_name(), "trace-indistinct");
    assert_eq!(refusal.sites.len(), 2);
    let empty = Bench::new(map(vec![("x", text("1"))]))
        .fragment(nest("a", reference("a/map")))
        .holds("a/map", Value::Mapping(BTreeMap::new()));
    assert_eq!(empty.rule(Enforced).as_deref(), Some("trace-indistinct"));
}

#[test]
fn a_secret_that_came_with_the_import_is_replaced_by_a_fragment_as_any_setting_is() {
    let password = "machine/registries/config/hub/auth/password";
    let bench = Bench::new(nest(password, reference("base/hub")))
        .holds("base/hub", string("wren-hub-pass"))
        .fragment(nest(password, reference("hub/new")))
        .holds("hub/new", string("wren-hub-next"));
    let output = bench.compile(Enforced);
    assert!(output.outcome.is_ok());
    let fates = output.report.provenance.iter().map(|record| &record.fate);
    let fates: Vec<_> = fates.collect();
    assert_eq!(*fates[0], Fate::Overridden(0));
    assert!(matches!(fates[1], Fate::Effective(_)));
}

mod dropped;
mod kinds;
