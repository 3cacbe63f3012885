//! Reads a configuration to its end, however much is wrong with it.
//!
//! A reader of forms stops at the first fault. So each faulty value is taken out, or gets a stand-in
//! where one is required, and the reading begins again.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::{Value, json};
use serde_path_to_error::Segment;

use super::{Config, Faults, paths};

/// How the reader's message ends, and the rule for it. The message itself may quote the value.
const FORMS: [(&str, &str); 9] = [
    (
        "not a duration",
        "is a whole number with ms, s, m or h, as 30s",
    ),
    ("not a size", "is a whole number with KiB, MiB or GiB"),
    ("socket address syntax", "is an IP address with a port"),
    ("socket address", "is an IP address with a port"),
    ("a boolean", "is true or false"),
    ("a sequence", "is a list"),
    ("string", "is text; a length or a size has its unit"),
    ("expected usize", "is a whole number"),
    ("expected u8", "is a small whole number"),
];

impl Config {
    /// Every fault of a file, with those that `further` finds; the configuration if there is none.
    pub(crate) fn examine(
        file: &Path,
        further: impl FnOnce(&Config, &mut Faults),
    ) -> Result<Config, Faults> {
        let mut faults = Faults::default();
        let read = tree(file, &mut faults).and_then(|tree| mended(tree, &mut faults));
        let Some(mut config) = read else {
            return Err(faults);
        };
        let folder = file.parent().unwrap_or(Path::new("."));
        let credentials = std::env::var_os(paths::CREDENTIALS);
        faults
            .0
            .extend(paths::resolve(&mut config, folder, credentials).0);
        let mut later = Faults::default();
        config.check_all(&mut later);
        further(&config, &mut later);
        // What is said of a stand-in is not about the file.
        later.0.retain(|one| {
            !faults
                .0
                .iter()
                .any(|known| within(&one.place, &known.place))
        });
        for fault in later.0 {
            if !faults.0.contains(&fault) {
                faults.0.push(fault);
            }
        }
        if faults.0.is_empty() {
            Ok(config)
        } else {
            Err(faults)
        }
    }
}

fn within(place: &str, outer: &str) -> bool {
    let rest = place.strip_prefix(outer);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}

fn tree(file: &Path, faults: &mut Faults) -> Option<Value> {
    let Ok(text) = std::fs::read_to_string(file) else {
        faults.add("file", "can be read as text");
        return None;
    };
    let line = match serde_saphyr::from_str(&text) {
        Ok(tree @ Value::Object(_)) => return Some(tree),
        Ok(_) => None,
        Err(error) => error.location().map(|at| format!("line {}", at.line())),
    };
    faults.add(
        line.as_deref().unwrap_or("file"),
        "is YAML: one document of distinct keys",
    );
    None
}

fn mended(mut tree: Value, faults: &mut Faults) -> Option<Config> {
    // One of these has the form of each required key. The length is above every default.
    let stand_ins = [
        json!({}),
        json!("168h"),
        json!("127.0.0.1:0"),
        json!("kubernetes"),
    ];
    let mut tried = BTreeMap::<String, usize>::new();
    loop {
        let error = match serde_path_to_error::deserialize(&tree) {
            Ok(config) => return Some(config),
            Err(error) => error,
        };
        let (mut place, message) = (error.path().to_string(), error.inner().to_string());
        let mut steps: Vec<Segment> = error.path().iter().cloned().collect();
        let missing = message.strip_prefix("missing field `");
        if let Some(key) = missing.map(|rest| rest.trim_end_matches('`').to_owned()) {
            place = format!("{place}.{key}").trim_start_matches('.').to_owned();
            steps.push(Segment::Map { key });
        }
        if !faults.0.iter().any(|known| within(&place, &known.place)) {
            // Without its space, `{password:VALUE}` is one key.
            let key = place.split([':', '=', ' ']).next().unwrap_or_default();
            faults.add(key.replace(char::is_control, "?"), rule(&message));
        }
        // A mapping in the place of a word is one fault, whatever it holds.
        let word = steps
            .iter()
            .position(|step| matches!(step, Segment::Enum { .. }));
        steps.truncate(word.unwrap_or(steps.len()));
        let (last, way) = steps.split_last()?;
        let holder = way.iter().try_fold(&mut tree, inside)?;
        match (holder, last) {
            (Value::Object(block), Segment::Map { key }) if missing.is_none() => {
                block.remove(key)?;
            }
            (holder, last) => {
                let times = tried.entry(place).or_default();
                *inside(holder, last)? = stand_ins.get(*times)?.clone();
                *times += 1;
            }
        }
    }
}

fn inside<'a>(holder: &'a mut Value, step: &Segment) -> Option<&'a mut Value> {
    match step {
        Segment::Seq { index } => holder.get_mut(index),
        Segment::Map { key } => Some(holder.as_object_mut()?.entry(key).or_insert(Value::Null)),
        Segment::Enum { .. } | Segment::Unknown => None,
    }
}

fn rule(message: &str) -> &'static str {
    if message.starts_with("missing field") {
        return "is required";
    }
    if message.starts_with("unknown field") {
        return "is a key that this version knows";
    }
    let form = FORMS.iter().find(|(end, _)| message.ends_with(end));
    form.map_or(
        "has the form that the configuration's reference gives",
        |(_, rule)| rule,
    )
}
