//! Revisions of the modules, and their files.

use bronzeward_engine::ports::store::{
    AllModules, DefinitionsOf, FilesNamed, Find, Insert, List, ModulesRow, NewModules, Page, Paged,
    Read,
};
use bronzeward_observed::modules::ModuleSet;
use bronzeward_words::id::ModuleSetId;
use diesel::prelude::*;
use diesel::sql_types::{Array, Binary, Text};

use crate::convert::Out;
use crate::page::begin;
use crate::schema::{observed_file, observed_modules};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Encode, raws};
use crate::stored::{Stored, insert, stored};

stored!(ModulesRow in observed_modules {
    id,
    evaluator,
    outline,
    by: (principal_id, role),
    epoch,
    act: act_id,
    at,
} by ModuleSetId);

impl<M: Access> Read<DefinitionsOf, ModuleSet> for PgRows<M> {
    async fn read(&mut self, of: DefinitionsOf) -> Out<Option<ModuleSet>> {
        let row = observed_modules::table.find(of.0.raw());
        self.row(row.select(observed_modules::definitions)).await
    }
}

impl<M: Access> List<AllModules, ModuleSetId, ModulesRow> for PgRows<M> {
    async fn list(&mut self, _: &AllModules, page: &Page<ModuleSetId>) -> Out<Paged<ModulesRow>> {
        let all = observed_modules::table.select(ModulesRow::COLUMNS);
        let query = begin(all.into_boxed(), &page.by_time(), "observed_modules", "at");
        self.page(query, page).await
    }
}

impl<M: Access> Find<FilesNamed, (String, Vec<u8>)> for PgRows<M> {
    async fn find(&mut self, named: &FilesNamed) -> Out<Vec<(String, Vec<u8>)>> {
        use observed_file::{content, sha256, table};
        let files = table.filter(sha256.eq_any(raws(&named.0))).order(sha256);
        self.rows(files.select((sha256, content))).await
    }
}

const FILES: &str = "INSERT INTO observed_file (sha256, content) \
    SELECT * FROM unnest($1::text[], $2::bytea[]) ON CONFLICT DO NOTHING";

impl Insert<NewModules> for PgTx {
    async fn insert(&mut self, new: &NewModules) -> Out<()> {
        let files = diesel::sql_query(FILES)
            .bind::<Array<Text>, _>(raws(new.files.keys()))
            .bind::<Array<Binary>, _>(raws(new.files.values()));
        self.execute(files).await?;
        insert!(self, observed_modules { [ModulesRow]: new.row, definitions: new.definitions })
    }
}
