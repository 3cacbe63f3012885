//! The agent's own requests to a program.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use bronzeward_hosting::ports::Answer;
use bytes::Bytes;
use http_body_util::Empty;
use hyper::header::{CONNECTION, CONTENT_LENGTH, HOST};
use hyper::{Method, Request, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::Launched;
use crate::namespace::listeners;
use crate::turns::blocking;

const ANSWER_WITHIN: Duration = Duration::from_secs(3);

/// An alarm is a program's occasion to do work.
const CALL_WITHIN: Duration = Duration::from_secs(30);

pub async fn ask(launched: Arc<Launched>, path: &str) -> Answer {
    let port = launched.port;
    let ask = async {
        let stream = connect(port).await?;
        // Before the request, since a program may end with its answer.
        let who = blocking(move || who_listens(&launched)).await.ok()?;
        let status = send(stream, port, Method::GET, path).await?;
        (status.is_success() || status.is_redirection()).then_some(who)
    };
    timeout(ANSWER_WITHIN, ask)
        .await
        .ok()
        .flatten()
        .unwrap_or(Answer::None)
}

pub async fn call(port: u16, path: &str) -> bool {
    let call = async { send(connect(port).await?, port, Method::POST, path).await };
    let status = timeout(CALL_WITHIN, call).await.ok().flatten();
    status.is_some_and(|status| status.is_success())
}

pub async fn connect(port: u16) -> Option<TcpStream> {
    let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await.ok()?;
    stream.set_nodelay(true).ok()?;
    Some(stream)
}

/// Several sockets can share a port: then each must be the program's.
fn who_listens(launched: &Launched) -> Result<Answer, Fault> {
    let listening = listeners(launched.port);
    let processes = launched.record.processes()?;
    let own: Vec<u64> = processes
        .iter()
        .flat_map(|process| process.sockets())
        .collect();
    Ok(if listening.is_empty() {
        Answer::None
    } else if listening.iter().all(|socket| own.contains(socket)) {
        Answer::Own
    } else {
        Answer::Foreign
    })
}

async fn send(stream: TcpStream, port: u16, method: Method, path: &str) -> Option<StatusCode> {
    let mut request = Request::builder()
        .uri(path)
        .header(HOST, format!("127.0.0.1:{port}"))
        .header(CONNECTION, "close");
    if method == Method::POST {
        request = request.header(CONTENT_LENGTH, 0);
    }
    let request = request.method(method).body(Empty::<Bytes>::new()).ok()?;
    let handshake = hyper::client::conn::http1::handshake(TokioIo::new(stream));
    let (mut sender, connection) = handshake.await.ok()?;
    // It ends when the sender and the answer are dropped.
    tokio::spawn(connection);
    Some(sender.send_request(request).await.ok()?.status())
}
