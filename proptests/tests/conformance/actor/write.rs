//! The steps that write.

use super::*;

fn guard(of: If) -> Guard {
    let condition = match of {
        If::Always => return Guard::new(),
        If::Revision(revision) => Condition::Revision(revision),
        If::State(state) => Condition::StateIn(vec![state]),
        If::Generation(generation) => Condition::Generation(rows::fence(generation).generation),
        If::Live => Condition::LeaseLive,
        If::Lapsed => Condition::LeaseLapsed,
        If::Unexpired => Condition::Unexpired,
        If::False => Condition::Given(false),
    };
    Guard::new().and(condition)
}

fn operation_state(name: &str) -> OperationState {
    let mut all = OperationState::ALL.into_iter();
    all.find(|state| state.as_str() == name)
        .expect("a state of a plan's operation")
}

pub async fn update<T: StoreTx>(tx: &mut T, op: &Op) -> Option<Result<Written, StoreError>> {
    Some(match *op {
        Op::Advance(of, when) => {
            let next = rows::token_of(100 + of);
            tx.save(id(of), &guard(when), DraftChange::advance(next))
                .await
        }
        Op::Discard(of, when) => {
            let next = rows::token_of(110 + of);
            tx.save(id(of), &guard(when), DraftChange::discard(next))
                .await
        }
        Op::Extend(of, when, lease) => {
            let until = match lease {
                Lease::Past => PAST,
                Lease::Future => FUTURE,
                Lease::Soon => match tx.clock().await {
                    Ok(now) => now + rows::SOON,
                    Err(error) => return Some(Err(error)),
                },
            };
            tx.save(id(of), &guard(when), ClaimChange::extend(until))
                .await
        }
        Op::TakeOver(of, when, generation) => {
            let fence = rows::fence(generation);
            tx.save(id(of), &guard(when), ClaimChange::take_over(&fence, FUTURE))
                .await
        }
        Op::Stage(of, when) => {
            let (payload, digest) = rows::envelope();
            tx.save(id(of), &guard(when), ClaimChange::stage(&payload, digest))
                .await
        }
        Op::Pause(of, when) => {
            tx.save(id(of), &guard(when), ClaimChange::pause(PAST))
                .await
        }
        Op::TakePaused(of, when, generation, continues) => {
            let fence = rows::fence(generation);
            let review = match continues {
                true => Review::Continued,
                false => Review::Pending,
            };
            let guard = guard(when);
            tx.save(
                id(of),
                &guard,
                ClaimChange::take_paused(&fence, FUTURE, Some(review)),
            )
            .await
        }
        Op::EndClaim(of, when) => {
            let guard = guard(when);
            tx.save(id(of), &guard, ClaimChange::abandon()).await
        }
        Op::Own(of, when, generation) => {
            let fence = rows::fence(generation);
            tx.save(id(of), &guard(when), OperationChange::own(&fence, FUTURE))
                .await
        }
        Op::Fail(of, when) => {
            let end = JobEnd::Failed(Problem::new(ProblemCode::InternalError));
            tx.save(id(of), &guard(when), OperationChange::finish(&end))
                .await
        }
        Op::Move(of, when, state) => {
            let state = operation_state(state);
            tx.save(id(of), &guard(when), OperationChange::to(state))
                .await
        }
        Op::AdvanceHead(of, when) => {
            let revision = Some(RevisionId::Profile(id(1)));
            let next = rows::token_of(120 + of);
            tx.save(
                rows::head(of),
                &guard(when),
                HeadMove {
                    revision,
                    layer: None,
                    token: next,
                },
            )
            .await
        }
        Op::RevokeToken(of) => tx.save(id(of), &Guard::new(), RevokedAt(PAST)).await,
        _ => return None,
    })
}

