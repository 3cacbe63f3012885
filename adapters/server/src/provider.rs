//! From the part `provider` of a configuration to OpenBao as each identity reaches it.

use std::path::PathBuf;

use bronzeward_openbao::{Credential, Endpoint, Mounts, Proof, Settings, SettingsError};

use crate::config::Provider;
use crate::config::provider::{Identity, Method};
use crate::run::{ServeError, part};

/// Where Kubernetes puts the token of a pod's service account.
const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount/token";

/// The provider's endpoint, as every identity reaches it.
pub fn endpoint(provider: &Provider) -> Result<Endpoint, ServeError> {
    let settings = Settings {
        addresses: provider.address.0.clone(),
        plain_http_hosts: provider.plain_http_hosts.clone(),
        ca_file: provider.ca_file.clone(),
        namespace: provider.namespace.clone(),
        mounts: Mounts {
            kv: provider.mounts.kv.clone(),
            transit: provider.mounts.transit.clone(),
        },
        ..Settings::new("")
    };
    let path = "must be a path of A-Z a-z 0-9 . _ - between slashes";
    Endpoint::new(&settings).map_err(|refused| match refused {
        SettingsError::Authority => part("provider.caFile", "must be a readable certificate"),
        SettingsError::Namespace => part("provider.namespace", path),
        SettingsError::Mount => part(
            "provider.mounts",
            "are two paths of A-Z a-z 0-9 . _ - between slashes",
        ),
        SettingsError::Address | SettingsError::PlainHttp | SettingsError::Client => {
            part("provider.address", crate::identity::REACHED)
        }
    })
}

/// How an identity gets its token; an error for the report's, which is optional.
pub fn credential(provider: &Provider, identity: Identity) -> Result<Credential, ServeError> {
    let unnamed = part("provider.reportTokenFile", "is not configured");
    let modes = provider.token_file_modes.into();
    let Some(auth) = &provider.auth else {
        let file = provider.token_file(identity).cloned();
        return file
            .map(|file| Credential::File(file, modes))
            .ok_or(unnamed);
    };
    let unnamed = part("provider.auth.roles.report", "is not configured");
    let role = auth.roles.of(identity).cloned().ok_or(unnamed)?;
    let files = auth.secret_id_files.as_ref();
    let (mount, proof) = match (auth.method, files.and_then(|files| files.of(identity))) {
        (Method::Approle, Some(file)) => {
            let (role_id, secret_id_file) = (role, file.clone());
            let proof = Proof::AppRole {
                role_id,
                secret_id_file,
                modes,
            };
            ("approle", proof)
        }
        (Method::Approle, None) => {
            return Err(part("provider.auth.secretIdFiles", "is not configured"));
        }
        (Method::Kubernetes, _) => {
            let given = auth.token_file.clone();
            let token_file = given.unwrap_or_else(|| PathBuf::from(SERVICE_ACCOUNT));
            ("kubernetes", Proof::Kubernetes { role, token_file })
        }
    };
    let mount = auth.mount.as_deref().unwrap_or(mount);
    Ok(Credential::login(mount, proof))
}
