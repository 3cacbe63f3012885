//! Tokens that say by their form what they are.
//!
//! The forms are those their issuers publish, so that secret scanners find them; the list follows
//! the rules of gitleaks (docs/decisions). A form that ordinary words can have is left out.

/// One form: its beginning, then at least `least` characters of `rest`.
struct Form {
    begins: &'static str,
    least: usize,
    rest: Rest,
}

#[derive(Clone, Copy)]
enum Rest {
    /// Letters and digits.
    Plain,
    /// Upper case letters and digits.
    Upper,
    /// Letters, digits, `-`, `_`, `=` and `.`.
    Wide,
}

const fn form(begins: &'static str, least: usize, rest: Rest) -> Form {
    Form {
        begins,
        least,
        rest,
    }
}

const FORMS: &[Form] = &[
    // GitHub
    form("ghp_", 30, Rest::Plain),
    form("gho_", 30, Rest::Plain),
    form("ghu_", 30, Rest::Plain),
    form("ghs_", 30, Rest::Plain),
    form("ghr_", 30, Rest::Plain),
    form("github_pat_", 40, Rest::Wide),
    // GitLab
    form("glpat-", 20, Rest::Wide),
    form("gldt-", 20, Rest::Wide),
    form("glrt-", 20, Rest::Wide),
    form("glrtr-", 20, Rest::Wide),
    form("glcbt-", 20, Rest::Wide),
    form("glptt-", 20, Rest::Wide),
    form("glft-", 20, Rest::Wide),
    form("glsoat-", 20, Rest::Wide),
    form("glagent-", 20, Rest::Wide),
    // Amazon: the identifier stands beside its key
    form("AKIA", 16, Rest::Upper),
    form("ASIA", 16, Rest::Upper),
    form("ABIA", 16, Rest::Upper),
    form("ACCA", 16, Rest::Upper),
    // Google
    form("AIza", 30, Rest::Wide),
    form("ya29.", 20, Rest::Wide),
    form("GOCSPX-", 20, Rest::Wide),
    // Slack
    form("xoxb-", 10, Rest::Wide),
    form("xoxp-", 10, Rest::Wide),
    form("xoxa-", 10, Rest::Wide),
    form("xoxr-", 10, Rest::Wide),
    form("xoxs-", 10, Rest::Wide),
    form("xoxe-", 10, Rest::Wide),
    form("xoxe.", 10, Rest::Wide),
    form("xapp-", 10, Rest::Wide),
    // Networks and clouds that nodes join
    form("tskey-", 10, Rest::Wide),
    form("dop_v1_", 30, Rest::Plain),
    form("doo_v1_", 30, Rest::Plain),
    form("dor_v1_", 30, Rest::Plain),
    form("hvs.", 20, Rest::Wide),
    form("hvb.", 20, Rest::Wide),
    form("hvr.", 20, Rest::Wide),
    // Registries and package hosts
    form("dckr_pat_", 20, Rest::Wide),
    form("dckr_oat_", 20, Rest::Wide),
    form("npm_", 30, Rest::Plain),
    form("pypi-AgE", 20, Rest::Wide),
    form("rubygems_", 30, Rest::Plain),
    // Monitoring, mail, payment, models
    form("glsa_", 20, Rest::Wide),
    form("glc_", 30, Rest::Wide),
    form("NRAK-", 20, Rest::Upper),
    form("SG.", 40, Rest::Wide),
    form("sk_live_", 16, Rest::Plain),
    form("rk_live_", 16, Rest::Plain),
    form("sk-ant-", 20, Rest::Wide),
    form("sk-proj-", 20, Rest::Wide),
    form("hf_", 30, Rest::Plain),
    // Keys of age, which sops decrypts with
    form("AGE-SECRET-KEY-1", 20, Rest::Upper),
];

impl Rest {
    fn has(self, byte: u8) -> bool {
        match self {
            Rest::Plain => byte.is_ascii_alphanumeric(),
            Rest::Upper => byte.is_ascii_uppercase() || byte.is_ascii_digit(),
            Rest::Wide => byte.is_ascii_alphanumeric() || b"-_=.".contains(&byte),
        }
    }
}

pub fn any_in(text: &str) -> bool {
    let bytes = text.as_bytes();
    let apart = |at: &usize| *at == 0 || !bytes[at - 1].is_ascii_alphanumeric();
    let mut starts = (0..bytes.len()).filter(|at| bytes[*at].is_ascii_alphabetic() && apart(at));
    starts.any(|at| FORMS.iter().any(|form| form.begins_at(&bytes[at..])))
        || words(text).any(|word| web_token(word) || join_token(word))
}

impl Form {
    fn begins_at(&self, text: &[u8]) -> bool {
        let rest = text.strip_prefix(self.begins.as_bytes());
        let least = rest.and_then(|rest| rest.get(..self.least));
        least.is_some_and(|least| least.iter().all(|byte| self.rest.has(*byte)))
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let inside = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
    text.split(move |letter| !inside(letter))
}

/// A JSON web token: three parts, the first two JSON objects in base64.
fn web_token(word: &str) -> bool {
    if !word.starts_with("eyJ") {
        return false;
    }
    let parts: Vec<&str> = word.split('.').collect();
    let [_, claims, signature] = parts.as_slice() else {
        return false;
    };
    claims.starts_with("eyJ") && signature.len() > 10
}

/// `abcdef.0123456789abcdef`: how a node joins a cluster of Talos or of kubeadm.
fn join_token(word: &str) -> bool {
    let plain = |text: &str| {
        text.bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
    };
    let mixed = |text: &str| text.bytes().any(|byte| byte.is_ascii_digit());
    word.split_once('.').is_some_and(|(id, secret)| {
        id.len() == 6 && secret.len() == 16 && plain(id) && plain(secret) && mixed(secret)
    })
}
