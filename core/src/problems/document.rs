//! Writes `docs/TROUBLESHOOTING.md` from the table.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::explained::{SECTIONS, Section};
use super::{directories, metadata_log, partitions, quorum};
use crate::Code;

const HEAD: &str = "\
<!-- Generated from core/src/problems by `make troubleshooting`. -->
# Troubleshooting

Each note and each error has a code. With `--codes`, each message ends with its code in brackets.
With `--json`, the field `code` has the code.
";

const LOGGED: &str = "
## What Kafka logs

If the log of a node has one of these texts, [`doctor`](DOCTOR.md) may find the cause under these codes.

| text | codes |
|---|---|
";

/// Returns the page that explains every code.
#[doc(hidden)]
pub fn troubleshooting() -> String {
    let mut page = String::from(HEAD);
    page.extend(SECTIONS.iter().map(section));
    page.push_str(LOGGED);
    let mut causes: BTreeMap<&str, BTreeSet<Code>> = BTreeMap::new();
    let tables = [
        directories::LOGGED,
        metadata_log::LOGGED,
        partitions::LOGGED,
        quorum::LOGGED,
        super::release::LOGGED,
        super::elsewhere::LOGGED,
    ];
    for logged in tables.into_iter().flatten() {
        causes.entry(logged.line).or_default().insert(logged.code);
    }
    let rows = causes.iter();
    page.extend(rows.map(|(line, codes)| format!("| {line} | {} |\n", listed(codes))));
    page
}

fn section(section: &Section) -> String {
    let has_help = section.rows.iter().any(|row| !row.help.is_empty());
    let header = if has_help {
        "| code | meaning | what helps |\n|---|---|---|\n"
    } else {
        "| code | meaning |\n|---|---|\n"
    };
    let mut text = format!("\n## {}\n\n", section.title);
    if !section.introduction.is_empty() {
        text.extend([section.introduction, "\n\n"]);
    }
    text.push_str(header);
    for row in section.rows {
        text.extend(["| ", &listed(row.codes), " | ", row.meaning, " |"]);
        if has_help {
            text.extend([" ", row.help, " |"]);
        }
        text.push('\n');
    }
    text
}

fn listed<'a>(codes: impl IntoIterator<Item = &'a Code>) -> String {
    let names: Vec<String> = codes.into_iter().map(|code| format!("`{code}`")).collect();
    names.join(", ")
}
