//! One run of a command: its server, its options, and the person at the terminal.

mod ask;
mod find;
mod observed;
mod request;
pub mod tokens;

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use bronzeward_client::Client;
use clap::{Args, ColorChoice};
use reqwest::{Certificate, Url};
use tokio::runtime::{Builder, Runtime};

pub use find::{begins, name, one};
pub use request::Got;

use crate::failure::{Done, Exit, Failure};
use crate::home::{Config, Context, State};
use crate::out::{Format, Out};
use crate::value;

#[derive(Args, Clone)]
#[command(next_help_heading = "Options of every command")]
pub struct Options {
    /// The cluster, where there are several
    #[arg(long, global = true, env = "BRONZECTL_CLUSTER", value_name = "NAME")]
    pub cluster: Option<String>,
    /// How results are printed
    #[arg(
        long,
        short,
        global = true,
        default_value = "table",
        value_name = "FORMAT"
    )]
    pub output: Format,
    /// Answer questions with yes
    #[arg(long, short, global = true)]
    pub yes: bool,
    /// Use this context in place of the current one
    #[arg(
        long,
        global = true,
        env = "BRONZECTL_CONTEXT",
        value_name = "NAME",
        hide_short_help = true
    )]
    pub context: Option<String>,
    /// The server's address, in place of the context's
    #[arg(
        long,
        global = true,
        env = "BRONZECTL_SERVER",
        hide_env_values = true,
        value_name = "URL",
        hide_short_help = true
    )]
    pub server: Option<String>,
    /// A file with a token, read at each request; BRONZECTL_TOKEN may hold the token itself
    #[arg(
        long,
        global = true,
        env = "BRONZECTL_TOKEN_FILE",
        hide_env_values = true,
        value_name = "FILE",
        hide_short_help = true
    )]
    pub token_file: Option<PathBuf>,
    /// Certificate authorities to trust beside the system's, as PEM
    #[arg(
        long,
        global = true,
        env = "BRONZECTL_CA_FILE",
        value_name = "FILE",
        hide_short_help = true
    )]
    pub ca_file: Option<PathBuf>,
    /// Allow http:// to other hosts, which sends the token unencrypted
    #[arg(
        long,
        global = true,
        env = "BRONZECTL_PLAIN_HTTP",
        hide_short_help = true
    )]
    pub plain_http: bool,
    /// A name for this run; repeated under the same key, a command does nothing twice
    #[arg(long, global = true, hide_short_help = true, value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub key: Option<String>,
    /// How long to wait for one thing at most
    #[arg(long, global = true, default_value = "10m", value_parser = value::length, value_name = "LENGTH", hide_short_help = true)]
    pub timeout: Duration,
    /// When to use colour; auto honours NO_COLOR
    #[arg(
        long,
        global = true,
        default_value = "auto",
        value_name = "WHEN",
        hide_short_help = true
    )]
    pub color: ColorChoice,
}

pub struct Session {
    pub options: Options,
    pub out: Out,
    /// The context's name; empty where options alone say everything.
    pub name: String,
    /// With what options say in its place.
    pub context: Context,
    pub state: State,
    pub runtime: Runtime,
    client: OnceCell<Client>,
    key: String,
    /// How often each write was made, by what its key is made of.
    written: RefCell<BTreeMap<String, u32>>,
    /// A write without a key was made: the same command line would decide anew.
    unrepeatable: Cell<bool>,
    /// The epoch that writes expect.
    epoch: RefCell<Option<String>>,
    recovering: Cell<bool>,
    names: RefCell<BTreeMap<String, String>>,
}

