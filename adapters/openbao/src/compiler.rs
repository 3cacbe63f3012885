//! The compiler identity: reads pinned generations and encrypts artifacts.
//!
//! It has no method that decrypts, creates or reads a key.

use bronzeward_engine::ports::provider::{
    Ciphertext, CompilerSecrets, Failure, Generation, KeyName, TokenProbe, TokenState,
};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::secret::generation::GenerationPath;

use crate::login::Credential;
use crate::settings::Endpoint;
use crate::transport::Transport;
use crate::{kv, transit};

#[derive(Clone)]
pub struct Compiler {
    transport: Transport,
    artifact: KeyName,
}

impl Compiler {
    pub fn new(endpoint: &Endpoint, credential: impl Into<Credential>, artifact: KeyName) -> Self {
        Compiler {
            transport: Transport::new(endpoint, "compiler", credential.into()),
            artifact,
        }
    }
}

impl TokenProbe for Compiler {
    async fn probe_token(&self) -> TokenState {
        self.transport.probe_token().await
    }
}

impl CompilerSecrets for Compiler {
    async fn read_generation(
        &self,
        path: &GenerationPath,
        version: u64,
    ) -> Result<Generation, Failure> {
        kv::generation(&self.transport, path, version).await
    }

    async fn encrypt_artifacts(
        &self,
        configurations: &[Plaintext],
    ) -> Result<Vec<Ciphertext>, Failure> {
        transit::encrypt_all(&self.transport, &self.artifact, configurations).await
    }
}
