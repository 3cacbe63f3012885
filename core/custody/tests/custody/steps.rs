//! Each step: from which kinds it leads, and what it writes.

use std::fmt::Write as _;

use bronzeward_custody::{Beginning, Custody, Epoch, Extent, Step, Unreadable, Way, keys};
use bronzeward_without::Without;
use bronzeward_words::apps::CustodyKind::{self, *};
use bronzeward_words::apps::{AppRefusal, MoveCheck};
use bronzeward_words::rules::Rule;
use serde_json::{Value, json};

use crate::stage::*;

struct Case {
    name: &'static str,
    before: Custody,
    second: u64,
    from: &'static [CustodyKind],
    step: fn(&Custody, &With) -> Step,
}

const STARTING: &[CustodyKind] = &[Serving, Moving, Reopening, Arriving, Retreating, Returning];

#[rustfmt::skip]
fn cases() -> Vec<Case> {
    let case = |name, before, second, from, step| Case { name, before, second, from, step };
    let created = || taken(asked_for('a', dub()).created(&with(1), dub().host));
    let again = |custody: &Custody| begun(dub(), 'h', Beginning::Disk { kept: tenure(custody) });
    let reopening = taken(stopping().reopen(&with(21), the_move(), "its agent died"));
    let deleting = taken(serving().delete(&with(40)));
    vec![
        case("created", asked_for('a', dub()), 1, &[Creating], |now, with| now.created(with, dub().host)),
        case("begin", created(), 2, STARTING, |now, with| now.begin(with, &afresh(dub(), 'f'))),
        case("open", taken(serving().begin(&with(5), &again(&serving()))), 6, STARTING, |now, with| now.open(with, tenure(now))),
        case("close", serving(), 5, &[Serving, Moving], |now, with| now.close(with, tenure(now), &proof(Some(7)))),
        case("give up", serving(), 5, &[Serving, Moving, Reopening, Returning], |now, with| now.give_up(with, dub().host, 5, "it ends")),
        case("settings", ready(), 13, &[Serving, Moving, Reopening, Returning, Stranded], |now, with| now.change_settings(with, id('t'))),
        case("move", serving(), 10, &[Serving], |now, with| now.begin_move(with, &move_asked())),
        case("source's checks", moving(), 11, &[Moving], |now, with| now.report_source(with, the_move(), &source(11))),
        case("target's checks", ready(), 14, &[Moving], |now, with| now.report_target(with, the_move(), &target(14))),
        case("extend a lane", moving(), 600, &[Moving, Stopping, Retreating], |now, with| now.extend_lane(with, the_move(), Way::Back)),
        case("approve", ready(), 13, &[Moving], |now, with| now.approve(with, the_move(), id('q'), &inputs(now))),
        case("abort", ready(), 13, &[Moving], |now, with| now.abort(with, the_move(), "not today")),
        case("stop", approved(), 20, &[Moving], |now, with| now.stop(with, the_move(), tenure(now), &source(20))),
        case("reopen", stopping(), 21, &[Stopping], |now, with| now.reopen(with, the_move(), "its agent died")),
        case("reopened", started(&reopening, &again(&reopening), 22), 45, &[Reopening], |now, with| now.pass(with, (the_move(), tenure(now)), Reopening)),
        case("hand over", stopping(), 21, &[Stopping], |now, with| now.hand_over(with, (the_move(), tenure(now)), &proof(Some(7)), None)),
        case("confirm", on_trial(), 45, &[Arriving], |now, with| now.pass(with, (the_move(), tenure(now)), Arriving)),
        case("retreat", on_trial(), 30, &[Arriving], |now, with| now.retreat(with, the_move(), "it does not answer")),
        case("take back", arriving(), 136, &[Stopping, Arriving, Retreating], |now, with| now.time_out(with)),
        case("hand back", retreating(), 31, &[Retreating], |now, with| now.hand_back(with, (the_move(), Some(tenure(now))), &proof(Some(2)), None)),
        case("returned", started(&returning(), &afresh(dub(), 'i'), 32), 55, &[Returning], |now, with| now.pass(with, (the_move(), tenure(now)), Returning)),
        case("source lost", ready(), 40, &CustodyKind::ALL, |now, with| now.lose_host(with, &off(dub()))),
        case("target lost", on_trial(), 40, &CustodyKind::ALL, |now, with| now.lose_host(with, &off(lon()))),
        case("rescue", stranded(), 41, &[Stranded], |now, with| now.rescue(with, &stay('c', "ie"))),
        case("delete", serving(), 40, &[Creating, Serving, Stranded], |now, with| now.delete(with)),
        case("gone", deleting, 41, &[Deleting], |now, with| now.gone(with, Some((dub().host, &proof(None))))),
        case("clear", taken(serving().give_up(&with(5), dub().host, 5, "it ends")), 6, &CustodyKind::ALL, |now, with| now.clear(with)),
        case("chore", taken(ready().abort(&with(13), the_move(), "no")), 900, &CustodyKind::ALL, |now, with| now.finish_chore(with, now.chores[0].id, true)),
        case("patrol", serving(), 900, &CustodyKind::ALL, |now, with| now.note_leftovers(with, &[lineage('f'), lineage('x')])),
        case("epoch", serving(), 901, &CustodyKind::ALL[..10], |now, with| now.enter(with, &entered(900))),
    ]
}

