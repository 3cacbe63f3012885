//! Posting a report of an outside system, as a collector does.

use std::fs::{self, File};
use std::os::fd::AsFd;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use bronzeward_client::api::bodies::observed::{INPUT_BYTES, Receipt};
use bronzeward_client::wording::observed::{self as wording, spelled};
use bronzeward_words::id::VerificationId;
use bronzeward_words::observed::{Coverage, Disposition, Normalization};
use chrono::{DateTime, Utc};
use clap::{ArgGroup, Args, Subcommand};
use serde::de::IgnoredAny;
use serde_json::{Map, json};

use crate::failure::{Done, Failure, What};
use crate::follow;
use crate::reach::reach;
use crate::session::{Got, Session};
use crate::value::{self, quoted};

reach! {
    "input post": PostObservationInput;
}

#[derive(Subcommand)]
pub enum Command {
    /// Post what an outside system says
    Post(Post),
}

#[derive(Args)]
#[command(group = ArgGroup::new("covered").multiple(true).requires("producer"))]
pub struct Post {
    /// A file of JSON, or - for standard input: the payload with --producer, else a whole input
    file: PathBuf,
    /// The producer that reads the payload, as cloud:actions/inventory.toml
    #[arg(long, value_name = "ACTION", requires = "covered")]
    producer: Option<String>,
    /// A collection of which the payload has everything there is
    #[arg(long, value_name = "COLLECTION", group = "covered")]
    complete: Vec<String>,
    /// A collection of which the payload has a part
    #[arg(long, value_name = "COLLECTION", group = "covered")]
    partial: Vec<String>,
    /// When the reading began, as 30s, 2026-11-30T03:00Z or what `date +%s` prints; by default when the file was written
    #[arg(long, value_name = "TIME", value_parser = second, requires = "producer")]
    read_at: Option<i64>,
    /// The reading that `decision verify` began
    #[arg(long, value_name = "ID")]
    reading: Option<VerificationId>,
    /// Wait until it is normalised, and fail unless all of it was recorded
    #[arg(long)]
    wait: bool,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        let Self::Post(post) = self;
        let input = post.input(s).what("the input was not posted")?;
        let mut receipt = s
            .post_input(&input, post.reading)
            .what("the input was not taken")?;
        let known = receipt.disposition == Disposition::Replayed;
        let look = format!(
            "bronzectl collection list --producer {}",
            quoted(&receipt.producer)
        );
        if post.wait && receipt.normalization == Normalization::Pending {
            receipt = normalised(s, &input, post.reading, &look)?;
        }
        let state = wording::normalization(receipt.normalization);
        s.out.done(
            &receipt.raw,
            format!(
                "It {} input {} of {}, and {state}.",
                if known { "was known already as" } else { "is" },
                receipt.sequence,
                spelled(&receipt.producer)
            ),
        );
        if post.wait && receipt.normalization != Normalization::Applied {
            let failure = Failure::new(format!("It {state}.")).next(look);
            return Err(failure.what("the input was not recorded as a whole"));
        }
        match post.reading {
            Some(_) => s.out.next("bronzectl decision list"),
            None => s.out.next(look),
        }
        Ok(())
    }
}

/// A repetition says what has become of an input. Each counts towards the producer's rate, so they
/// are few.
fn normalised(
    s: &Session,
    input: &str,
    reading: Option<VerificationId>,
    look: &str,
) -> Done<Got<Receipt>> {
    let mut pause = Duration::from_millis(100);
    follow::until(s, look, || {
        std::thread::sleep(pause);
        pause = (pause * 2).min(Duration::from_secs(8));
        let receipt = s.post_input(input, reading)?;
        Ok((receipt.normalization != Normalization::Pending).then_some(receipt))
    })
}

impl Post {
    fn input(&self, s: &Session) -> Done<String> {
        // Before a pipe is read: what writes into it has only just begun.
        let written = written(&self.file);
        let text = value::file(&self.file)?;
        // The parser's own message may quote the text.
        if let Err(error) = serde_json::from_str::<IgnoredAny>(&text) {
            let (file, line, column) = (self.file.display(), error.line(), error.column());
            return Err(Failure::new(format!(
                "{file}:{line}:{column}: it is not JSON."
            )));
        }
        let input = match &self.producer {
            Some(producer) => {
                let read_at = self.read_at.unwrap_or(written.timestamp());
                self.around(s, producer, read_at, &text)?
            }
            None => text,
        };
        match input.len() <= INPUT_BYTES {
            true => Ok(input),
            false => Err(Failure::new("An input has at most 1 MiB.")
                .next("Leave out what no normaliser reads, or post parts with --partial.")),
        }
    }

    fn around(&self, s: &Session, producer: &str, read_at: i64, payload: &str) -> Done<String> {
        let mut collections = Map::new();
        let complete = self.complete.iter().map(|name| (name, Coverage::Complete));
        for (name, coverage) in
            complete.chain(self.partial.iter().map(|name| (name, Coverage::Partial)))
        {
            if collections
                .insert(name.clone(), json!({ "coverage": coverage }))
                .is_some()
            {
                return Err(Failure::usage("A collection is named twice."));
            }
        }
        let mut head = json!({
            "version": 1,
            "producer": producer,
            "submission_id": s.submission(producer, read_at),
            "read_at": read_at,
            "collections": collections,
        })
        .to_string();
        head.pop();
        Ok(format!("{head},\"payload\":{}}}", payload.trim()))
    }
}

/// Few digits are a length of time that lacks its unit.
fn second(given: &str) -> Result<i64, &'static str> {
    let unix = given.parse().ok().filter(|_| given.len() == 10);
    let said = || value::moment(given).ok()?.0.parse::<DateTime<Utc>>().ok();
    unix.or_else(|| Some(said()?.timestamp()))
        .ok_or("write a time as 2026-11-30T03:00Z, in Unix seconds, or how long ago as 30s")
}

/// When a file was last written, so that an old one is not taken for a fresh reading; now for a pipe.
fn written(file: &Path) -> DateTime<Utc> {
    let about = match file.as_os_str() == "-" {
        true => (std::io::stdin().as_fd().try_clone_to_owned())
            .and_then(|input| File::from(input).metadata()),
        false => fs::metadata(file),
    };
    let now = SystemTime::now();
    let modified = about.ok().filter(|about| about.is_file());
    let modified = modified.and_then(|about| about.modified().ok());
    modified.map_or(now, |modified| modified.min(now)).into()
}
