//! Views of observed state, and its writes, which have no key.

use bronzeward_client::api::bodies::observed::{Context, Receipt, ViewPage};
use bronzeward_client::api::routes::{Endpoint, Manners, PostObservationInput};
use bronzeward_client::{Answer, Client};
use bronzeward_words::id::VerificationId;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::request::Asking;
use super::{Got, Session};
use crate::failure::Done;
use crate::home::digest;

/// How often a view is begun, since every recorded input ends its pages.
const BEGINNINGS: usize = 5;

/// Items that were all worked out from one context.
pub struct View<T> {
    pub context: Context,
    pub items: Vec<Got<T>>,
}

impl Session {
    /// The pages of a view, until they are `enough`. A filter with an empty value is left out.
    pub fn view<T: DeserializeOwned>(
        &self,
        route: impl Endpoint<Answer = ViewPage<T>>,
        filters: &[(&str, &str)],
        enough: impl Fn(&[Got<T>]) -> bool,
    ) -> Done<View<T>> {
        let length = Manners::Observed.page_lengths().1.to_string();
        let (mut items, mut after, mut begun) = (Vec::new(), String::new(), 1);
        loop {
            let paging = [("first", length.as_str()), ("after", after.as_str())];
            let pairs = filters.iter().chain(&paging);
            let query = form_urlencoded::Serializer::new(String::new())
                .extend_pairs(pairs.filter(|(_, value)| !value.is_empty()))
                .finish();
            let answer = match self.get(&format!("{}?{query}", route.path())) {
                Err(failure) if failure.is("cursor-invalid") && begun < BEGINNINGS => {
                    (items, after, begun) = (Vec::new(), String::new(), begun + 1);
                    continue;
                }
                answer => answer?,
            };
            let page = Got::<ViewPage<Value>>::of(answer.body, None)?.body;
            for raw in page.items {
                items.push(Got::of(raw, None)?);
            }
            match page.page.next.filter(|_| !enough(&items)) {
                Some(next) => after = next,
                None => {
                    let context = page.context;
                    return Ok(View { context, items });
                }
            }
        }
    }

    /// A write that is never repeated, and that no printed command repeats.
    pub fn command<E: Endpoint>(&self, route: E, body: &E::Request) -> Done<Got<E::Answer>> {
        const { assert!(!E::ROUTE.has_key(), "this write has a key") };
        Got::of(self.once(&route.path(), &json!(body))?.body, None)
    }

    pub fn once(&self, path: &str, body: &Value) -> Done<Answer<Value>> {
        self.unrepeatable.set(true);
        self.unkeyed(Asking::Once, path, &body.to_string(), None)
    }

    /// The `submission_id` of what this run reports for a producer and a time.
    pub fn submission(&self, producer: &str, read_at: i64) -> String {
        let half = |number| digest(&json!([self.key, producer, read_at, number]).to_string());
        let hex = half(1) + &half(2);
        let [a, b, c, d, e] = [0..8, 8..12, 13..16, 17..20, 20..32].map(|part| &hex[part]);
        format!("{a}-{b}-4{c}-8{d}-{e}")
    }

    /// It is repeated like a write: its `submission_id` does the work of a key.
    pub fn post_input(&self, input: &str, reading: Option<VerificationId>) -> Done<Got<Receipt>> {
        let answer = self.unkeyed(Asking::Write, &PostObservationInput.path(), input, reading)?;
        Got::of(answer.body, None)
    }

    fn unkeyed(
        &self,
        asking: Asking,
        path: &str,
        json: &str,
        reading: Option<VerificationId>,
    ) -> Done<Answer<Value>> {
        let epoch = self.epoch.borrow().clone();
        self.repeated(asking, path, &|client: &Client| {
            let request = client.post_text(path, json, epoch.as_deref(), reading);
            self.runtime.block_on(request)
        })
    }
}
