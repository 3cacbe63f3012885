//! What clients meet at an app's port.

use std::net::{Ipv4Addr, TcpStream};

use bronzeward_hosting::ports::Programs;
use serde_json::json;
use tokio::io::AsyncWriteExt;

use crate::bench::{self, Bench, Client, unfit, until};

const SERVING: &str = "GET /.bronzeward/serving";

async fn is_told_to_come_back(port: u16, request: &str) -> bool {
    let reply = Client::to(port).await.ask(request, "a row").await;
    reply.status == 503 && reply.head.contains("\r\nretry-after: 5\r\n")
}

#[tokio::test]
async fn clients_reach_the_program_only_while_traffic_is_on() {
    let (bench, other) = (Bench::new().await, bench::place(3, 4));
    let (port, others) = (
        bench.listen(bench.place.app).await,
        bench.listen(other.app).await,
    );
    bench.serve("").await;
    assert!(is_told_to_come_back(port, "POST /rows").await);
    assert!(is_told_to_come_back(port, SERVING).await);

    bench.programs.traffic(bench.place, true);
    let mut client = Client::to(port).await;
    assert_eq!(client.ask("POST /rows", "while on").await.status, 201);
    assert_eq!(client.ask(SERVING, "").await.status, 200);
    assert!(is_told_to_come_back(others, SERVING).await);

    // None of these concerns the client.
    bench.programs.traffic(bench.place, true);
    bench.programs.traffic(other, false);
    bench.programs.traffic(bench::place(1, 9), false);
    bench
        .programs
        .listen(bench.place.app, port.into())
        .await
        .unwrap();
    assert_eq!(client.ask("GET /no/such/path", "").await.status, 404);

    bench.programs.traffic(bench.place, false);
    assert!(client.has_ended().await);
    assert!(is_told_to_come_back(port, "POST /rows").await);
    assert!(is_told_to_come_back(port, SERVING).await);
    let rows = json!([{"id": 1, "text": "while on", "host": "lon-1"}]);
    assert_eq!(bench::json(bench.port(), "/rows").await, rows);
}

#[tokio::test]
async fn large_and_chunked_bodies_and_switched_protocols_pass() {
    let bench = Bench::new().await;
    let port = bench.listen(bench.place.app).await;
    bench.serve("").await;
    bench.programs.traffic(bench.place, true);

    let (mut client, large) = (Client::to(port).await, "0123456789abcdef".repeat(1 << 16));
    let head = "PUT /files/a/large HTTP/1.1\r\nHost: notes\r\nTransfer-Encoding: chunked";
    let put = format!("{head}\r\n\r\n{:x}\r\n{large}\r\n0\r\n\r\n", large.len());
    assert_eq!(client.send(&put).await.status, 201);
    assert!(client.ask("GET /files/a/large", "").await.body == large.as_bytes());

    let switch =
        "GET /echo HTTP/1.1\r\nHost: notes\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n";
    assert_eq!(client.send(switch).await.status, 101);
    for line in ["no HTTP\n", "GET /.bronzeward/serving HTTP/1.1\r\n"] {
        client.0.write_all(line.as_bytes()).await.unwrap();
        assert_eq!(client.line().await, line);
    }
    // However short the time without traffic was.
    bench.programs.traffic(bench.place, false);
    bench.programs.traffic(bench.place, true);
    assert!(client.has_ended().await);
}

#[tokio::test]
async fn clients_wait_while_the_program_is_down_and_then_reach_its_next_launch() {
    let bench = Bench::new().await;
    let port = bench.listen(bench.place.app).await;
    bench.serve("").await;
    bench.programs.traffic(bench.place, true);
    let mut client = Client::to(port).await;
    assert_eq!(client.ask("POST /exit", "").await.status, 200);
    until("it has ended", async || {
        !bench.programs.runs(bench.place).await
    })
    .await;
    assert!(is_told_to_come_back(port, "POST /rows").await);

    bench.serve("").await;
    assert_eq!(client.ask("POST /rows", "again").await.status, 201);
}

#[tokio::test]
async fn an_app_has_one_port_which_is_free_at_once_when_it_is_given_up() {
    let (bench, other) = (Bench::new().await, bench::place(3, 4).app);
    let (app, (_socket, taken)) = (bench.place.app, bench::occupied());
    unfit(
        bench.programs.listen(app, taken.into()).await,
        "another listens",
    );
    unfit(bench.programs.listen(app, 70_000).await, "65535");

    let first = bench.listen(app).await;
    unfit(
        bench.programs.listen(other, first.into()).await,
        "another listens",
    );
    let second = bench.listen(app).await;
    assert!(TcpStream::connect((Ipv4Addr::LOCALHOST, first)).is_err());

    bench.programs.traffic(bench.place, true);
    let mut client = Client::to(second).await;
    assert_eq!(client.ask(SERVING, "").await.status, 200);
    bench.programs.unlisten(app);
    bench.programs.listen(app, second.into()).await.unwrap();
    assert!(client.has_ended().await);
    assert!(is_told_to_come_back(second, SERVING).await);
}
