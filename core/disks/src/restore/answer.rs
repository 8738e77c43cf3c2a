//! The result of a restore command. Text and JSON output are both rendered from this value, so they
//! report the same facts. `docs/schema/restore.schema.json` describes the JSON.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::format::Failure;
use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::{Code, ExitCode, Note};
use serde::Serialize;

use super::Step;
use super::error::KitError;
use super::forecast::Forecast;
use super::schema::PartitionsByTopic;
use crate::remedy::command_with;

/// What a command has found and done.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Answer {
    schema: u32,
    step: &'static str,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    pub(super) node_id: Option<i32>,
    pub(super) plan_id: Option<String>,
    pub(super) forecast: Option<Forecast>,
    /// The nodes that have no receipt for the current plan.
    pub(super) awaited_nodes: Vec<i32>,
    /// The nodes without which `verify` allows the cluster to start.
    pub(super) absent_nodes: Vec<i32>,
    /// The partitions that have no leader until the absent nodes start.
    pub(super) unavailable_partitions: PartitionsByTopic,
    /// The paragraphs of the human-readable result.
    pub summary: Vec<String>,
    /// Losses and warnings.
    pub notes: Vec<Note>,
    /// The notes for a terminal, if they may be too many for one screen.
    #[serde(skip)]
    pub(super) abridged_notes: Option<Vec<Note>>,
    /// What to do now.
    pub next: Vec<NextStep>,
    /// Why the command was refused, or has failed.
    pub error: Option<Failure>,
}

/// A next step.
#[derive(Debug, Serialize)]
pub struct NextStep {
    /// What to do.
    pub text: String,
    /// The command to run, with upper-case placeholders for the operator to fill in.
    pub command: Option<String>,
}

impl Answer {
    pub(super) const fn new(step: &Step) -> Self {
        Self {
            schema: SCHEMA,
            step: match step {
                Step::Collect { .. } => "collect",
                Step::Plan(_) => "plan",
                Step::Apply { .. } => "apply",
                Step::Verify { .. } => "verify",
            },
            exit_code: ExitCode::Success,
            node_id: None,
            plan_id: None,
            forecast: None,
            awaited_nodes: Vec::new(),
            absent_nodes: Vec::new(),
            unavailable_partitions: PartitionsByTopic::new(),
            summary: Vec::new(),
            notes: Vec::new(),
            abridged_notes: None,
            next: Vec::new(),
            error: None,
        }
    }

    /// Returns the notes to print as text.
    pub fn shown_notes(&self) -> &[Note] {
        self.abridged_notes.as_ref().unwrap_or(&self.notes)
    }

    /// Returns the answer as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }

    pub(super) fn add_summary(&mut self, text: impl Into<String>) {
        self.summary.push(text.into());
    }

    pub(super) fn add_note(&mut self, code: Code, text: impl Into<String>) {
        self.notes.push(Note::new(code, text));
    }

    pub(super) fn add_next_step(&mut self, text: impl Into<String>, command: Option<String>) {
        self.next.push(NextStep {
            text: text.into(),
            command,
        });
    }

    pub(super) fn fail(&mut self, error: &KitError) {
        self.exit_code = error.code().exit_code();
        self.error = Some(Failure::new(error.code(), error.to_string(), error.path()));
    }
}

/// Formats the command line of a restore step.
pub(super) fn restore_command(step: &str, kit: &str) -> Option<String> {
    let placeholders = if step == "apply" {
        "--node-id N DIR..."
    } else {
        ""
    };
    command_with(&format!("krabka-format restore {step}"), kit, placeholders)
}
