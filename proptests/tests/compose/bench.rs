//! The real renderer and the two standard bases.
//!
//! Every cell runs through the worker that ships. Bases are generated anew by each run, so that no
//! secret is ever in the repository.

use std::collections::BTreeMap;
use std::process::Command;

use bronzeward_engine::decide::{Undecided, decide};
use bronzeward_engine::ports::renderer::{RenderError, Renderer, SecretField, Validation};
use bronzeward_harness::tool;
use bronzeward_machineconfig::compose;
use bronzeward_machineconfig::compose::resolve::Pinned;
use bronzeward_machineconfig::ingest;
use bronzeward_machineconfig::refusal::Refusal;
use bronzeward_machineconfig::renderer::SourceRole;
use bronzeward_machineconfig::renderer::{Answer, Decision, Progress, Request};
use bronzeward_machineconfig::secret::reference::{Declarations, Version};
use bronzeward_machineconfig::secret::{Plaintext, Value};
use bronzeward_machineconfig::text::document::{Node, Stream};
use bronzeward_machineconfig::text::path::Path;
use bronzeward_machinery::{Confinement, MachineryRenderer, Settings};
use bronzeward_words::id::ClusterId;
use bronzeward_words::rules::{Enforced, Rules};
use bronzeward_words::{EmbeddedFormat, Platform};

pub struct Bench {
    pub renderer: MachineryRenderer,
}

/// One of the two standard bases.
pub struct Base {
    pub name: &'static str,
    pub mode: Platform,
    pub text: Plaintext,
}

/// A source that went through ingestion.
pub struct Ingested {
    pub text: String,
    pub declarations: Declarations,
    pub values: BTreeMap<Version, Value>,
}

pub fn cluster() -> ClusterId {
    ClusterId::from_bits(0x5bd1_e995)
}

pub fn random() -> [u8; 16] {
    let mut bits = [0; 16];
    getrandom::fill(&mut bits).expect("randomness");
    bits
}

impl Bench {
    pub async fn start() -> Bench {
        let worker = tool::program("renderer-worker").expect("the renderer worker");
        let mut settings = Settings::new(worker);
        settings.confinement = Confinement::BestEffort;
        let renderer = MachineryRenderer::start(settings).await;
        Bench {
            renderer: renderer.expect("the renderer starts"),
        }
    }

    /// Both bases, each encoded once by the machinery, so that every compared output
    /// comes from the same encoder.
    pub async fn bases(&self) -> Vec<Base> {
        let mut bases = Vec::new();
        for (name, mode) in [
            ("fixture", Platform::Container),
            ("generated", Platform::Metal),
        ] {
            let program = tool::program("talosgen").expect("the generator");
            let output = Command::new(program).args(["-base", name]).output();
            let output = output.expect("a generated configuration");
            assert!(output.status.success(), "talosgen -base {name}");
            let text = String::from_utf8(output.stdout).expect("text");
            let patch = Plaintext::new("machine: {}\n".into());
            let text = self.compose(&Plaintext::new(text), &[patch]).await;
            bases.push(Base {
                name,
                mode,
                text: text.unwrap_or_else(|_| panic!("the base {name} composes")),
            });
        }
        bases
    }

    pub async fn compose(
        &self,
        base: &Plaintext,
        fragments: &[Plaintext],
    ) -> Result<Plaintext, RenderError> {
        self.renderer.compose(base, fragments).await
    }

    pub async fn validate(&self, text: &Plaintext, mode: Platform) -> Validation {
        self.renderer.validate(text, mode).await.expect("a verdict")
    }

    pub async fn parse(&self, text: &str) -> Stream {
        let stream = self.renderer.parse(&Plaintext::new(text.to_string())).await;
        stream.expect("a stream").without_empty()
    }

    pub async fn embedded(&self, format: EmbeddedFormat, text: &str) -> Option<Node> {
        let text = Plaintext::new(text.to_string());
        self.renderer.parse_embedded(format, &text).await.ok()
    }

    pub async fn secret_fields(&self, text: &Plaintext) -> Vec<SecretField> {
        let fields = self.renderer.secret_fields(SourceRole::Base, text).await;
        fields.expect("the secret fields")
    }

