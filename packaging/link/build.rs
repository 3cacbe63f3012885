//! The build script of the shipped programs: it links them statically where glibc's archives are
//! installed.
//!
//! `-C target-feature=+crt-static` does the same, but as a flag for every library, so that tests
//! and packages would each need a build of their own. This changes the last link alone.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

/// The shared libraries that rustc asks for, and the archives that the linker takes in their place.
const ARCHIVES: [(&str, &str); 7] = [
    ("c", "-l:libc.a -l:libgcc.a -l:libgcc_eh.a"),
    ("gcc_s", "-l:libgcc_eh.a -l:libgcc.a"),
    ("m", "-l:libm.a"),
    ("dl", "-l:libdl.a"),
    ("pthread", "-l:libpthread.a"),
    ("rt", "-l:librt.a"),
    ("util", "-l:libutil.a"),
];

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-env-changed=BRONZEWARD_LINK");
    if env::var("BRONZEWARD_LINK").is_ok_and(|how| how == "shared") || !is_possible() {
        return Ok(());
    }
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    for (name, archives) in ARCHIVES {
        fs::write(
            out.join(format!("lib{name}.so")),
            format!("GROUP({archives})\n"),
        )?;
    }
    fs::write(out.join("names.c"), include_str!("names.c"))?;
    let out = out.display();
    for argument in [
        &format!("-L{out}"),
        &format!("{out}/names.c"),
        "-fPIE",
        "-static-pie",
    ] {
        println!("cargo::rustc-link-arg-bins={argument}");
    }
    Ok(())
}

fn is_possible() -> bool {
    let target = env::var("TARGET").unwrap_or_default();
    let installed =
        |file| Path::new(&said("cc", &format!("-print-file-name={file}"))).is_absolute();
    // Before 2.34 a static glibc cannot resolve a name without loading libraries.
    let glibc = said("getconf", "GNU_LIBC_VERSION");
    let minor = glibc.split('.').nth(1).and_then(|minor| minor.parse().ok());
    target.ends_with("-linux-gnu")
        && env::var("HOST").is_ok_and(|host| host == target)
        && minor >= Some(34_u32)
        && ["libc.a", "libgcc_eh.a", "rcrt1.o"]
            .into_iter()
            .all(installed)
}

/// What a program prints; nothing where it is missing.
fn said(program: &str, argument: &str) -> String {
    let output = Command::new(program).arg(argument).output();
    let printed = output.map(|output| output.stdout).unwrap_or_default();
    String::from_utf8_lossy(&printed).trim().to_owned()
}
