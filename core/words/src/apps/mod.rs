//! The words of apps, their hosts and their moves.

mod settings;

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::words::words;
pub use settings::{AppProgram, AppSettings, EncryptedVariables, Misfit};

words! {
    /// Where an app stands: who may run it, and whether it gets traffic.
    CustodyKind {
        /// Its first host has yet to make its folder.
        Creating = "creating",
        Serving = "serving",
        /// It serves while a move is prepared.
        Moving = "moving",
        /// The source closes it for a cutover.
        Stopping = "stopping",
        /// The source tries it again, without having handed it over.
        Reopening = "reopening",
        /// The target tries it.
        Arriving = "arriving",
        /// The target closes it, to give it back.
        Retreating = "retreating",
        /// The source tries it, having got it back.
        Returning = "returning",
        /// Its host is lost, and no other has it yet.
        Stranded = "stranded",
        Deleting = "deleting",
        Gone = "gone",
    }

    /// What one write of a custody did.
    CustodyStep {
        Asked = "asked",
        Created = "created",
        TenureBegun = "tenure-begun",
        TenureOpened = "tenure-opened",
        TenureClosed = "tenure-closed",
        GivenUp = "given-up",
        MoveBegun = "move-begun",
        Checked = "checked",
        LaneExtended = "lane-extended",
        Approved = "approved",
        Stopped = "stopped",
        Reopening = "reopening",
        Reopened = "reopened",
        HandedOver = "handed-over",
        Confirmed = "confirmed",
        Retreating = "retreating",
        TakenBack = "taken-back",
        HandedBack = "handed-back",
        Returned = "returned",
        Aborted = "aborted",
        HostLost = "host-lost",
        Rescued = "rescued",
        Deleting = "deleting",
        Gone = "gone",
        ChoreDone = "chore-done",
        LeftoverFound = "leftover-found",
        SettingsChanged = "settings-changed",
        Cleared = "cleared",
        EpochChanged = "epoch-changed",
        InstructionRefused = "instruction-refused",
        /// No write: it stands for those that had left the custody's log before the server read it.
        EntriesNotRead = "entries-not-read",
    }

    TenureState {
        /// Its lineage is named, and not yet the stored copy.
        Begun = "begun",
        Open = "open",
        /// Nothing of it runs, and all that it wrote is stored.
        Closed = "closed",
    }

    /// Who lets a move that is ready stop the app.
    Cutover {
        /// An approver, after looking at the checks.
        Manual = "manual",
        /// Who asked for it, in advance.
        Auto = "auto",
    }

    MoveState {
        Asked = "asked",
        Copying = "copying",
        Ready = "ready",
        Approved = "approved",
        Stopping = "stopping",
        Reopening = "reopening",
        Arriving = "arriving",
        Retreating = "retreating",
        Returning = "returning",
        Moved = "moved",
        Returned = "returned",
        Reopened = "reopened",
        Aborted = "aborted",
        Stranded = "stranded",
        Refused = "refused",
    }

    /// What must hold before an app is stopped for a move.
    MoveCheck {
        Answers = "answers",
        Stored = "stored",
        Behind = "behind",
        Folder = "folder",
        Protocol = "protocol",
        Clock = "clock",
        Key = "key",
        Settings = "settings",
        Program = "program",
        Space = "space",
        Port = "port",
        Reach = "reach",
        WayBack = "way-back",
        Window = "window",
    }

    /// Where an app starts again when its host is lost.
    Restart {
        /// Where a person says.
        Manual = "manual",
        /// On the host of its region that has most free space.
        Anywhere = "anywhere",
    }

    InstructionKind {
        Create = "create",
        Settings = "settings",
        Move = "move",
        Approve = "approve",
        Abort = "abort",
        Clear = "clear",
        Rescue = "rescue",
        Lost = "lost",
        Delete = "delete",
    }

    InstructionState {
        Open = "open",
        Done = "done",
        Refused = "refused",
    }

    /// Why a custody was not changed, or a host not given up.
    AppRefusal {
        /// The custody is of a kind from which this step does not lead.
        Kind = "kind",
        /// The move has ended, or is another.
        OtherMove = "other-move",
        NotCustodian = "not-custodian",
        /// Another tenure has begun since, or this one is not as far as the step needs.
        Tenure = "tenure",
        /// The app was given up, and nobody has cleared that.
        Failed = "failed",
        SameHost = "same-host",
        HostLost = "host-lost",
        /// The host's agent has written no card lately.
        HostSilent = "host-silent",
        NotReady = "not-ready",
        NotApproved = "not-approved",
        /// What the approver saw is no longer what would be done.
        OtherInputs = "other-inputs",
        /// The move's deadline has passed, or has not.
        Deadline = "deadline",
        /// The stored copy lies in another region than the host.
        OtherRegion = "other-region",
        /// The power check did not say `off`.
        NotOff = "not-off",
        /// The host has other apps than those that were shown.
        OtherStakes = "other-stakes",
        /// It was asked for before a restore.
        EarlierEpoch = "earlier-epoch",
        /// The custody is missing, cannot be read as one, or went back.
        NoCustody = "no-custody",
        /// It is so already.
        Done = "done",
    }

    /// What an operator is told of an app, when it begins and when it ends.
    AppAlert {
        NeverReady = "never-ready",
        Returned = "returned",
        Loss = "loss",
        NotHandedBack = "not-handed-back",
        AppDoesNotStart = "app-does-not-start",
        StopNotProved = "stop-not-proved",
        StoredCopyIncomplete = "stored-copy-incomplete",
        CustodyUnreadable = "custody-unreadable",
        CustodyWentBack = "custody-went-back",
        Stranded = "stranded",
        BeyondExtent = "beyond-extent",
    }
}

impl MoveState {
    pub const fn has_ended(self) -> bool {
        use MoveState::{Aborted, Moved, Refused, Reopened, Returned, Stranded};
        matches!(
            self,
            Moved | Returned | Reopened | Aborted | Stranded | Refused
        )
    }
}

impl AppAlert {
    /// The others are warnings.
    pub const fn is_incident(self) -> bool {
        use AppAlert::{Loss, NeverReady, NotHandedBack, Returned};
        !matches!(self, NeverReady | Returned | Loss | NotHandedBack)
    }
}
