//! Apps: programs with a database, each kept on one host.

mod following;
mod moving;
mod settings;
pub mod show;
#[cfg(test)]
mod tests;

use std::path::PathBuf;

use bronzeward_client::api::bodies::app::{App, CreateApp, DeleteApp, RescueApp};
use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::routes::{self, Endpoint};
use bronzeward_client::wording::apps as wording;
use bronzeward_words::apps::AppSettings;
use bronzeward_words::id::AppId;
use clap::{Args, Subcommand};
use serde_json::json;

use super::common::{Confirmation, Listing, Reason};
use super::shell;
use crate::failure::{Done, Failure};
use crate::follow::until;
use crate::reach::reach;
use crate::session::{Got, Session, begins, one};
use crate::value;
use following::{carried_out, given_up};
pub use following::{outcome, shown_otherwise};
use settings::SettingsFile;

reach! {
    "app list": ListApps;
    "app show": ReadApp, ReadAppSettings, ListMoves;
    "app create": CreateApp;
    "app settings": ChangeAppSettings;
    "app move": RequestMove, ReadMove;
    "app cutover": ApproveMove;
    "app abort": AbortMove;
    "app clear": ClearApp;
    "app rescue": RescueApp;
    "app timeline": ReadAppTimeline;
    "app delete": DeleteApp;
}

#[derive(Subcommand)]
pub enum Command {
    /// List the apps, with their hosts and their states
    List {
        /// Only those that were deleted, whose timelines remain
        #[arg(long)]
        deleted: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show an app, its settings and its move
    Show(OneApp),
    /// Record an app, and wait until its program answers on its first host
    Create(Create),
    /// Replace an app's settings
    Settings {
        #[command(flatten)]
        app: OneApp,
        /// All of its settings, as YAML or JSON; `secrets` are encrypted before they are sent
        file: PathBuf,
    },
    /// Bring an app to another host; it serves on until the cutover
    #[command(
        after_help = "Roles: publisher; with --auto also approver (a person, not automation)."
    )]
    Move(moving::Request),
    /// Show the checks of an app's move, approve it, and follow it to its end
    Cutover {
        #[command(flatten)]
        app: OneApp,
        #[command(flatten)]
        patience: Patience,
    },
    /// End an app's move before its cutover
    Abort {
        #[command(flatten)]
        app: OneApp,
        #[command(flatten)]
        reason: Reason,
    },
    /// Have an app that was given up started again
    Clear(OneApp),
    /// Start a stranded app on another host, from its stored copy
    Rescue {
        #[command(flatten)]
        app: OneApp,
        /// A host of the region that has the stored copy
        #[arg(long, add = shell::hosts())]
        host: String,
        #[command(flatten)]
        patience: Patience,
    },
    /// Show what happened to an app, also to a deleted one, oldest first
    Timeline {
        #[command(flatten)]
        app: OneApp,
        /// Newest first
        #[arg(long)]
        newest: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Stop an app for good; what is stored of it is parked
    Delete {
        #[command(flatten)]
        app: OneApp,
        #[command(flatten)]
        confirmation: Confirmation,
        #[command(flatten)]
        patience: Patience,
    },
}

#[derive(Args)]
pub struct OneApp {
    /// Its name, or the start of its identifier
    #[arg(add = shell::apps())]
    app: String,
}

impl OneApp {
    fn find(&self, s: &Session) -> Done<Got<App>> {
        if let Ok(app) = self.app.parse::<AppId>() {
            return s.read(routes::ReadApp { app });
        }
        one("app", self.fitting(s, &[])?, described)
    }

    /// One that was deleted, where no other fits.
    fn find_or_deleted(&self, s: &Session) -> Done<AppId> {
        if let Ok(app) = self.app.parse() {
            return Ok(app);
        }
        let mut found = self.fitting(s, &[])?;
        if found.is_empty() {
            found = self.fitting(s, &[show::GONE])?;
        }
        Ok(one("app", found, described)?.id)
    }

    fn fitting(&self, s: &Session, only: &[(&str, &str)]) -> Done<Vec<Got<App>>> {
        let mut all = s.list(routes::ListApps, only)?;
        all.retain(|app| app.name == self.app || begins(app.id.as_str(), &self.app));
        Ok(all)
    }
}

fn described(app: &Got<App>) -> String {
    let created = value::time(&app.created_at);
    format!("{}  {}, created {created}", app.id, app.name)
}

#[derive(Args)]
pub struct Patience {
    /// End once it is asked for
    #[arg(long)]
    no_wait: bool,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::List { deleted, listing } => match deleted {
                true => show::deleted(s, &listing),
                false => show::list(s, &listing),
            },
            Self::Show(app) => show::app(s, &app.find(s)?),
            Self::Create(create) => create.run(s),
            Self::Settings { app, file } => {
                let file = SettingsFile::read(&file)?;
                change_settings(s, &app.find(s)?, &file.encrypted(&recipient(s)?)?)
            }
            Self::Move(request) => request.run(s),
            Self::Cutover { app, patience } => moving::cut_over(s, &app.find(s)?, &patience),
            Self::Abort { app, reason } => moving::abort(s, &app.find(s)?, &reason),
            Self::Clear(app) => {
                let app = app.find(s)?;
                let asked = s.write(routes::ClearApp::new(app.id), &Nothing {})?;
                let app = carried_out(s, &app, |one| one.id == asked.id)?;
                let said = format!("{} is started again.", app.name);
                s.out.done(&app.raw, said);
                s.out.next(show::command(&app));
                Ok(())
            }
            Self::Rescue {
                app,
                host,
                patience,
            } => rescue(s, &app.find(s)?, &host, &patience),
            Self::Timeline {
                app,
                newest,
                listing,
            } => show::timeline(s, app.find_or_deleted(s)?, newest, &listing),
            Self::Delete {
                app,
                confirmation,
                patience,
            } => delete(s, &app.find(s)?, &confirmation, &patience),
        }
    }
}

