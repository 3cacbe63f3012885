//! The forms in which a resolved value is looked for: its text, its base64, and its canonical
//! base64 where the text is base64 itself.
//!
//! The output check and redaction share them: what one refuses, the other hides. Integers and
//! booleans have no form.

use std::collections::BTreeSet;
use std::ops::Range;

use zeroize::Zeroizing;

use crate::ingest::telling::telling;
use crate::secret::{Value, base64, canonical_base64};

#[derive(Clone)]
struct Form {
    text: Zeroizing<String>,
    /// A mapping's key: a common word, so it counts only as a whole token.
    key: bool,
}

/// The bytes in the middle of a form, by which it is looked up. Keys and certificates begin and
/// end alike. What is shorter tells nothing.
type Middle = [u8; 4];

/// Every form of a set of values.
///
/// A publication has the values of all its machines and looks for them in every text of each, so a
/// search does not take longer by the forms that are not there.
#[derive(Clone, Default)]
pub struct Forms {
    /// In the order of their texts.
    forms: Vec<Form>,
    /// In ascending order, each with its form's position.
    middles: Zeroizing<Vec<(u32, usize)>>,
}

impl Form {
    /// The stored form, its standard base64, and the canonical form of one that is
    /// base64 itself.
    fn all_of(text: &str, key: bool) -> Vec<Form> {
        // An ordinary word tells nothing where it stands again, in base64 neither.
        if !telling(text) {
            return Vec::new();
        }
        let texts = [text.to_string(), base64(text)].into_iter();
        let texts = texts.chain(canonical_base64(text)).map(Zeroizing::new);
        texts.map(|text| Form { text, key }).collect()
    }

    fn middle(&self) -> Option<u32> {
        let from = self.text.len().checked_sub(size_of::<Middle>())? / 2;
        number(&self.text.as_bytes()[from..])
    }
}

fn number(bytes: &[u8]) -> Option<u32> {
    bytes.first_chunk().copied().map(u32::from_le_bytes)
}

impl Forms {
    pub fn of<'a>(values: impl IntoIterator<Item = &'a Value>) -> Forms {
        let mut forms = Vec::new();
        for value in values {
            for text in value.strings() {
                forms.extend(Form::all_of(text.expose(), false));
            }
            for key in value.keys() {
                forms.extend(Form::all_of(key, true));
            }
        }
        forms.sort_by(|one, other| (&*one.text, one.key).cmp(&(&*other.text, other.key)));
        forms.dedup_by(|one, other| one.text == other.text && one.key == other.key);
        let mut middles = Zeroizing::new(Vec::with_capacity(forms.len()));
        let placed = forms.iter().enumerate();
        middles.extend(placed.filter_map(|(position, form)| Some((form.middle()?, position))));
        middles.sort_unstable();
        Forms { forms, middles }
    }

    pub fn is_empty(&self) -> bool {
        self.forms.is_empty()
    }

    /// Whether a text is a form.
    pub fn equals(&self, text: &str) -> bool {
        let found = self.forms.binary_search_by(|form| (**form.text).cmp(text));
        found.is_ok()
    }

    /// Whether a text holds a copy of a string's form.
    pub fn string_in(&self, text: &str) -> bool {
        self.near(text)
            .any(|form| !form.key && text.contains(&*form.text))
    }

    /// Whether a text holds a key as a whole token.
    pub fn key_in(&self, text: &str) -> bool {
        self.near(text)
            .any(|form| form.key && !tokens_at(text, &form.text).is_empty())
    }

    pub fn any_in(&self, text: &str) -> bool {
        self.near(text).any(|form| match form.key {
            true => !tokens_at(text, &form.text).is_empty(),
            false => text.contains(&*form.text),
        })
    }

    /// Whether a text holds any form, keys inside longer words too: for paths, where
    /// hiding too much costs little.
    pub fn anywhere_in(&self, text: &str) -> bool {
        self.near(text).any(|form| text.contains(&*form.text))
    }

    pub fn all(&self) -> impl Iterator<Item = &str> {
        self.forms.iter().map(|form| form.text.as_str())
    }

    /// The forms whose middle stands in a text: no other can.
    fn near(&self, text: &str) -> impl Iterator<Item = &Form> {
        let mut firsts = BTreeSet::new();
        let windows = text.as_bytes().windows(size_of::<Middle>());
        for window in windows.filter_map(number) {
            let first = self.middles.partition_point(|(middle, _)| *middle < window);
            if self
                .middles
                .get(first)
                .is_some_and(|(middle, _)| *middle == window)
            {
                firsts.insert(first);
            }
        }
        firsts.into_iter().flat_map(|first| {
            let from = &self.middles[first..];
            let same = from
                .iter()
                .take_while(move |(middle, _)| *middle == from[0].0);
            same.map(|(_, position)| &self.forms[*position])
        })
    }

    /// The runs of a text that copies cover; copies that overlap or touch are one run, so
    /// that no tail of a longer copy is left.
    pub fn runs(&self, text: &str) -> Vec<Range<usize>> {
        let mut found: Vec<Range<usize>> = Vec::new();
        for form in self.near(text) {
            found.extend(match form.key {
                true => tokens_at(text, &form.text),
                false => occurrences(text, &form.text),
            });
        }
        found.sort_by_key(|run| (run.start, run.end));
        let mut runs: Vec<Range<usize>> = Vec::new();
        for next in found {
            match runs.last_mut() {
                Some(run) if next.start <= run.end => run.end = run.end.max(next.end),
                _ => runs.push(next),
            }
        }
        runs
    }

    /// The text with every run of copies written as `token`.
    pub fn replaced(&self, text: &str, token: &str) -> String {
        let mut written = String::with_capacity(text.len());
        let mut from = 0;
        for run in self.runs(text) {
            written.push_str(&text[from..run.start]);
            written.push_str(token);
            from = run.end;
        }
        written.push_str(&text[from..]);
        written
    }
}

