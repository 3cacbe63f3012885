//! Asking for a move, approving its cutover, and aborting it.

use bronzeward_client::api::bodies::app::App;
use bronzeward_client::api::bodies::moves::{AbortMove, ApproveMove, Move, RequestMove};
use bronzeward_client::api::routes;
use bronzeward_client::wording::apps as wording;
use bronzeward_words::apps::{Cutover, MoveState};
use clap::Args;

use super::following::{carried_out, ended, follow, shown_otherwise};
use super::{OneApp, Patience, show};
use crate::commands::common::Reason;
use crate::commands::{host, shell};
use crate::failure::{Done, Exit, Failure};
use crate::session::{Got, Session};
use crate::value::joined;

#[derive(Args)]
pub struct Request {
    #[command(flatten)]
    app: OneApp,
    /// A host, or else a region, in which a live host is chosen
    #[arg(long, value_name = "HOST|REGION", add = shell::hosts())]
    to: String,
    /// Approve the cutover now, for when the checks hold
    #[arg(long)]
    auto: bool,
    /// For how long nobody may be served, from 30 to 900; by default as the server is configured
    #[arg(long, value_name = "SECONDS", value_parser = window)]
    window: Option<u32>,
    #[command(flatten)]
    patience: Patience,
}

fn window(given: &str) -> Result<u32, &'static str> {
    let seconds = given.strip_suffix('s').unwrap_or(given).parse().ok();
    let seconds = seconds.filter(|seconds| (30..=900).contains(seconds));
    seconds.ok_or("it must be from 30 to 900 seconds")
}

impl Request {
    pub fn run(self, s: &Session) -> Done {
        let app = self.app.find(s)?;
        let body = RequestMove {
            to: host::or_region(s, &self.to)?,
            cutover: self.auto.then_some(Cutover::Auto),
            window: self.window,
        };
        let asked = s.write(routes::RequestMove::new(app.id), &body)?;
        if self.patience.no_wait {
            let said = format!("{} is to move to {}.", app.name, s.called(asked.to));
            s.out.done(&asked.raw, said);
            s.out.next(show::command(&app));
            return Ok(());
        }
        let moving = follow(s, &app, &asked)?;
        if moving.state.has_ended() {
            return ended(s, &moving);
        }
        let (name, to) = (&app.name, s.called(moving.to));
        let said = format!("{name} is ready to move to {to}, and waits for an approver.");
        s.out.done(&moving.raw, said);
        s.out.next(format!("bronzectl app cutover {name}"));
        Ok(())
    }
}

fn open_move(app: &App) -> Done<&Move> {
    app.moving.as_ref().ok_or_else(|| {
        Failure::new(format!("No move of {} is open.", app.name)).next(show::command(app))
    })
}

pub fn cut_over(s: &Session, app: &Got<App>, patience: &Patience) -> Done {
    let (moving, name) = (open_move(app)?, &app.name);
    let preparing = matches!(moving.state, MoveState::Asked | MoveState::Copying);
    match &moving.ready {
        Some(ready) if wording::waits_for_approver(moving) => {
            show::moving(s, moving);
            s.confirm(format!(
                "Nobody is served for up to {} s. Move {name} from {} to {} now?",
                joined(moving.window_seconds),
                s.called(moving.from),
                s.called(moving.to)
            ))?;
            let inputs = ready.inputs.clone();
            let asked = s.write(routes::ApproveMove::new(moving.id), &ApproveMove { inputs });
            let asked = asked.map_err(shown_otherwise)?;
            if patience.no_wait {
                s.out.done(&asked.raw, "The cutover is approved.");
                return Ok(());
            }
            carried_out(s, app, |one| one.id == asked.id)?;
        }
        _ if preparing && moving.cutover == Some(Cutover::Manual) => {
            show::moving(s, moving);
            return Err(Failure::new("The move is not ready.").next(format!(
                "Wait until every check holds.\n{}",
                show::command(app)
            )));
        }
        _ => {
            s.out.note("The cutover is approved already.");
            if patience.no_wait {
                return Ok(());
            }
        }
    }
    let moving = follow(s, app, moving)?;
    match moving.state.has_ended() {
        true => ended(s, &moving),
        false => Err(Failure::new("The move has changed since it was approved.")
            .what(format!("{name} has not moved yet"))
            .next(format!("bronzectl app cutover {name}"))
            .exit(Exit::NotReached)),
    }
}

pub fn abort(s: &Session, app: &Got<App>, reason: &Reason) -> Done {
    let id = open_move(app)?.id;
    let reason = reason.given(s)?;
    let asked = s.write(routes::AbortMove { id }, &AbortMove { reason })?;
    let now = carried_out(s, app, |one| one.id == asked.id)?;
    let stays = format!("{} stays on {}", app.name, show::host(s, &now));
    let aborted = s.read(routes::ReadMove { id })?;
    let said = format!("The move is aborted: {stays}.");
    s.out.done(&aborted.raw, said);
    Ok(())
}
