//! One decision: both sides' values, where it stands, and what a person can say to it.

use askama::Template;
use bronzeward_client::api::bodies::observed::{Comparison, Decision};
use bronzeward_client::api::routes;
use bronzeward_client::deciding::{Verdict, searches};
use bronzeward_client::wording::observed::{self as words, Standing, spelled};
use bronzeward_words::id::DecisionId;
use bronzeward_words::observed::{ComparisonStatus, DecisionState};

use super::{called, clock, decision_tag, forms, or_unavailable};
use crate::failure::{Failure, Result};
use crate::form::Form;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Tag, Tone};
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "observed/decision.html")]
struct Shown<'a> {
    title: &'a str,
    names: &'a Names,
    decision: &'a Decision,
    standing: Standing,
    approval: Option<String>,
    forms: Vec<Form>,
}

pub async fn find(visit: &Visit, id: DecisionId) -> Result<Decision> {
    for (status, all_pages) in searches() {
        let enough = |all: &[Decision]| !all_pages || all.iter().any(|one| one.id == id);
        let view = visit
            .view(routes::ListObservedDecisions, &[("status", status)], enough)
            .await?;
        if let Some(found) = view.items.into_iter().find(|one| one.id == id) {
            return Ok(found);
        }
    }
    Err(Failure::not_found())
}

pub async fn decision(visit: Visit) -> Result<Page> {
    or_unavailable(&visit, "Decision", page(&visit).await)
}

async fn page(visit: &Visit) -> Result<Page> {
    let (decision, mut names) = tokio::try_join!(find(visit, visit.at(2)?), Names::read(visit))?;
    let by = decision.approval.by;
    names.learn_people(visit, by.into_iter().collect()).await?;
    let approver = by.map(|id| names.of(&id)).unwrap_or_default();
    let title = format!("Decision for {}", called(&names, &decision.desired).text);
    let shown = Shown {
        title: &title,
        names: &names,
        decision: &decision,
        standing: words::standing(&decision),
        approval: words::approval(&decision, &approver),
        forms: forms::verdicts(visit, &decision),
    };
    let lately = decision
        .approval
        .at
        .and_then(|at| chrono::DateTime::from_timestamp(at, 0));
    Ok(Page::new(&title, &shown)?.expecting(lately.is_some_and(show::is_near)))
}

impl Shown<'_> {
    /// Those that its state does not tell.
    fn further_holds(&self) -> Vec<String> {
        let all = self.decision.held.iter().map(|hold| words::held(*hold));
        let further = all.filter(|advice| *advice != self.standing.advice);
        further
            .map(|it| format!("{} {}", it.why, it.next))
            .collect()
    }

    fn row(&self) -> String {
        let it = self.decision;
        let only = [
            ("producer", it.producer.as_str()),
            ("collection", &it.collection),
            ("key", &it.key),
        ];
        show::address("/resources", &only)
    }

    fn awaits_approval(&self) -> bool {
        Verdict::Approve.is_open(self.decision)
    }

    /// The command with which a person verifies the end of its run, where it takes one.
    fn by_hand(&self) -> Option<&String> {
        let at_work = self.decision.status == DecisionState::Possible;
        self.standing.advice.command.as_ref().filter(|_| at_work)
    }
}

fn result(comparison: &Comparison) -> Tag {
    let tone = match comparison.status {
        ComparisonStatus::Equal => Tone::Good,
        ComparisonStatus::Difference => Tone::Bad,
        ComparisonStatus::Unknown => Tone::Waits,
    };
    tone.tag(words::comparison(comparison.status, comparison.reason))
}
