//! Ingests stored texts once more, to take out secrets that an earlier version did not know for
//! secrets.
//!
//! The command that asks for it writes the rows, with the service stopped.

use std::collections::BTreeSet;

use bronzeward_core::problem::Problem;
use bronzeward_machineconfig::ingest::Purpose;
use bronzeward_machineconfig::secret::sanitized::Sanitized;
use bronzeward_machineconfig::secret::taken::Taken;
use bronzeward_machineconfig::secret::{Plaintext, Unresolved};

use super::Ingester;
use super::memory::Subject;
use super::pipeline::{Material, Said};
use crate::ingestion::commit::references;
use crate::ports::store::{Find, Read, ReferenceRow};
use crate::world::World;
use bronzeward_words::id::RevisionId;

/// A stored text without the secrets that stood in it.
pub struct Closed {
    pub sanitized: Sanitized,
    /// Of every reference that the text has now.
    pub references: Vec<ReferenceRow>,
    pub taken: Vec<Taken>,
    /// For the texts that were derived from this one.
    pub values: Vec<Plaintext>,
}

impl<W: World> Ingester<W> {
    /// Ingests a stored source once more. None where there was nothing to take; without
    /// `keep` no value is created and nothing but `taken` is to be used.
    pub async fn look_again(
        &self,
        revision: RevisionId,
        keep: bool,
    ) -> Result<Option<Closed>, Problem> {
        let found = self.read(async |reads| {
            Ok(match revision {
                RevisionId::Fragment(id) => {
                    let mut rows = reads.find(&BTreeSet::from([id])).await?;
                    (rows.pop(), None)
                }
                RevisionId::ImportBase(id) => (None, reads.read(id).await?),
                RevisionId::Profile(_) | RevisionId::Assignment(_) => (None, None),
            })
        });
        let (fragment, base) = found.await?;
        let (cluster, purpose, subject, document, declarations) = match (&fragment, &base) {
            (Some(row), _) => (
                row.cluster,
                Purpose::Fragment,
                Subject::Fragment(None, &row.name),
                row.document.clone(),
                row.declarations.clone(),
            ),
            (None, Some(row)) => (
                row.cluster,
                Purpose::Base,
                Subject::Machine(None, row.machine),
                row.document.clone(),
                row.declarations.clone(),
            ),
            (None, None) => return Ok(None),
        };
        let said = Said {
            declarations,
            ..Said::default()
        };
        let place = (cluster, self.db.mint());
        let material = Material {
            cluster,
            claim: place.1,
            purpose,
            node: None,
            subject,
            input: Unresolved::new(document.clone().into_bytes()),
            said: &said,
        };
        let (_, extraction) = self.extracted(material).await?;
        // Comments leave no reference behind.
        if extraction.taken.is_empty() && extraction.sanitized.document() == document {
            return Ok(None);
        }
        let values = extraction.values.iter().flat_map(|value| value.strings());
        let values = values.cloned().collect();
        let taken = extraction.taken.clone();
        if !keep {
            return Ok(Some(Closed {
                sanitized: extraction.sanitized,
                references: Vec::new(),
                taken,
                values,
            }));
        }
        let envelope = self.kept(place, extraction, None).await?;
        Ok(Some(Closed {
            references: references(&envelope),
            sanitized: envelope.sanitized,
            taken,
            values,
        }))
    }
}
