//! Observed state: inputs, views, commands about decisions, modules and runs.

pub(super) mod command;
pub(super) mod configuration;
mod item;
pub(super) mod run;
pub(super) mod view;

use bronzeward_api::SentInput;
use bronzeward_api::bodies::observed::Receipt;
use bronzeward_api::routes;
use bronzeward_engine::observed::Submission;
use bronzeward_engine::world::World;
use bronzeward_machineconfig::secret::Plaintext;

use crate::call::Call;
use crate::handlers::served;
use crate::reply::Handled;

served! {
    PostObservationInput => input,
}

async fn input<W: World>(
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
