//! Ingestions and the requests about them.

use bronzeward_words::IngestionSource;
use bronzeward_words::IngestionState;
use bronzeward_words::Review;
use bronzeward_words::Staging;
use bronzeward_words::{Action, IngestionKind, Role};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Nothing, Page};
use crate::bodies::head::{Declarations, ServedDeclarations, TakenSecret};
use crate::json::{BodyError, Checked};
use crate::routes::{BY_CLUSTER, BY_MACHINE, ORDER, Parameter, endpoints};
use crate::value::{InputText, Timestamp};
use bronzeward_words::id::{DraftId, IngestionId, MachineId, OperationId};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum StartKind {
    Import,
    DriftAdoption,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StartIngestion {
    pub kind: StartKind,
    pub machine: MachineId,
    pub draft: DraftId,
    pub source: IngestionSource,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub document: Option<InputText>,
    pub staging: Staging,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub marks: Option<Vec<InputText>>,
    /// Places that hold no secret, whatever they look like, written as marks are. They open
    /// no field that Talos itself marks secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "notSecret")]
    pub not_secret: Option<Vec<InputText>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub declarations: Option<Declarations>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub review: Option<bool>,
}

impl Checked for StartIngestion {
    fn check(&self) -> Result<(), BodyError> {
        match (self.source, self.document.is_some(), self.kind) {
            (IngestionSource::Document, _, StartKind::DriftAdoption) => {
                Err(BodyError::new("/source", "adoption-reads-the-machine"))
            }
            (IngestionSource::Document, false, StartKind::Import) => {
                Err(BodyError::new("/document", "missing-member"))
            }
            (IngestionSource::Machine, true, _) => {
                Err(BodyError::new("/document", "document-of-a-machine-source"))
            }
            (IngestionSource::Document, true, StartKind::Import)
            | (IngestionSource::Machine, false, _) => Ok(()),
        }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MarkIngestion {
    #[schemars(length(min = 1, max = 1024))]
    pub marks: Vec<InputText>,
}

impl Checked for MarkIngestion {
    fn check(&self) -> Result<(), BodyError> {
        if (1..=1024).contains(&self.marks.len()) {
            return Ok(());
        }
        Err(BodyError::new("/marks", "list-length"))
    }
}

/// The handle of an accepted ingestion request.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct IngestionAccepted {
    pub operation: OperationId,
    pub ingestion: IngestionId,
    /// The owner generation a mark took; absent otherwise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub generation: Option<u64>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Ingestion {
    pub id: IngestionId,
    pub kind: IngestionKind,
    pub mode: Staging,
    pub state: IngestionState,
    pub review: Option<Review>,
    pub machine: Option<MachineId>,
    pub draft: DraftId,
    pub operation: Option<OperationId>,
    pub owner_generation: u64,
    pub lease_until: Timestamp,
    pub expires_at: Timestamp,
    pub created_at: Timestamp,
    /// The secrets that were taken out of the text; only in the read of one ingestion that
    /// has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secrets: Option<Vec<TakenSecret>>,
}

/// The text of a paused ingestion, for the person who reviews it. It can still hold a
/// secret that nobody has marked.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct IngestionReview {
    pub ingestion: IngestionId,
    pub document: InputText,
    pub declarations: ServedDeclarations,
}

endpoints! { routes:
    ListIngestions = Get "/api/v1/ingestions" -> 200 Page<Ingestion>,
        paged(&[Parameter::OneOf("state", IngestionState::WORDS), BY_MACHINE, BY_CLUSTER, ORDER]);

    ReadIngestion { ingestion: IngestionId }
        = Get "/api/v1/ingestions/{ingestion}" -> 200 Ingestion;

    /// The text of a paused ingestion. It can still hold a secret that nobody has marked.
    ReadIngestionReview { ingestion: IngestionId }
        = Get "/api/v1/ingestions/{ingestion}/review" -> 200 IngestionReview,
        by_human(&[Role::Author]);

    StartIngestion = Post "/api/v1/ingestions" (StartIngestion) -> 202 IngestionAccepted,
        does(Action::INGESTION_STARTED), if_match, keyed, located;

    /// Marks further secrets in the text of a paused ingestion.
    MarkIngestion { ingestion: IngestionId }
        = Post "/api/v1/ingestions/{ingestion}/marks" (MarkIngestion) -> 202 IngestionAccepted,
        does(Action::INGESTION_MARKED), keyed, located;

    /// Lets a paused ingestion go on into its draft, as its review shows it.
    ContinueIngestion { ingestion: IngestionId }
        = Post "/api/v1/ingestions/{ingestion}/continuations" (Nothing) -> 202 IngestionAccepted,
        does(Action::INGESTION_CONTINUED), located;

    /// Resumes an interrupted ingestion.
    TakeOverIngestion { ingestion: IngestionId }
        = Post "/api/v1/ingestions/{ingestion}/takeovers" (Nothing) -> 202 IngestionAccepted,
        does(Action::INGESTION_TAKEN_OVER), located;

    AbandonIngestion { ingestion: IngestionId }
        = Post "/api/v1/ingestions/{ingestion}/abandonments" (Nothing) -> 200 Ingestion,
        does(Action::INGESTION_ABANDONED);
}
