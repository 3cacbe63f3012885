//! Where a start begins: from its host's disk, or from what is stored.

use bronzeward_words::rules::{Rule, Rules};
use serde::{Deserialize, Serialize};

use crate::keys::{self, Extent};
use crate::{Custody, PackingList, Stay, StoredCopy};

/// Which tenure last had a stay's folder whole, and in which boot of the machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tag {
    pub tenure: u64,
    pub boot: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Beginning {
    /// The disk holds every write of this tenure, and nobody has written since.
    Disk {
        kept: u64,
    },
    Stored(Origin),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// No tenure ever opened.
    Nothing,
    Lineage {
        extent: Extent,
        closed_at: Option<u64>,
    },
    List(PackingList),
}

impl Custody {
    /// For a start in this stay, whose folder has this tag.
    pub fn beginning(
        &self,
        rules: &impl Rules,
        stay: &Stay,
        tag: Option<&Tag>,
        boot: &str,
    ) -> Beginning {
        let wrote_last = |tag: &Tag| {
            self.tenure.as_ref().is_some_and(|last| {
                // Its agent may have died between beginning it and writing the tag.
                let named = tag.tenure == last.number || Some(tag.tenure) == last.kept;
                named && last.stay == stay.id
            })
        };
        match tag {
            Some(tag)
                if rules.holds(Rule::DiskOfLastTenure, wrote_last(tag))
                    && rules.holds(Rule::DiskOfThisBoot, tag.boot == boot) =>
            {
                Beginning::Disk { kept: tag.tenure }
            }
            _ => Beginning::Stored(self.origin(rules, stay)),
        }
    }

    /// The stored copy, if this start may add its changes to it instead of storing everything anew.
    pub fn to_continue(
        &self,
        rules: &impl Rules,
        stay: &Stay,
        from: &Beginning,
    ) -> Option<&StoredCopy> {
        let data = self.data.as_ref()?;
        let ahead = matches!(from, Beginning::Disk { .. }) && !self.at_stake().is_empty();
        let quiet = match data.position {
            Some(_) => data.continuable.is_some() && !ahead,
            None => rules.holds(Rule::ContinueOnlyClosed, false),
        };
        (quiet && data.region == stay.region).then_some(data)
    }

    pub fn origin(&self, rules: &impl Rules, stay: &Stay) -> Origin {
        let Some(data) = &self.data else {
            return Origin::Nothing;
        };
        let list = self.moving.as_ref().and_then(|moving| moving.list.as_ref());
        let list = list.filter(|list| list.extent.region == stay.region);
        if let Some(list) = list.filter(|_| data.region != stay.region) {
            return Origin::List(list.clone());
        }
        let newer = self
            .tenure
            .as_ref()
            .filter(|last| last.lineage != data.lineage && !rules.enforced(Rule::StoredCopyOnly));
        match newer {
            Some(last) => Origin::Lineage {
                extent: Extent {
                    region: stay.region.clone(),
                    prefix: keys::lineage(self.app, last.lineage),
                },
                closed_at: None,
            },
            None => Origin::Lineage {
                extent: data.extent(self.app),
                closed_at: data.position,
            },
        }
    }
}
