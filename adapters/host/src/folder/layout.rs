//! What lies where in the data folder, and what no agent has made.

use std::ffi::OsStr;
use std::path::{Component, Path, PathBuf};
use std::str::FromStr;

use bronzeward_apps::ports::Fault;
use bronzeward_hosting::ports::Place;
use bronzeward_words::id::{AppId, StayId};

use crate::disk;

#[derive(Clone)]
pub struct Layout(pub PathBuf);

#[derive(Clone, Copy)]
enum Kind {
    File,
    Folder,
}

impl Layout {
    pub fn apps(&self) -> PathBuf {
        self.0.join("apps")
    }

    pub fn app(&self, app: AppId) -> PathBuf {
        self.apps().join(app.as_str())
    }

    pub fn lock(&self, app: AppId) -> PathBuf {
        self.app(app).join("lock")
    }

    pub fn revision(&self, app: AppId) -> PathBuf {
        self.app(app).join("revision.json")
    }

    pub fn aside(&self, app: AppId) -> PathBuf {
        self.app(app).join("aside")
    }

    pub fn stay(&self, place: Place) -> PathBuf {
        self.0.join(place.path())
    }

    pub fn folder(&self, place: Place) -> PathBuf {
        self.0.join(place.folder())
    }

    pub fn spool(&self, place: Place) -> PathBuf {
        self.0.join(place.spool())
    }

    /// An archive on its way to being the program's folder, and then the folder that it replaced.
    pub fn spare(&self, place: Place) -> PathBuf {
        self.stay(place).join("spare")
    }

    pub fn tag(&self, place: Place) -> PathBuf {
        self.stay(place).join("tag.json")
    }

    pub fn launch(&self, place: Place) -> PathBuf {
        self.stay(place).join("launch.json")
    }

    pub fn all_apps(&self) -> Result<Vec<AppId>, Fault> {
        folders_named(&self.apps())
    }

    pub fn places(&self) -> Result<Vec<Place>, Fault> {
        let mut places = Vec::new();
        for app in self.all_apps()? {
            let stays = folders_named(&self.app(app))?;
            places.extend(stays.into_iter().map(|stay| Place { app, stay }));
        }
        Ok(places)
    }

    pub fn place_of_spooled(&self, file: &Path) -> Option<Place> {
        let below = file.strip_prefix(self.apps()).ok()?;
        let mut names = below.iter();
        let place = Place {
            app: parsed(names.next()?)?,
            stay: parsed(names.next()?)?,
        };
        let spooled = file.parent()?.starts_with(self.spool(place));
        (spooled && is_plain(below)).then_some(place)
    }

    pub fn refuse_foreign(&self, place: Place) -> Result<(), Fault> {
        only(&self.app(place.app), |name| match name {
            "lock" | "revision.json" | "revision.new" => Some(Kind::File),
            "aside" => Some(Kind::Folder),
            _ => StayId::parse(name).ok().map(|_| Kind::Folder),
        })?;
        only(&self.stay(place), |name| match name {
            "tag.json" | "tag.new" | "launch.json" | "launch.new" => Some(Kind::File),
            "folder" | "spool" | "spare" => Some(Kind::Folder),
            _ => None,
        })
    }
}

/// The database, its log, its shared memory and the journal that it has outside WAL mode.
pub fn database_files(database: &str) -> [PathBuf; 4] {
    ["", "-wal", "-shm", "-journal"].map(|ending| format!("{database}{ending}").into())
}

/// Whether it stays below the folder to which it is joined.
pub fn is_plain(path: &Path) -> bool {
    path.components()
        .all(|part| matches!(part, Component::Normal(_)))
}

pub fn parsed<T: FromStr>(name: &OsStr) -> Option<T> {
    name.to_str()?.parse().ok()
}

fn folders_named<T: FromStr>(folder: &Path) -> Result<Vec<T>, Fault> {
    let names = disk::names(folder)?;
    let folders = names.iter().filter(|name| folder.join(name).is_dir());
    Ok(folders.filter_map(|name| parsed(name)).collect())
}

fn only(folder: &Path, ours: impl Fn(&str) -> Option<Kind>) -> Result<(), Fault> {
    for name in disk::names(folder)? {
        let path = folder.join(&name);
        let fits = match (disk::look(&path)?, name.to_str().and_then(&ours)) {
            (None, _) => true,
            (Some(found), Some(Kind::File)) => found.is_file(),
            (Some(found), Some(Kind::Folder)) => found.is_dir(),
            (Some(_), None) => false,
        };
        if !fits {
            return Err(disk::unfit(
                &path,
                "was made by no agent and is left alone: move it away",
            ));
        }
    }
    Ok(())
}
