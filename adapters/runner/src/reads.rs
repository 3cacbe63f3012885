//! `take: reads`: a reading is taken, the world is read, and what the commands print is posted.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;
use std::time::Instant;

use bronzeward_client::Unkeyed;
use bronzeward_client::api::bodies::observed::{Input, Run, Verification};
use bronzeward_client::api::{Json, MAX_BODY_BYTES, routes};
use bronzeward_words::id::OperationId;
use bronzeward_words::observed::Coverage;
use chrono::{DateTime, Utc};
use serde_json::{Value, json};

use crate::Runner;
use crate::job::{Host, Job};
use crate::server::{bits, why, write};

impl Runner {
    pub(crate) async fn verify(&mut self, run: OperationId) {
        if let Err(why) = self.read(run).await {
            self.troubles.say("not-read", format!("{run}: {why}"));
        }
    }

    async fn read(&self, run: OperationId) -> Result<(), String> {
        let server = &self.server;
        let before = server.run(run).await.map_err(|error| why(&error))?;
        if before.read.work.commands.is_empty() {
            let producer = &before.read.producer;
            return Err(format!("{producer} has no `exec`: a collector reads it"));
        }
        // A reading that cannot be made is not taken: other readers would wait for it.
        let host = Host::here(self.config.secrets.as_deref());
        let job = Job::new(&before, &before.read.work, host);
        let job = job.map_err(|refused| refused.to_string())?;

        let key = write();
        let take = || {
            server
                .client
                .send(routes::TakeVerificationRead { run }, &key)
        };
        let reading = server.insist(take).await.map_err(|error| why(&error))?.body;
        let (at, until) = times(&reading).ok_or("the reading's times are not understood")?;
        let deadline = Instant::now() + (until - at).to_std().unwrap_or_default();
        // Whether the runner has ended is a part of the world, and read after the taking too.
        let now = server.run(run).await.map_err(|error| why(&error))?;
        let prepared = job.prepare(&now, &self.work);
        let prepared = prepared.map_err(|refused| refused.to_string())?;
        let output = self.work.of(run);
        let failed = |what: &str| format!("the commands {what}; see {}", output.display());
        match prepared.run(Some(deadline)).await {
            Some(0) => {}
            Some(code) => return Err(failed(&format!("exited with {code}"))),
            None => return Err(failed("took longer than `max_age`")),
        }
        let payload = printed(&self.work.stdout(run));
        let payload = payload.map_err(|rule| failed(&format!("printed no payload ({rule})")))?;

        let input = input(&now, at, job.given.struck(payload));
        let input = input.ok_or("the reading is no input")?;
        let post = || {
            let body = Unkeyed::new(&input).verifying(reading.id);
            server.client.send(routes::PostObservationInput, body)
        };
        server.insist(post).await.map_err(|error| why(&error))?;
        tracing::info!(event = "read-posted", %run, reading = %reading.id, "the world was read");
        Ok(())
    }
}

fn times(reading: &Verification) -> Option<(DateTime<Utc>, DateTime<Utc>)> {
    Some((reading.at.0.parse().ok()?, reading.until.0.parse().ok()?))
}

/// By the rules of the server's door: of two members with one name, neither is the true one.
fn printed(stdout: &Path) -> Result<Value, String> {
    let mut bytes = Vec::new();
    let longest = MAX_BODY_BYTES as u64 + 1;
    let read = File::open(stdout).and_then(|file| file.take(longest).read_to_end(&mut bytes));
    read.map_err(|error| error.kind().to_string())?;
    let json = Json::read(bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes));
    Ok(json.map_err(|error| error.rule)?.value().clone())
}

/// Its time is the server's, of the taking: this host's clock may be behind.
fn input(run: &Run, at: DateTime<Utc>, payload: Value) -> Option<Input> {
    let input = json!({
        "version": 1,
        "producer": run.read.producer,
        "submission_id": uuid(bits()),
        "read_at": at.timestamp(),
        "collections": {&run.read.collection: {"coverage": Coverage::Complete}},
        "payload": payload,
    });
    serde_json::from_value(input).ok()
}

/// Of version 4.
fn uuid(bits: u128) -> String {
    let hex = format!("{bits:032x}");
    let (a, b, c, d, e) = (
        &hex[..8],
        &hex[8..12],
        &hex[13..16],
        &hex[17..20],
        &hex[20..],
    );
    format!("{a}-{b}-4{c}-8{d}-{e}")
}
