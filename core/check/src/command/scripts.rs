//! Checks the format commands in a script that no container runs, such as a node's start script.
//!
//! A script defines no node here, and changes the verdict on no other file.

use alloc::string::String;

use krabka_format_config::text::TextFile;
use krabka_format_formatter::internal::diagnostics::Place;
use zeroize::Zeroizing;

use super::flag_file::NearbyFiles;
use crate::cluster::Cluster;
use crate::deployment::cross_node::into_result;
use crate::discovery::input::{Input, InputResult};
use crate::discovery::request::Inputs;
use crate::format_command::FormatVariables;
use crate::format_command::script::Script;

/// Returns `None` if there is nothing to report.
pub(crate) fn check(input: &Input, inputs: &dyn Inputs) -> Option<InputResult> {
    let path = input.path.as_str();
    let file = TextFile::lossy(&input.bytes);
    let mut text = Zeroizing::new(String::new());
    for (_, line) in file.lines() {
        // Only a large file has malformed lines, such as an archive after an installer's commands.
        text.extend([str::from_utf8(line).unwrap_or_default(), "\n"]);
    }
    let script = Script {
        text: &text,
        kafka: None,
        variables: &FormatVariables::NONE,
        files: &NearbyFiles { path, inputs },
    };
    let problems = script.check(inputs);
    if problems.is_empty() {
        return None;
    }
    let mut cluster = Cluster::default();
    cluster.register_file(path);
    for (line, problem) in problems {
        let place = Place::line(path, line.saturating_add(1));
        cluster.add_finding(&problem.at(&place));
    }
    Some(InputResult {
        position: input.position,
        checked: into_result(cluster),
    })
}
