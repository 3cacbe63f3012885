//! Which row belongs to which vertex, and whether they agree. Nothing of it is stored.

use std::collections::BTreeMap;

use bronzeward_words::observed::{
    CollectionStatus, ComparisonReason, ComparisonStatus, MatchReason, MatchState, VertexStatus,
};
use bronzeward_words::rules::{Rule, Rules};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::collection::{Collection, Row, Rows, Source};
use crate::modules::Subscriber;
use crate::value::{Value, types_agree};
use crate::vertex::{Subject, Vertex};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    pub id: String,
    pub property: String,
    pub observed_property: String,
    pub status: ComparisonStatus,
    pub reason: Option<ComparisonReason>,
    pub desired: Value,
    pub observed: Value,
}

/// What a subscriber finds of one vertex, or of a row that belongs to none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub subject: Option<Subject>,
    pub status: VertexStatus,
    pub state: MatchState,
    pub reason: Option<MatchReason>,
    /// Of every row that has the vertex's value.
    pub keys: Vec<String>,
    /// Of the row, where there is exactly one.
    pub row_name: Option<String>,
    /// The read of that row, or the one that proves that there is none.
    pub source: Option<Source>,
    pub comparisons: Vec<Comparison>,
}

/// What a vertex and a row are matched by: equal exactly, with its type.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum By<'v> {
    Text(&'v str),
    Integer(i128),
}

impl<'v> By<'v> {
    fn json(json: &'v Json) -> Option<Self> {
        match json {
            Json::String(text) => Some(Self::Text(text)),
            _ => json.as_number()?.as_i128().map(Self::Integer),
        }
    }

    fn vertex(subscriber: &Subscriber, vertex: &'v Vertex) -> Option<Self> {
        Self::json(vertex.properties.get(&subscriber.match_property)?)
    }

    fn row(subscriber: &Subscriber, row: &'v Row) -> Option<Self> {
        match subscriber.match_observed.as_str() {
            "key" => Some(Self::Text(&row.key)),
            "name" => row.name.as_deref().map(Self::Text),
            value => Self::json(row.values.get(value)?.json()?),
        }
    }
}

/// One subscriber's look at its collection at one time.
pub struct Look<'l, R> {
    pub rules: R,
    pub subscriber: &'l Subscriber,
    pub collection: &'l Collection,
    pub as_of: i64,
}

