//! An identity's token file, read at every use so that a replaced token is used at once.

use std::path::Path;

use bronzeward_files::{Modes, Refusal};
use reqwest::header::HeaderValue;

/// Why a token file is not used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BadToken {
    /// The file is not one for a secret.
    File(Refusal),
    /// Empty, or no header value once its ends are trimmed.
    Content,
}

impl BadToken {
    pub(crate) fn reason(self) -> &'static str {
        match self {
            BadToken::File(refusal) => refusal.code(),
            BadToken::Content => "no-token-in-it",
        }
    }
}

/// Reads the token as a header value that no debug output shows.
pub(crate) fn read(path: &Path, modes: Modes) -> Result<HeaderValue, BadToken> {
    let text = bronzeward_files::read(path, modes).map_err(BadToken::File)?;
    let token = text.trim_ascii();
    let visible = token.iter().all(u8::is_ascii_graphic);
    if token.is_empty() || !visible {
        return Err(BadToken::Content);
    }
    let mut header = HeaderValue::from_bytes(token).map_err(|_| BadToken::Content)?;
    header.set_sensitive(true);
    Ok(header)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::{self, Permissions};
    use std::os::unix::fs::PermissionsExt;

    #[test]
    fn a_token_file_is_a_secrets_file_with_a_token_in_it() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("token");
        let written = |text: &str, mode: u32| {
            fs::write(&path, text).unwrap();
            fs::set_permissions(&path, Permissions::from_mode(mode)).unwrap();
            read(&path, Modes::Closed)
        };
        let token = written(" s.planted\n", 0o640).unwrap();
        assert_eq!(token.as_bytes(), b"s.planted");
        assert!(!format!("{token:?}").contains("planted"));
        let open = BadToken::File(Refusal::OpenToAll);
        assert_eq!(written("s.planted", 0o644), Err(open));
        assert_eq!(open.reason(), "open-to-all");
        assert_eq!(read(&path, Modes::Any), Ok(token));
        for text in ["", " \n", "two words", "a\nb", "s.\u{e9}", "s.\0"] {
            assert_eq!(written(text, 0o600), Err(BadToken::Content), "{text:?}");
        }
    }
}
