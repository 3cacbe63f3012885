//! What a request asks for in one call: who it is, its first locks, its principal, a page's entries.

use bronzeward_engine::ports::store::LockMode::{self, KeyShare, Share, Update};
use bronzeward_engine::ports::store::{EntriesOfEach, RequestKey, Store, StoreTx};

use crate::actor::{Answered, text};
use crate::check;
use crate::furniture::{self as rows, id};
use crate::op::Op::*;
use crate::op::Row::Principal;
use crate::op::Who::{A, B, C, D};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Asked {
    Person(&'static str),
    Bearer(u8),
    /// The key of a number, and the installation in a mode.
    Keyed(u8, LockMode),
    Hold(u8, LockMode),
    Entries(&'static [u8]),
}

use Asked::{Bearer, Entries, Hold, Keyed, Person};

/// Outside a transaction.
pub async fn alone<S: Store>(store: &S, request: Asked) -> Answered {
    match request {
        Person(subject) => {
            let (person, moment) = store.person("https://issuer", subject).await?;
            let person = person.map(|row| (row.id, row.subject, row.revoked_at));
            text((person, moment.installation))
        }
        Bearer(token) => {
            let found = store.bearer(id(token)).await?;
            text(found.map(|(token, owner, at)| (token.id, owner.subject, at.installation)))
        }
        _ => panic!("{request:?} needs a transaction"),
    }
}

pub async fn step<T: StoreTx>(tx: &mut T, request: Asked) -> Answered {
    match request {
        Keyed(key, mode) => {
            let key = RequestKey(id(1), rows::key(key));
            text(tx.lock_request(key, Some(mode)).await?)
        }
        Hold(principal, mode) => text(tx.hold_principal(id(principal), Some(mode)).await?),
        Entries(drafts) => {
            let drafts = drafts.iter().map(|number| id(*number)).collect();
            text(tx.find(&EntriesOfEach(drafts)).await?)
        }
        _ => panic!("{request:?} in a transaction"),
    }
}

#[test]
fn a_request_waits_for_its_key_then_for_the_installation_and_sees_the_record_after_both() {
    check(
        "a request's first locks",
        [
            (A, Begin),
            (B, Begin),
            (C, Begin),
            (D, Begin),
            (A, Request(Keyed(1, Share))),
            (B, Request(Keyed(1, Share))),
            (A, NewAct(7)),
            (A, Record(1, 7)),
            // Who waits for a key holds nothing of the installation.
            (A, LockInstallation(Update)),
            (A, Commit),
            (C, Request(Keyed(2, Update))),
            (D, LockKey(2)),
            (B, Commit),
            (C, Commit),
            (D, Commit),
        ],
    );
}

#[test]
fn a_principal_that_is_held_keeps_its_revocation_waiting_and_the_other_way_round() {
    check(
        "a held principal",
        [
            (A, Begin),
            (B, Begin),
            (A, Request(Hold(1, KeyShare))),
            (B, Lock(Principal(2), Update)),
            (B, Lock(Principal(1), Update)),
            (A, Commit),
            (A, Begin),
            (A, Request(Hold(9, KeyShare))),
            (A, Request(Hold(2, KeyShare))),
            (B, Commit),
            (A, Commit),
        ],
    );
}

#[test]
fn a_credential_finds_its_own_principal_once_that_is_committed() {
    let looks = [Person("new"), Person("nobody"), Bearer(7), Bearer(9)];
    let looks = looks.map(|look| (B, Request(look)));
    let mut steps = vec![
        (A, Begin),
        (A, Human(6, "new")),
        (A, NewService(7, "seventh")),
        (A, NewService(8, "eighth")),
        (A, NewToken(7, 8)),
        (A, NewToken(8, 7)),
    ];
    steps.extend(looks.clone());
    steps.push((A, Commit));
    steps.extend(looks);
    check("credentials", steps);
}

#[test]
fn the_entries_of_some_drafts_come_draft_by_draft_in_their_order() {
    check(
        "entries of drafts",
        [
            (A, Begin),
            (A, NewDraft(7, 1)),
            (A, Entry(2, "b")),
            (A, Entry(1, "c")),
            (A, Entry(7, "other")),
            (A, Entry(2, "a")),
            (A, Request(Entries(&[2, 1, 9]))),
            (A, Request(Entries(&[]))),
        ],
    );
}
