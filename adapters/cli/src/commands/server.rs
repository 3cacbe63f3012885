//! The server itself, and requests that are written by hand.

use std::path::PathBuf;

use bronzeward_client::api::API_REVISION;
use bronzeward_client::api::bodies::server::StartMode;
use bronzeward_client::api::routes::{self, Endpoint};
use clap::Args;
use reqwest::Method;
use serde_json::json;

use crate::failure::{Done, Failure};
use crate::reach::reach;
use crate::session::Session;
use crate::value::{self, joined};

reach! {
    "server": ReadServer, ReadOpenApi, Liveness, Readiness;
    // Programs ask these: `bronzeward runner`, and whatever speaks GraphQL.
    "api": QueryObservedState, ListObservationRuns, ReadObservationRun, TakeObservationRun,
        StartObservationRun, EndObservationRun;
}

#[derive(Args)]
pub struct About {
    /// Print the OpenAPI document
    #[arg(long)]
    openapi: bool,
}

impl About {
    pub fn run(self, s: &Session) -> Done {
        if self.openapi {
            print(s, &s.read(routes::ReadOpenApi)?.raw);
            return Ok(());
        }
        let client = s.anonymous()?;
        let probe = |path| {
            s.runtime
                .block_on(client.ask(Method::GET, path, None, None))
        };
        probe(routes::Liveness::ROUTE.path)?;
        let ready = probe(routes::Readiness::ROUTE.path).is_ok();
        let server = s.get(routes::ReadServer::ROUTE.path)?.body;
        // Versions are asked for when answers are not understood, so this one need not be.
        let text = |pointer| joined(server.pointer(pointer).and_then(|member| member.as_str()));
        s.out.record(
            &server,
            &[
                ("Address", s.context.server.clone()),
                (
                    "Server",
                    format!(
                        "{}, API revision {}",
                        text("/version"),
                        server["apiRevision"]
                    ),
                ),
                (
                    "bronzectl",
                    format!("{}, API revision {API_REVISION}", env!("CARGO_PKG_VERSION")),
                ),
                ("Ready", if ready { "yes" } else { "no" }.into()),
                (
                    "Started",
                    joined(
                        (server["startMode"] == json!(StartMode::Recovery))
                            .then_some("with --recovery-start"),
                    ),
                ),
                ("OpenBao", text("/peers/provider")),
                ("Identity provider", text("/peers/identityProvider")),
            ],
        );
        Ok(())
    }
}

#[derive(Args)]
pub struct Api {
    /// The method
    #[arg(value_parser = ["GET", "POST", "PUT", "DELETE"])]
    method: String,
    /// The path with its query, as /machines?limit=5; /api/v1 may be left out
    path: String,
    /// A file with the body as JSON, or - for standard input
    #[arg(long, value_name = "FILE")]
    input: Option<PathBuf>,
    /// The ETag that a change of a draft needs
    #[arg(long, value_name = "ETAG")]
    if_match: Option<String>,
}

impl Api {
    pub fn run(self, s: &Session) -> Done {
        let path = match self.path.trim_start_matches('/') {
            "graphql" => routes::QueryObservedState.path(),
            below => format!("/api/v1/{}", below.trim_start_matches("api/v1/")),
        };
        let method: Method = self.method.parse().unwrap_or_default();
        let body = match &self.input {
            Some(file) => Some(serde_json::from_str(&value::file(file)?).map_err(|error| {
                Failure::usage(format!("--input is not JSON at line {}.", error.line()))
            })?),
            None => (method == Method::POST).then(|| json!({})),
        };
        let answer = match (&method, &body) {
            (&Method::GET, _) => s.get(&path),
            (&Method::POST, Some(body)) if path.starts_with("/api/v1/observations/") => {
                s.once(&path, body)
            }
            _ => s.send(method, &path, self.if_match.as_deref(), body.as_ref(), true),
        };
        let answer = answer.inspect_err(|failure| {
            failure
                .problem
                .iter()
                .for_each(|problem| print(s, &json!(problem)))
        })?;
        if let Some(etag) = answer.etag {
            s.out.note(format!("ETag: {etag}"));
        }
        print(s, &answer.body);
        Ok(())
    }
}

fn print(s: &Session, body: &serde_json::Value) {
    if !s.out.data(body) {
        s.out.line(crate::out::json_text(body));
    }
}
