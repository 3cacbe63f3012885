//! What the service manager is told: that the agent runs, that it stops, that it lives.
//!
//! Without systemd nobody listens and nothing is sent.

use sd_notify::NotifyState;

/// Also tells from now on that it lives, as often as it was asked to.
pub(crate) fn running() {
    tell(NotifyState::Ready);
    if let Some(limit) = sd_notify::watchdog_enabled() {
        tokio::spawn(async move {
            loop {
                tell(NotifyState::Watchdog);
                // Half the time, so that one late message ends nothing.
                tokio::time::sleep(limit / 2).await;
            }
        });
    }
}

pub(crate) fn stopping() {
    tell(NotifyState::Stopping);
}

fn tell(state: NotifyState<'_>) {
    if sd_notify::notify(&[state]).is_err() {
        tracing::warn!("the service manager could not be told");
    }
}
