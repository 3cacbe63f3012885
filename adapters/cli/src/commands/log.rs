//! Who did what, and the revocation of somebody who may do nothing more.

use bronzeward_client::api::bodies::identity::RevokeIdentity;
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_client::wording;
use bronzeward_words::id::PrincipalId;
use clap::{Args, Subcommand};

use super::common::{Confirmation, Listing, NEWEST, Reason, rows};
use super::shell;
use crate::failure::{Done, Failure};
use crate::reach::reach;
use crate::session::Session;
use crate::value::{self, joined};

reach! {
    "log": ListActs, ReadPrincipals;
    "identity revoke": RevokeIdentity;
}

#[derive(Args)]
pub struct Log {
    /// Only by this person or automation: a name as the log shows it, or an identifier
    #[arg(long, value_name = "WHO")]
    by: Option<String>,
    /// Only what names this machine, or the record whose identifier begins so
    #[arg(long, value_name = "WHAT", add = shell::machines())]
    on: Option<String>,
    /// Only since this time, as 2h or 2026-11-30T03:00Z
    #[arg(long, value_name = "TIME", value_parser = value::moment)]
    since: Option<Timestamp>,
    /// Only this action, as plan-approved
    #[arg(long)]
    action: Option<String>,
    #[command(flatten)]
    listing: Listing,
}

impl Log {
    pub fn run(self, s: &Session) -> Done {
        let on = match self.on.as_deref() {
            Some(id) if id.contains('_') => id.to_owned(),
            machine => s.only_machine(machine)?,
        };
        let principal = self.by.as_ref().and_then(|by| PrincipalId::parse(by).ok());
        let named = self.by.filter(|_| principal.is_none());
        let since = joined(self.since.map(|time| time.0));
        let subject = |id: &String| match s.called(id) {
            // No list of approvals could complete the start of one.
            name if name != *id || id.starts_with("apr_") => name,
            _ => s.out.id(id),
        };
        // The server knows neither names nor subjects as filters.
        let bound = self
            .listing
            .bound()
            .filter(|_| self.listing.watch || named.is_none() && on.is_empty());
        self.listing
            .show(s, "entries", &["TIME", "WHO", "AS", "DID", "ON"], &|| {
                let mut acts = s.first(
                    bound,
                    routes::ListActs,
                    &[
                        ("principal", &joined(principal)),
                        ("action", &joined(&self.action)),
                        ("since", &since),
                        NEWEST,
                    ],
                )?;
                acts.retain(|act| {
                    on.is_empty() || act.subjects.iter().any(|subject| subject.starts_with(&on))
                });
                acts.retain(|act| {
                    named
                        .as_ref()
                        .is_none_or(|name| s.called(act.principal) == *name)
                });
                acts.truncate(self.listing.limit.unwrap_or(usize::MAX));
                acts.reverse();
                rows(acts, |act| {
                    Ok(vec![
                        value::time(&act.at),
                        s.called(act.principal),
                        joined(act.role),
                        wording::act(&act.action),
                        joined(act.subjects.iter().map(subject)),
                    ])
                })
            })
    }
}

#[derive(Subcommand)]
pub enum Identity {
    /// Shut a person or automation out for good; their approvals stop counting
    Revoke {
        /// An identifier as idn_…, or a person's subject at the identity provider
        who: String,
        /// The provider of that subject; by default your own
        #[arg(long, value_name = "URL")]
        issuer: Option<String>,
        #[command(flatten)]
        reason: Reason,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

impl Identity {
    pub fn run(self, s: &Session) -> Done {
        let Self::Revoke {
            who,
            issuer,
            reason,
            confirmation,
        } = self;
        let mut body = RevokeIdentity {
            identity: who.parse().ok(),
            iss: None,
            sub: None,
            reason: reason.given(s)?,
        };
        let mut called = s.called(&who);
        if body.identity.is_none() {
            if who.starts_with("idn_") {
                return Err(Failure::usage(
                    "An identity is revoked by its whole identifier.",
                ));
            }
            let issuer = joined(issuer.or(s.read(routes::ReadIdentity)?.body.issuer));
            (body.iss, body.sub) = (
                Some(value::text("--issuer", &issuer)?),
                Some(value::text("The subject", &who)?),
            );
            called = format!("Whoever has the subject {who} at {issuer}");
        }
        confirmation.of(
            s,
            &who,
            &format!("{called} can never use Bronzeward again. That cannot be undone."),
        )?;
        let revoked = s.write(routes::RevokeIdentity, &body)?;
        s.out.done(
            &revoked.raw,
            format!("{called} is revoked. {}", wording::plain(&revoked.note)),
        );
        Ok(())
    }
}
