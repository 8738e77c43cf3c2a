//! Tests that `explain` agrees with the declarations of the rules, for every code.

use std::fs;
use std::path::Path;

use krabka_format_cli::explanations::REGISTRY;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::FormatEffect;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases_in, command_tables, golden};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases_in!(
        command_tables::add(suite, "explain"),
        &[Form::Native],
        "the declarations are the same in every form",
        [
            no_code_that_may_refuse_a_format_is_filed_as_a_note,
            each_code_has_one_explanation,
            each_rule_is_in_a_registry
        ]
    )
}

fn no_code_that_may_refuse_a_format_is_filed_as_a_note(context: &Context) {
    let warnings = include_str!("../../../docs/reference/warnings.md");
    let mut refusing = 0;
    for &code in Code::ALL {
        let run = context.run(&["explain", code.name()]);
        let is_note = run.assert_code(0).stdout.contains("See \"Notes\"");
        let is_listed = warnings.contains(&format!("| `{code}` |"));
        let effect = REGISTRY.format_effect(code);
        assert!(
            !is_note || !is_listed && effect < FormatEffect::Warn,
            "{code}"
        );
        refusing += usize::from(effect == FormatEffect::Refuse);
    }
    // The manual of 0.11.0 has more than this many.
    assert!(refusing >= 30, "{refusing}");
    let sample = context.run(&["explain", "cluster-id-sample"]);
    sample.assert_stdout_contains("See \"Notes\"");
}

/// A second one would never be printed.
fn each_code_has_one_explanation(_: &Context) {
    for &code in Code::ALL {
        let tables = REGISTRY.included.iter().flat_map(|part| part.explanations);
        let rows = tables
            .copied()
            .flatten()
            .filter(|row| row.codes.contains(&code));
        let rules = REGISTRY.declarations().filter(|it| {
            it.rule.name.is_none() && it.meaning.is_some() && it.explained_codes.contains(&code)
        });
        assert!(rows.count() + rules.count() <= 1, "{code}");
        assert!(REGISTRY.explanation(code).is_some(), "{code}");
    }
}

fn each_rule_is_in_a_registry(_: &Context) {
    let declared = count_rules(&golden::path("../../core"));
    let advice = "add each file that has declare_rules! to its crate's registry.rs";
    assert_eq!(REGISTRY.declarations().count(), declared, "{advice}");
}

fn count_rules(path: &Path) -> usize {
    if path.is_dir() {
        let entries = fs::read_dir(path).unwrap();
        return entries
            .map(|entry| count_rules(&entry.unwrap().path()))
            .sum();
    }
    let source = fs::read_to_string(path).unwrap_or_default();
    let lines = source
        .lines()
        .skip_while(|line| *line != "declare_rules! {");
    let lines = lines.take_while(|line| *line != "}");
    lines
        .filter(|line| line.starts_with("        code: "))
        .count()
}
