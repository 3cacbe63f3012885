//! The port's methods: each is one request to a worker and one answer of its kind.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_engine::ports::renderer::{
    Machinery, RenderError, Renderer, SecretField, Unavailable, Validation,
};
use bronzeward_machineconfig::renderer::SourceRole;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::text::document::{Node, Stream};
use bronzeward_words::talos::Contract;
use bronzeward_words::{EmbeddedFormat, Platform};

use crate::confine::Confined;
use crate::pool::{Pool, millis};
use crate::settings::Settings;
use crate::wire::{self, request::Act, response::Outcome};
use crate::{StartError, convert};

const UNFIT: RenderError = RenderError::Unavailable(Unavailable::Protocol);

/// Talos's machinery in pools of worker processes, one for each Talos minor that a program was
/// named for. What is asked goes to one of them: the newest, until another is chosen.
pub struct MachineryRenderer {
    chosen: Arc<One>,
    all: Arc<BTreeMap<Contract, Arc<One>>>,
}

struct One {
    pool: Pool,
    machinery: Machinery,
}

impl MachineryRenderer {
    /// Starts the workers. Must be called within a tokio runtime; the workers end with
    /// [`stop`](Self::stop), or when the renderer is dropped.
    pub async fn start(settings: Settings) -> Result<MachineryRenderer, StartError> {
        Self::start_all(vec![(None, settings)]).await
    }

    /// The same for several programs. One that was named for a minor must be of that minor, and no
    /// two may be of the same.
    pub async fn start_all(
        programs: Vec<(Option<Contract>, Settings)>,
    ) -> Result<MachineryRenderer, StartError> {
        let mut all = BTreeMap::new();
        for (named, settings) in programs {
            let (pool, description) = Pool::start(settings).await?;
            let machinery = convert::machinery(description).ok_or(StartError::Undescribed)?;
            let minor = machinery.contract;
            if let Some(named) = named.filter(|named| *named != minor) {
                return Err(StartError::AnotherMinor { named, minor });
            }
            if all.contains_key(&minor) {
                return Err(StartError::TwoOfOneMinor(minor));
            }
            all.insert(minor, Arc::new(One { pool, machinery }));
        }
        let newest = all.last_key_value().map(|(_, one)| Arc::clone(one));
        Ok(MachineryRenderer {
            chosen: newest.ok_or(StartError::NotAWorker)?,
            all: Arc::new(all),
        })
    }

    /// The machinery's build record, as the workers gave it at start.
    pub fn machinery(&self) -> &Machinery {
        &self.chosen.machinery
    }

    /// What the kernel holds the workers to.
    pub fn confined(&self) -> Confined {
        self.chosen.pool.confined()
    }

    /// Workers that overran or ended and were replaced, since the start.
    pub fn workers_ended(&self) -> u64 {
        self.chosen.pool.ended()
    }

    /// Bytes the workers printed. Their content was dropped.
    pub fn stderr_bytes(&self) -> u64 {
        self.chosen.pool.printed().bytes()
    }

    #[cfg(test)]
    pub(crate) fn printed(&self) -> Vec<u8> {
        self.chosen.pool.printed().kept()
    }

    /// The process numbers of the workers that answer nothing at the moment.
    pub fn idle_workers(&self) -> Vec<u32> {
        self.chosen.pool.idle()
    }

    /// Waits for the requests under way and ends the workers. Later requests are
    /// [`Unavailable::Stopped`].
    pub async fn stop(&self) {
        for one in self.all.values() {
            one.pool.stop().await;
        }
    }

    async fn ask(&self, act: Act) -> Result<Outcome, RenderError> {
        let request = wire::Request {
            deadline_ms: millis(self.chosen.pool.deadline()),
            act: Some(act),
        };
        match self.chosen.pool.ask(request).await?.outcome {
            Some(Outcome::Refusal(refusal)) => Err(convert::refused(refusal)),
            Some(outcome) => Ok(outcome),
            None => Err(UNFIT),
        }
    }

    async fn ask_tree(
        &self,
        format: wire::Format,
        text: &Plaintext,
    ) -> Result<Stream, RenderError> {
        let act = Act::Parse(wire::Parse {
            format: format.into(),
            text: text.expose().to_owned(),
        });
        match self.ask(act).await? {
            Outcome::Tree(tree) => convert::stream(tree),
            _ => Err(UNFIT),
        }
    }

