//! Which machines lack a setting that is wanted.
//!
//! A machine that was accepted and never sent anything has its file in another form, and the API
//! counts that as a difference too. Nobody has to act on that one.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::plan::Plan;
use bronzeward_client::api::routes;
use bronzeward_words::AppliedSource;
use bronzeward_words::id::{MachineId, ReleaseId};
use futures::future::try_join_all;
use tokio::sync::Mutex;

use crate::failure::Result;
use crate::visit::Visit;

/// For each machine, the two releases that were last compared and whether they read the same.
/// Releases never change, and every role may read them.
#[derive(Default)]
pub struct Compared(Mutex<BTreeMap<MachineId, ([ReleaseId; 2], bool)>>);

/// Clears `pending_convergence` where only the form differs. A machine stays as it is if one of
/// `plans` brings it its wanted release.
pub async fn ignore_form(visit: &Visit, machines: &mut [Machine], plans: &[Plan]) -> Result<()> {
    let sending = plans.iter().filter(|plan| plan.operation.sends());
    let planned: BTreeSet<_> = sending.map(|plan| (plan.machine, plan.release)).collect();
    let mut accepted = BTreeMap::<_, Vec<_>>::new();
    for machine in machines {
        if let (Some(applied), Some(wanted)) = (&machine.applied, machine.desired)
            && machine.pending_convergence
            && applied.source == AppliedSource::Adoption
            && !planned.contains(&(machine.id, wanted))
        {
            accepted
                .entry([applied.release, wanted])
                .or_default()
                .push(machine);
        }
    }
    for (releases, mut machines) in accepted {
        let whole = accepted_whole(visit, releases[0]).await?;
        machines.retain(|one| whole.get(&one.id) == Some(&true));
        for some in machines.chunks_mut(4) {
            let asked: Vec<_> = some
                .iter()
                .map(|one| same(visit, one.id, releases))
                .collect();
            for (machine, same) in some.iter_mut().zip(try_join_all(asked).await?) {
                machine.pending_convergence = !same;
            }
        }
    }
    Ok(())
}

/// Whether each machine had all of the release when that was last accepted for it.
async fn accepted_whole(visit: &Visit, release: ReleaseId) -> Result<BTreeMap<MachineId, bool>> {
    let filters = [("release", release.as_str()), ("state", "committed")];
    let plans = visit
        .all(routes::ListPlans, &filters)
        .await?
        .into_iter()
        .rev();
    let whole = |plan: Plan| {
        (
            plan.machine,
            plan.evidence.changes.is_some_and(|left| left.is_empty()),
        )
    };
    Ok(plans
        .filter(|plan| !plan.operation.sends())
        .map(whole)
        .collect())
}

async fn same(visit: &Visit, machine: MachineId, releases: [ReleaseId; 2]) -> Result<bool> {
    let known = &visit.site.compared.0;
    match known.lock().await.get(&machine) {
        _ if releases[0] == releases[1] => return Ok(true),
        Some((compared, same)) if *compared == releases => return Ok(*same),
        _ => {}
    }
    let [applied, wanted] = releases.map(|release| routes::ReadReleaseReview { release, machine });
    let text = visit.read(applied).await?.configuration;
    let same = text.is_some() && text == visit.read(wanted).await?.configuration;
    known.lock().await.insert(machine, (releases, same));
    Ok(same)
}
