//! An operation's events as a page, and streams that follow an operation or an app to its end.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::response::sse::{Event as Sent, KeepAlive, Sse};
use bronzeward_api::bodies::common::Page as WirePage;
use bronzeward_api::bodies::timeline::{Event, event_id};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::time::DbTime;
use bronzeward_engine::app::AppWorld;
use bronzeward_engine::ports::store::{
    AppEntryRow, AppReads, AppRow, AppTimeline, EntryRow, EventsOf, List, Order, Page, Paged, Read,
    RequestReads, Store, StoreError,
};
use bronzeward_engine::request::Refused;
use bronzeward_engine::rows::OperationRow;
use bronzeward_engine::world::Db;
use bronzeward_words::OperationState;
use bronzeward_words::apps::CustodyKind;
use bronzeward_words::id::{AppId, EpochId, OperationId};

use super::wire;
use crate::call::{Accepted, Call, closing, missing, unreadable};
use crate::handlers::served;
use crate::reply::{Answered, Handled, ok};
use crate::{cursor, query};

served! {
    ListOperationEvents => events,
}

/// How often a stream looks for more. Its reader sees an event that much later at most.
const INTERVAL: Duration = Duration::from_millis(500);
/// An intermediary may cut a connection on which nothing is sent for longer.
const SILENCE: Duration = Duration::from_secs(15);
/// How many events are read at once.
const BATCH: u16 = 500;

fn event(row: &EntryRow, epoch: EpochId) -> Result<Event, Refused> {
    Ok(Event {
        id: event_id(epoch, row.number),
        kind: row.kind,
        at: wire::time(row.at),
        data: wire::object(&row.data)?,
    })
}

/// The operation's own events, or the entries of its machine's timeline that name it.
async fn events<W: AppWorld>(
    call: Call<'_, W, routes::ListOperationEvents>,
) -> Handled<routes::ListOperationEvents> {
    let id = call.at.operation;
    if call.header("accept").contains("text/event-stream") {
        return stream(&call, Followed::Operation(id)).await;
    }
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, Order::Own);
    let after = match &call.query.cursor {
        None => None,
        Some(text) => {
            let position = cursor::decode(&call.app.cursor_key, &scope, text)?;
            let number: i64 = position.parse().map_err(|_| query::cursor_invalid())?;
            Some(number)
        }
    };
    let page = Page {
        after,
        ..Page::first(call.query.limit)
    };
    let found = async {
        if snapshot.read(id).await?.is_none() {
            return Ok(None);
        }
        Ok(Some(snapshot.list(&EventsOf(id), &page).await?))
    }
    .await;
    let page = closing(snapshot, found).await?.ok_or_else(missing)?;
    let next = page
        .items
        .last()
        .filter(|_| page.more)
        .map(|last| cursor::encode(&call.app.cursor_key, &scope, last.number.to_string()));
    let items = page.items.iter().map(|row| event(row, read.epoch));
    Ok(ok(&WirePage {
        items: items.collect::<Result<Vec<_>, _>>()?,
        next,
    }))
}

/// What a stream is of.
#[derive(Clone, Copy)]
pub(super) enum Followed {
    Operation(OperationId),
    App(AppId),
}

