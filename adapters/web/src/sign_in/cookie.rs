//! Cookies that only the server can read or make.

use axum::http::header::{COOKIE, SET_COOKIE};
use axum::http::{HeaderMap, HeaderValue};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Browsers drop a cookie of more than 4,096 bytes, so a longer value takes a second one.
const PART_BYTES: usize = 3800;

pub struct Sealed<'a> {
    pub key: &'a [u8; 32],
    pub name: String,
    /// Without it the cookie ends when the browser closes.
    pub seconds: Option<u32>,
}

impl Sealed<'_> {
    /// The headers that set it; none for a value that two cookies cannot hold.
    pub fn set(&self, value: &impl Serialize) -> Option<HeaderMap> {
        let mut nonce = [0; NONCE_LEN];
        getrandom::fill(&mut nonce).ok()?;
        let mut bytes = serde_json::to_vec(value).ok()?;
        let (once, name) = (Nonce::assume_unique_for_key(nonce), Aad::from(&self.name));
        self.cipher()?
            .seal_in_place_append_tag(once, name, &mut bytes)
            .ok()?;
        let text = URL_SAFE_NO_PAD.encode([&nonce[..], &bytes].concat());
        let (first, second) = text.split_at(text.len().min(PART_BYTES));
        (second.len() <= PART_BYTES).then(|| self.headers([first, second]))
    }

    pub fn remove(&self) -> HeaderMap {
        self.headers(["", ""])
    }

    pub fn open<T: DeserializeOwned>(&self, request: &HeaderMap) -> Option<T> {
        let part = |name: String| {
            let lines = request.get_all(COOKIE).iter();
            // Another application of the same host may have set any bytes.
            let mut pairs = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
            let name = format!("{name}=");
            let value = pairs.find_map(|pair| pair.trim_ascii().strip_prefix(name.as_bytes()));
            value.unwrap_or_default()
        };
        let mut bytes = URL_SAFE_NO_PAD
            .decode(self.names().map(part).concat())
            .ok()?;
        let (nonce, sealed) = bytes.split_first_chunk_mut()?;
        let (once, name) = (Nonce::assume_unique_for_key(*nonce), Aad::from(&self.name));
        serde_json::from_slice(self.cipher()?.open_in_place(once, name, sealed).ok()?).ok()
    }

    fn cipher(&self) -> Option<LessSafeKey> {
        UnboundKey::new(&AES_256_GCM, self.key)
            .ok()
            .map(LessSafeKey::new)
    }

    fn names(&self) -> [String; 2] {
        [self.name.clone(), format!("{}.2", self.name)]
    }

    fn headers(&self, parts: [&str; 2]) -> HeaderMap {
        let header = |(name, part): (String, &str)| {
            let seconds = part.is_empty().then_some(0).or(self.seconds);
            let age = seconds.map_or(String::new(), |seconds| format!("; Max-Age={seconds}"));
            let line = format!("{name}={part}; Path=/; HttpOnly; Secure; SameSite=Lax{age}");
            let mut value = HeaderValue::try_from(line).ok()?;
            value.set_sensitive(true);
            Some((SET_COOKIE, value))
        };
        self.names()
            .into_iter()
            .zip(parts)
            .filter_map(header)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cookie(name: &str, key: &'static [u8; 32]) -> Sealed<'static> {
        Sealed {
            key,
            name: name.to_owned(),
            seconds: None,
        }
    }

    /// What a browser sends back, with the cookie `a` under this name.
    fn sent(set: &HeaderMap, name: &str) -> HeaderMap {
        let pair = |line: &HeaderValue| {
            assert!(line.len() < 4096);
            let pair = line.to_str().unwrap().split(';').next().unwrap();
            (COOKIE, pair.replacen('a', name, 1).parse().unwrap())
        };
        set.values().map(pair).collect()
    }

    #[test]
    fn a_long_value_takes_two_cookies_and_a_longer_one_is_refused() {
        let (cookie, long) = (cookie("a", &[1; 32]), "x".repeat(5000));
        assert_eq!(
            cookie.open(&sent(&cookie.set(&long).unwrap(), "a")),
            Some(long)
        );
        assert!(cookie.set(&"x".repeat(6000)).is_none());
    }

    #[test]
    fn a_value_opens_under_no_other_key_or_name() {
        let set = cookie("a", &[1; 32]).set(&7).unwrap();
        assert_eq!(cookie("a", &[1; 32]).open(&sent(&set, "a")), Some(7));
        assert_eq!(cookie("a", &[2; 32]).open::<u8>(&sent(&set, "a")), None);
        assert_eq!(cookie("b", &[1; 32]).open::<u8>(&sent(&set, "b")), None);
    }
}
