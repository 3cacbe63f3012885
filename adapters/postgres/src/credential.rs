//! Whose a credential is: the one statement that every request begins with.

use bronzeward_core::principal::Principal;
use bronzeward_core::principal::token::Token;
use bronzeward_core::recovery::Installation;
use bronzeward_engine::ports::store::Moment;
use bronzeward_words::id::TokenId;
use diesel::prelude::*;
use futures::future::BoxFuture;

use crate::convert::Out;
use crate::schema::{automation_token, installation_state, principal};
use crate::session::Pool;
use crate::stored::raw::{Decode, Encode};
use crate::stored::{Loaded, Stored};
use crate::time::{Stamp, clock_timestamp};

impl Decode<(Loaded<Installation>, Stamp)> for Moment {
    fn decode((installation, now): (Loaded<Installation>, Stamp)) -> Out<Self> {
        let (installation, now) = (Installation::decode(installation)?, now.0);
        Ok(Self { installation, now })
    }
}

type Rows<'a, T> = BoxFuture<'a, Out<Vec<T>>>;

impl Pool {
    pub(crate) fn person(
        &self,
        issuer: &str,
        subject: &str,
    ) -> Rows<'_, (Option<Principal>, Moment)> {
        let (issuer, subject) = (issuer.to_owned(), subject.to_owned());
        let named = principal::iss.eq(issuer).and(principal::sub.eq(subject));
        let moment = (Installation::COLUMNS, clock_timestamp());
        let query = installation_state::table
            .left_join(principal::table.on(named))
            .select((Principal::COLUMNS.nullable(), moment));
        self.rows(query)
    }

    pub(crate) fn bearer(&self, token: TokenId) -> Rows<'_, (Token, Principal, Moment)> {
        let moment = (Installation::COLUMNS, clock_timestamp());
        let query = automation_token::table
            .inner_join(principal::table)
            .inner_join(installation_state::table.on(automation_token::id.eq(token.raw())))
            .select((Token::COLUMNS, Principal::COLUMNS, moment));
        self.rows(query)
    }
}
