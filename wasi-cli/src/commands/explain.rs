//! `krabka-format explain`: prints the meaning of a code or a rule, and how to fix it.

use clap::Parser;
use krabka_format_check::registry::code_named;
use krabka_format_command::console::Console;
use krabka_format_command::exit::finish;
use krabka_format_command::names;
use krabka_format_formatter::internal::diagnostics::{CheckEffect, Declaration, RefusalCase};
use krabka_format_formatter::{Code, ExitCode};
use serde::Serialize;

use super::json_result::print_json;
use crate::explanations::{REGISTRY, Section};
use crate::render;

/// The arguments of `explain`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::EXPLAIN,
    bin_name = "krabka-format explain",
    about = "Explain an error code or a rule, and how to fix it",
    after_long_help = "With --codes, each message ends with its code.\n\n\
                       Example:\n  krabka-format explain cluster-id-mismatch",
    disable_version_flag = true
)]
pub(crate) struct ExplainArguments {
    /// A code, or a rule name that check printed
    #[arg(value_name = "CODE", value_parser = subject)]
    pub(crate) subject: Subject,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

/// The code or the rule to explain.
#[derive(Debug, Clone)]
pub(crate) enum Subject {
    Code(Code),
    Rule(&'static Declaration),
}

fn subject(typed: &str) -> Result<Subject, String> {
    // Users copy a code from a message together with its brackets.
    let name = typed
        .trim_matches(['[', ']', ' '])
        .to_ascii_lowercase()
        .replace('_', "-");
    if let Some(explanation) = REGISTRY.named(&name) {
        return Ok(Subject::Rule(explanation));
    }
    code_named(&name)
        .map(Subject::Code)
        .map_err(|nearest| match nearest {
            Some(nearest) => format!("there is no such code. Did you mean {nearest}?"),
            None => "there is no such code: pass --codes to a command to see the code of each \
                     message"
                .into(),
        })
}

/// Prints the explanation of a rule, and returns the exit code.
pub(crate) fn run_rule(explanation: &Declaration, console: &mut dyn Console) -> ExitCode {
    let lines = render::rule_explanation(explanation, console.screen());
    console.print_all(&lines);
    finish(ExitCode::Success, console)
}

/// Prints the explanation of a code, and returns the exit code.
pub(crate) fn run(code: Code, console: &mut dyn Console) -> ExitCode {
    if let Some(explanation) = REGISTRY.explanation(code) {
        let lines = render::code_explanation(code, &explanation, console.screen());
        console.print_all(&lines);
    }
    finish(ExitCode::Success, console)
}

#[derive(Serialize)]
#[serde(untagged)]
enum Explained<'a> {
    Code {
        code: Code,
        meaning: &'a str,
        advice: &'a str,
        context: &'a str,
    },
    Rule {
        code: Code,
        rule: &'a str,
        severity: &'a str,
        meaning: String,
        advice: String,
    },
}

/// Prints the explanation for `--json`.
pub(crate) fn run_json(subject: &Subject, console: &mut dyn Console) -> ExitCode {
    let explained = match subject {
        Subject::Code(code) => {
            let texts = REGISTRY.explanation(*code);
            Explained::Code {
                code: *code,
                meaning: texts.map_or("", |texts| texts.meaning),
                advice: texts.map_or("", |texts| texts.advice),
                context: texts.map_or("", |texts| Section::of(*code, &texts).introduction),
            }
        }
        Subject::Rule(explained) => Explained::Rule {
            code: explained.rule.code,
            rule: explained.rule.name.unwrap_or_default(),
            severity: match explained.rule.check {
                _ if explained.rule.refusal_case == Some(RefusalCase::NewNode) => "error",
                CheckEffect::Error | CheckEffect::Defect => "error",
                CheckEffect::NeedsVersion | CheckEffect::Strict => "strictNote",
                CheckEffect::Note => "note",
            },
            meaning: explained.readable_meaning(),
            advice: explained.readable_advice(),
        },
    };
    print_json(&explained, console)
}
