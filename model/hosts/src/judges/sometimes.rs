//! What a sweep must see at least once: a world in which it never happens proves too little.

macro_rules! sometimes {
    ($($name:ident,)+) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Sometimes {
            $($name,)+
        }

        impl Sometimes {
            pub const ALL: &[Sometimes] = &[$(Sometimes::$name,)+];
        }
    };
}

sometimes! {
    MovedWithinRegion,
    MovedAcrossRegions,
    Reopened,
    Returned,
    ReturnedOverLane,
    TakenBack,
    Aborted,
    DiskTakenUp,
    ContinuedOnItsDisk,
    ContinuedElsewhere,
    ContinuedOnTrialAndLost,
    ClosedUnheard,
    DiskRefusedAfterRestart,
    TenureBegunToClose,
    GivenUp,
    LateCustodyWriteLanded,
    LateCustodyWriteRefused,
    Loss,
    SourceLost,
    TargetLost,
    HostLostAtRest,
    LostHostSwitchedOn,
    Stranded,
    Rescued,
    Deleted,
    EpochChanged,
    LeftoverFound,
    PatrolBesideStart,
    FileInDeadLineage,
    SupersededFileDeleted,
}
