//! All machines, those first that need something.

use std::collections::BTreeSet;

use askama::Template;
use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::wording;

use crate::behind;
use crate::failure::Result;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Tag};
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "machines.html")]
struct Machines<'a> {
    visit: &'a Visit,
    names: &'a Names,
    states: BTreeSet<String>,
    rows: Vec<(&'a Machine, Tag)>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let (mut names, plans) =
        tokio::try_join!(Names::read(&visit), super::change::open_plans(&visit, ""))?;
    behind::ignore_form(&visit, &mut names.machines, &plans).await?;
    let all = names.machines.iter().chain(&names.decommissioned);
    let mut rows: Vec<_> = all.map(|one| (one, names.state(one))).collect();
    let states = rows.iter().map(|(_, tag)| tag.text.clone()).collect();
    let admits = |filter, value: &str| ["", value].contains(&visit.query.one(filter));
    let part = visit.query.one("name").to_lowercase();
    rows.retain(|(one, tag)| {
        let named = names.of(&one.id).contains(&part) || one.talos_endpoint.contains(&part);
        named && admits("cluster", one.cluster.as_str()) && admits("state", &tag.text)
    });
    rows.sort_by_key(|(one, tag)| (names.is_decommissioned(one.id), tag.tone));
    Page::new(
        "Machines",
        &Machines {
            visit: &visit,
            names: &names,
            states,
            rows,
        },
    )
}
