//! Bringing a folder of modules in: all of it becomes the current revision, or nothing does.

use std::collections::BTreeMap;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::problem::{Member, Problem};
use bronzeward_observed::decision::Run;
use bronzeward_observed::modules::{self, File, Flaw, ModuleSet, Outline};
use bronzeward_words::canonical::Digest;
use bronzeward_words::observed::ModuleRule;
use bronzeward_words::rules::{Rule, Rules};

use super::context::Context;
use super::{Observed, Transactions};
use crate::ports::normaliser::{Normaliser, NormaliserError, NormaliserFlaw};
use crate::ports::store::{
    AllCollections, Find, Insert, LockMode, ModulesRow, NewModules, PrincipalBy, Read, Set,
    Snapshot, Store, StoreError, StoreReads, Whole,
};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, unreadable};
use crate::world::World;

/// A folder that has passed every check.
pub struct Examined {
    pub modules: ModuleSet,
    pub outline: Outline,
}

/// 422 with `failures`: `path`, `line`, `rule` and `message` of each.
fn refusal(mut flaws: Vec<Flaw>) -> Problem {
    flaws.sort();
    let each = flaws.iter().map(|flaw| {
        Member::object([
            ("path", Member::text(&flaw.path)),
            ("line", Member::Number(flaw.line.into())),
            ("rule", Member::text(flaw.rule)),
            ("message", Member::text(&flaw.message)),
        ])
    });
    let first = flaws.first().map_or(ModuleRule::Syntax, |flaw| flaw.rule);
    Problem::validation(first.as_str())
        .say("The modules are refused, and those that were there stay. See `failures`.")
        .with("failures", Member::List(each.collect()))
}

fn no_evaluator(_: NormaliserError) -> Problem {
    Problem::dependency_unavailable("The evaluator of normalisers does not answer.")
}

impl<W: World> Observed<W> {
    /// Every check, without keeping anything.
    pub async fn examine(&self, files: &[File]) -> Result<Examined, Refused> {
        let normaliser = self.normaliser.as_ref().ok_or_else(|| {
            Problem::dependency_unavailable("This server has no `renderer` block.")
        })?;
        let stamp = normaliser.stamp().await.map_err(no_evaluator)?;
        let mut read = modules::read(files, &stamp);
        for (path, text) in &read.normalisers {
            let found = normaliser.check(text).await.map_err(no_evaluator)?;
            read.flaws.extend(found.into_iter().map(|flaw| {
                let (line, message) = match flaw {
                    NormaliserFlaw::Syntax { line } => (line, "it is no valid Jsonnet"),
                    NormaliserFlaw::Import { line } => (line, "a normaliser imports nothing"),
                };
                Flaw {
                    path: path.clone(),
                    line,
                    rule: ModuleRule::Normaliser,
                    message: message.to_owned(),
                }
            }));
        }
        let transactions = self.transactions().await;
        let stored = transactions.flaws(&stamp, read.identities).await;
        read.flaws.extend(stored.map_err(|_| unreadable())?);
        if !read.flaws.is_empty() {
            return Err(refusal(read.flaws).into());
        }
        Ok(Examined {
            modules: read.modules,
            outline: read.outline,
        })
    }

    pub async fn put_modules(
        &self,
        admitted: &Admitted,
        files: &[File],
        render: impl Fn(&ModulesRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        if let Some(answer) = (Requests { db: &self.db }).first_lookup(admitted).await? {
            return Ok(answer);
        }
        let examined = self.examine(files).await?;
        let transactions = self.transactions().await;
        transactions.put(admitted, &examined, files, render).await
    }
}

impl<W: World> Transactions<W> {
    /// What only the database knows against a folder.
    async fn flaws(
        &self,
        stamp: &str,
        identities: Vec<(String, Flaw)>,
    ) -> Result<Vec<Flaw>, StoreError> {
        let mut rows = self.db.store().snapshot().await?;
        let mut context = self.context(&mut rows).await?;
        let mut flaws = Vec::from_iter(context.open_under_another(&mut rows, stamp).await?);
        for (name, flaw) in identities {
            let found = match name.contains('\0') {
                true => None,
                false => rows.read(PrincipalBy::Service(name)).await?,
            };
            flaws.extend(found.is_none().then_some(flaw));
        }
        rows.close().await;
        Ok(flaws)
    }

    async fn put(
        &self,
        admitted: &Admitted,
        Examined { modules, outline }: &Examined,
        files: &[File],
        render: impl Fn(&ModulesRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, requests) = (self.db.rules(), Requests { db: &self.db });
        let id = self.db.mint();
        let act = ActDraft::new(self.db.mint(), Action::MODULES_CHANGED).on(id);
        let hashed = |file: &File| (Digest::of(&file.content).hex(), file.content.clone());
        let files: BTreeMap<String, Vec<u8>> = files.iter().map(hashed).collect();
        let outcome = requests.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let (tx, state) = tx.lock_observed().await?;
            let mut open = standing_actor(&rules, tx, admitted).await?.open();
            let rows = open.rows();
            let mut context = self.context_of(rows, *installation, state).await?;
            if let Some(flaw) = context.open_under_another(rows, &modules.evaluator).await? {
                return Err(refusal(vec![flaw]).into());
            }
            for mut collection in rows.find(&AllCollections).await? {
                let producer = modules.producers.get(&collection.producer);
                if collection.follow(&rules, producer.map(|one| one.recipe_hash.as_str())) {
                    rows.set(Whole, collection).await?;
                }
            }
            let epoch = installation.epoch;
            let mut acting = requests.acting(open, admitted, epoch, &act).await?;
            let new = NewModules {
                row: ModulesRow {
                    id,
                    evaluator: modules.evaluator.clone(),
                    outline: outline.clone(),
                    by: acting.decided.by,
                    epoch,
                    act: act.id,
                    at: acting.decided.at,
                },
                definitions: modules.clone(),
                files: files.clone(),
            };
            acting.rows().insert(&new).await?;
            context.state.modules = Some(id);
            // The way out for an installation whose clock was once far ahead.
            context.state.latest_at = None;
            context.save_state(acting.rows()).await?;
            Ok(acting.settle(render(&new.row)))
        });
        outcome.await.map_err(NotDone::refused)
    }
}

impl<R: Rules> Context<R> {
    /// The flaw that a run is open whose end this evaluator could not read.
    async fn open_under_another(
        &mut self,
        rows: &mut impl StoreReads,
        stamp: &str,
    ) -> Result<Option<Flaw>, StoreError> {
        // While a run is open no other stamp comes in, so its recipes have the current one.
        if (self.rules).holds(Rule::EvaluatorAgrees, self.modules.evaluator == stamp) {
            return Ok(None);
        }
        let around = self.surroundings(rows).await?;
        let mut runs = around.open.iter().filter_map(|record| record.run.as_ref());
        Ok(runs.find(|run| Run::is_open(run)).map(|run| Flaw {
            path: "bronzeward.toml".to_owned(),
            line: 1,
            rule: ModuleRule::Evaluator,
            message: format!(
                "run {} is open under another evaluator: name its program in `observed.worker` \
                 until the run has ended",
                run.id
            ),
        }))
    }
}
