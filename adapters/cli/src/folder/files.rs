//! Reads a folder as people and their editors save it, and writes its files.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use bronzeward_words::Layer;
use bronzeward_words::name::Name;

use super::manifest::Manifest;
use super::yaml::{self, Node, Value};
use super::{Folder, Fragment};
use crate::failure::{Done, Failure};

pub const MANIFEST: &str = "bronzeward.yaml";

fn refuse<T>(file: &Path, rule: impl AsRef<str>) -> Done<T> {
    Err(Failure::new(format!(
        "{}: {}.",
        file.display(),
        rule.as_ref()
    )))
}

/// UTF-8, or UTF-16 as PowerShell writes it, with any line ends.
pub fn text(file: &Path) -> Done<String> {
    let bytes = fs::read(file).map_err(|error| Failure::file(file, &error))?;
    let wide = |unit: fn([u8; 2]) -> u16| {
        let (pairs, rest) = bytes.as_chunks();
        String::from_utf16(&Vec::from_iter(pairs.iter().copied().map(unit)))
            .ok()
            .filter(|_| rest.is_empty())
    };
    let text = match bytes[..] {
        [0xff, 0xfe, ..] => wide(u16::from_le_bytes),
        [0xfe, 0xff, ..] => wide(u16::from_be_bytes),
        _ => String::from_utf8(bytes).ok(),
    };
    match text {
        Some(text) => Ok(text
            .trim_start_matches('\u{feff}')
            .replace("\r\n", "\n")
            .replace('\r', "\n")),
        None => refuse(file, "save this file as UTF-8"),
    }
}

/// A file of one document.
pub fn document(file: &Path) -> Done<Node> {
    let mut documents = yaml::parse(&text(file)?).map_err(|fault| fault.of(file))?;
    match (documents.pop(), documents.is_empty()) {
        (Some(only), true) => Ok(only),
        _ => refuse(file, "it must hold exactly one YAML document"),
    }
}

/// Whole or not at all: YAML that is cut off often still reads. A link and a mode stay.
pub fn write(file: &Path, text: &str) -> Done {
    let replace = || -> io::Result<()> {
        let file = fs::canonicalize(file).unwrap_or_else(|_| file.to_owned());
        let folder = file.parent().unwrap_or(Path::new("."));
        fs::create_dir_all(folder)?;
        let mode =
            fs::metadata(&file).map_or(fs::Permissions::from_mode(0o666), |old| old.permissions());
        let mut new = tempfile::Builder::new()
            .permissions(mode)
            .tempfile_in(folder)?;
        new.write_all(text.as_bytes())?;
        new.persist(&file)?;
        Ok(())
    };
    replace().map_err(|error| Failure::file(file, &error))
}

pub fn called(path: &Path) -> String {
    path.file_name()
        .unwrap_or_default()
        .to_string_lossy()
        .into_owned()
}

/// By name, without hidden files and what editors, merges and file managers leave behind.
pub fn entries(folder: &Path) -> Done<Vec<PathBuf>> {
    let read = fs::read_dir(folder).and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
    let mut paths: Vec<PathBuf> = match read {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        read => read.map_err(|error| Failure::file(folder, &error))?,
    };
    let ends = [
        "~",
        ".bak",
        ".orig",
        ".rej",
        ".swp",
        ".tmp",
        ".save",
        ".md",
        "readme",
        "owners",
        "thumbs.db",
        "desktop.ini",
        "zone.identifier",
        "__macosx",
    ];
    paths.retain(|path| {
        let name = called(path).to_ascii_lowercase();
        !name.starts_with(['.', '#']) && !ends.iter().any(|end| name.ends_with(end))
    });
    paths.sort();
    Ok(paths)
}

/// A name without `.yaml` or `.yml`; none for a file of another kind.
pub fn stem(name: &str) -> Option<&str> {
    let (stem, end) = name.rsplit_once('.')?;
    matches!(&*end.to_ascii_lowercase(), "yaml" | "yml").then_some(stem)
}

/// The file `name`, or the same as `.yml`.
pub fn either(folder: &Path, name: &str) -> Done<Option<PathBuf>> {
    let long = folder.join(name);
    let mut found = [long.with_extension("yml"), long]
        .into_iter()
        .filter(|file| file.exists());
    match (found.next(), found.next()) {
        (Some(short), Some(_)) => refuse(&short, format!("{name} is there too; keep one")),
        (one, _) => Ok(one),
    }
}

/// Reads a folder, named by itself or by its manifest.
pub fn read(given: &Path) -> Done<Folder> {
    let root = given
        .parent()
        .filter(|_| stem(&called(given)) == stem(MANIFEST))
        .unwrap_or(given);
    let Some(manifest_file) = either(root, MANIFEST)? else {
        return Err(Failure::new(format!(
            "{} is no folder with a {MANIFEST}.",
            root.display()
        ))
        .next("Name one with -f, or make one:\nbronzectl export DIR"));
    };
    let manifest =
        Manifest::read(&document(&manifest_file)?).map_err(|fault| fault.of(&manifest_file))?;
    let mut folder = Folder {
        manifest,
        manifest_file,
        ..Folder::default()
    };
    for below in entries(&root.join("fragments"))? {
        let Some(layer) = Layer::parse(&called(&below)) else {
            return refuse(
                &below,
                format!(
                    "a fragment lies in the folder of its layer: {}",
                    Layer::WORDS.join(", ")
                ),
            );
        };
        for file in entries(&below)? {
            // Passing over a misnamed file would let --prune remove its fragment.
            let Some(Ok(name)) = stem(&called(&file)).map(Name::parse) else {
                return refuse(
                    &file,
                    "a fragment's file is NAME.yaml, with 1 to 63 of a-z, 0-9 and inner hyphens as NAME",
                );
            };
            if let Some(other) = folder.fragments.insert(name, fragment(layer, &file)?) {
                return refuse(&file, format!("{} has the same name", other.file.display()));
            }
        }
    }
    Ok(folder)
}

fn fragment(layer: Layer, file: &Path) -> Done<Fragment> {
    let fragment = Fragment::new(layer, file.to_owned(), text(file)?)?;
    if fragment.documents.is_empty() {
        return refuse(file, "it sets nothing; delete the file");
    }
    for root in &fragment.documents {
        let members = match root.value {
            Value::List(_) => {
                root.refuse("a list patch (- op: …) is not taken; write it as a merge patch")
            }
            _ => root.map(),
        };
        members.map_err(|fault| fault.of(file))?;
    }
    Ok(fragment)
}
