//! Expands `-c FILE` for `check`, `dump` and `quorum`, which take paths.
//!
//! The flag is replaced with paths before clap parses the command line, so the sandbox grants the
//! same access as if the user had typed those paths.

use std::ffi::OsString;

use krabka_format_check::properties::Storage;
use krabka_format_command::console::Console;
use krabka_format_command::form::{Form, Inputs};
use krabka_format_command::names;
use krabka_format_formatter::ExitCode;

use crate::commands::configuration::{CommandContext, NodeOptions};
use crate::commands::configured::storage;
use crate::invocation::command;
use crate::operands::as_operand;

/// A command line, split into its `-c` values and the remaining words.
struct ConfigFlags {
    words: Vec<OsString>,
    /// The index in `words` at which the first `-c` stood.
    index: usize,
    files: Vec<String>,
}

impl ConfigFlags {
    /// Returns `None` if there is no `-c` with a value.
    fn extract(inputs: &Inputs) -> Option<Self> {
        let mut words = Vec::new();
        let mut index = None;
        let mut files = Vec::new();
        let mut arguments = inputs.arguments.iter();
        while let Some(word) = arguments.next() {
            let text = word.to_str().unwrap_or_default();
            let joined = ["--config=", "-c="].map(|flag| text.strip_prefix(flag));
            let file = match joined {
                _ if text == "-c" || text == "--config" => arguments.next()?.to_str()?,
                [Some(file), _] | [_, Some(file)] => file,
                _ => {
                    words.push(word.clone());
                    if text == "--" {
                        words.extend(arguments.by_ref().cloned());
                    }
                    continue;
                }
            };
            index.get_or_insert(words.len());
            files.push(file.to_owned());
        }
        Some(Self {
            words,
            index: index?,
            files,
        })
    }

    /// Returns the command line with `paths` in place of the first `-c`.
    fn with_paths(&self, paths: impl Iterator<Item = String>) -> Vec<OsString> {
        let mut words = self.words.clone();
        words.splice(self.index..self.index, paths.map(Into::into));
        words
    }
}

/// Returns the command line with paths in place of `-c`, or `None` if there is nothing to expand.
///
/// # Errors
/// The exit code, if a configuration names no log directories. The reason was printed.
pub(crate) fn expand(
    inputs: &Inputs,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Result<Option<Vec<OsString>>, ExitCode> {
    let Some(name @ (names::CHECK | names::DUMP | names::QUORUM)) = inputs.command() else {
        return Ok(None);
    };
    let Some(flags) = ConfigFlags::extract(inputs) else {
        return Ok(None);
    };
    if name == names::CHECK {
        let operand = |file: &String| {
            if file == "-" {
                file.clone()
            } else {
                as_operand(file)
            }
        };
        return Ok(Some(flags.with_paths(flags.files.iter().map(operand))));
    }
    let mut paths = Vec::new();
    for file in &flags.files {
        // `dump --json` does not print errors as JSON.
        let is_json = name == names::QUORUM && inputs.has("--json");
        let storage = read_log_directories(inputs, file, is_json, form, console)?;
        if name == names::QUORUM || inputs.has("--verify") {
            paths.extend(storage.paths());
        } else {
            // The metadata log directory comes first.
            paths.extend(storage.paths().into_iter().next());
        }
    }
    // A configuration lists all directories of its node, and `--log-dir` tells `quorum` so. That
    // flag conflicts with other operands, hence the trial parse.
    if name == names::QUORUM && flags.files.len() == 1 {
        let words = flags.with_paths(paths.iter().map(|path| format!("--log-dir={path}")));
        if command().try_get_matches_from(&words).is_ok() {
            return Ok(Some(words));
        }
    }
    Ok(Some(
        flags.with_paths(paths.iter().map(|path| as_operand(path))),
    ))
}

fn read_log_directories(
    inputs: &Inputs,
    file: &str,
    is_json: bool,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Result<Storage, ExitCode> {
    let node = NodeOptions {
        config: Some(file.into()),
        ..NodeOptions::default()
    };
    let mut found = None;
    let exit_code =
        CommandContext::run_krabka_format(inputs, node, is_json, form, console, |context| {
            found = Some(storage(context)?);
            Ok(ExitCode::Success)
        });
    found.ok_or(exit_code)
}
