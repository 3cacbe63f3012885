//! Signing in by the device flow, and out again.

use std::cell::Cell;
use std::time::Duration;

use bronzeward_client::api::routes;
use clap::Args;
use oauth2::basic::BasicClient;
use oauth2::{
    ClientId, DeviceAuthorizationUrl, DeviceCodeErrorResponseType as Refusal, PkceCodeChallenge,
    RequestTokenError, Scope, StandardDeviceAuthorizationResponse, TokenUrl,
};
use serde::Deserialize;

use crate::failure::{Done, Failure, What};
use crate::home::Config;
use crate::reach::reach;
use crate::session::tokens::{Issuer, provider_is_silent, signed_out};
use crate::session::{Options, Session};
use crate::value::{self, joined};

reach! {
    "login": ReadIdentity;
    "logout": ;
    "whoami": ReadIdentity;
}

#[derive(Args)]
pub struct Login {
    /// The server's address; by default that of the context
    url: Option<String>,
}

#[derive(Deserialize)]
struct Discovery {
    issuer: String,
    token_endpoint: TokenUrl,
    device_authorization_endpoint: Option<DeviceAuthorizationUrl>,
    revocation_endpoint: Option<String>,
}

impl Login {
    /// Takes options and no session, since `--context` may name one that it makes.
    pub fn run(self, mut options: Options) -> Done {
        let mut config = Config::read()?;
        options.server = self.url.or(options.server).map(|url| {
            if url.contains("://") {
                url
            } else {
                format!("https://{url}")
            }
        });
        let host = options
            .server
            .as_deref()
            .and_then(|url| url.split('/').nth(2))
            .map(str::to_owned);
        // No host is named so, and asking the resolver for a token would give it away.
        let is_token =
            |host: &str| host.starts_with("bwt_") || host.split('.').any(|label| label.len() > 63);
        if host.as_deref().is_some_and(is_token) {
            return Err(Failure::usage(
                "That is no server's address. A token goes into a file, for --token-file.",
            ));
        }
        let name = options
            .context
            .clone()
            .or(host)
            .or(config.current.clone())
            .unwrap_or_default();
        let mut context = config.contexts.get(&name).cloned().unwrap_or_default();
        context.token_file = None;
        let s = Session::of(options, name, context)?;
        if s.options.token_file.is_none() {
            if std::env::var_os("BRONZECTL_TOKEN").is_some_and(|token| !token.is_empty()) {
                return Err(Failure::new(
                    "BRONZECTL_TOKEN is set, and would be used in place of your sign-in.",
                )
                .next("unset BRONZECTL_TOKEN"));
            }
            device_flow(&s).what("you are not signed in")?;
        }
        match s.read(routes::ReadIdentity) {
            Ok(me) if me.roles.is_empty() => s
                .out
                .warn("You are signed in, but none of your groups has a role in Bronzeward."),
            Ok(me) => {
                let who = joined(me.service.as_ref().or(me.subject.as_ref()));
                s.out.done(
                    &me.raw,
                    format!(
                        "Signed in to {} as {who}: {}",
                        s.context.server,
                        joined(&me.roles)
                    ),
                );
                s.out.next("bronzectl status");
            }
            Err(failure) if failure.is("recovery-mode-active") => s
                .out
                .say("Signed in. The server waits for `bronzectl recovery enter`."),
            Err(failure) => return Err(failure.what("you are not signed in")),
        }
        config.current = Some(s.name.clone());
        super::context::store(&s, config)
    }
}

