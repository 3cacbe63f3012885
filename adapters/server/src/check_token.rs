//! `bronzeward check-token`: why a server takes an access token or refuses it, and which roles it
//! gives.
//!
//! It needs the identity provider and no database, so its time is this machine's. The token comes
//! from standard input, and no line repeats it or names its subject.

use std::io::Read;
use std::time::{SystemTime, UNIX_EPOCH};

use bronzeward_core::time::DbTime;
use bronzeward_oidc::{Examined, Refusal};
use bronzeward_words::Role;
use bronzeward_words::rules::Rules;
use zeroize::Zeroizing;

use crate::config::Config;
use crate::identity::{access, identity_provider};
use crate::run::{ServeError, part};

/// Above the longest token that a server reads.
const LIMIT: u64 = 64 * 1024;

/// The lines for the operator's terminal, and why the token is refused, if it is.
pub async fn run<R: Rules>(
    config: &Config,
    rules: R,
) -> Result<(Vec<String>, Option<Refusal>), ServeError> {
    let provider = identity_provider(config, rules)?;
    let access = access(config)?;
    let token =
        read(std::io::stdin()).map_err(|_| part("standard input", "is the text of a token"))?;
    let passed = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    let now = DbTime::from_seconds(i64::try_from(passed.as_secs()).unwrap_or(i64::MAX));
    let examined = provider.examine(token.trim(), now).await;
    let held = access.roles_of(&examined.groups);
    let roles = Role::ALL.into_iter().filter(|role| held.contains(role));
    let roles = roles.map(Role::as_str).collect::<Vec<_>>();
    Ok((lines(&examined, &roles), examined.refusal()))
}

pub(crate) fn read(from: impl Read) -> std::io::Result<Zeroizing<String>> {
    let mut token = Zeroizing::new(String::new());
    from.take(LIMIT).read_to_string(&mut token)?;
    Ok(token)
}

fn lines(examined: &Examined, roles: &[&str]) -> Vec<String> {
    let checks = examined.steps.iter().map(|step| match step.refusal {
        None => format!("ok       {}", step.name),
        Some(Refusal::Token(defect)) => format!("refused  {}: {}", step.name, defect.explain()),
        Some(Refusal::Unavailable(outage)) => format!(
            "unknown  {}: the identity provider's keys could not be had ({outage})",
            step.name
        ),
    });
    let mut lines: Vec<String> = checks.collect();
    let mut list = |name: &str, texts: Vec<&str>| {
        let texts = match texts.is_empty() {
            true => "none".to_owned(),
            false => texts.join(", "),
        };
        // A name may hold anything; a line stays one line.
        let texts = texts.replace(char::is_control, "?");
        lines.push(format!("{name:<8} {texts}"));
    };
    list("issuer", examined.issuer.as_deref().into_iter().collect());
    let audiences = examined.audiences.iter().map(String::as_str);
    list("audience", audiences.collect());
    list(
        "groups",
        examined.groups.iter().map(String::as_str).collect(),
    );
    list("roles", roles.to_vec());
    if examined.groups_left_out {
        lines.push(
            "note     the provider left the groups out because there are too many: use app roles \
             (groupsClaim: roles)"
                .to_owned(),
        );
    }
    lines
}
