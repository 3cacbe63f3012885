//! Apps' programs as processes of this host, and the port at which their clients arrive.

use std::future::Future;
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use bronzeward_custody::Seen;
use bronzeward_words::apps::{AppProgram, AppSettings, EncryptedVariables};
use bronzeward_words::id::AppId;

use super::Place;

#[derive(Clone, Copy)]
pub struct Launch<'a> {
    pub settings: &'a AppSettings,
    /// For `BW_TRIAL`.
    pub trial: bool,
    /// It ends when the agent does, in whatever way.
    pub tied: bool,
}

/// To a `GET` at the port that the program was given.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// 200 to 399, from a socket of a process in its namespace.
    Own,
    /// The same from anybody else's.
    Foreign,
    None,
}

pub trait Programs: Send + Sync + 'static {
    /// Takes the app's clients at this port, and at no other that it had before. They are told to
    /// come back later until [`Self::traffic`] is on. A port that another has is `Unfit`.
    fn listen(&self, app: AppId, port: u32) -> impl Future<Output = Result<(), Fault>> + Send;

    fn unlisten(&self, app: AppId);

    /// On, clients are passed to the stay's last launch. Off also ends the connections that were.
    fn traffic(&self, place: Place, on: bool);

    /// In a process namespace of its own, which is recorded in the stay before the program runs.
    /// What an earlier launch left is ended first. A file with another digest is not run.
    fn launch(
        &self,
        place: Place,
        launch: Launch<'_>,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Whether the process that this agent launched last has not ended.
    fn runs(&self, place: Place) -> impl Future<Output = bool> + Send;

    /// It waits a few seconds at most.
    fn ask(&self, place: Place, path: &str) -> impl Future<Output = Answer> + Send;

    /// A `POST` without a body; says whether it was answered with 200 to 299.
    fn call(&self, place: Place, path: &str) -> impl Future<Output = bool> + Send;

    /// Tells the program of the last recorded launch to end, also one of an earlier agent, and
    /// kills it after `grace`. With `whole`, every process of its namespace is gone afterwards.
    fn stop(&self, place: Place, grace: Duration, whole: bool) -> impl Future<Output = ()> + Send;

    /// From what the machine shows, and nothing that this process remembers. Without a `database`,
    /// no holders are looked for.
    fn see(
        &self,
        place: Place,
        database: Option<&str>,
    ) -> impl Future<Output = Result<Seen, Fault>> + Send;

    /// Whether this host's key opens an `age` file in base64.
    fn opens(&self, file: &str) -> bool;

    /// Whether they can be opened and given to a program.
    fn can_set(&self, variables: &EncryptedVariables) -> Result<(), Fault>;

    /// Whether the file is there, can be run, and has its digest.
    fn installed(&self, program: &AppProgram) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Whether `host:port` accepts a connection within a few seconds.
    fn reaches(&self, address: &str) -> impl Future<Output = bool> + Send;
}
