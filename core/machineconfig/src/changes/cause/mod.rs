//! Which of Talos's own tools a change of a node's configuration looks like.
//!
//! What the machine ran is known without its secrets, and what it shows has them. Nothing of the
//! latter is told but the numbers of a version.

use bronzeward_words::talos::KubernetesVersion;
use bronzeward_words::{DriftCause, PlanKind};

use super::matching::{self, Identity};
use super::{Change, Leaf};
use crate::redact::paired::hides;
use crate::text::document::{Content, Node, Stream, walk};

/// The cause of a drift, with what is known of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    KubernetesUpgrade {
        /// None where the configuration named no image, and Talos chose one.
        from: Option<KubernetesVersion>,
        to: KubernetesVersion,
    },
    CaRotation,
    Other,
}

/// The kind of a document, none for v1alpha1, and a member of it.
type Member = (Option<&'static str>, &'static [&'static str]);

/// What `talosctl upgrade-k8s` writes, in its order.
const IMAGES: &[Member] = &[
    (None, &["cluster", "apiServer", "image"]),
    (Some("KubeAPIServerConfig"), &["image"]),
    (None, &["cluster", "controllerManager", "image"]),
    (Some("KubeControllerManagerConfig"), &["image"]),
    (None, &["cluster", "scheduler", "image"]),
    (Some("KubeSchedulerConfig"), &["image"]),
    (None, &["cluster", "proxy", "image"]),
    (Some("KubeProxyConfig"), &["image"]),
    (None, &["machine", "kubelet", "image"]),
    (Some("KubeletConfig"), &["image"]),
];

/// What `talosctl rotate-ca` writes.
const AUTHORITIES: &[Member] = &[
    (None, &["machine", "ca"]),
    (None, &["machine", "acceptedCAs"]),
    (None, &["cluster", "ca"]),
    (None, &["cluster", "acceptedCAs"]),
    (Some("KubeAPIServerCAConfig"), &["issuingCA"]),
    (Some("KubeAPIServerCAConfig"), &["acceptedCAs"]),
];

impl Cause {
    pub const fn word(self) -> DriftCause {
        match self {
            Cause::KubernetesUpgrade { .. } => DriftCause::KubernetesUpgrade,
            Cause::CaRotation => DriftCause::CaRotation,
            Cause::Other => DriftCause::Other,
        }
    }

    /// What one of Talos's tools did to a whole cluster is not to be reverted on one machine.
    pub const fn recommended(self) -> Option<PlanKind> {
        match self {
            Cause::KubernetesUpgrade { .. } | Cause::CaRotation => Some(PlanKind::Adopt),
            Cause::Other => None,
        }
    }

    /// The Kubernetes versions before and after.
    pub const fn versions(self) -> (Option<KubernetesVersion>, Option<KubernetesVersion>) {
        match self {
            Cause::KubernetesUpgrade { from, to } => (from, Some(to)),
            Cause::CaRotation | Cause::Other => (None, None),
        }
    }

    /// Whether a change of what the machine shows takes back what the tool did. A still later
    /// version does not.
    pub fn undone_by(self, change: &Change) -> bool {
        let among = |members: &[Member]| {
            members.iter().any(|(kind, keys)| {
                let tokens = change.path.tokens.iter().take(keys.len());
                change.document.kind.as_deref() == *kind && tokens.eq(keys.iter())
            })
        };
        let version = |leaf: &Option<Leaf>| KubernetesVersion::of_image(&leaf.as_ref()?.text);
        match self {
            Cause::KubernetesUpgrade { .. } => {
                among(IMAGES) && version(&change.now) < version(&change.was)
            }
            Cause::CaRotation => among(AUTHORITIES),
            Cause::Other => false,
        }
    }
}

/// A cause that explains every difference outside secrets.
pub struct Suspected {
    pub cause: Cause,
    /// What the machine shows, with the tool's members as they were. Where that does not mean what
    /// the machine ran, a secret has changed too. None where those members held a secret.
    pub taken_back: Option<Stream>,
}

/// Compares two configurations in the machinery's encoding; none where no tool explains all.
pub fn suspect(ran: &Stream, shows: &Stream) -> Option<Suspected> {
    let changed = |members: &'static [Member]| -> Vec<&Member> {
        let differs = |member: &&Member| match (at(ran, member), at(shows, member)) {
            (Some(was), Some(now)) => !same(was, now),
            (was, now) => was.is_some() != now.is_some(),
        };
        members.iter().filter(differs).collect()
    };
    let (images, authorities) = (changed(IMAGES), changed(AUTHORITIES));
    let (cause, members) = match (images.is_empty(), authorities.is_empty()) {
        (false, true) => (upgrade(ran, shows, &images)?, images),
        (true, false) => (Cause::CaRotation, authorities),
        (true, true) | (false, false) => return None,
    };
    let mut back = shows.clone();
    for (kind, keys) in &members {
        let mut roots = back.documents.iter_mut();
        take_back(
            roots.find(|root| is_of(root, *kind))?,
            document(ran, *kind),
            keys,
        );
    }
    let secret = members
        .iter()
        .filter_map(|member| at(ran, member))
        .any(holds_secret);
    all_same(&ran.documents, &back.documents).then(|| Suspected {
        cause,
        taken_back: (!secret).then_some(back),
    })
}

/// The versions of the first image that names another one than before.
fn upgrade(ran: &Stream, shows: &Stream, images: &[&Member]) -> Option<Cause> {
    images.iter().find_map(|member| {
        let version = |side| KubernetesVersion::of_image(at(side, member)?.text()?);
        let (from, to) = (version(ran), version(shows)?);
        (from != Some(to)).then_some(Cause::KubernetesUpgrade { from, to })
    })
}

fn is_of(root: &Node, kind: Option<&str>) -> bool {
    Identity::of(root).kind.as_deref() == kind
}

fn document<'a>(side: &'a Stream, kind: Option<&str>) -> Option<&'a Node> {
    side.documents.iter().find(|root| is_of(root, kind))
}

