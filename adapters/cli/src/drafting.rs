//! The draft that a context works on, and changes to it.

use bronzeward_client::api::bodies::draft::{CreateDraft, Draft, DraftEntry, DraftState};
use bronzeward_client::api::routes::{self, Endpoint};
use bronzeward_words::id::{ClusterId, DraftId, MachineId};

use crate::failure::{Done, Failure};
use crate::session::{Got, Session};
use crate::value;

pub struct Drafting<'a> {
    s: &'a Session,
    /// As it was read. Only its ETag follows the changes made here.
    pub draft: Got<Draft>,
}

impl<'a> Drafting<'a> {
    pub fn read(s: &'a Session, draft: DraftId) -> Done<Self> {
        Ok(Self {
            s,
            draft: s.read(routes::ReadDraft { draft })?,
        })
    }

    /// The draft that was named, or else the context's last one, in whatever state.
    pub fn named(s: &'a Session, given: Option<&str>) -> Done<Self> {
        match given {
            Some(given) => Self::read(s, s.id("draft", routes::ListDrafts, given)?),
            None => Self::last(s, s.cluster()?.id)?.ok_or_else(|| {
                Failure::new("You have no draft of this cluster.").next("Begin one with `bronzectl edit NAME`, or name somebody else's.\nbronzectl draft list")
            }),
        }
    }

    fn last(s: &'a Session, cluster: ClusterId) -> Done<Option<Self>> {
        match s
            .state
            .memory()
            .drafts
            .get(&cluster)
            .map(|draft| Self::read(s, *draft))
        {
            // A restore can have taken it away.
            Some(Err(failure)) if failure.is("not-found") => Ok(None),
            read => read.transpose(),
        }
    }

    /// The context's last draft, if it is open.
    pub fn current(s: &'a Session, cluster: ClusterId) -> Done<Option<Self>> {
        Ok(Self::last(s, cluster)?.filter(|last| last.draft.state == DraftState::Open))
    }

    pub fn current_or_new(s: &'a Session, cluster: ClusterId, title: &str) -> Done<Self> {
        if let Some(current) = Self::current(s, cluster)? {
            return Ok(current);
        }
        let new = Self::create(s, cluster, title)?;
        new.remember();
        Ok(new)
    }

    /// A new draft, which does not become the context's.
    pub fn create(s: &'a Session, cluster: ClusterId, title: &str) -> Done<Self> {
        let title = value::text("The title", title)?;
        // A repeated request is answered with the draft as it was at first.
        // Where an earlier run under this key discarded it, asking again takes the next key.
        let body = CreateDraft { cluster, title };
        loop {
            let made = Self::read(s, s.write(routes::CreateDraft, &body)?.id)?;
            if made.draft.state != DraftState::Discarded {
                return Ok(made);
            }
        }
    }

    pub fn remember(&self) {
        let Draft { id, cluster, .. } = self.draft.body;
        if let Err(failure) = self
            .s
            .state
            .remember(|memory| memory.drafts.extend([(cluster, id)]))
        {
            self.s.out.note(format!(
                "Later commands will not know draft {id}: {}",
                failure.why
            ));
        }
    }

    /// A write that is refused if somebody else has changed the draft.
    pub fn change<E: Endpoint>(&mut self, route: E, body: &E::Request) -> Done<Got<E::Answer>> {
        let answer = self.s.write_at(self.draft.etag.as_deref(), route, body)?;
        if answer.etag.is_some() {
            self.draft.etag.clone_from(&answer.etag);
        }
        Ok(answer)
    }

    pub fn imports(&self, machine: MachineId) -> bool {
        self.draft
            .entries
            .iter()
            .any(|entry| matches!(entry, DraftEntry::ImportBase(base) if base.machine == machine))
    }
}
