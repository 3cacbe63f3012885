//! Generates the Rust side of `proto/renderer.proto`, with a compiler in pure Rust, and names
//! the build.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;
use std::{fs, io};

/// All that decides what a configuration is compiled to, and whether it is refused.
const COMPILING: [&str; 10] = [
    "Cargo.lock",
    "adapters/machinery/src",
    "adapters/machinery/worker",
    "adapters/openbao/src",
    "core/engine/src",
    "core/machineconfig/src",
    "core/observed/src",
    "core/src",
    "core/words/src",
    "proto/renderer.proto",
];

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let folder = "../../proto";
    println!("cargo:rerun-if-changed={folder}/renderer.proto");
    let descriptors = protox::compile([format!("{folder}/renderer.proto")], [folder])?;
    // No Debug on any message: every one of them may hold values.
    prost_build::Config::new()
        .skip_debug(["."])
        .compile_fds(descriptors)?;
    let mut build = DefaultHasher::new();
    for path in COMPILING {
        let path = Path::new("../..").join(path);
        println!("cargo:rerun-if-changed={}", path.display());
        hash(&path, &mut build)?;
    }
    println!(
        "cargo:rustc-env=BRONZEWARD_COMPILING={:016x}",
        build.finish()
    );
    Ok(())
}

/// Names and contents, but no hidden file: editors leave those.
fn hash(path: &Path, into: &mut DefaultHasher) -> io::Result<()> {
    path.hash(into);
    if !path.is_dir() {
        fs::read(path)?.hash(into);
        return Ok(());
    }
    let names = fs::read_dir(path)?.map(|entry| entry.map(|entry| entry.file_name()));
    let mut names = names.collect::<io::Result<Vec<_>>>()?;
    names.retain(|name| !name.as_encoded_bytes().starts_with(b"."));
    names.sort();
    names
        .iter()
        .try_for_each(|name| hash(&path.join(name), into))
}
