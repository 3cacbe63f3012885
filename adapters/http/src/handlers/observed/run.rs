//! What runners and readers ask for.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bronzeward_api::bodies::observed::{Due, Reading, Run, RunFile, Verification, Work};
use bronzeward_api::routes;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_engine::observed::{DueWork, RunView};
use bronzeward_engine::ports::store::{Order, Paged, Snapshot};
use bronzeward_engine::request::Refused;
use bronzeward_engine::tx::Abort;
use bronzeward_engine::world::World;
use bronzeward_observed::modules::{self, FileMark};
use bronzeward_words::observed::Take;

use super::item;
use crate::call::{Call, unreadable};
use crate::handlers::{served, wire};
use crate::reply::{Handled, ok};
use crate::{cursor, query};

served! {
    ListObservationRuns => due,
    ReadObservationRun => read_run,
    TakeObservationRun => take,
    StartObservationRun => start,
    EndObservationRun => end,
    TakeVerificationRead => take_read,
}

/// By their SHA-256.
type Contents = BTreeMap<String, Vec<u8>>;

fn file(path: &str, mark: &FileMark, contents: &Contents) -> RunFile {
    // One that is not stored has neither form, and its runner gives the run back.
    let content = contents.get(&mark.sha256);
    let text = content.and_then(|content| std::str::from_utf8(content).ok());
    let text = text.filter(|text| !text.contains('\0'));
    RunFile {
        path: path.to_owned(),
        sha256: mark.sha256.clone(),
        executable: mark.executable,
        text: text.map(str::to_owned),
        base64: (content.filter(|_| text.is_none())).map(|content| STANDARD.encode(content)),
    }
}

fn work(work: &modules::Work, contents: Option<&Contents>) -> Work {
    let files = |contents| {
        let marks = work.files.iter();
        Vec::from_iter(marks.map(|(path, mark)| file(path, mark, contents)))
    };
    Work {
        commands: work.commands.clone(),
        files: contents.map(files),
        env: work.env.clone(),
        engine: work.engine.clone(),
        flake: work.flake.clone(),
        params: work.params.clone(),
        input: work.input.clone(),
    }
}

/// Without `contents` it has no files.
fn body(view: &RunView, contents: Option<&Contents>) -> Run {
    let (run, finality) = (&view.run, &view.run.terms.finality);
    Run {
        id: run.id,
        status: run.execution(),
        decision: item::decision(&view.item),
        origin_resource: run.origin.clone(),
        work: work(&view.work, contents),
        taken_at: wire::time(run.taken_at),
        started_at: run.started_at.map(wire::time),
        ended_at: run.ended_at.map(wire::time),
        exit_code: run.exit_code,
        read: Reading {
            producer: finality.producer.clone(),
            collection: finality.collection.clone(),
            work: work(&view.reading.clone().unwrap_or_default(), contents),
        },
    }
}

fn refused(abort: Abort<Problem>) -> Refused {
    match abort {
        Abort::Refused(problem) => problem.into(),
        Abort::Store(error) => unreadable(error),
    }
}

fn due_item(due: DueWork) -> Due {
    Due {
        decision: due.decision,
        run: due.run,
        module: due.action.split(':').next().unwrap_or_default().to_owned(),
        action: due.action,
    }
}

/// Without `take`, all that the caller is named for.
async fn due<W: World>(
    call: Call<'_, W, routes::ListObservationRuns>,
) -> Handled<routes::ListObservationRuns> {
    let actor = call.actor().await?;
    let transactions = call.app.observed.transactions().await;
    let (mut snapshot, read) = call.read().await?;
    let wanted = call.query.value("take").and_then(Take::parse);
    let mut lists = Vec::new();
    for take in Take::ALL {
        if wanted.is_none_or(|wanted| wanted == take) {
            let list = transactions.due_work(&mut snapshot, actor, take).await;
            lists.push(list.map_err(refused));
        }
    }
    snapshot.close().await;
    let scope = call.scope(read, Order::Own);
    let after = call.query.cursor.as_deref().map(|text| {
        let position = cursor::decode(&call.app.cursor_key, &scope, text)?;
        position.parse::<i64>().map_err(|_| query::cursor_invalid())
    });
    let after = after.transpose()?;
    let unnamed = |list: &Result<_, Refused>| matches!(list, Err(refused) if refused.problem.code == ProblemCode::Forbidden);
    if !lists.iter().all(unnamed) {
        lists.retain(|list| !unnamed(list));
    }
    let mut due = lists.into_iter().collect::<Result<Vec<_>, _>>()?.concat();
    due.retain(|due| Some(due.number) > after);
    due.sort_by_key(|due| due.number);
    let paged = Paged::from_overfetched(due, call.query.limit);
    Ok(call.paged(&scope, paged, |due| due.number.to_string(), due_item))
}

async fn read_run<W: World>(
    call: Call<'_, W, routes::ReadObservationRun>,
) -> Handled<routes::ReadObservationRun> {
    let actor = call.actor().await?;
    let transactions = call.app.observed.transactions().await;
    let (mut snapshot, _) = call.read().await?;
    let view = transactions
        .read_run(&mut snapshot, actor, call.at.run)
        .await;
    snapshot.close().await;
    let view = view.map_err(refused)?;
    Ok(ok(&body(&view, Some(&view.files))))
}

async fn take<W: World>(
    mut call: Call<'_, W, routes::TakeObservationRun>,
) -> Handled<routes::TakeObservationRun> {
    let write = call.write().await?;
    let reply = call.reply();
    let transactions = call.app.observed.transactions().await;
    let answer = transactions.take_run(&write.admitted, write.body.decision, |view| {
        let at = routes::ReadObservationRun::new(view.run.id);
        reply.at(at, Ok(body(view, None)))
    });
    Ok(call.answer(answer.await?))
}

async fn start<W: World>(
    mut call: Call<'_, W, routes::StartObservationRun>,
) -> Handled<routes::StartObservationRun> {
    let write = call.write_nothing().await?;
    let reply = call.reply();
    let transactions = call.app.observed.transactions().await;
    let answer = transactions.start_run(&write.admitted, call.at.run, |view| {
        reply.with(Ok(body(view, None)))
    });
    Ok(call.answer(answer.await?))
}

async fn end<W: World>(
    mut call: Call<'_, W, routes::EndObservationRun>,
) -> Handled<routes::EndObservationRun> {
    let write = call.write().await?;
    let (reply, exit_code) = (call.reply(), write.body.exit_code);
    let transactions = call.app.observed.transactions().await;
    let answer = transactions.end_run(&write.admitted, call.at.run, exit_code, |view| {
        reply.with(Ok(body(view, None)))
    });
    Ok(call.answer(answer.await?))
}

async fn take_read<W: World>(
    mut call: Call<'_, W, routes::TakeVerificationRead>,
) -> Handled<routes::TakeVerificationRead> {
    let write = call.write_nothing().await?;
    let reply = call.reply();
    let transactions = call.app.observed.transactions().await;
    let answer = transactions.take_read(&write.admitted, call.at.run, |taken| {
        reply.with(Ok(Verification {
            id: taken.id,
            run: taken.run,
            header: Verification::header_of(taken.id),
            at: wire::time(taken.at),
            until: wire::time(taken.until),
        }))
    });
    Ok(call.answer(answer.await?))
}
