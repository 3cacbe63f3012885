//! Secrets that neither the schema nor a mark names.

use super::*;
use crate::renderer::Known;
use crate::text::document::walk::tests::list;
use crate::text::path::ShownPath;
use bronzeward_words::SecretReason;

fn known(name: &str, guessed: bool) -> Known {
    let declaration = Declaration {
        kind: ReferenceKind::String,
        version: 1,
        encoding: None,
    };
    Known {
        name: named(name),
        declaration,
        guessed,
        kept: true,
    }
}

fn knowing(root: Node, value: &'static str, name: &str) -> Bench {
    let mut bench = Bench::new(Purpose::Fragment, root);
    bench.toy.known = vec![(value, known(name, false))];
    bench
}

fn taken(extraction: &Extraction) -> Vec<(&str, SecretReason)> {
    let taken = extraction.taken.iter();
    taken.map(|one| (one.path.as_str(), one.why)).collect()
}

const VALUE: &str = "Wal-Kehre-8";

#[test]
fn a_value_that_the_cluster_holds_is_taken_wherever_it_comes_back() {
    let root = || {
        map(vec![
            ("note", text("login -p Wal-Kehre-8")),
            ("plain", text("stays")),
            ("own", text(VALUE)),
        ])
    };
    let bench = knowing(root(), VALUE, "ingested/earlier");
    let extraction = bench.ingest(Enforced).expect("ingests");
    let wanted = [
        ("doc[0]/note", SecretReason::Known),
        ("doc[0]/own", SecretReason::Known),
    ];
    assert_eq!(taken(&extraction), wanted);
    assert!(!extraction.sanitized.document().contains(VALUE));
    // The whole value keeps its reference; the text around a copy is a value of its own.
    assert_eq!(extraction.taken[1].reference, named("ingested/earlier"));
    let created: Vec<String> = extraction.generations.iter().map(value_text).collect();
    assert_eq!(created, ["login -p Wal-Kehre-8"]);
    let control = bench
        .ingest(Without::rules(&[Rule::KnownByValue]))
        .expect("ingests");
    assert!(control.sanitized.document().contains(VALUE));
}

#[test]
fn the_same_text_sent_again_is_the_same_text() {
    let root = || map(vec![("token", text(VALUE)), ("again", text(VALUE))]);
    let mut bench = Bench::new(Purpose::Fragment, root()).schema(&["token", "again"]);
    let first = bench.ingest(Enforced).expect("ingests");
    let names: Vec<String> = first
        .generations
        .iter()
        .map(|one| one.name.as_str().to_string())
        .collect();
    assert_eq!(names.len(), 2);
    // In the other order than they stand in: each place keeps its own.
    for name in names.iter().rev() {
        bench.toy.known.push((VALUE, known(name, false)));
    }
    bench.before = Some((
        bench.document(&first),
        first.sanitized.declarations().clone(),
    ));
    let second = bench.ingest(Enforced).expect("ingests");
    assert_eq!(second.sanitized.document(), first.sanitized.document());
    assert!(second.generations.is_empty());
    let control = bench.ingest(Without::rules(&[Rule::KnownKeepsReference]));
    let control = control.expect("ingests");
    assert_ne!(control.sanitized.document(), first.sanitized.document());
}

#[test]
fn a_value_that_its_provider_lost_is_created_anew() {
    let mut bench = knowing(map(vec![("token", text(VALUE))]), VALUE, "ingested/lost");
    bench.toy.known[0].1.kept = false;
    let extraction = bench.ingest(Enforced).expect("ingests");
    assert_eq!(extraction.generations.len(), 1);
    assert_ne!(extraction.taken[0].reference, named("ingested/lost"));
}

#[test]
fn a_place_where_a_reference_stood_stays_secret_whatever_stands_there_now() {
    let root = map(vec![("pool", text("blue")), ("zone", text("blue"))]);
    let mut bench = Bench::new(Purpose::Base, root);
    bench.places = vec![
        ("doc[0]/pool", "ingested/pool"),
        ("doc[0]/gone", "ingested/x"),
    ];
    let extraction = bench.ingest(Enforced).expect("ingests");
    assert_eq!(taken(&extraction), [("doc[0]/pool", SecretReason::Known)]);
    let control = bench
        .ingest(Without::rules(&[Rule::KnownByPlace]))
        .expect("ingests");
    assert!(control.taken.is_empty());
    bench.not_secret = vec!["doc[0]/pool"];
    assert!(bench.ingest(Enforced).expect("ingests").taken.is_empty());
}

#[test]
fn a_secret_that_moved_in_its_list_leaves_its_old_position_open() {
    let items = list(vec![text("MODE=fast"), text(VALUE)]);
    let mut bench = knowing(map(vec![("environment", items)]), VALUE, "ingested/a");
    bench.places = vec![("doc[0]/environment/0", "ingested/a")];
    let extraction = bench.ingest(Enforced).expect("ingests");
    assert_eq!(
        taken(&extraction),
        [("doc[0]/environment/1", SecretReason::Known)]
    );
}

