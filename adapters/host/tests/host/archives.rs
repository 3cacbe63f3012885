//! Folders packed and unpacked, and each that is refused.

use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;
use std::time::UNIX_EPOCH;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_hosting::ports::{AppFolder, Archive, Sizes, Unless};
use bronzeward_words::canonical::Digest;
use data_encoding::BASE64;
use rustix::fs::{CWD, FileType, Mode};
use tar::EntryType;

use crate::bench::{self, Bench, DATABASE, FILES_MOST, IDENTITY, unfit};

fn file(bench: &Bench) -> LocalFile {
    bench.folder.spooled(bench.place, "archive")
}

async fn pack(bench: &Bench, unless: Unless<'_>) -> Result<Option<Archive>, Fault> {
    bench
        .folder
        .pack(bench.place, DATABASE, &file(bench), unless)
        .await
}

async fn packed(bench: &Bench) -> Archive {
    pack(bench, Unless::Never).await.unwrap().unwrap()
}

async fn unpack(bench: &Bench, archive: &[u8]) -> Result<(), Fault> {
    fs::write(file(bench).0, archive).unwrap();
    bench.folder.unpack(bench.place, &file(bench)).await
}

fn set_mode(bench: &Bench, path: &str, mode: u32) {
    fs::set_permissions(bench.at(path), Permissions::from_mode(mode)).unwrap();
}

/// Mode and content by path.
fn tree(folder: &Path) -> BTreeMap<String, (u32, Vec<u8>)> {
    let mut all = BTreeMap::new();
    for entry in fs::read_dir(folder)
        .into_iter()
        .flatten()
        .map(Result::unwrap)
    {
        let (path, name) = (entry.path(), entry.file_name().into_string().unwrap());
        all.extend(
            tree(&path)
                .into_iter()
                .map(|(below, it)| (format!("{name}/{below}"), it)),
        );
        all.insert(
            name,
            (
                entry.metadata().unwrap().mode(),
                fs::read(path).unwrap_or_default(),
            ),
        );
    }
    all
}

/// More than one piece of an `age` file, also when compressed.
fn noise() -> Vec<u8> {
    let digest =
        |n: u32| data_encoding::HEXLOWER.decode(Digest::of(&n.to_le_bytes()).hex().as_bytes());
    (0..2500).flat_map(|n| digest(n).unwrap()).collect()
}

#[tokio::test]
async fn a_folder_comes_back_with_its_modes_and_empty_folders_and_without_the_database() {
    let (source, target) = (Bench::new().await, Bench::new().await);
    source.write("bin/run", "#!/bin/sh");
    source.write("closed/secret", noise());
    source.write(&format!("{0}/{0}/grüße\n.txt", "long".repeat(30)), "");
    source.write("db/notes.db.bak", "no file of the database");
    fs::create_dir_all(source.at("empty/too")).unwrap();
    for (path, mode) in [
        ("bin/run", 0o751),
        ("closed/secret", 0o400),
        ("closed", 0o500),
    ] {
        set_mode(&source, path, mode);
    }
    let expected = tree(&source.at(""));
    for (ending, bytes) in [("", 4096), ("-wal", 100), ("-shm", 10), ("-journal", 1)] {
        source.write(&format!("{DATABASE}{ending}"), vec![0; bytes]);
    }
    let sizes = source.folder.measure(source.place, DATABASE).await;
    assert_eq!(
        sizes,
        Ok(Sizes {
            database: 4196,
            folder: 80_032
        })
    );

    let (archive, bytes) = (packed(&source).await, fs::read(file(&source).0).unwrap());
    assert_eq!(archive.bytes, bytes.len() as u64);
    target.write("of/its/old/self", "");
    unpack(&target, &bytes).await.unwrap();
    assert!(tree(&target.at("")) == expected);
    assert_eq!(packed(&target).await.digest, archive.digest);
    for bench in [source, target] {
        assert_eq!(
            fs::read_dir(bench.at("..")).unwrap().count(),
            2,
            "folder and spool"
        );
        bench.folder.empty(bench.place, None).await.unwrap();
    }
}

