//! The renderer: whether it starts, and how far this kernel confines it.

use bronzeward_machinery::{Confined, MachineryRenderer, StartError};

use super::Report;
use crate::config::{Config, Renderer};

const CONFINEMENT: &str = "renderer confinement";
const TO_CONFINE: &str = "Run Linux 5.13 or later with Landlock, and let the service or container call seccomp and landlock_*.";

pub(super) async fn look(config: &Config, report: &mut Report) -> Option<MachineryRenderer> {
    let one_of_each = Renderer {
        workers: 1,
        ..config.renderer.clone()?
    };
    let started = crate::ingestion::start_renderer(&one_of_each).await;
    judge(started.as_ref().map(MachineryRenderer::confined), report);
    started.ok()
}

fn judge(started: Result<Confined, &StartError>, report: &mut Report) {
    match started {
        Ok(confined) if confined.wholly() => report.ok("renderer", "starts, and is confined"),
        // The configuration allows it, or it would not have started.
        Ok(Confined { filter: true, .. }) => report.warn(CONFINEMENT, "lacks Landlock", TO_CONFINE),
        Ok(_) => report.warn(CONFINEMENT, "lacks seccomp", TO_CONFINE),
        Err(StartError::Confinement(missing)) => report.fail(CONFINEMENT, missing, TO_CONFINE),
        Err(error) => report.fail(
            "renderer",
            error,
            "Name the programs that came with this version in the block renderer.",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    // covers-part: OPS-RUN-2 (a missing part of the confinement fails unless it is allowed)
    #[test]
    fn a_kernel_that_confines_less_fails_unless_the_configuration_allows_it() {
        let mut report = Report::default();
        judge(
            Ok(Confined {
                filter: true,
                landlock: None,
            }),
            &mut report,
        );
        judge(Err(&StartError::Confinement("no Landlock")), &mut report);
        let lines = report.lines();
        assert_eq!(lines[0], "warn  renderer confinement  lacks Landlock");
        assert_eq!(lines[2], "fail  renderer confinement  no Landlock");
        assert!(lines[3].contains("next: Run Linux"));
    }
}