fn is_local(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

impl Session {
    pub fn open(options: Options) -> Done<Self> {
        let mut config = Config::read()?;
        let name = options.context.clone().or(config.current.clone());
        let context = name
            .as_ref()
            .map(|name| config.named(name).cloned())
            .transpose()?;
        Self::of(
            options,
            name.unwrap_or_default(),
            context.unwrap_or_default(),
        )
    }

    pub fn of(options: Options, name: String, mut context: Context) -> Done<Self> {
        let server = options
            .server
            .as_deref()
            .map(|server| server.trim_end_matches('/'));
        if let Some(server) = server.filter(|server| *server != context.server) {
            context = Context {
                server: server.to_owned(),
                ..Context::default()
            };
        }
        context.cluster = options
            .cluster
            .clone()
            .or(context.cluster)
            .filter(|name| !name.is_empty());
        context.ca_file = options.ca_file.clone().or(context.ca_file);
        context.plain_http |= options.plain_http;
        let random =
            getrandom::u64().map_err(|_| Failure::new("The system gives no random numbers."))?;
        let runtime = Builder::new_current_thread().enable_all().build();
        let state = State::of(&name, &context.server);
        Ok(Self {
            out: Out {
                format: options.output,
                color: options.color,
            },
            key: options.key.clone().unwrap_or(format!("{random:016x}")),
            runtime: runtime.map_err(|error| Failure::new(error.to_string()))?,
            epoch: RefCell::new(state.memory().epoch),
            client: OnceCell::new(),
            written: RefCell::default(),
            unrepeatable: Cell::default(),
            recovering: Cell::default(),
            names: RefCell::default(),
            options,
            name,
            context,
            state,
        })
    }

    /// Refuses an address to which no token should be sent.
    pub fn checked(&self, address: &str) -> Done<Url> {
        let url = Url::parse(address).ok().filter(|url| {
            matches!(url.scheme(), "http" | "https")
                && url.username().is_empty()
                && url.password().is_none()
        });
        let url = url.ok_or_else(|| {
            Failure::usage("An address is written https://HOST, without user or password.")
        })?;

        if url.scheme() == "http" && !is_local(&url) && !self.context.plain_http {
            return Err(Failure::usage(
                "With http:// the token would cross the network unencrypted.",
            )
            .next("Use https://, or --plain-http on a network that you trust."));
        }
        Ok(url)
    }

    /// Connections to the server or to its identity provider.
    pub fn http(&self, address: &str) -> Done<reqwest::Client> {
        let _installed_before = rustls::crypto::ring::default_provider().install_default();
        let mut builder = reqwest::Client::builder()
            .user_agent(concat!("bronzectl/", env!("CARGO_PKG_VERSION")))
            .redirect(reqwest::redirect::Policy::none())
            // Nothing notices a closed connection while a person thinks.
            .pool_idle_timeout(Duration::from_secs(2))
            .connect_timeout(Duration::from_secs(10))
            .timeout(Duration::from_secs(60));
        let mut trusted = Vec::new();
        let url = self.checked(address)?;
        if is_local(&url) {
            builder = builder.no_proxy();
        }
        if url.scheme() == "https" {
            let system = rustls_native_certs::load_native_certs().certs.into_iter();
            let usable =
                system.filter(|one| rustls::RootCertStore::empty().add(one.clone()).is_ok());
            trusted.extend(usable.flat_map(|one| Certificate::from_der(&one)));
        }
        let malformed = || Failure::new("--ca-file does not hold certificates as PEM.");
        if let Some(path) = &self.context.ca_file {
            let own = Certificate::from_pem_bundle(value::file(path)?.as_bytes());
            trusted.extend(
                own.ok()
                    .filter(|own| !own.is_empty())
                    .ok_or_else(malformed)?,
            );
        }
        for certificate in trusted {
            builder = builder.add_root_certificate(certificate);
        }
        builder.build().map_err(|_| malformed())
    }

    pub fn anonymous(&self) -> Done<&Client> {
        if let Some(client) = self.client.get() {
            return Ok(client);
        }
        let server = &self.context.server;
        if server.is_empty() {
            return Err(Failure::new("No server is known yet.")
                .next("bronzectl login https://bronzeward.example")
                .exit(Exit::NotSignedIn));
        }
        let client = Client::over(self.http(server)?, server)?;
        Ok(self.client.get_or_init(|| client))
    }

    pub fn client(&self) -> Done<Client> {
        Ok(self.anonymous()?.with_token(self.token()?))
    }

    /// Has writes expect this epoch from now on.
    pub fn expect(&self, epoch: Option<String>) {
        if epoch.is_some() {
            // A pipeline may have no home to write to; it then knows the epoch for this run.
            let _unwritable = self
                .state
                .remember(|memory| memory.epoch.clone_from(&epoch));
        }
        self.epoch.replace(epoch);
    }

    /// The command line that goes on where this one got no answer, if anything may be written.
    pub fn again(&self) -> Option<String> {
        let mut words = vec!["bronzectl".to_owned()];
        if self.options.key.is_none() {
            words.push(format!("--key {}", self.key));
        }
        words.extend(
            std::env::args_os()
                .skip(1)
                .map(|word| value::quoted(&word.to_string_lossy())),
        );
        let keyed = self.options.key.is_some() || !self.written.borrow().is_empty();
        (keyed && !self.unrepeatable.get()).then(|| words.join(" "))
    }
}
