//! Renders the result of `doctor` for Kafka's server log.

use krabka_format_command::render::Screen;
use krabka_format_disks::doctor::{Effect, Entry, Examination};
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::Line;
use super::diagnostic::{Detail, SourceFiles};
use super::doctor::not_read;
use super::doctor::{coloured_verdict, headline};
use super::explain::explain_hint;
use super::wrap::wrap_escaped;

/// The number of findings that a terminal shows with their details.
const MAX_DETAILED_FINDINGS: usize = 1;
/// The number of further findings that a terminal shows as headlines.
const MAX_BRIEF_FINDINGS: usize = 3;

/// Returns the verdict, and for each cause its meaning, its line and the next step.
pub(crate) fn server_log_diagnosis(answer: &Examination, screen: Option<Screen>) -> Vec<Line> {
    let lines = match screen {
        Some(screen) => on_screen(answer, screen),
        None => plain(answer),
    };
    lines.into_iter().map(Line::stdout).collect()
}

fn plain(answer: &Examination) -> Vec<String> {
    let mut lines = vec![answer.verdict.name().into(), String::new()];
    for entry in &answer.findings {
        let effect = entry.consequence.name();
        lines.push(format!(
            "{effect}: {} [{}]",
            Shown(&entry.message),
            entry.code
        ));
        lines.extend(
            details(entry)
                .iter()
                .map(|text| format!("  {}", Shown(text))),
        );
        lines.push(String::new());
    }
    lines.push(Shown(&not_read(answer)).to_string());
    lines
}

/// Shortens the later findings, so that the first cause stays on the screen.
fn on_screen(answer: &Examination, screen: Screen) -> Vec<String> {
    let files = SourceFiles::default();
    let mut lines = vec![coloured_verdict(answer.verdict, screen), String::new()];
    let mut entries = answer.findings.iter();
    for entry in entries.by_ref().take(MAX_DETAILED_FINDINGS) {
        let mut diagnostic = headline(entry);
        for (label, text) in [
            ("log", log_line(entry)),
            ("remedy", entry.remedy.clone()),
            ("note", other_codes(entry)),
        ] {
            diagnostic
                .details
                .extend(text.map(|text| Detail { label, text }));
        }
        lines.push(diagnostic.render(&files, screen) + "\n");
    }
    let brief = entries.by_ref().take(MAX_BRIEF_FINDINGS);
    lines.extend(brief.map(|entry| headline(entry).render(&files, screen)));
    if entries.len() > 0 {
        let more = counted(entries.len(), "more finding", "more findings");
        lines.push(format!("To see {more}, pipe the output or pass --json."));
    }
    lines.push(wrap_escaped(&not_read(answer), screen.width));
    lines.extend(explain_hint(answer.findings.iter().map(|entry| entry.code)));
    lines
}

fn log_line(entry: &Entry) -> Option<String> {
    Some(format!(
        "Line {}: {}",
        entry.line?,
        entry.kafka_logs.as_ref()?
    ))
}

fn other_codes(entry: &Entry) -> Option<String> {
    let names: Vec<&str> = entry.other_codes.iter().map(|code| code.name()).collect();
    (!names.is_empty()).then(|| format!("Other possible causes: {}", names.join(", ")))
}

fn details(entry: &Entry) -> Vec<String> {
    let mut details = Vec::from_iter(log_line(entry));
    details.extend(entry.remedy.iter().map(|step| format!("Next: {step}")));
    if entry.remedy.is_some() || entry.consequence == Effect::Fails {
        let others = other_codes(entry).map_or_else(String::new, |text| format!(". {text}"));
        details.push(format!(
            "More: krabka-format explain {}{others}",
            entry.code
        ));
    }
    details
}
