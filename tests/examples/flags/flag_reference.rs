//! Generates the flag reference from clap's table, and from the help of `kafka-storage`, which has
//! its own parser.

use std::collections::BTreeMap;

use clap::{Arg, Command};
use krabka_format_tests::storage;

const INTRODUCTION: &str = "\
<!-- Generated from the help texts in wasi-cli by `make reference`. -->
# Flags

Every command and flag of `krabka-format` and `kafka-storage`. [Command line](cli.md) has the exit codes and
environment variables. `krabka-format help COMMAND` also shows examples.";

const DROP_IN: &str = "\
## kafka-storage

The drop-in replacement for `kafka-storage.sh`, also available as `krabka-format kafka-storage`.
Its `repair` command takes the flags of [repair](#repair).";

const TABLE_HEAD: &str = "| Flag | Description |\n|---|---|";

/// A row of a table.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Flag {
    spelling: String,
    description: String,
}

/// The page so far.
#[derive(Default)]
struct Page {
    blocks: Vec<String>,
    /// The heading of the section that describes each flag.
    described_in: BTreeMap<Flag, String>,
}

impl Page {
    /// Adds a table of the flags. A flag that an earlier section describes alike gets only a link.
    fn add_flags(&mut self, heading: &str, flags: Vec<Flag>) {
        let mut rows = String::new();
        let mut repeated = Vec::new();
        for flag in flags {
            if let Some(earlier) = self.described_in.get(&flag) {
                let name = flag.spelling.split(' ').find(|word| !word.ends_with(','));
                let anchor = earlier.replace(' ', "-");
                repeated.push(format!("[`{}`](#{anchor})", name.unwrap_or_default()));
                continue;
            }
            rows.push_str(&row(&flag.spelling, &flag.description));
            self.described_in.insert(flag, heading.to_owned());
        }
        if !rows.is_empty() {
            self.blocks.push(TABLE_HEAD.to_owned() + &rows);
        }
        if !repeated.is_empty() {
            let links = repeated.join(", ");
            self.blocks.push(format!("Described above: {links}."));
        }
    }

    fn add_command(&mut self, name: &str, command: &Command) {
        let about = command
            .get_about()
            .expect("each command has a summary")
            .to_string();
        let usage = command.clone().render_usage().to_string();
        let usage = usage.trim_start_matches("Usage:").lines().map(str::trim);
        let usage: Vec<&str> = usage.filter(|line| !line.ends_with("--help")).collect();
        self.blocks.extend([
            format!("## {name}"),
            format!("{}.", about.trim_end_matches('.')),
            format!("```text\n{}\n```", usage.join("\n")),
        ]);
        let is_listed = |flag: &Arg| !flag.is_hide_set() && !is_global(flag);
        self.add_flags(name, flags(command, is_listed));
    }

    fn add_drop_in(&mut self) {
        self.blocks.push(DROP_IN.to_owned());
        for command in help_entries(&["--help"], "commands:") {
            let name = command.head.split(' ').next().unwrap_or_default();
            if name == "repair" {
                continue;
            }
            let mut entries = help_entries(&[name, "--help"], "options:");
            entries.retain(|entry| !["-h, --help", "--codes"].contains(&entry.head.as_str()));
            let flags = entries.into_iter().map(|entry| Flag {
                spelling: entry.head,
                description: entry.body.join(" "),
            });
            let heading = format!("kafka-storage {name}");
            self.blocks.push(format!("### {heading}"));
            self.add_flags(&heading, flags.collect());
        }
    }
}

/// Returns the whole page.
pub(crate) fn page() -> String {
    let mut root = krabka_format_cli::command();
    root.build();
    let mut page = Page::default();
    page.blocks.push(INTRODUCTION.to_owned());
    page.blocks.push("## Global flags".to_owned());
    page.add_flags("global flags", flags(&root, is_global));
    page.add_command("format", &root);
    // The parsers of these two are not clap's.
    let is_declared = |command: &&Command| !["help", "kafka-storage"].contains(&command.get_name());
    for command in root.get_subcommands().filter(is_declared) {
        let name = command.get_name();
        page.add_command(name, command);
        for step in command.get_subcommands() {
            page.add_command(&format!("{name} {}", step.get_name()), step);
        }
    }
    page.add_drop_in();
    page.blocks.join("\n\n") + "\n"
}

fn is_global(flag: &Arg) -> bool {
    matches!(flag.get_long(), Some("help" | "sandbox" | "codes"))
}

fn flags(command: &Command, is_listed: fn(&Arg) -> bool) -> Vec<Flag> {
    let arguments = command.get_arguments().filter(|flag| is_listed(flag));
    let mut arguments: Vec<&Arg> = arguments.collect();
    arguments.sort_by_key(|flag| !flag.is_positional());
    let flags = arguments.into_iter().map(|flag| Flag {
        spelling: spelling(flag),
        description: description(flag),
    });
    flags.collect()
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
