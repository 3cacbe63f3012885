//! Which mode suits what a plan changes.

use bronzeward_core::problem::Problem;
use bronzeward_machineconfig::changes::Change;
use bronzeward_machineconfig::changes::effect::Effect;
use bronzeward_words::PlanMode;

use super::evidence::{Difference, Told};

/// The documents of links, addresses, routes and the firewall.
const NETWORK: [&str; 17] = [
    "BlackholeRouteConfig",
    "BondConfig",
    "BridgeConfig",
    "DHCPv4Config",
    "DHCPv6Config",
    "DummyLinkConfig",
    "EthernetConfig",
    "KubeSpanConfig",
    "Layer2VIPConfig",
    "LinkAliasConfig",
    "LinkConfig",
    "NetworkDefaultActionConfig",
    "NetworkRuleConfig",
    "RoutingRuleConfig",
    "VLANConfig",
    "VRFConfig",
    "WireguardConfig",
];

/// The mode to offer, where `no-reboot` would not bring the change or could cut the node off.
pub(super) fn suggested(difference: &Difference) -> Option<PlanMode> {
    if changes(difference).any(wants_a_reboot) {
        return Some(PlanMode::Staged);
    }
    changes(difference)
        .any(|told| of_the_network(&told.change))
        .then_some(PlanMode::Try)
}

/// Trying what is in force only after a reboot would prove nothing: such a plan is not made.
pub(super) fn refused(mode: Option<PlanMode>, difference: &Difference) -> Option<Problem> {
    mode.filter(|mode| *mode == PlanMode::Try)?;
    let told = changes(difference).find(|told| wants_a_reboot(told))?;
    let problem = Problem::validation("try-needs-reboot")
        .say("This change is in force only after a reboot, so it cannot be tried. ")
        .say("Plan it in the mode `staged`.");
    Some(problem.naming("path", told.change.shown().as_str()))
}

fn changes(difference: &Difference) -> impl Iterator<Item = &Told> {
    difference.shown.iter().flat_map(|shown| &shown.changes)
}

const fn wants_a_reboot(told: &Told) -> bool {
    matches!(told.effect, Effect::Reboot | Effect::Later)
}

fn of_the_network(change: &Change) -> bool {
    match change.document.kind.as_deref() {
        Some(kind) => NETWORK.contains(&kind),
        None => change.path.tokens.iter().take(2).eq(["machine", "network"]),
    }
}
