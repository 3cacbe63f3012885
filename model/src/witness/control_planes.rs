//! A controller with approved plans for control planes, and one thing wrong with their cluster.

use bronzeward_core::operation::control_plane::Etcd;
use bronzeward_core::time::Span;
use bronzeward_words::talos::MachineType;

use super::stage::{Stage, Step};
use super::steps::Subject;
use super::{Witness, rows};
use crate::ports::node::Node;

/// Longer than a controller takes to try every plan.
const A_WHILE: Span = Span::seconds(8);

fn members(ids: impl IntoIterator<Item = u64>) -> Etcd {
    Etcd {
        members: ids.into_iter().collect(),
        ..Etcd::default()
    }
}

/// The first machines of the genesis are the control planes of a healthy etcd.
fn cluster(stage: &mut Stage, planes: u8) -> Step<Vec<Subject>> {
    let mut subjects = stage.subjects()?;
    for subject in subjects.iter_mut().take(planes.into()) {
        stage.alter(
            |tables| &mut tables.release.release_machines,
            (subject.binding.release, subject.machine),
            |of| of.new.machine_type = MachineType::ControlPlane,
        )?;
        stage.rebind(subject, |bound| bound.delivery.control_plane = true)?;
        stage.on_node(subject, |node| node.etcd = Some(members(0..planes.into())))?;
    }
    Ok(subjects)
}

/// The last of the control planes has a fault. Once that is mended, every machine is changed.
fn mended(stage: &mut Stage, planes: u8, fault: fn(&mut Node)) -> Step {
    let subjects = cluster(stage, planes)?;
    let last = &subjects[usize::from(planes) - 1];
    stage.on_node(last, fault)?;
    stage.controller()?;
    stage.pass(A_WHILE)?;
    stage.on_node(last, |node| {
        node.ailing = false;
        node.etcd = Some(members(0..planes.into()));
    })?;
    subjects
        .iter()
        .try_for_each(|subject| stage.until_state(subject, "completed"))
}

fn two_members(stage: &mut Stage) -> Step {
    let mut subjects = cluster(stage, 2)?;
    stage.rebind(&mut subjects[0], |bound| {
        bound.delivery.allow_two_etcd_members = true
    })?;
    stage.controller()?;
    stage.until_state(&subjects[0], "completed")?;
    stage.pass(A_WHILE)
}

fn member_lost(stage: &mut Stage) -> Step {
    cluster(stage, 3)?;
    let subject = stage.subject()?;
    stage.controller()?;
    stage.until_state(&subject, "sending")?;
    stage.on_node(&subject, |node| node.etcd = Some(members(0..2)))?;
    stage.until_state(&subject, "failed")
}

/// Its pods restart a moment after the answer, and do not come back.
fn ails_later(stage: &mut Stage) -> Step {
    cluster(stage, 3)?;
    let subject = stage.subject()?;
    stage.controller()?;
    stage.until_state(&subject, "verifying")?;
    stage.pass(Span::seconds(1))?;
    stage.on_node(&subject, |node| node.ailing = true)?;
    stage.until_state(&subject, "failed")
}

const SPARED: &str = "a control plane is changed while etcd can spare it";

pub const WITNESSES: &[Witness] = rows! {
    "a control plane is not ready", [ControlPlanesReady], SPARED,
        |stage| mended(stage, 3, |node| node.ailing = true);
    "a control plane says nothing of etcd", [ControlPlanesRead], SPARED,
        |stage| mended(stage, 3, |node| node.etcd = None);
    "a control plane lists other members", [EtcdMembersAgree], SPARED,
        |stage| mended(stage, 3, |node| node.etcd = Some(members(1..4)));
    "etcd has members that nobody knows", [EtcdMembersKnown], SPARED,
        |stage| mended(stage, 1, |node| node.etcd = Some(members(0..3)));
    "a member learns", [EtcdNoLearner], SPARED,
        |stage| mended(stage, 3, |node| node.etcd = Some(Etcd { learner: true, ..members(0..3) }));
    "a member has raised an alarm", [EtcdNoAlarm], SPARED,
        |stage| mended(stage, 3, |node| node.etcd = Some(Etcd { alarm: true, ..members(0..3) }));
    "one plan of two allows two members", [EtcdNotTwoMembers], SPARED, two_members;
    "a change costs a member", [EtcdMembersKept], "a completed change has left etcd its members",
        member_lost;
    "a control plane ails a moment after its answer", [ControlPlaneWatched],
        "a control plane is watched while it restarts", ails_later;
    "workers are ready before their control plane", [ControlPlanesFirst],
        "workers follow control planes", |stage| mended(stage, 1, |node| node.ailing = true);
};
