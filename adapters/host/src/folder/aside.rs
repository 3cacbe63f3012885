//! Folders that are kept for a person: each has the time at which it was put aside as its own.

use std::fs::{self, File};
use std::path::Path;
use std::time::{Duration, SystemTime};

use bronzeward_apps::ports::Fault;
use bronzeward_hosting::ports::Place;
use bronzeward_words::id::StayId;

use super::layout::Layout;
use crate::disk::{self, cannot};

/// Where the tenure's folder is kept already, the present one is of an install that broke off.
pub fn keep_folder(layout: &Layout, place: Place, tenure: u64) -> Result<(), Fault> {
    let (folder, kept) = (
        layout.folder(place),
        layout.aside(place.app).join(tenure.to_string()),
    );
    if disk::look(&kept)?.is_some() || disk::names(&folder)?.is_empty() {
        return Ok(());
    }
    disk::make_folder(&layout.aside(place.app))?;
    keep(&folder, &kept)
}

pub fn keep_stay(layout: &Layout, place: Place) -> Result<(), Fault> {
    let (stay, aside) = (layout.stay(place), layout.aside(place.app));
    if disk::look(&stay)?.is_none() {
        return Ok(());
    }
    disk::make_folder(&aside)?;
    // An agent that had not yet heard of the stay's end may have made its folder a second time.
    let (mut kept, mut times) = (aside.join(place.stay.as_str()), 1);
    while disk::look(&kept)?.is_some() {
        times += 1;
        kept.set_extension(times.to_string());
    }
    keep(&stay, &kept)
}

fn keep(folder: &Path, kept: &Path) -> Result<(), Fault> {
    let dated = File::open(folder).and_then(|folder| folder.set_modified(SystemTime::now()));
    let moved = dated.and_then(|()| fs::rename(folder, kept));
    moved.map_err(cannot("put aside", folder))?;
    disk::settle_name(kept)
}

pub fn forget(layout: &Layout, after: Duration) -> Result<(), Fault> {
    let mut all = Ok(());
    for app in layout.all_apps()? {
        let aside = layout.aside(app);
        for name in disk::names(&aside)? {
            let path = aside.join(&name);
            let found = disk::look(&path)?.filter(|found| found.is_dir());
            let age = found.and_then(|found| found.modified().ok()?.elapsed().ok());
            if name.to_str().is_some_and(is_ours) && age.is_some_and(|age| age > after) {
                all = all.and(disk::remove(&path));
            }
        }
    }
    all
}

fn is_ours(name: &str) -> bool {
    let (stay, times) = name.split_once('.').unwrap_or((name, "1"));
    name.parse::<u64>().is_ok() || (StayId::parse(stay).is_ok() && times.parse::<u64>().is_ok())
}
