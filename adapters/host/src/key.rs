//! The deployment's `age` identity, which opens archives and secrets.

use std::io::{self, BufRead, Read, Write};
use std::path::Path;
use std::sync::Arc;

use age::secrecy::ExposeSecret;
use age::stream::{StreamReader, StreamWriter};
use age::{Decryptor, Encryptor, Identity, IdentityFile, Recipient};
use bronzeward_apps::ports::Fault;
use bronzeward_files::Modes;
use data_encoding::BASE64;
use zeroize::Zeroizing;

use crate::disk::unfit;

/// Of several identities in one file each opens, and the first is the one to encrypt to.
#[derive(Clone)]
pub struct Key(Arc<Inner>);

struct Inner {
    identities: Vec<Box<dyn Identity + Send + Sync>>,
    first: Zeroizing<String>,
    recipient: String,
}

impl Key {
    pub fn load(path: &Path) -> Result<Key, Fault> {
        let text = bronzeward_files::read(path, Modes::Closed).map_err(|refusal| {
            let rule = refusal.rule().replace("the server", "the agent");
            unfit(path, &format!("must be a file that {rule}"))
        })?;
        Key::parse(&text).map_err(|fault| unfit(path, &format!("is no key: {fault}")))
    }

    /// The text of an identity file.
    pub fn parse(text: &[u8]) -> Result<Key, Fault> {
        let text = str::from_utf8(text).map_err(|_| Fault::Unfit("it is not UTF-8".into()))?;
        let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
        let (mut identities, mut first) = (Vec::new(), None);
        for (line, number) in lines.zip(1..) {
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let (identity, recipient) = identity(line).ok_or_else(|| {
                Fault::Unfit(format!(
                    "line {number} is neither a comment nor an age identity"
                ))
            })?;
            identities.extend(identity);
            first.get_or_insert_with(|| (Zeroizing::new(line.to_owned()), recipient));
        }
        let (first, recipient) = first.ok_or(Fault::Unfit("it holds no age identity".into()))?;
        Ok(Key(Arc::new(Inner {
            identities,
            first,
            recipient,
        })))
    }

    /// The text of a file with a new identity.
    pub fn generate() -> Zeroizing<String> {
        let identity = age::pq::Identity::generate().to_string();
        Zeroizing::new([identity.expose_secret(), "\n"].concat())
    }

    pub fn recipient(&self) -> &str {
        &self.0.recipient
    }

    /// An `age` file in base64, as settings hold one.
    pub fn encrypt(&self, plain: &[u8]) -> Result<String, Fault> {
        let encrypt = || {
            let mut writer = self.encrypting(Vec::new())?;
            writer.write_all(plain)?;
            writer.finish()
        };
        let file = encrypt().map_err(|_| Fault::Unfit("this host's key cannot encrypt".into()))?;
        Ok(BASE64.encode(&file))
    }

    pub(crate) fn open(&self, file: &str) -> Option<Zeroizing<Vec<u8>>> {
        let file = BASE64.decode(file.as_bytes()).ok()?;
        // It never grows, which would leave a copy that is not wiped.
        let mut plain = Zeroizing::new(Vec::with_capacity(file.len()));
        self.decrypting(&file[..])?.read_to_end(&mut plain).ok()?;
        Some(plain)
    }

    pub(crate) fn encrypting<W: Write>(&self, into: W) -> io::Result<StreamWriter<W>> {
        // The library's recipients cannot be shared between threads, so that each use makes its own.
        let recipients = IdentityFile::from_buffer(self.0.first.as_bytes())?.to_recipients();
        let recipients = recipients.map_err(io::Error::other)?;
        let recipients = recipients.iter().map(|one| &**one as &dyn Recipient);
        let encryptor = Encryptor::with_recipients(recipients).map_err(io::Error::other)?;
        encryptor.wrap_output(into)
    }

    pub(crate) fn decrypting<R: BufRead>(&self, from: R) -> Option<StreamReader<R>> {
        let identities = self.0.identities.iter().map(|one| &**one as &dyn Identity);
        Decryptor::new_buffered(from).ok()?.decrypt(identities).ok()
    }
}

fn identity(line: &str) -> Option<(Vec<Box<dyn Identity + Send + Sync>>, String)> {
    let file = IdentityFile::from_buffer(line.as_bytes()).ok()?;
    let mut recipient = Vec::new();
    file.write_recipients_file(&mut recipient).ok()?;
    let recipient = String::from_utf8_lossy(&recipient).trim().to_owned();
    Some((file.into_identities().ok()?, recipient))
}
