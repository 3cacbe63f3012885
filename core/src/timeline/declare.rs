//! The form in which a kind of timeline entry is declared.

/// `Kind { field: Type, … } [marks] of operation;`
///
/// `Kind` is a word of `TimelineKind`; a word without a declaration does not compile. Each field is
/// stored and served under its own name in camel case, so a released field keeps its name. With
/// `as function` that function writes the members instead. `of` gives the operation among whose
/// events the entry is listed.
macro_rules! entries {
    ($(
        $(#[$about:meta])*
        $kind:ident { $($(#[$of:meta])* $field:ident: $type:ty $(as $write:path)?,)+ }
        $([$($mark:ident),+])? $(of $operation:expr)?;
    )+) => {
        /// What an entry says.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum Data {
            $($(#[$about])* $kind { $($(#[$of])* $field: $type,)+ },)+
        }

        impl Data {
            /// The entry's `type`.
            pub const fn kind(&self) -> TimelineKind {
                match self {
                    $(Self::$kind { .. } => TimelineKind::$kind,)+
                }
            }

            /// The operation whose events the entry belongs to: from its commitment on.
            #[allow(unused_variables, reason = "`of` may name any field")]
            pub fn operation(&self) -> Option<OperationId> {
                match self {
                    $(Self::$kind { $($field),+ } => entries!(@of $($operation)?),)+
                }
            }

            /// The entry's members beside its type.
            pub fn members(&self) -> Member {
                let mut all = members::Members::default();
                match self {
                    $(Self::$kind { $($field),+ } => {
                        $(entries!(@put all $field $($write)?);)+
                    })+
                }
                all.into()
            }
        }

        const fn marks(kind: TimelineKind) -> &'static [EntryMark] {
            match kind {
                $(TimelineKind::$kind => &[$($(EntryMark::$mark),+)?],)+
            }
        }
    };
    (@of) => { None };
    (@of $operation:expr) => { $operation };
    (@put $all:ident $field:ident) => { $all.put(stringify!($field), $field) };
    (@put $all:ident $field:ident $write:path) => { $write(&mut $all, $field) };
}

pub(super) use entries;
