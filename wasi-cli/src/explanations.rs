//! Files the explanation of each code in a section, for `explain` and for `docs/reference/codes.md`.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{
    Explanation, FormatEffect, Registry, Subject,
};

/// The rules and explanations of all crates.
pub const REGISTRY: Registry = Registry {
    included: &[
        krabka_format_formatter::internal::REGISTRY,
        krabka_format_config::registry::REGISTRY,
        krabka_format_disks::registry::REGISTRY,
        krabka_format_check::registry::REGISTRY,
    ],
    rules: &[],
    explanations: &[],
};

const PAGE_HEADER: &str = "\
<!-- Generated from the declarations of the rules and codes by `make reference`. -->
# Codes

Every error and note has a code. `--codes` appends it to the message in brackets, and `--json` reports it
in the `code` field. `krabka-format explain CODE` prints the explanation from this page.
";

/// A section of the page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Section {
    pub(crate) title: &'static str,
    /// The text that applies to all its codes.
    pub(crate) introduction: &'static str,
}

const NOTES: Section = Section {
    title: "Notes",
    introduction: "A note of a format changes neither the exit code nor the files written. `check` \
                   has [its own rules](check.md#results),\nand reports some findings with these \
                   codes as errors. `info` treats `not-migrated` as an error, and exits with \
                   3.\nWith `--ignore-formatted`, `bootstrap-records` and `files-disagree` are \
                   notes too.",
};

const WARNINGS: Section = Section {
    title: "Formatting warnings",
    introduction: "[Format warnings](warnings.md) lists all warnings, and which of them refuse a \
                   format. `info` treats\n`metadata-log-elsewhere` as an error, and exits with 3.",
};

impl Section {
    /// Returns the section of a code's explanation. The rules decide which codes can refuse a format.
    #[expect(clippy::too_many_lines, reason = "a table")]
    pub(crate) fn of(code: Code, explanation: &Explanation) -> Self {
        let may_refuse =
            |code: &Code| !code.is_note() || REGISTRY.format_effect(*code) >= FormatEffect::Warn;
        match Subject::of(code) {
            Subject::Formatting if explanation.codes.iter().any(may_refuse) => WARNINGS,
            Subject::Formatting => NOTES,
            Subject::CommandLine => Self {
                title: "The command line",
                introduction: "These errors have exit code 2, 4 or 5. Nothing is written.",
            },
            Subject::LogDirectories => Self {
                title: "Log directories",
                introduction: "These errors have exit code 3, except for `not-formatted`. Nothing \
                               is written.",
            },
            Subject::Cluster => Self {
                title: "Nodes that do not form one cluster",
                introduction: "`check` exits with 3 after these errors.",
            },
            Subject::OtherProcesses => Self {
                title: "Other processes",
                introduction: "These errors have exit code 4. A retry can help once the other \
                               process has exited.",
            },
            Subject::OperatingSystem => Self {
                title: "The operating system",
                introduction: "These errors have exit code 4. When formatting, the last line says \
                               whether a retry can help.",
            },
            Subject::Sandbox => Self {
                title: "The sandbox",
                introduction: "These errors have exit code 4.",
            },
            Subject::Dump => Self {
                title: "Errors from dump",
                introduction: "`dump` exits with 3 after these errors, or with 0 for some files \
                               that are [not read](dump.md#verdicts-of---verify).\nIf a node has a \
                               corrupt file, [`doctor --deep`](../guide/diagnose.md) prints the \
                               remedy. Do not copy a single\nsegment from another replica: the \
                               segments of two replicas can begin at different offsets.",
            },
            Subject::Doctor => Self {
                title: "Findings from doctor",
                introduction: "[`doctor`](../guide/diagnose.md) prints a remedy with each finding. \
                               It also uses the codes of formatting and of `dump`.",
            },
            Subject::ServerLog => Self {
                title: "Findings from server logs",
                introduction: "For a [log](../guide/diagnose.md#read-the-log), `doctor` also uses \
                               the other codes.",
            },
            Subject::Repair => Self {
                title: "Errors from repair",
                introduction: "A refused [repair](../guide/diagnose.md#repair-the-node) moves \
                               nothing. If the node is running, the code is `locked`.",
            },
            Subject::Quorum => Self {
                title: "Findings from quorum",
                introduction: "[`quorum`](../guide/diagnose.md#no-leader-is-elected) also uses the \
                               codes of `doctor`.",
            },
            Subject::Restore => Self {
                title: "Errors and notes from restore",
                introduction: "A refused [restore](../guide/restore.md) changes no log directory.",
            },
            Subject::KafkaStorage => Self {
                title: "kafka-storage",
                introduction: "[`kafka-storage`](kafka-compatibility.md#the-drop-in-kafka-storage) \
                               also uses the codes above.",
            },
            Subject::Security => Self {
                title: "Security and cluster configuration",
                introduction: "See the [security rules](check.md#security-settings) of `check`.",
            },
            Subject::Containers => Self {
                title: "Compose and Kubernetes",
                introduction: "`check` finds these in [containers](check.md#containers).",
            },
        }
    }
}

/// Returns the page that explains every code.
pub fn page() -> String {
    let mut sections = vec![(NOTES, String::new())];
    for &code in Code::ALL {
        // Codes that share an explanation share a row.
        let explanation = REGISTRY
            .explanation(code)
            .filter(|it| it.codes.starts_with(&[code]));
        let Some(explanation) = explanation else {
            continue;
        };
        let names: Vec<&str> = explanation.codes.iter().map(|code| code.name()).collect();
        let (
            names,
            Explanation {
                meaning, advice, ..
            },
        ) = (names.join("`, `"), explanation);
        let row = format!("| `{names}` | {meaning} | {advice} |\n");
        let section = Section::of(code, &explanation);
        match sections.iter_mut().find(|(known, _)| *known == section) {
            Some((_, rows)) => rows.push_str(&row),
            None => sections.push((section, row)),
        }
    }
    let mut page = String::from(PAGE_HEADER);
    for (
        Section {
            title,
            introduction,
        },
        rows,
    ) in sections
    {
        let table_head = "\n\n| Code | Meaning | What to do |\n|---|---|---|\n";
        page.extend(["\n## ", title, "\n\n", introduction, table_head, &rows]);
    }
    page
}
