//! Words about changes that were made to a machine by other tools.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::words::words;

words! {
    /// What a drift looks like. More causes may be added.
    DriftCause {
        /// Only images differ that `talosctl upgrade-k8s` writes.
        KubernetesUpgrade = "kubernetes-upgrade",
        /// Only authorities differ that `talosctl rotate-ca` writes.
        CaRotation = "ca-rotation",
        /// Anything else, or both at once.
        Other = "other",
    }

    /// What a plan for a drifted machine may take back. More codes may be added.
    DriftWarningCode {
        /// It overwrites an upgrade of Kubernetes.
        RevertsKubernetesUpgrade = "reverts-kubernetes-upgrade",
        /// It overwrites a rotation of authorities.
        RevertsCaRotation = "reverts-ca-rotation",
        /// It adopts values for which its release has other ones.
        ReleaseDiffers = "release-differs",
    }
}
