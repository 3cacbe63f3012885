//! Row locks: the engine's modes as PostgreSQL's clauses.
//!
//! PostgreSQL takes one mode per statement, so a set of rows with modes of their own
//! becomes one statement per run of equal modes. All go in the order of the identifiers, so
//! that two acts never deadlock on them.

/// Loads a query under the clause of a mode; `None` reads unlocked, which only a dropped
/// rule asks for. The query says its own order, and its key must not change under it: the
/// server locks rows in the order in which it returns them.
#[macro_export]
macro_rules! load_locked {
    ($transaction:ident, $query:expr, $mode:expr) => {
        $crate::load_locked!($transaction.load, $query, $mode)
    };
    ($transaction:ident.ask, $query:expr, $mode:expr) => {
        $crate::load_locked!(@each $transaction.ask, $query, $mode,)
    };
    ($transaction:ident.$load:ident, $query:expr, $mode:expr) => {
        $crate::load_locked!(@each $transaction.$load, $query, $mode, .await)
    };
    (@each $transaction:ident.$load:ident, $query:expr, $mode:expr, $($wait:tt)*) => {{
        use ::bronzeward_engine::ports::store::LockMode;
        use ::diesel::QueryDsl as _;
        match $mode {
            Some(LockMode::KeyShare) => $transaction.$load($query.for_key_share())$($wait)*,
            Some(LockMode::Share) => $transaction.$load($query.for_share())$($wait)*,
            Some(LockMode::NoKeyUpdate) => $transaction.$load($query.for_no_key_update())$($wait)*,
            Some(LockMode::Update) => $transaction.$load($query.for_update())$($wait)*,
            None => $transaction.$load($query)$($wait)*,
        }
    }};
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use bronzeward_engine::ports::store::{LockMode, runs};
    use quickcheck::quickcheck;

    fn mode(number: u8) -> Option<LockMode> {
        match number % 4 {
            0 => Some(LockMode::KeyShare),
            1 => Some(LockMode::Share),
            2 => Some(LockMode::Update),
            _ => None,
        }
    }

    quickcheck! {
        fn runs_keep_every_row_in_order_and_differ_from_their_neighbours(
            rows: BTreeMap<u16, u8>
        ) -> bool {
            let rows = rows.into_iter().map(|(key, number)| (key, mode(number))).collect();
            let cut = runs(&rows);
            let flat: Vec<_> = cut
                .iter()
                .flat_map(|(mode, keys)| keys.iter().map(|key| (*key, *mode)))
                .collect();
            flat == rows.into_iter().collect::<Vec<_>>()
                && cut.windows(2).all(|pair| pair[0].0 != pair[1].0)
        }
    }
}
