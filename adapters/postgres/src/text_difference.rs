//! The columns in which an observation says how its text differs from Applied.

use bronzeward_core::drift::{Cause, TextDifference};
use bronzeward_words::DriftCause;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::talos::KubernetesVersion;

use crate::stored::spelling::{spelled, texts};
use crate::stored::stored;

texts!(DriftCause);

spelled! {
    KubernetesVersion as String, |it| it.to_string(), |text| Self::parse(&text);
}

pub(crate) struct DifferenceColumns {
    differs_from: Option<ConfigDigest>,
    drift_cause: Option<DriftCause>,
    kubernetes_from: Option<KubernetesVersion>,
    kubernetes_to: Option<KubernetesVersion>,
}

stored!(DifferenceColumns in observation {
    differs_from,
    drift_cause,
    kubernetes_from,
    kubernetes_to,
});

impl DifferenceColumns {
    pub(crate) fn of(difference: Option<TextDifference>) -> Self {
        let cause = difference.and_then(|difference| difference.cause);
        let (kubernetes_from, kubernetes_to) = cause.map(Cause::versions).unwrap_or_default();
        Self {
            differs_from: difference.map(|difference| difference.from),
            drift_cause: cause.map(Cause::word),
            kubernetes_from,
            kubernetes_to,
        }
    }

    pub(crate) fn difference(&self) -> Option<TextDifference> {
        let cause = match self.drift_cause {
            None => None,
            Some(DriftCause::KubernetesUpgrade) => Some(Cause::KubernetesUpgrade {
                from: self.kubernetes_from,
                to: self.kubernetes_to?,
            }),
            Some(DriftCause::CaRotation) => Some(Cause::CaRotation),
            Some(DriftCause::Other) => Some(Cause::Other),
        };
        self.differs_from.map(|from| TextDifference { from, cause })
    }
}
