//! What people do, and how often each role does it before a seed's habits change it.

use std::collections::BTreeSet;

use bronzeward_words::PlanKind;

/// What somebody may do, with how often in this seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doing {
    OpenDraft,
    PutFragment,
    PutProfile,
    PutAssignment,
    DiscardDraft,
    Import,
    AbandonIngestion,
    TakeOverIngestion,
    Review,
    ChangeEndpoint,
    Rename,
    Publish,
    Plan(PlanKind),
    Approve,
    TakeOverOperation,
    Account,
    RevokeIdentity,
    RevokeApproval,
    Cancel,
    Freeze,
    Unfreeze,
    Continue,
    Resolve,
    ReportOrphans,
}

impl Doing {
    /// Whatever some role does.
    pub fn all() -> BTreeSet<Doing> {
        let roles = [Self::AUTHOR, Self::PUBLISHER, Self::APPROVER, Self::ADMIN];
        roles
            .into_iter()
            .flatten()
            .map(|(doing, _)| *doing)
            .collect()
    }

    pub(super) const AUTHOR: &[(Doing, u32)] = &[
        (Doing::OpenDraft, 10),
        (Doing::PutFragment, 20),
        (Doing::PutProfile, 8),
        (Doing::PutAssignment, 8),
        (Doing::DiscardDraft, 3),
        (Doing::Import, 8),
        (Doing::AbandonIngestion, 3),
        (Doing::TakeOverIngestion, 8),
        (Doing::Review, 12),
        (Doing::ChangeEndpoint, 2),
        (Doing::Rename, 1),
        (Doing::Freeze, 1),
    ];
    pub(super) const PUBLISHER: &[(Doing, u32)] = &[
        (Doing::Publish, 20),
        (Doing::Plan(PlanKind::ApplyConfig), 30),
        (Doing::Plan(PlanKind::Adopt), 10),
        (Doing::Cancel, 2),
        (Doing::Freeze, 1),
    ];
    pub(super) const APPROVER: &[(Doing, u32)] = &[
        (Doing::Approve, 30),
        (Doing::RevokeApproval, 2),
        (Doing::Cancel, 1),
        (Doing::Freeze, 1),
        (Doing::Unfreeze, 6),
        (Doing::Continue, 6),
    ];
    pub(super) const ADMIN: &[(Doing, u32)] = &[
        (Doing::TakeOverOperation, 8),
        (Doing::Account, 16),
        (Doing::RevokeIdentity, 1),
        (Doing::RevokeApproval, 1),
        (Doing::Cancel, 1),
        (Doing::Freeze, 1),
        (Doing::Resolve, 6),
        (Doing::ReportOrphans, 2),
    ];
}
