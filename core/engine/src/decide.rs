//! Drives a pure decision of core against the renderer: the decision says what to ask, the
//! renderer answers, and the decision runs again until it ends.

use std::future::Future;
use std::sync::Arc;

use bronzeward_core::problem::Problem;
use bronzeward_machineconfig::refusal::Refusal;
use bronzeward_machineconfig::renderer::{
    Answer, Class, Decision, Known, Progress, Rejected, Request, SecretField, TextFormat, Verdict,
    Window,
};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::text::document::Stream;
use bronzeward_words::{EmbeddedFormat, Platform};
use futures::stream::{self, StreamExt as _, TryStreamExt as _};

use crate::ports::renderer::{
    KubernetesCheck, Refused, RefusedClass, RenderError, Renderer, Step, Unavailable, Validation,
};

/// How many questions of one wave are with the renderer at once.
const AT_ONCE: usize = 4;

/// A text, and what the renderer parsed it to.
pub(crate) type Tree = (Plaintext, Arc<Stream>);

/// Why a decision did not end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Undecided {
    /// The decision refused.
    Refused(Box<Refusal>),
    /// The renderer gave no answer; the decision can be begun again.
    Unavailable(Unavailable),
    /// The memory gave no answer.
    Unrecalled(Box<Problem>),
    /// An answer did not fit its question: a fault of ours.
    Misanswered,
}

/// Which texts are values of references already.
pub trait Memory: Sync {
    fn recall(
        &self,
        texts: Vec<Plaintext>,
    ) -> impl Future<Output = Result<Vec<Vec<Known>>, Problem>> + Send;
}

/// The memory of nothing: of a decision that stands beside every cluster.
struct Nothing;

impl Memory for Nothing {
    async fn recall(&self, texts: Vec<Plaintext>) -> Result<Vec<Vec<Known>>, Problem> {
        Ok(vec![Vec::new(); texts.len()])
    }
}

/// Runs a decision to its end. `mint` gives 128 bits of the entropy port.
pub async fn decide<D, R>(
    decision: &mut D,
    renderer: &R,
    mint: impl FnMut() -> [u8; 16] + Send,
) -> Result<D::Output, Undecided>
where
    D: Decision + Send,
    R: Renderer,
{
    drive(decision, renderer, mint, &Nothing, &[]).await
}

/// The same with a cluster's memory.
pub async fn decide_knowing<D, R, M>(
    decision: &mut D,
    renderer: &R,
    mint: impl FnMut() -> [u8; 16] + Send,
    memory: &M,
) -> Result<D::Output, Undecided>
where
    D: Decision + Send,
    R: Renderer,
    M: Memory,
{
    drive(decision, renderer, mint, memory, &[]).await
}

/// The same with texts that this renderer has parsed already.
pub(crate) async fn decide_with_trees<D, R>(
    decision: &mut D,
    renderer: &R,
    mint: impl FnMut() -> [u8; 16] + Send,
    trees: &[Tree],
) -> Result<D::Output, Undecided>
where
    D: Decision + Send,
    R: Renderer,
{
    drive(decision, renderer, mint, &Nothing, trees).await
}

async fn drive<D, R, M>(
    decision: &mut D,
    renderer: &R,
    mut mint: impl FnMut() -> [u8; 16] + Send,
    memory: &M,
    trees: &[Tree],
) -> Result<D::Output, Undecided>
where
    D: Decision + Send,
    R: Renderer,
    M: Memory,
{
    let mut at_hand = AtHand {
        trees,
        verdicts: Vec::new(),
    };
    loop {
        let requests = match decision.advance() {
            Progress::Done(output) => return Ok(output),
            Progress::Refused(refusal) => return Err(Undecided::Refused(refusal)),
            Progress::Misanswered => return Err(Undecided::Misanswered),
            Progress::Ask(requests) => requests,
        };
        let mut wave = Vec::with_capacity(requests.len());
        for request in requests {
            let known = match &request {
                Request::Mint => Some(Answer::Minted(mint())),
                request => at_hand.answer(request),
            };
            wave.push(answer(renderer, memory, request, known));
        }
        let answered: Vec<_> = stream::iter(wave).buffered(AT_ONCE).try_collect().await?;
        let (answers, verdicts): (_, Vec<_>) = answered.into_iter().unzip();
        at_hand.verdicts.extend(verdicts.into_iter().flatten());
        decision.answer(answers);
    }
}

