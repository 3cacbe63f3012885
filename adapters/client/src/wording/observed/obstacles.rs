//! Why a decision waits, why a command on it was refused, and why a view cannot be shown.

use bronzeward_api::bodies::problem::Problem;
use bronzeward_words::observed::{Conflict, Hold, InputLimit, RunCheck, Unavailable};

use crate::wording::{Advice, ProblemWords, capital};

/// The words for a refusal that names its reasons in the words of this feature.
pub fn refusal(problem: &Problem, words: &ProblemWords) -> Option<Advice> {
    let word = |member: &str| problem.members.get(member)?.as_str();
    let each = |say: fn(&str) -> Option<&'static str>| {
        let all = problem.members.get("conflicts")?.as_array()?.iter();
        let all: Option<Vec<_>> = all.map(|one| say(one.as_str()?)).collect();
        let all = all.filter(|all| !all.is_empty())?;
        Some(format!("{}.", capital(&all.join("; "))))
    };
    match words.code {
        "dependency-unavailable" => Unavailable::parse(word("reason")?).map(unavailable),
        "too-many-requests" => {
            let why = capital(limit(InputLimit::parse(word("limit")?)?));
            Some(advice(&format!("{why}."), words.next, None))
        }
        "conflict" => {
            let why = each(|word| Conflict::parse(word).map(conflict))
                .or_else(|| each(|word| RunCheck::parse(word).map(check)))?;
            Some(advice(&why, words.next, Some("decision list")))
        }
        _ => None,
    }
}

fn advice(why: &str, next: &str, command: Option<&str>) -> Advice {
    Advice {
        why: why.to_owned(),
        next: next.to_owned(),
        command: command.map(|words| format!("bronzectl {words}")),
    }
}

/// A few words for a list.
pub const fn hold(hold: Hold) -> &'static str {
    match hold {
        Hold::Paused => "paused",
        Hold::Ceiling => "above the server's ceiling",
        Hold::Evidence => "no fresh report",
        Hold::Competing => "competes with another action",
        Hold::Scope => "held by another change",
        Hold::Rollout => "waits for another machine",
        Hold::Frozen => "changes frozen",
        Hold::Recovery => "in recovery",
        Hold::Runner => "no runner",
        Hold::Reader => "no reader",
        Hold::Definition => "no longer defined",
    }
}

pub fn held(hold: Hold) -> Advice {
    let by_itself = "It goes on by itself when that has ended.";
    match hold {
        Hold::Paused => advice(
            "Somebody paused this action, or all of them.",
            "An approver can end the pause.",
            Some("decision resume"),
        ),
        Hold::Ceiling => advice(
            "The server's ceiling does not allow this run.",
            "Who runs Bronzeward can raise the ceiling in the server's configuration.",
            None,
        ),
        Hold::Evidence => advice(
            "No fresh, usable report shows the difference now.",
            "See to the collector. The decision goes on with its next input.",
            Some("collection list"),
        ),
        Hold::Competing => advice(
            "Another action would change the same thing without a person.",
            "An approver can reject one of the two decisions.",
            Some("decision list --status approved"),
        ),
        Hold::Scope => advice(
            "Another change is at work on the same thing.",
            by_itself,
            None,
        ),
        Hold::Rollout => advice(
            "A machine of the cluster is being changed, and they go one at a time.",
            by_itself,
            None,
        ),
        Hold::Frozen => advice(
            "Somebody froze changes to the machine.",
            "An approver can unfreeze it.",
            Some("machine list --state frozen"),
        ),
        Hold::Recovery => advice(
            "Bronzeward was restored from a backup.",
            "A recovery-admin can release the machine, or finish the recovery.",
            Some("recovery status"),
        ),
        Hold::Runner => advice(
            "The modules name nobody who runs actions.",
            "A publisher can name a service identity under `runners` in bronzeward.toml.",
            None,
        ),
        Hold::Reader => advice(
            "The modules name nobody but the runner who could see that a run has ended.",
            "A publisher can name another service identity under `readers` in bronzeward.toml.",
            None,
        ),
        Hold::Definition => advice(
            "Its action, or what it is about, is gone.",
            "Bring it back, or have `bronzeward decisions archive` set the decision aside.",
            None,
        ),
    }
}

/// What did not hold for an approval, a rejection or a pause.
pub const fn conflict(conflict: Conflict) -> &'static str {
    match conflict {
        Conflict::Revision => "it has changed since it was shown",
        Conflict::Configuration => "other modules were brought in",
        Conflict::Material => "its values or terms are others by now",
        Conflict::Finality => "the end of its run would be read in another way by now",
        Conflict::State => "it does not wait for that any more",
        Conflict::Evidence => "no fresh, usable report shows the difference",
        Conflict::Paused => "its action is paused",
        Conflict::Ceiling => "the server's ceiling allows no run",
        Conflict::Definition => "its action, or what it is about, is gone",
    }
}

/// Why a run was not taken or started.
pub const fn check(check: RunCheck) -> &'static str {
    match check {
        RunCheck::Terms => "modules or values are not the approved ones",
        RunCheck::Evidence => conflict(Conflict::Evidence),
        RunCheck::Approval => "it has no approval that counts",
        RunCheck::Controls => "a pause or the server's ceiling holds it",
        RunCheck::Scope => "another change holds the same thing, or its cluster",
        RunCheck::Gate => "the machine is frozen, or recovery holds it",
        RunCheck::Reader => "nobody but the runner is named to read its end",
    }
}

/// Why an input was not taken now.
pub const fn limit(limit: InputLimit) -> &'static str {
    match limit {
        InputLimit::Readers => "the server is reading too many inputs at once",
        InputLimit::Rate => "too many inputs came for this producer within a minute",
        InputLimit::Pending => "too many inputs wait to be normalised",
        InputLimit::Bodies => "the inputs that wait take all the room that there is for them",
    }
}

pub fn unavailable(reason: Unavailable) -> Advice {
    match reason {
        Unavailable::Evaluator => advice(
            "The modules were checked by another build of the evaluator, as before an upgrade.",
            "A publisher can bring them in again.",
            Some("modules put DIR"),
        ),
        Unavailable::Clock => advice(
            "The database's clock went back, so the age of reports is not known.",
            "Have the clock put right, or wait until it has caught up.",
            None,
        ),
        Unavailable::Storage => advice(
            "The database did not answer.",
            "Try again. If it lasts, `bronzeward doctor` on the server says what is wrong.",
            Some("server"),
        ),
        Unavailable::Recovery => advice(
            "The server was started for recovery, which has not begun.",
            "A recovery-admin has to say what was restored.",
            Some("recovery enter --help"),
        ),
    }
}
