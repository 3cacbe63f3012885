//! The problems that acts about apps answer with.

use bronzeward_core::problem::{Member, Problem, ProblemCode};
use bronzeward_words::apps::{AppRefusal, AppSettings};

use crate::ports::store::AppRow;

pub(super) fn conflict(why: AppRefusal, words: &'static str) -> Problem {
    Problem::conflict(words).naming("refusal", why)
}

pub(super) fn stale(why: AppRefusal, words: &'static str) -> Problem {
    let problem = Problem::new(ProblemCode::StaleInput);
    problem.say(words).naming("refusal", why)
}

/// For a step that the app's custody refuses.
pub(super) fn of_step(app: &AppRow, why: AppRefusal) -> Problem {
    let problem = match why {
        AppRefusal::Kind => conflict(why, "Not while the app is ")
            .name(app.kind)
            .say("."),
        AppRefusal::Failed => conflict(why, "The app was given up, and nobody has cleared that."),
        AppRefusal::SameHost => conflict(why, "The app is on that host."),
        AppRefusal::OtherRegion => conflict(why, "The app's stored copy lies in another region."),
        AppRefusal::Done => conflict(why, "It is so already."),
        AppRefusal::NotReady => stale(why, "The move is not ready."),
        AppRefusal::OtherInputs => stale(
            why,
            "The move is ready with other settings, another program or other tries.",
        ),
        _ => conflict(why, "The app's custody refuses it."),
    };
    problem.naming("app", app.id).naming("kind", app.kind)
}

/// 422 for the member at `pointer`.
pub(super) fn misfit(pointer: &str, rule: &'static str) -> Problem {
    let problem = Problem::validation(rule).name(pointer).say(" ");
    problem.say(rule).say(".").naming("pointer", pointer)
}

pub(super) fn label(pointer: &str, text: &str) -> Result<(), Problem> {
    let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let inner = !text.starts_with('-') && !text.ends_with('-');
    match (1..=63).contains(&text.len()) && text.bytes().all(plain) && inner {
        true => Ok(()),
        false => Err(misfit(
            pointer,
            "must be 1 to 63 of a-z, 0-9 and inner hyphens",
        )),
    }
}

/// Names the first rule that settings at `pointer` break, and lists all.
pub(super) fn settings(
    pointer: &str,
    settings: &AppSettings,
    recipient: &str,
) -> Result<(), Problem> {
    let misfits = settings.misfits(recipient);
    let Some(first) = misfits.first() else {
        return Ok(());
    };
    let all = misfits.iter().map(|one| {
        Member::object([
            ("pointer", Member::Text(format!("{pointer}{}", one.pointer))),
            ("rule", Member::text(one.rule)),
        ])
    });
    let problem = misfit(&format!("{pointer}{}", first.pointer), first.rule);
    Err(problem.with("misfits", Member::List(all.collect())))
}
