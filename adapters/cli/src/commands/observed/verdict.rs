//! Approving and rejecting a decision exactly as it was shown.

use bronzeward_client::api::bodies::observed::Decision;
use bronzeward_client::api::routes;
use bronzeward_client::deciding::Verdict;
use bronzeward_client::wording::observed::{self as wording, spelled};
use bronzeward_words::observed::{ApprovalState, DecisionState};
use clap::Args;

use super::{called, decision};
use crate::commands::common::Record;
use crate::failure::{Done, Exit, Failure};
use crate::session::{Got, Session};

#[derive(Args)]
pub struct Judged {
    #[command(flatten)]
    decision: Record,
    /// Only if it is still at this revision, which `decision show` prints; meant for --yes
    #[arg(long, value_name = "N")]
    revision: Option<i64>,
}

impl Judged {
    pub fn any_revision(id: &str) -> Self {
        Self {
            decision: Record { id: id.to_owned() },
            revision: None,
        }
    }

    pub fn approve(&self, s: &Session, wait: bool) -> Done {
        let approved = self.give(s, Verdict::Approve)?;
        if wait {
            return decision::wait(s, &approved);
        }
        s.out
            .next(format!("bronzectl wait {}", s.out.id(approved.id)));
        Ok(())
    }

    pub fn give(&self, s: &Session, verdict: Verdict) -> Done<Got<Decision>> {
        let shown = decision::find(s, &self.decision.id)?;
        let (name, past) = (called(s, &shown.desired), verdict.past());
        let refused = |failure: Failure| failure.what(format!("the decision was not {past}"));
        let look = format!("bronzectl decision show {}", shown.id);
        decision::show(s, &shown);
        if self.revision.is_some_and(|seen| seen != shown.revision) {
            let why = format!(
                "It has changed since: it is at revision {}.",
                shown.revision
            );
            return Err(refused(Failure::new(why).next(look)));
        }
        if is_given(verdict, &shown) {
            s.out.done(&shown.raw, format!("It is {past} already."));
            return Ok(shown);
        }
        if !verdict.is_open(&shown) {
            return Err(refused(wording::standing(&shown).advice.into()));
        }
        let action = spelled(&shown.action);
        let answer = match verdict {
            Verdict::Approve => {
                s.confirm(format!("Run {action} for {name}?"))?;
                s.command(routes::ApproveDecision::new(shown.id), &shown.shown())
            }
            Verdict::Reject => {
                s.confirm(format!(
                    "Reject it? Nothing is run for {name} until the difference is gone."
                ))?;
                s.command(routes::RejectDecision::new(shown.id), &shown.shown())
            }
        };
        let now = match answer {
            Err(lost) if lost.exit == Exit::NoAnswer => {
                s.out.note(format!("{} Reading the decision.", lost.why));
                arrived(s, verdict, &shown).ok_or_else(|| {
                    lost.what(format!("it is not known whether the decision was {past}"))
                        .next(format!(
                            "It was not sent again. Look before you decide anew:\n{look}"
                        ))
                })?
            }
            Err(failure) if failure.is("conflict") => return Err(refused(failure.next(look))),
            answer => answer.map_err(refused)?,
        };
        let own = verdict == Verdict::Approve && !now.approval.self_approval.is_empty();
        let own = if own {
            ", and recorded as your own work"
        } else {
            ""
        };
        s.out
            .done(&now.raw, format!("The decision for {name} is {past}{own}."));
        Ok(now)
    }
}

fn is_given(verdict: Verdict, decision: &Decision) -> bool {
    match verdict {
        Verdict::Approve => matches!(
            decision.approval.state,
            ApprovalState::Approved | ApprovalState::Automatic
        ),
        Verdict::Reject => decision.status == DecisionState::Rejected,
    }
}

/// The decision, if it shows the verdict whose answer was lost. If not, that may still land.
fn arrived(s: &Session, verdict: Verdict, shown: &Decision) -> Option<Got<Decision>> {
    let me = s.read(routes::ReadIdentity).ok()?.body.principal?;
    let now = decision::again(s, shown).ok()?;
    verdict.stands(&now, &shown.material, me).then_some(now)
}
