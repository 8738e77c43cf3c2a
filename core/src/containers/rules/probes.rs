//! Whether the image has the tools of Kafka that the container's probes run.

use alloc::vec::Vec;

use super::subject::Subject;
use crate::problems::configuration::container as problem;
use crate::rules::configuration::ConfigFinding;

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
            problem::probe_lacks_program(program, &right)
        } else {
            problem::healthcheck_lacks_program(program, &right)
        };
        into.push(ConfigFinding::new(&probe.command.place, problem));
    }
}

fn name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
