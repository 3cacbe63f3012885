//! The operator's token tool, as a command beside a server runs it.
//!
//! A token's text goes to the automation that presents it and nowhere else.

use bronzeward_core::principal::token::TokenText;
use bronzeward_core::principal::{Roles, Subject};
use bronzeward_engine::principal::token::{Human, Issued, NewService, Refusal, Service, Tokens};
use bronzeward_words::Role;

use super::hand::Hand;
use super::view::{KEEPER, View};
use crate::call::call;
use crate::pg::Eye;
use crate::ports::runtime::ISSUER;
use crate::server::Server;
use crate::world::Model;

/// The automation of a world.
pub const AUTOMATION: &str = "bot";

fn human(subject: &str) -> Human {
    Human::Subject {
        issuer: ISSUER.to_owned(),
        subject: subject.to_owned(),
    }
}

fn tokens(server: &Server) -> Tokens<'_, Model> {
    Tokens {
        db: &server.db,
        access: &server.access,
    }
}

/// Replaces the automation's token, as the tool beside this server does: under these roles, or
/// under those it has.
pub async fn rotate(server: &Server, roles: Option<&Roles>) -> Result<Issued, Refusal> {
    rotate_of(server, AUTOMATION, roles).await
}

async fn rotate_of(server: &Server, name: &str, roles: Option<&Roles>) -> Result<Issued, Refusal> {
    let service = Service::Name(name.to_owned());
    let tool = tokens(server);
    tool.rotate(&service, roles, None, &human(KEEPER)).await
}

impl Hand {
    /// Creates the automation's identity with its first token; true where it is done.
    pub async fn issue_token(&self) -> bool {
        self.issue(AUTOMATION, [Role::Author, Role::Publisher].into())
            .await
    }

    /// A service identity is given a token of the current epoch, if it has none and is not revoked.
    pub async fn keep_token(&self) {
        let name = self.person.name;
        let (known, lacks) = {
            let state = self.sim.state();
            let tables = &state.db.tables;
            let epoch = View(&state.db.tables)
                .installation()
                .map(|(epoch, _)| epoch);
            let text = state.outside.credentials.get(name);
            let id = text
                .and_then(|text| TokenText::parse(text))
                .map(|text| text.id());
            let token = id.and_then(|id| tables.token.tokens.get(Eye::COMMITTED, &id));
            let good = token
                .is_some_and(|of| Some(of.token.epoch) == epoch && of.token.revoked_at.is_none());
            let mut principals = tables.principal.principals.values(Eye::COMMITTED);
            let own = principals.find(
                |row| matches!(&row.subject, Subject::Service { name: its, .. } if its == name),
            );
            let stands = own.is_none_or(|row| row.revoked_at.is_none());
            // Nobody runs the tool while a restore is under way.
            (own.is_some(), stands && !good && !state.house.closed)
        };
        match (lacks, known) {
            (false, _) => true,
            (true, false) => self.issue(name, self.person.roles()).await,
            (true, true) => self.replace(name, None).await,
        };
    }

    async fn issue(&self, name: &'static str, roles: Roles) -> bool {
        let Some(server) = self.server() else {
            return false;
        };
        let new = NewService {
            name: name.to_owned(),
            responsible: human("ann"),
            roles,
            days: None,
        };
        let issued = call(&self.sim, server.id, async move {
            tokens(&server).issue(&new, &human(KEEPER)).await
        });
        self.handed(name, issued.await)
    }

    /// Replaces its token by one of the current epoch.
    pub async fn rotate_token(&self) -> bool {
        self.rotate_token_to(None).await
    }

    /// The same under other roles.
    pub async fn rotate_token_to(&self, roles: Option<Roles>) -> bool {
        self.replace(AUTOMATION, roles).await
    }

    async fn replace(&self, name: &'static str, roles: Option<Roles>) -> bool {
        let Some(server) = self.server() else {
            return false;
        };
        let issued = call(&self.sim, server.id, async move {
            rotate_of(&server, name, roles.as_ref()).await
        });
        self.handed(name, issued.await)
    }

    fn handed(&self, name: &'static str, issued: Option<Result<Issued, Refusal>>) -> bool {
        let Some(Ok(issued)) = issued else {
            return false;
        };
        let text = issued.token.expose().to_string();
        let mut state = self.sim.state();
        state.outside.credentials.insert(name, text);
        true
    }
}
