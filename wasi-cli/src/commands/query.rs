//! The commands that read no files: `random-uuid`, `explain`, and the questions about features.

use krabka_format_command::console::Console;
use krabka_format_command::exit::finish_with_error;
use krabka_format_command::system::System;
use krabka_format_formatter::ExitCode;

use super::explain::{self, Subject};
use super::features::{self, FeatureQuery};
use super::random_uuid;
use crate::render;

/// A command that reads no files.
#[derive(Debug, Clone)]
pub(crate) enum Query {
    RandomUuid(u16),
    Features(FeatureQuery),
    Explain(Subject),
}

/// A command that reads no files, with its output format.
#[derive(Debug, Clone)]
pub struct QueryInvocation {
    pub(crate) query: Query,
    pub(crate) json: bool,
}

impl QueryInvocation {
    pub(crate) fn run(&self, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
        match &self.query {
            _ if self.json => self.print_json(system, console),
            Query::RandomUuid(count) => random_uuid::run(*count, system, console),
            Query::Features(options) => features::run(options, console),
            Query::Explain(Subject::Code(code)) => explain::run(*code, console),
            Query::Explain(Subject::Rule(rule)) => explain::run_rule(rule, console),
        }
    }

    fn print_json(&self, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
        let printed = match &self.query {
            Query::RandomUuid(count) => random_uuid::run_json(*count, system, console),
            Query::Features(options) => features::print(options, true, console),
            Query::Explain(subject) => Ok(explain::run_json(subject, console)),
        };
        printed.unwrap_or_else(|refusal| {
            console.print(&render::refused_json(refusal.code(), refusal.text().into()));
            finish_with_error(refusal.code(), &refusal.text(), console)
        })
    }
}