#[test]
fn what_looks_like_a_secret_is_one_unless_a_person_says_that_it_is_none() {
    let root = map(vec![
        ("token", text("schema-token-1")),
        ("content", text("user=ci\npassword=hunter2\n")),
        (
            "env",
            list(vec![map(vec![
                ("name", text("DB_PASSWORD")),
                ("value", text("wal")),
            ])]),
        ),
        ("args", list(vec![text("--password"), text("wal")])),
    ]);
    let mut bench = Bench::new(Purpose::Fragment, root).schema(&["token"]);
    let extraction = bench.ingest(Enforced).expect("ingests");
    let wanted = [
        ("doc[0]/token", SecretReason::Schema),
        ("doc[0]/content", SecretReason::LooksLikeOne),
        ("doc[0]/env/0/value", SecretReason::LooksLikeOne),
        ("doc[0]/args/1", SecretReason::LooksLikeOne),
    ];
    assert_eq!(taken(&extraction), wanted);
    let control = bench.ingest(Without::rules(&[Rule::LooksLikeSecret]));
    assert!(
        control
            .expect("ingests")
            .sanitized
            .document()
            .contains("hunter2")
    );
    // Said to hold none: open, and a field of the schema is not.
    bench.not_secret = vec![
        "doc[0]/token",
        "doc[0]/content",
        "doc[0]/env",
        "doc[0]/args",
    ];
    let opened = bench.ingest(Enforced).expect("ingests");
    assert_eq!(taken(&opened), [("doc[0]/token", SecretReason::Schema)]);
    bench.not_secret = vec!["doc[0]/contents"];
    let rule = bench.rule(Enforced);
    assert_eq!(rule.as_deref(), Some("not-secret-unaddressed"));
}

#[test]
fn only_what_was_guessed_can_be_said_to_be_none() {
    for (guessed, left) in [(true, 0), (false, 1)] {
        let mut bench = knowing(map(vec![("note", text(VALUE))]), VALUE, "ingested/a");
        bench.toy.known[0].1.guessed = guessed;
        bench.not_secret = vec!["doc[0]/note"];
        assert_eq!(bench.ingest(Enforced).expect("ingests").taken.len(), left);
    }
}

#[test]
fn a_comment_that_tells_a_secret_gives_way_to_a_notice_and_the_rest_of_it_stays() {
    let commented = |comment: &str| {
        let mut node = text("x");
        node.comments.head = comment.to_string();
        map(vec![("token", text("Ufer-Hain-31")), ("a", node)])
    };
    for secret in [
        "# was Ufer-Hain-31",
        "# was Wal-Kehre-8",
        "# password: hunter2",
    ] {
        let root = commented(&format!("# rotated in May\n{secret}"));
        let bench = knowing(root, VALUE, "ingested/a").schema(&["token"]);
        let extraction = bench.ingest(Enforced).expect("ingests");
        let document = extraction.sanitized.document();
        let value = secret.split(' ').next_back().expect("a value");
        assert!(!document.contains(value), "{secret}");
        assert!(document.contains("rotated in May"), "{secret}");
        let control = bench.ingest(Without::rules(&[
            Rule::CommentsCleared,
            Rule::GuardComments,
        ]));
        let control = control.expect("ingests");
        assert!(
            control.sanitized.document().contains(value),
            "{secret}: control"
        );
    }
}

#[test]
fn the_marker_of_a_redaction_is_no_value() {
    for (path, marker) in [
        ("token", "******"),
        ("token", "UkVEQUNURUQ="),
        ("marked", "REDACTED"),
        ("password", "<redacted>"),
        ("stood", "[redacted]"),
        ("anything", "a <redacted:value> b"),
    ] {
        let mut bench = Bench::new(Purpose::Fragment, map(vec![(path, text(marker))]));
        bench = bench.schema(&["token"]);
        bench.places = vec![("doc[0]/stood", "ingested/a")];
        if path == "marked" {
            bench = bench.marks(&["doc[0]/marked"]);
        }
        let refusal = bench.ingest(Enforced).err().expect("refused");
        assert_eq!(refusal.rule_name(), "redaction-marker", "{path}");
        let place = refusal.sites[0].path.as_ref().map(|path| path.as_str());
        assert_eq!(place, Some(format!("doc[0]/{path}").as_str()));
        assert_eq!(
            bench.rule(Without::rules(&[Rule::NoRedactionMarker])),
            None,
            "{path}"
        );
    }
    let open = Bench::new(Purpose::Fragment, map(vec![("motd", text("REDACTED"))]));
    assert_eq!(open.rule(Enforced), None);
}

#[test]
fn a_secret_in_the_name_of_a_member_is_refused_without_showing_it() {
    let root = map(vec![("ci:Wal-Kehre-8@kelp.test", text("x"))]);
    let bench = knowing(root, VALUE, "ingested/a");
    let refusal = bench.ingest(Enforced).err().expect("refused");
    assert_eq!(refusal.rule_name(), "secret-key");
    assert!(!format!("{refusal:?}").contains("Kehre"));
    assert_eq!(bench.rule(Without::rules(&[Rule::NoSecretKey])), None);
}

#[test]
fn an_ordinary_word_as_a_password_stops_nothing_and_a_telling_one_names_both_places() {
    let root = |password: &str| {
        map(vec![
            ("password", text(password)),
            ("host", text(&format!("https://{password}.kelp.test"))),
        ])
    };
    let harbor = Bench::new(Purpose::Fragment, root("harbor")).schema(&["password"]);
    let extraction = harbor.ingest(Enforced).expect("ingests");
    assert_eq!(
        taken(&extraction),
        [("doc[0]/password", SecretReason::Schema)]
    );
    let telling = Bench::new(Purpose::Fragment, root("Wal-Kehre-8")).schema(&["password"]);
    let refusal = telling.ingest(Enforced).err().expect("refused");
    let shown = |path: &ShownPath| path.as_str().to_string();
    assert_eq!(
        refusal.sites[0].path.as_ref().map(shown).as_deref(),
        Some("doc[0]/host")
    );
    let copies: Vec<String> = refusal.copies.iter().map(shown).collect();
    assert_eq!(copies, ["doc[0]/password"]);
}
