//! A difference as a merge request's comment: the summary first, and each change once.

use bronzeward_client::api::bodies::plan::PlanChange;
use bronzeward_client::api::bodies::preview::PreviewResult;
use bronzeward_client::wording::{self, count};
use bronzeward_words::id::MachineId;
use similar::TextDiff;

use crate::value::joined;

/// More lines than this are folded.
const OPEN_LINES: usize = 12;
/// Of all lines together, so that the comment stays below 60,000 characters; GitHub takes 65,536.
const ROOM: usize = 55_000;
/// So that one large value does not crowd out the other changes.
const BLOCK_LINES: usize = 60;
const LINE_LENGTH: usize = 400;
const NAMED_MACHINES: usize = 10;

pub struct Comment {
    pub summary: String,
    /// The lines of each change.
    pub blocks: Vec<Vec<String>>,
}

fn heading(machines: &[&str]) -> String {
    let named = joined(machines.iter().take(NAMED_MACHINES));
    let more = match machines.len().saturating_sub(NAMED_MACHINES) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    format!("@@ {}: {named}{more} @@", count(machines.len(), "machine"))
}

fn lines(change: &PlanChange) -> Vec<String> {
    let field = wording::field(change);
    let mut lines = vec![format!(
        "  {field}  ({}; from {})",
        wording::effect(change),
        wording::source(change)
    )];
    let broken = [&change.was, &change.now]
        .into_iter()
        .flatten()
        .all(|text| text.ends_with('\n'));
    let end = if broken { "" } else { "\n" };
    let was = change
        .was
        .as_ref()
        .map(|_| wording::was(change) + end)
        .unwrap_or_default();
    let now = change
        .now
        .as_ref()
        .map(|_| wording::now(change) + end)
        .unwrap_or_default();
    let diff = TextDiff::from_lines(&was, &now);
    for (at, hunk) in diff
        .unified_diff()
        .context_radius(2)
        .iter_hunks()
        .enumerate()
    {
        lines.extend((at > 0).then(|| "    …".to_owned()));
        lines.extend(
            hunk.iter_changes()
                .map(|line| format!("{}   {}", line.tag(), line.value().trim_end_matches('\n'))),
        );
    }
    lines
}

impl Comment {
    /// `sources` are shown where no machine changes.
    pub fn of_preview(
        cluster: &str,
        result: &PreviewResult,
        called: impl Fn(MachineId) -> String,
        sources: Vec<Vec<String>>,
    ) -> Self {
        let mut machines =
            Vec::from_iter(result.machines.iter().map(|one| (called(one.machine), one)));
        machines.sort_by(|one, other| one.0.cmp(&other.0));
        let single = machines.iter().flat_map(|(name, one)| {
            one.changes
                .chunks(1)
                .map(move |change| (name.as_str(), change))
        });
        let mut groups = wording::group(single);
        groups.sort_by_key(|group| {
            (
                std::cmp::Reverse(group.machines.len()),
                group.machines.clone(),
            )
        });
        let changed = machines
            .iter()
            .filter(|(_, one)| !one.changes.is_empty())
            .count();
        let (all, effects) = (
            count(machines.len(), "machine"),
            wording::effects(groups.iter().flat_map(|group| group.changes)),
        );
        let mut summary = match changed {
            0 => format!("{cluster}: the folder differs, and no machine shows a change"),
            _ => format!(
                "{cluster}: {} on {changed} of {all}; {effects}",
                count(groups.len(), "change")
            ),
        };
        let mut blocks = Vec::new();
        let withheld = Vec::from_iter(
            machines
                .iter()
                .filter(|(_, one)| one.withheld)
                .map(|(name, _)| name.clone()),
        );
        let left_out = Vec::from_iter(result.left_out.iter().map(|one| called(one.machine)));
        for (names, how, why) in [
            (
                withheld,
                "withheld",
                "the configuration cannot be shown without a secret",
            ),
            (
                left_out,
                "left out",
                "the server has no renderer for this Talos version",
            ),
        ] {
            if !names.is_empty() {
                summary += &format!("; {} {how}", count(names.len(), "machine"));
                blocks.push(vec![
                    heading(&Vec::from_iter(names.iter().map(String::as_str))),
                    format!("! {how}: {why}"),
                ]);
            }
        }
        for alike in groups.chunk_by(|one, other| one.machines == other.machines) {
            let mut heading = Some(heading(&alike[0].machines));
            for change in alike.iter().flat_map(|group| group.changes) {
                blocks.push(heading.take().into_iter().chain(lines(change)).collect());
            }
        }
        if changed == 0 {
            blocks.extend(sources);
        }
        Self { summary, blocks }
    }

    pub fn markdown(&self) -> String {
        let summary = format!("**{}**", crate::out::markdown(&self.summary));
        let (mut text, mut left) = (String::new(), self.blocks.len());
        for block in self.blocks.iter().map(|block| shortened(block)) {
            if text.chars().count() + block.chars().count() > ROOM {
                break;
            }
            text += &block;
            left -= 1;
        }
        // No value can end a fence that is longer than its own runs of backticks.
        let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
        let fence = "`".repeat(longest.max(2) + 1);
        let code = format!("{fence}diff\n{text}{fence}");
        let rest = match left {
            0 => String::new(),
            _ => format!(
                "\n\n{} did not fit here. `bronzectl diff` shows all without `-o markdown`.",
                count(left, "change")
            ),
        };
        match text.lines().count() {
            0 => summary,
            1..=OPEN_LINES => format!("{summary}\n\n{code}{rest}"),
            _ => format!(
                "{summary}\n\n<details><summary>The changes</summary>\n\n{code}\n\n</details>{rest}"
            ),
        }
    }
}

fn shortened(block: &[String]) -> String {
    let mut text = String::new();
    for line in block.iter().take(BLOCK_LINES) {
        let cut = if line.chars().count() > LINE_LENGTH {
            "… (cut)"
        } else {
            ""
        };
        text += &format!("{line:.LINE_LENGTH$}{cut}\n");
    }
    if block.len() > BLOCK_LINES {
        text += &format!("    … {} cut\n", count(block.len() - BLOCK_LINES, "line"));
    }
    text
}