fn device_flow(s: &Session) -> Done {
    let unoffered = || {
        signed_out("This server names no client for signing in from the command line.")
            .next("Have auth.signIn.cliClientId set on the server, or use --token-file.")
    };
    let about = s.sign_in().map_err(|failure| {
        if failure.problem.is_some() {
            unoffered()
        } else {
            failure
        }
    })?;
    let (issuer, id) = about
        .authorization_servers
        .first()
        .zip(about.cli_client_id)
        .ok_or_else(unoffered)?;
    let http = s.http(issuer)?;
    let address = format!(
        "{}/.well-known/openid-configuration",
        issuer.trim_end_matches('/')
    );
    let found = s
        .runtime
        .block_on(async { http.get(address).send().await?.json::<Discovery>().await });
    let found = found
        .ok()
        .filter(|found| found.issuer == *issuer)
        .ok_or_else(provider_is_silent)?;
    let disallowed = || {
        signed_out("The identity provider does not allow bronzectl the device flow.").next(format!(
            "Have the device authorization grant switched on for its public client {id}."
        ))
    };
    let device = found.device_authorization_endpoint.ok_or_else(disallowed)?;
    s.checked(&device).and(s.checked(&found.token_endpoint))?;
    let client = BasicClient::new(ClientId::new(id.clone()))
        .set_device_authorization_url(device)
        .set_token_uri(found.token_endpoint.clone());

    let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
    let mut request = client
        .exchange_device_code()
        .add_scopes(about.scopes_supported.into_iter().map(Scope::new))
        .add_extra_param("code_challenge", challenge.as_str())
        .add_extra_param("code_challenge_method", "S256");
    for (name, value) in about.parameters {
        request = request.add_extra_param(name, value);
    }
    let code: StandardDeviceAuthorizationResponse = s
        .runtime
        .block_on(request.request_async(&http))
        .map_err(|error| match error {
            RequestTokenError::ServerResponse(_) => disallowed(),
            _ => provider_is_silent(),
        })?;
    let page = code
        .verification_uri_complete()
        .map_or(code.verification_uri().as_str(), |whole| whole.secret());
    s.out.note(format!("Open this page in a browser, on any device:\n\n  {page}\n\nYour code is {}\nWaiting for you…", code.user_code().secret()));

    let request = client
        .exchange_device_access_token(&code)
        .add_extra_param("code_verifier", verifier.secret());
    let patience: Duration = code.expires_in().min(s.options.timeout);
    let interval = Cell::new(code.interval());
    let pause = |length: Duration| {
        if interval.replace(length) < length {
            s.out.note(format!(
                "The identity provider is busy. Asking every {} s.",
                length.as_secs()
            ));
        }
        tokio::time::sleep(length)
    };
    let answer = s
        .runtime
        .block_on(request.request_async(&http, pause, Some(patience)));
    let answer = answer.map_err(|error| match error {
        RequestTokenError::ServerResponse(said) => signed_out(match said.error() {
            Refusal::AccessDenied => "The sign-in was refused.",
            Refusal::ExpiredToken => "The code has expired.",
            _ => "The identity provider does not take the code any more.",
        })
        .next("Run the same command again for a new code."),
        _ => provider_is_silent(),
    })?;
    let issuer = Issuer {
        client: ClientId::new(id),
        token_url: found.token_endpoint,
        revocation_url: found.revocation_endpoint,
    };
    s.keep(issuer, &answer, None).map(drop)
}

pub fn logout(s: &Session) -> Done {
    let path = s.state.tokens();
    if !path.exists() {
        s.out.say("No sign-in is stored.");
        return Ok(());
    }
    let tokens = s.tokens();
    std::fs::remove_file(&path).map_err(|error| Failure::file(&path, &error))?;
    if let Ok(tokens) = tokens
        && let (Some(address), Some(refresh)) = (&tokens.issuer.revocation_url, &tokens.refresh)
    {
        let form = [
            ("client_id", tokens.issuer.client.as_str()),
            ("token", refresh.secret()),
        ];
        let request = s.http(address)?.post(address).form(&form);
        if s.runtime
            .block_on(async { request.send().await?.error_for_status() })
            .is_err()
        {
            s.out
                .warn("The identity provider did not take the token back. It is deleted here.");
        }
    }
    s.out.say("Signed out.");
    Ok(())
}

pub fn whoami(s: &Session) -> Done {
    let me = s.read(routes::ReadIdentity)?;
    s.out.record(
        &me.raw,
        &[
            ("Person", joined(&me.subject)),
            ("Automation", joined(&me.service)),
            ("Identifier", joined(me.principal)),
            (
                "Roles",
                if me.roles.is_empty() {
                    "none".into()
                } else {
                    joined(&me.roles)
                },
            ),
            ("Server", s.context.server.clone()),
            ("Token ends", value::relative(&me.expires_at)),
        ],
    );
    Ok(())
}