#[derive(Args)]
pub struct Create {
    /// What to call it
    name: String,
    /// Its first host
    #[arg(long, add = shell::hosts())]
    host: String,
    /// How it is run, as YAML or JSON; `secrets` are encrypted before they are sent
    #[arg(long, value_name = "FILE")]
    settings: PathBuf,
    #[command(flatten)]
    patience: Patience,
}

impl Create {
    fn run(self, s: &Session) -> Done {
        let name = value::label("The name", &self.name)?;
        let settings = SettingsFile::read(&self.settings)?.encrypted(&recipient(s)?)?;
        let host = super::host::find(s, &self.host)?;
        let body = CreateApp {
            name,
            host: host.id,
            settings,
        };
        let made = write_settings(s, routes::CreateApp, &body, &body.settings)?;
        if !host.live {
            let state = wording::host_state(&host);
            s.out.warn(format!("{} is not live: {state}.", host.name));
        }
        if self.patience.no_wait {
            s.out.done(&made.raw, format!("{} is recorded.", made.name));
            return Ok(());
        }
        started(s, &made)?;
        s.out.next(show::command(&made));
        Ok(())
    }
}

fn recipient(s: &Session) -> Done<String> {
    let apps = s.read(routes::ReadServer)?.body.apps;
    apps.map(|apps| apps.recipient).ok_or_else(|| {
        Failure::new("This server keeps no apps.")
            .next("Have the block `apps` added to its configuration.")
    })
}

/// Secrets are encrypted to other bytes each time, so a key that was made of the body would let a
/// repeated command do it twice.
fn write_settings<E: Endpoint>(
    s: &Session,
    route: E,
    body: &E::Request,
    settings: &AppSettings,
) -> Done<Got<E::Answer>> {
    let (method, varies) = (E::ROUTE.method.http(), settings.secrets.is_some());
    match s.send(method, &route.path(), None, Some(&json!(body)), varies) {
        Ok(answer) => Got::of(answer.body, answer.etag),
        Err(failure) if varies && failure.is("idempotency-key-reused") => Err(Failure {
            why: "Settings were sent under this key before. They are not sent again.".to_owned(),
            ..failure.next("bronzectl app list")
        }),
        Err(failure) => Err(failure),
    }
}

fn change_settings(s: &Session, app: &Got<App>, settings: &AppSettings) -> Done {
    let route = routes::ChangeAppSettings::new(app.id);
    let made = write_settings(s, route, settings, settings)?;
    carried_out(s, app, |one| one.settings == Some(made.id))?;
    let (name, given_up) = (&app.name, app.failed.is_some());
    let then = match given_up {
        true => "starts with them once it is cleared",
        false => "is started anew with them",
    };
    let said = format!("{name} has new settings, and {then}.");
    s.out.done(&made.raw, said);
    if given_up {
        s.out.next(format!("bronzectl app clear {name}"));
    }
    Ok(())
}

/// Waits until an app that has just got a host answers there.
fn started(s: &Session, app: &App) -> Done<Got<App>> {
    let serving = until(s, &show::command(app), || {
        let now = s.read(routes::ReadApp::new(app.id))?;
        given_up(s, &now)?;
        Ok(wording::is_started(&now).then_some(now))
    })?;
    let said = format!("{} is started on {}.", app.name, show::host(s, &serving));
    s.out.done(&serving.raw, said);
    Ok(serving)
}

fn rescue(s: &Session, app: &Got<App>, host: &str, patience: &Patience) -> Done {
    let host = super::host::find(s, host)?;
    let body = RescueApp { host: host.id };
    let asked = s.write(routes::RescueApp::new(app.id), &body)?;
    if patience.no_wait {
        let said = format!("{} is to start on {}.", app.name, host.name);
        s.out.done(&asked.raw, said);
        return Ok(());
    }
    carried_out(s, app, |one| one.id == asked.id)?;
    let serving = started(s, app)?;
    for loss in &serving.losses {
        if app.losses.iter().all(|known| known.tenure != loss.tenure) {
            s.out.warn(show::loss(s, loss));
        }
    }
    Ok(())
}

fn delete(s: &Session, app: &Got<App>, confirmation: &Confirmation, patience: &Patience) -> Done {
    let consequence = "The app is stopped and never started again. That cannot be undone.";
    confirmation.of(s, &app.name, consequence)?;
    let name = app.name.clone();
    let asked = s.write(routes::DeleteApp::new(app.id), &DeleteApp { name })?;
    if patience.no_wait {
        let said = format!("{} is to be deleted.", app.name);
        s.out.done(&asked.raw, said);
        return Ok(());
    }
    let again = show::command(app);
    until(s, &again, || match s.read(routes::ReadApp::new(app.id)) {
        Ok(now) => outcome(&now.instructions, |one| one.id == asked.id, &again).map(|_| None),
        Err(failure) if failure.is("not-found") => Ok(Some(())),
        Err(failure) => Err(failure),
    })?;
    let said = format!("{} is gone. The hosts park what is stored of it.", app.name);
    s.out.done(&asked.raw, said);
    Ok(())
}
