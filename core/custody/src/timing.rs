//! The lengths of time that server and agents work with.

use std::time::Duration;

/// The block `apps` of both configurations. All of a deployment have the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    /// How long a signed address may be used.
    pub signed_for: Duration,
    /// How long a request may take once it was accepted.
    pub request_most: Duration,
    /// By how much two clocks may differ.
    pub clocks: Duration,
    /// How long nobody is served at most, where a move does not say.
    pub window: Duration,
    /// The end of a window, which is kept for switching traffic on.
    pub opening: Duration,
    pub ready_within: Duration,
    /// Between the two answers of a trial.
    pub settle: Duration,
    pub stop_grace: Duration,
    /// Before a program's second launch; each further wait is twice the last.
    pub restart_wait: Duration,
    /// Between two looks at a database for changes.
    pub sync: Duration,
    /// Between two readings of a custody while something is under way.
    pub poll: Duration,
    /// The same while nothing is.
    pub rest: Duration,
    /// How long a move's checks count.
    pub fresh_for: Duration,
    /// After this, a move that is not ready is warned of.
    pub unready_warning: Duration,
    /// After this, it is aborted.
    pub unready_abort: Duration,
    /// How long a way back may take before a person is needed.
    pub way_back_most: Duration,
    /// Between two looks at a serving app's folder for changes.
    pub folder_interval: Duration,
    pub full_file_interval: Duration,
    pub patrol_interval: Duration,
    /// How long a host keeps what it put aside.
    pub aside_for: Duration,
}

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

const HOUR: u64 = 3600;

impl Default for Timing {
    fn default() -> Self {
        Self {
            signed_for: seconds(60),
            request_most: seconds(120),
            clocks: seconds(5),
            window: seconds(120),
            opening: seconds(5),
            ready_within: seconds(30),
            settle: seconds(20),
            stop_grace: seconds(10),
            restart_wait: seconds(1),
            sync: seconds(1),
            poll: seconds(1),
            rest: seconds(5),
            fresh_for: seconds(600),
            unready_warning: seconds(HOUR),
            unready_abort: seconds(6 * HOUR),
            way_back_most: seconds(900),
            folder_interval: seconds(60),
            full_file_interval: seconds(24 * HOUR),
            patrol_interval: seconds(24 * HOUR),
            aside_for: seconds(7 * 24 * HOUR),
        }
    }
}

impl Timing {
    /// What was signed at some moment has landed or failed this long after it.
    pub fn horizon(&self) -> Duration {
        self.signed_for + self.request_most + self.clocks
    }

    /// How far ahead a lane's end is written.
    pub fn lane_step(&self) -> Duration {
        self.signed_for * 10
    }

    /// Checks that hold are made and written again after this.
    pub fn check_interval(&self) -> Duration {
        self.fresh_for / 10
    }

    pub fn card_interval(&self) -> Duration {
        self.rest * 6
    }

    /// A host whose card is older counts as silent.
    pub fn silent_after(&self) -> Duration {
        self.card_interval() * 3 + self.clocks
    }

    /// Between two looks for what is about to happen on this host.
    pub fn brief(&self) -> Duration {
        self.poll / 4
    }
}
