//! What a request brings beside its path: the query of a read, the headers and body of a write.

use bronzeward_api::bodies::observed::VERIFICATION_HEADER;
use bronzeward_api::routes::{Endpoint, Manners};
use bronzeward_words::id::VerificationId;
use reqwest::RequestBuilder;
use reqwest::header::IF_MATCH;

use crate::call::header;
use crate::{ClientError, Write};

/// What a request to the route `E` may bring. A read with a write's key, or a write without one,
/// does not compile.
pub trait Brings<E: Endpoint> {
    #[doc(hidden)]
    fn onto(self, request: RequestBuilder) -> Result<RequestBuilder, ClientError>;
}

/// A read of all that its route gives.
impl<E: Endpoint> Brings<E> for () {
    fn onto(self, request: RequestBuilder) -> Result<RequestBuilder, ClientError> {
        const { assert!(!E::ROUTE.mutates(), "a write has a key") };
        Ok(request)
    }
}

impl<E: Endpoint> Brings<E> for &Paging {
    fn onto(self, request: RequestBuilder) -> Result<RequestBuilder, ClientError> {
        const { assert!(!E::ROUTE.mutates(), "a write has a key") };
        let pairs = self.pairs(E::ROUTE.manners);
        Ok(match pairs.is_empty() {
            true => request,
            false => request.query(&pairs),
        })
    }
}

/// A write whose body says nothing, or that has none.
impl<E: Endpoint<Request: Default>> Brings<E> for &Write {
    fn onto(self, request: RequestBuilder) -> Result<RequestBuilder, ClientError> {
        const { assert!(E::ROUTE.mutates(), "a read has no key") };
        let request = self.headers(request)?;
        Ok(match E::ROUTE.request {
            Some(_) => request.json(&E::Request::default()),
            None => request,
        })
    }
}

impl<E: Endpoint> Brings<E> for (&Write, &E::Request) {
    fn onto(self, request: RequestBuilder) -> Result<RequestBuilder, ClientError> {
        const { assert!(E::ROUTE.request.is_some(), "the route takes no body") };
        let (write, body) = self;
        Ok(write.headers(request)?.json(body))
    }
}

/// The body of a request that needs no key: an input, a command about a decision, a pause, GraphQL.
pub struct Unkeyed<'b, T> {
    body: &'b T,
    expected_epoch: Option<String>,
    verification: Option<VerificationId>,
}

impl<'b, T> Unkeyed<'b, T> {
    pub fn new(body: &'b T) -> Self {
        Self {
            body,
            expected_epoch: None,
            verification: None,
        }
    }

    /// The epoch the caller decided in.
    #[must_use]
    pub fn expecting(mut self, epoch: impl Into<String>) -> Self {
        self.expected_epoch = Some(epoch.into());
        self
    }

    /// Marks an input as this reading's.
    #[must_use]
    pub fn verifying(mut self, read: VerificationId) -> Self {
        self.verification = Some(read);
        self
    }
}

impl<E: Endpoint> Brings<E> for Unkeyed<'_, E::Request> {
    fn onto(self, mut request: RequestBuilder) -> Result<RequestBuilder, ClientError> {
        const { assert!(E::ROUTE.request.is_some(), "the route takes no body") };
        const { assert!(!E::ROUTE.has_key(), "this write has a key") };
        if let Some(epoch) = &self.expected_epoch {
            request = request.header("Bronzeward-Expected-Epoch", header(epoch)?);
        }
        if let Some(read) = self.verification {
            request = request.header(VERIFICATION_HEADER, read.to_string());
        }
        Ok(request.json(self.body))
    }
}

impl Write {
    pub(crate) fn headers(&self, request: RequestBuilder) -> Result<RequestBuilder, ClientError> {
        let mut request = request.header("Idempotency-Key", self.key.as_str());
        if let Some(etag) = &self.if_match {
            request = request.header(IF_MATCH, header(etag)?);
        }
        if let Some(epoch) = &self.expected_epoch {
            request = request.header("Bronzeward-Expected-Epoch", header(epoch)?);
        }
        Ok(request)
    }
}

/// Where a page begins, how long it is and what it holds; the server's defaults where unset. A
/// cursor belongs to the order and the filters of its page.
#[derive(Clone, Debug, Default)]
pub struct Paging {
    cursor: Option<String>,
    limit: Option<String>,
    order: Option<Direction>,
    filters: Vec<(&'static str, String)>,
}

impl Paging {
    /// The first page, of the server's length.
    pub fn start() -> Self {
        Self::default()
    }

    /// The page a `next` or `tail` names.
    pub fn from(cursor: impl Into<String>) -> Self {
        Self {
            cursor: Some(cursor.into()),
            ..Self::default()
        }
    }

    /// At most this many items, 1 to 500; of a view, 1 to 100.
    #[must_use]
    pub fn limit(mut self, limit: u16) -> Self {
        self.limit = Some(limit.to_string());
        self
    }

    /// In the order of time.
    #[must_use]
    pub fn order(mut self, order: Direction) -> Self {
        self.order = Some(order);
        self
    }

    /// Only what matches a filter that the list has, as `cluster`.
    #[must_use]
    pub fn only(mut self, filter: &'static str, value: impl Into<String>) -> Self {
        self.filters.push((filter, value.into()));
        self
    }

    fn pairs(&self, manners: Manners) -> Vec<(&str, &str)> {
        let [length, place] = manners.paging();
        let filters = self.filters.iter();
        let filters = filters.map(|(name, value)| (*name, Some(value.as_str())));
        let paging = [
            ("order", self.order.map(Direction::as_str)),
            (place, self.cursor.as_deref()),
            (length, self.limit.as_deref()),
        ];
        let all = filters.chain(paging);
        all.filter_map(|(name, value)| value.map(|value| (name, value)))
            .collect()
    }
}

/// The order of a page by time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Oldest,
    Newest,
}

impl Direction {
    fn as_str(self) -> &'static str {
        match self {
            Direction::Oldest => "oldest",
            Direction::Newest => "newest",
        }
    }
}
