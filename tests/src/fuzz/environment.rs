//! Fuzzes the model of the Docker images' start scripts, which turn environment variables into a
//! `server.properties`.

use std::collections::BTreeMap;

use krabka_format_config::image_table::Image;
use krabka_format_config::images::{Container, Variable, run_script};
use krabka_format_config::properties::{ServerProperties, Sources, parse_version};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::java::properties::load;

use super::assert_printable;

/// A container in which only the secrets exist.
struct SecretFiles;

impl Sources for SecretFiles {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        if path.contains("secrets") {
            return Ok(path.into());
        }
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}

/// Checks that no script panics or has a control character in a message, and that Java loads the
/// same entries from the file that is written.
///
/// A `|` or a line end separates the variables, and a `^` stands for a line end in a value. A
/// variable without `=` is not resolved.
pub(super) fn check(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let variable = |(line, text): (usize, &str)| match text.split_once('=') {
        Some((name, value)) => Variable::at(
            Place::line("fuzzed", line),
            name.into(),
            Some(value.replace('^', "\n").into()),
        ),
        None => Variable::at(Place::line("fuzzed", line), text.into(), None),
    };
    let variables: Vec<Variable> = (2..).zip(text.split(['\n', '|'])).map(variable).collect();
    let mut container = Container::at(&Place::Defaults, &variables);
    for (version, files) in [
        ("3.9.1", None),
        ("4.3.1", Some(&SecretFiles as &dyn Sources)),
    ] {
        container.files = files;
        for image in Image::ALL {
            check_image(image, version, &container);
        }
    }
}

fn check_image(image: Image, version: &str, container: &Container<'_>) {
    let dialect = parse_version(version, "the fuzz target").expect("a known release");
    let translation = match run_script(image, dialect, container) {
        Ok(translation) => translation,
        Err(error) => return assert_printable(error.text()),
    };
    for finding in translation
        .script_faults
        .iter()
        .chain(&translation.script_notes)
    {
        assert_printable(finding.text());
    }
    let mut expected = BTreeMap::new();
    for entry in &translation.entries {
        match &entry.value {
            Some(value) => expected.insert(entry.key.clone(), value.to_string()),
            None => expected.remove(&entry.key),
        };
    }
    let file =
        ServerProperties::of_keys(Place::Defaults, translation.entries, dialect, &SecretFiles)
            .store();
    assert_eq!(load(file.as_bytes()), Ok(expected));
}
