//! Statements about drafts, and about who writes them.

mod principal;
mod waits;

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;

use bronzeward_core::act::{ActEntry, Action};
use bronzeward_core::fence::{Fence, Generation, Owner};
use bronzeward_core::machine::TalosClusterId;
use bronzeward_core::principal::token::{Token, TokenDigest};
use bronzeward_core::principal::{Actor, Roles};
use bronzeward_core::problem::Problem;
use bronzeward_core::request::{Fingerprint, IdempotencyKey};
use bronzeward_core::revision::{Etag, EtagToken, Revision};
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::store::{
    ActFilter, AllTokens, Authorship, Condition, DraftChange, Find, Guard, IdempotencyRecord,
    Idempotent, Insert, InsertWith, List, Lock, LockMode, Locks, NewClaim, NewCluster, NewDraft,
    NewFragment, NewHuman, NewReferences, NewServiceIdentity, Page, PrincipalBy, Read,
    ReferenceFilter, ReferenceRow, RequestKey, RequestReads, RevokedAt, Save, StoreError, Written,
};
use bronzeward_engine::rows::DraftRow;
use bronzeward_engine::tx::level::Start;
use bronzeward_engine::tx::{Abort, Ended, Failure, Kind as Of, Tx, transact};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::secret::envelope::Envelope;
use bronzeward_machineconfig::secret::sanitized::Sanitized;
use bronzeward_without::Without;
use bronzeward_words::IngestionSource;
use bronzeward_words::Layer;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::RevisionId;
use bronzeward_words::id::{
    ActId, ClusterId, DraftId, EpochId, FragmentRevisionId, Id, IngestionId, Kind, PrincipalId,
    RequestId, TokenId,
};
use bronzeward_words::name::Name;
use bronzeward_words::rules::Rule;
use bronzeward_words::{CallerKind, Role};
use bronzeward_words::{IngestionKind, Staging};

use crate::pg::session::{Session, SimStore};
use crate::sched::ProcessId;
use crate::sim::Sim;
use crate::store::found;
use crate::store::testing::Run;

/// A founded database with a human, a cluster and a draft.
fn world(rules: Without) -> Run {
    let sim = Sim::new(1, rules, false);
    found(&mut sim.state(), id(1), [7; 32]).expect("an empty database is founded");
    let mut run = Run::on(sim);
    run.all(async |mut tx: Session| {
        tx.insert(&NewHuman::of(id(1), "https://issuer", "ada"))
            .await?;
        tx.insert_with(&cluster(), &DbTime::from_micros(0)).await?;
        tx.insert_with(&draft(), &DbTime::from_micros(0)).await?;
        tx.send_commit().await
    })
    .expect("the seed's rows are inserted");
    run
}

impl Run {
    /// A transaction that has done something and is still open.
    fn open<F>(&mut self, work: impl FnOnce(Session) -> F) -> Session
    where
        F: Future<Output = Result<Session, StoreError>> + Send + 'static,
    {
        self.all(work).expect("it waits for nobody")
    }
}

async fn lock_draft(tx: &mut Session, mode: LockMode) -> Result<Option<DraftRow>, StoreError> {
    let ids = BTreeSet::from([draft().id]);
    Ok(tx.lock_rows(&ids, Some(mode)).await?.pop())
}

fn id<K: Kind>(bits: u128) -> Id<K> {
    Id::from_bits(bits)
}

fn actor() -> Actor {
    Actor {
        principal: id(1),
        role: Role::Author,
        kind: CallerKind::Human,
    }
}

fn cluster() -> NewCluster {
    let talos = format!("{}=", "A".repeat(43));
    NewCluster {
        id: id(1),
        name: "one".into(),
        endpoint: "https://10.0.0.1:6443".into(),
        contract: "v1.13".into(),
        talos_cluster: TalosClusterId::parse(&talos).expect("an identifier"),
        by: actor(),
        epoch: id(1),
        forwarders: Vec::new(),
    }
}

fn draft() -> NewDraft {
    NewDraft {
        id: id(1),
        cluster: id(1),
        title: "first".into(),
        etag: Etag::new(Revision::FIRST, EtagToken::from_bits(1)),
        by: actor(),
        epoch: id(1),
    }
}