    async fn ask_encoded(
        &self,
        format: wire::Format,
        tree: wire::Tree,
    ) -> Result<Plaintext, RenderError> {
        self.ask_text(Act::Encode(wire::Encode {
            format: format.into(),
            tree: Some(tree),
        }))
        .await
    }

    async fn ask_text(&self, act: Act) -> Result<Plaintext, RenderError> {
        match self.ask(act).await? {
            Outcome::Text(text) => Ok(Plaintext::new(text)),
            _ => Err(UNFIT),
        }
    }
}

fn composing(base: &Plaintext, fragments: &[Plaintext], validate_in: wire::Mode) -> Act {
    let patches = fragments.iter().map(|one| one.expose().to_owned());
    Act::Compose(wire::Compose {
        base: base.expose().to_owned(),
        patches: patches.collect(),
        validate_in: validate_in.into(),
    })
}

impl Renderer for MachineryRenderer {
    fn of(&self, minor: Contract) -> Option<Self> {
        Some(MachineryRenderer {
            chosen: Arc::clone(self.all.get(&minor)?),
            all: Arc::clone(&self.all),
        })
    }

    async fn describe(&self) -> Result<Machinery, RenderError> {
        Ok(self.machinery().clone())
    }

    async fn parse(&self, text: &Plaintext) -> Result<Stream, RenderError> {
        self.ask_tree(wire::Format::Stream, text).await
    }

    async fn encode(&self, stream: &Stream) -> Result<Plaintext, RenderError> {
        let tree = convert::tree(&stream.documents);
        self.ask_encoded(wire::Format::Stream, tree).await
    }

    async fn parse_embedded(
        &self,
        format: EmbeddedFormat,
        text: &Plaintext,
    ) -> Result<Node, RenderError> {
        let mut stream = self.ask_tree(convert::format(format), text).await?;
        match (stream.documents.pop(), stream.documents.len()) {
            (Some(root), 0) => Ok(root),
            _ => Err(UNFIT),
        }
    }

    async fn encode_embedded(
        &self,
        format: EmbeddedFormat,
        root: &Node,
    ) -> Result<Plaintext, RenderError> {
        let tree = convert::tree([root]);
        self.ask_encoded(convert::format(format), tree).await
    }

    async fn secret_fields(
        &self,
        role: SourceRole,
        text: &Plaintext,
    ) -> Result<Vec<SecretField>, RenderError> {
        let act = Act::ListSecretFields(wire::ListSecretFields {
            source: convert::source(role).into(),
            text: text.expose().to_owned(),
        });
        match self.ask(act).await? {
            Outcome::SecretFields(list) => {
                list.fields.into_iter().map(convert::secret_field).collect()
            }
            _ => Err(UNFIT),
        }
    }

    async fn check(&self, role: SourceRole, text: &Plaintext) -> Result<(), RenderError> {
        let act = Act::Check(wire::Check {
            source: convert::source(role).into(),
            text: text.expose().to_owned(),
        });
        match self.ask(act).await? {
            Outcome::Accepted(_) => Ok(()),
            _ => Err(UNFIT),
        }
    }

    async fn compose(
        &self,
        base: &Plaintext,
        fragments: &[Plaintext],
    ) -> Result<Plaintext, RenderError> {
        self.ask_text(composing(base, fragments, wire::Mode::Unspecified))
            .await
    }

    async fn compose_and_validate(
        &self,
        base: &Plaintext,
        fragments: &[Plaintext],
        mode: Platform,
    ) -> Result<(Plaintext, Option<Validation>), RenderError> {
        let act = composing(base, fragments, convert::mode(mode));
        match self.ask(act).await? {
            Outcome::Text(text) => Ok((Plaintext::new(text), None)),
            Outcome::Validated(wire::Validated { text, verdict }) => {
                Ok((Plaintext::new(text), verdict.map(convert::validation)))
            }
            _ => Err(UNFIT),
        }
    }

    async fn validate(
        &self,
        configuration: &Plaintext,
        mode: Platform,
    ) -> Result<Validation, RenderError> {
        let act = Act::Validate(wire::Validate {
            config: configuration.expose().to_owned(),
            mode: convert::mode(mode).into(),
        });
        match self.ask(act).await? {
            Outcome::Verdict(verdict) => Ok(convert::validation(verdict)),
            _ => Err(UNFIT),
        }
    }
}
