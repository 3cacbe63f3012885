//! Collections: what an input does to their rows, and which rows can be relied on.

use std::collections::BTreeMap;

use bronzeward_words::id::PrincipalId;
use bronzeward_words::observed::{CollectionStatus, Coverage, FailureCode};
use bronzeward_words::rules::{Rule, Rules};
use serde::{Deserialize, Serialize};

use crate::input::Input;
use crate::output::Part;
use crate::value::Value;

/// Where a read stands among a producer's: the later time wins, then the higher sequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place {
    pub read_at: i64,
    pub sequence: i64,
}

/// The input that something was read by.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Source {
    pub place: Place,
    pub submission_id: String,
    pub sender: PrincipalId,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Collection {
    pub producer: String,
    pub name: String,
    /// The hash of the recipe of its last record; none once that recipe was replaced.
    pub recipe: Option<String>,
    /// None before its first input. It never moves back.
    pub latest: Option<Place>,
    pub complete: Option<Source>,
    /// Why its latest part gave no rows.
    pub failure: Option<FailureCode>,
    /// What was read at this place or before is not usable.
    pub floor: Option<Place>,
    pub rows: i64,
    pub authority_epoch: i64,
}

/// A row that is not gone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub key: String,
    pub name: Option<String>,
    pub values: BTreeMap<String, Value>,
    /// The read that wrote it. A complete read that found it unchanged wrote nothing, so ask
    /// [`Collection::source_of`].
    pub written_by: Source,
}

/// By their keys.
pub type Rows = BTreeMap<String, Row>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RowChanges {
    pub written: Vec<Row>,
    pub gone: Vec<String>,
}

impl Collection {
    pub fn new(producer: &str, name: &str) -> Self {
        Self {
            producer: producer.to_owned(),
            name: name.to_owned(),
            ..Self::default()
        }
    }

    pub const fn status(&self) -> CollectionStatus {
        match (&self.latest, &self.recipe, &self.failure) {
            (None, _, _) => CollectionStatus::NotReported,
            (_, None, _) => CollectionStatus::ConfigurationInvalid,
            (_, _, Some(_)) => CollectionStatus::Failed,
            _ => CollectionStatus::Available,
        }
    }

    /// The last read that showed the row.
    pub fn source_of<'s>(&'s self, row: &'s Row) -> &'s Source {
        let complete = self.complete.as_ref();
        let newer = complete.filter(|complete| complete.place > row.written_by.place);
        newer.unwrap_or(&row.written_by)
    }

    pub fn is_usable(&self, read: &Source) -> bool {
        Some(read.place) > self.floor
    }

    /// Whether a read at this place would change it.
    pub fn takes(&self, rules: &impl Rules, place: Place) -> bool {
        rules.holds(Rule::NewerReadStands, Some(place) > self.latest)
    }

    /// Its producer has this recipe from now on, or is gone. Whether that changed it.
    pub fn follow(&mut self, rules: &impl Rules, recipe: Option<&str>) -> bool {
        let stands = self.recipe.is_none() || self.recipe.as_deref() == recipe;
        if rules.holds(Rule::RecipeIsCurrent, stands) {
            return false;
        }
        self.recipe = None;
        self.floor = self.latest;
        self.authority_epoch += 1;
        true
    }

    /// Records its part of an input that it [takes](Self::takes), which `recipe` gave.
    #[must_use]
    pub fn record(
        &mut self,
        rules: &impl Rules,
        rows: &Rows,
        input: &Input,
        recipe: &str,
        part: Part,
    ) -> RowChanges {
        let source = Source {
            place: input.place(),
            submission_id: input.submission_id.clone(),
            sender: input.sender,
        };
        self.latest = self.latest.max(Some(source.place));
        self.recipe = Some(recipe.to_owned());
        self.failure = part.as_ref().err().copied();
        let Ok(reported) = part else {
            self.floor = rules
                .when(Rule::FailureUnusable, source.place)
                .max(self.floor);
            self.authority_epoch += 1;
            return RowChanges::default();
        };
        let complete = input.collections.get(&self.name) == Some(&Coverage::Complete);
        let keeps_others = match complete {
            true => rules.when(Rule::CompleteReplaces, ()).is_none(),
            false => rules.when(Rule::PartialKeepsOthers, ()).is_some(),
        };
        let unreported = rows.keys().filter(|key| !reported.contains_key(*key));
        let gone: Vec<String> = unreported.filter(|_| !keeps_others).cloned().collect();
        let added = reported
            .keys()
            .filter(|key| !rows.contains_key(*key))
            .count();
        self.rows = (rows.len() + added - gone.len()) as i64;
        let written = reported.into_iter().filter_map(|(key, new)| {
            let same = |old: &Row| old.name == new.name && old.values == new.values;
            (!complete || !rows.get(&key).is_some_and(same)).then(|| Row {
                key,
                name: new.name,
                values: new.values,
                written_by: source.clone(),
            })
        });
        let written = written.collect();
        if complete {
            self.complete = Some(source);
        }
        RowChanges { written, gone }
    }
}
