//! Takes machines into a draft, one after another, and asks about what may be a secret.

use std::collections::BTreeSet;
use std::path::Path;

use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::ingestion::{
    Ingestion, MarkIngestion, StartIngestion, StartKind,
};
use bronzeward_client::api::{InputText, routes};
use bronzeward_client::suspects::suspects;
use bronzeward_client::wording::count;
use bronzeward_words::id::IngestionId;
use bronzeward_words::{
    EventKind, IngestionSource, IngestionState, JobEventKind, SecretReason, Staging,
};
use clap::Args;

use super::common::{Secrets, SomeMachines, taken};
use crate::drafting::Drafting;
use crate::failure::{Done, Exit, Failure, Refusals, What};
use crate::session::{Got, Session, name};
use crate::{follow, value};

#[derive(Args)]
pub struct Importing {
    #[command(flatten)]
    machines: SomeMachines,
    /// Look at each text before it is stored, and be asked about what may be a secret
    #[arg(long)]
    review: bool,
    #[command(flatten)]
    secrets: Secrets,
}

impl Importing {
    pub fn run(self, s: &Session, kind: StartKind, file: Option<&Path>) -> Done {
        if file.is_some() && self.machines.machines.len() > 1 {
            return Err(Failure::usage(
                "--file holds the configuration of one machine.",
            ));
        }
        let document = file.map(value::file).transpose()?.map(InputText::new);
        let first = kind == StartKind::Import;
        let machines = self.machines.find(s, |one| {
            if first {
                one.applied.is_none()
            } else {
                one.open_drift.is_some()
            }
        })?;
        let Some(cluster) = machines.first().map(|one| one.cluster) else {
            s.out.note("No machine needs that.");
            return Ok(());
        };
        let draft = Drafting::current_or_new(
            s,
            cluster,
            if first {
                "Import machines"
            } else {
                "Accept changes by someone else"
            },
        )?
        .draft
        .id;
        let (mut imports, mut refusals, mut review) =
            (Vec::new(), Refusals::default(), Review::default());
        for machine in &machines {
            let mut drafting = Drafting::read(s, draft)?;
            if self.machines.all && drafting.imports(machine.id) {
                s.out
                    .say(format!("{}: in the draft already", name(machine)));
                continue;
            }
            let request = StartIngestion {
                kind,
                machine: machine.id,
                draft,
                source: if document.is_some() {
                    IngestionSource::Document
                } else {
                    IngestionSource::Machine
                },
                document: document.clone(),
                staging: Staging::Encrypted,
                marks: value::places(&self.secrets.secret),
                not_secret: value::places(&self.secrets.not_secret),
                declarations: None,
                review: self.review.then_some(true),
            };
            let begun = begin(s, &mut drafting, &request)
                .what(format!("{} was not imported", name(machine)));
            let Some(mut import) = refusals.keep(begun)? else {
                continue;
            };
            if import.state == IngestionState::Paused {
                // No other import goes into the draft meanwhile.
                import = review.of(s, &import, &name(machine))?;
            }
            let secrets = import.secrets.as_deref().unwrap_or_default();
            s.out.say(format!(
                "{}: imported, {} in OpenBao",
                name(machine),
                count(secrets.len(), "secret")
            ));
            for guessed in secrets
                .iter()
                .filter(|secret| secret.why == SecretReason::LooksLikeOne)
            {
                s.out.say(format!("  {}", taken(guessed)));
            }
            imports.push(import.raw);
        }
        s.out.items(&imports);
        refusals.end(&s.out)?;
        s.out.say(format!(
            "{} read into draft {}, none changed.",
            count(imports.len(), "machine"),
            s.out.id(draft)
        ));
        s.out.next(format!(
            "bronzectl draft publish --plan{}",
            s.naming(cluster)
        ));
        Ok(())
    }
}

/// Goes on with an import that an earlier command left, unless this one asks for something else.
fn begin(
    s: &Session,
    drafting: &mut Drafting<'_>,
    request: &StartIngestion,
) -> Done<Got<Ingestion>> {
    let plain =
        request.document.is_none() && request.marks.is_none() && request.not_secret.is_none();
    let earlier = s.list(
        routes::ListIngestions,
        &[("machine", request.machine.as_str())],
    )?;
    match earlier
        .iter()
        .find(|one| plain && one.draft == request.draft && !one.state.is_terminal())
    {
        Some(left) => rested(s, left.id),
        None => rested(
            s,
            drafting.change(routes::StartIngestion, request)?.ingestion,
        ),
    }
}

