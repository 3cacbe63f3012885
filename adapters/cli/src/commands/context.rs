//! Contexts: the servers that this user works with.

use bronzeward_client::api::routes;
use clap::Subcommand;
use serde_json::json;

use crate::failure::{Done, Failure};
use crate::home::Config;
use crate::reach::reach;
use crate::session::Session;
use crate::value::{self, joined};

reach! {
    "context list": ;
    "context use": ;
    "context set": ;
    "context remove": ;
    "context accept-restore": ReadRecovery;
}

#[derive(Subcommand)]
pub enum Command {
    /// List the contexts; `login` makes them
    List,
    /// Make a context the current one
    Use {
        /// The context
        name: String,
    },
    /// Keep --cluster, --ca-file or --token-file in the context; --cluster "" takes that out
    Set,
    /// Sign out of a context and forget it
    Remove {
        /// The context
        name: String,
    },
    /// Go on writing after Bronzeward was restored from a backup
    AcceptRestore,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        let mut config = Config::read()?;
        match self {
            Self::List => list(s, &config),
            Self::Use { name } => {
                s.out.say(format!(
                    "Commands now go to {}.",
                    config.named(&name)?.server
                ));
                config.current = Some(name);
                config.write()?;
            }
            Self::Set => {
                config.named(&s.name)?;
                s.within()?;
                store(s, config)?;
                list(s, &Config::read()?);
            }
            Self::Remove { name } => {
                let mut options = s.options.clone();
                options.server = None;
                super::login::logout(&Session::of(
                    options,
                    name.clone(),
                    config.named(&name)?.clone(),
                )?)?;
                config.contexts.remove(&name);
                config.current.take_if(|current| *current == name);
                config.write()?;
            }
            Self::AcceptRestore => {
                let recovery = s.read(routes::ReadRecovery)?;
                if let Some(entry) = &recovery.entry {
                    s.out.say(format!(
                        "{} recorded a restore at {}: {}",
                        s.called(entry.by.principal),
                        value::time(&entry.at),
                        entry.reason
                    ));
                    for backup in &entry.restored {
                        s.out.say(format!(
                            "  {} as of {}",
                            backup.family,
                            value::time(&backup.taken_at)
                        ));
                    }
                }
                s.state
                    .remember(|memory| memory.epoch = Some(recovery.epoch.to_string()))?;
                s.out.done(
                    &recovery.raw,
                    "You can write again. What was done after the backup is gone, so look first.",
                );
                s.out.next("bronzectl status");
            }
        }
        Ok(())
    }
}

fn list(s: &Session, config: &Config) {
    if !s.out.data(&json!(config)) {
        let rows = config.contexts.iter().map(|(name, context)| {
            vec![
                name.clone(),
                context.server.clone(),
                joined(&context.cluster),
                joined((*name == s.name).then_some("yes")),
            ]
        });
        s.out
            .table(&["NAME", "SERVER", "CLUSTER", "CURRENT"], rows.collect());
    }
}

/// Writes the session's context, with what its options say.
pub fn store(s: &Session, mut config: Config) -> Done {
    let mut context = s.context.clone();
    context.token_file = s.options.token_file.clone().or(context.token_file);
    for path in context.token_file.iter_mut().chain(&mut context.ca_file) {
        *path = std::path::absolute(&path).map_err(|error| Failure::file(path, &error))?;
    }
    config.contexts.insert(s.name.clone(), context);
    config.write()
}
