//! HTTP to the identity provider: over https, or over plain http to this host and to those
//! that the configuration lists.
//!
//! Every address is checked, the one of a redirect like the first, so redirects are
//! followed here and not by the client library. No error holds an address or the provider's
//! text.

use std::collections::BTreeSet;
use std::error::Error;
use std::io;
use std::net::IpAddr;
use std::time::Duration;

use bronzeward_words::rules::{Rule, Rules};
use reqwest::header::LOCATION;
use reqwest::redirect::Policy;
use reqwest::{Certificate, Client, Response};
use rustls::RootCertStore;
use serde_json::Value;
use url::{Host, Url};

use crate::{Outage, Settings, SettingsError};

/// Longest wait for one answer; authentication of a request waits for it.
const DEADLINE: Duration = Duration::from_secs(5);
const CONNECT_DEADLINE: Duration = Duration::from_secs(3);
/// A key set or discovery document is a few kilobytes.
const MAX_BYTES: usize = 1024 * 1024;
const MAX_REDIRECTS: usize = 5;

pub(crate) struct Fetcher<R> {
    /// May go through a proxy of the environment: it only tunnels the TLS.
    tls: Client,
    /// Goes to its host alone: a proxy would stand on the protected path.
    plain: Client,
    hosts: BTreeSet<String>,
    rules: R,
}

impl<R: Rules> Fetcher<R> {
    pub(crate) fn new(settings: &Settings, rules: R) -> Result<Self, SettingsError> {
        // reqwest is compiled without a TLS provider of its own; another caller of this
        // process may have installed this one before.
        let _installed_before = rustls::crypto::ring::default_provider().install_default();
        let builder = || {
            Client::builder()
                .redirect(Policy::none())
                .connect_timeout(CONNECT_DEADLINE)
                .timeout(DEADLINE)
                .user_agent("bronzeward")
        };
        let mut plain = if rules.enforced(Rule::PlainHttpDirect) {
            builder().no_proxy()
        } else {
            builder()
        };
        let mut tls = builder().https_only(true);
        for authority in authorities(settings)? {
            // A discovery document over plain http may name addresses with TLS.
            plain = plain.add_root_certificate(authority.clone());
            tls = tls.add_root_certificate(authority);
        }
        Ok(Self {
            tls: tls.build().map_err(|_| SettingsError::Client)?,
            plain: plain.build().map_err(|_| SettingsError::Client)?,
            hosts: settings.plain_http_hosts.clone(),
            rules,
        })
    }

    /// An address that may be reached, or a refusal.
    pub(crate) fn admit(&self, address: &str) -> Result<Url, Outage> {
        let url = Url::parse(address).map_err(|_| Outage::HostRefused)?;
        self.admit_url(&url).map(|()| url)
    }

    fn admit_url(&self, url: &Url) -> Result<(), Outage> {
        let named = !url.username().is_empty() || url.password().is_some();
        let (Some(host), false) = (url.host(), named) else {
            return Err(Outage::HostRefused);
        };
        let admitted = match url.scheme() {
            "https" => true,
            "http" => {
                let listed = own_host(&host) || self.hosts.contains(&host.to_string());
                self.rules.holds(Rule::PlainHttpHost, listed)
            }
            _ => false,
        };
        if admitted {
            Ok(())
        } else {
            Err(Outage::HostRefused)
        }
    }

    pub(crate) fn client(&self, address: &str) -> &Client {
        match Url::parse(address).is_ok_and(|url| url.scheme() == "http") {
            true => &self.plain,
            false => &self.tls,
        }
    }

    /// The JSON at an address, redirects followed within the rule.
    pub(crate) async fn json(&self, address: &str) -> Result<Value, Outage> {
        let mut url = self.admit(address)?;
        for _ in 0..=MAX_REDIRECTS {
            let client = self.client(url.as_str());
            let answer = client.get(url.clone()).send().await.map_err(outage)?;
            let status = answer.status();
            if status.is_success() {
                return read(answer).await;
            }
            let target = answer
                .headers()
                .get(LOCATION)
                .and_then(|to| to.to_str().ok());
            match target {
                Some(target) if status.is_redirection() => {
                    let next = url.join(target).map_err(|_| Outage::NotUnderstood)?;
                    self.admit_url(&next)?;
                    url = next;
                }
                _ => return Err(Outage::Status),
            }
        }
        Err(Outage::TooManyRedirects)
    }
}

/// The server's own host: what never leaves the machine.
fn own_host(host: &Host<&str>) -> bool {
    match host {
        Host::Domain(name) => *name == "localhost",
        Host::Ipv4(address) => IpAddr::V4(*address).is_loopback(),
        Host::Ipv6(address) => IpAddr::V6(*address).is_loopback(),
    }
}

async fn read(mut answer: Response) -> Result<Value, Outage> {
    let mut body = Vec::new();
    while let Some(chunk) = answer.chunk().await.map_err(outage)? {
        if body.len() + chunk.len() > MAX_BYTES {
            return Err(Outage::NotUnderstood);
        }
        body.extend_from_slice(&chunk);
    }
    serde_json::from_slice(&body).map_err(|_| Outage::NotUnderstood)
}

/// Those that are trusted beside the public ones.
fn authorities(settings: &Settings) -> Result<Vec<Certificate>, SettingsError> {
    let mut authorities = Vec::new();
    if let Some(pem) = &settings.authorities {
        let own = Certificate::from_pem_bundle(pem).map_err(|_| SettingsError::Authorities)?;
        if own.is_empty() {
            return Err(SettingsError::Authorities);
        }
        authorities.extend(own);
    }
    if settings.system_authorities {
        let found = rustls_native_certs::load_native_certs().certs;
        // One that cannot be read is no reason to do without the others.
        let usable = |der: &rustls::pki_types::CertificateDer<'static>| {
            RootCertStore::empty().add(der.clone()).is_ok()
        };
        let system = found.iter().filter(|der| usable(der));
        let system: Vec<_> = system
            .filter_map(|der| Certificate::from_der(der).ok())
            .collect();
        if system.is_empty() {
            return Err(SettingsError::SystemAuthorities);
        }
        authorities.extend(system);
    }
    Ok(authorities)
}

fn outage(error: reqwest::Error) -> Outage {
    if error.is_timeout() {
        Outage::TimedOut
    } else if certificate_refused(&error) {
        Outage::CertificateUntrusted
    } else {
        Outage::Unreachable
    }
}

/// Whether the provider's certificate is what ended the connection. An I/O error shows what it
/// was made of by a method of its own.
fn certificate_refused(error: &(dyn Error + 'static)) -> bool {
    if let Some(rustls::Error::InvalidCertificate(_)) = error.downcast_ref() {
        return true;
    }
    let wrapped = error.downcast_ref().and_then(io::Error::get_ref);
    match wrapped {
        Some(inner) => certificate_refused(inner),
        None => error.source().is_some_and(certificate_refused),
    }
}
