//! The lines of `doctor` for a log.

use krabka_format_disks::doctor::{Effect, Entry, Examination, Verdict};
use krabka_format_formatter::shown::{Shown, counted};

use super::Line;
use super::screen::{Weight, wrapped};
use crate::console::Screen;

/// The number of findings that a terminal gets with their details, and by their meaning alone.
const MOST_IN_FULL: usize = 1;
const MOST_IN_BRIEF: usize = 3;

/// Returns the verdict, and for each cause its meaning, its line and the next step. On a terminal,
/// that fits one screen.
pub(crate) fn cause(answer: &Examination, screen: Option<Screen>) -> Vec<Line> {
    let name = answer.verdict.name();
    let weight = if answer.verdict == Verdict::Fails {
        Weight::Fault
    } else {
        Weight::Doubt
    };
    let mut lines = vec![
        screen.map_or(name.into(), |it| weight.paint(name, it)),
        String::new(),
    ];
    let laid_out = |indent: &str, text: &str| match screen {
        Some(screen) => {
            let text = wrapped(text, screen.width - 4).replace('\n', "\n    ");
            format!("{indent}{text}")
        }
        None => format!("{indent}{}", Shown(text)),
    };
    for (position, entry) in answer.findings.iter().enumerate() {
        if screen.is_some() && position == MOST_IN_FULL + MOST_IN_BRIEF {
            let more = counted(answer.findings.len() - position, "finding", "findings");
            lines.push(format!("A pipe, or --json, gets {more} more."));
            break;
        }
        let (effect, code) = (entry.consequence.name(), entry.code);
        lines.push(laid_out(
            "",
            &format!("{effect}: {} [{code}]", entry.message),
        ));
        if screen.is_none() || position < MOST_IN_FULL {
            lines.extend(details(entry).iter().map(|text| laid_out("  ", text)));
            lines.push(String::new());
        }
    }
    lines.push(laid_out(
        "",
        &format!("Not read: {}.", answer.not_read.join("; ")),
    ));
    lines.into_iter().map(Line::stdout).collect()
}

fn details(entry: &Entry) -> Vec<String> {
    let mut details = Vec::new();
    if let (Some(number), Some(line)) = (entry.line, &entry.kafka_logs) {
        details.push(format!("Line {number}: {line}"));
    }
    details.extend(entry.remedy.iter().map(|step| format!("Next: {step}")));
    if entry.remedy.is_some() || entry.consequence == Effect::Fails {
        let others: Vec<&str> = entry.other_codes.iter().map(|code| code.name()).collect();
        let others = match &*others {
            [] => String::new(),
            others => format!(". It may also be {}", others.join(", ")),
        };
        details.push(format!(
            "More: krabka-format explain {}{others}",
            entry.code
        ));
    }
    details
}