/// Every occurrence, overlapping ones too.
pub fn occurrences(text: &str, part: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    if part.is_empty() {
        return found;
    }
    let mut from = 0;
    while let Some(at) = text[from..].find(part) {
        let start = from + at;
        found.push(start..start + part.len());
        let step = text[start..].chars().next().map_or(1, char::len_utf8);
        from = start + step;
    }
    found
}

/// The occurrences whose neighbouring bytes are no ASCII letter or digit.
pub fn tokens_at(text: &str, token: &str) -> Vec<Range<usize>> {
    let bytes = text.as_bytes();
    occurrences(text, token)
        .into_iter()
        .filter(|run| {
            let before = run.start.checked_sub(1).map(|at| bytes[at]);
            let after = bytes.get(run.end).copied();
            let apart = |byte: Option<u8>| byte.is_none_or(|byte| !byte.is_ascii_alphanumeric());
            apart(before) && apart(after)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::secret::Scalar;
    use std::collections::BTreeMap;

    fn strings(texts: &[&str]) -> Forms {
        let values: Vec<Value> = texts
            .iter()
            .map(|text| Value::Scalar(Scalar::string(*text)))
            .collect();
        Forms::of(&values)
    }

    #[test]
    fn overlapping_and_touching_copies_are_one_run() {
        let forms = strings(&["ab1cd2gh", "gh3ij4mn", "op5qr6uv"]);
        assert_eq!(forms.replaced("<ab1cd2gh3ij4mnop5qr6uv>", "#"), "<#>");
        assert_eq!(forms.replaced("ab1cd2gh op5qr6uv", "#"), "# #");
    }

    #[test]
    fn an_ordinary_word_has_no_form_and_a_password_has_its_base64_too() {
        assert!(strings(&["harbor", "pw1", "on"]).is_empty());
        let forms = strings(&["Quarz-19-Dorsch"]);
        assert!(forms.equals("Quarz-19-Dorsch"));
        assert!(forms.any_in("x UXVhcnotMTktRG9yc2No y"));
    }

    #[test]
    fn among_many_forms_with_one_middle_each_is_found_wherever_it_stands_and_no_other() {
        let text = |number: usize| format!("{number:04}x7Qmiddle9Zk{number:04}");
        let texts: Vec<String> = (0..300).step_by(2).map(text).collect();
        let forms = strings(&texts.iter().map(String::as_str).collect::<Vec<_>>());
        for number in 0..300 {
            let (text, held) = (text(number), number % 2 == 0);
            assert_eq!(forms.equals(&text), held, "{number}");
            for around in [text.clone(), format!("é{text}"), format!("{text}é")] {
                assert_eq!(forms.string_in(&around), held, "{number}");
                assert_eq!(forms.replaced(&around, "#").contains('#'), held, "{number}");
            }
        }
    }

    #[test]
    fn a_key_counts_as_a_whole_token_only() {
        let mapping = Value::Mapping(BTreeMap::from([(
            "login-of-wren".to_string(),
            Scalar::Boolean(true),
        )]));
        let forms = Forms::of([&mapping]);
        assert!(!forms.any_in("login-of-wrens"));
        assert!(!forms.any_in("1login-of-wren"));
        assert!(forms.any_in("a login-of-wren: b"));
        assert!(forms.any_in("the_login-of-wren_"));
    }
}