fn at<'a>(side: &'a Stream, (kind, keys): &Member) -> Option<&'a Node> {
    document(side, *kind)?.below(keys)
}

/// A mapping that was made for the member alone goes with it.
fn take_back(node: &mut Node, was: Option<&Node>, keys: &[&str]) {
    let Some((key, rest)) = keys.split_first() else {
        return;
    };
    let was = was.and_then(|was| was.member(key));
    if rest.is_empty() {
        node.set_member(key, was.cloned());
    } else if let Some(inner) = node.below_mut(&[key]) {
        take_back(inner, was, rest);
        if was.is_none() && matching::empty(inner) {
            node.set_member(key, None);
        }
    }
}

fn is_secret(node: &Node) -> bool {
    node.is_reference() || node.text().is_some_and(hides)
}

fn holds_secret(node: &Node) -> bool {
    let mut any = false;
    walk::every(node, &mut |visit| any |= is_secret(visit.node));
    any
}

fn all_same(ran: &[Node], shows: &[Node]) -> bool {
    ran.len() == shows.len() && ran.iter().zip(shows).all(|(was, now)| same(was, now))
}

/// A secret is taken for unchanged, and an empty member for an absent one.
fn same(ran: &Node, shows: &Node) -> bool {
    match (&ran.content, &shows.content) {
        _ if is_secret(ran) => true,
        (Content::Scalar(was), Content::Scalar(now)) => was == now,
        (Content::Sequence(was), Content::Sequence(now)) => all_same(was, now),
        (Content::Mapping(was), Content::Mapping(now)) => {
            let mut names = was.iter().chain(now).filter_map(|(key, _)| key.text());
            was.iter().any(|(key, _)| is_secret(key))
                || names.all(|name| match (ran.member(name), shows.member(name)) {
                    (Some(was), Some(now)) => same(was, now),
                    (was, now) => was.or(now).is_none_or(matching::empty),
                })
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests;
