//! Reads the keys of a node, and the files and environment variables that they name.

use krabka_format_check::properties::{
    Dialect, Entry, JAVA_OPTIONS, NodeConfig, ParsedConfig, Refusal, Review, ServerProperties,
    Sources as _, Surroundings,
};
use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, Fault};
use krabka_format_formatter::mask::Masked;
use krabka_format_formatter::shown::Shown;
use zeroize::Zeroizing;

use super::call::{Call, Syntax};
use super::environment;
use crate::form::MOST_INPUT_BYTES;
use crate::render::{self, Line};

/// Reads the keys of a file.
fn properties<'a>(
    call: &'a Call<'_>,
    path: &str,
    dialect: Dialect,
) -> Result<ServerProperties<'a>, ConfigFinding> {
    let bytes = call
        .file(path)
        .map_err(|fault| unreadable(call, path, fault))?;
    ServerProperties::of_file(path, bytes, dialect, call)
}

fn unreadable(call: &Call<'_>, path: &str, fault: Fault) -> ConfigFinding {
    let (code, shown) = (fault.code(), Shown(path));
    let text = match fault.kind {
        ErrorKind::NotFound if call.syntax == Syntax::Kafka => {
            format!("java.nio.file.NoSuchFileException: {shown}")
        }
        ErrorKind::FileTooLarge => format!("{shown} is longer than {} MiB", MOST_INPUT_BYTES >> 20),
        _ => fault.at(path).to_string(),
    };
    ConfigFinding::unreadable(path, code, &text)
}

/// The keys of the one node that a command is about.
pub(crate) struct Given<'a> {
    pub(crate) file: ServerProperties<'a>,
    /// The notes on the variables.
    notes: Vec<ConfigFinding>,
}

impl Given<'_> {
    /// Returns the notes on the variables, and on the values that have been read.
    pub(crate) fn findings(&self) -> Vec<ConfigFinding> {
        [self.notes.clone(), self.file.findings()].concat()
    }

    /// Returns the lines of the same notes.
    pub(crate) fn into_notes(self) -> Vec<Line> {
        self.findings().iter().map(line).collect()
    }
}

fn line(finding: &ConfigFinding) -> Line {
    render::placed(&finding.place().to_string(), finding.code(), finding.text())
}

/// Reads the file of `--config` or the variables, and applies each `--override`.
pub(crate) fn given<'a>(call: &'a Call<'_>, dialect: Dialect) -> Result<Given<'a>, Refusal> {
    let (mut file, notes) = if let Some(path) = &call.node.config {
        (properties(call, path, dialect)?, Vec::new())
    } else {
        let translation = environment::translation(call, dialect)?;
        let file = ServerProperties::of_keys(Place::Defaults, translation.entries, dialect, call);
        (file, translation.script_notes)
    };
    let usage = |text: String| Refusal::new(Code::Usage, text).only_ours();
    for pair in &call.node.overrides {
        file.set(Entry::of_override(pair)?);
    }
    if let Some(key) = file.unresolved() {
        return Err(usage(format!(
            "the variable for {} is not UTF-8, or names a command. Pass the value with \
             --override.",
            Masked(key)
        )));
    }
    Ok(Given { file, notes })
}

/// Reads the node's configuration, and prints the notes on it.
pub(crate) fn config(call: &mut Call<'_>, dialect: Dialect) -> Result<ParsedConfig, Refusal> {
    let given = given(call, dialect)?;
    let reading = ParsedConfig::of(&given.file);
    let notes = given.into_notes();
    call.console.print_all(&notes);
    Ok(reading)
}

/// Reads the node's configuration, and applies the rules of `check` on the node's own machine. A
/// refusal of the roles, listeners, directories or quorum ends the command, as it ends a format.
pub(crate) fn reviewed(
    call: &mut Call<'_>,
    dialect: Dialect,
) -> Result<(NodeConfig, Review), Refusal> {
    let given = given(call, dialect)?;
    match ParsedConfig::of(&given.file).config {
        Ok(config) => {
            let mut review = Review::of(given.file, &surroundings(call));
            review.findings.extend(given.notes);
            Ok((config, review))
        }
        Err(refusal) => {
            let notes = given.into_notes();
            call.console.print_all(&notes);
            Err(refusal)
        }
    }
}

/// Returns what `doctor` knows about a node beside its keys. It runs where the node does.
pub(crate) fn surroundings(call: &Call<'_>) -> Surroundings {
    let options = JAVA_OPTIONS.into_iter().filter_map(call.variables);
    let options = Zeroizing::new(options.collect::<Vec<String>>());
    let mut surroundings = Surroundings::default();
    surroundings.java_options = Some(Zeroizing::new(options.join(" ")));
    surroundings.reads_files = true;
    surroundings
}
