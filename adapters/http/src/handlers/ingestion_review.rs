//! Reviews of paused ingestions: what an author is shown, marks and continues.

use bronzeward_api::InputText;
use bronzeward_api::bodies::ingestion::IngestionReview;
use bronzeward_api::routes;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_engine::ingestion::paused::Reviewed;
use bronzeward_engine::ingestion::start::Issued;
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;
use bronzeward_machineconfig::text::path::Path;

use super::ingestion::{found, handle, ingester};
use super::{said, wire};
use crate::call::Call;
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ReadIngestionReview => read,
    MarkIngestion => mark,
    ContinueIngestion => go_on,
}

/// The answer holds text that nobody has judged: it goes to the reviewer and nowhere else.
async fn read<W: World>(
    call: Call<'_, W, routes::ReadIngestionReview>,
) -> Handled<routes::ReadIngestionReview> {
    let read = found(&call, call.at.ingestion).await?;
    let text = ingester(&call)?.under_review(&read).await?;
    Ok(ok(&IngestionReview {
        ingestion: read.row.id,
        document: InputText::new(text.document().to_owned()),
        declarations: said::served(text.declarations())?,
    }))
}

async fn mark<W: World>(
    mut call: Call<'_, W, routes::MarkIngestion>,
) -> Handled<routes::MarkIngestion> {
    let id = call.at.ingestion;
    let write = call.write().await;
    let write = write.map_err(unreadable_mark)?;
    let marks = marks(write.body.marks)?;
    let ingester = ingester(&call)?;
    let reply = call.reply();
    let taken = |issued: &Issued| {
        let generation = wire::count(issued.fence.generation.0);
        handle(reply, issued.operation, issued.claim, Some(generation))
    };
    let asked = Reviewed::Marked(marks.len());
    let timers = ingester.settings.timers;
    let requests = call.requests();
    let taken = requests.take_paused(&write.admitted, id, asked, timers, taken);
    let (answer, issued) = taken.await?;
    if let Some(issued) = issued {
        ingester.begin_marked(issued, marks);
    }
    Ok(call.answer(answer))
}

async fn go_on<W: World>(
    mut call: Call<'_, W, routes::ContinueIngestion>,
) -> Handled<routes::ContinueIngestion> {
    let id = call.at.ingestion;
    let write = call.write().await?;
    let ingester = ingester(&call)?;
    let reply = call.reply();
    let taken = |issued: &Issued| handle(reply, issued.operation, issued.claim, None);
    let (asked, timers) = (Reviewed::Continued, ingester.settings.timers);
    let requests = call.requests();
    let taken = requests.take_paused(&write.admitted, id, asked, timers, taken);
    let (answer, issued) = taken.await?;
    if let Some(issued) = issued {
        ingester.begin_continued(issued);
    }
    Ok(call.answer(answer))
}

fn marks(sent: Vec<InputText>) -> Result<Vec<Path>, Problem> {
    let sent = sent.into_iter().enumerate();
    let paths = sent.map(|(position, text)| {
        let text = text.into_inner();
        // A client's encoder writes this character where it had something else.
        let whole = !text.contains(char::REPLACEMENT_CHARACTER);
        let path = Path::parse(&text).ok().filter(|_| whole);
        path.ok_or_else(|| malformed(position))
    });
    paths.collect()
}

/// A mark is named by its position, never by its text: it can hold a secret.
fn malformed(position: usize) -> Problem {
    let number = i64::try_from(position).unwrap_or(i64::MAX);
    Problem::validation("mark-malformed")
        .say("A mark is no path in a text.")
        .with("marks", Member::List(vec![Member::Number(number)]))
}

/// The refusal of a body in which a mark is no text at all, as that of any other such mark.
fn unreadable_mark(refused: Refused) -> Refused {
    let member = |name: &str| match refused.problem.members.get(name) {
        Some(Member::Text(text)) => text.as_str(),
        _ => "",
    };
    let of_text = matches!(member("rule"), "lone-surrogate" | "not-utf8" | "nul");
    let position = member("pointer").strip_prefix("/marks/");
    let position = position.and_then(|position| position.parse().ok());
    match position.filter(|_| of_text) {
        Some(position) => malformed(position).into(),
        None => refused,
    }
}