/// Waits until an import is paused or in its draft.
pub fn rested(s: &Session, ingestion: IngestionId) -> Done<Got<Ingestion>> {
    let import = follow::until(s, &format!("bronzectl import show {ingestion}"), || {
        Ok(Some(s.read(routes::ReadIngestion { ingestion })?)
            .filter(|import| !import.state.is_owned()))
    })?;
    if let (IngestionState::Abandoned, Some(operation)) = (import.state, import.operation) {
        follow::ended(s, operation)?;
    }
    Ok(import)
}

pub fn mark(s: &Session, ingestion: IngestionId, places: &[String]) -> Done {
    let marks = value::places(places).unwrap_or_default();
    let operation = s
        .write(
            routes::MarkIngestion { ingestion },
            &MarkIngestion { marks },
        )?
        .operation;
    rested(s, ingestion)?;
    let events = s.list(routes::ListOperationEvents { operation }, &[])?;
    let mut since = events
        .iter()
        .rev()
        .take_while(|event| event.kind != EventKind::Job(JobEventKind::Marked));
    match since.find(|event| matches!(event.kind, EventKind::Job(JobEventKind::MarkRefused | JobEventKind::ResumeFailed))) {
        Some(refused) => Err(Failure::new(match refused.data.get("rule").and_then(|rule| rule.as_str()) { Some(rule) => format!("A place was refused by the rule {rule}."), None => bronzeward_client::wording::event(refused) }).what("nothing was moved to OpenBao")
            .next("Name a place that holds a text, as machine/files/0/content. Or give the import up, and start it with --secret PLACE.")),
        None => Ok(()),
    }
}

/// What the person has answered so far.
#[derive(Default)]
struct Review {
    harmless: BTreeSet<String>,
    /// Further texts are asked about only where something may be a secret.
    trusting: bool,
}

impl Review {
    const STORE: &str = "Store it";
    const STORE_ALL: &str = "Store it, and ask again only about likely secrets";
    const SHOW: &str = "Show the text";
    const COMMENTS: &str = "Show it with its comments";
    const NAME: &str = "Name a further secret";
    const GIVE_UP: &str = "Give the import up";

    fn of(&mut self, s: &Session, import: &Got<Ingestion>, machine: &str) -> Done<Got<Ingestion>> {
        let ingestion = import.id;
        let next = format!("bronzectl import review {ingestion}");
        if !s.attended() {
            s.out.items([&import.raw]);
            return Err(
                Failure::new("It waits for a review, and there is no terminal to ask on.")
                    .what(format!("{machine} is not imported yet"))
                    .next(next)
                    .exit(Exit::NotReached),
            );
        }
        if !self
            .agreed(s, ingestion, machine)
            .map_err(|failure| failure.next(next))?
        {
            s.write(routes::AbandonIngestion { ingestion }, &Nothing {})?;
            return Err(Failure::new("You gave it up.").what(format!("{machine} was not imported")));
        }
        s.write(routes::ContinueIngestion { ingestion }, &Nothing {})?;
        rested(s, ingestion)
    }

    fn agreed(&mut self, s: &Session, ingestion: IngestionId, machine: &str) -> Done<bool> {
        let text = || {
            s.read(routes::ReadIngestionReview { ingestion })
                .map(|review| review.body.document.into_inner())
        };
        let mut places = Vec::new();
        for suspect in suspects(&text()?) {
            if self.harmless.contains(&suspect.value) {
                continue;
            }
            let place = suspect.place.trim_start_matches("doc[0]/");
            if s.agrees(
                &format!("{machine}: {place} may be a secret. Move it to OpenBao too?"),
                true,
            )? {
                places.push(suspect.place);
            } else {
                self.harmless.insert(suspect.value);
            }
        }
        loop {
            if !places.is_empty()
                && let Err(failure) = mark(s, ingestion, &std::mem::take(&mut places))
            {
                s.out.failure(&failure);
                self.trusting = false;
            }
            if self.trusting {
                return Ok(true);
            }
            let question = format!("{machine}: the rest of its text is stored in clear.");
            match s.chosen(
                &question,
                &[
                    Self::STORE,
                    Self::STORE_ALL,
                    Self::SHOW,
                    Self::COMMENTS,
                    Self::NAME,
                    Self::GIVE_UP,
                ],
            )? {
                Self::STORE => return Ok(true),
                Self::STORE_ALL => self.trusting = true,
                // Most of a generated configuration is examples in comments.
                Self::SHOW => text()?
                    .lines()
                    .filter(|line| line.trim_start().starts_with(|c| c != '#'))
                    .for_each(|line| s.out.note(line)),
                Self::COMMENTS => s.out.note(text()?),
                Self::NAME => places.push(s.typed("Its place, as machine/files/0/content:")?),
                _ => return Ok(false),
            }
        }
    }
}
