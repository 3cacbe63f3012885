//! What outside systems report, and the decisions about it.

mod decision;
mod forms;
mod lists;
mod under_way;

use askama::Template;
use bronzeward_client::api::bodies::observed::{Decision, Vertex};
use bronzeward_client::wording::observed::{self as words, Needs};
use bronzeward_words::observed::{DecisionState, Outcome};
use chrono::DateTime;

pub use decision::decision;
pub use forms::{approve, pause, reject, resume};
pub use lists::{collections, decisions, differences, resources};
pub use under_way::UnderWay;

use crate::failure::{Failure, Result};
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Link, Tag, Time, Tone};
use crate::visit::Visit;

const VIEWS: [(&str, &str); 4] = [
    ("/differences", "Differences"),
    ("/decisions", "Decisions"),
    ("/resources", "Resources"),
    ("/collections", "Collections"),
];

#[derive(Template)]
#[template(path = "observed/unavailable.html")]
struct Unavailable<'a> {
    visit: &'a Visit,
    title: &'a str,
    failure: &'a Failure,
}

/// What cannot be worked out is a page like any other, so that it takes the place of an open one
/// and gives way again.
fn or_unavailable(visit: &Visit, title: &str, page: Result<Page>) -> Result<Page> {
    match page {
        Err(failure) if failure.is("dependency-unavailable") => {
            let failure = &*failure;
            Page::new(
                title,
                &Unavailable {
                    visit,
                    title,
                    failure,
                },
            )
        }
        page => page,
    }
}

/// A machine or a cluster leads to its page. A machine without a host name has its identifier as
/// its name.
pub fn called(names: &Names, vertex: &Vertex) -> Link {
    let own = Link::plain(&words::spelled(&vertex.name));
    match vertex.kind.as_str() {
        "machine" if vertex.name == vertex.id => names.link(&vertex.id),
        "machine" | "cluster" => Link {
            address: names.link(&vertex.id).address,
            ..own
        },
        _ => own,
    }
}

pub fn decision_tag(decision: &Decision) -> Tag {
    let standing = words::standing(decision);
    let tone = match (decision.status, decision.execution.outcome) {
        (DecisionState::ClosedAndRearmed, _) | (_, Some(Outcome::Converged)) => Tone::Good,
        (DecisionState::Rejected, _) => Tone::Plain,
        (DecisionState::Possible | DecisionState::Finalized, _)
            if standing.needs != Needs::Nobody =>
        {
            Tone::Bad
        }
        _ => Tone::Waits,
    };
    tone.tag(standing.state)
}

/// Of a Unix second.
fn clock(at: &i64) -> Time {
    show::clock(&DateTime::from_timestamp(*at, 0).unwrap_or_default())
}

fn ago(at: &i64) -> Time {
    show::distance(DateTime::from_timestamp(*at, 0).unwrap_or_default())
}
