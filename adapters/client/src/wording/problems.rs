//! Why a request was refused and what to do next, for every problem code.

use bronzeward_api::bodies::problem::Problem;
use bronzeward_words::apps::AppRefusal;
use bronzeward_words::{PreflightCause, Role};
use serde_json::Value;

use super::{Advice, capital, cause, observed, plain, somebody};

/// What is said for a code where the problem itself says no more.
#[derive(Clone, Copy, Debug)]
pub struct ProblemWords {
    pub code: &'static str,
    pub why: &'static str,
    pub next: &'static str,
    pub command: Option<&'static str>,
}

/// Codes whose detail repeats them in terms of HTTP.
const WITHOUT_DETAIL: [&str; 6] = [
    "cursor-invalid",
    "epoch-mismatch",
    "precondition-failed",
    "scope-busy",
    "stale-input",
    "transient-conflict",
];

/// Codes that mean too much to be worth saying beside a detail, or the same as it.
const DETAIL_ALONE: [&str; 10] = [
    "conflict",
    "epoch-superseded",
    "forbidden",
    "idempotency-key-reused",
    "identity-revoked",
    "ingestion-abandoned",
    "internal-error",
    "invalid-request",
    "not-found",
    "validation-failed",
];

/// The words for a refusal, with all that it names.
pub fn problem(problem: &Problem) -> Advice {
    let code = problem.code().unwrap_or_default();
    let words = PROBLEMS.iter().find(|words| words.code == code);
    if let Some(advice) = words.and_then(|words| observed::refusal(problem, words)) {
        return advice;
    }
    let general = words.map_or_else(|| format!("{}.", problem.title), |words| words.why.into());
    let mut why = match problem.detail.as_deref().map(plain) {
        Some(detail) if DETAIL_ALONE.contains(&code) => detail,
        Some(detail) if !WITHOUT_DETAIL.contains(&code) => format!("{general} {detail}"),
        _ => general,
    };
    for (name, value) in &problem.members {
        let value = told(value);
        let said_otherwise = ["comparisons", "epoch", "roles", "stage"].contains(&name.as_str())
            || name == "refusal" && AppRefusal::parse(&value).is_some();
        if !said_otherwise && !why.contains(&value) {
            why = format!(
                "{why} {}: {}.",
                capital(&label(name)),
                value.trim_end_matches('.')
            );
        }
    }
    let unknown = "The server is newer than this client: upgrade the client.";
    let mut next = words.map_or(unknown, |words| words.next).to_owned();
    let roles = problem.members.get("roles").and_then(Value::as_array);
    let roles = roles.into_iter().flatten().filter_map(Value::as_str);
    let people: Vec<_> = roles.filter_map(Role::parse).map(somebody).collect();
    if !people.is_empty() {
        next = format!("Ask {}.", people.join(" or "));
    }
    let command = match (code, problem.members.get("machine")) {
        ("scope-busy", Some(Value::String(machine))) => Some(format!("bronzectl why {machine}")),
        _ => words.and_then(|words| words.command).map(str::to_owned),
    };
    Advice { why, next, command }
}

/// `wanted release` for `desiredRelease`.
fn label(member: &str) -> String {
    let spaced = member.chars().flat_map(|letter| {
        let gap = letter.is_uppercase().then_some(' ');
        gap.into_iter().chain(letter.to_lowercase())
    });
    plain(&spaced.collect::<String>())
}

