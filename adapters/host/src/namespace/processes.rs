//! What `/proc` shows of processes, their open files and their sockets.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::{Path, PathBuf};

use bronzeward_apps::ports::Fault;
use rustix::fs::{AtFlags, CWD, StatxFlags};
use rustix::io::Errno;
use rustix::process::{Signal, pidfd_send_signal};

use crate::disk::{self, cannot};

/// One that had not ended when it was looked at. Numbers come back, and not with the same start.
#[derive(Clone, Copy, Debug)]
pub struct Process {
    pub number: i32,
    pub parent: i32,
    /// In ticks since the machine's start.
    pub started: u64,
}

impl Process {
    /// A failure to look is not taken for its end.
    pub fn find(number: i32) -> Result<Option<Process>, Fault> {
        let path = PathBuf::from(format!("/proc/{number}/stat"));
        let stat = match fs::read(&path) {
            Ok(stat) => stat,
            Err(error) => {
                // The last two: of another user, on a machine that hides those.
                let gone = [Errno::NOENT, Errno::SRCH, Errno::PERM, Errno::ACCESS];
                let gone = Errno::from_io_error(&error).is_some_and(|code| gone.contains(&code));
                return if gone {
                    Ok(None)
                } else {
                    Err(cannot("read", &path)(error))
                };
            }
        };
        let parsed = parse(number, &String::from_utf8_lossy(&stat));
        let (process, ended) = parsed.ok_or_else(|| disk::unfit(&path, "is not understood"))?;
        Ok((!ended).then_some(process))
    }

    pub fn all() -> Result<Vec<Process>, Fault> {
        let names = disk::names(Path::new("/proc"))?;
        let numbers = names.iter().filter_map(|name| name.to_str()?.parse().ok());
        numbers
            .filter_map(|number| Process::find(number).transpose())
            .collect()
    }

    pub fn lives(&self) -> Result<bool, Fault> {
        Ok(Process::find(self.number)?.is_some_and(|now| now.started == self.started))
    }

    /// Never to another that has got its number: its folder is opened first, and stays that
    /// process's for good.
    pub fn signal(&self, signal: Signal) {
        if let Ok(folder) = File::open(format!("/proc/{}", self.number))
            && self.lives() == Ok(true)
        {
            let _ = pidfd_send_signal(folder, signal);
        }
    }

    /// As `pid:[4026532301]`.
    pub fn namespace(&self) -> Option<String> {
        let link = fs::read_link(format!("/proc/{}/ns/pid", self.number)).ok()?;
        Some(link.to_string_lossy().into_owned())
    }

    /// What it is called in its own namespace.
    pub fn inner_number(&self) -> Option<i32> {
        let status = fs::read(format!("/proc/{}/status", self.number)).ok()?;
        let status = String::from_utf8_lossy(&status);
        let numbers = status
            .lines()
            .find_map(|line| line.strip_prefix("NSpid:"))?;
        numbers.split_whitespace().last()?.parse().ok()
    }

    /// Those of its sockets, by their inodes.
    pub fn sockets(&self) -> impl Iterator<Item = u64> + use<> {
        self.open_files().filter_map(|file| {
            let link = fs::read_link(file).ok()?;
            link.to_str()?
                .strip_prefix("socket:[")?
                .strip_suffix(']')?
                .parse()
                .ok()
        })
    }

    fn open_files(&self) -> impl Iterator<Item = PathBuf> + use<> {
        let files = fs::read_dir(format!("/proc/{}/fd", self.number));
        files
            .into_iter()
            .flatten()
            .flatten()
            .map(|file| file.path())
    }
}

/// Also says whether it has ended. One whose first thread has is shown as a zombie while others run.
fn parse(number: i32, stat: &str) -> Option<(Process, bool)> {
    let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
    let threads: u32 = fields.get(17)?.parse().ok()?;
    let process = Process {
        number,
        parent: fields[1].parse().ok()?,
        started: fields.get(19)?.parse().ok()?,
    };
    Some((process, matches!(fields[0], "Z" | "X") && threads <= 1))
}

/// As `/proc` counts, which is not how a process in a namespace of its own does.
pub fn own_number() -> io::Result<i32> {
    let link = fs::read_link("/proc/self")?;
    link.to_string_lossy().parse().map_err(io::Error::other)
}

/// How many processes have one of these files open, under whatever name. This process's children
/// are left out: they are its workers, and no program is one. Of other users' processes only root
/// sees the files; the stay's folder is closed to them.
pub fn holders(files: &[PathBuf]) -> Result<usize, Fault> {
    let identity = |path: &PathBuf| {
        // Another process's file may lie on a server that does not answer.
        let found = rustix::fs::statx(CWD, path, AtFlags::STATX_DONT_SYNC, StatxFlags::INO)?;
        io::Result::Ok((found.stx_dev_major, found.stx_dev_minor, found.stx_ino))
    };
    let mut wanted = Vec::new();
    for file in files {
        wanted.extend(disk::if_there(identity(file)).map_err(cannot("read", file))?);
    }
    if wanted.is_empty() {
        return Ok(0);
    }
    let own = own_number().map_err(cannot("read", Path::new("/proc/self")))?;
    let is_wanted = |file| identity(&file).is_ok_and(|found| wanted.contains(&found));
    let holds = |process: &&Process| process.parent != own && process.open_files().any(is_wanted);
    Ok(Process::all()?.iter().filter(holds).count())
}

/// The inodes of the sockets that may take a connection to this port of 127.0.0.1.
pub fn listeners(port: u16) -> Vec<u64> {
    const LISTENS: &str = "0A";
    let mut inodes = Vec::new();
    for table in ["/proc/self/net/tcp", "/proc/self/net/tcp6"] {
        let lines = File::open(table).map(|table| BufReader::new(table).lines());
        for line in lines.into_iter().flatten().map_while(Result::ok).skip(1) {
            let fields: Vec<&str> = line.split_whitespace().collect();
            // They come before the connections, of which there may be very many.
            let [_, local, _, LISTENS, _, _, _, _, _, inode, ..] = fields[..] else {
                break;
            };
            if endpoint(local).is_some_and(|(address, at)| {
                at == port && (address.is_unspecified() || address == Ipv4Addr::LOCALHOST)
            }) {
                inodes.extend(inode.parse::<u64>());
            }
        }
    }
    inodes
}

/// An address is printed in words of 32 bits, each in the machine's own order.
fn endpoint(text: &str) -> Option<(IpAddr, u16)> {
    let (address, port) = text.split_once(':')?;
    let mut bytes = Vec::new();
    for word in address.as_bytes().chunks(8) {
        bytes.extend(
            u32::from_str_radix(str::from_utf8(word).ok()?, 16)
                .ok()?
                .to_ne_bytes(),
        );
    }
    let address = match <[u8; 4]>::try_from(&bytes[..]) {
        Ok(short) => IpAddr::from(short),
        Err(_) => Ipv6Addr::from(<[u8; 16]>::try_from(bytes).ok()?).to_canonical(),
    };
    Some((address, u16::from_str_radix(port, 16).ok()?))
}
