//! Reading `match_on`, and the names of properties.

use bronzeward_words::observed::ModuleRule::{self, Match};
use regex::Regex;

use super::item::Item;
use crate::desired::is_malformed;
use crate::vertex::{Condition, Operator};

const OPERATORS: &str = "value, not, contains, excludes, exists, empty, greater, lower, regexp";

pub(super) fn conditions(list: Option<&Item<'_>>) -> Vec<Condition> {
    let each = Item::elements_of(list, Match).iter();
    each.filter_map(condition).collect()
}

fn condition(item: &Item<'_>) -> Option<Condition> {
    if item.is_list() {
        return Some(Condition::All(conditions(Some(item))));
    }
    let members = item.members(Match);
    if let ([_], Some(or)) = (members, item.get("or")) {
        if or.is_list() && or.elements(Match).is_empty() {
            or.flaw(Match, "has no condition");
        }
        return Some(Condition::Or(conditions(Some(or))));
    }
    let asked = members.iter().filter(|member| member.name != "property");
    let asked: Vec<Option<Operator>> = asked.map(operator).collect();
    let named = item.get("property");
    let name = named.and_then(|named| property(named, Match));
    if item.is_table() && (named.is_none() || asked.len() != 1) {
        let message = format!("has a condition that is not `property` with one of: {OPERATORS}");
        item.flaw(Match, &message);
    }
    Some(Condition::Property(name?, asked.into_iter().next()??))
}

fn operator(item: &Item<'_>) -> Option<Operator> {
    let bound = || {
        let json = Some(item.json(Match)?).filter(|json| json.is_number() || json.is_string());
        item.expect(json, Match, "must be a number or a text")
    };
    match item.name.as_str() {
        "value" => item.json(Match).map(Operator::Value),
        "not" => item.json(Match).map(Operator::Not),
        "contains" => item.json(Match).map(Operator::Contains),
        "excludes" => item.json(Match).map(Operator::Excludes),
        "exists" => item.truth(Match).map(Operator::Exists),
        "empty" => item.truth(Match).map(Operator::Empty),
        "greater" => bound().map(Operator::Greater),
        "lower" => bound().map(Operator::Lower),
        "regexp" => {
            let pattern = item.text(Match)?;
            item.expect(Regex::new(pattern).ok(), Match, "is no regular expression")?;
            Some(Operator::Regexp(pattern.to_owned()))
        }
        _ => item.expect(None, Match, &format!("is none of: {OPERATORS}")),
    }
}

pub(super) fn property(item: &Item<'_>, rule: ModuleRule) -> Option<String> {
    let name = Some(item.as_name(rule)?).filter(|name| !is_malformed(name));
    let message = "is no path like `doc[0]/machine/type` or `doc[HostnameConfig]/hostname`; \
                   in a key `/` is `~1` and `~` is `~0`, and none leads into a text";
    item.expect(name, rule, message).map(str::to_owned)
}
