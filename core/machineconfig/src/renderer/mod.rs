//! What the pure code asks of Talos's machinery, and how the asking is driven.
//!
//! Ingestion and compilation are decisions over what the machinery parses, composes and validates.
//! They are written straight down against a [`Dialogue`]: a question whose answer is not known yet
//! stops the decision with the questions to ask, the engine asks them of the renderer and runs the
//! decision again from its start. A decision is a pure function of its inputs and the answers so
//! far, so running it again goes the same way. A step that costs much keeps its result ([`Once`]).

#[cfg(test)]
pub(crate) mod toy;

use bronzeward_words::Platform;
use std::cell::OnceCell;
use std::sync::Arc;

use crate::refusal::Refusal;
use crate::secret::Plaintext;
use crate::secret::reference::{Declaration, Name};
use crate::text::document::Stream;
use bronzeward_words::EmbeddedFormat;
use bronzeward_words::talos::MachineType;

/// How a text is parsed or a tree is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextFormat {
    /// A stream of documents: a configuration or a fragment.
    Stream,
    /// One identified embedded document. Parsing reads both as YAML.
    Embedded(EmbeddedFormat),
    /// An embedded document as a sanitized source keeps it: YAML whatever its format,
    /// since a tagged value is no JSON.
    Authored,
}

/// What a text is loaded as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SourceRole {
    Base,
    Fragment,
}

/// One question. Texts and trees in it hold values.
#[derive(Clone)]
pub enum Request {
    Parse {
        format: TextFormat,
        text: Plaintext,
    },
    Encode {
        format: TextFormat,
        stream: Stream,
    },
    /// The fields the machinery marks secret; references are read as nulls.
    SecretFields {
        role: SourceRole,
        text: Plaintext,
    },
    /// Whether the machinery loads the text, references read as nulls.
    Check {
        role: SourceRole,
        text: Plaintext,
    },
    /// Composition of reference-free texts; with no fragment, the base encoded again.
    Compose {
        base: Plaintext,
        fragments: Vec<Plaintext>,
        /// The mode in which the result's validation will probably be asked for: the machinery
        /// has it loaded now.
        to_validate: Option<Platform>,
    },
    Validate {
        configuration: Plaintext,
        mode: Platform,
    },
    /// 128 bits of the entropy port, for a name.
    Mint,
    /// Which of the texts the cluster holds as values of references.
    Recall(Vec<Plaintext>),
}

/// A reference of the cluster that holds a text which was asked about.
#[derive(Clone)]
pub struct Known {
    pub name: Name,
    pub declaration: Declaration,
    /// Whether it only looked like a secret when it was taken: then a person may say that
    /// it is none.
    pub guessed: bool,
    /// Whether the provider still has the value under it.
    pub kept: bool,
}

/// A field the machinery marks secret, by its place in the text that was asked about.
#[derive(Clone)]
pub struct SecretField {
    pub document: usize,
    pub tokens: Vec<String>,
}

/// What the machinery says of a configuration.
#[derive(Clone)]
pub struct Verdict {
    pub warnings: Vec<Plaintext>,
    /// None: the configuration is valid.
    pub errors: Vec<Plaintext>,
    /// The kubelet's image, the machinery's default where none is set.
    pub kubelet_image: Plaintext,
    /// The image's tag where it is a plain release, as `v1.36.2`.
    pub kubernetes_version: Option<String>,
    pub kubernetes: Window,
    /// Whether a v1alpha1 document is there: without one no node boots.
    pub complete: bool,
    /// What the configuration is for: a worker, or a control plane.
    pub machine_type: Option<MachineType>,
}

/// What the machinery's compatibility window says of the kubelet's image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Window {
    Inside,
    Outside,
    /// The image names no version.
    Unreadable,
}

