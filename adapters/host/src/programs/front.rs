//! The ports at which apps' clients arrive, and whether each has traffic.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::os::fd::AsFd;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use bronzeward_hosting::ports::Place;
use bronzeward_words::id::AppId;
use rustix::net::Shutdown;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::{AbortHandle, JoinSet};

use super::{Launches, passing};
use crate::held;

pub struct Fronts {
    address: IpAddr,
    launches: Launches,
    apps: Mutex<BTreeMap<AppId, Front>>,
}

#[derive(Default)]
struct Front {
    traffic: watch::Sender<Traffic>,
    listening: Option<Listening>,
}

#[derive(Clone, Copy, Default)]
pub struct Traffic {
    pub to: Option<Place>,
    /// How often it was taken from a stay. A connection that did not see it off sees this.
    pub ends: u64,
}

/// Dropping it frees the port at once, and ends the connections.
struct Listening {
    port: u16,
    socket: Arc<TcpListener>,
    accepting: AbortHandle,
}

impl Drop for Listening {
    fn drop(&mut self) {
        self.accepting.abort();
        stop_listening(&self.socket);
    }
}

/// Closing does not free a port while a task, or a child that is being started, has the socket too.
pub fn stop_listening(socket: impl AsFd) {
    let _ = rustix::net::shutdown(socket, Shutdown::Read);
}

impl Fronts {
    pub fn new(address: IpAddr, launches: Launches) -> Fronts {
        Fronts {
            address,
            launches,
            apps: Mutex::default(),
        }
    }

    pub fn listen(&self, app: AppId, port: u32) -> Result<(), Fault> {
        let port = u16::try_from(port).ok().filter(|port| *port > 0);
        let port = port.ok_or(Fault::Unfit(
            "the app's port must be from 1024 to 65535".into(),
        ))?;
        let mut apps = held(&self.apps);
        let front = apps.entry(app).or_default();
        if front
            .listening
            .as_ref()
            .is_some_and(|listening| listening.port == port)
        {
            return Ok(());
        }
        front.listening = None;
        let socket = Arc::new(self.bind(port).map_err(|error| match error.kind() {
            io::ErrorKind::AddrInUse => Fault::Unfit("another listens at the app's port".into()),
            kind => Fault::Unfit(format!("the agent cannot listen at the app's port: {kind}")),
        })?);
        let accept = accept(
            socket.clone(),
            front.traffic.subscribe(),
            self.launches.clone(),
        );
        let accepting = tokio::spawn(accept).abort_handle();
        front.listening = Some(Listening {
            port,
            socket,
            accepting,
        });
        Ok(())
    }

    pub fn unlisten(&self, app: AppId) {
        if let Some(front) = held(&self.apps).remove(&app) {
            front.traffic.send_modify(|traffic| traffic.turn(None));
        }
    }

    pub fn traffic(&self, place: Place, on: bool) {
        let mut apps = held(&self.apps);
        let front = apps.entry(place.app).or_default();
        // Off for an earlier stay of the app says nothing of the present one.
        if on != (front.traffic.borrow().to == Some(place)) {
            front
                .traffic
                .send_modify(|traffic| traffic.turn(on.then_some(place)));
        }
    }

    fn bind(&self, port: u16) -> io::Result<TcpListener> {
        let socket = std::net::TcpListener::bind((self.address, port))?;
        socket.set_nonblocking(true)?;
        TcpListener::from_std(socket)
    }
}

impl Traffic {
    fn turn(&mut self, to: Option<Place>) {
        self.ends += u64::from(self.to.is_some());
        self.to = to;
    }
}

async fn accept(socket: Arc<TcpListener>, traffic: watch::Receiver<Traffic>, launches: Launches) {
    let mut connections = JoinSet::new();
    loop {
        match socket.accept().await {
            Ok((client, _)) => {
                connections.spawn(passing::serve(client, traffic.clone(), launches.clone()));
            }
            // Out of files, most likely: asking again at once would take a whole core.
            Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
        }
        while connections.try_join_next().is_some() {}
    }
}
