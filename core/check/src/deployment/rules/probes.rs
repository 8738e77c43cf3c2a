//! Whether the image has the tools of Kafka that the container's probes run.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::subject::Subject;
use crate::rule::declare_rules;

declare_rules! {
    fn probe_lacks_program(program: &str, right: &str) {
        name: "container/probe-lacks-program",
        code: ProbeFails,
        severity: Error,
        message: "the image lacks {program}, so this probe never succeeds.",
        help: "Write {right}.",
        advice: "Use a program that the image has, with its full path. The finding suggests one.",
    }

    fn healthcheck_lacks_program(program: &str, right: &str) {
        name: "container/healthcheck-lacks-program",
        code: NeverHealthy,
        severity: StrictNote,
        message: "the image lacks {program}, so the container never becomes healthy.",
        help: "Write {right}.",
        advice: "Use a program that the image has, with its full path. The finding suggests one.",
    }
}

pub(super) fn review(subject: &Subject<'_>, into: &mut Vec<ConfigFinding>) {
    let Some(traits) = subject.traits() else {
        return;
    };
    if !subject.has_known_files() || subject.variables.contains_key("PATH") {
        return;
    }
    for probe in &subject.runtime.probes {
        let command = probe.command.value.trim_end().trim_end_matches("|| exit 1");
        // Only a first program that has no alternative decides the answer.
        if command.contains(['|', ';', '\n']) {
            continue;
        }
        let is_before = |word: &&str| {
            word.starts_with('-')
                || word.contains('=')
                || matches!(name(word), "sh" | "bash" | "exec")
        };
        let mut words = command.split_ascii_whitespace().skip_while(is_before);
        let Some(program) = words.next() else {
            continue;
        };
        if traits.has_program(program) != Some(false) || subject.mounts.find(program).is_some() {
            continue;
        }
        let right = traits
            .tool(name(program))
            .unwrap_or_else(|| "nc -z localhost PORT".into());
        let problem = if probe.is_vital {
            probe_lacks_program(program, &right)
        } else {
            healthcheck_lacks_program(program, &right)
        };
        into.push(ConfigFinding::new(&probe.command.place, problem));
    }
}

fn name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
