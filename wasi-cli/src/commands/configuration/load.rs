//! Loads a node's configuration from `server.properties` or the environment.

use krabka_format_config::mask::Masked;
use krabka_format_config::properties::{
    Dialect, Entry, JAVA_OPTIONS, NodeConfig, NodeEnvironment, ParsedConfig, Review,
    ServerProperties, Sources as _, Storage,
};
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, Fault};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::filesystem::MAX_INPUT_BYTES;
use krabka_format_formatter::internal::shown::Shown;
use zeroize::Zeroizing;

use super::context::{CommandContext, Syntax};
use super::{environment, kafka_version};
use crate::render::{self, Line};

fn read_file<'a>(
    context: &'a CommandContext<'_>,
    path: &str,
    dialect: Dialect,
) -> Result<ServerProperties<'a>, Diagnostic> {
    let bytes = context
        .file(path)
        .map_err(|fault| unreadable(context, path, fault))?;
    ServerProperties::of_file(path, bytes, dialect, context)
}

fn unreadable(context: &CommandContext<'_>, path: &str, fault: Fault) -> Diagnostic {
    // An oversized file is a mistaken argument, as for `check`, and says nothing about a disk.
    let code = match fault.kind {
        ErrorKind::FileTooLarge => Code::Usage,
        _ => fault.code(),
    };
    let shown = Shown(path);
    let text = match fault.kind {
        ErrorKind::NotFound if context.syntax == Syntax::Kafka => {
            format!("java.nio.file.NoSuchFileException: {shown}")
        }
        ErrorKind::FileTooLarge => format!("{shown} is longer than {} MiB", MAX_INPUT_BYTES >> 20),
        _ => fault.at(path).to_string(),
    };
    Diagnostic::unreadable(path, code, &text)
}

/// A node's properties, with the overrides applied.
pub(crate) struct LoadedProperties<'a> {
    pub(crate) file: ServerProperties<'a>,
    /// The notes from translating environment variables.
    pub(crate) notes: Vec<Diagnostic>,
}

impl LoadedProperties<'_> {
    /// Renders the notes on the variables, and on the values that have been read.
    pub(crate) fn into_note_lines(self) -> Vec<Line> {
        self.notes
            .iter()
            .chain(&self.file.findings())
            .map(note_line)
            .collect()
    }
}

fn note_line(finding: &Diagnostic) -> Line {
    render::finding_at(&finding.place().to_string(), finding.code(), finding.text())
}

/// Reads the file of `--config` or the variables, and applies each `--override`.
pub(crate) fn properties<'a>(
    context: &'a CommandContext<'_>,
    dialect: Dialect,
) -> Result<LoadedProperties<'a>, Diagnostic> {
    let (mut file, notes) = if let Some(path) = &context.node.config {
        (read_file(context, path, dialect)?, Vec::new())
    } else {
        let translation = environment::translation(context, dialect)?;
        let file =
            ServerProperties::of_keys(Place::Defaults, translation.entries, dialect, context);
        (file, translation.script_notes)
    };
    let usage = |text: String| Diagnostic::new(Code::Usage, text).stricter_than_kafka();
    for pair in &context.node.overrides {
        file.set(Entry::of_override(pair)?);
    }
    if let Some(key) = file.unresolved() {
        return Err(usage(format!(
            "the variable for {} is not UTF-8, or names a command. Pass the value with \
             --override.",
            Masked(key)
        )));
    }
    Ok(LoadedProperties { file, notes })
}

/// Reads the node's configuration, and prints the notes on it.
pub(crate) fn parsed_config(
    context: &mut CommandContext<'_>,
    dialect: Dialect,
) -> Result<ParsedConfig, Diagnostic> {
    let loaded = properties(context, dialect)?;
    let parsed = ParsedConfig::of(&loaded.file);
    let notes = loaded.into_note_lines();
    context.console.print_all(&notes);
    Ok(parsed)
}

/// Reads the node's configuration, and applies the rules of `check` on the node's own machine. Like
/// a format, fails if the roles, listeners, directories or quorum are invalid.
pub(crate) fn reviewed_config(
    context: &mut CommandContext<'_>,
    dialect: Dialect,
) -> Result<(NodeConfig, Review), Diagnostic> {
    let mut loaded = properties(context, dialect)?;
    match ParsedConfig::of(&loaded.file).config {
        Ok(config) => {
            let mut review = Review::from_borrowed(&mut loaded.file, &node_environment(context));
            config.judge_secrets(&loaded.file, &mut review.findings);
            review.findings.extend(loaded.notes);
            Ok((config, review))
        }
        Err(refusal) => {
            let notes = loaded.into_note_lines();
            context.console.print_all(&notes);
            Err(refusal)
        }
    }
}

/// Describes the node's environment for the rules. The command runs on the node's machine, so the
/// JVM options and the files that the configuration names are available.
pub(crate) fn node_environment(context: &CommandContext<'_>) -> NodeEnvironment {
    let options = JAVA_OPTIONS.into_iter().filter_map(context.variables);
    let options = Zeroizing::new(options.collect::<Vec<String>>());
    NodeEnvironment {
        java_options: Some(Zeroizing::new(options.join(" "))),
        reads_files: true,
        ..NodeEnvironment::default()
    }
}

/// Returns the directories of the configuration, unless Kafka's tool is known to refuse it.
pub(crate) fn storage(context: &mut CommandContext<'_>) -> Result<Storage, Diagnostic> {
    let dialect = kafka_version::detect(context)?.dialect;
    let directories = parsed_config(context, dialect)?.into_directories()?;
    if let Some(note) = &directories.waived {
        context.console.print(&render::line_of(note));
    }
    Ok(directories.storage)
}
