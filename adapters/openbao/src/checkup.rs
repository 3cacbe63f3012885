//! Questions about how the provider is set up. None reads a secret or leaves anything behind.

use bronzeward_engine::ports::provider::Failure;
use serde_json::{Value, json};

use crate::{OwnToken, answer, transit};

/// Something that a policy may grant. Those of Transit name their key.
#[derive(Clone, Copy, Debug)]
pub enum Grant<'a> {
    ReadValues,
    ReadTalosAccess,
    ReadMetadata,
    Encrypt(&'a str),
    Decrypt(&'a str),
    Digest(&'a str),
}

impl OwnToken {
    /// Asks with a name that nothing has, or without input: the provider looks at the policy first.
    /// The identities may not ask it for their capabilities.
    pub async fn may(&self, grant: Grant<'_>) -> Result<bool, Failure> {
        let transport = &self.0;
        let read = async |folder: &str| {
            let path = transport.kv(format_args!("{folder}/doctor"));
            transport.get("checkup", &path).await
        };
        let compute = async |verb: &str, key: &str| {
            let path = transport.transit(format_args!("{verb}/{key}"));
            transport.post("checkup", &path, &json!({}), 2).await
        };
        let reply = match grant {
            Grant::ReadValues => read("data/gen").await,
            Grant::ReadTalosAccess => read("data/access/talos").await,
            Grant::ReadMetadata => read("metadata/gen").await,
            Grant::Encrypt(key) => compute("encrypt", key).await,
            Grant::Decrypt(key) => compute("decrypt", key).await,
            Grant::Digest(key) => compute("hmac", key).await,
        }?;
        match reply.status {
            200 | 400 | 404 => Ok(true),
            403 => Ok(false),
            _ => Err(answer::failure(&reply)),
        }
    }

    /// As `transit` or `kv2`. Any token is told of a mount below which it may do something.
    pub async fn mount_kind(&self, mount: &str) -> Result<String, Failure> {
        let path = format!("sys/internal/ui/mounts/{mount}");
        let told: Value = transit::data(&self.0.get("checkup", &path).await?)?;
        let parts = [&told["type"], &told["options"]["version"]];
        Ok(parts.into_iter().filter_map(Value::as_str).collect())
    }

    /// Whether a key is symmetric, encrypts, and wants no context.
    pub async fn key_fits(&self, key: &str) -> Result<bool, Failure> {
        let path = self.0.transit(format_args!("keys/{key}"));
        let told: Value = transit::data(&self.0.get("checkup", &path).await?)?;
        let encrypts = told["supports_encryption"] == true && told["supports_signing"] != true;
        Ok(encrypts && told["derived"] != true)
    }
}
