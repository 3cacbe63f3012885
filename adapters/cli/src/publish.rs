//! Publishes a draft, and goes on to its plans.

use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::routes;
use bronzeward_client::wording::count;
use bronzeward_words::id::ReleaseId;
use clap::Args;

use crate::drafting::Drafting;
use crate::failure::{Done, Failure, What};
use crate::follow;
use crate::planning::Planning;
use crate::session::Session;

#[derive(Args)]
pub struct Publishing {
    /// Also make a plan for each machine that needs one
    #[arg(long)]
    pub plan: bool,
    #[command(flatten)]
    pub planning: Planning,
}

impl Publishing {
    pub fn run(&self, s: &Session, drafting: &mut Drafting<'_>) -> Done {
        let release = published(s, drafting).what("the draft was not published")?;
        let release = s.read(routes::ReadRelease { release })?;
        let id = s.out.id(release.id);
        s.out.say(format!(
            "\"{}\" is published as {id} for {}. Publishing sends nothing.",
            drafting.draft.title,
            count(release.machines.len(), "machine")
        ));
        for left in &release.left_out {
            s.out.warn(format!(
                "{} is left out: the server has no renderer for Talos {}.",
                s.called(left.machine),
                left.minor
            ));
        }
        for silent in release.machines.iter().filter(|machine| !machine.observed) {
            s.out.warn(format!(
                "{} did not answer. It is sent nothing before it does.",
                s.called(silent.machine)
            ));
        }
        if self.plan {
            return self.planning.run(s, &release, &[], None);
        }
        s.out.data(&release.raw);
        s.out.next(format!("bronzectl plan create --release {id}"));
        Ok(())
    }
}

/// A draft that is published already, or on its way there, leads to the same release.
fn published(s: &Session, drafting: &mut Drafting<'_>) -> Done<ReleaseId> {
    let operation = match drafting.change(routes::PublishDraft::new(drafting.draft.id), &Nothing {})
    {
        Ok(operation) => operation.id,
        Err(failure) => {
            let named = |member| {
                failure
                    .member(member)
                    .filter(|_| failure.is("conflict"))
                    .unwrap_or_default()
            };
            match (named("release").parse(), named("operation").parse()) {
                (Ok(release), _) => return Ok(release),
                (_, Ok(operation)) => operation,
                _ => return Err(failure),
            }
        }
    };
    s.out
        .note("Composing and checking the configuration of each machine…");
    let result = follow::ended(s, operation)?.body.result;
    result.and_then(|result| result.release).ok_or_else(|| {
        Failure::new("An import was still going into the draft.").next("bronzectl draft show")
    })
}