#[tokio::test]
async fn an_archive_is_a_sorted_tar_without_owners_and_times_in_zstd_in_age() {
    let bench = Bench::new().await;
    for path in ["b", "a/z", "c", "a/y"] {
        bench.write(path, path);
    }
    let (archive, bytes) = (packed(&bench).await, fs::read(file(&bench).0).unwrap());
    assert!(bytes.starts_with(b"age-encryption.org/v1\n-> X25519 "));
    let tar = zstd::decode_all(&age::decrypt(&*IDENTITY, &bytes).unwrap()[..]).unwrap();
    assert_eq!(Digest::of(&tar).hex(), archive.digest);
    let mut paths = Vec::new();
    for entry in tar::Archive::new(&tar[..])
        .entries()
        .unwrap()
        .map(Result::unwrap)
    {
        let header = entry.header();
        assert_eq!(
            [header.uid(), header.gid(), header.mtime()].map(Result::unwrap),
            [0; 3]
        );
        paths.push(entry.path().unwrap().display().to_string());
    }
    assert_eq!(paths, ["a", "a/y", "a/z", "b", "c"]);

    assert_eq!(packed(&bench).await.digest, archive.digest);
    assert_ne!(fs::read(file(&bench).0).unwrap(), bytes);
}

#[tokio::test]
async fn no_archive_is_made_of_a_folder_that_holds_what_the_last_one_does() {
    let bench = Bench::new().await;
    bench.write("db/file", "one");
    let mut last = packed(&bench).await;
    bench.folder.discard(&file(&bench)).await;
    bench.write(DATABASE, "pages");
    File::open(bench.at("db/file"))
        .unwrap()
        .set_modified(UNIX_EPOCH)
        .unwrap();
    for unless in [
        Unless::LooksLike(&last),
        Unless::LooksLike(&last),
        Unless::Holds(&last),
    ] {
        assert_eq!(pack(&bench, unless).await, Ok(None));
    }
    assert!(!Path::new(&file(&bench).0).exists());

    let changes: [&dyn Fn(); 4] = [
        &|| bench.write("db/file", "three"),
        &|| set_mode(&bench, "db/file", 0o700),
        &|| fs::rename(bench.at("db/file"), bench.at("db/other")).unwrap(),
        &|| fs::create_dir(bench.at("empty")).unwrap(),
    ];
    for change in changes {
        change();
        let next = pack(&bench, Unless::LooksLike(&last))
            .await
            .unwrap()
            .unwrap();
        assert_ne!(next.digest, last.digest);
        last = next;
    }

    // As after a write within one tick of the file system's clock.
    let looks_the_same = Archive {
        digest: "another".into(),
        ..last.clone()
    };
    assert_eq!(
        pack(&bench, Unless::LooksLike(&looks_the_same)).await,
        Ok(None)
    );
    let held = pack(&bench, Unless::Holds(&looks_the_same)).await;
    assert_eq!(held.unwrap().unwrap().digest, last.digest);
}

// covers-part: MOV-BAD-1 (a folder with a socket, or one that is too large, is refused by the file or the size)
#[tokio::test]
async fn a_folder_with_a_link_a_socket_a_pipe_or_too_much_is_refused_by_the_path() {
    let bench = Bench::new().await;
    fs::create_dir(bench.at("in")).unwrap();
    let odd = bench.at("in/odd");
    let node = |kind| rustix::fs::mknodat(CWD, &odd, kind, Mode::RUSR, 0).unwrap();
    let makers: [(&dyn Fn(), &str); 4] = [
        (
            &|| std::os::unix::fs::symlink("..", &odd).unwrap(),
            "in/odd is a link",
        ),
        (&|| node(FileType::Socket), "in/odd is a socket"),
        (&|| node(FileType::Fifo), "in/odd is a pipe"),
        (
            &|| File::create(&odd).unwrap().set_len(FILES_MOST).unwrap(),
            "in/odd brings the app's folder to 301024 bytes, and filesMost is 300000",
        ),
    ];
    for (make, words) in makers {
        make();
        unfit(bench.folder.measure(bench.place, DATABASE).await, words);
        unfit(pack(&bench, Unless::Never).await, words);
        assert_eq!(fs::read_dir(bench.at("../spool")).unwrap().count(), 0);
        fs::remove_file(&odd).unwrap();
    }
    bench.write(DATABASE, vec![0; 2 * FILES_MOST as usize]);
    packed(&bench).await;

    fs::remove_dir_all(bench.at("")).unwrap();
    assert!(
        pack(&bench, Unless::Never).await.is_err(),
        "a missing folder is no empty one"
    );
}

