//! The files of a folder by their paths: which are read, and what is wrong with them.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Included, Unbounded};

use bronzeward_words::canonical::Digest;
use bronzeward_words::observed::ModuleRule;

use super::item::Item;
use super::{File, FileMark, Flaw};
use crate::limits::MODULES_BYTES;
use crate::secret::holds_secret;

const PATH_BYTES: usize = 1024;
/// Each action has its own copy of what it shares with others.
const COPIED_BYTES: usize = 10 * MODULES_BYTES;

pub(super) struct Folder<'f> {
    files: BTreeMap<&'f str, (&'f File, FileMark)>,
    flaws: RefCell<BTreeSet<Flaw>>,
    /// Files that nothing has read so far, and parts of files that do nothing.
    unused: RefCell<BTreeSet<String>>,
    copied: Cell<usize>,
}

impl<'f> Folder<'f> {
    pub fn new(files: &'f [File]) -> Self {
        let mut folder = Self {
            files: BTreeMap::new(),
            flaws: RefCell::default(),
            unused: RefCell::default(),
            copied: Cell::new(0),
        };
        for file in files {
            folder.add(file);
        }
        for path in folder.files.keys() {
            if folder.below(path).next().is_some() {
                folder.flaw(path, 1, ModuleRule::Path, "it is a file and a folder");
            }
        }
        let bytes: usize = files.iter().map(|file| file.content.len()).sum();
        let largest = folder.files.values().map(|(file, _)| file);
        let largest = largest.max_by_key(|file| file.content.len());
        if let Some(file) = largest.filter(|_| bytes > MODULES_BYTES) {
            let message = "all files together have more than 3 MiB; this is the largest";
            folder.flaw(&file.path, 1, ModuleRule::Size, message);
        }
        folder
    }

    fn add(&mut self, file: &'f File) {
        let path = file.path.as_str();
        if path.len() > PATH_BYTES || path.is_empty() || inside(path).as_deref() != Some(path) {
            let shown = path.chars().take(PATH_BYTES);
            let shown: String = shown
                .map(|c| if c.is_control() { '?' } else { c })
                .collect();
            let message = "a path has at most 1,024 bytes and leads into the folder, with `/` \
                           between its parts and without `.` or `..`";
            return self.flaw(&shown, 1, ModuleRule::Path, message);
        }
        for line in secret_lines(&String::from_utf8_lossy(&file.content)) {
            self.secret(path, line);
        }
        let mark = FileMark {
            sha256: Digest::of(&file.content).hex(),
            executable: file.executable,
        };
        if self.files.insert(path, (file, mark)).is_some() {
            self.flaw(path, 1, ModuleRule::Path, "two files have this path");
        }
        self.unused.get_mut().insert(path.to_owned());
    }

    pub fn flaw(&self, path: &str, line: u32, rule: ModuleRule, message: impl Into<String>) {
        self.flaws.borrow_mut().insert(Flaw {
            path: path.to_owned(),
            line,
            rule,
            message: message.into(),
        });
    }

    pub fn secret(&self, path: &str, line: u32) {
        let message = "this looks like a secret; a command gets one as `${secrets.a.b}` in `env`";
        self.flaw(path, line, ModuleRule::Secret, message);
    }