fn lineage(letter: char) -> Extent {
    Extent {
        region: dub().region,
        prefix: keys::lineage(id('a'), id(letter)),
    }
}

fn entered(second: u64) -> Epoch {
    Epoch {
        id: id('r'),
        began: at(second),
        entered: true,
    }
}

/// The steps that lead from a kind from which they should not, or the other way round.
fn astray(rules: Without) -> Vec<(&'static str, CustodyKind)> {
    let mut found = Vec::new();
    for case in cases() {
        for kind in CustodyKind::ALL {
            let before = case.before.clone();
            let step = (case.step)(&Custody { kind, ..before }, &without(rules, case.second));
            found.extend((step.is_ok() != case.from.contains(&kind)).then_some((case.name, kind)));
        }
    }
    found
}

// covers: MOV-CUS-2 (each step of a custody leads from its kinds alone, and writes what its snapshot holds)
#[test]
fn a_step_leads_from_its_kinds_and_from_no_other() {
    assert_eq!(astray(Without::nothing()), []);
    assert!(astray(Without::rule(Rule::CustodyKind)).contains(&("confirm", Retreating)));
}

fn differences(path: &str, before: &Value, after: &Value, into: &mut String) {
    match (before, after) {
        _ if before == after || path == "/log" || path == "/revision" => {}
        (Value::Object(_), Value::Object(members)) => {
            let mut members: Vec<_> = members.iter().collect();
            members.sort_by_key(|(name, _)| *name);
            for (name, member) in members {
                differences(&format!("{path}/{name}"), &before[name], member, into);
            }
        }
        _ => {
            let text = bronzeward_words::canonical::canonical_json(after).unwrap();
            writeln!(into, "  {path} = {}", text.replace(&"a".repeat(25), "")).unwrap();
        }
    }
}

// covers: MOV-CUS-2 (each step of a custody leads from its kinds alone, and writes what its snapshot holds)
#[test]
fn each_step_writes_one_revision_with_what_its_snapshot_holds() {
    let mut written = String::new();
    for case in cases() {
        let after = taken((case.step)(&case.before, &with(case.second)));
        let entry = after.log.last().unwrap();
        assert_eq!(after.revision, case.before.revision + 1, "{}", case.name);
        let told = (entry.revision, entry.from, entry.to);
        assert_eq!(told, (after.revision, case.before.kind, after.kind));
        writeln!(written, "{} ({})", case.name, entry.what).unwrap();
        differences("", &json!(case.before), &json!(after), &mut written);
    }
    insta::assert_snapshot!("written", written);
}

#[test]
fn a_step_for_another_move_is_refused() {
    let abort = |rules| ready().abort(&without(rules, 13), id('n'), "no").err();
    assert_eq!(abort(Without::nothing()), Some(AppRefusal::OtherMove));
    assert_eq!(abort(Without::rule(Rule::CustodySameMove)), None);
}

#[test]
fn a_confirmation_is_in_time_at_its_deadline_and_not_a_second_later() {
    let of = (the_move(), tenure(&on_trial()));
    assert!(on_trial().pass(&with(135), of, Arriving).is_ok());
    assert!(on_trial().time_out(&with(135)).is_err());
    let late = on_trial().pass(&with(136), of, Arriving);
    assert_eq!(late.err(), Some(AppRefusal::Deadline));
    assert_eq!(taken(on_trial().time_out(&with(136))).kind, Retreating);
}

