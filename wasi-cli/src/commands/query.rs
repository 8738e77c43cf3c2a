//! `--json` for the commands that read no files.
//!
//! Their variants of `Invocation` are released API, so a `json` field cannot be added to them.

use krabka_format_command::console::Console;
use krabka_format_command::exit::finish_with_error;
use krabka_format_command::form::Form;
use krabka_format_formatter::ExitCode;

use super::explain::{self, Subject};
use super::features::{self, FeatureQuestion};
use super::random_uuid;
use crate::render;

/// A command that reads no files.
#[derive(Debug, Clone)]
pub(crate) enum Query {
    RandomUuid(u16),
    Features(FeatureQuestion),
    Explain(Subject),
}

/// A command that reads no files, and prints JSON.
#[derive(Debug, Clone)]
pub struct JsonQuery(pub(crate) Query);

impl JsonQuery {
    pub(crate) fn run(&self, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
        let printed = match &self.0 {
            Query::RandomUuid(count) => {
                random_uuid::json(*count, form).map(|ids| ids.print(console))
            }
            Query::Features(question) => features::print(question, true, console),
            Query::Explain(subject) => Ok(explain::json(subject).print(console)),
        };
        printed.unwrap_or_else(|refusal| {
            console.print(&render::refused_json(refusal.code, refusal.text.clone()));
            finish_with_error(refusal.code, &refusal.text, console)
        })
    }
}
