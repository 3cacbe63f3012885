//! Observed state: inputs, views, commands about decisions, modules and runs.

mod command;
mod configuration;
mod item;
mod run;
mod view;

use bronzeward_api::SentInput;
use bronzeward_api::bodies::observed::Receipt;
use bronzeward_api::routes;
use bronzeward_engine::observed::Submission;
use bronzeward_engine::world::World;
use bronzeward_machineconfig::secret::Plaintext;

pub use command::{approve, pause, reject};
pub use configuration::{configuration, configurations, put_modules};
pub use run::{due, end, read_run, start, take, take_read};
pub use view::{collections, decisions, differences, graphql, resources, unavailable};

use crate::call::Call;
use crate::reply::Handled;

pub async fn input<W: World>(
    mut call: Call<'_, W, routes::PostObservationInput>,
) -> Handled<routes::PostObservationInput> {
    let (caller, sent) = call.input().await?;
    let SentInput {
        envelope,
        body,
        canonical,
    } = sent;
    let collections = envelope.collections.into_iter();
    let submission = Submission {
        producer: envelope.producer,
        submission_id: envelope.submission_id.as_str().to_owned(),
        read_at: envelope.read_at.value().cast_signed(),
        collections: collections.map(|(name, of)| (name, of.coverage)).collect(),
        body: Plaintext::new(body),
        canonical: Plaintext::new(canonical),
        verification: call.verification,
    };
    let (receipt, read) = call.app.observed.admit(&caller, &submission).await?;
    let receipt = Receipt {
        producer: submission.producer,
        submission_id: submission.submission_id,
        sequence: receipt.sequence,
        disposition: receipt.disposition,
        normalization: receipt.normalization,
    };
    Ok(call.done(None, read, &receipt))
}
