//! Generates `docs/reference/codes.md` from the explanations.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;

use super::{SECTIONS, Section};

const PAGE_HEADER: &str = "\
<!-- Generated from core/disks/src/explain by `make reference`. -->
# Codes

Every error and note has a code. `--codes` appends it to the message in brackets, and `--json` reports it
in the `code` field. `krabka-format explain CODE` prints the explanation from this page.
";

/// Returns the page that explains every code.
pub fn troubleshooting() -> String {
    let mut page = String::from(PAGE_HEADER);
    page.extend(SECTIONS.iter().map(section));
    page
}

fn section(section: &Section) -> String {
    let mut text = format!("\n## {}\n\n", section.title);
    if !section.introduction.is_empty() {
        text.extend([section.introduction, "\n\n"]);
    }
    text.push_str("| Code | Meaning | What to do |\n|---|---|---|\n");
    for row in section.rows {
        let codes = code_list(row.codes);
        text.extend(["| ", &codes, " | ", row.meaning, " | ", row.help, " |\n"]);
    }
    text
}

fn code_list<'a>(codes: impl IntoIterator<Item = &'a Code>) -> String {
    let names: Vec<String> = codes.into_iter().map(|code| format!("`{code}`")).collect();
    names.join(", ")
}