/// Why an answer is none. The classes that the product tells apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// A stated limit.
    Limit,
    /// No YAML, no single document, an alias that cannot be followed.
    Syntax,
    DuplicateKey,
    KeyNotScalar,
    /// The tree has no text that reads back as it, or no JSON.
    Unwritable,
    /// The machinery does not load or compose it, for none of the reasons that follow.
    Load,
    UnknownField,
    UnknownKind,
    MissingKind,
    MissingVersion,
    /// Another kind of value than the schema has there.
    WrongValue,
    /// A date without quotes, where the machinery has no form for one.
    Date,
    /// Two documents that may not stand in one stream.
    Conflict,
    /// The configuration is the text in the `spec` of a saved resource.
    SavedResource,
    /// A list of JSON6902 operations.
    JsonPatch,
    /// A `$patch` that is none, or that deletes what is not there.
    Directive,
    /// The fragment holds no document.
    EmptyFragment,
    LocalTag,
    /// The machinery panicked; there is no message.
    Panicked,
}

impl Class {
    /// Whether the machinery's loader stopped at a place that it names.
    pub const fn is_placed(self) -> bool {
        matches!(
            self,
            Class::UnknownField
                | Class::UnknownKind
                | Class::MissingKind
                | Class::MissingVersion
                | Class::WrongValue
                | Class::Date
                | Class::Conflict
                | Class::SavedResource
        )
    }

    /// Two passes over one source stop alike when neither loads: which of their values
    /// the loader met first does not count.
    pub fn same_verdict(self, other: Class) -> bool {
        let loads = |class: Class| class == Class::Load || class.is_placed();
        self == other || loads(self) && loads(other)
    }
}

/// A refusal of the machinery's. Its message may quote values.
#[derive(Clone)]
pub struct Rejected {
    pub class: Class,
    pub document: Option<usize>,
    pub line: u32,
    /// Which fragment of a composition; `None` when it is the base or the output.
    pub fragment: Option<usize>,
    pub message: Plaintext,
    /// From the document's root to the place at fault, where the class is a placed one.
    pub tokens: Vec<String>,
    /// What the schema would have there, in its own names and words.
    pub hint: Option<String>,
}

#[derive(Clone)]
pub enum Answer {
    /// Shared, since every run of a decision reads it again.
    Parsed(Arc<Stream>),
    Text(Plaintext),
    SecretFields(Vec<SecretField>),
    Accepted,
    Verdict(Verdict),
    Minted([u8; 16]),
    /// For each text, the references that hold it.
    Recalled(Vec<Vec<Known>>),
    Rejected(Rejected),
}

/// Why a decision has not ended: it needs answers, or it was refused.
pub enum Pause {
    Ask(Vec<Request>),
    Refuse(Box<Refusal>),
    /// An answer does not fit its question: a fault of the renderer's client.
    Misanswered,
}

impl From<Refusal> for Pause {
    fn from(refusal: Refusal) -> Pause {
        Pause::Refuse(Box::new(refusal))
    }
}

/// The answers so far, in waves of questions that were asked together.
#[derive(Default)]
pub struct Transcript {
    waves: Vec<Vec<Answer>>,
}

impl Transcript {
    /// Takes the answers to the questions that the last run asked, in their order.
    pub fn answer(&mut self, answers: Vec<Answer>) {
        self.waves.push(answers);
    }
}

/// The result of a step that has ended, and how many waves had been read by then.
pub struct Once<T>(OnceCell<(T, usize)>);

impl<T> Default for Once<T> {
    fn default() -> Self {
        Self(OnceCell::new())
    }
}

impl<T> Once<T> {
    pub fn get(&self) -> Option<&T> {
        self.0.get().map(|(result, _)| result)
    }
}

/// One run's reading of the transcript.
pub struct Dialogue<'a> {
    transcript: &'a Transcript,
    next: usize,
}

