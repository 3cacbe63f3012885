//! Asks the deployment's program whether a host's machine is off.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use bronzeward_apps::ports::{Fault, KnownHost, PowerCheck};
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader};
use tokio::process::{Child, Command};

const PATIENCE: Duration = Duration::from_secs(30);
/// Far above any answer that counts.
const LINE_BYTES: u64 = 256;

pub(crate) struct PowerProgram {
    path: Option<PathBuf>,
    patience: Duration,
}

impl PowerProgram {
    pub(crate) fn new(path: Option<PathBuf>) -> Self {
        let patience = PATIENCE;
        Self { path, patience }
    }
}

fn unfit(say: &str) -> Fault {
    Fault::Unfit(format!("the power check {say}"))
}

impl PowerCheck for PowerProgram {
    fn program(&self) -> &str {
        let name = self.path.as_deref().and_then(Path::file_name);
        name.and_then(|name| name.to_str()).unwrap_or_default()
    }

    async fn ask(&self, host: &KnownHost) -> Result<String, Fault> {
        let path = self.path.as_ref();
        let machine = host.machine.map(|machine| machine.to_string());
        let mut child = Command::new(path.ok_or_else(|| unfit("is not configured"))?)
            .args([&host.name, &machine.unwrap_or_default()])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            // What it says there may hold the credentials that it asks with.
            .stderr(Stdio::null())
            .process_group(0)
            .kill_on_drop(true)
            .spawn()
            .map_err(|_| unfit("cannot be run"))?;
        if let Ok(answer) = tokio::time::timeout(self.patience, first_line(&mut child)).await {
            return answer;
        }
        if let Some(group) = child.id().and_then(|id| Pid::from_raw(id.cast_signed())) {
            let _ended_meanwhile = kill_process_group(group, Signal::KILL);
        }
        Err(unfit("did not answer in time"))
    }
}

/// Of a program that then ends well.
async fn first_line(child: &mut Child) -> Result<String, Fault> {
    let output = child.stdout.take().ok_or_else(|| unfit("has no output"))?;
    let (mut output, mut line) = (BufReader::new(output), Vec::new());
    let mut limited = (&mut output).take(LINE_BYTES);
    let read = limited.read_until(b'\n', &mut line).await;
    // It must not stand still at a full pipe.
    tokio::spawn(async move { tokio::io::copy(&mut output, &mut tokio::io::sink()).await });
    let ended_well = child.wait().await.is_ok_and(|status| status.success());
    match (read, ended_well) {
        (Ok(0), true) => Err(unfit("printed nothing")),
        (Ok(_), true) => Ok(String::from_utf8_lossy(&line).trim().to_owned()),
        _ => Err(unfit("failed")),
    }
}

#[cfg(test)]
mod tests {
    use bronzeward_custody::Region;

    use super::*;

    // covers-part: MOV-LST-1 (a power check that does not end in time has not said off)
    #[tokio::test]
    async fn a_program_that_does_not_end_in_time_has_said_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let script = folder.path().join("script");
        let program = |patience| PowerProgram {
            path: Some("/bin/sh".into()),
            patience,
        };
        // The shell takes the host's name for its script.
        let host = KnownHost {
            name: script.to_str().unwrap().to_owned(),
            region: Region("ie".to_owned()),
            machine: None,
        };
        std::fs::write(&script, "printf 'off\\r\\n'; seq 100000").unwrap();
        assert_eq!(program(PATIENCE).ask(&host).await.as_deref(), Ok("off"));
        std::fs::write(&script, "echo off; sleep 600").unwrap();
        let late = program(Duration::from_millis(200)).ask(&host).await;
        assert_eq!(late, Err(unfit("did not answer in time")));
    }
}
