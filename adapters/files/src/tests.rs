//! The layouts in which secrets come, and what is refused in each.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};

use rustix::fs::{Mode, XattrFlags};
use tempfile::TempDir;

use super::*;

fn folder() -> TempDir {
    tempfile::tempdir().unwrap()
}

fn write(path: &Path, mode: u32) {
    fs::write(path, "s.planted\n").unwrap();
    fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
}

fn taken(path: &Path) -> Result<(), Refusal> {
    let secret = read(path, Modes::Closed)?;
    assert_eq!(secret.as_slice(), b"s.planted\n");
    Ok(())
}

/// A Secret volume as the kubelet lays it: `token` -> `..data/token`, and `..data` -> a folder
/// with a time in its name.
fn secret_volume(root: &Path, mode: u32) -> PathBuf {
    let version = root.join("..2026_08_01_10_00_00.123");
    fs::create_dir(&version).unwrap();
    write(&version.join("token"), mode);
    symlink(version.file_name().unwrap(), root.join("..data")).unwrap();
    symlink("..data/token", root.join("token")).unwrap();
    root.join("token")
}

#[test]
fn a_kubernetes_secret_is_read_through_its_links_and_after_it_was_swapped() {
    let root = folder();
    let token = secret_volume(root.path(), 0o440);
    assert_eq!(taken(&token), Ok(()));
    // An update makes another folder and renames a link to it over the old one.
    let next = root.path().join("..next");
    fs::create_dir(&next).unwrap();
    fs::write(next.join("token"), "s.next").unwrap();
    fs::set_permissions(next.join("token"), Permissions::from_mode(0o440)).unwrap();
    symlink("..next", root.path().join("..data_tmp")).unwrap();
    fs::rename(root.path().join("..data_tmp"), root.path().join("..data")).unwrap();
    assert_eq!(read(&token, Modes::Closed).unwrap().as_slice(), b"s.next");

    // What `defaultMode` is without a word of its own.
    let root = folder();
    let open = secret_volume(root.path(), 0o644);
    assert_eq!(taken(&open), Err(Refusal::OpenToAll));
}

/// The entries of an ACL as the kernel stores them: who, what, and the user's number.
fn acl(entries: &[(u16, u16, u32)]) -> Vec<u8> {
    let mut bytes = 2_u32.to_le_bytes().to_vec();
    for (tag, rights, id) in entries {
        bytes.extend(tag.to_le_bytes());
        bytes.extend(rights.to_le_bytes());
        bytes.extend(id.to_le_bytes());
    }
    bytes
}

#[test]
fn a_systemd_credential_that_an_acl_opens_for_the_service_is_read() {
    let root = folder();
    let token = root.path().join("ingestion");
    write(&token, 0o400);
    assert_eq!(taken(&token), Ok(()));
    // Its owner, the service's user, the group, the mask and all others.
    let nobody = u32::MAX;
    let entries = [
        (1, 4, nobody),
        (2, 4, 65_534),
        (4, 0, nobody),
        (16, 4, nobody),
        (32, 0, nobody),
    ];
    let name = "system.posix_acl_access";
    rustix::fs::setxattr(&token, name, &acl(&entries), XattrFlags::empty()).unwrap();
    let mode = fs::metadata(&token).unwrap().mode();
    assert_eq!(mode & 0o777, 0o440, "the mask shows as the group's right");
    assert_eq!(taken(&token), Ok(()));
}

#[test]
fn a_token_that_an_agent_writes_for_its_group_is_read() {
    let root = folder();
    let token = root.path().join("sink");
    write(&token, 0o640);
    assert_eq!(taken(&token), Ok(()));
}

#[test]
fn who_may_read_and_change_a_file_decides_and_the_refusal_names_the_rule() {
    for mode in [0o600, 0o400, 0o440, 0o640, 0o700] {
        assert_eq!(fault(mode), None, "{mode:o}");
    }
    for mode in [0o644, 0o604, 0o602, 0o601, 0o666] {
        assert_eq!(fault(mode), Some(Refusal::OpenToAll), "{mode:o}");
    }
    for mode in [0o660, 0o620, 0o610] {
        assert_eq!(fault(mode), Some(Refusal::OpenToGroup), "{mode:o}");
    }
    assert_eq!(owner_fault(8, 7), Some(Refusal::Owner));
    for (owner, own) in [(7, 7), (0, 7), (7, 0)] {
        assert_eq!(owner_fault(owner, own), None, "{owner} {own}");
    }
}

#[test]
fn what_is_no_file_or_too_long_is_refused_and_a_pipe_is_not_waited_for() {
    let root = folder();
    let at = |name: &str| root.path().join(name);
    assert_eq!(taken(&at("none")), Err(Refusal::Unreadable));
    assert_eq!(taken(root.path()), Err(Refusal::NotAFile));
    assert_eq!(check(root.path(), Modes::Closed), Err(Refusal::NotAFile));
    rustix::fs::mkfifoat(rustix::fs::CWD, at("pipe"), Mode::from_raw_mode(0o600)).unwrap();
    assert_eq!(taken(&at("pipe")), Err(Refusal::NotAFile));
    symlink("gone", at("link")).unwrap();
    assert_eq!(taken(&at("link")), Err(Refusal::Unreadable));
    write(&at("long"), 0o600);
    fs::write(at("long"), "t".repeat(4_097)).unwrap();
    assert_eq!(taken(&at("long")), Err(Refusal::TooLong));
}

#[test]
fn a_file_that_earlier_versions_took_is_read_with_its_fault() {
    let root = folder();
    let password = root.path().join("password");
    write(&password, 0o644);
    let judged = read_judged(&password).ok().unwrap();
    assert_eq!(judged.fault, Some(Refusal::OpenToAll));
    assert_eq!(judged.secret.as_slice(), b"s.planted\n");
    assert_eq!(check(&password, Modes::Closed), Err(Refusal::OpenToAll));
}
