//! Inputs at the door: type, size, time, and how many are read at once.

use axum::body::{Body, Bytes};
use bronzeward_api::bodies::observed::{INPUT_BYTES, VERIFICATION_HEADER};
use bronzeward_api::routes::{self, Endpoint, PostObservationInput};
use bronzeward_core::problem::{Member, Problem, ProblemCode};
use bronzeward_words::id::VerificationId;
use futures::channel::mpsc;
use futures::{FutureExt as _, SinkExt as _};
use http::HeaderMap;

use crate::headers;
use crate::sent::{Readers, Sent};

const JSON: (&str, &str) = ("content-type", "application/json");

fn headers(pairs: &[(&str, &str)]) -> HeaderMap {
    let pairs = pairs.iter();
    pairs
        .map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()))
        .collect()
}

/// An input of exactly so many bytes.
fn input(bytes: usize) -> String {
    let text = r#"{"version":1,"producer":"a:actions/b.toml","read_at":1,"payload":{},
        "submission_id":"8f0c6f8e-3c1b-4e57-9a54-0d6a1f6f2b11","collections":{"c":{"coverage":"partial"}}}"#;
    text.to_owned() + &" ".repeat(bytes - text.len())
}

/// A body of no announced length that comes as it is given.
fn piped() -> (mpsc::Sender<Result<Bytes, std::io::Error>>, Body) {
    let (sender, receiver) = mpsc::channel(0);
    (sender, Body::from_stream(receiver))
}

async fn read(readers: &Readers, sent: &[(&str, &str)], body: Body) -> Result<usize, Problem> {
    let sent = headers(sent);
    let read = readers.input(PostObservationInput::ROUTE, Sent::new(&sent, body));
    Ok(read.await?.body.len())
}

// covers-part: OBS-INP-7 (1 MiB is read, a byte more is not, whether its length is announced or not)
#[tokio::test]
async fn a_mebibyte_is_read_and_a_byte_more_is_too_large() {
    let readers = Readers::default();
    let in_parts = |text: String| {
        let parts: Vec<_> = text.as_bytes().chunks(4096).map(<[u8]>::to_vec).collect();
        Body::from_stream(futures::stream::iter(
            parts.into_iter().map(Ok::<_, std::io::Error>),
        ))
    };
    for body in [Body::from, in_parts] as [fn(String) -> Body; 2] {
        let whole = read(&readers, &[JSON], body(input(INPUT_BYTES))).await;
        assert_eq!(whole, Ok(1024 * 1024));
        let more = read(&readers, &[JSON], body(input(INPUT_BYTES + 1))).await;
        assert_eq!(more.unwrap_err().code, ProblemCode::ContentTooLarge);
    }
}

// covers-part: OBS-INP-7 (another type and every content encoding are refused)
#[tokio::test]
async fn what_is_not_plain_json_is_refused_at_once_and_its_sender_can_still_finish() {
    for sent in [
        &[][..],
        &[("content-type", "text/plain")],
        &[("content-type", "application/json; charset=utf-16")],
        &[JSON, ("content-encoding", "gzip")],
        &[JSON, ("content-encoding", "identity")],
    ] {
        let (mut sender, body) = piped();
        let refused = read(&Readers::default(), sent, body).now_or_never();
        let code = refused.unwrap().unwrap_err().code;
        assert_eq!(code, ProblemCode::UnsupportedMediaType, "{sent:?}");
        for _ in 0..3 {
            sender.send(Ok(input(1000).into())).await.unwrap();
        }
    }
}

// covers-part: OBS-INP-6 (the fifth body at once is refused, and the four are read to their ends)
#[tokio::test]
async fn four_bodies_are_read_at_once_and_a_fifth_once_one_of_them_has_ended() {
    let readers = Readers::default();
    let mut slow = Vec::new();
    for _ in 0..4 {
        let (sender, body) = piped();
        let mut reading = Box::pin(read(&readers, &[JSON], body));
        assert!(futures::poll!(&mut reading).is_pending());
        slow.push((sender, reading));
    }
    let fifth = read(&readers, &[JSON], input(500).into())
        .await
        .unwrap_err();
    assert_eq!(fifth.code, ProblemCode::TooManyRequests);
    assert_eq!(fifth.members["limit"], Member::text("readers"));
    for (mut sender, reading) in slow {
        sender.try_send(Ok(input(600).into())).unwrap();
        drop(sender);
        assert_eq!(reading.await, Ok(600));
        assert_eq!(read(&readers, &[JSON], input(500).into()).await, Ok(500));
    }
}

// covers-part: OBS-FIN-6 (the check that every request passes, over the whole route table)
#[test]
fn an_input_alone_may_name_a_verification_read() {
    let id = VerificationId::from_bits(7);
    let named = (VERIFICATION_HEADER, id.as_str());
    for route in routes::all() {
        assert_eq!(headers::verification(route, &headers(&[])), Ok(None));
        let read = headers::verification(route, &headers(&[named]));
        let expected = match route.id {
            PostObservationInput::ID => Ok(Some(id)),
            _ => Err(ProblemCode::InvalidRequest),
        };
        assert_eq!(read.map_err(|problem| problem.code), expected);
    }
    for unknown in [&[(VERIFICATION_HEADER, "")][..], &[named, named]] {
        let read = headers::verification(PostObservationInput::ROUTE, &headers(unknown));
        assert_eq!(read.unwrap_err().code, ProblemCode::ValidationFailed);
    }
}
