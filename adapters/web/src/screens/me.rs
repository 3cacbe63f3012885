//! Who is signed in, with which roles and until when.

use askama::Template;
use bronzeward_client::api::bodies::identity::Identity;
use bronzeward_client::api::routes;
use bronzeward_words::Role;

use crate::failure::{Failure, Result};
use crate::frame::Page;
use crate::show;
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "me.html")]
struct Me<'a> {
    visit: &'a Visit,
    identity: &'a Identity,
    version: Option<String>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let identity = visit.identity.as_ref().ok_or_else(Failure::not_found)?;
    let version = match identity.roles.is_empty() {
        true => None,
        false => Some(visit.read(routes::ReadServer).await?.version),
    };
    Page::new(
        "You",
        &Me {
            visit: &visit,
            identity,
            version,
        },
    )
}

fn may(role: &Role) -> &'static str {
    match role {
        Role::Viewer => "reads machines, changes and the log",
        Role::Author => "records and imports machines, and writes drafts",
        Role::Publisher => "publishes drafts and makes plans",
        Role::Approver => "approves plans and unfreezes machines",
        Role::RecoveryAdmin => "settles lost answers and recovers after a restore",
    }
}
