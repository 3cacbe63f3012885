//! What Talos itself tells apart: its minors, releases of Kubernetes, and the two types of machines.

use std::fmt;

/// A Talos minor: `v1.13`. A cluster's contract, a machinery's, a node's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Contract {
    pub major: u16,
    pub minor: u16,
}

impl Contract {
    pub fn parse(text: &str) -> Option<Self> {
        let contract = Self::prefix(text)?;
        (contract.to_string() == text).then_some(contract)
    }

    /// The minor of a full version such as `v1.13.6`.
    pub fn of_version(text: &str) -> Option<Self> {
        let (minor, patch) = text
            .rsplit_once('.')
            .filter(|(minor, _)| minor.contains('.'))?;
        if minor.matches('.').count() != 1 {
            // A pre-release suffix can hold dots: `v1.13.0-alpha.1`.
            return Self::of_version(minor);
        }
        let patched = patch.starts_with(|first: char| first.is_ascii_digit());
        Self::parse(minor).filter(|_| patched)
    }

    fn prefix(text: &str) -> Option<Self> {
        let (major, minor) = text.strip_prefix('v')?.split_once('.')?;
        Some(Self {
            major: major.parse().ok()?,
            minor: minor.parse().ok()?,
        })
    }
}

impl fmt::Display for Contract {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "v{}.{}", self.major, self.minor)
    }
}

/// A plain release of Kubernetes, as `v1.36.2`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct KubernetesVersion {
    pub major: u32,
    pub minor: u32,
    pub patch: u32,
}

impl KubernetesVersion {
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.strip_prefix('v')?.split('.').map(str::parse::<u32>);
        let version = Self {
            major: parts.next()?.ok()?,
            minor: parts.next()?.ok()?,
            patch: parts.next()?.ok()?,
        };
        parts.next().is_none().then_some(version)
    }

    /// The release that an image's tag begins with.
    pub fn of_image(image: &str) -> Option<Self> {
        let (_, tag) = image.split('@').next()?.rsplit_once(':')?;
        Self::parse(tag.split('-').next()?)
    }
}

impl fmt::Display for KubernetesVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "v{}.{}.{}", self.major, self.minor, self.patch)
    }
}

/// Whether a machine's configuration is for a worker, as the renderer read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MachineType {
    Worker,
    ControlPlane,
}

impl MachineType {
    pub const fn as_str(self) -> &'static str {
        match self {
            MachineType::Worker => "worker",
            MachineType::ControlPlane => "controlplane",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        match text {
            "worker" => Some(MachineType::Worker),
            "controlplane" => Some(MachineType::ControlPlane),
            _ => None,
        }
    }
}
