//! Lists the files of `migrations/` for `src/migrate.rs`, which embeds them.

use std::error::Error;
use std::path::Path;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=../../migrations");
    let mut files = Vec::new();
    for entry in fs::read_dir("../../migrations")? {
        let file = entry?.file_name().to_string_lossy().into_owned();
        // Editors keep their own files beside those that are open.
        if file.ends_with(".sql") && !file.starts_with('.') {
            files.push(file);
        }
    }
    files.sort();
    let mut list = Vec::new();
    for (version, file) in (1..).zip(&files) {
        let number = format!("{version:04}_");
        let name = file.strip_prefix(&number);
        let Some(name) = name.and_then(|name| name.strip_suffix(".sql")) else {
            return Err(format!("migrations/{file}: the next file begins with {number}").into());
        };
        list.push(format!("migration!({version}, {name:?}, {file:?})"));
    }
    let printed = Path::new(&env::var("OUT_DIR")?).join("migrations.rs");
    Ok(fs::write(printed, format!("&[{}]", list.join(", ")))?)
}
