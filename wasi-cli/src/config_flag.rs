//! `-c FILE` for the commands that take paths. It is replaced before the command line is parsed, so the
//! sandbox grants only what those paths would get.

use std::ffi::OsString;

use krabka_format_check::properties::Storage;
use krabka_format_formatter::ExitCode;

use crate::commands::configuration::{Call, NodeOptions};
use crate::commands::configured::storage;
use crate::console::Console;
use crate::form::{Form, Inputs};
use crate::invocation::command;
use crate::operands::as_operand;

/// A command line without its `-c`.
struct Split {
    words: Vec<OsString>,
    /// The place of the first `-c`.
    place: usize,
    files: Vec<String>,
}

impl Split {
    /// Returns `None` if there is no `-c` with a value.
    fn of(inputs: &Inputs) -> Option<Self> {
        let (mut words, mut place, mut files) = (Vec::new(), None, Vec::new());
        let mut given = inputs.arguments.iter();
        while let Some(word) = given.next() {
            let text = word.to_str().unwrap_or_default();
            let joined = ["--config=", "-c="].map(|flag| text.strip_prefix(flag));
            let file = match joined {
                _ if text == "-c" || text == "--config" => given.next()?.to_str()?,
                [Some(file), _] | [_, Some(file)] => file,
                _ => {
                    words.push(word.clone());
                    if text == "--" {
                        words.extend(given.by_ref().cloned());
                    }
                    continue;
                }
            };
            place.get_or_insert(words.len());
            files.push(file.to_owned());
        }
        Some(Self {
            words,
            place: place?,
            files,
        })
    }

    fn with(&self, paths: impl Iterator<Item = String>) -> Vec<OsString> {
        let mut words = self.words.clone();
        words.splice(self.place..self.place, paths.map(Into::into));
        words
    }
}

/// Returns the words that stand for a command line with `-c`, or `None` if it needs no others.
///
/// # Errors
/// The exit code, if a configuration names no log directories. The reason was printed.
pub(crate) fn replaced(
    inputs: &Inputs,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Result<Option<Vec<OsString>>, ExitCode> {
    let (Some(name @ ("check" | "dump" | "quorum")), Some(split)) =
        (inputs.command(), Split::of(inputs))
    else {
        return Ok(None);
    };
    if name == "check" {
        let operand = |file: &String| {
            if file == "-" {
                file.clone()
            } else {
                as_operand(file)
            }
        };
        return Ok(Some(split.with(split.files.iter().map(operand))));
    }
    let mut paths = Vec::new();
    for file in &split.files {
        // A dump has no object for a refusal.
        let is_json = name == "quorum" && inputs.has("--json");
        let storage = read(inputs, file, is_json, form, console)?;
        if name == "quorum" || inputs.has("--verify") {
            paths.extend(storage.paths());
        } else {
            // The metadata log directory comes first.
            paths.extend(storage.paths().into_iter().next());
        }
    }
    // A configuration has all directories of its node, which `--log-dir` says too.
    if name == "quorum" && split.files.len() == 1 {
        let words = split.with(paths.iter().map(|path| format!("--log-dir={path}")));
        if command().try_get_matches_from(&words).is_ok() {
            return Ok(Some(words));
        }
    }
    Ok(Some(split.with(paths.iter().map(|path| as_operand(path)))))
}

fn read(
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
    let exit_code = Call::of_krabka_format(inputs, node, is_json, form, console, |call| {
        found = Some(storage(call)?);
        Ok(ExitCode::Success)
    });
    found.ok_or(exit_code)
}
