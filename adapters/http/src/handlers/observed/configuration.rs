//! Bringing modules in, and the revisions that were.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bronzeward_api::BodyError;
use bronzeward_api::bodies::observed::{
    ActionRole, Configuration, DefinedAction, FileMark, ModuleFile,
};
use bronzeward_api::routes;
use bronzeward_core::problem::Problem;
use bronzeward_engine::ports::store::{AllModules, List, ModulesRow, Read};
use bronzeward_engine::world::World;
use bronzeward_observed::modules::{File, Outline};
use http::StatusCode;

use crate::body;
use crate::call::{Call, closing, missing};
use crate::handlers::{served, wire};
use crate::reply::{Answered, Handled, ok};

served! {
    CreateObservationConfiguration => put_modules,
    ListObservationConfigurations => configurations,
    ReadObservationConfiguration => configuration,
}

fn examined(evaluator: &str, outline: &Outline) -> Configuration {
    let defined = |names: &[String], role| {
        let names = names.iter().cloned();
        Vec::from_iter(names.map(|name| DefinedAction { name, role }))
    };
    let mut actions = defined(&outline.producers, ActionRole::Producer);
    actions.extend(defined(&outline.subscribers, ActionRole::Subscriber));
    let files = outline.files.iter().map(|(path, mark)| FileMark {
        path: path.clone(),
        sha256: mark.sha256.clone(),
        executable: mark.executable,
    });
    Configuration {
        id: None,
        author: None,
        created_at: None,
        evaluator: evaluator.to_owned(),
        actions,
        files: files.collect(),
        unused: outline.unused.clone(),
    }
}

fn revision(row: &ModulesRow) -> Configuration {
    Configuration {
        id: Some(row.id),
        author: Some(wire::acting(row.by)),
        created_at: Some(wire::time(row.at)),
        ..examined(&row.evaluator, &row.outline)
    }
}

fn file((at, sent): (usize, ModuleFile)) -> Result<File, Problem> {
    let content = match (sent.text, sent.base64) {
        (Some(text), _) => Some(text.into_inner().into_bytes()),
        (None, encoded) => encoded.and_then(|encoded| {
            // The command `base64` breaks its lines.
            let mut encoded = encoded.into_inner();
            encoded.retain(|letter| !letter.is_ascii_whitespace());
            STANDARD.decode(encoded).ok()
        }),
    };
    let refusal = || {
        body::refusal(&BodyError::new(
            format!("/files/{at}/base64"),
            "base64-form",
        ))
    };
    Ok(File {
        path: sent.path,
        content: content.ok_or_else(refusal)?,
        executable: sent.executable,
    })
}

async fn put_modules<W: World>(
    mut call: Call<'_, W, routes::CreateObservationConfiguration>,
) -> Handled<routes::CreateObservationConfiguration> {
    let write = call.write().await?;
    let files = write.body.files.into_iter().enumerate().map(file);
    let files = files.collect::<Result<Vec<_>, _>>()?;
    let observed = &call.app.observed;
    if write.body.check {
        let passed = observed.examine(&files).await?;
        let passed = examined(&passed.modules.evaluator, &passed.outline);
        return Ok(Answered::other(StatusCode::OK, &passed));
    }
    let reply = call.reply();
    let answer = observed.put_modules(&write.admitted, &files, |row| {
        let at = routes::ReadObservationConfiguration::new(row.id);
        reply.at(at, Ok(revision(row)))
    });
    Ok(call.answer(answer.await?))
}

async fn configurations<W: World>(
    call: Call<'_, W, routes::ListObservationConfigurations>,
) -> Handled<routes::ListObservationConfigurations> {
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let paged = snapshot.list(&AllModules, &page).await;
    let paged = closing(snapshot, paged).await?;
    Ok(call.paged(
        &scope,
        paged,
        |row| row.id.to_string(),
        |row| revision(&row),
    ))
}

async fn configuration<W: World>(
    call: Call<'_, W, routes::ReadObservationConfiguration>,
) -> Handled<routes::ReadObservationConfiguration> {
    let (mut snapshot, _) = call.read().await?;
    let row = snapshot.read(call.at.configuration).await;
    let row = closing(snapshot, row).await?.ok_or_else(missing)?;
    Ok(ok(&revision(&row)))
}
