//! The identity provider and the roles of its groups, as a configuration names them.

use std::collections::BTreeSet;

use bronzeward_core::time::Span;
use bronzeward_engine::principal::authenticate::{Access, Denied};
use bronzeward_oidc::{Settings, SettingsError};
use bronzeward_words::Role;
use bronzeward_words::id::PrincipalId;
use bronzeward_words::rules::Rules;

use crate::config::Config;
use crate::run::{ServeError, part};

pub(crate) const REACHED: &str = "must be an https address, or http to a host of plainHTTPHosts";

pub(crate) fn identity_provider<R: Rules>(
    config: &Config,
    rules: R,
) -> Result<bronzeward_oidc::Provider<R>, ServeError> {
    let oidc = &config.auth.oidc;
    let authorities = oidc.ca_file.as_ref().map(std::fs::read).transpose();
    let settings = Settings {
        issuer: oidc.issuer.clone(),
        audiences: oidc.audience.0.iter().cloned().collect(),
        discovery_url: oidc.discovery_url.clone(),
        groups_claim: oidc.groups_claim.clone(),
        display_claim: oidc.display_claim.clone(),
        max_token_lifetime: Span::from(oidc.max_token_lifetime.0),
        refuse_id_tokens: oidc.refuse_id_tokens,
        authorities: authorities.map_err(|_| part("auth.oidc.caFile", "must be readable"))?,
        system_authorities: oidc.system_authorities,
        plain_http_hosts: oidc.plain_http_hosts.iter().cloned().collect(),
    };
    bronzeward_oidc::Provider::with_rules(settings, rules).map_err(|error| match error {
        SettingsError::Issuer => part("auth.oidc.issuer", REACHED),
        SettingsError::DiscoveryUrl => part("auth.oidc.discoveryURL", REACHED),
        SettingsError::Authorities => part("auth.oidc.caFile", "holds PEM certificates"),
        SettingsError::SystemAuthorities => part(
            "auth.oidc.systemAuthorities",
            "needs certificates in the system's store",
        ),
        SettingsError::Client => part("auth.oidc", "gives no client"),
    })
}

pub(crate) fn access(config: &Config) -> Result<Access, ServeError> {
    let groups = &config.auth.roles;
    let roles = [
        (Role::Viewer, &groups.viewer),
        (Role::Author, &groups.author),
        (Role::Publisher, &groups.publisher),
        (Role::Approver, &groups.approver),
        (Role::RecoveryAdmin, &groups.recovery_admin),
    ];
    let denied = config.auth.denied_subjects.iter().map(|entry| {
        Ok(match (&entry.iss, &entry.sub) {
            (Some(issuer), Some(subject)) => Denied::Human {
                issuer: issuer.clone(),
                subject: subject.clone(),
            },
            _ => Denied::Service {
                identity: match &entry.identity {
                    Some(text) => Some(PrincipalId::parse(text).map_err(|_| {
                        part("auth.deniedSubjects", "an identity is an idn identifier")
                    })?),
                    None => None,
                },
                name: entry.name.clone(),
            },
        })
    });
    Ok(Access {
        denied: denied.collect::<Result<_, ServeError>>()?,
        roles: roles
            .into_iter()
            .map(|(role, groups)| (role, groups.iter().cloned().collect::<BTreeSet<_>>()))
            .collect(),
    })
}
