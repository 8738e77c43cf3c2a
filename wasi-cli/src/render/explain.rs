//! Renders the output of `explain`, and the hints that suggest that command.

use std::collections::BTreeSet;

use krabka_format_check::report::Finding;
use krabka_format_command::render::Screen;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{
    CheckEffect, Declaration, Explanation, FormatEffect, RefusalCase,
};

use super::Line;
use super::wrap::wrap_escaped;
use crate::explanations::Section;

/// The page that lists all codes. The links in explanations are relative to it.
const CATALOGUE: &str = "docs/reference/codes.md";

/// Returns a code's meaning and advice, and the name of its section in the catalogue.
pub(crate) fn code_explanation(
    code: Code,
    explanation: &Explanation,
    screen: Option<Screen>,
) -> Vec<Line> {
    let mut paragraphs = vec![
        format!("{code}: {}", explanation.meaning),
        format!("What to do: {}", explanation.advice),
    ];
    let others = explanation.codes.iter().filter(|other| **other != code);
    let others: Vec<&str> = others.map(|other| other.name()).collect();
    if !others.is_empty() {
        paragraphs.push(format!("This also applies to {}.", others.join(", ")));
    }
    paragraphs.push(format!(
        "See \"{}\" in {CATALOGUE}.",
        Section::of(code, explanation).title
    ));
    page(&paragraphs, screen)
}

/// Returns the meaning, the advice and the severity of one rule.
pub(crate) fn rule_explanation(declaration: &Declaration, screen: Option<Screen>) -> Vec<Line> {
    let rule = declaration.rule;
    let (name, code) = (rule.name.unwrap_or_default(), rule.code);
    let warns = rule.format >= FormatEffect::Warn;
    let severity = match (rule.check, rule.refusal_case) {
        (CheckEffect::Defect, _) if warns => "an error, and a warning of a format",
        (CheckEffect::Error | CheckEffect::Defect, _) => "an error",
        (_, Some(RefusalCase::NewNode)) => "an error, and a first format refuses it",
        (_, Some(RefusalCase::NewPath)) => {
            "an error if it changes the path of a log directory, and otherwise a note"
        }
        (CheckEffect::NeedsVersion, None) => {
            "a note that fails the check until the Kafka version is given"
        }
        (CheckEffect::Strict, None) if warns => {
            "a note that fails --strict, and a warning of a format"
        }
        (CheckEffect::Strict, None) => "a note that fails --strict",
        (CheckEffect::Note, None) if warns => "a note, and a warning of a format",
        (CheckEffect::Note, None) if code == Code::NotChecked => {
            "a note, which fails the check if no part of a node was checked, and otherwise --strict"
        }
        (CheckEffect::Note, None) => "a note that passes --strict",
    };
    let paragraphs = [
        format!("{name}: {}", declaration.readable_meaning()),
        format!("What to do: {}", declaration.readable_advice()),
        format!(
            "For check, this is {severity}. Its code is {code}. To accept it, pass --ignore {name}."
        ),
    ];
    page(&paragraphs, screen)
}

fn page(paragraphs: &[String], screen: Option<Screen>) -> Vec<Line> {
    let laid_out = |paragraph: &String| {
        let text = without_links(paragraph.replace('\n', " ").trim_end());
        screen.map_or(text.clone(), |screen| wrap_escaped(&text, screen.width))
    };
    let paragraphs: Vec<String> = paragraphs.iter().map(laid_out).collect();
    vec![Line::stdout(paragraphs.join("\n\n"))]
}

/// Turns `[TEXT](LINK)` into `TEXT (PATH)`.
fn without_links(mut markdown: &str) -> String {
    let mut text = String::new();
    while let Some((before, rest)) = markdown.split_once("](")
        && let Some((link, after)) = rest.split_once(')')
    {
        let (before, label) = before.rsplit_once('[').unwrap_or(("", before));
        text.extend([before, label, " (", &repository_path(link), ")"]);
        markdown = after;
    }
    text + markdown
}

/// Resolves a link of the catalogue to a path from the root of the repository. Keeps a URL.
fn repository_path(link: &str) -> String {
    if link.contains("://") {
        return link.into();
    }
    if link.starts_with('#') {
        return format!("{CATALOGUE}{link}");
    }
    let mut path: Vec<&str> = CATALOGUE.split('/').collect();
    path.pop();
    for component in link.split('/').filter(|component| *component != ".") {
        if component == ".." {
            path.pop();
        } else {
            path.push(component);
        }
    }
    path.join("/")
}

/// Suggests `explain` for the rules of these findings, or for their codes if one has no rule.
pub(super) fn explain_rule_hint(findings: &[&Finding]) -> Option<String> {
    let rules = findings.iter().map(|finding| finding.rule.as_deref());
    let Some(rules) = rules.collect::<Option<BTreeSet<&str>>>() else {
        return explain_hint(findings.iter().map(|finding| finding.code));
    };
    let name = if rules.len() > 1 {
        "RULE"
    } else {
        rules.first()?
    };
    Some(format!("More: krabka-format explain {name}"))
}

/// Suggests `explain` for these codes.
pub(super) fn explain_hint(codes: impl Iterator<Item = Code>) -> Option<String> {
    let codes: BTreeSet<Code> = codes.collect();
    let code = if codes.len() == 1 {
        codes.first()?.name()
    } else {
        "CODE"
    };
    (!codes.is_empty()).then(|| format!("More: krabka-format explain {code}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_become_repository_paths() {
        for (link, path) in [
            ("check.md#x", "docs/reference/check.md#x"),
            ("./check.md", "docs/reference/check.md"),
            ("../guide/diagnose.md#y", "docs/guide/diagnose.md#y"),
            ("../../SECURITY.md", "SECURITY.md"),
            ("#anchor", "docs/reference/codes.md#anchor"),
            ("https://docs.example/a", "https://docs.example/a"),
        ] {
            let text = without_links(&format!("See [a]({link}) (or [b]({link}))."));
            assert_eq!(text, format!("See a ({path}) (or b ({path}))."));
        }
    }
}
