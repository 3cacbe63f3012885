//! Controls over a second revision of a case, whose secrets moved or were rotated.

use bronzeward_machineconfig::compose::{Fate, Review};
use bronzeward_machineconfig::secret::Value;
use bronzeward_machineconfig::secret::forms::Forms;
use bronzeward_machineconfig::secret::reference::Declarations;
use bronzeward_machineconfig::text::document::{Node, Stream, walk};
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::rules::Enforced;

use super::{Fired, ready};
use crate::bench::{Base, Bench};
use crate::case::Case;
use crate::cell::compile;
use crate::native::{Native, literals, native};
use crate::oracle::Oracle;
use crate::scene::{Scene, place_of, surfaces};

pub(super) fn step(step: &bronzeward_engine::ports::renderer::Step) -> String {
    match step {
        bronzeward_engine::ports::renderer::Step::Key(key) => key.clone(),
        bronzeward_engine::ports::renderer::Step::Index(index) => index.to_string(),
    }
}

/// The second revision of a pair: compiled and clean with its own trace, and leaking with
/// what the first revision knew.
pub async fn second_revision(bench: &Bench, case: &Case, base: &Base, fired: &mut Fired) {
    let (second, moved) = match case.id.as_str() {
        id if id.ends_with("moved-r1") => (moved(case), true),
        id if id.ends_with("rotate-r1") => (rotated(case), false),
        _ => return,
    };
    let at = format!("{} / {}", second.id, base.name);
    let all: Vec<usize> = (0..second.fragments.len()).collect();
    let none = Declarations::default();
    let compiled = compile(bench, &second, &base.text, base, &[], &none, &all).await;
    let output = compiled
        .output
        .as_ref()
        .expect("a second revision compiles");
    let published = output.outcome.as_ref();
    let published = published.unwrap_or_else(|refusal| panic!("{at}: {refusal:?}"));
    let written = literals(bench, &second).await;
    let native = native(bench, &second, &base.text, &written, base.mode).await;
    let Native::Pass(composed) = native else {
        panic!("{at}: native composition refuses");
    };
    assert!(
        published.configuration.same(&composed),
        "{at}: differs from native composition"
    );
    let placed: Vec<String> = Vec::new();
    let oracle = Oracle::new(second.provider.values(), &placed, &[base.text.expose()]);
    for (surface, text) in surfaces(&compiled) {
        assert!(
            oracle.leaks(&text).is_empty(),
            "{at} / {surface}: shows a value"
        );
    }
    let first = ready(bench, case, base)
        .await
        .expect("the first revision ingests");
    let first = bench.compile(Enforced, first.input(case, base)).await;
    let real = bench.parse(composed.expose()).await;
    if moved {
        // Last revision's paths: the leaf there is no longer the value's.
        let paths = first
            .report
            .provenance
            .iter()
            .flat_map(|record| match &record.fate {
                Fate::Effective(paths) => paths.clone(),
                Fate::Overridden(_) | Fate::NotComposed => Vec::new(),
            });
        let mut by_old_paths = real.clone();
        for path in paths {
            hide(&mut by_old_paths, path.as_str());
        }
        assert!(
            leaks(&oracle, &by_old_paths),
            "{at}: last revision's paths hide it"
        );
        fired.add("moved: last paths");
        return;
    }
    // Last revision's values: the new one is not among them.
    let old: Vec<&Value> = versions(case, 1).collect();
    let forms = Forms::of(old);
    let mut by_old_values = real.clone();
    for root in &mut by_old_values.documents {
        each(root, &mut |text| forms.replaced(text, "<redacted:value>"));
    }
    assert!(
        leaks(&oracle, &by_old_values),
        "{at}: last revision's values hide it"
    );
    fired.add("rotate: last values");
    let named = |report: &bronzeward_machineconfig::compose::Report| -> Vec<String> {
        let own = report.effective.iter().filter(|one| {
            case.provider
                .keys()
                .any(|(name, _)| name == one.name.as_str())
        });
        own.map(|one| one.written()).collect()
    };
    let (before, now) = (named(&first.report), named(&output.report));
    assert!(
        before.iter().all(|one| one.ends_with("@1")),
        "{at}: {before:?}"
    );
    assert!(now.iter().all(|one| one.ends_with("@2")), "{at}: {now:?}");
    let Review::Shown(review) = &output.report.review else {
        panic!("{at}: nothing is shown");
    };
    assert!(
        now.iter()
            .all(|one| review.contains(&format!("<redacted:{one}>"))),
        "{at}"
    );
    assert!(
        before.iter().all(|one| !review.contains(one.as_str())),
        "{at}: names the last version"
    );
    fired.add("rotate: last version");
}

fn versions(case: &Case, version: u64) -> impl Iterator<Item = &Value> {
    let held = case.provider.iter();
    held.filter(move |((_, held), _)| *held == version)
        .map(|(_, value)| value)
}

fn hide(stream: &mut Stream, path: &str) {
    let Ok(path) = Path::parse(path) else { return };
    let root = &mut stream.documents[path.document];
    if let Some(place) = place_of(root, &path.tokens)
        && let Some(node) = root.at_mut(&place)
    {
        node.replace(Node::string("<redacted:old>"));
    }
}

fn each(root: &mut Node, change: &mut dyn FnMut(&str) -> String) {
    let mut places = Vec::new();
    walk::every(root, &mut |visit| places.push(visit.place.to_vec()));
    for place in places {
        let Some(node) = root.at_mut(&place) else {
            continue;
        };
        if let Some(text) = node.text() {
            let changed = change(text);
            node.replace(Node::string(changed));
        }
    }
}

fn leaks(oracle: &Oracle, stream: &Stream) -> bool {
    let mut leaks = false;
    for root in &stream.documents {
        walk::every(root, &mut |visit| {
            leaks |= visit
                .node
                .text()
                .is_some_and(|text| !oracle.leaks(text).is_empty());
        });
    }
    leaks
}

/// The value at another path: under a registry of another name.
fn moved(case: &Case) -> Case {
    let mut second = Case::read(case.root.clone()).expect("a case");
    second.id = case.id.replace("moved-r1", "moved-r2");
    for fragment in &mut second.fragments {
        fragment.document = fragment
            .document
            .replace("hub.example.test", "spare.example.test");
    }
    second
}

/// Version 2 in the place of version 1.
fn rotated(case: &Case) -> Case {
    let mut second = Case::read(case.root.clone()).expect("a case");
    second.id = case.id.replace("rotate-r1", "rotate-r2");
    for fragment in &mut second.fragments {
        for declared in fragment.declarations.references.values_mut() {
            declared.version = 2;
        }
    }
    second
}

/// Whether the scene of a case finds its own document; used by the matrix's own check.
pub async fn scene_reads(bench: &Bench, case: &Case, base: &Base) -> bool {
    let all: Vec<usize> = (0..case.fragments.len()).collect();
    let none = Declarations::default();
    let compiled = compile(bench, case, &base.text, base, &[], &none, &all).await;
    let scene = Scene::new(bench, case, &base.text, &compiled, Some(&base.text)).await;
    let kind = scene.path("doc[0]/machine/type");
    let stream = bench.parse(base.text.expose()).await;
    match kind {
        Some(path) => scene.leaf(bench, &stream, &path).await.is_some(),
        None => false,
    }
}
