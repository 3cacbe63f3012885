//! This host: room for the log, and the port of metrics and probes.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

use super::Report;
use crate::config::Config;

const LEAST_FREE_MIB: u64 = 64;
const DEADLINE: Duration = Duration::from_secs(3);

pub(super) async fn look(config: &Config, log_dir: &Path, report: &mut Report) {
    let (check, disk) = ("disk for the log", rustix::fs::statvfs(log_dir));
    match disk.map(|disk| disk.f_bavail.saturating_mul(disk.f_frsize) >> 20) {
        Ok(free) if free >= LEAST_FREE_MIB => report.ok(check, format!("{free} MiB free")),
        Ok(free) => report.fail(
            check,
            format!("{free} MiB free"),
            "Make room, as with `journalctl --vacuum-size=500M`.",
        ),
        Err(_) => report.warn(
            check,
            "its folder is not there",
            "Name it with --log-dir. A container has none.",
        ),
    }
    let (check, named) = ("operations port", config.operations.listen);
    let address = named.unwrap_or(crate::monitoring::USUAL);
    let next = "Set operations.listen to a free port of this host.";
    if TcpListener::bind(address).await.is_ok() {
        report.ok(check, "is free");
    } else if let Ok(Ok(true)) = tokio::time::timeout(DEADLINE, is_bronzeward(address)).await {
        report.ok(check, "a running Bronzeward answers there");
    } else if named.is_some() {
        report.fail(check, "cannot be bound: no server starts", next);
    } else {
        report.warn(check, "cannot be bound: there are no metrics", next);
    }
}

async fn is_bronzeward(address: SocketAddr) -> std::io::Result<bool> {
    let mut stream = TcpStream::connect(crate::pages::from_inside(address)).await?;
    stream.write_all(b"GET /readyz HTTP/1.0\r\n\r\n").await?;
    let mut answer = String::new();
    stream.take(4_096).read_to_string(&mut answer).await?;
    Ok(answer.contains("\nidentity-provider "))
}