#[test]
fn each_check_that_fails_alone_takes_readiness_back() {
    for check in &MoveCheck::ALL[..13] {
        let (mut source, mut target) = (source(14), target(14));
        for checks in [&mut source.checks, &mut target.checks] {
            checks.entry(*check).and_modify(|found| found.holds = false);
        }
        let told = taken(approved().report_target(&with(14), the_move(), &target));
        let stop = told.stop(&with(15), the_move(), tenure(&told), &source);
        assert_eq!(stop.err(), Some(AppRefusal::NotReady), "{check}");
    }
}

#[test]
fn an_approval_outlasts_a_failed_check_and_not_other_tries() {
    let stop = |custody: &Custody, source| {
        custody
            .stop(&with(20), the_move(), tenure(custody), &source)
            .err()
    };
    let mut failing = target(14);
    failing
        .checks
        .insert(MoveCheck::Port, Err("taken".to_owned()).into());
    let failed = taken(approved().report_target(&with(14), the_move(), &failing));
    let mended = taken(failed.report_target(&with(15), the_move(), &target(15)));
    assert_eq!(stop(&mended, source(20)), None);
    let mut grown = source(20);
    grown.database_bytes *= 200;
    assert_eq!(stop(&mended, grown), Some(AppRefusal::NotApproved));
}

#[test]
fn a_move_that_is_never_ready_is_aborted_after_six_hours() {
    assert!(moving().lapse(&with(10 + 6 * 3600)).is_err());
    let last = taken(moving().lapse(&with(11 + 6 * 3600)))
        .last_move
        .unwrap();
    assert_eq!(last.say.as_deref(), Some("never-ready"));
}

#[test]
fn only_a_later_recovery_takes_a_custody_over() {
    let taken_over = taken(serving().enter(&with(901), &entered(900)));
    let earlier = Epoch {
        id: id('o'),
        ..entered(899)
    };
    let another_installation = Epoch {
        id: id('z'),
        entered: false,
        ..entered(950)
    };
    for epoch in [earlier, another_installation] {
        let step = taken_over.enter(&with(960), &epoch);
        assert_eq!(step.err(), Some(AppRefusal::EarlierEpoch));
    }
}

#[test]
fn members_of_a_later_version_are_written_again_and_a_later_format_is_not_read() {
    let mut stored = json!(on_trial());
    for place in ["", "/move", "/tenure"] {
        stored.pointer_mut(place).unwrap()["later"] = json!([place]);
    }
    let parse = |app, stored: &Value| Custody::parse(id(app), stored.to_string().as_bytes());
    let read = parse('a', &stored).unwrap();
    let written = json!(taken(read.retreat(&with(30), the_move(), "no")));
    for place in ["", "/move", "/tenure"] {
        assert_eq!(written.pointer(place).unwrap()["later"], json!([place]));
    }
    let revision = Some(read.revision);
    assert_eq!(parse('b', &stored), Err(Unreadable { revision }));
    stored["v"] = json!(2);
    assert_eq!(parse('a', &stored), Err(Unreadable { revision }));
}

#[test]
fn the_log_keeps_the_newest_hundred() {
    let mut custody = moving();
    for second in 11..131 {
        custody = taken(custody.report_source(&with(second), the_move(), &source(second)));
    }
    let logged: Vec<_> = custody.log.iter().map(|entry| entry.revision).collect();
    assert_eq!(
        logged,
        Vec::from_iter(custody.revision - 99..=custody.revision)
    );
}

// covers-part: MOV-CUS-4 (no key or prefix is made of a name)
#[test]
fn two_apps_of_one_name_on_one_host_share_no_key() {
    let keys_of = |app| {
        let created = taken(asked_for(app, dub()).created(&with(1), dub().host));
        let serving = started(&created, &afresh(dub(), 'f'), 2);
        let moving = taken(serving.begin_move(&with(10), &move_asked()));
        let prefixes = moving.prefixes.into_iter().map(|extent| extent.prefix);
        let objects = [
            keys::custody(moving.app),
            keys::note(dub().host, moving.app),
        ];
        prefixes.chain(objects).collect::<Vec<_>>()
    };
    let (gone, new) = (keys_of('a'), keys_of('b'));
    assert_eq!(new.len(), 5);
    assert!(
        new.iter()
            .all(|key| !gone.contains(key) && !key.contains("notes"))
    );
}
