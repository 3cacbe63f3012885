//! The identity provider: its keys, the ways of signing in, and a person's token.

use std::path::Path;

use bronzeward_oidc::{Outage, Provider, Refusal};
use bronzeward_words::Role;
use bronzeward_words::rules::Rules;

use super::{Report, now};
use crate::config::Config;
use crate::identity::{access, identity_provider};
use crate::run::ServeError;

pub(super) async fn look<R: Rules>(
    config: &Config,
    rules: R,
    token_file: Option<&Path>,
    report: &mut Report,
) -> Result<(), ServeError> {
    let provider = identity_provider(config, rules)?;
    if let Err(outage) = provider.reach().await {
        let (found, next) = explained(outage);
        report.fail("identity provider", found, next);
        return Ok(());
    }
    report.ok("identity provider", "is the issuer, and gives its keys");
    let (pages, commands) = (
        config.web.is_some(),
        config.auth.sign_in.cli_client_id.is_some(),
    );
    let flows = [
        pages.then_some(("sign-in of the pages", "authorization_endpoint", "code")),
        commands.then_some((
            "sign-in of bronzectl",
            "device_authorization_endpoint",
            "device",
        )),
    ];
    for (check, member, flow) in flows.into_iter().flatten() {
        match provider.offers(member).await {
            Ok(true) => report.ok(check, format!("the provider offers the {flow} flow")),
            Ok(false) | Err(_) => report.fail(
                check,
                format!("the provider offers no {flow} flow"),
                "Switch it on at the provider, at an address with https.",
            ),
        }
    }
    match token_file {
        Some(file) => token(config, &provider, file, report).await,
        None => Ok(()),
    }
}

async fn token<R: Rules>(
    config: &Config,
    provider: &Provider<R>,
    file: &Path,
    report: &mut Report,
) -> Result<(), ServeError> {
    let check = "access token";
    let Ok(token) = std::fs::File::open(file).and_then(crate::check_token::read) else {
        report.fail(check, "its file cannot be read", "Correct --token-file.");
        return Ok(());
    };
    let examined = provider.examine(token.trim(), now()).await;
    let held = access(config)?.roles_of(&examined.groups);
    let roles = Role::ALL.into_iter().filter(|role| held.contains(role));
    let roles: Vec<_> = roles.map(Role::as_str).collect();
    let next = "Compare the block auth with what `bronzeward check-token` shows of the token.";
    match examined.refusal() {
        Some(Refusal::Token(defect)) => report.fail(check, defect.explain(), next),
        Some(Refusal::Unavailable(outage)) => {
            let (found, next) = explained(outage);
            report.fail("identity provider", found, next);
        }
        None if roles.is_empty() => report.warn(check, "is valid, and gives no role", next),
        None => report.ok(check, format!("is valid, and gives {}", roles.join(", "))),
    }
    Ok(())
}

const fn explained(outage: Outage) -> (&'static str, &'static str) {
    let address = "Check auth.oidc.issuer and auth.oidc.discoveryURL.";
    match outage {
        Outage::Unreachable | Outage::TimedOut => (
            "does not answer",
            "Check auth.oidc.issuer, the firewall and HTTPS_PROXY.",
        ),
        Outage::CertificateUntrusted => (
            "has a certificate that is not trusted",
            "Put its authority into auth.oidc.caFile, and check the certificate's name and end.",
        ),
        Outage::Status => ("refuses its discovery document or its keys", address),
        Outage::TooManyRedirects => ("redirects without end", address),
        Outage::NotUnderstood => (
            "gives no discovery document or no usable keys",
            "Check auth.oidc.issuer, and give the provider an asymmetric signing key.",
        ),
        Outage::HostRefused => (
            "names an address with plain HTTP",
            "Give the provider its https address, or list the host in auth.oidc.plainHTTPHosts.",
        ),
        Outage::OtherIssuer => (
            "calls itself another issuer",
            "Copy `issuer` of its discovery document to auth.oidc.issuer, to the last slash.",
        ),
    }
}
