//! What a plan for a drifted machine would take back: its approver is warned, or it is not made.

use bronzeward_core::drift::Cause;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_machineconfig::changes::reason::Reason;
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{DriftWarningCode, PlanKind};

use crate::plan::evidence::{Difference, Told};

/// The plan's evidence with its warning. `cause` is that of the open drift record.
pub(crate) fn warned<R: Rules>(
    rules: &R,
    kind: PlanKind,
    cause: Option<Cause>,
    difference: Option<&Difference>,
    mut evidence: Member,
) -> Result<Member, Box<Problem>> {
    let warning = match cause {
        None => None,
        Some(cause) if kind.sends() => of_revert(cause),
        Some(cause) => {
            let shown = difference.and_then(|difference| difference.shown.as_ref());
            of_adoption(rules, cause, shown.map_or(&[], |shown| &shown.changes))?
        }
    };
    if let (Some((code, detail)), Member::Object(members)) = (warning, &mut evidence) {
        let warning = [
            ("code", Member::text(code)),
            ("detail", Member::Text(detail)),
        ];
        members.insert("driftWarning".to_owned(), Member::object(warning));
    }
    Ok(evidence)
}

type Warning = (DriftWarningCode, String);

fn of_revert(cause: Cause) -> Option<Warning> {
    match cause {
        Cause::KubernetesUpgrade { to, .. } => Some((
            DriftWarningCode::RevertsKubernetesUpgrade,
            format!(
                "Kubernetes was upgraded to {to} on this machine. Where the release has older \
                 images, this plan downgrades it. Adopt the change instead."
            ),
        )),
        Cause::CaRotation => Some((
            DriftWarningCode::RevertsCaRotation,
            "A certificate authority was rotated on this machine. Bringing the old one back can \
             lock everybody out. Adopt the change instead."
                .to_owned(),
        )),
        Cause::Other => None,
    }
}

/// An import changes the base alone. A fragment that sets the same member wins over it, and is
/// not changed for one machine's sake: others have it too.
fn of_adoption<R: Rules>(
    rules: &R,
    cause: Cause,
    changes: &[Told],
) -> Result<Option<Warning>, Box<Problem>> {
    let undoing = changes.iter().find(|told| cause.undone_by(&told.change));
    if let Some(told) = rules.when(Rule::AdoptedValueKept, undoing).flatten() {
        let problem = Problem::validation("adoption-undone")
            .say("A fragment of the release takes back what is to be adopted. In one draft, give ")
            .say("the fragment the new value and import the machine again; adopt that release.")
            .naming("cause", cause.word())
            .naming("path", told.change.shown().as_str());
        return Err(Box::new(match &told.source {
            Some(Reason::Fragment { name, .. }) => problem.naming("fragment", name),
            _ => problem,
        }));
    }
    let detail = "The release has other values than the machine, and its next apply overwrites \
                  them. To keep one, change the source that `changes` names for it.";
    Ok((!changes.is_empty()).then(|| (DriftWarningCode::ReleaseDiffers, detail.to_owned())))
}
