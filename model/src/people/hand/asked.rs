//! One request as a server takes it: admitted, carried out, answered.

use std::sync::Arc;

use bronzeward_core::principal::Actor;
use bronzeward_core::principal::authority::authorise;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::request::{Fingerprint, IdempotencyKey};
use bronzeward_engine::ports::Notifier;
use bronzeward_engine::principal::authenticate::{Authenticator, NotAuthenticated};
use bronzeward_engine::request::{Admitted, Answer, Refused};
use bronzeward_words::id::{EpochId, RequestId};

use super::{Acting, Route};
use crate::change::{Answered, Outside};
use crate::server::Server;
use crate::sim::Sim;
use crate::world::Model;

/// One request as it arrives at a server.
pub(super) struct Asked {
    pub(super) route: Route,
    pub(super) key: IdempotencyKey,
    pub(super) fingerprint: Fingerprint,
    pub(super) request: RequestId,
    pub(super) expected: Option<EpochId>,
    pub(super) credential: String,
}

/// Who presents this credential, if the route is theirs and this process serves it.
pub(super) async fn actor(
    server: &Server,
    route: Route,
    credential: &str,
) -> Result<Actor, Refused> {
    let rules = server.db.rules();
    let authenticator = Authenticator::<Model> {
        db: &server.db,
        humans: &server.humans,
        access: &server.access,
    };
    let who = authenticator.authenticate(credential).await;
    let who = who.map_err(|refusal| match refusal {
        NotAuthenticated::Refused(_) => Refused::from(Problem::new(ProblemCode::Unauthenticated)),
        NotAuthenticated::Revoked => Problem::new(ProblemCode::IdentityRevoked).into(),
        NotAuthenticated::Unavailable(problem) | NotAuthenticated::Unreadable(problem) => {
            problem.into()
        }
    })?;
    let action = route.action;
    let role = authorise(
        &rules,
        who.kind,
        &who.roles,
        action.roles,
        action.human_only,
    )
    .map_err(|_| Refused::from(Problem::new(ProblemCode::Forbidden)))?;
    route.served.by(&rules, server.db.start_mode())?;
    let principal = authenticator.principal(&who).await?;
    Ok(Actor {
        principal,
        role,
        kind: who.kind,
    })
}

impl Asked {
    pub(super) async fn serve(
        self,
        sim: &Sim,
        server: Arc<Server>,
        act: impl Fn(Arc<Server>, Admitted) -> Acting + Send,
    ) -> Result<Answer, Refused> {
        let (route, action) = (self.route, self.route.action);
        let actor = actor(&server, route, &self.credential).await?;
        let principal = actor.principal;
        let admitted = Admitted {
            actor,
            key: self.key,
            fingerprint: self.fingerprint,
            recomputed: None,
            expected_epoch: self.expected,
            request: self.request,
            method: "POST",
            route: route.name,
        };
        let (key, fingerprint) = (admitted.key.clone(), admitted.fingerprint.clone());
        let answer = act(Arc::clone(&server), admitted).await?;
        if let Some(worker) = action.wake {
            server.notifier.wake(worker);
        }
        let answered = Answered {
            process: server.id,
            route: route.name,
            principal,
            key,
            fingerprint,
            status: answer.rendered.status,
            body: answer.rendered.body.clone(),
            replayed: answer.replayed,
            epoch: answer.read.epoch,
        };
        let event = Outside::Answered(Box::new(answered));
        sim.state().journal.outside(event);
        Ok(answer)
    }
}
