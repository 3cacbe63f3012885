//! Changes that other tools make to machines.

use bronzeward_api::bodies::drift::{AnnouncedWork, KubernetesUpgrade};
use bronzeward_api::bodies::machine::OpenDrift;
use bronzeward_api::routes;
use bronzeward_core::drift::Cause;
use bronzeward_core::time::Span;
use bronzeward_engine::ports::store::{AnnouncementRow, DriftRecord};
use bronzeward_engine::world::World;

use super::wire;
use crate::call::Call;
use crate::handlers::served;
use crate::reply::Handled;

served! {
    AnnounceWork => announce,
}

pub(super) fn open(record: &DriftRecord) -> OpenDrift {
    let (from, to) = record.cause.map(Cause::versions).unwrap_or_default();
    OpenDrift {
        revision: wire::count(record.opened.0),
        observation: record.observation,
        last_observation: record.last_observation,
        late_landing: record.late_landing,
        cause: record.cause.map(Cause::word),
        kubernetes: to.map(|to| KubernetesUpgrade {
            from: from.map(|from| from.to_string()),
            to: to.to_string(),
        }),
        recommended: record.cause.and_then(Cause::recommended),
    }
}

pub(super) fn work(row: &AnnouncementRow) -> AnnouncedWork {
    AnnouncedWork {
        cluster: row.cluster,
        expected_until: wire::time(row.expected_until),
        reason: row.reason.clone(),
        act: row.act,
        by: wire::acting(row.by),
        at: wire::time(row.at),
    }
}

async fn announce<W: World>(
    mut call: Call<'_, W, routes::AnnounceWork>,
) -> Handled<routes::AnnounceWork> {
    let cluster = call.at.cluster;
    let write = call.write().await?;
    let length = Span::seconds(write.body.expected_for_seconds.value().cast_signed());
    let reason = write.body.reason.as_str();
    let reply = call.reply();
    let render = |row: &AnnouncementRow| reply.with(Ok(work(row)));
    let requests = call.requests();
    let answer = requests.announce_work(&write.admitted, cluster, length, reason, render);
    Ok(call.answer(answer.await?))
}
