//! Verification of a person's access token.
//!
//! Whether the subject is revoked or denied is the engine's to know. There is no session:
//! each request's token is verified with the database's time, and no error or log holds a
//! part of it.

mod claims;
mod examine;
mod fetch;
mod groups;
mod jwt;
mod keys;
mod log;
mod refusal;
mod settings;

#[cfg(test)]
mod tests;

use bronzeward_core::time::{DbTime, Span};
use bronzeward_wake::{Bounds, Cache};
use bronzeward_words::rules::{Enforced, Rule, Rules};

pub use claims::TokenClaims;
pub use examine::{Examined, Step};
pub use refusal::{Defect, Outage, Refusal};
pub use settings::{Settings, SettingsError};

use fetch::Fetcher;
use keys::KeySet;

/// Keys younger than this are used without a look at the provider.
const FRESH: Span = Span::seconds(5 * 60);
/// Keys older than this are used no more, even while the provider is away.
const USABLE: Span = Span::seconds(60 * 60);
/// Early refreshes that may follow each other at once: a token that names an unknown key
/// makes one.
const BURST: i64 = 4;
/// The time after which one more is allowed.
const REFILL: Span = Span::seconds(15);

/// The issuer and subject that a token names, whoever has made it. Nothing is checked but that a
/// database can take them.
pub fn named(token: &str) -> Option<(String, String)> {
    let parsed = jwt::Token::parse(token).ok()?;
    let claim = |name: &str| {
        let text = parsed.claims().get(name)?.as_str()?;
        (!text.contains('\0')).then(|| text.to_owned())
    };
    claim("iss").zip(claim("sub"))
}

/// The identity provider: verifies tokens against its keys, which are fetched at the
/// first token, kept, and fetched again as they age or when a token names a new one.
pub struct Provider<R: Rules = Enforced> {
    settings: Settings,
    fetcher: Fetcher<R>,
    kept: Cache<KeySet, Outage>,
    lines: log::Lines,
    rules: R,
}

impl Provider<Enforced> {
    /// Fails on an issuer that may not be reached. Nothing is fetched yet.
    pub fn new(settings: Settings) -> Result<Self, SettingsError> {
        Self::with_rules(settings, Enforced)
    }
}

impl<R: Rules> Provider<R> {
    /// As [`Provider::new`], under rules a test chose.
    pub fn with_rules(settings: Settings, rules: R) -> Result<Self, SettingsError> {
        let fetcher = Fetcher::new(&settings, rules)?;
        // With an address for its keys the issuer is a name that tokens are compared with.
        let (asked, refused) = match &settings.discovery_url {
            Some(address) => (address, SettingsError::DiscoveryUrl),
            None => (&settings.issuer, SettingsError::Issuer),
        };
        fetcher.admit(asked).map_err(|_| refused)?;
        Ok(Self {
            settings,
            fetcher,
            kept: Cache::new(Bounds {
                fresh: FRESH.as_micros(),
                usable: USABLE.as_micros(),
                burst: BURST,
                refill: REFILL.as_micros(),
            }),
            lines: log::Lines::default(),
            rules,
        })
    }

    /// The claims of a token that passes every check at `now`, the database's time.
    pub async fn verify(&self, token: &str, now: DbTime) -> Result<TokenClaims, Refusal> {
        let parsed = match jwt::Token::parse(token) {
            Ok(parsed) => parsed,
            Err(defect) => {
                self.lines.refused(defect, None, now);
                return Err(Refusal::Token(defect));
            }
        };
        let outcome = self.verified(&parsed, now).await;
        match &outcome {
            Ok(_) => {
                if groups::left_out(parsed.claims(), &self.settings.groups_claim) {
                    self.lines.groups_left_out(parsed.claims(), now);
                }
            }
            Err(Refusal::Token(defect)) => {
                self.lines.refused(*defect, Some(parsed.claims()), now);
            }
            Err(Refusal::Unavailable(outage)) => {
                tracing::warn!(outage = outage.as_str(), "identity provider not available");
            }
        }
        outcome
    }

    /// Whether the provider gives its keys now. The kept ones stay as they are.
    pub async fn reach(&self) -> Result<(), Outage> {
        keys::fetch(&self.fetcher, &self.settings).await.map(drop)
    }

    /// The address of the discovery document, and a client that trusts the provider's authorities
    /// and follows no redirect. Where that address has TLS, the client refuses any without.
    pub fn for_signing_in(&self) -> (String, reqwest::Client) {
        let address = keys::discovery_address(&self.settings);
        let client = self.fetcher.client(&address).clone();
        (address, client)
    }

    /// Whether the discovery document names an address under `member` that may be reached.
    pub async fn offers(&self, member: &str) -> Result<bool, Outage> {
        let address = keys::discovery_address(&self.settings);
        let discovery = self.fetcher.json(&address).await?;
        let named = discovery[member].as_str();
        Ok(named.is_some_and(|address| self.fetcher.admit(address).is_ok()))
    }

    async fn verified(&self, token: &jwt::Token<'_>, now: DbTime) -> Result<TokenClaims, Refusal> {
        let asymmetric = token.algorithm().is_some();
        if !self.rules.holds(Rule::JwtAlgorithm, asymmetric) {
            return Err(Refusal::Token(Defect::Algorithm));
        }
        let signed = self.signed(token, now).await?;
        if !self.rules.holds(Rule::JwtSignature, signed.is_ok()) {
            return Err(Refusal::Token(signed.err().unwrap_or(Defect::Signature)));
        }
        claims::check(&self.rules, &self.settings, token.claims(), now).map_err(Refusal::Token)
    }

    /// Whether a published key signed the token; an identifier that is not among the
    /// kept keys is looked for among the provider's, within a bound.
    async fn signed(
        &self,
        token: &jwt::Token<'_>,
        now: DbTime,
    ) -> Result<Result<(), Defect>, Refusal> {
        let fetch = || keys::fetch(&self.fetcher, &self.settings);
        let now = now.as_micros();
        let kept = self.kept.value(now, fetch).await;
        let kept = kept.map_err(Refusal::Unavailable)?;
        if kept.knows(token) {
            return Ok(verdict(&kept, token));
        }
        let newer = self.kept.newer_than(&kept, now, fetch).await;
        match newer.map_err(Refusal::Unavailable)? {
            Some(newer) => Ok(verdict(&newer, token)),
            None => Ok(Err(Defect::UnknownKey)),
        }
    }
}

fn verdict(keys: &KeySet, token: &jwt::Token<'_>) -> Result<(), Defect> {
    if !keys.knows(token) {
        return Err(Defect::UnknownKey);
    }
    if keys.verify(token) {
        Ok(())
    } else {
        Err(Defect::Signature)
    }
}
