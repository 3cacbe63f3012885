//! The mutating client: ApplyConfiguration, once.
//!
//! The permit it takes is the engine's proof of a committed attempt; it ends with the call,
//! so an attempt cannot be sent twice. The mode is always set, since its zero value reboots
//! the node and AUTO may; a dry run would cancel the timer of a configuration that is tried,
//! and cannot be asked for through this type. The message that is sent is owned by the
//! HTTP/2 layer until it is written, and its memory is not wiped.

use std::fmt;
use std::marker::PhantomData;
use std::time::Duration;

use bronzeward_core::machine::Endpoint;
use bronzeward_core::operation::attempt::ResponseClass;
use bronzeward_core::plan::delivery;
use bronzeward_engine::ports::node::{ApplyAnswer, ApplyReply, NodeCode, NodeWriter, TalosAccess};
use bronzeward_machineconfig::secret::Plaintext;
use tokio::time::{Instant, timeout_at};

use crate::classify::{Accepted, Ended, response_class};
use crate::connection::{Connection, MAX_MESSAGE_BYTES, Outcome, WRITE_CALLS};
use crate::reach;
use crate::wire::write::machine::apply_configuration_request::Mode;
use crate::wire::write::machine::machine_service_client::MachineServiceClient;
use crate::wire::write::machine::{ApplyConfigurationRequest, ApplyConfigurationResponse};

/// The mutating client, for one type of permit.
pub struct MutatingTalos<P>(PhantomData<fn(P)>);

impl<P> MutatingTalos<P> {
    pub const fn new() -> Self {
        Self(PhantomData)
    }
}

impl<P> Default for MutatingTalos<P> {
    fn default() -> Self {
        Self::new()
    }
}

impl<P> fmt::Debug for MutatingTalos<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("MutatingTalos")
    }
}

impl<P: Send + 'static> NodeWriter for MutatingTalos<P> {
    type Permit = P;

    async fn apply(
        &self,
        permit: P,
        access: &TalosAccess,
        endpoint: Endpoint,
        configuration: &[u8],
        mode: delivery::Mode,
        deadline: Duration,
    ) -> ApplyReply {
        let until = Instant::now() + deadline;
        let connected = timeout_at(
            until,
            reach::connect(access, endpoint, WRITE_CALLS, deadline),
        );
        let connection = match connected.await {
            Ok(Ok(connection)) => connection,
            // A failed dial is no proof that nothing was sent by an earlier attempt, and is
            // never told as one: it is transport like the rest.
            Ok(Err(code)) => return ours(code),
            Err(_) => return ours(NodeCode::NO_ANSWER),
        };
        let answer = send(connection, configuration, mode, until).await;
        drop(permit);
        answer
    }
}

async fn send(
    connection: Connection,
    configuration: &[u8],
    mode: delivery::Mode,
    until: Instant,
) -> ApplyReply {
    let mut client = MachineServiceClient::with_origin(connection.clone(), connection.origin())
        .max_decoding_message_size(MAX_MESSAGE_BYTES)
        .max_encoding_message_size(MAX_MESSAGE_BYTES);
    let try_mode_timeout = mode.try_timeout().map(|timeout| prost_types::Duration {
        seconds: timeout.as_seconds(),
        nanos: 0,
    });
    let mode = match mode {
        delivery::Mode::NoReboot => Mode::NoReboot,
        delivery::Mode::Staged => Mode::Staged,
        delivery::Mode::Try { .. } => Mode::Try,
    };
    let request = ApplyConfigurationRequest {
        data: configuration.to_vec(),
        mode: mode.into(),
        try_mode_timeout,
    };
    match timeout_at(until, client.apply_configuration(request)).await {
        Err(_) => ours(NodeCode::NO_ANSWER),
        Ok(result) => match connection.outcome(result) {
            Outcome::Answer(answer) => accepted(&answer, mode),
            Outcome::Refusal(refusal) => ApplyAnswer {
                class: response_class(&Ended::Refusal {
                    code: refusal.code,
                    text: refusal.text(),
                }),
                code: NodeCode::grpc(refusal.code),
            }
            .into(),
            Outcome::Ours(code) => ours(code),
        },
    }
}

fn accepted(answer: &ApplyConfigurationResponse, mode: Mode) -> ApplyReply {
    let class = response_class(&Ended::Accepted(Accepted {
        messages: answer.messages.len(),
        failed_node: answer
            .messages
            .iter()
            .filter_map(|message| message.metadata.as_ref())
            .any(|metadata| !metadata.error.is_empty()),
        mode_as_asked: answer
            .messages
            .iter()
            .all(|message| message.mode == i32::from(mode)),
    }));
    let code = match class {
        ResponseClass::Accepted => NodeCode::grpc(0),
        ResponseClass::RefusedValidation
        | ResponseClass::RefusedImmediate
        | ResponseClass::Answered
        | ResponseClass::Transport => NodeCode::MALFORMED,
    };
    let warnings = answer.messages.iter().flat_map(|message| &message.warnings);
    let warnings = warnings.map(|text| Plaintext::new(String::from_utf8_lossy(text).into_owned()));
    ApplyReply {
        answer: ApplyAnswer { class, code },
        warnings: warnings.collect(),
    }
}

fn ours(code: NodeCode) -> ApplyReply {
    ApplyAnswer {
        class: response_class(&Ended::Ours),
        code,
    }
    .into()
}
