//! Who did what, newest first: as a page, and whole as JSON lines.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use askama::Template;
use axum::body::Body;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use bronzeward_client::api::bodies::act::Act;
use bronzeward_client::api::bodies::common;
use bronzeward_client::api::routes;
use bronzeward_client::wording;
use bronzeward_words::id::PrincipalId;
use chrono::NaiveDate;

use crate::failure::{Failure, Result};
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Link};
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "log.html")]
struct Log<'a> {
    visit: &'a Visit,
    names: Names,
    acts: Vec<Act>,
    people: BTreeSet<PrincipalId>,
    /// The API's word for each, by ours.
    actions: BTreeMap<&'static str, &'static str>,
    older: Option<String>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let mut names = Names::read(&visit).await?;
    let mut found = read(&visit, visit.query.one("cursor"), 50).await?;
    // The API filters neither by machine nor by a last day, so its page can hold none of ours.
    for _ in 0..20 {
        let Some(cursor) = found.next.as_ref().filter(|_| found.items.len() < 20) else {
            break;
        };
        let more = read(&visit, cursor, 500).await?;
        found.items.extend(more.items);
        found.next = more.next;
    }
    let people = found.items.iter().map(|act| act.principal);
    let people: BTreeSet<_> = people.chain(visit.query.one("by").parse().ok()).collect();
    names.learn_people(&visit, people.clone()).await?;
    let actions = routes::all().filter_map(|route| route.action);
    let log = Log {
        visit: &visit,
        names,
        acts: found.items,
        people,
        actions: actions.map(|one| (one.did, one.as_str())).collect(),
        older: visit.older(found.next),
    };
    Page::new("Log", &log)
}

/// Those that have a page, by name or else by their kind.
fn subjects(names: &Names, act: &Act) -> Vec<Link> {
    let subject = |id: &String| {
        let link = names.link(id);
        let address = link.address.as_ref()?;
        match address
            .split('/')
            .nth(1)?
            .strip_suffix('s')
            .filter(|_| link.identifier)
        {
            Some(kind) => Some(Link::to(address, kind)),
            None => Some(link),
        }
    };
    act.subjects.iter().filter_map(subject).collect()
}

async fn read(visit: &Visit, cursor: &str, limit: u16) -> Result<common::Page<Act>> {
    let query = &visit.query;
    let day = |name| match query.one(name) {
        "" => Ok(None),
        text => text.parse::<NaiveDate>().map(Some).map_err(|_| {
            Failure::invalid(&format!("\"{name}\" must be a day, as 2026-11-30."))
                .of("The log was not read")
        }),
    };
    let since = day("since")?
        .map(|day| format!("{day}T00:00:00Z"))
        .unwrap_or_default();
    let (until, on) = (day("until")?, query.one("on"));
    let filters = [
        ("principal", query.one("by")),
        ("action", query.one("action")),
        ("since", &since),
    ];
    let mut page = visit
        .page(routes::ListActs, &filters, cursor, limit)
        .await?;
    page.items.retain(|act| {
        let early = until.is_none_or(|day| show::instant(&act.at).date_naive() <= day);
        early && (on.is_empty() || act.subjects.iter().any(|subject| subject == on))
    });
    Ok(page)
}

pub async fn download(visit: Visit) -> Result<Response> {
    // A refusal is a page as long as no line was sent. After that it breaks the download off.
    read(&visit, "", 1).await?;
    let lines =
        futures::stream::try_unfold((visit, Some(String::new())), |(visit, cursor)| async {
            let Some(cursor) = cursor else {
                return io::Result::Ok(None);
            };
            let page = read(&visit, &cursor, 500)
                .await
                .map_err(|_| io::ErrorKind::Interrupted)?;
            let mut lines = Vec::new();
            for act in page.items {
                serde_json::to_writer(&mut lines, &act)?;
                lines.push(b'\n');
            }
            Ok(Some((lines, (visit, page.next))))
        });
    let headers = [
        (CONTENT_TYPE, "application/jsonl"),
        (
            CONTENT_DISPOSITION,
            "attachment; filename=bronzeward-log.jsonl",
        ),
    ];
    Ok((headers, Body::from_stream(lines)).into_response())
}
