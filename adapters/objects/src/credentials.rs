//! The file with a bucket's access key, in the form that the tools of object stores write.

use std::path::Path;

use bronzeward_files::{Modes, Refusal};
use rusty_s3::Credentials;

const FORM: &str = "has one line aws_access_key_id = … and one line aws_secret_access_key = …";

/// One begins at the start of a line or after a blank: a key may hold either sign.
fn without_comment(line: &str) -> &str {
    let mut signs = line.match_indices(['#', ';']);
    let first = signs.find(|(at, _)| *at == 0 || line[..*at].ends_with([' ', '\t']));
    first.map_or(line, |(at, _)| &line[..at])
}

/// A refusal is the rule that the file breaks.
pub(crate) fn read(file: &Path, modes: Modes) -> Result<Credentials, &'static str> {
    let bytes = bronzeward_files::read(file, modes).map_err(|refusal| match refusal {
        Refusal::Unreadable => "can be read by the user that this program runs as",
        Refusal::Owner => "belongs to root or to the user that this program runs as",
        other => other.rule(),
    })?;
    let text = str::from_utf8(&bytes).map_err(|_| FORM)?;
    let values = |wanted: &str| -> Vec<&str> {
        let lines = text.trim_start_matches('\u{feff}').lines();
        lines
            .filter_map(|line| without_comment(line).split_once('='))
            .filter(|(name, _)| name.trim().eq_ignore_ascii_case(wanted))
            .map(|(_, value)| value.trim().trim_matches(['"', '\'']))
            .filter(|value| !value.is_empty())
            .collect()
    };
    let (key, secret) = (values("aws_access_key_id"), values("aws_secret_access_key"));
    match (&key[..], &secret[..], &values("aws_session_token")[..]) {
        ([key], [secret], []) => Ok(Credentials::new(*key, *secret)),
        ([key], [secret], [token]) => Ok(Credentials::new_with_token(*key, *secret, *token)),
        _ => Err(FORM),
    }
}
