//! Files to and from a bucket, in pieces. `request_most` is how long one may stand still.

use std::io;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bronzeward_apps::ports::LocalFile;
use bronzeward_custody::{Moment, Version};
use bytes::Bytes;
use http_body::{Frame, SizeHint};
use reqwest::{Body, Response};
use tokio::fs::{self, File};
use tokio::io::{AsyncRead, AsyncWriteExt, BufWriter, ReadBuf};
use tokio::sync::Notify;

use crate::answer::{Failure, SILENT};
use crate::request::{Answer, Bucket, Request};

const PIECE: usize = 1 << 20;

const UNREAD: Failure = Failure::Unfit("gets nothing: the file on this host cannot be read");

fn unwritten(error: io::Error) -> Failure {
    Failure::Unfit(match error.kind() {
        io::ErrorKind::StorageFull => "gave an object for which this host has no space",
        _ => "gave an object whose file cannot be written on this host",
    })
}

struct Upload {
    file: File,
    left: u64,
    piece: Vec<u8>,
    progress: Arc<Notify>,
}

impl http_body::Body for Upload {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<io::Result<Frame<Bytes>>>> {
        let this = self.get_mut();
        if this.left == 0 {
            return Poll::Ready(None);
        }
        if this.piece.is_empty() {
            this.piece = vec![0; this.left.min(PIECE as u64) as usize];
        }
        let mut buffer = ReadBuf::new(&mut this.piece);
        ready!(Pin::new(&mut this.file).poll_read(context, &mut buffer))?;
        let length = buffer.filled().len();
        if length == 0 {
            return Poll::Ready(Some(Err(io::ErrorKind::UnexpectedEof.into())));
        }
        this.left -= length as u64;
        this.progress.notify_one();
        let piece = Bytes::from(std::mem::take(&mut this.piece)).slice(..length);
        Poll::Ready(Some(Ok(Frame::data(piece))))
    }

    fn is_end_stream(&self) -> bool {
        self.left == 0
    }

    fn size_hint(&self) -> SizeHint {
        SizeHint::with_exact(self.left)
    }
}

impl Bucket {
    /// Without a file, an empty object.
    pub async fn upload(
        &self,
        key: &str,
        file: Option<&LocalFile>,
        at: Moment,
    ) -> Result<Version, Failure> {
        let progress = Arc::new(Notify::new());
        let (body, length) = match file {
            None => (Vec::new().into(), 0),
            Some(file) => {
                let file = File::open(&file.0).await.map_err(|_| UNREAD)?;
                let left = file.metadata().await.map_err(|_| UNREAD)?.len();
                let upload = Upload {
                    file,
                    left,
                    piece: Vec::new(),
                    progress: progress.clone(),
                };
                (Body::wrap(upload), left)
            }
        };
        let request = Request::put(key, body, length, at);
        let mut sending = pin!(async { Answer::of(self.send(request).await?).await });
        loop {
            tokio::select! {
                biased;
                answer = &mut sending => return answer?.version(),
                () = progress.notified() => {}
                () = tokio::time::sleep(self.request_most) => return Err(SILENT),
            }
        }
    }

    /// After a failure there is no part of the object in that file.
    pub async fn download(
        &self,
        key: &str,
        version: Option<&Version>,
        into: &LocalFile,
    ) -> Result<u64, Failure> {
        let request = Request::get(key).version(version);
        let response = self.in_time(self.send(request)).await?;
        // A download that was dropped may still write to the file that it had opened.
        let _none_yet = fs::remove_file(&into.0).await;
        let mut options = File::options();
        let file = options.write(true).create_new(true).mode(0o600);
        let file = file.open(&into.0).await.map_err(unwritten)?;
        let size = self.receive(response, file).await;
        if size.is_err() {
            let _gone_already = fs::remove_file(&into.0).await;
        }
        size
    }

    async fn receive(&self, mut response: Response, file: File) -> Result<u64, Failure> {
        let (mut file, mut size) = (BufWriter::with_capacity(PIECE, file), 0);
        while let Some(chunk) = self.in_time(async { Ok(response.chunk().await?) }).await? {
            file.write_all(&chunk).await.map_err(unwritten)?;
            size += chunk.len() as u64;
        }
        file.flush().await.map_err(unwritten)?;
        Ok(size)
    }
}
