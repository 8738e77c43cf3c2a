//! Reads a `server.properties`, and the files and environment variables that it names.

use krabka_format_core::config::{
    Dialect, Reading, Refusal, RefusedLine, ServerProperties, Sources, ValueNote,
};
use krabka_format_core::filesystem::{ErrorKind, Fault};
use krabka_format_core::shown::Shown;

use super::Call;
use super::arguments::Flag;
use crate::process::MOST_INPUT_BYTES;
use crate::render;

impl Sources for Call<'_> {
    fn variable(&self, name: &str) -> Option<String> {
        (self.variables)(name)
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.form.read_input_file(path, MOST_INPUT_BYTES)
    }
}

/// Reads the keys of a file.
pub(super) fn properties<'a>(
    call: &'a Call<'_>,
    path: &str,
    dialect: Dialect,
) -> Result<ServerProperties<'a>, RefusedLine> {
    let bytes = call.file(path).map_err(|fault| unreadable(path, fault))?;
    ServerProperties::parse(path, bytes, dialect, call)
}

pub(super) fn unreadable(path: &str, fault: Fault) -> RefusedLine {
    let (code, shown) = (fault.code(), Shown(path));
    let text = match fault.kind {
        ErrorKind::NotFound => format!("java.nio.file.NoSuchFileException: {shown}"),
        ErrorKind::FileTooLarge => format!("{shown} is longer than {} MiB", MOST_INPUT_BYTES >> 20),
        _ => fault.at(path).to_string(),
    };
    Refusal::new(code, text).in_line(1)
}

/// Reads the file of `--config`, and prints the notes on it.
pub(super) fn config(call: &mut Call<'_>, dialect: Dialect) -> Result<Reading, Refusal> {
    let path = call.arguments.get(Flag::Config).unwrap_or_default();
    let file = properties(call, path, dialect)?;
    let reading = Reading::of(&file);
    let notes = file.into_notes();
    for note in notes {
        let line = render::located(path, note.line, ValueNote::CODE, &note.text);
        call.console.print(&line);
    }
    Ok(reading)
}

/// Prints a note for each value in the file of `--config` that Kafka refuses.
pub(super) fn note_refused_values(call: &mut Call<'_>, reading: &Reading) {
    let path = call.arguments.get(Flag::Config).unwrap_or_default();
    for RefusedLine { line, refusal, .. } in &reading.refused_values {
        let note = render::located(path, *line, refusal.code, &refusal.text);
        call.console.print(&note);
    }
}
