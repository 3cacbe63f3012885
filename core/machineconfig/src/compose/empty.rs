//! Keeps the import base's empty members in the artifact, before it is validated and reviewed.

use crate::changes::empty::EmptyMembers;
use crate::refusal::{Refusal, Stage};
use crate::renderer::{Dialogue, Pause, Request, TextFormat};
use crate::secret::Plaintext;
use crate::text::document::Stream;

/// The text of `composed` with them. None, and no question, where it lacks none.
pub fn kept(
    dialogue: &mut Dialogue<'_>,
    empty: &EmptyMembers,
    composed: &Stream,
) -> Result<Option<Plaintext>, Pause> {
    let Some(stream) = empty.added_to(composed) else {
        return Ok(None);
    };
    let format = TextFormat::Stream;
    let mut answers = dialogue.ask(vec![Request::Encode { format, stream }])?;
    match answers.pop().ok_or(Pause::Misanswered)?.text()? {
        Ok(text) => Ok(Some(text)),
        Err(_) => Err(Refusal::new(Stage::Compose, "composition", Vec::new()).into()),
    }
}
