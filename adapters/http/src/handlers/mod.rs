//! One handler per route: parse, engine, answer. A handler holds no rule.
//!
//! Conversions between wire bodies and core types stand beside the handlers of their
//! resource; `wire` has those that several share.

mod app;
mod approval;
mod cluster;
mod dependency;
mod draft;
mod draft_entry;
mod drift;
mod event;
mod head;
mod identity;
mod ingestion;
mod ingestion_review;
mod machine;
mod machine_act;
mod node_observation;
mod observed;
mod operation;
mod operation_act;
mod plan;
mod preview;
mod publication;
mod recovery;
mod release;
mod said;
mod system;
pub(crate) mod wire;

use std::pin::Pin;

use axum::response::Response;
use bronzeward_api::routes::Route;
use bronzeward_engine::app::AppWorld;
use bronzeward_engine::request::Refused;

use crate::call::Accepted;

pub(crate) use observed::view::unavailable;

type Serving<'a> = Pin<Box<dyn Future<Output = Result<Response, Refused>> + Send + 'a>>;

/// Serves the requests to one route.
pub type Serve<W> = for<'a> fn(Accepted<'a, W>) -> Serving<'a>;

/// A file's routes, each with its handler.
macro_rules! served {
    ($($route:ident => $handler:ident,)+) => {
        #[cfg(test)]
        pub(in crate::handlers) const SERVED: &[&routes::Route] =
            &[$(<routes::$route as routes::Endpoint>::ROUTE),+];

        pub(in crate::handlers) fn serve<W: bronzeward_engine::app::AppWorld>(
            route: &routes::Route,
        ) -> Option<$crate::handlers::Serve<W>> {
            $(if route.id == <routes::$route as routes::Endpoint>::ID {
                return Some(|accepted| Box::pin(async move {
                    let call = $crate::call::Call::<W, routes::$route>::new(accepted)?;
                    Ok($handler(call).await?.into_response())
                }));
            })+
            None
        }
    };
}
use served;

macro_rules! files {
    ($($($file:ident)::+,)+) => {
        /// The routes that have a handler.
        #[cfg(test)]
        pub const SERVED: &[&[&Route]] = &[$($($file)::+::SERVED),+];

        /// What serves a route; none of one without a handler.
        pub fn serve<W: AppWorld>(route: &Route) -> Option<Serve<W>> {
            [$($($file)::+::serve::<W>(route)),+].into_iter().flatten().next()
        }
    };
}

files! {
    app::reads,
    app::writes,
    approval,
    cluster,
    dependency,
    draft,
    draft_entry,
    drift,
    event,
    head,
    identity,
    ingestion,
    ingestion_review,
    machine,
    machine_act,
    node_observation,
    observed,
    observed::command,
    observed::configuration,
    observed::run,
    observed::view,
    operation,
    operation_act,
    plan,
    preview,
    publication,
    recovery,
    release,
    system,
}
