//! Generates the flag reference from clap's table, and from the help of `kafka-storage`, which has
//! its own parser.

use clap::{Arg, Command};
use krabka_format_tests::storage;

const INTRODUCTION: &str = "\
<!-- Generated from the help texts in wasi-cli by `make reference`. -->
# Flags

Every command and flag of `krabka-format` and `kafka-storage`. [Command line](cli.md) has the exit codes and
environment variables. `krabka-format help COMMAND` also shows examples.";

const HIDDEN: &str = "\
## Flags hidden from the help

These format flags remain supported for existing scripts. In new scripts, use `--kafka-version` instead of
`--kafka-layout`, and `krabka-format restore` instead of `--restore-from`.";

const TABLE_HEAD: &str = "| Flag | Description |\n|---|---|";

/// Returns the whole page.
pub(crate) fn page() -> String {
    let mut root = krabka_format_cli::command();
    root.build();
    let mut blocks = vec![INTRODUCTION.to_owned(), "## Global flags".to_owned()];
    blocks.extend(table(&root, is_global));
    blocks.extend(section("format", &root));
    // The parsers of these two are not clap's.
    let is_declared = |command: &&Command| !["help", "kafka-storage"].contains(&command.get_name());
    for command in root.get_subcommands().filter(is_declared) {
        let name = command.get_name();
        blocks.extend(section(name, command));
        for step in command.get_subcommands() {
            blocks.extend(section(&format!("{name} {}", step.get_name()), step));
        }
    }
    blocks.push(HIDDEN.to_owned());
    blocks.extend(table(&root, Arg::is_hide_set));
    blocks.extend(drop_in());
    blocks.join("\n\n") + "\n"
}

fn is_global(flag: &Arg) -> bool {
    matches!(flag.get_long(), Some("help" | "sandbox" | "codes"))
}

fn section(name: &str, command: &Command) -> Vec<String> {
    let about = command
        .get_about()
        .expect("each command has a summary")
        .to_string();
    let usage = command.clone().render_usage().to_string();
    let usage = usage.trim_start_matches("Usage:").lines().map(str::trim);
    let usage: Vec<&str> = usage.filter(|line| !line.ends_with("--help")).collect();
    let mut blocks = vec![
        format!("## {name}"),
        format!("{}.", about.trim_end_matches('.')),
        format!("```text\n{}\n```", usage.join("\n")),
    ];
    blocks.extend(table(command, |flag| {
        !flag.is_hide_set() && !is_global(flag)
    }));
    blocks
}

fn table(command: &Command, is_listed: fn(&Arg) -> bool) -> Option<String> {
    let flags = command.get_arguments().filter(|flag| is_listed(flag));
    let mut flags: Vec<&Arg> = flags.collect();
    flags.sort_by_key(|flag| !flag.is_positional());
    let rows = flags
        .iter()
        .map(|flag| row(&spelling(flag), &description(flag)));
    (!flags.is_empty()).then(|| TABLE_HEAD.to_owned() + &rows.collect::<String>())
}

fn row(spelling: &str, description: &str) -> String {
    let cells = [format!("`{spelling}`"), description.to_owned()];
    format!(
        "\n| {} |",
        cells.map(|cell| cell.replace('|', "\\|")).join(" | ")
    )
}

fn spelling(flag: &Arg) -> String {
    let short = flag.get_short().map(|short| format!("-{short}, "));
    short.unwrap_or_default() + &flag.to_string().replace(['<', '>', '[', ']'], "")
}

fn description(flag: &Arg) -> String {
    let mut parts = vec![
        flag.get_help()
            .expect("each flag has a help text")
            .to_string(),
    ];
    if flag.get_action().takes_values() {
        let values = flag.get_possible_values();
        let names: Vec<&str> = values
            .iter()
            .map(clap::builder::PossibleValue::get_name)
            .collect();
        if !names.is_empty() {
            parts.push(format!("[values: {}]", names.join(", ")));
        }
        for default in flag.get_default_values() {
            parts.push(format!("[default: `{}`]", default.to_string_lossy()));
        }
    }
    parts.join(" ")
}

fn drop_in() -> Vec<String> {
    let mut blocks = vec![
        "## kafka-storage".to_owned(),
        "The drop-in replacement for `kafka-storage.sh`, also available as `krabka-format kafka-storage`.\n\
         Its `repair` command takes the flags of [repair](#repair).".to_owned(),
    ];
    for command in help_entries(&["--help"], "commands:") {
        let name = command.head.split(' ').next().unwrap_or_default();
        if name == "repair" {
            continue;
        }
        let mut flags = help_entries(&[name, "--help"], "options:");
        flags.retain(|flag| !["-h, --help", "--codes"].contains(&flag.head.as_str()));
        let rows = flags
            .iter()
            .map(|flag| row(&flag.head, &flag.body.join(" ")));
        blocks.push(format!("### kafka-storage {name}"));
        blocks.push(TABLE_HEAD.to_owned() + &rows.collect::<String>());
    }
    blocks
}

/// A line in a help text, and the lines that are indented below it.
struct HelpEntry {
    head: String,
    body: Vec<String>,
}

fn help_entries(arguments: &[&str], heading: &str) -> Vec<HelpEntry> {
    let output = std::process::Command::new(storage::program())
        .args(arguments)
        .output();
    let help = String::from_utf8(output.expect("it runs").stdout).expect("it prints UTF-8");
    let lines = help.lines().skip_while(|line| *line != heading).skip(1);
    let mut entries: Vec<HelpEntry> = Vec::new();
    for line in lines.take_while(|line| !line.is_empty()) {
        match entries.last_mut() {
            Some(entry) if line.starts_with("   ") => entry.body.push(line.trim().into()),
            _ => entries.push(HelpEntry {
                head: line.trim().into(),
                body: Vec::new(),
            }),
        }
    }
    assert!(!entries.is_empty(), "no {heading} in {help}");
    entries
}