    pub async fn ingest<R: Rules>(
        &self,
        rules: R,
        purpose: ingest::Purpose,
        text: &str,
        declarations: &Declarations,
        marks: &[String],
    ) -> Result<Ingested, Refusal> {
        let paths = marks.iter().map(|mark| Path::parse(mark));
        let marks = paths
            .collect::<Result<Vec<_>, _>>()
            .expect("marks are paths");
        let input = ingest::Input {
            purpose,
            text: Plaintext::new(text.to_string()),
            declarations: declarations.clone(),
            marks,
            not_secret: Vec::new(),
            before: ingest::Before::default(),
        };
        let mut job = ingest::Job::new(rules, input);
        let done = match decide(&mut job, &self.renderer, random).await {
            Ok(done) => done,
            Err(Undecided::Refused(refusal)) => return Err(*refusal),
            Err(other) => panic!("ingestion did not end: {other:?}"),
        };
        let values = done.generations.into_iter().map(|generation| {
            let version = Version {
                name: generation.name,
                version: 1,
            };
            (version, generation.value)
        });
        Ok(Ingested {
            text: done.sanitized.document().to_string(),
            declarations: done.sanitized.declarations().clone(),
            values: values.collect(),
        })
    }

    pub async fn compile<R: Rules>(&self, rules: R, input: compose::Input) -> compose::Output {
        let mut job = compose::Job::new(rules, input);
        match decide(&mut job, &self.renderer, random).await {
            Ok(output) => output,
            Err(other) => panic!("compilation did not end: {other:?}"),
        }
    }

    /// Compiles with every question seen and every answer changed by `tamper`.
    pub async fn tampered(
        &self,
        input: compose::Input,
        tamper: &mut (dyn FnMut(&Request, &mut Answer) + Send),
    ) -> compose::Output {
        let mut job = Tampered {
            job: compose::Job::new(Enforced, input),
            asked: std::cell::RefCell::new(Vec::new()),
            tamper,
        };
        match decide(&mut job, &self.renderer, random).await {
            Ok(output) => output,
            Err(other) => panic!("compilation did not end: {other:?}"),
        }
    }
}

struct Tampered<'a> {
    job: compose::Job<Enforced>,
    asked: std::cell::RefCell<Vec<Request>>,
    tamper: &'a mut (dyn FnMut(&Request, &mut Answer) + Send),
}

impl Decision for Tampered<'_> {
    type Output = compose::Output;

    fn advance(&self) -> Progress<compose::Output> {
        let progress = self.job.advance();
        if let Progress::Ask(requests) = &progress {
            *self.asked.borrow_mut() = requests.clone();
        }
        progress
    }

    fn answer(&mut self, mut answers: Vec<Answer>) {
        for (request, answer) in self.asked.borrow().iter().zip(&mut answers) {
            (self.tamper)(request, answer);
        }
        self.job.answer(answers);
    }
}

/// A compilation's input from ingested sources and what the provider holds.
pub fn input(
    base: &Ingested,
    fragments: &[Ingested],
    provider: &BTreeMap<(String, u64), Value>,
    mode: Platform,
) -> compose::Input {
    let source = |ingested: &Ingested| compose::Source {
        text: Plaintext::new(ingested.text.clone()),
        digest: bronzeward_words::canonical::Digest::of(ingested.text.as_bytes()),
        declarations: ingested.declarations.clone(),
    };
    let pinned = |value: &Value| Pinned {
        cluster: cluster(),
        value: Some(value.clone()),
    };
    let mut pins = BTreeMap::new();
    let all = std::iter::once(base).chain(fragments);
    for (version, value) in all.clone().flat_map(|ingested| &ingested.values) {
        pins.insert(version.clone(), pinned(value));
    }
    for version in all.flat_map(|one| {
        bronzeward_machineconfig::compose::resolve::declared_versions(&one.declarations)
    }) {
        let held = provider.get(&(version.name.as_str().to_string(), version.version));
        if let Some(value) = held {
            pins.insert(version, pinned(value));
        }
    }
    compose::Input {
        cluster: cluster(),
        mode,
        base: source(base),
        fragments: fragments.iter().map(source).collect(),
        pins: pins.into_iter().collect(),
    }
}
