//! What the runner asks of its server, and what it does when an answer is lost.

use std::net::IpAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use bronzeward_client::api::bodies::observed::{Due, Run};
use bronzeward_client::api::routes;
use bronzeward_client::{Client, ClientError, IdempotencyKey, Paging, Token, Write};
use bronzeward_words::id::OperationId;
use bronzeward_words::observed::Take;
use reqwest::Certificate;

use crate::config::Config;
use crate::{Refused, Stop, secrets};

/// For how long a request is repeated. A run that has not started lapses no sooner.
const PATIENCE: Duration = Duration::from_secs(300);

pub struct Server {
    pub client: Client,
    again_after: Duration,
    stop: Stop,
}

impl Server {
    pub fn new(config: &Config, stop: Stop) -> Result<Self, Refused> {
        let client = Client::over(connections(config)?, config.server.as_str());
        let mut server = Self {
            client: client.map_err(|_| Refused::at("server", "has a host"))?,
            again_after: config.interval,
            stop,
        };
        server.read_token(&config.token_file)?;
        Ok(server)
    }

    /// The token before stays where the file is refused.
    pub fn read_token(&mut self, file: &Path) -> Result<(), Refused> {
        let token = secrets::read("tokenFile", file)?;
        self.client = self.client.with_token(Token::new(token.trim()));
        Ok(())
    }

    pub async fn due(&self, take: Take) -> Result<Vec<Due>, ClientError> {
        let (mut due, mut place) = (Vec::new(), Some(Paging::start()));
        while let Some(page) = place {
            let page = page.only("take", take.as_str());
            let page = self.client.send(routes::ListObservationRuns, &page).await?;
            due.extend(page.body.items);
            place = page.body.next.map(Paging::from);
        }
        Ok(due)
    }

    pub async fn run(&self, run: OperationId) -> Result<Run, ClientError> {
        let read = || self.client.send(routes::ReadObservationRun { run }, ());
        Ok(self.insist(read).await?.body)
    }

    /// Asks until the server has answered for certain. A write keeps its key meanwhile.
    pub async fn insist<T, F>(&self, ask: impl Fn() -> F) -> Result<T, ClientError>
    where
        F: Future<Output = Result<T, ClientError>>,
    {
        let began = Instant::now();
        loop {
            let patient = !self.stop.is_asked() && began.elapsed() < PATIENCE;
            match ask().await {
                Err(error) if patient && is_uncertain(&error) => {
                    let why = why(&error);
                    tracing::warn!(event = "no-answer", why, "the runner asks again");
                    self.stop.pause(self.again_after).await;
                }
                answer => return answer,
            }
        }
    }
}

/// Whether the request may have been carried out, or may be if it is sent again.
fn is_uncertain(error: &ClientError) -> bool {
    match error {
        ClientError::Problem { problem, .. } => problem.status >= 500 || problem.status == 429,
        ClientError::Transport(_) | ClientError::NotUnderstood { .. } => true,
        ClientError::BaseAddress | ClientError::Header => false,
    }
}

/// For the log: a problem's code with what it names.
pub fn why(error: &ClientError) -> String {
    let Some(problem) = error.problem() else {
        return error.to_string();
    };
    let code = problem.code().unwrap_or_default().to_owned();
    let members = problem.members.iter();
    let members = members.map(|(name, value)| format!("{name} {value}"));
    let words = [code].into_iter().chain(problem.detail.clone());
    words.chain(members).collect::<Vec<_>>().join("; ")
}

pub fn bits() -> u128 {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).expect("the system has randomness");
    u128::from_le_bytes(bytes)
}

/// A write under a new key.
pub fn write() -> Write {
    Write::new(IdempotencyKey::from_bits(bits()))
}

fn connections(config: &Config) -> Result<reqwest::Client, Refused> {
    let _installed_before = rustls::crypto::ring::default_provider().install_default();
    let mut builder = reqwest::Client::builder()
        .user_agent(concat!("bronzeward-runner/", env!("CARGO_PKG_VERSION")))
        .redirect(reqwest::redirect::Policy::none())
        .connect_timeout(Duration::from_secs(10))
        .timeout(Duration::from_secs(60));
    let host = config.server.host_str().unwrap_or_default();
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    let local = host == "localhost" || address.is_ok_and(|address| address.is_loopback());
    if local {
        builder = builder.no_proxy();
    }
    let mut trusted = Vec::new();
    if config.server.scheme() == "https" {
        let system = rustls_native_certs::load_native_certs().certs.into_iter();
        let usable = system.filter(|one| rustls::RootCertStore::empty().add(one.clone()).is_ok());
        trusted.extend(usable.flat_map(|one| Certificate::from_der(&one)));
    } else if !local {
        tracing::warn!(
            event = "plain-http",
            "whoever is on the way to the server reads the token and chooses the commands"
        );
    }
    let malformed = || Refused::at("caFile", "can be read, and holds certificates as PEM");
    if let Some(file) = &config.ca_file {
        let text = std::fs::read(file).map_err(|_| malformed())?;
        let own = Certificate::from_pem_bundle(&text).ok();
        trusted.extend(own.filter(|own| !own.is_empty()).ok_or_else(malformed)?);
    }
    for certificate in trusted {
        builder = builder.add_root_certificate(certificate);
    }
    builder.build().map_err(|_| malformed())
}
