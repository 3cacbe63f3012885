//! The part `provider` of a configuration: where OpenBao is, and how each identity gets a token.

use std::collections::BTreeSet;
use std::path::PathBuf;

use bronzeward_files::Modes;
use serde::Deserialize;

use super::value::OneOrMore;
use super::{ConfigError, Faults, refuse};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Provider {
    /// One address, or those of several nodes.
    pub address: OneOrMore,
    #[serde(default, rename = "plainHTTPHosts")]
    pub plain_http_hosts: Vec<String>,
    /// The PEM file of the authority that signs the provider's certificate.
    pub ca_file: Option<PathBuf>,
    pub namespace: Option<String>,
    #[serde(default)]
    pub mounts: Mounts,
    pub keys: Keys,
    /// Logins in place of the token files.
    pub auth: Option<Logins>,
    pub ingestion_token_file: Option<PathBuf>,
    pub compiler_token_file: Option<PathBuf>,
    pub executor_token_file: Option<PathBuf>,
    pub metadata_token_file: Option<PathBuf>,
    pub report_token_file: Option<PathBuf>,
    /// For the files of secret ids too.
    #[serde(default)]
    pub token_file_modes: TokenFileModes,
}

#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TokenFileModes {
    #[default]
    Closed,
    Any,
}

impl From<TokenFileModes> for Modes {
    fn from(modes: TokenFileModes) -> Self {
        match modes {
            TokenFileModes::Closed => Modes::Closed,
            TokenFileModes::Any => Modes::Any,
        }
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Mounts {
    pub kv: String,
    pub transit: String,
}

impl Default for Mounts {
    fn default() -> Self {
        Self {
            kv: "secret".to_owned(),
            transit: "transit".to_owned(),
        }
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Keys {
    pub baseline: String,
    pub staging: String,
    pub digest: String,
    pub artifact: String,
}

impl Keys {
    /// What each key is for, and its name.
    pub(crate) fn each(&self) -> [(&'static str, &str); 4] {
        [
            ("baseline", &self.baseline),
            ("staging", &self.staging),
            ("digest", &self.digest),
            ("artifact", &self.artifact),
        ]
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Logins {
    pub method: Method,
    /// Where the method is mounted below `auth/`; its own name without it.
    pub mount: Option<String>,
    /// Kubernetes: the roles' names. AppRole: their role ids.
    pub roles: PerIdentity<String>,
    /// AppRole: the files of the secret ids.
    pub secret_id_files: Option<PerIdentity<PathBuf>>,
    /// Kubernetes: the file of the service account's token.
    pub token_file: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Method {
    Kubernetes,
    Approle,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PerIdentity<T> {
    pub ingestion: T,
    pub compiler: T,
    pub executor: T,
    pub metadata: T,
    pub report: Option<T>,
}

/// Who Bronzeward is to the provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Identity {
    Ingestion,
    Compiler,
    Executor,
    Metadata,
    Report,
}

/// Each identity, and where its token file stands.
const IDENTITIES: [(Identity, &str); 5] = [
    (Identity::Ingestion, "provider.ingestionTokenFile"),
    (Identity::Compiler, "provider.compilerTokenFile"),
    (Identity::Executor, "provider.executorTokenFile"),
    (Identity::Metadata, "provider.metadataTokenFile"),
    (Identity::Report, "provider.reportTokenFile"),
];

impl<T> PerIdentity<T> {
    pub fn of(&self, identity: Identity) -> Option<&T> {
        match identity {
            Identity::Ingestion => Some(&self.ingestion),
            Identity::Compiler => Some(&self.compiler),
            Identity::Executor => Some(&self.executor),
            Identity::Metadata => Some(&self.metadata),
            Identity::Report => self.report.as_ref(),
        }
    }
}

impl Provider {
    pub fn token_file(&self, identity: Identity) -> Option<&PathBuf> {
        match identity {
            Identity::Ingestion => self.ingestion_token_file.as_ref(),
            Identity::Compiler => self.compiler_token_file.as_ref(),
            Identity::Executor => self.executor_token_file.as_ref(),
            Identity::Metadata => self.metadata_token_file.as_ref(),
            Identity::Report => self.report_token_file.as_ref(),
        }
    }

    /// Every file that it names, and where.
    pub(super) fn files(&mut self) -> Vec<(&'static str, &mut PathBuf)> {
        let mut files = vec![
            ("provider.caFile", &mut self.ca_file),
            (
                "provider.ingestionTokenFile",
                &mut self.ingestion_token_file,
            ),
            ("provider.compilerTokenFile", &mut self.compiler_token_file),
            ("provider.executorTokenFile", &mut self.executor_token_file),
            ("provider.metadataTokenFile", &mut self.metadata_token_file),
            ("provider.reportTokenFile", &mut self.report_token_file),
        ];
        let mut secrets = Vec::new();
        if let Some(auth) = &mut self.auth {
            files.push(("provider.auth.tokenFile", &mut auth.token_file));
            if let Some(ids) = &mut auth.secret_id_files {
                secrets.extend([
                    &mut ids.ingestion,
                    &mut ids.compiler,
                    &mut ids.executor,
                    &mut ids.metadata,
                ]);
                secrets.extend(&mut ids.report);
            }
        }
        let named = files.into_iter();
        let named = named.filter_map(|(place, file)| Some((place, file.as_mut()?)));
        let secrets = secrets.into_iter();
        named
            .chain(secrets.map(|file| ("provider.auth.secretIdFiles", file)))
            .collect()
    }

    pub(super) fn check(&self, faults: &mut Faults) {
        self.check_identities(faults);
        let keys = self.keys.each().map(|(_, key)| key);
        if keys.iter().collect::<BTreeSet<_>>().len() != keys.len() {
            faults.add("provider.keys", "are all different");
        }
        // `transit/<key>@v<N>` is at most 256 bytes at any version.
        if self.keys.digest.len() > 227 {
            faults.add("provider.keys.digest", "is at most 227 bytes");
        }
        let mut seen = BTreeSet::new();
        for (place, file) in self.token_files() {
            if !seen.insert(file) {
                faults.add(place, "must be no other identity's file");
            }
            if let Err(refusal) = bronzeward_files::check(file, self.token_file_modes.into()) {
                faults.add(place, refusal.rule());
            }
        }
    }

    /// Whether this process can read the tokens that a server uses. The report's is another
    /// command's.
    pub fn check_tokens(&self) -> Result<(), ConfigError> {
        for (place, file) in self.token_files() {
            if self.report_token_file.as_ref() != Some(file) {
                bronzeward_files::read(file, self.token_file_modes.into())
                    .map_err(|refusal| refuse(place, refusal.rule()))?;
            }
        }
        Ok(())
    }

    fn token_files(&self) -> impl Iterator<Item = (&'static str, &PathBuf)> {
        let files = IDENTITIES.into_iter();
        files.filter_map(|(identity, place)| Some((place, self.token_file(identity)?)))
    }

    /// Each identity has a token file, or all of them log in.
    fn check_identities(&self, faults: &mut Faults) {
        for (identity, place) in IDENTITIES {
            match (&self.auth, self.token_file(identity)) {
                (Some(_), Some(_)) => {
                    faults.add(place, "is not read beside provider.auth");
                }
                (None, None) if identity != Identity::Report => {
                    faults.add(place, "is required without provider.auth");
                }
                _ => {}
            }
        }
        self.auth.iter().for_each(|part| part.check(faults));
    }
}

impl Logins {
    fn check(&self, faults: &mut Faults) {
        let approle = self.method == Method::Approle;
        if approle != self.secret_id_files.is_some() {
            let rule = "are there with the method approle, and with no other";
            faults.add("provider.auth.secretIdFiles", rule);
        }
        if approle && self.token_file.is_some() {
            let rule = "is the method kubernetes's alone";
            faults.add("provider.auth.tokenFile", rule);
        }
        let files = self.secret_id_files.as_ref();
        if files.is_some_and(|files| files.report.is_some() != self.roles.report.is_some()) {
            faults.add(
                "provider.auth",
                "has a role and a file for the report, or neither",
            );
        }
    }
}
