//! Imports: a configuration is read, and its secrets are moved out before anything is stored.

use std::path::PathBuf;

use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::ingestion::StartKind;
use bronzeward_client::api::routes;
use bronzeward_client::suspects::suspects;
use bronzeward_client::wording;
use bronzeward_words::IngestionState;
use bronzeward_words::id::IngestionId;
use clap::Subcommand;

use super::common::{Listing, NEWEST, Record, rows, taken};
use super::importing::{self, Importing};
use crate::failure::Done;
use crate::reach::reach;
use crate::session::Session;
use crate::value::{self, joined};

reach! {
    "import start": StartIngestion;
    "import list": ListIngestions;
    "import show": ReadIngestion;
    "import review": ReadIngestionReview;
    "import secret": MarkIngestion;
    "import continue": ContinueIngestion;
    "import take-over": TakeOverIngestion;
    "import abandon": AbandonIngestion;
}

#[derive(Subcommand)]
pub enum Command {
    /// Read machines' configurations into your draft; the machines are not changed
    Start {
        #[command(flatten)]
        importing: Importing,
        /// Take one machine's configuration from a file, as talosctl or talhelper generate it
        #[arg(long, short, conflicts_with = "all")]
        file: Option<PathBuf>,
    },
    /// List imports, newest first
    List {
        /// Only those that wait for a review
        #[arg(long)]
        paused: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show an import, with the places of its secrets
    Show(Record),
    /// Print the text that a paused import would store; it may still hold a secret
    Review(Record),
    /// Move further values of a paused import to OpenBao
    Secret {
        #[command(flatten)]
        import: Record,
        /// Their places, as machine/files/0/content
        #[arg(required = true, value_name = "PLACE", value_parser = crate::value::place)]
        places: Vec<String>,
    },
    /// Store the text of a paused import in its draft
    Continue(Record),
    /// Go on with an import whose server has stopped
    TakeOver(Record),
    /// Give an import up
    Abandon(Record),
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        let find = |given: Record| s.id("import", routes::ListIngestions, &given.id);
        match self {
            Self::Start { importing, file } => importing.run(s, StartKind::Import, file.as_deref()),
            Self::List { paused, listing } => listing.show(
                s,
                "imports",
                &["ID", "OF", "STATE", "STARTED", "DRAFT"],
                &|| {
                    let all = s.first(
                        listing.bound(),
                        routes::ListIngestions,
                        &[
                            ("cluster", &s.within()?),
                            ("state", if paused { "paused" } else { "" }),
                            NEWEST,
                        ],
                    )?;
                    rows(all, |one| {
                        Ok(vec![
                            s.out.id(one.id),
                            one.machine
                                .map_or("a fragment".into(), |machine| s.called(machine)),
                            wording::import_state(one.state).into(),
                            value::time(&one.created_at),
                            s.out.id(one.draft),
                        ])
                    })
                },
            ),
            Self::Show(import) => show(s, find(import)?),
            Self::Review(import) => {
                let review = s.read(routes::ReadIngestionReview::new(find(import)?))?;
                let (id, text) = (
                    s.out.id(review.ingestion),
                    review.body.document.into_inner(),
                );
                if !s.out.data(&review.raw) {
                    s.out.line(text.trim_end());
                }
                for suspect in suspects(&text) {
                    s.out.note(format!(
                        "This may be a secret: bronzectl import secret {id} {}",
                        value::quoted(&suspect.place)
                    ));
                }
                s.out.next(format!("bronzectl import continue {id}"));
                Ok(())
            }
            Self::Secret { import, places } => {
                let import = find(import)?;
                importing::mark(s, import, &places)?;
                s.out.note(format!("Moved to OpenBao: {}", joined(places)));
                show(s, import)
            }
            Self::Continue(import) => {
                let accepted =
                    s.write(routes::ContinueIngestion::new(find(import)?), &Nothing {})?;
                show(s, importing::rested(s, accepted.ingestion)?.id)
            }
            Self::TakeOver(import) => {
                let ingestion = find(import)?;
                s.confirm("Have this server go on with the import?")?;
                s.write(routes::TakeOverIngestion { ingestion }, &Nothing {})?;
                show(s, importing::rested(s, ingestion)?.id)
            }
            Self::Abandon(import) => {
                let ingestion = find(import)?;
                s.confirm("Give the import up?")?;
                s.out.done(
                    &s.write(routes::AbandonIngestion { ingestion }, &Nothing {})?
                        .raw,
                    "The import is given up. Nothing of it is in the draft.",
                );
                Ok(())
            }
        }
    }
}

fn show(s: &Session, ingestion: IngestionId) -> Done {
    let import = s.read(routes::ReadIngestion { ingestion })?;
    let paused = import.state == IngestionState::Paused;
    s.out.record(
        &import.raw,
        &[
            ("Import", import.id.to_string()),
            (
                "Machine",
                joined(import.machine.map(|machine| s.called(machine))),
            ),
            ("State", wording::import_state(import.state).into()),
            ("Started", value::time(&import.created_at)),
            (
                "Given up",
                joined(paused.then(|| value::relative(&import.expires_at))),
            ),
            ("Draft", import.draft.to_string()),
            ("Operation", joined(import.operation)),
            (
                "Secrets",
                import
                    .secrets
                    .iter()
                    .flatten()
                    .map(taken)
                    .collect::<Vec<_>>()
                    .join("\n"),
            ),
        ],
    );
    if paused {
        s.out
            .next(format!("bronzectl import review {}", s.out.id(import.id)));
    }
    Ok(())
}