fn claim(number: u128) -> NewClaim {
    NewClaim {
        id: id(number),
        kind: IngestionKind::DraftUpdate,
        mode: Staging::Transient,
        source: IngestionSource::Document,
        review: None,
        cluster: id(1),
        draft: id(1),
        machine: None,
        drift: None,
        by: actor().into(),
        key: Some(key()),
        fence: Fence {
            owner: Owner::parse("one/1/1").expect("an owner"),
            generation: Generation::FIRST,
            epoch: id(1),
        },
        lease_until: DbTime::from_micros(10),
        expires_at: DbTime::from_micros(20),
        created_at: DbTime::from_micros(0),
    }
}

fn key() -> IdempotencyKey {
    IdempotencyKey::parse("0123456789abcdef").expect("a key")
}

fn token(number: u128, owner: u128) -> Token {
    Token {
        id: id(number),
        owner: id(owner),
        digest: TokenDigest::from_bytes([1; 32]),
        roles: Roles::from([Role::Author]),
        expires_at: DbTime::from_micros(0) + Span::seconds(60),
        epoch: id(1),
        revoked_at: None,
    }
}

fn act(number: u128) -> ActEntry {
    ActEntry {
        id: id(number),
        actor: actor(),
        action: Action::DRAFT_CREATED,
        subjects: Vec::new(),
        key: Some(key()),
        request: Some(id::<bronzeward_words::id::kind::Request>(1)),
        epoch: id(1),
    }
}

fn record(of: ActId) -> IdempotencyRecord {
    IdempotencyRecord {
        fingerprint: Fingerprint {
            digest: [0; 32],
            key: None,
        },
        method: "POST".into(),
        route: "/drafts".into(),
        epoch: id(1),
        request: RequestId::from_bits(1),
        act: of,
        status: 201,
        location: None,
        etag: None,
        body: "{}".into(),
        operation: None,
    }
}

const START: DbTime = DbTime::from_micros(0);

#[test]
fn a_founded_database_has_its_epoch_and_its_cursor_key() {
    let mut run = world(Without::nothing());
    let (row, key) = run.all(async |mut tx: Session| {
        let row = tx.installation().await;
        (row, tx.cursor_key().await)
    });
    let row = row.expect("the row is there");
    assert_eq!(row.epoch, EpochId::from_bits(1));
    assert!(!row.recovery_mode);
    assert_eq!(key, Ok([7; 32]));
}

#[test]
fn acts_are_read_in_the_order_of_their_recording() {
    let mut run = world(Without::nothing());
    let rows = run.all(async |mut tx: Session| {
        for number in [3, 1, 2] {
            let at = tx.lock_acts(true).await?;
            tx.insert_with(&act(number), &at).await?;
        }
        let all = ActFilter::default();
        let mut page = Page::first(2);
        let first = tx.list(&all, &page).await?;
        page.after = first.items.last().map(|act| act.id);
        let rest = tx.list(&all, &page).await?;
        assert!(first.more && !rest.more);
        let rows = first.items.into_iter().chain(rest.items);
        Ok::<_, StoreError>(rows.map(|act| act.id).collect::<Vec<_>>())
    });
    assert_eq!(rows, Ok(vec![id(3), id(1), id(2)]));
}

#[test]
fn a_record_whose_act_is_not_written_fails_the_commit() {
    let mut run = world(Without::nothing());
    let commit = |run: &mut Run, with_act: bool| {
        run.all(async move |mut tx: Session| {
            let of = record(id(1));
            tx.insert(&Idempotent {
                principal: id(1),
                key: key(),
                record: of.clone(),
                at: START,
            })
            .await?;
            if with_act {
                tx.insert_with(&act(1), &START).await?;
            }
            tx.send_commit().await
        })
    };
    let name = "idempotency_record_act_id_fkey";
    assert_eq!(commit(&mut run, false), Err(StoreError::Integrity(name)));
    assert_eq!(commit(&mut run, true), Ok(()));
    let again = run.all(async |mut tx: Session| {
        assert_eq!(
            tx.read(RequestKey(id(1), key())).await?,
            Some(record(id(1)))
        );
        tx.insert(&Idempotent {
            principal: id(1),
            key: key(),
            record: record(id(1)),
            at: START,
        })
        .await
    });
    assert_eq!(again, Err(StoreError::Unique("idempotency_record_pkey")));
}

