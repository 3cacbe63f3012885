//! Questions. They are asked on a terminal only.

use std::io::{IsTerminal, stderr, stdin};

use inquire::ui::RenderConfig;
use inquire::{Confirm, Select, Text};

use super::Session;
use crate::failure::{Done, Failure};
use crate::out::harmless;
use crate::value::quoted;

impl Session {
    pub fn attended(&self) -> bool {
        stdin().is_terminal() && stderr().is_terminal()
    }

    /// Goes on after a yes or with `--yes`.
    pub fn confirm(&self, question: impl AsRef<str>) -> Done {
        let question = question.as_ref();
        if self.options.yes {
            return Ok(());
        }
        if !self.attended() {
            return Err(unattended(question, "--yes"));
        }
        match self.agrees(question, false)? {
            true => Ok(()),
            false => Err(Failure::new("You answered no.").what("stopped")),
        }
    }

    /// Goes on once `name` is typed, or `given` by `--confirm`. `--yes` is not enough.
    pub fn confirm_name(&self, consequence: &str, name: &str, given: Option<&str>) -> Done {
        let typed = match given {
            Some(given) => given.to_owned(),
            None if self.attended() => {
                self.out.note(consequence);
                self.typed(&format!("Type {name} to go on:"))?
            }
            None => {
                return Err(unattended(
                    consequence,
                    &format!("--confirm {}", quoted(name)),
                ));
            }
        };
        match typed.trim() == name {
            true => Ok(()),
            false => Err(Failure::new(format!("The confirmation is not {name}.")).what("stopped")),
        }
    }

    pub fn agrees(&self, question: &str, default: bool) -> Done<bool> {
        Confirm::new(&harmless(question))
            .with_default(default)
            .with_render_config(self.look())
            .prompt()
            .map_err(broken_off)
    }

    pub fn typed(&self, question: &str) -> Done<String> {
        Text::new(&harmless(question))
            .with_render_config(self.look())
            .prompt()
            .map_err(broken_off)
    }

    pub fn chosen<'a>(&self, question: &str, among: &[&'a str]) -> Done<&'a str> {
        Select::new(&harmless(question), among.to_vec())
            .with_render_config(self.look())
            .prompt()
            .map_err(broken_off)
    }

    fn look(&self) -> RenderConfig<'static> {
        match self.out.coloured(true) {
            true => RenderConfig::default_colored(),
            false => RenderConfig::empty(),
        }
    }
}

fn unattended(question: &str, flag: &str) -> Failure {
    Failure::new(format!("There is no terminal to ask on: {question}"))
        .what("stopped")
        .next(format!("Run it again with {flag}"))
}

fn broken_off(_: inquire::InquireError) -> Failure {
    Failure::new("The question was not answered.").what("stopped")
}
