//! The Kubernetes versions of a release's machines: how far they may be apart.

use bronzeward_words::talos::KubernetesVersion;

/// A kubelet may be as many minors behind its API server, and not ahead of it.
const SKEW: u32 = 3;

/// The position of the oldest version, where no API server serves it together with the newest. Pools
/// are upgraded one after the other, so versions differ for days.
pub fn too_old(versions: &[String]) -> Option<usize> {
    let minors = versions.iter().map(|text| {
        let version = KubernetesVersion::parse(text)?;
        Some((version.major, version.minor))
    });
    let minors: Vec<_> = minors.enumerate().collect();
    let known = || {
        minors
            .iter()
            .filter_map(|(at, minor)| minor.map(|it| (it, *at)))
    };
    let (oldest, newest) = (known().min()?, known().max()?);
    let ((major, minor), at) = oldest;
    let fits = newest.0.0 == major && newest.0.1 <= minor + SKEW;
    (!fits).then_some(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubelets_of_one_cluster_are_at_most_three_minors_apart() {
        let apart = |versions: &[&str]| {
            let versions: Vec<String> = versions.iter().map(|&text| text.to_owned()).collect();
            too_old(&versions)
        };
        assert_eq!(apart(&[]), None);
        assert_eq!(apart(&["v1.36.2", "v1.33.0", "v1.35.9"]), None);
        assert_eq!(apart(&["v1.36.2", "v1.35.0", "v1.32.9"]), Some(2));
        assert_eq!(apart(&["v1.9.2", "v1.10.0"]), None);
        assert_eq!(apart(&["v1.36.2", "v2.0.0"]), Some(0));
    }
}
