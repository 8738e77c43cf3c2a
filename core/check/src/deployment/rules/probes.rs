//! Checks that the image contains the programs that the container's probes run.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_config::image_table::utilities::{Presence, presence};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::node_container::NodeContainer;
use crate::container::reference::ImageVersion;

declare_rules! {
    fn probe_lacks_program(program: &str, right: &str) {
        name: "container/probe-lacks-program",
        code: ProbeFails,
        check: Error,
        message: "the image lacks {program}, so this probe never succeeds.",
        help: "Write {right}.",
        advice: "Use a program that the image has, with its full path. The finding suggests one.",
    }

    fn healthcheck_lacks_program(program: &str, right: &str) {
        name: "container/healthcheck-lacks-program",
        code: NeverHealthy,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the image lacks {program}, so the container never becomes healthy.",
        help: "Write {right}.",
        advice: "Use a program that the image has, with its full path. The finding suggests one.",
    }

    fn probe_program_unknown(program: &str, right: &str) {
        name: "container/probe-program-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: whether this build of the image has {program}, which the probe runs.",
        help: "Write {right}.",
        advice: "Verify that the image has the program, or use the probe that the finding suggests.",
    }
}

/// A probe that works in every known image, since their start scripts need bash.
const PORTABLE_PROBE: &str = "bash -c 'echo >/dev/tcp/localhost/PORT'";

pub(super) fn check(container: &NodeContainer<'_>, findings: &mut Vec<Diagnostic>) {
    let Some(traits) = container.traits() else {
        return;
    };
    if !container.has_known_files() || container.variables.contains_key("PATH") {
        return;
    }
    for probe in &container.runtime.probes {
        let Some(program) = required_program(&probe.command.value) else {
            continue;
        };
        let utility = utility_presence(container, program);
        let is_absent =
            traits.has_program(program) == Some(false) || utility == Some(Presence::Absent);
        if (!is_absent && utility != Some(Presence::Unknown)) || is_mounted(container, program) {
            continue;
        }
        let tool = traits
            .tool(file_name(program))
            .filter(|_| utility.is_none());
        // An unread variable may add the directory of the tool to `PATH`.
        let may_be_found =
            tool.is_some() && !program.contains('/') && !container.lacks_variable("PATH");
        let suggestion = tool.unwrap_or_else(|| PORTABLE_PROBE.into());
        let problem = if !is_absent || may_be_found {
            probe_program_unknown(program, &suggestion)
        } else if probe.is_required {
            probe_lacks_program(program, &suggestion)
        } else {
            healthcheck_lacks_program(program, &suggestion)
        };
        findings.push(problem.at(&probe.command.place));
    }
}

/// Returns the first program of a command, if the command fails without it.
fn required_program(command: &str) -> Option<&str> {
    let is_failure = |code: &str| {
        code.trim_matches([' ', '\n', ';', '\'', '"'])
            .parse::<i8>()
            .is_ok_and(|code| code != 0)
    };
    let command = match command.rsplit_once("|| exit") {
        Some((before, code)) if is_failure(code) => before,
        _ => command.trim_end(),
    };
    if command.contains(['|', ';', '\n']) {
        return None;
    }
    let is_prefix = |word: &str| {
        word.starts_with(|first: char| first == '-' || first.is_ascii_digit())
            || word.contains('=')
            || matches!(file_name(word), "sh" | "bash" | "exec" | "timeout")
    };
    let words = command.split_ascii_whitespace();
    words
        .map(|word| word.trim_matches(['\'', '"']))
        .find(|word| !is_prefix(word))
}

fn utility_presence(container: &NodeContainer<'_>, program: &str) -> Option<Presence> {
    let reference = container.reference?;
    let is_minimal = match reference.release {
        ImageVersion::Known(dialect) => Some(dialect.is_at_least(4, 1)),
        _ => None,
    };
    presence(program, reference.image, is_minimal)
}

fn is_mounted(container: &NodeContainer<'_>, program: &str) -> bool {
    let mut prefixes = ["", "/bin/", "/usr/bin/", "/usr/local/bin/"].into_iter();
    prefixes.any(|prefix| {
        container
            .mounts
            .find(&format!("{prefix}{program}"))
            .is_some()
    })
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
