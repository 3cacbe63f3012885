//! Checks a talosconfig. It goes from the operator to OpenBao, and never through Bronzeward.

use std::path::PathBuf;
use std::process::Command;
use std::time::SystemTime;

use base64::prelude::{BASE64_STANDARD, Engine};
use bronzeward_client::api::routes;
use clap::Args;
use serde_json::Value;
use x509_cert::Certificate;
use x509_cert::der::DecodePem;

use super::cluster::Named;
use crate::failure::{Done, Failure, What};
use crate::session::Session;
use crate::value::{self, quoted};

#[derive(Args)]
pub struct Access {
    #[command(flatten)]
    named: Named,
    /// The file; by default ~/.talos/config
    #[arg(long, env = "TALOSCONFIG", value_name = "FILE")]
    talosconfig: Option<PathBuf>,
    /// Run the line with your own `bao`, in place of printing it
    #[arg(long)]
    run: bool,
    /// Where the server's secrets are mounted in OpenBao
    #[arg(long, default_value = "secret")]
    mount: String,
}

impl Access {
    pub fn run(self, s: &Session) -> Done {
        let cluster = s.read(routes::ReadCluster::new(
            s.cluster_named(self.named.name.as_deref())?.id,
        ))?;
        let path = self.talosconfig.unwrap_or_else(|| {
            std::env::home_dir()
                .unwrap_or_default()
                .join(".talos/config")
        });
        let text = value::file(&path)
            .map_err(|failure| failure.next("Name the file with --talosconfig FILE"));
        s.out.note(
            text.and_then(|text| check(&text))
                .what("the talosconfig cannot be used")?,
        );
        let path = std::path::absolute(&path).map_err(|error| Failure::file(&path, &error))?;
        let (place, file) = (
            format!("access/talos/{}", cluster.id),
            path.to_string_lossy(),
        );
        if self.run {
            let mut bao = Command::new("bao");
            bao.args([
                "kv",
                "put",
                &format!("-mount={}", self.mount),
                &place,
                &format!("talosconfig=@{file}"),
            ]);
            if !bao
                .stdout(std::process::Stdio::null())
                .status()
                .is_ok_and(|status| status.success())
            {
                return Err(Failure::new("`bao` failed, or is not on the search path.")
                    .what("the talosconfig was not stored")
                    .next("Set BAO_ADDR and sign in with `bao login`."));
            }
            s.out.say("It is in OpenBao.");
        } else {
            s.out.note("Put it into OpenBao yourself, or add --run:");
            s.out.line(format!(
                "bao kv put -mount={} {place} talosconfig=@{}",
                quoted(&self.mount),
                quoted(&file)
            ));
        }
        s.out.next(format!(
            "bronzectl import start --all --review{}",
            s.naming(cluster.id)
        ));
        Ok(())
    }
}

fn check(text: &str) -> Done<String> {
    let unfit = |why| {
        Failure::new(why).next(
            "Make one for Bronzeward:\ntalosctl config new bronzeward.talosconfig --roles os:admin",
        )
    };
    let file: Value = serde_saphyr::from_str(text).map_err(|_| unfit("It is not YAML."))?;
    let name = file["context"].as_str().unwrap_or_default();
    let member = |member| {
        BASE64_STANDARD
            .decode(file["contexts"][name][member].as_str()?)
            .ok()
    };
    let pem = member("ca").and(member("key")).and(member("crt"));
    let certificate = pem.and_then(|pem| Certificate::from_pem(pem).ok());
    let certificate = certificate
        .ok_or_else(|| unfit("Its current context does not have `ca`, `crt` and `key`."))?
        .tbs_certificate;
    let subject = certificate.subject.to_string();
    let roles: Vec<_> = subject
        .split([',', '+'])
        .filter_map(|part| part.strip_prefix("O="))
        .collect();
    if !roles.contains(&"os:admin") || roles.contains(&"os:impersonator") {
        return Err(unfit(
            "Its certificate must have the role os:admin, and not os:impersonator.",
        ));
    }
    let left = certificate
        .validity
        .not_after
        .to_system_time()
        .duration_since(SystemTime::now());
    let days = left
        .map_err(|_| unfit("Its certificate has expired."))?
        .as_secs()
        / 86_400;
    if file["contexts"]
        .as_object()
        .is_some_and(|all| all.len() > 1)
    {
        return Err(unfit(
            "It has several contexts, and Bronzeward would get the keys of all of them.",
        ));
    }
    Ok(format!(
        "The file fits: context {name}, role os:admin, valid for {days} days."
    ))
}
