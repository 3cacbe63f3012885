//! Every address for those who are signed in. A screen's file also takes its forms.

mod change;
mod changes;
mod difference;
mod import;
mod log;
mod machine;
mod machines;
mod me;
mod observed;
mod operation;
mod plan;
mod recovery;
mod sources;
mod waiting;

use std::sync::Arc;

use axum::Router;
use axum::routing::{get, post};

use crate::Site;
use crate::failure::Failure;

pub fn routes() -> Router<Arc<Site>> {
    let table = [
        ("/", get(waiting::show)),
        ("/changes", get(changes::show)),
        ("/changes/{id}", get(change::show)),
        ("/changes/{id}/approve", post(change::approve)),
        ("/changes/{id}/cancel", post(change::cancel)),
        ("/changes/{id}/continue", post(change::go_on)),
        ("/changes/{id}/machines/{of}", get(changes::configuration)),
        ("/plans/{id}", get(plan::show)),
        ("/approvals/{id}", get(plan::show_approval)),
        ("/approvals/{id}/revoke", post(plan::revoke)),
        ("/machines", get(machines::show)),
        ("/machines/{id}", get(machine::show)),
        ("/machines/{id}/freeze", post(machine::freeze)),
        ("/machines/{id}/unfreeze", post(machine::unfreeze)),
        ("/machines/{id}/move", post(machine::move_to)),
        ("/machines/{id}/decommission", post(machine::decommission)),
        ("/machines/{id}/difference", get(difference::show)),
        ("/machines/{id}/read", post(difference::read)),
        ("/machines/{id}/publish", post(difference::publish)),
        ("/machines/{id}/accept", post(difference::accept)),
        ("/machines/{id}/put-back", post(difference::put_back)),
        ("/operations/{id}", get(operation::show)),
        ("/operations/{id}/events", get(operation::events)),
        ("/operations/{id}/settle", post(operation::settle)),
        ("/operations/{id}/take-over", post(operation::take_over)),
        ("/operations/{id}/close", post(operation::close)),
        ("/imports/{id}", get(import::show)),
        ("/imports/{id}/secrets", post(import::name_secrets)),
        ("/imports/{id}/continue", post(import::go_on)),
        ("/imports/{id}/take-over", post(import::take_over)),
        ("/imports/{id}/abandon", post(import::abandon)),
        ("/differences", get(observed::differences)),
        ("/resources", get(observed::resources)),
        ("/collections", get(observed::collections)),
        ("/decisions", get(observed::decisions)),
        ("/decisions/pause", post(observed::pause)),
        ("/decisions/resume", post(observed::resume)),
        ("/decisions/{id}", get(observed::decision)),
        ("/decisions/{id}/approve", post(observed::approve)),
        ("/decisions/{id}/reject", post(observed::reject)),
        ("/sources", get(sources::show)),
        ("/sources/fragments/{id}", get(sources::fragment)),
        ("/sources/revisions/{id}", get(sources::revision)),
        ("/sources/profiles/{id}", get(sources::profile)),
        ("/sources/assignments/{id}", get(sources::assignment)),
        ("/log", get(log::show)),
        ("/log.jsonl", get(log::download)),
        ("/recovery", get(recovery::show)),
        ("/recovery/enter", post(recovery::enter)),
        ("/recovery/settle", post(recovery::settle)),
        ("/recovery/check", post(recovery::check)),
        ("/recovery/release", post(recovery::release)),
        ("/recovery/exit", post(recovery::exit)),
        ("/me", get(me::show)),
    ];
    let unknown = || async { Failure::not_found() };
    table
        .into_iter()
        .fold(Router::new(), |router, (path, to)| router.route(path, to))
        .method_not_allowed_fallback(unknown)
        .fallback(unknown)
}