    pub fn paths(&self) -> impl Iterator<Item = &'f str> {
        self.files.keys().copied()
    }

    /// The paths of the files in a folder, at any depth. The empty path is the whole folder.
    pub fn below(&self, folder: &str) -> impl Iterator<Item = &'f str> {
        let start = joined(folder, "");
        let from = self.files.range::<str, _>((Included(&*start), Unbounded));
        let paths = from.map(|(path, _)| *path);
        let paths: Vec<_> = paths.take_while(|path| path.starts_with(&start)).collect();
        paths.into_iter()
    }

    pub fn has(&self, path: &str) -> bool {
        self.files.contains_key(path)
    }

    /// This and the two that follow count the file as used.
    pub fn mark(&self, path: &str) -> Option<&FileMark> {
        self.unused.borrow_mut().remove(path);
        self.files.get(path).map(|(_, mark)| mark)
    }

    pub fn text(&self, path: &str, rule: ModuleRule) -> Option<&'f str> {
        self.mark(path)?;
        let file: &'f File = self.files.get(path)?.0;
        let content = file.content.as_slice();
        let valid = content
            .utf8_chunks()
            .next()
            .map_or("", |chunk| chunk.valid());
        let valid = valid.split('\0').next().unwrap_or_default();
        if valid.len() < content.len() {
            let line = Lines::of(valid).at(valid.len());
            self.flaw(path, line, rule, "it is no text in UTF-8: save it as that");
            return None;
        }
        Some(valid.trim_start_matches('\u{feff}'))
    }

    pub fn toml(&self, path: &'f str) -> Option<Item<'_>> {
        Item::parse(self, path, self.text(path, ModuleRule::Syntax)?)
    }

    /// `what` is a file's path, or `path#key`.
    pub fn leave_unused(&self, what: String) {
        self.unused.borrow_mut().insert(what.replace('\0', "?"));
    }

    /// Whether the action that `by` stands in may have a copy of so many bytes.
    pub fn may_copy(&self, bytes: usize, by: &Item<'_>) -> bool {
        self.copied.set(self.copied.get().saturating_add(bytes));
        let room = self.has_room();
        if !room {
            let message = "makes what all actions are given, each for itself, more than 30 MiB";
            by.flaw(ModuleRule::Size, message);
        }
        room
    }

    /// Once it has none it is refused, and no more is copied.
    pub fn has_room(&self) -> bool {
        self.copied.get() <= COPIED_BYTES
    }

    pub fn marks(&self) -> BTreeMap<String, FileMark> {
        let all = self.files.iter();
        all.map(|(path, (_, mark))| ((*path).to_owned(), mark.clone()))
            .collect()
    }

    pub fn unused(&self) -> Vec<String> {
        self.unused.borrow().iter().cloned().collect()
    }

    pub fn flaws(&self) -> Vec<Flaw> {
        self.flaws.borrow().iter().cloned().collect()
    }
}

/// A relative path without its `.` and `..`; none where it leads outside.
pub(super) fn inside(path: &str) -> Option<String> {
    if path.starts_with('/') || path.contains(|c: char| c == '\\' || c.is_control()) {
        return None;
    }
    let mut parts = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => parts.truncate(parts.len().checked_sub(1)?),
            _ => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

pub(super) fn joined(folder: &str, path: &str) -> String {
    match folder {
        "" => path.to_owned(),
        _ => format!("{folder}/{path}"),
    }
}

/// Where the lines of a text end.
pub(super) struct Lines(Vec<usize>);

impl Lines {
    pub fn of(text: &str) -> Self {
        Self(text.match_indices('\n').map(|(at, _)| at).collect())
    }

    pub fn at(&self, byte: usize) -> u32 {
        self.0.partition_point(|end| *end < byte) as u32 + 1
    }
}

fn secret_lines(text: &str) -> Vec<u32> {
    let in_word = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    // Without a digit or quotes, what has the form of a Talos token is a member's name in a program.
    let bare = |word: &str| word.contains(|c: char| c.is_ascii_digit()) && holds_secret(word);
    let holds = |line: &&str| {
        line.split(['"', '\'']).any(holds_secret) || line.split(|c| !in_word(c)).any(bare)
    };
    let lines: Vec<&str> = text.lines().collect();
    // A Talos token alone is not found in the whole text.
    let anywhere = holds_secret(text);
    let suspect = |line: &str| anywhere || line.contains('.');
    let found = (1..)
        .zip(&lines)
        .filter(|(_, line)| suspect(line) && holds(line));
    let found: Vec<u32> = found.map(|(number, _)| number).collect();
    if !found.is_empty() || !anywhere {
        return found;
    }
    // An encoded key whose first words are wrapped.
    let wrapped = lines.windows(2).position(|two| holds_secret(&two.concat()));
    vec![wrapped.unwrap_or_default() as u32 + 1]
}