/// A good file, and then this entry.
fn archive_with(path: &str, kind: EntryType, key: &bronzeward_host::Key) -> Vec<u8> {
    let mut tar = tar::Builder::new(Vec::new());
    for (path, kind) in [("good", EntryType::Regular), (path, kind)] {
        let mut header = tar::Header::new_gnu();
        header.as_old_mut().name[..path.len()].copy_from_slice(path.as_bytes());
        header.set_entry_type(kind);
        header.set_mode(0o644);
        header.set_size(0);
        header.set_cksum();
        tar.append(&header, std::io::empty()).unwrap();
    }
    let compressed = zstd::encode_all(&tar.into_inner().unwrap()[..], 1).unwrap();
    BASE64
        .decode(key.encrypt(&compressed).unwrap().as_bytes())
        .unwrap()
}

#[tokio::test]
async fn an_archive_that_is_damaged_or_leads_out_of_the_folder_changes_nothing() {
    let (bench, key) = (Bench::new().await, bench::key());
    bench.write("noise", noise());
    packed(&bench).await;
    let whole = fs::read(file(&bench).0).unwrap();
    let mut flipped = whole.clone();
    flipped[whole.len() - 1] ^= 1;
    bench.write("newer", "");
    bench.folder.discard(&file(&bench)).await;
    let before = tree(bench.dir.path());

    let outside = bench.dir.path().join("out").display().to_string();
    let regular = |path| archive_with(path, EntryType::Regular, &key);
    for (archive, words) in [
        (regular(&outside), "/out in the archive is no path below"),
        (regular("../out"), "../out in the archive is no path below"),
        (
            regular("a/../../out"),
            "a/../../out in the archive is no path below",
        ),
        (
            archive_with("soft", EntryType::Symlink, &key),
            "soft in the archive is neither",
        ),
        (
            archive_with("hard", EntryType::Link, &key),
            "hard in the archive is neither",
        ),
        (
            archive_with("device", EntryType::Char, &key),
            "device in the archive is neither",
        ),
        (
            archive_with("fine", EntryType::Regular, &bench::other_key()),
            "key does not open",
        ),
        (whole[..whole.len() - 100].to_vec(), "damaged"),
        (flipped, "damaged"),
    ] {
        unfit(unpack(&bench, &archive).await, words);
        bench.folder.discard(&file(&bench)).await;
        assert!(tree(bench.dir.path()) == before, "{words}");
    }
    unpack(&bench, &regular("fine")).await.unwrap();
    assert_eq!(
        tree(&bench.at("")).into_keys().collect::<Vec<_>>(),
        ["fine", "good"]
    );
}

#[tokio::test]
async fn an_unpacking_that_nobody_waits_for_is_over_before_the_next_step_begins() {
    let bench = Bench::new().await;
    bench.write("noise", noise());
    let (archive, file) = (packed(&bench).await, file(&bench));
    bench.folder.empty(bench.place, None).await.unwrap();
    assert!(bench::begun_and_dropped(bench.folder.unpack(bench.place, &file)).await);
    assert_eq!(pack(&bench, Unless::Holds(&archive)).await, Ok(None));
}
