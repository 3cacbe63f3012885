//! Pausing decisions, and ending a pause.

use bronzeward_client::api::bodies::observed::{Controls, SetPause};
use bronzeward_client::api::routes;
use bronzeward_client::deciding::is_paused;
use bronzeward_client::wording::observed::{self as wording, spelled};
use clap::Args;
use serde_json::json;

use crate::failure::{Done, Exit};
use crate::session::Session;
use crate::value::{joined, quoted};

#[derive(Args)]
pub struct Pausing {
    /// This action, as cloud:actions/resize.toml; without it, the pause of all actions
    #[arg(long)]
    action: Option<String>,
}

impl Pausing {
    pub fn set(self, s: &Session, paused: bool) -> Done {
        let action = self.action.as_deref();
        let is_set = |controls: &Controls| is_paused(&controls.pause, action) == paused;
        let mut now = controls(s)?;
        if !is_set(&now) {
            if !paused {
                let what = action.map_or("all actions".to_owned(), spelled);
                s.confirm(format!(
                    "End the pause of {what}? What is approved then runs."
                ))?;
            }
            let body = SetPause {
                expected_revision: now.control_revision,
                paused,
                action: self.action.clone(),
            };
            now = match s.command(routes::PauseObservations, &body) {
                Err(lost) if lost.exit == Exit::NoAnswer => {
                    controls(s).ok().filter(is_set).ok_or_else(|| {
                        lost.what("it is not known whether this was done")
                            .next("bronzectl decision list")
                    })?
                }
                answer => answer?.body,
            };
        }
        let pauses = wording::pauses(&now.pause);
        match pauses.is_empty() {
            true => s.out.done(&json!(now), "Nothing is paused."),
            false => s.out.done(&json!(now), pauses.join("\n")),
        }
        if !pauses.is_empty() {
            let left = if paused {
                action
            } else {
                now.pause.actions.first().map(String::as_str)
            };
            let flag = joined(left.map(|action| format!(" --action {}", quoted(action))));
            s.out.next(format!("bronzectl decision resume{flag}"));
        }
        Ok(())
    }
}

fn controls(s: &Session) -> Done<Controls> {
    let context = s
        .view(routes::ListObservedCollections, &[], |_| true)?
        .context;
    Ok(Controls {
        control_revision: context.control_revision,
        pause: context.pause,
    })
}