/// An event's number, type and data.
type Told = (i64, &'static str, String);

impl Followed {
    /// Whether it has ended; none where there is no such thing.
    async fn has_ended<S: AppReads>(self, rows: &mut S) -> Result<Option<bool>, StoreError> {
        Ok(match self {
            Self::Operation(id) => {
                let row: Option<OperationRow> = rows.read(id).await?;
                let state = row.map(|row| OperationState::parse(&row.state));
                state.map(|state| state.is_none_or(OperationState::is_terminal))
            }
            Self::App(id) => {
                let row: Option<AppRow> = rows.read(id).await?;
                row.map(|row| row.kind == CustodyKind::Gone)
            }
        })
    }

    async fn after<S: AppReads>(
        self,
        rows: &mut S,
        epoch: EpochId,
        after: Option<i64>,
    ) -> Result<Paged<Told>, Refused> {
        let page = Page {
            after,
            ..Page::first(BATCH)
        };
        let mut items = Vec::new();
        let more = match self {
            Self::Operation(id) => {
                let read: Paged<EntryRow> =
                    rows.list(&EventsOf(id), &page).await.map_err(unreadable)?;
                for row in &read.items {
                    let text = serde_json::to_string(&event(row, epoch)?);
                    items.push((row.number, row.kind.as_str(), text.unwrap_or_default()));
                }
                read.more
            }
            Self::App(id) => {
                let page = page.of(|number| number.max(0).cast_unsigned());
                let read: Paged<AppEntryRow> = rows
                    .list(&AppTimeline(id), &page)
                    .await
                    .map_err(unreadable)?;
                for row in read.items {
                    let (number, what) = (row.revision.cast_signed(), row.what.as_str());
                    let text = serde_json::to_string(&super::app::entry(row));
                    items.push((number, what, text.unwrap_or_default()));
                }
                read.more
            }
        };
        Ok(Paged { items, more })
    }
}

/// Whether a client may open a stream now, and its first events.
pub(super) async fn stream<W: AppWorld, E: Endpoint>(
    call: &Accepted<'_, W>,
    of: Followed,
) -> Handled<E> {
    let (mut snapshot, read) = call.read().await?;
    let found = async {
        let now = snapshot.clock().await?;
        Ok((now, of.has_ended(&mut snapshot).await?.is_some()))
    }
    .await;
    let (now, known) = closing(snapshot, found).await?;
    if !known {
        return Err(missing());
    }
    // Tokens are accepted a little longer than they say; a stream is not.
    if now >= call.who.expires_at {
        return Err(Problem::new(ProblemCode::Unauthenticated).into());
    }
    let resumed = resumed(call.header("last-event-id"), read.epoch);
    let follows = Follows::<W> {
        db: call.app.db.clone(),
        stopping: Arc::clone(&call.app.stopping),
        of,
        epoch: read.epoch,
        until: call.who.expires_at,
        after: resumed.unwrap_or(None),
        ready: match resumed {
            Ok(_) => VecDeque::new(),
            Err(NotResumable) => VecDeque::from([Sent::default().event("reset").data("{}")]),
        },
        ended: false,
    };
    let events = futures::stream::unfold(follows, |mut follows| async {
        let event = follows.next().await?;
        Some((Ok::<_, Infallible>(event), follows))
    });
    let alive = KeepAlive::new().interval(SILENCE).text("keep-alive");
    Ok(Answered::stream(Sse::new(events).keep_alive(alive)))
}

/// An identifier of another epoch, or of none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct NotResumable;

/// The number after which a client goes on; none for the first connection.
fn resumed(last: &str, epoch: EpochId) -> Result<Option<i64>, NotResumable> {
    if last.is_empty() {
        return Ok(None);
    }
    let (of, number) = last.split_once(':').ok_or(NotResumable)?;
    let number = number.parse().map_err(|_| NotResumable)?;
    match of == epoch.as_str() {
        true => Ok(Some(number)),
        false => Err(NotResumable),
    }
}

/// A stream between two events.
struct Follows<W: AppWorld> {
    db: Db<W>,
    stopping: Arc<dyn Fn() -> bool + Send + Sync>,
    of: Followed,
    epoch: EpochId,
    /// When the token that opened the stream expires.
    until: DbTime,
    after: Option<i64>,
    ready: VecDeque<Sent>,
    ended: bool,
}

impl<W: AppWorld> Follows<W> {
    /// The next event; none once what is followed has ended, the token has expired, the epoch is
    /// another or the server stops. The client then knows by the last event's identifier where to
    /// go on.
    async fn next(&mut self) -> Option<Sent> {
        loop {
            if let Some(event) = self.ready.pop_front() {
                return Some(event);
            }
            if self.ended || (self.stopping)() {
                return None;
            }
            self.look().await.ok()?;
            if self.ready.is_empty() && !self.ended {
                tokio::time::sleep(INTERVAL).await;
            }
        }
    }

    async fn look(&mut self) -> Result<(), Refused> {
        let (of, epoch, after) = (self.of, self.epoch, self.after);
        let snapshot = self.db.store().snapshot().await;
        let mut snapshot = snapshot.map_err(unreadable)?;
        let found = async {
            let now = snapshot.clock().await?;
            let installation = snapshot.installation().await?;
            let ended = of.has_ended(&mut snapshot).await?;
            let events = of.after(&mut snapshot, epoch, after).await;
            Ok::<_, StoreError>((now, installation, ended, events))
        }
        .await;
        let (now, installation, ended, events) = closing(snapshot, found).await?;
        if installation.epoch != epoch || now >= self.until {
            self.ended = true;
            return Ok(());
        }
        let events = events?;
        for (number, kind, text) in events.items {
            let sent = Sent::default().id(event_id(epoch, number));
            self.ready.push_back(sent.event(kind).data(text));
            self.after = Some(number);
        }
        self.ended = !events.more && ended.unwrap_or(true);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stream_goes_on_after_an_event_of_its_own_epoch_alone() {
        let (epoch, other) = (EpochId::from_bits(1), EpochId::from_bits(2));
        assert_eq!(resumed("", epoch), Ok(None));
        assert_eq!(resumed(&event_id(epoch, 7), epoch), Ok(Some(7)));
        let unknown = [
            format!("{other}:7"),
            format!("{epoch}:"),
            format!("{epoch}:1:2"),
            format!("{epoch}:99999999999999999999999"),
            "7".to_owned(),
        ];
        for last in unknown {
            assert_eq!(resumed(&last, epoch), Err(NotResumable), "{last}");
        }
    }
}
