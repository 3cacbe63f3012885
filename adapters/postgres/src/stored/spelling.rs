//! How the values that several tables hold are spelled in their columns, both ways.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::fence::{Fence, Generation, Owner};
use bronzeward_core::head::AssignmentAt;
use bronzeward_core::machine::{Endpoint, IdentityKey, SmbiosUuid, TalosClusterId, TalosNodeId};
use bronzeward_core::node_observation::AccessVersion;
use bronzeward_core::principal::{Actor, Signed};
use bronzeward_core::problem::Member;
use bronzeward_core::release::RendererRecord;
use bronzeward_core::revision::{BaselineRevision, Etag, EtagToken, Revision, TimelineRevision};
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::store::Dependency;
use bronzeward_words::canonical::Digest;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{AssignmentId, EpochId, HeadId, Id, Kind, PrincipalId, RevisionId};
use bronzeward_words::name::MachineName;
use bronzeward_words::talos::Contract;
use bronzeward_words::{HeadKind, Layer, Platform, Role};
use serde_json::Value;

use crate::convert::{Out, fault, json, member};
use crate::stored::raw::{Decode, Encode};
use crate::time::Stamp;

/// `Type as Simpler, |value| simpler, |simpler| optional value`; none is a fault.
macro_rules! spelled {
    ($($type:ty as $via:ty, |$value:ident| $encode:expr, |$from:pat_param| $decode:expr;)+) => {$(
        impl $crate::stored::raw::Encode for $type {
            type Raw = <$via as $crate::stored::raw::Encode>::Raw;
            fn raw(&self) -> Self::Raw {
                let $value = self;
                <$via as $crate::stored::raw::Encode>::raw(&$encode)
            }
        }
        impl $crate::stored::raw::Decode<<$via as $crate::stored::raw::Encode>::Raw> for $type {
            fn decode(
                raw: <$via as $crate::stored::raw::Encode>::Raw,
            ) -> $crate::convert::Out<Self> {
                let $from: $via = $crate::stored::raw::Decode::decode(raw)?;
                let value: Option<Self> = $decode;
                value.ok_or_else($crate::convert::fault)
            }
        }
    )+};
}

pub(crate) use spelled;

/// Types that are one text, by their `as_str` and `parse`.
macro_rules! texts {
    ($($type:ty),+ $(,)?) => {
        $crate::stored::spelling::spelled! {$(
            $type as String, |it| it.as_str().to_owned(), |text| {
                <$type>::parse(&text).into_iter().next()
            };
        )+}
    };
}

pub(crate) use texts;

/// Types that are one column of JSON as text.
macro_rules! documents {
    ($($type:ty),+ $(,)?) => {
        $crate::stored::spelling::spelled! {$(
            $type as String, |it| serde_json::to_string(it).expect("its keys are texts"), |text| {
                serde_json::from_str(&text).ok()
            };
        )+}
    };
}

pub(crate) use documents;

/// A struct that is a column for each field, in this order.
macro_rules! parts {
    ($type:ident { $($name:ident: $of:ty),+ $(,)? }) => {
        $crate::stored::spelling::spelled! {
            $type as ($($of),+), |it| ($(Clone::clone(&it.$name)),+), |($($name),+)| {
                Some($type { $($name),+ })
            };
        }
    };
}

pub(crate) use parts;

impl<K: Kind> Encode for Id<K> {
    type Raw = String;
    fn raw(&self) -> String {
        self.to_string()
    }
}

impl<K: Kind> Decode<String> for Id<K> {
    fn decode(text: String) -> Out<Self> {
        Id::parse(&text).map_err(|_| fault())
    }
}

texts!(HeadId, RevisionId, Role, Owner, Platform, Layer, HeadKind);
texts!(SmbiosUuid, TalosNodeId, TalosClusterId, MachineName);

spelled! {
    DbTime as Stamp, |it| Stamp(*it), |stamp| Some(stamp.0);
    u8 as i32, |it| i32::from(*it), |number| number.try_into().ok();
    // A number that its column cannot hold is written as -1, which the column's check refuses.
    u16 as i16, |it| (*it).try_into().unwrap_or(-1), |number| number.try_into().ok();
    u64 as i64, |it| (*it).try_into().unwrap_or(-1), |number| number.try_into().ok();
    Span as i32, |it| it.as_seconds().try_into().unwrap_or(-1), |seconds| {
        Some(Self::seconds(seconds.into()))
    };
    Revision as i64, |it| it.0, |number| Some(Self(number));
    TimelineRevision as i64, |it| it.0, |number| Some(Self(number));
    BaselineRevision as i64, |it| it.0, |number| Some(Self(number));
    Generation as i64, |it| it.0, |number| Some(Self(number));
    [u8; 32] as Vec<u8>, |it| it.to_vec(), |bytes| bytes.try_into().ok();
    Digest as [u8; 32], |it| it.0, |bytes| Some(Self(bytes));
    ConfigDigest as [u8; 32], |it| *it.as_bytes(), |bytes| Some(Self::from_bytes(bytes));
    EtagToken as String, |it| it.to_string(), |text| Self::parse(&text);
    Endpoint as String, |it| it.to_string(), |text| Self::parse(&text).ok();
    Contract as String, |it| it.to_string(), |text| Self::parse(&text);
    Member as Value, |it| json(it), |value| Some(member(value)?);
    BTreeMap<String, String> as Value, |it| Value::from_iter(it.clone()), |value| {
        serde_json::from_value(value).ok()
    };
    IdentityKey as (Option<SmbiosUuid>, Option<TalosNodeId>), |it| match it.clone() {
        Self::SmbiosUuid(uuid) => (Some(uuid), None),
        Self::TalosNodeId(node) => (None, Some(node)),
    }, |keys| match keys {
        (Some(uuid), None) => Some(Self::SmbiosUuid(uuid)),
        (None, Some(node)) => Some(Self::TalosNodeId(node)),
        _ => None,
    };
}

parts!(Signed {
    principal: PrincipalId,
    role: Role
});

parts!(Etag {
    revision: Revision,
    token: EtagToken
});

parts!(Fence {
    owner: Owner,
    generation: Generation,
    epoch: EpochId
});

parts!(AssignmentAt {
    head: AssignmentId,
    revision: Revision
});

parts!(AccessVersion {
    path: String,
    version: i64,
    created: String
});

parts!(Dependency {
    object: String,
    version: i64,
    created: String
});

parts!(RendererRecord {
    contract: Contract,
    machinery_version: String,
    machinery_checksum: String,
    kubernetes_version: String
});

impl Encode for Actor {
    type Raw = (String, String);
    fn raw(&self) -> Self::Raw {
        Signed::from(*self).raw()
    }
}

/// A set of words is an array of texts.
impl<T: Encode<Raw = String>> Encode for BTreeSet<T> {
    type Raw = Vec<Option<String>>;
    fn raw(&self) -> Self::Raw {
        self.iter().map(|word| Some(word.raw())).collect()
    }
}

impl<T: Decode<String> + Ord> Decode<Vec<Option<String>>> for BTreeSet<T> {
    fn decode(words: Vec<Option<String>>) -> Out<Self> {
        words.into_iter().flatten().map(T::decode).collect()
    }
}
