//! The acts of an app's own life: made, changed, rescued, cleared, deleted.

use bronzeward_core::problem::Problem;
use bronzeward_words::apps::{AppSettings, CustodyKind, InstructionKind};
use bronzeward_words::id::{AppId, HostId};
use bronzeward_words::rules::Rules;

use super::Recorded;
use super::listening::Listening;
use super::recording::{Done, Recording};
use super::refusal::{self, label, misfit};
use super::view::AppView;
use crate::ports::store::{AppFilter, AppRow, AppWrites, InstructionRow, SettingsRow, Whole};

impl<R: Rules, T: AppWrites> Recording<'_, R, T> {
    /// Its host may be silent: the app waits for the agent.
    pub async fn create(
        &mut self,
        name: &str,
        host: HostId,
        settings: &AppSettings,
    ) -> Done<Recorded> {
        label("/name", name)?;
        refusal::settings("/settings", settings, &self.deployment.recipient)?;
        self.host(host).await?;
        let named = AppFilter {
            name: Some(name.to_owned()),
            ..AppFilter::default()
        };
        let others: Vec<AppRow> = self.rows.find(&named).await?;
        if let Some(other) = others.first() {
            let problem = Problem::conflict("Another app has this name.");
            return Err(problem.naming("app", other.id).into());
        }
        let wanted = Listening {
            app: self.minted.app,
            hosts: [host].into(),
            ports: [settings.listen].into(),
        };
        self.port_free(wanted).await?;
        let row = AppRow {
            id: self.minted.app,
            name: name.to_owned(),
            kind: CustodyKind::Creating,
            host: Some(host),
            host_since: None,
            settings: self.minted.settings,
            found: false,
            by: Some(self.decided.by),
            at: self.decided.at,
            custody: None,
        };
        self.rows.set(Whole, row.clone()).await?;
        let settings = self.keep_settings(row.id, settings).await?;
        let instruction = InstructionRow {
            host: Some(host),
            settings: Some(settings.id),
            ..self.instruction(InstructionKind::Create, Some(row.id))
        };
        self.rows.set(Whole, instruction).await?;
        Ok(Recorded::App(Box::new(AppView::of(self.rows, row).await?)))
    }

    pub async fn change_settings(&mut self, app: AppId, next: &AppSettings) -> Done<Recorded> {
        let row = self.app(app).await?;
        refusal::settings("", next, &self.deployment.recipient)?;
        let last: Option<SettingsRow> = self.rows.read(row.settings).await?;
        if last.is_some_and(|last| last.settings.database != next.database) {
            return Err(misfit("/database", "must stay what it is").into());
        }
        let id = self.minted.settings;
        self.rehearse(&row, |custody, with| custody.change_settings(with, id))?;
        let has = self.listening(&row).await?;
        // Of two that a rescue or a restore has brought together, either can still be changed.
        if !has.ports.contains(&next.listen) {
            let ports = [next.listen].into();
            self.port_free(Listening { ports, ..has }).await?;
        }
        let settings = self.keep_settings(app, next).await?;
        let instruction = InstructionRow {
            settings: Some(id),
            ..self.instruction(InstructionKind::Settings, Some(app))
        };
        self.rows.set(Whole, instruction).await?;
        Ok(Recorded::Settings(Box::new(settings)))
    }

    async fn keep_settings(&mut self, app: AppId, settings: &AppSettings) -> Done<SettingsRow> {
        let row = SettingsRow {
            id: self.minted.settings,
            app,
            settings: settings.clone(),
            by: Some(self.decided.by),
            at: self.decided.at,
        };
        self.rows.insert(&row).await?;
        Ok(row)
    }

    pub async fn rescue(&mut self, app: AppId, host: HostId) -> Done<InstructionRow> {
        let (row, target) = (self.app(app).await?, self.host(host).await?);
        let stay = self.stay_on(&target)?;
        self.rehearse(&row, |custody, with| custody.rescue(with, &stay))?;
        let wanted = self.listening_on(&row, host).await?;
        self.port_free(wanted).await?;
        Ok(InstructionRow {
            host: Some(host),
            ..self.instruction(InstructionKind::Rescue, Some(app))
        })
    }

    pub async fn clear(&mut self, app: AppId) -> Done<InstructionRow> {
        let row = self.app(app).await?;
        self.rehearse(&row, |custody, with| custody.clear(with))?;
        Ok(self.instruction(InstructionKind::Clear, Some(app)))
    }

    pub async fn delete(&mut self, app: AppId, name: &str) -> Done<InstructionRow> {
        let row = self.app(app).await?;
        if row.name != name {
            return Err(misfit("/name", "must be the app's name").into());
        }
        self.rehearse(&row, |custody, with| custody.delete(with))?;
        Ok(self.instruction(InstructionKind::Delete, Some(app)))
    }
}
