//! OpenBao: the four tokens of a server, the mounts, the keys, and what each token may do.

use bronzeward_engine::ports::provider::{Failure, TokenState};
use bronzeward_openbao::{Grant, OwnToken};

use super::Report;
use crate::config::provider::{Identity, Keys};
use crate::config::{Config, Provider};
use crate::peers::{METADATA, SERVING, token};
use crate::run::ServeError;

const SOON_SECONDS: i64 = 7 * 86_400;

/// The provider, if nothing is wrong with it.
pub(super) async fn look<'a>(
    config: &'a Config,
    report: &mut Report,
) -> Result<Option<&'a Provider>, ServeError> {
    let Some(provider) = &config.provider else {
        report.warn(
            "openbao",
            "not configured: nothing can be imported or published",
            "Add the block provider.",
        );
        return Ok(None);
    };
    let mut tokens = Vec::new();
    for identity in SERVING {
        tokens.push((identity, token(provider, identity)?));
    }
    let (metadata, before) = (token(provider, METADATA)?, report.failures());
    let asked = async {
        for ((_, name), own) in &tokens {
            life(own, name, provider.auth.is_none(), report).await?;
        }
        if report.failures() == before {
            mounts(&metadata, provider, report).await?;
        }
        if report.failures() == before {
            keys(&metadata, &provider.keys, report).await?;
        }
        if report.failures() == before {
            for (identity, own) in &tokens {
                policy(own, *identity, &provider.keys, report).await?;
            }
        }
        Ok(())
    };
    match asked.await {
        Ok(()) => {}
        Err(Failure::Unavailable) => report.fail(
            "openbao",
            "is sealed, or has no active node",
            "Unseal it: `bao operator unseal`.",
        ),
        Err(Failure::Unreachable) => report.fail(
            "openbao",
            "does not answer, or its certificate is not trusted",
            "Start it, or correct provider.address and provider.caFile.",
        ),
        Err(other) => report.fail(
            "openbao",
            format!("gave an unexpected answer ({})", other.code()),
            "Check provider.address and provider.namespace, then OpenBao's log.",
        ),
    }
    Ok((report.failures() == before).then_some(provider))
}

async fn life(
    own: &OwnToken,
    name: &str,
    in_a_file: bool,
    report: &mut Report,
) -> Result<(), Failure> {
    let check = &format!("openbao token {name}");
    match own.state().await {
        TokenState::Valid if !in_a_file => report.ok(check, "logs in"),
        TokenState::Valid => match own.seconds_left().await {
            Some(left) if left < SOON_SECONDS => report.warn(
                check,
                format!("ends in {} h", left / 3_600),
                "Renew it, and look at the job that should.",
            ),
            Some(left) => report.ok(check, format!("valid for {} days", left / 86_400)),
            None => report.ok(check, "valid; OpenBao does not tell for how long"),
        },
        TokenState::Dead | TokenState::Undecided(Failure::Credential | Failure::Denied) => {
            match in_a_file {
                true => report.fail(
                    check,
                    "has ended, or is no token",
                    "Create a new token and write it to this identity's file.",
                ),
                false => report.fail(
                    check,
                    "cannot log in",
                    "Check this identity's role in provider.auth and in OpenBao.",
                ),
            }
        }
        TokenState::Undecided(failure) => return Err(failure),
    }
    Ok(())
}

async fn mounts(
    metadata: &OwnToken,
    provider: &Provider,
    report: &mut Report,
) -> Result<(), Failure> {
    let next = "Enable it, and name it alike in provider.mounts and in the policies.";
    for (check, mount, kind, words) in [
        (
            "openbao mount kv",
            &provider.mounts.kv,
            "kv2",
            "KV version 2",
        ),
        (
            "openbao mount transit",
            &provider.mounts.transit,
            "transit",
            "Transit",
        ),
    ] {
        match metadata.mount_kind(mount).await {
            Ok(found) if found == kind => report.ok(check, format!("is {words}")),
            Ok(_) => report.fail(check, format!("is not {words}"), next),
            Err(Failure::Denied | Failure::Absent) => {
                report.fail(check, "is absent, or closed to the metadata token", next)
            }
            Err(failure) => return Err(failure),
        }
    }
    Ok(())
}

async fn keys(metadata: &OwnToken, keys: &Keys, report: &mut Report) -> Result<(), Failure> {
    let next = "Name a key of the default type in provider.keys. `bao write -f transit/keys/NAME` \
        makes one; a key that was in use comes back by a restore alone.";
    for (name, key) in keys.each() {
        let check = &format!("openbao key {name}");
        match metadata.key_fits(key).await {
            Ok(true) => report.ok(check, "is of a type that fits"),
            Ok(false) => report.fail(check, "is of the wrong type", next),
            Err(Failure::Denied | Failure::Absent) => {
                report.fail(check, "is absent, or closed to the metadata token", next)
            }
            Err(failure) => return Err(failure),
        }
    }
    Ok(())
}

/// Who may create or delete a value cannot be asked without doing it.
async fn policy(
    own: &OwnToken,
    (identity, name): (Identity, &str),
    keys: &Keys,
    report: &mut Report,
) -> Result<(), Failure> {
    use Grant::*;
    use Identity::*;
    let grants: [(&str, Grant<'_>, &[Identity]); _] = [
        ("read secret values", ReadValues, &[Compiler]),
        ("read Talos access", ReadTalosAccess, &[Ingestion, Executor]),
        ("read metadata", ReadMetadata, &[Metadata]),
        ("encrypt baselines", Encrypt(&keys.baseline), &[Ingestion]),
        ("decrypt baselines", Decrypt(&keys.baseline), &[]),
        ("encrypt imports", Encrypt(&keys.staging), &[Ingestion]),
        ("decrypt imports", Decrypt(&keys.staging), &[Ingestion]),
        ("encrypt artifacts", Encrypt(&keys.artifact), &[Compiler]),
        ("decrypt artifacts", Decrypt(&keys.artifact), &[Executor]),
        ("make digests", Digest(&keys.digest), &[Ingestion]),
    ];
    let mut wrong = Vec::new();
    for (words, grant, holders) in grants {
        match (own.may(grant).await?, holders.contains(&identity)) {
            (true, false) => wrong.push(format!("can also {words}")),
            (false, true) => wrong.push(format!("cannot {words}")),
            (true, true) | (false, false) => {}
        }
    }
    let check = &format!("openbao policy {name}");
    match wrong.is_empty() {
        true => report.ok(
            check,
            "reads and uses what it should, and nothing of the others",
        ),
        false => report.fail(
            check,
            wrong.join(", "),
            "Write its policy as Bronzeward ships it, and give the token no other.",
        ),
    }
    Ok(())
}
