//! Recognises the init script of Bitnami's chart by the digests of its steps.
//!
//! A script with any modified command is not recognised, so it is never emulated wrongly.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use sha2::{Digest as _, Sha256};

/// A part of the script, in the order in which the chart writes them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ScriptStep {
    Helpers,
    DefineExternal,
    DefineTls,
    OpenSasl,
    BrokerPassword,
    BrokerSecret,
    ControllerPassword,
    ControllerSecret,
    ClientPasswords,
    CloseSasl,
    /// Copies the template, and adds the node id. Since chart 32, also lists the initial voters.
    Identity,
    Advertise,
    External,
    Tls,
    Sasl,
    /// Appends the keys of a Secret.
    Finish,
}

/// The lines of a step in some versions of the chart.
pub(super) struct StepVariant {
    step: ScriptStep,
    lines: usize,
    /// The first 128 bits of the SHA-256 of the lines.
    digest: u128,
}

pub(super) const fn part(step: ScriptStep, lines: usize, digest: u128) -> StepVariant {
    StepVariant {
        step,
        lines,
        digest,
    }
}

/// The text before and after each value that Helm fills in. `scripts/chart-digests` has the same
/// list.
const AROUND_VALUES: [[&str; 2]; 4] = [
    ["i < ", "; "],
    ["NAME}.", "-${POD_ROLE}"],
    ["-headless.", "\""],
    ["\\1,", "://"],
];

/// A recognised script: its steps, and the values that Helm filled in.
#[derive(Debug, Default)]
pub(super) struct Script {
    steps: BTreeSet<ScriptStep>,
    /// The number of controllers, from chart 32 on.
    pub(super) controllers: Option<String>,
    /// The name of the release, before chart 32.
    pub(super) release: Option<String>,
    /// The domain of the Services, before chart 32.
    pub(super) domain: Option<String>,
    /// The name of the listener for outside clients, before chart 32.
    pub(super) external_listener: Option<String>,
}

impl Script {
    /// Returns `None` unless the text consists of known parts that fit together.
    pub(super) fn recognize(text: &str, parts: &[StepVariant]) -> Option<Self> {
        let mut script = Self::default();
        let mut lines = Vec::<String>::new();
        for line in text.split('\n').map(|line| line.trim_start_matches(' ')) {
            let is_continued = lines.last().is_some_and(|last| last.ends_with("\\\n"));
            if is_continued || !(line.is_empty() || line.starts_with('#')) {
                lines.push(script.extract_values(line)?);
            }
        }
        let mut rest = lines.as_slice();
        for part in parts {
            if let Some((step_lines, after)) = rest.split_at_checked(part.lines)
                && script.steps.last() < Some(&part.step)
                && digest(step_lines) == Some(part.digest)
            {
                script.steps.insert(part.step);
                rest = after;
            }
        }
        (rest.is_empty() && script.is_complete()).then_some(script)
    }

    /// Returns whether the script is from chart 32, the first to contain the controller count.
    pub(super) const fn is_chart_32(&self) -> bool {
        self.controllers.is_some()
    }

    pub(super) fn has(&self, step: ScriptStep) -> bool {
        self.steps.contains(&step)
    }

    /// Stores the values that Helm filled into a line, and replaces each with `*`. Returns `None`
    /// if a value is already `*`.
    fn extract_values(&mut self, line: &str) -> Option<String> {
        let mut line = format!("{line}\n");
        let values = [
            &mut self.controllers,
            &mut self.release,
            &mut self.domain,
            &mut self.external_listener,
        ];
        let is_plain = |next: char| next.is_ascii_alphanumeric() || "._-".contains(next);
        for ([before, after], slot) in AROUND_VALUES.into_iter().zip(values) {
            let Some((front, (value, back))) = line
                .split_once(before)
                .and_then(|(front, rest)| Some((front, rest.split_once(after)?)))
            else {
                continue;
            };
            if value == "*" {
                return None;
            } else if !value.is_empty() && value.chars().all(is_plain) {
                *slot = Some(value.into());
                line = [front, before, "*", after, back].concat();
            }
        }
        Some(line)
    }

    /// Returns whether the script has all mandatory steps, and defines each function that it calls.
    fn is_complete(&self) -> bool {
        let has_password = self
            .steps
            .range(ScriptStep::BrokerPassword..ScriptStep::CloseSasl)
            .next()
            .is_some();
        let sasl_steps = [
            ScriptStep::OpenSasl,
            ScriptStep::CloseSasl,
            ScriptStep::Sasl,
        ];
        [
            ScriptStep::Helpers,
            ScriptStep::Identity,
            ScriptStep::Finish,
        ]
        .iter()
        .all(|step| self.has(*step))
            && sasl_steps
                .iter()
                .all(|step| self.has(*step) == has_password)
            && self.has(ScriptStep::DefineTls) == self.has(ScriptStep::Tls)
            && (self.has(ScriptStep::DefineExternal) || !self.has(ScriptStep::External))
    }
}

fn digest(lines: &[String]) -> Option<u128> {
    let mut hash = Sha256::new();
    for line in lines {
        hash.update(line);
    }
    hash.finalize()
        .first_chunk()
        .copied()
        .map(u128::from_be_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "# A comment\none\n\n  two i < 3; x\nthree\n";

    /// The digests are from `printf 'one\n' | sha256sum`, and so on.
    const PARTS: [StepVariant; 3] = [
        part(
            ScriptStep::Helpers,
            1,
            0x2c8b_08da_5ce6_0398_e1f1_9af0_e5dc_cc74,
        ),
        part(
            ScriptStep::Identity,
            1,
            0xc8f3_b26f_6d07_84f5_2735_a101_909a_63da,
        ),
        part(
            ScriptStep::Finish,
            1,
            0xf693_6912_1844_81f5_edd4_c304_ce27_c5a1,
        ),
    ];

    #[test]
    fn extracts_values_from_known_script() {
        let script = Script::recognize(TEXT, &PARTS).expect("a known script");
        assert_eq!(script.controllers.as_deref(), Some("3"));
    }

    #[test]
    fn rejects_modified_script() {
        for [old, new] in [
            ["one\n", ""],
            ["three", "three\nfour"],
            ["3", "$N"],
            ["3", "*"],
            ["two", "Two"],
            ["one", "three\none"],
        ] {
            assert!(
                Script::recognize(&TEXT.replace(old, new), &PARTS).is_none(),
                "{new}"
            );
        }
    }
}
