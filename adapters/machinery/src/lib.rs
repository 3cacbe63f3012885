//! The renderer port over Talos's own Go machinery and the normaliser port over go-jsonnet, run
//! as confined worker processes.
//!
//! The Go side is in `worker/`; what is said between the two is `proto/renderer.proto`. The
//! machinery is not linked into the server, since a panic of a Go runtime in there would
//! end both. No text of a configuration stands in an error, a log line, a file, an argument
//! or an environment variable.

mod client;
mod confine;
mod convert;
mod normaliser;
mod pool;
mod process;
mod settings;

#[cfg(test)]
mod tests;

use std::path::PathBuf;

use bronzeward_words::talos::Contract;

pub use client::MachineryRenderer;
pub use confine::Confined;
pub use normaliser::MachineryNormaliser;
pub use settings::{Confinement, NormaliserSettings, Settings};

/// Changes with the code that compiles a configuration, the worker's included.
pub const BUILD: &str = env!("BRONZEWARD_COMPILING");

/// Generated from `proto/renderer.proto`.
#[allow(rust_2018_idioms, clippy::all)]
pub(crate) mod wire {
    include!(concat!(env!("OUT_DIR"), "/bronzeward.renderer.v1.rs"));
}

/// The number of `proto/renderer.proto` as this crate speaks it.
pub(crate) const PROTOCOL: u32 = 1;

/// Why no renderer started. Says what an operator can do about it.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error("the renderer worker {} is missing; build it with `CGO_ENABLED=0 go build -trimpath` in adapters/machinery/worker", .0.display())]
    Missing(PathBuf),
    #[error(
        "renderer workers cannot be confined: {0}; `renderer.confinement: best-effort` starts without what is missing"
    )]
    Confinement(&'static str),
    #[error(
        "the renderer worker could not be started ({0}): is it the static program that `CGO_ENABLED=0 go build` makes?"
    )]
    Spawn(std::io::ErrorKind),
    #[error(
        "the program started as renderer worker does not answer as one of this version: was it built from the same checkout, with CGO_ENABLED=0?"
    )]
    NotAWorker,
    #[error("the renderer worker's own record of the machinery cannot be read")]
    Undescribed,
    #[error("the renderer worker that is named for Talos {named} is one for {minor}")]
    AnotherMinor { named: Contract, minor: Contract },
    #[error("two renderer workers are named for Talos {0}")]
    TwoOfOneMinor(Contract),
}
