//! How a command fails: what did not happen, why, what to do next, and its exit code.

use std::path::Path;

use bronzeward_client::api::bodies::problem::Problem;
use bronzeward_client::wording::{self, Advice};
use bronzeward_client::{ClientError, Transport};

pub type Done<T = ()> = Result<T, Failure>;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Exit {
    #[default]
    Failed = 1,
    /// There are changes, or something waits.
    Changes = 2,
    NoAnswer = 3,
    NotSignedIn = 4,
    /// Waiting ended before its goal.
    NotReached = 5,
    Usage = 64,
}

#[derive(Debug, Default)]
pub struct Failure {
    pub exit: Exit,
    pub what: Option<String>,
    /// Empty where everything has been said already.
    pub why: String,
    pub next: Option<String>,
    pub problem: Option<Box<Problem>>,
}

impl Failure {
    pub fn new(why: impl Into<String>) -> Self {
        Self {
            why: why.into(),
            ..Self::default()
        }
    }

    pub fn usage(why: impl Into<String>) -> Self {
        Self::new(why).exit(Exit::Usage)
    }

    pub fn silent(exit: Exit) -> Self {
        Self::default().exit(exit)
    }

    pub fn file(path: &Path, error: &std::io::Error) -> Self {
        Self::new(format!("{}: {}", path.display(), cause(error)))
    }

    /// Says what did not happen, unless somebody closer to the cause has.
    pub fn what(mut self, what: impl Into<String>) -> Self {
        self.what.get_or_insert_with(|| what.into());
        self
    }

    pub fn next(mut self, next: impl Into<String>) -> Self {
        self.next = Some(next.into());
        self
    }

    pub fn exit(mut self, exit: Exit) -> Self {
        self.exit = exit;
        self
    }

    /// Whether the server refused with this code.
    pub fn is(&self, code: &str) -> bool {
        self.problem.as_ref().and_then(|problem| problem.code()) == Some(code)
    }

    /// A member of the server's refusal.
    pub fn member(&self, name: &str) -> Option<&str> {
        self.problem.as_ref()?.members.get(name)?.as_str()
    }

    /// The lines under the first one.
    pub fn details(&self) -> Vec<String> {
        let code = self.problem.as_ref().map(|problem| {
            let of = if problem.instance.starts_with("op_") {
                "operation"
            } else if problem.instance.starts_with("pvw_") {
                "preview"
            } else {
                "request"
            };
            format!(
                "{}, {of} {}",
                problem.code().unwrap_or("unknown"),
                problem.instance
            )
        });
        let parts = [
            ("why", Some(&self.why)),
            ("next", self.next.as_ref()),
            ("code", code.as_ref()),
        ];
        parts
            .into_iter()
            .filter_map(|(label, text)| Some(labelled(label, text?)))
            .collect()
    }
}

pub fn labelled(label: &str, text: &str) -> String {
    format!("  {label:<6}{}", text.replace('\n', "\n        "))
}

impl From<Advice> for Failure {
    fn from(advice: Advice) -> Self {
        Self::new(advice.why).next(match advice.command {
            Some(command) => format!("{}\n{command}", advice.next),
            None => advice.next,
        })
    }
}

impl From<Problem> for Failure {
    fn from(problem: Problem) -> Self {
        let mut advice = wording::problem(&problem);
        if let (Some("talos-access-unavailable"), Some(cluster)) = (
            problem.code(),
            problem.members.get("cluster").and_then(|id| id.as_str()),
        ) {
            advice.command = Some(format!("bronzectl cluster access {cluster}"));
        }
        let said = Self::from(advice);
        let exit = if problem.status == 401 {
            Exit::NotSignedIn
        } else {
            Exit::Failed
        };
        Self {
            exit,
            problem: Some(Box::new(problem)),
            ..said
        }
    }
}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        let silence = |why| {
            Self::new(why)
                .next("Check the server's address and that it runs.\nbronzectl context list")
                .exit(Exit::NoAnswer)
        };
        match error {
            ClientError::Problem { problem, .. } => Self::from(*problem),
            ClientError::Transport(Transport::Connect) => silence(
                "The server cannot be reached, or its certificate is not trusted (--ca-file).",
            ),
            ClientError::Transport(Transport::TimedOut) => {
                silence("The server did not answer in time.")
            }
            ClientError::Transport(Transport::Lost) => {
                silence("The connection broke before the answer came.")
            }
            ClientError::NotUnderstood { status: 502..=504 } => {
                silence("The server is not ready, or a proxy in front of it cannot reach it.")
            }
            ClientError::NotUnderstood { status } => Self::new(format!(
                "The answer (HTTP status {status}) is not one of Bronzeward's."
            ))
            .next("Check the server's address.\nbronzectl context list"),
            ClientError::BaseAddress => {
                Self::usage("The server's address does not begin with https://.")
            }
            ClientError::Header => {
                Self::new("The token has characters that no token has.").exit(Exit::NotSignedIn)
            }
        }
    }
}

pub trait What {
    /// Says what did not happen if this is a failure.
    fn what(self, what: impl Into<String>) -> Self;
}

impl<T> What for Done<T> {
    fn what(self, what: impl Into<String>) -> Self {
        self.map_err(|failure| failure.what(what))
    }
}

/// The refusals of many requests, of which one does not stop the others.
#[derive(Default)]
pub struct Refusals(Vec<Failure>);

impl Refusals {
    /// Keeps a refusal for the end. What every further request would meet too ends the command.
    pub fn keep<T>(&mut self, done: Done<T>) -> Done<Option<T>> {
        let general = ["epoch-mismatch", "forbidden", "identity-revoked"];
        match done {
            Ok(value) => Ok(Some(value)),
            Err(failure)
                if failure.exit != Exit::Failed || general.iter().any(|code| failure.is(code)) =>
            {
                Err(failure)
            }
            Err(failure) => {
                match self
                    .0
                    .iter_mut()
                    .find(|first| (&first.why, &first.next) == (&failure.why, &failure.next))
                {
                    Some(Failure {
                        what: Some(what), ..
                    }) => what.extend(failure.what.map(|too| format!("\n       {too}"))),
                    _ => self.0.push(failure),
                }
                Ok(None)
            }
        }
    }

    pub fn end(self, out: &crate::out::Out) -> Done {
        self.0.iter().for_each(|failure| out.failure(failure));
        match self.0.is_empty() {
            true => Ok(()),
            false => Err(Failure::silent(Exit::Failed)),
        }
    }
}

/// Why a file was not read or written.
pub fn cause(error: &std::io::Error) -> String {
    match error.kind() {
        std::io::ErrorKind::InvalidData => "it must be saved as UTF-8".to_owned(),
        kind => kind.to_string(),
    }
}