/// What the machinery said of a configuration in a mode.
type Validated = (Plaintext, Platform, Verdict);

/// What the renderer has said already, and need not be asked.
struct AtHand<'a> {
    trees: &'a [Tree],
    verdicts: Vec<Validated>,
}

impl AtHand<'_> {
    fn answer(&self, request: &Request) -> Option<Answer> {
        match request {
            Request::Parse {
                format: TextFormat::Stream,
                text,
            } => {
                let (_, stream) = self.trees.iter().find(|(known, _)| known.same(text))?;
                Some(Answer::Parsed(Arc::clone(stream)))
            }
            Request::Validate {
                configuration,
                mode,
            } => {
                let mut verdicts = self.verdicts.iter();
                let (_, _, verdict) =
                    verdicts.find(|(text, of, _)| of == mode && text.same(configuration))?;
                Some(Answer::Verdict(verdict.clone()))
            }
            _ => None,
        }
    }
}

/// With the verdict that came with it, if any.
async fn answer<R: Renderer, M: Memory>(
    renderer: &R,
    memory: &M,
    request: Request,
    known: Option<Answer>,
) -> Result<(Answer, Option<Validated>), Undecided> {
    let answer = match (known, request) {
        (Some(answer), _) => answer,
        (None, Request::Recall(texts)) => {
            let recalled = memory.recall(texts).await.map(Answer::Recalled);
            recalled.map_err(|problem| Undecided::Unrecalled(Box::new(problem)))?
        }
        (
            None,
            Request::Compose {
                base,
                fragments,
                to_validate: Some(mode),
            },
        ) => match renderer.compose_and_validate(&base, &fragments, mode).await {
            Ok((text, validation)) => {
                let validated = validation.map(|said| (text.clone(), mode, verdict(said)));
                return Ok((Answer::Text(text), validated));
            }
            Err(error) => refused(error)?,
        },
        (None, request) => ask(renderer, request).await?,
    };
    Ok((answer, None))
}

async fn ask<R: Renderer>(renderer: &R, request: Request) -> Result<Answer, Undecided> {
    let answer = match request {
        Request::Parse { format, text } => match embedded(format) {
            None => renderer
                .parse(&text)
                .await
                .map(|stream| Answer::Parsed(stream.into())),
            Some(format) => renderer.parse_embedded(format, &text).await.map(|root| {
                let documents = vec![root];
                Answer::Parsed(Stream { documents }.into())
            }),
        },
        Request::Encode { format, stream } => match (embedded(format), stream.documents.first()) {
            (None, _) => renderer.encode(&stream).await.map(Answer::Text),
            (Some(format), Some(root)) => renderer
                .encode_embedded(format, root)
                .await
                .map(Answer::Text),
            (Some(_), None) => return Err(Undecided::Misanswered),
        },
        Request::SecretFields { role, text } => renderer
            .secret_fields(role, &text)
            .await
            .map(|fields| Answer::SecretFields(fields.into_iter().map(secret_field).collect())),
        Request::Check { role, text } => {
            renderer.check(role, &text).await.map(|()| Answer::Accepted)
        }
        Request::Compose {
            base, fragments, ..
        } => renderer.compose(&base, &fragments).await.map(Answer::Text),
        Request::Validate {
            configuration,
            mode,
        } => renderer
            .validate(&configuration, mode)
            .await
            .map(|validation| Answer::Verdict(verdict(validation))),
        Request::Mint | Request::Recall(_) => return Err(Undecided::Misanswered),
    };
    answer.or_else(refused)
}