impl<R: Rules> Look<'_, R> {
    /// A finding for each vertex in their order, then one for each row that belongs to none.
    pub fn findings(&self, vertices: &[&Vertex], rows: &Rows) -> Vec<Finding> {
        let mut sharing: BTreeMap<By<'_>, (usize, Vec<&Row>)> = BTreeMap::new();
        for by in vertices
            .iter()
            .filter_map(|v| By::vertex(self.subscriber, v))
        {
            sharing.entry(by).or_default().0 += 1;
        }
        let mut others = Vec::new();
        for row in rows.values() {
            match By::row(self.subscriber, row).and_then(|by| sharing.get_mut(&by)) {
                Some((_, rows)) => rows.push(row),
                None => others.push(self.unmatched(None, MatchState::ObservedOnly, &[row])),
            }
        }
        let of_vertices = vertices.iter().map(|vertex| {
            match By::vertex(self.subscriber, vertex).and_then(|by| sharing.get(&by)) {
                Some((vertices, rows)) => self.finding(vertex, *vertices, rows),
                None => self.unmatched(Some(vertex), MatchState::InvalidMatch, &[]),
            }
        });
        of_vertices.chain(others).collect()
    }

    fn unmatched(&self, vertex: Option<&Vertex>, state: MatchState, rows: &[&Row]) -> Finding {
        let only = rows.first().filter(|_| rows.len() == 1);
        Finding {
            subject: vertex.map(|vertex| vertex.subject.clone()),
            status: VertexStatus::NotMatched,
            state,
            reason: None,
            keys: rows.iter().map(|row| row.key.clone()).collect(),
            row_name: only.and_then(|row| row.name.clone()),
            source: only.map(|row| self.collection.source_of(row).clone()),
            comparisons: Vec::new(),
        }
    }

    fn finding(&self, vertex: &Vertex, vertices: usize, rows: &[&Row]) -> Finding {
        let unavailable = |reason| Finding {
            reason: Some(reason),
            ..self.unmatched(Some(vertex), MatchState::EvidenceUnavailable, rows)
        };
        if self.collection.status() != CollectionStatus::Available {
            return unavailable(MatchReason::Collection);
        }
        let single = vertices == 1 && rows.len() <= 1;
        if !self.rules.holds(Rule::MatchIsSingle, single) {
            return self.unmatched(Some(vertex), MatchState::Ambiguous, rows);
        }
        let Some(row) = rows.first() else {
            let complete = self.collection.complete.as_ref();
            let proof = complete
                .filter(|read| self.collection.is_usable(read) && self.untimely(read).is_none());
            if !self.rules.holds(Rule::AbsenceProven, proof.is_some()) {
                return unavailable(MatchReason::Unproven);
            }
            return Finding {
                source: proof.cloned(),
                ..self.unmatched(Some(vertex), MatchState::DesiredOnly, rows)
            };
        };
        let read = self.collection.source_of(row);
        if !self.collection.is_usable(read) {
            return unavailable(MatchReason::Unusable);
        }
        let comparisons = self.comparisons(vertex, row, self.untimely(read));
        Finding {
            status: status_of(&comparisons),
            comparisons,
            ..self.unmatched(Some(vertex), MatchState::Matched, &[row])
        }
    }

    fn untimely(&self, read: &Source) -> Option<ComparisonReason> {
        let age = self.as_of - read.place.read_at;
        let fresh = self
            .rules
            .holds(Rule::RowFresh, age <= self.subscriber.max_age);
        (age < 0)
            .then_some(ComparisonReason::Ahead)
            .or((!fresh).then_some(ComparisonReason::Stale))
    }

    fn comparisons(
        &self,
        vertex: &Vertex,
        row: &Row,
        untimely: Option<ComparisonReason>,
    ) -> Vec<Comparison> {
        let each = self.subscriber.compare.iter().map(|compare| {
            let desired = Value::of(vertex.properties.get(&compare.property));
            let observed = row.values.get(&compare.observed_property);
            let observed = observed.cloned().unwrap_or(Value::Missing);
            let equal = untimely.map_or_else(|| equal(&self.rules, &desired, &observed), Err);
            Comparison {
                id: compare.id.clone(),
                property: compare.property.clone(),
                observed_property: compare.observed_property.clone(),
                status: match equal {
                    Ok(true) => ComparisonStatus::Equal,
                    Ok(false) => ComparisonStatus::Difference,
                    Err(_) => ComparisonStatus::Unknown,
                },
                reason: equal.err(),
                desired,
                observed,
            }
        });
        each.collect()
    }
}

/// Whether two values are equal, or why that is not known.
pub fn equal(
    rules: &impl Rules,
    desired: &Value,
    observed: &Value,
) -> Result<bool, ComparisonReason> {
    match (desired, observed) {
        (Value::Missing, _) => Err(ComparisonReason::MissingDesired),
        (_, Value::Missing) => Err(ComparisonReason::MissingObserved),
        (Value::Withheld, _) | (_, Value::Withheld) => Err(ComparisonReason::Withheld),
        (Value::Present(desired), Value::Present(observed)) => {
            let agree = rules.holds(Rule::TypesAgree, types_agree(desired, observed));
            agree
                .then(|| desired == observed)
                .ok_or(ComparisonReason::Type)
        }
    }
}

fn status_of(comparisons: &[Comparison]) -> VertexStatus {
    let any = |status| comparisons.iter().any(|one| one.status == status);
    if any(ComparisonStatus::Difference) {
        VertexStatus::Difference
    } else if any(ComparisonStatus::Unknown) {
        VertexStatus::Unknown
    } else {
        VertexStatus::Converged
    }
}