pub async fn insert<T: StoreTx>(tx: &mut T, op: &Op) -> Answered {
    match *op {
        Op::NewDraft(of, by) => text(tx.insert_with(&rows::draft(of, by), &PAST).await?),
        Op::LaterDraft(of, seconds) => {
            let at = PAST + Span::seconds(seconds);
            text(tx.insert_with(&rows::draft(of, 1), &at).await?)
        }
        Op::NewMachine(of, uuid) => {
            let machine = rows::machine(of, uuid);
            text(tx.insert_with(&machine, &PAST).await?)
        }
        Op::NewCluster(of, talos) => text(tx.insert_with(&rows::cluster(of, talos), &PAST).await?),
        Op::NewReview(of, draft) => text(tx.insert(&rows::review(of, draft)).await?),
        Op::NewClaim(of, draft, key) => text(tx.insert(&rows::claim(of, draft, key)).await?),
        Op::NewJob(of, draft, revision) => {
            let job = rows::job(of, draft, revision);
            text(tx.insert(&job.row(PAST)).await?)
        }
        Op::NewOperation(of, plan, cluster) => {
            let new = rows::commitment(of, plan, cluster);
            text(
                tx.insert(&OperationRow::committed(&new, rows::epoch()))
                    .await?,
            )
        }
        Op::NewDrift(machine, revision) => {
            let drift = rows::drift(machine, revision);
            text(tx.insert_with(&drift, &PAST).await?)
        }
        Op::ExtendDrift(machine, revision, observation) => {
            let drift = OpenDrift {
                last_observation: id(observation),
                ..rows::drift(machine, revision)
            };
            text(tx.set(drift.machine, drift).await?)
        }
        Op::CloseDrift(machine, revision) => {
            let opened = TimelineRevision(revision);
            let closed = TimelineRevision(revision + 1);
            let close = tx.set(
                id(machine),
                DriftEnd {
                    opened,
                    resolution: Resolution::Returned,
                    revision: closed,
                    at: PAST,
                },
            );
            text(close.await?)
        }
        Op::NewService(of, name) => text(
            tx.insert(&NewServiceIdentity::of(id(of), name, id(1)))
                .await?,
        ),
        Op::NewToken(of, owner) => {
            let token = rows::token(of, owner);
            text(tx.insert_with(&token, &PAST).await?)
        }
        Op::Human(of, subject) => {
            tx.insert(&NewHuman::of(id(of), "https://issuer", subject))
                .await?;
            text(
                tx.read(PrincipalBy::human("https://issuer", subject))
                    .await?
                    .map(|row| row.id),
            )
        }
        Op::Display(of, display) => text(tx.set(id(of), DisplayName(display.to_owned())).await?),
        Op::Entry(draft, name) => {
            let entry = EntryOfDraft {
                kind: EntryKind::Fragment,
                subject: name.to_owned(),
                base: None,
                revision: None,
            };
            text(tx.set(id(draft), entry.clone()).await?)
        }
        Op::EntryOf(draft, head) => {
            let entry = EntryOfDraft {
                kind: EntryKind::Profile,
                subject: rows::name(head).as_str().to_owned(),
                base: Some((rows::head(head), 1)),
                revision: None,
            };
            text(tx.set(id(draft), entry.clone()).await?)
        }
        Op::NewHead(of, named) => text(
            tx.insert_with(&vec![rows::new_head(of, named)], &PAST)
                .await?,
        ),
        Op::NewAct(of) => text(tx.insert_with(&rows::act(of), &PAST).await?),
        Op::Record(of, act) => {
            let record = rows::record(act);
            let key = rows::key(of);
            let record = Idempotent {
                principal: id(1),
                key: key.clone(),
                record: record.clone(),
                at: PAST,
            };
            text(tx.insert(&record).await?)
        }
        Op::Append(machine, act) => {
            let entry = rows::entry("freeze", act);
            text(tx.append_entry(id(machine), &entry).await?)
        }
        Op::Event(operation) => {
            let entry = rows::entry("claimed", None);
            text(tx.append_event(id(operation), &entry).await?)
        }
        Op::Seed(first, versions) => {
            let seeds = versions.iter().zip(first..);
            let seeds: Vec<_> = seeds.map(|(v, of)| rows::seed(of, *v)).collect();
            tx.insert_with(&seeds, &PAST).await?;
            text(())
        }
        Op::Rename(machine, number) => {
            let name = MachineName::parse(&format!("w{number}")).expect("a name");
            tx.set(id(machine), name.clone()).await?;
            text(tx.read(MachineBy::Name(id(1), name.clone())).await?)
        }
        Op::Endpoint(machine, number) => {
            let change = EndpointChange {
                machine: id(machine),
                revision: TimelineRevision(1),
                previous: rows::endpoint(machine),
                next: rows::endpoint(number),
                reason: None,
                by: rows::actor(1),
                epoch: rows::epoch(),
                act: id(number),
                at: PAST,
            };
            text(tx.insert(&change).await?)
        }
        _ => panic!("{op:?} is no step of a transaction"),
    }
}
