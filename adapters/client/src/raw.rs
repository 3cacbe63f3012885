//! Requests whose answers are passed on as they came: any path as JSON, and an operation's events
//! as a stream.

use std::time::Duration;

use bronzeward_api::bodies::observed::VERIFICATION_HEADER;
use bronzeward_api::routes::{Endpoint, ListOperationEvents};
use bronzeward_words::id::{OperationId, VerificationId};
use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Method, Response};
use serde_json::Value;

use crate::call::{header, read};
use crate::{Answer, Client, ClientError, Write};

/// A stream outlasts the time limit of other requests.
const LONGEST_STREAM: Duration = Duration::from_secs(3600);

/// An open stream of server-sent events.
pub struct Events(Response);

impl Events {
    /// The next bytes; none once the stream has ended or broken.
    pub async fn chunk(&mut self) -> Option<Vec<u8>> {
        Some(self.0.chunk().await.ok()??.to_vec())
    }
}

impl Client {
    /// Asks a path, which may have a query. The answer keeps members that this client does not know.
    pub async fn ask(
        &self,
        method: Method,
        path: &str,
        write: Option<&Write>,
        body: Option<&Value>,
    ) -> Result<Answer<Value>, ClientError> {
        let mut request = self.signed(self.http.request(method.clone(), self.address(path)))?;
        if let Some(write) = write {
            request = write.headers(request)?;
        }
        if let Some(body) = body {
            request = request.json(body);
        }
        let (status, headers, body) = self.arrived(method.as_str(), request).await?;
        read(status, &headers, &body)
    }

    /// Posts JSON as it is written to a path that takes no key. Read and written again, an input
    /// would lose digits and repeated members.
    pub async fn post_text(
        &self,
        path: &str,
        json: &str,
        expected_epoch: Option<&str>,
        reading: Option<VerificationId>,
    ) -> Result<Answer<Value>, ClientError> {
        let mut request = self
            .signed(self.http.post(self.address(path)))?
            .header(CONTENT_TYPE, "application/json")
            .body(json.to_owned());
        if let Some(epoch) = expected_epoch {
            request = request.header("Bronzeward-Expected-Epoch", header(epoch)?);
        }
        if let Some(reading) = reading {
            request = request.header(VERIFICATION_HEADER, reading.as_str());
        }
        let (status, headers, body) = self.arrived("POST", request).await?;
        read(status, &headers, &body)
    }

    /// Opens the stream of an operation's events, behind the event `after`.
    pub async fn events(
        &self,
        operation: OperationId,
        after: Option<&str>,
    ) -> Result<Events, ClientError> {
        let address = self.address(&ListOperationEvents { operation }.path());
        let mut request = self
            .signed(self.http.get(address))?
            .header(ACCEPT, "text/event-stream")
            .timeout(LONGEST_STREAM);
        if let Some(after) = after {
            request = request.header("Last-Event-ID", header(after)?);
        }
        let response = request.send().await.map_err(ClientError::transport)?;
        match response.status().as_u16() {
            200 => Ok(Events(response)),
            status => Err(ClientError::NotUnderstood { status }),
        }
    }
}
