//! Checks the format commands in a script that no container runs, such as a node's start script.
//!
//! A script defines no node here, and changes the verdict on no other file.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::filesystem::clean;

use super::flag_file::{NearbyFiles, script_text};
use crate::container::files::split_path;
use crate::deployed::Rerun;
use crate::discovery::input::{Input, InputResult};
use crate::discovery::request::Inputs;
use crate::discovery::unsupported::{Unsupported, single_finding_result};
use crate::format_command::FormatVariables;
use crate::report::{Checked, Finding};
use crate::script::{Origin, Script, mentions_formatter};

/// `configs` has the paths of all nodes' configurations. Returns `None` for a script without a format
/// that a search has found.
pub(crate) fn check(
    input: &Input,
    configs: &[String],
    has_version: bool,
    inputs: &dyn Inputs,
) -> Option<InputResult> {
    let path = input.path.as_str();
    let folder = clean(split_path(path).0);
    let beside = configs.iter().map(|path| split_path(path));
    let beside = beside.filter(|(other, _)| clean(other) == folder);
    let configs: Vec<String> = beside.map(|(_, name)| name.into()).collect();
    let text = script_text(&input.bytes);
    let script = Script {
        text: &text,
        origin: Origin::File {
            has_version,
            configs: &configs,
        },
        variables: &FormatVariables::NONE,
        files: &NearbyFiles { path, inputs },
    };
    let result = mentions_formatter(text.as_bytes()).then(|| script.check(inputs));
    let checked = match result.filter(|result| result.has_format) {
        Some(result) => {
            let findings = result.problems.into_iter().map(|(line, problem)| {
                Finding::from_diagnostic(&problem.at(&Place::line(path, line.saturating_add(1))))
            });
            Checked {
                // The walk does not tell whether the script goes on after a failed format.
                deployed: NearbyFiles { path, inputs }.deployed(result.commands, Rerun::Optional),
                ..Checked::with(0, findings.collect())
            }
        }
        None if input.is_explicit => single_finding_result(&Unsupported::Script.note(path)),
        None => return None,
    };
    Some(InputResult {
        position: input.position,
        checked,
    })
}
