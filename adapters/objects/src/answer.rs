//! What an answer of a store means. Its text is looked at here and passed on nowhere.

use reqwest::StatusCode;

/// Why a request was not carried out, or is not known to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// No such key or version.
    Absent,
    ConditionFailed,
    Expired,
    /// It may have happened, or another try may help.
    Away(&'static str),
    Unfit(&'static str),
    /// The rule that the file with the credentials breaks.
    Credentials(&'static str),
}

pub(crate) const SILENT: Failure = Failure::Away("did not answer in time");
pub(crate) const GARBLED: Failure = Failure::Away("gave an answer that cannot be read");

/// Of an answer that is no success. A copy can fail after its status 200 was sent.
pub(crate) fn classify(status: StatusCode, body: &[u8]) -> Failure {
    let body = String::from_utf8_lossy(body);
    let element = |name: &str| {
        let after = body.split_once(&format!("<{name}>"));
        after.and_then(|(_, rest)| rest.split('<').next())
    };
    let (code, message) = (element("Code"), element("Message").unwrap_or_default());
    match (status.as_u16(), code.unwrap_or_default()) {
        // A status 404 alone may be a proxy's, and says nothing about an object.
        (404, "NoSuchKey" | "NoSuchVersion") => Failure::Absent,
        (412, _) => Failure::ConditionFailed,
        (_, "NoSuchBucket") => Failure::Unfit("does not exist"),
        (_, "InvalidAccessKeyId" | "SignatureDoesNotMatch" | "InvalidToken" | "ExpiredToken") => {
            Failure::Unfit("does not accept the credentials")
        }
        (_, "AuthorizationQueryParametersError" | "PermanentRedirect") => {
            Failure::Unfit("wants another endpoint or signingRegion")
        }
        (_, "RequestTimeTooSkewed") => Failure::Unfit("has another time than this machine"),
        // Stores have no code of its own for this.
        (403, _) if message.contains("expired") => Failure::Expired,
        (401 | 403, _) => Failure::Unfit("does not allow this to these credentials"),
        (_, "EntityTooLarge") | (413, _) => Failure::Unfit("takes no object of this size"),
        (501, _) => Failure::Unfit("does not know this request"),
        (_, "RequestTimeout") | (408 | 409 | 429, _) => Failure::Away("is busy"),
        (300..=399, _) => Failure::Unfit("answers with a redirect, which is not followed"),
        (404, _) => Failure::Unfit("is not served at this endpoint"),
        (400..=499, _) => Failure::Unfit("refuses the request"),
        _ => Failure::Away("failed to carry out the request"),
    }
}

impl From<reqwest::Error> for Failure {
    /// The error's own text has the signed address.
    fn from(error: reqwest::Error) -> Self {
        Failure::Away(if error.is_connect() {
            "cannot be reached, or its certificate is not trusted"
        } else {
            "broke the connection off"
        })
    }
}
