//! One client's connection: its requests go to the program, or are told to come back later.
//!
//! Each request is read, since any of a connection may ask whether the app serves here.

use std::sync::{Arc, Mutex};

use bytes::Bytes;
use http_body_util::{Either, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::SendRequest;
use hyper::header::{CACHE_CONTROL, CONNECTION, CONTENT_TYPE, HeaderValue, RETRY_AFTER};
use hyper::service::service_fn;
use hyper::upgrade::OnUpgrade;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::front::Traffic;
use super::{Launches, asking};
use crate::held;

const SERVING: &str = "/.bronzeward/serving";

type Reply = Response<Either<Incoming, Full<Bytes>>>;

struct Client {
    traffic: watch::Receiver<Traffic>,
    /// Those of the traffic when it arrived.
    ends: u64,
    launches: Launches,
    /// Its own connection to the program, between two requests.
    idle: Mutex<Option<SendRequest<Incoming>>>,
    /// They drive its connections to the program, and end with it.
    tasks: Mutex<JoinSet<()>>,
    /// Both sides, once they have agreed on another protocol.
    switched: Mutex<Option<(OnUpgrade, OnUpgrade)>>,
}

pub async fn serve(stream: TcpStream, mut traffic: watch::Receiver<Traffic>, launches: Launches) {
    let ends = traffic.borrow().ends;
    let client = Arc::new(Client {
        traffic: traffic.clone(),
        ends,
        launches,
        idle: Mutex::default(),
        tasks: Mutex::default(),
        switched: Mutex::default(),
    });
    tokio::select! {
        biased;
        _ = traffic.wait_for(|traffic| traffic.ends != ends) => {}
        _ = client.converse(stream) => {}
    }
}

impl Client {
    /// How a client's connection ends is its own matter, and is not logged.
    async fn converse(self: Arc<Self>, stream: TcpStream) -> Option<()> {
        stream.set_nodelay(true).ok()?;
        // A client that vanishes in the middle of a websocket would else be kept for good.
        rustix::net::sockopt::set_socket_keepalive(&stream, true).ok()?;
        let service = service_fn(|request| self.clone().answer(request));
        let connection = hyper::server::conn::http1::Builder::new()
            .timer(TokioTimer::new())
            .preserve_header_case(true)
            .serve_connection(TokioIo::new(stream), service);
        connection.with_upgrades().await.ok()?;
        let (client, program) = held(&self.switched).take()?;
        let (client, program) = (client.await.ok()?, program.await.ok()?);
        let (mut client, mut program) = (TokioIo::new(client), TokioIo::new(program));
        tokio::io::copy_bidirectional(&mut client, &mut program)
            .await
            .ok()
            .map(drop)
    }

    /// A request that the program may have got and did not answer ends the connection: 503 would
    /// tell the client that nothing was done.
    async fn answer(self: Arc<Self>, mut request: Request<Incoming>) -> hyper::Result<Reply> {
        let Traffic { to, ends } = *self.traffic.borrow();
        let Some(place) = to.filter(|_| ends == self.ends) else {
            return Ok(later());
        };
        let reads = matches!(*request.method(), Method::GET | Method::HEAD);
        if reads && request.uri().path() == SERVING {
            return Ok(own(StatusCode::OK, "serving\n"));
        }
        let Some(launched) = self.launches.running(place) else {
            return Ok(later());
        };
        let client = hyper::upgrade::on(&mut request);
        let mut idle = held(&self.idle).take();
        let (program, mut reply) = loop {
            let was_idle = idle.is_some();
            let program = match idle.take() {
                None => self.connect(launched.port).await,
                idle => idle,
            };
            let Some(mut program) = program else {
                return Ok(later());
            };
            // One that the program has closed gives the request back below.
            let _ = program.ready().await;
            match program.try_send_request(request).await {
                Ok(reply) => break (program, reply),
                Err(mut failed) => match failed.take_message() {
                    Some(unsent) if was_idle => request = unsent,
                    Some(_) => return Ok(later()),
                    None => return Err(failed.into_error()),
                },
            }
        };
        if reply.status() == StatusCode::SWITCHING_PROTOCOLS {
            *held(&self.switched) = Some((client, hyper::upgrade::on(&mut reply)));
        } else {
            *held(&self.idle) = Some(program);
        }
        Ok(reply.map(Either::Left))
    }

    async fn connect(&self, port: u16) -> Option<SendRequest<Incoming>> {
        let stream = TokioIo::new(asking::connect(port).await?);
        let mut builder = hyper::client::conn::http1::Builder::new();
        let handshake = builder.preserve_header_case(true).handshake(stream);
        let (sender, connection) = handshake.await.ok()?;
        let mut tasks = held(&self.tasks);
        while tasks.try_join_next().is_some() {}
        tasks.spawn(async { drop(connection.with_upgrades().await) });
        Some(sender)
    }
}

/// The connection is closed, so that the next try may find another host.
fn later() -> Reply {
    let mut reply = own(StatusCode::SERVICE_UNAVAILABLE, "not served here now\n");
    let headers = reply.headers_mut();
    headers.insert(RETRY_AFTER, HeaderValue::from_static("5"));
    headers.insert(CONNECTION, HeaderValue::from_static("close"));
    reply
}

fn own(status: StatusCode, text: &'static str) -> Reply {
    let mut reply = Response::new(Either::Right(Full::from(text)));
    *reply.status_mut() = status;
    let headers = reply.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("text/plain"));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    reply
}