fn refused(error: RenderError) -> Result<Answer, Undecided> {
    match error {
        RenderError::Refused(refused) => Ok(Answer::Rejected(rejected(refused))),
        RenderError::Unavailable(why) => Err(Undecided::Unavailable(why)),
    }
}

fn embedded(format: TextFormat) -> Option<EmbeddedFormat> {
    match format {
        TextFormat::Stream => None,
        TextFormat::Embedded(EmbeddedFormat::Json) => Some(EmbeddedFormat::Json),
        // A sanitized embedded document is YAML whatever its format.
        TextFormat::Embedded(EmbeddedFormat::Yaml) | TextFormat::Authored => {
            Some(EmbeddedFormat::Yaml)
        }
    }
}

fn secret_field(field: crate::ports::renderer::SecretField) -> SecretField {
    SecretField {
        document: field.document,
        tokens: tokens(field.steps),
    }
}

fn tokens(steps: Vec<Step>) -> Vec<String> {
    let tokens = steps.into_iter().map(|step| match step {
        Step::Key(key) => key,
        Step::Index(index) => index.to_string(),
    });
    tokens.collect()
}

fn verdict(validation: Validation) -> Verdict {
    Verdict {
        warnings: validation.warnings,
        errors: validation.errors,
        kubelet_image: validation.kubelet_image,
        kubernetes_version: validation.kubernetes_version,
        kubernetes: match validation.kubernetes {
            KubernetesCheck::Supported => Window::Inside,
            KubernetesCheck::Outside => Window::Outside,
            KubernetesCheck::Unreadable => Window::Unreadable,
        },
        complete: validation.complete,
        machine_type: validation.machine_type,
    }
}

fn rejected(refused: Refused) -> Rejected {
    Rejected {
        class: class(refused.class),
        document: refused.document,
        line: refused.line.unwrap_or(0),
        fragment: refused.fragment,
        message: refused
            .message
            .unwrap_or_else(|| Plaintext::new(String::new())),
        tokens: tokens(refused.steps),
        hint: refused.hint,
    }
}

fn class(class: RefusedClass) -> Class {
    match class {
        RefusedClass::InputTooLarge
        | RefusedClass::OutputTooLarge
        | RefusedClass::TooDeep
        | RefusedClass::TooManyDocuments
        | RefusedClass::TooManyKeys => Class::Limit,
        RefusedClass::Syntax | RefusedClass::Alias | RefusedClass::NotOneDocument => Class::Syntax,
        RefusedClass::DuplicateKey => Class::DuplicateKey,
        RefusedClass::KeyNotScalar => Class::KeyNotScalar,
        RefusedClass::Unwritable | RefusedClass::NotJson => Class::Unwritable,
        RefusedClass::Load
        | RefusedClass::Merge
        | RefusedClass::OutputDoesNotLoad
        | RefusedClass::SecretUnplaced => Class::Load,
        RefusedClass::UnknownField => Class::UnknownField,
        RefusedClass::UnknownKind => Class::UnknownKind,
        RefusedClass::MissingKind => Class::MissingKind,
        RefusedClass::MissingVersion => Class::MissingVersion,
        RefusedClass::WrongValue => Class::WrongValue,
        RefusedClass::Date => Class::Date,
        RefusedClass::Conflict => Class::Conflict,
        RefusedClass::SavedResource => Class::SavedResource,
        RefusedClass::EmptyFragment => Class::EmptyFragment,
        RefusedClass::JsonPatch => Class::JsonPatch,
        RefusedClass::Directive | RefusedClass::AbsentDeleteTarget => Class::Directive,
        RefusedClass::LocalTag => Class::LocalTag,
        RefusedClass::Panicked => Class::Panicked,
    }
}