impl<'a> Dialogue<'a> {
    pub fn new(transcript: &'a Transcript) -> Dialogue<'a> {
        Dialogue {
            transcript,
            next: 0,
        }
    }

    /// Takes a step until it ends; later runs have its result and go on behind its waves.
    pub fn once<'k, T>(
        &mut self,
        kept: &'k Once<T>,
        step: impl FnOnce(&mut Self) -> Result<T, Pause>,
    ) -> Result<&'k T, Pause> {
        if let Some((result, next)) = kept.0.get() {
            self.next = *next;
            return Ok(result);
        }
        let result = step(self)?;
        Ok(&kept.0.get_or_init(|| (result, self.next)).0)
    }

    /// Asks several questions together. No question, no wave.
    pub fn ask(&mut self, requests: Vec<Request>) -> Result<Vec<Answer>, Pause> {
        if requests.is_empty() {
            return Ok(Vec::new());
        }
        match self.transcript.waves.get(self.next) {
            None => Err(Pause::Ask(requests)),
            Some(answers) if answers.len() == requests.len() => {
                self.next += 1;
                Ok(answers.clone())
            }
            Some(_) => Err(Pause::Misanswered),
        }
    }
}

impl Answer {
    pub fn parsed(self) -> Result<Result<Arc<Stream>, Rejected>, Pause> {
        match self {
            Answer::Parsed(stream) => Ok(Ok(stream)),
            Answer::Rejected(rejected) => Ok(Err(rejected)),
            _ => Err(Pause::Misanswered),
        }
    }

    pub fn text(self) -> Result<Result<Plaintext, Rejected>, Pause> {
        match self {
            Answer::Text(text) => Ok(Ok(text)),
            Answer::Rejected(rejected) => Ok(Err(rejected)),
            _ => Err(Pause::Misanswered),
        }
    }

    pub fn accepted(self) -> Result<Result<(), Rejected>, Pause> {
        match self {
            Answer::Accepted => Ok(Ok(())),
            Answer::Rejected(rejected) => Ok(Err(rejected)),
            _ => Err(Pause::Misanswered),
        }
    }

    pub fn secret_fields(self) -> Result<Result<Vec<SecretField>, Rejected>, Pause> {
        match self {
            Answer::SecretFields(fields) => Ok(Ok(fields)),
            Answer::Rejected(rejected) => Ok(Err(rejected)),
            _ => Err(Pause::Misanswered),
        }
    }

    pub fn verdict(self) -> Result<Result<Verdict, Rejected>, Pause> {
        match self {
            Answer::Verdict(verdict) => Ok(Ok(verdict)),
            Answer::Rejected(rejected) => Ok(Err(rejected)),
            _ => Err(Pause::Misanswered),
        }
    }

    pub fn recalled(self) -> Result<Vec<Vec<Known>>, Pause> {
        match self {
            Answer::Recalled(known) => Ok(known),
            _ => Err(Pause::Misanswered),
        }
    }

    pub fn minted(self) -> Result<[u8; 16], Pause> {
        match self {
            Answer::Minted(bits) => Ok(bits),
            _ => Err(Pause::Misanswered),
        }
    }
}

/// Where a run of a decision stands.
pub enum Progress<T> {
    /// Ask these of the renderer, give the answers in order, and run again.
    Ask(Vec<Request>),
    Done(T),
    Refused(Box<Refusal>),
    Misanswered,
}

impl<T> From<Result<T, Pause>> for Progress<T> {
    fn from(result: Result<T, Pause>) -> Progress<T> {
        match result {
            Ok(done) => Progress::Done(done),
            Err(Pause::Ask(requests)) => Progress::Ask(requests),
            Err(Pause::Refuse(refusal)) => Progress::Refused(refusal),
            Err(Pause::Misanswered) => Progress::Misanswered,
        }
    }
}

/// A decision that is driven by answers: an ingestion's or a compilation's job.
pub trait Decision {
    type Output;

    /// Runs as far as the answers go.
    fn advance(&self) -> Progress<Self::Output>;

    /// Takes the answers to what the last run asked, in order.
    fn answer(&mut self, answers: Vec<Answer>);
}