/// A member of any shape as running text.
pub(super) fn told(value: &Value) -> String {
    if let Some(failed) = value["why"].as_str().and_then(PreflightCause::parse) {
        return cause(failed).to_owned();
    }
    match value {
        Value::Null => String::new(),
        Value::Bool(yes) => if *yes { "yes" } else { "no" }.to_owned(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => text.clone(),
        Value::Array(items) => items.iter().map(told).collect::<Vec<_>>().join("; "),
        Value::Object(members) => {
            let each = members.iter().map(|(name, value)| {
                format!("{} {}", label(name), told(value))
                    .trim_end()
                    .to_owned()
            });
            each.collect::<Vec<_>>().join(", ")
        }
    }
}

/// A test of the server holds this list to the codes that it answers.
pub const PROBLEMS: &[ProblemWords] = &[
    ProblemWords {
        code: "invalid-request",
        why: "The server does not understand the request.",
        next: "Correct what is named. If that is right, the server may be older than this client.",
        command: Some("bronzectl server"),
    },
    ProblemWords {
        code: "cursor-invalid",
        why: "The list cannot go on from there: it has changed, or was restored.",
        next: "Read the list again from its start.",
        command: None,
    },
    ProblemWords {
        code: "unauthenticated",
        why: "You are not signed in, or your sign-in has ended.",
        next: "Sign in again.",
        command: Some("bronzectl login"),
    },
    ProblemWords {
        code: "forbidden",
        why: "None of your roles allows this.",
        next: "Ask somebody who has the role.",
        command: Some("bronzectl whoami"),
    },
    ProblemWords {
        code: "identity-revoked",
        why: "Your identity was revoked.",
        next: "Ask who runs Bronzeward for a new identity.",
        command: None,
    },
    ProblemWords {
        code: "not-found",
        why: "There is no such thing on this server.",
        next: "Check the name or the link.",
        command: None,
    },
    ProblemWords {
        code: "stale-input",
        why: "Somebody published a change of the same sources meanwhile.",
        next: "Make the change again in a new draft, from what is there now.",
        command: None,
    },
    ProblemWords {
        code: "conflict",
        why: "This does not fit how things stand now.",
        next: "Look at how things stand, then decide again.",
        command: Some("bronzectl status"),
    },
    ProblemWords {
        code: "machine-identity-mismatch",
        why: "Another machine answers at the recorded address.",
        next: "Correct the address, or record the machine again.",
        command: Some("bronzectl machine list"),
    },
    ProblemWords {
        code: "ingestion-abandoned",
        why: "The import was abandoned, or its time ran out.",
        next: "Start the import again.",
        command: Some("bronzectl import list"),
    },
    ProblemWords {
        code: "recovery-mode-entered",
        why: "Recovery began before this had finished.",
        next: "Do it again after the recovery.",
        command: Some("bronzectl recovery status"),
    },
    ProblemWords {
        code: "scope-busy",
        why: "Another change still holds the machine.",
        next: "Wait for its end, or have a recovery-admin settle it.",
        command: Some("bronzectl status"),
    },
    ProblemWords {
        code: "recovery-mode-active",
        why: "Bronzeward is in recovery after a restore.",
        next: "A recovery-admin has to finish the recovery, then restart the servers normally.",
        command: Some("bronzectl recovery status"),
    },
    ProblemWords {
        code: "precondition-failed",
        why: "Somebody changed it after you had read it.",
        next: "Read it again, then repeat your change.",
        command: None,
    },
    ProblemWords {
        code: "epoch-mismatch",
        why: "Bronzeward was restored from a backup since you last looked.",
        next: "Look at how things stand now before you go on.",
        command: Some("bronzectl context accept-restore"),
    },
    ProblemWords {
        code: "content-too-large",
        why: "What was sent is larger than the server takes.",
        next: "Send less: leave out what no normaliser reads, or post it in parts.",
        command: None,
    },
    ProblemWords {
        code: "unsupported-media-type",
        why: "What was sent is not plain JSON.",
        next: "Send it as application/json, without compression.",
        command: None,
    },
    ProblemWords {
        code: "validation-failed",
        why: "A rule refuses what was sent.",
        next: "Correct what is named, then try again.",
        command: None,
    },
    ProblemWords {
        code: "idempotency-key-reused",
        why: "The key was used for another request.",
        next: "Use a new key for a new request.",
        command: None,
    },
    ProblemWords {
        code: "precondition-required",
        why: "The request does not say which revision it changes.",
        next: "Read it first, and send its ETag as If-Match.",
        command: None,
    },
    ProblemWords {
        code: "idempotency-key-required",
        why: "The request has no key by which a repetition is recognised.",
        next: "Send it with an Idempotency-Key.",
        command: None,
    },
    ProblemWords {
        code: "too-many-requests",
        why: "The server takes no further input at the moment.",
        next: "Send the same input again later.",
        command: Some("bronzectl collection list"),
    },
    ProblemWords {
        code: "internal-error",
        why: "The server failed unexpectedly.",
        next: "Give the request's identifier to who runs Bronzeward: it leads to the log.",
        command: None,
    },
    ProblemWords {
        code: "not-implemented",
        why: "This server does not do this yet.",
        next: "Have the server upgraded.",
        command: Some("bronzectl server"),
    },
    ProblemWords {
        code: "dependency-unavailable",
        why: "Something that the server needs does not answer.",
        next: "Try again. If it lasts, `bronzeward doctor` on the server says what is wrong.",
        command: Some("bronzectl server"),
    },
    ProblemWords {
        code: "talos-access-unavailable",
        why: "The machine cannot be reached through Talos.",
        next: "Check the machine's address, and that OpenBao holds the cluster's talosconfig.",
        command: None,
    },
    ProblemWords {
        code: "transient-conflict",
        why: "Too many others worked on the same thing at once. Nothing was changed.",
        next: "Try again.",
        command: None,
    },
    ProblemWords {
        code: "epoch-superseded",
        why: "This server was started before a restore, and decides nothing any more.",
        next: "Have the server restarted.",
        command: None,
    },
    ProblemWords {
        code: "schema-mismatch",
        why: "The database belongs to another version of Bronzeward.",
        next: "Have the upgrade finished: stop every server, run `bronzeward migrate`, start them.",
        command: None,
    },
];
