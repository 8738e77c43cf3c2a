//! The renderers, which convert values to lines.
//!
//! Only renderers create a [`Line`], so that all output is in one place. The texts of errors, notes
//! and verdicts come from their own types.

mod annotations;
mod check;
mod diagnostic;
mod doctor;
mod examples;
mod explain;
mod faulty_word;
mod features;
mod info;
mod note_groups;
mod quorum;
mod repair;
mod restore;
mod server_log;
mod terminal;
mod tiers;
mod wrap;

pub(crate) use krabka_format_command::render::{
    Line, Screen, Stream, ending, findings, line_of, note, refused_json,
};
pub(crate) use krabka_format_command::render::{dumped, format_stored, format_summary};

pub(crate) use annotations::annotations;
pub(crate) use check::{CheckLayout, check_result, check_result_on_screen, finding_at};
pub(crate) use diagnostic::SourceFiles;
pub(crate) use doctor::{examination, examination_on_screen};
pub(crate) use examples::fit_examples;
pub(crate) use explain::{code_explanation, rule_explanation};
pub(crate) use features::dependency;
pub(crate) use info::{info, meta_properties};
pub(crate) use quorum::quorum_result;
pub(crate) use repair::{repair_error, repair_result};
pub(crate) use restore::{RestoreLayout, restore_error, restore_result};
pub(crate) use server_log::server_log_diagnosis;
pub(crate) use terminal::{coloured, on_terminal};
pub(crate) use tiers::with_tiers;

use krabka_format_command::render::Label;
use krabka_format_formatter::Note;
use krabka_format_formatter::internal::shown::noun;

/// Returns the line that names the command which the user may have meant.
pub(crate) fn tip(text: &str) -> Line {
    Line::stderr(format_args!("tip: {text}"))
}

/// Returns the list of the flags that a format lacks.
pub(crate) fn missing_flags(flags: &[&str]) -> Vec<Line> {
    let title = flags.first().map(|_| Line::stderr("This format needs:"));
    let items = flags.iter().map(|flag| Line::stderr(format!("  {flag}")));
    title.into_iter().chain(items).collect()
}

/// Returns a line of data, such as JSON, which is never wrapped.
pub(crate) fn data(text: impl Into<String>) -> Line {
    Line::verbatim(text)
}

/// Returns text for standard output that is wrapped on a terminal.
pub(crate) fn prose(text: impl Into<String>) -> Line {
    Line::stdout(text)
}

/// Returns a help text. A terminal wraps the text to its own width. In a pipe, the text gets the
/// width of the other help texts.
pub(crate) fn help_text(text: &str, screen: Option<Screen>) -> Line {
    match screen {
        Some(screen) => Line::stdout(fit_examples(text, screen.width)),
        None => Line::stdout(wrap::wrap_long_lines(text, wrap::WRITTEN_WIDTH)),
    }
}

/// Returns the line for a diagnosis of a dump.
pub fn diagnosis(diagnosis: &Note) -> Line {
    Line::note_or_error(diagnosis.code, &diagnosis.message)
}