/// A sanitized text with one reference, and the row of it.
fn text() -> (Sanitized, ReferenceRow) {
    let generation = format!(
        "gen/{}/{}/{}",
        ClusterId::from_bits(1),
        IngestionId::from_bits(1),
        { bronzeward_machineconfig::secret::generation::ValueId::from_bits(3) }
    );
    let json = format!(
        r#"{{"document": "a: 1", "embedded": [], "baseline": null, "references": {{"one": {{
            "kind": "string", "version": 1, "generation": "{generation}",
            "keyedDigest": "{digest}", "digestKey": "digest", "digestKeyVersion": 1}}}}}}"#,
        digest = "00".repeat(32),
    );
    let stored = Digest::of(json.as_bytes());
    let envelope = Envelope::open(&Plaintext::new(json), stored).expect("an envelope");
    let (name, kept) = envelope.generations.into_iter().next().expect("one");
    let declaration = envelope.sanitized.declarations().references[&name];
    let row = ReferenceRow {
        name,
        declaration,
        kept,
    };
    (envelope.sanitized, row)
}

fn fragment() -> NewFragment {
    NewFragment {
        id: id(1),
        name: Name::parse("base").expect("a name"),
        layer: Layer::Global,
        claim: id(1),
        written: Authorship {
            cluster: id(1),
            draft: id(1),
            by: actor().into(),
            epoch: id(1),
            at: START,
        },
    }
}

#[test]
fn references_complete_their_revision_and_come_from_its_own_transaction_only() {
    let mut run = world(Without::nothing());
    let revision = RevisionId::Fragment(id(1));
    let inserted = run.all(async move |mut tx: Session| {
        let (text, row) = text();
        tx.insert(&claim(1)).await?;
        tx.insert_with(&fragment(), &text).await?;
        tx.insert(&NewReferences {
            revision,
            cluster: id(1),
            rows: [row].to_vec(),
        })
        .await?;
        tx.send_commit().await
    });
    assert_eq!(inserted, Ok(()));
    let (rows, named) = run.all(async |mut tx: Session| {
        let ids = BTreeSet::from([FragmentRevisionId::from_bits(1)]);
        let names = BTreeSet::from([text().1.name]);
        let rows = tx.find(&ids).await;
        (
            rows,
            tx.find(&ReferenceFilter::Named(id(1), names.clone())).await,
        )
    });
    let rows = rows.expect("it reads");
    assert!(rows[0].declarations == *text().0.declarations());
    assert_eq!(named, Ok(vec![text().1]));
    let late = run.all(async move |mut tx: Session| {
        let rows = [text().1];
        tx.insert(&NewReferences {
            revision,
            cluster: id(1),
            rows: rows.to_vec(),
        })
        .await
    });
    let name = "reference_row_same_writer";
    assert_eq!(late, Err(StoreError::Integrity(name)));
}

/// Changes a draft, and ends without an effect after that.
async fn ends(tx: Tx<Session, Start>, refuses: bool) -> Result<Ended<Session, ()>, Abort<Problem>> {
    let (tx, _) = tx.lock_draft(id(1), LockMode::Update).await?;
    let mut open = tx.open();
    let token = EtagToken::from_bits(2);
    let rows = open.rows();
    let discarded = rows
        .save(id(1), &Guard::new(), DraftChange::discard(token))
        .await?;
    assert_eq!(discarded, Written::Written);
    if refuses {
        return Err(Problem::conflict("Refused.").into());
    }
    let at = DbTime::from_micros(0);
    open.rows().insert_with(&draft(), &at).await?;
    open.done(())
}

#[test]
fn a_body_that_refuses_or_fails_leaves_nothing_and_its_locks_are_free_at_once() {
    let mut run = world(Without::nothing());
    // A transaction that is only dropped keeps its locks until the server has found out, in half
    // of the cases.
    for round in 0..16 {
        let store = SimStore::new(&run.sim, ProcessId(1));
        let ended = run.now(async move {
            let body = async |tx| ends(tx, round % 2 == 0).await;
            transact(&store, Of::Job, body).await.map(|_| ())
        });
        match round % 2 {
            0 => assert!(matches!(ended, Err(Failure::Refused(_))), "{ended:?}"),
            _ => assert!(matches!(ended, Err(Failure::Unique(_))), "{ended:?}"),
        }
        let row = run.all(async |mut tx: Session| {
            let row = lock_draft(&mut tx, LockMode::Update).await;
            tx.send_rollback().await;
            row
        });
        let row = row.expect("it is read").expect("it is there");
        assert_eq!(row.etag, draft().etag);
    }
}
