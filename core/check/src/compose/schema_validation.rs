//! Validates a project against the Compose schema.
//!
//! Compose rejects the whole file for a wrong key or type in any service, so every service is
//! validated, not only those that run Kafka.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::vec::Vec;

use krabka_format_config::definitions::typos::is_within_edit_distance;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::project::Project;
use super::schema::{DOCUMENT, Keys, SERVICE, Shape};
use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;
use crate::container::limits::MAX_DEPTH;
use crate::container::reference::KafkaImage;
use crate::container::yaml::Yaml;

declare_rules! {
    fn key_misspelt(key: &str, meant: StaticText) {
        name: "compose/key-misspelt",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses the key {key}.",
        help: "Did you mean {meant}?",
    }

    fn key_misplaced(key: &str) {
        name: "compose/key-misplaced",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses the key {key} here.",
        help: "Check its indentation.",
    }

    fn key_unknown(key: &str) {
        name: "compose/key-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: the key {key}, which Compose refuses unless it is newer than this \
                  program.",
        help: "Prefix custom keys with x-.",
    }

    fn key_missing(subject: &str, key: StaticText) {
        name: "compose/key-missing",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses {subject} without {key}.",
        advice: "Add the missing key, or correct its indentation.",
    }

    fn type_wrong(found: StaticText, subject: &str, advice: StaticText) {
        name: "compose/type-wrong",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses {found} as {subject}.",
        help: "{advice}.",
        advice: "Write the value with the type that the finding names, and check its indentation.",
    }

    fn word_unknown(subject: &str, words: StaticText) {
        name: "compose/word-unknown",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses this {subject}.",
        help: "Write one of {words}.",
    }

    fn service_name_malformed() {
        name: "compose/service-name-malformed",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses this service name.",
        help: "Use only letters, digits and ._-.",
    }

    pub(super) fn item_is_map() {
        name: "compose/item-is-map",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses this item.",
        help: "Write NAME=VALUE, and quote an item that contains `: `.",
    }
}

/// A key of at least this length may have two typos. A shorter key may have one.
const LONG_KEY_LENGTH: usize = 9;

/// Returns whether a service has a known image of Kafka or the roles of a node, also below a
/// misspelt `services`.
pub(super) fn is_about_kafka(project: &Project, files: &FileCache<'_>) -> bool {
    let is_node = |definition: &ScopedValue| {
        let image = definition.get("image").and_then(|own| own.text(files).ok());
        let has_roles = |environment: &Yaml| {
            let items = environment.one_or_more().iter().filter_map(Yaml::text);
            let mut names = items.chain(environment.pairs().map(|(name, _)| name));
            names.any(|name| name.contains("_PROCESS_ROLES"))
        };
        image.is_some_and(|image| KafkaImage::parse(&image.text).is_some())
            || definition.yaml.get("environment").is_some_and(has_roles)
    };
    let has_misspelt_node = |document: &ScopedValue| {
        let mut pairs = document.yaml.pairs();
        pairs.any(|(key, services)| {
            nearest_key(key, DOCUMENT) == Some("services")
                && services
                    .pairs()
                    .any(|(_, own)| is_node(&document.scope.with(own)))
        })
    };
    let mut definitions = project.services.values().flat_map(|own| &own.definitions);
    definitions.any(is_node) || project.documents.iter().any(has_misspelt_node)
}

/// Fails with the first error, or returns the notes. `is_partial` is true if the project is an
/// overlay for a file that was not read.
pub(super) fn check(project: &Project, is_partial: bool) -> Result<Vec<Diagnostic>, Diagnostic> {
    let mut validator = SchemaValidator::default();
    for (index, document) in project.documents.iter().enumerate() {
        validator.is_merged = is_partial || index > 0;
        if !document.yaml.is_map() {
            let advice = StaticText("Remove it, or the --- before it");
            let problem = type_wrong(describe_type(&document.yaml), "a document", advice);
            return Err(finding_at(&document.yaml, problem));
        }
        validator.check_value(&document.yaml, Shape::Fields(DOCUMENT), "a document")?;
    }
    for service in project.services.values() {
        validator.check_service(service, is_partial)?;
    }
    Ok(validator.notes)
}

#[derive(Default)]
struct SchemaValidator {
    /// True if Compose merges the current value with another before validating it, so that it may
    /// be incomplete.
    is_merged: bool,
    notes: Vec<Diagnostic>,
}

impl SchemaValidator {
    fn check_service(&mut self, service: &Service, is_partial: bool) -> Result<(), Diagnostic> {
        let is_name_char = |next: char| next.is_ascii_alphanumeric() || "._-".contains(next);
        if !service.name.chars().all(is_name_char) {
            let problem = service_name_malformed();
            return Err(problem.at(&service.place));
        }
        if matches!(&*service.name, "volumes" | "networks") && !service.can_run() {
            let problem = key_misplaced(&service.name);
            return Err(problem.at(&service.place));
        }
        let has_unknown_base = is_partial || service.unread_definition.is_some();
        let mut earlier = BTreeSet::new();
        for (index, ScopedValue { yaml, .. }) in service.definitions.iter().enumerate() {
            self.is_merged = yaml.is_null() && (has_unknown_base || index > 0);
            self.check_value(yaml, Shape::MapOf(&Shape::Any), "a service")?;
            // Compose validates a base only after merging it with the definitions that extend it.
            let later = service.definitions.iter().skip(index.saturating_add(1));
            let extenders = later.take_while(|own| own.yaml.get("extends").is_some());
            let extenders: Vec<&ScopedValue> = extenders.take(MAX_DEPTH).collect();
            for (key, value) in yaml.pairs() {
                let is_overridden = extenders.iter().any(|own| own.yaml.get(key).is_some());
                self.is_merged = !earlier.insert(key) || has_unknown_base;
                if !is_overridden {
                    self.check_field(key, value, SERVICE)?;
                }
            }
        }
        Ok(())
    }

    fn check_field(&mut self, key: &str, value: &Yaml, keys: Keys) -> Result<(), Diagnostic> {
        if key.starts_with("x-") || value.is_reset() {
            return Ok(());
        }
        if let Some(shape) = keys.get(key) {
            return self.check_value(value, shape, key);
        }
        // Report only the name, since the rest may be the secret value of a variable.
        let name = key.split(['=', ':', ' ']).next().unwrap_or_default();
        // A variable, a service or a key from another level cannot be a key of a newer Compose.
        let is_key_char =
            |next: char| next.is_ascii_lowercase() || next.is_ascii_digit() || next == '_';
        let is_misplaced = !key.chars().all(is_key_char)
            || value.get("image").is_some()
            || SERVICE.get(key).is_some();
        match nearest_key(key, keys) {
            Some(suggestion) => Err(finding_at(
                value,
                key_misspelt(name, StaticText(suggestion)),
            )),
            None if is_misplaced => Err(finding_at(value, key_misplaced(name))),
            None => {
                let place = value.place.clone().with_key(name);
                self.notes.push(key_unknown(name).at(&place));
                Ok(())
            }
        }
    }

    /// Checks a value. `subject` names it in a message.
    fn check_value(&mut self, value: &Yaml, shape: Shape, subject: &str) -> Result<(), Diagnostic> {
        // Merging drops a null value, and turns a string into a list.
        let is_fixed_by_merge =
            value.is_null() || (value.text().is_some() && !value.is_number_or_bool);
        if value.is_reset() || (self.is_merged && is_fixed_by_merge) {
            return Ok(());
        }
        match matching_shape(value, shape) {
            None => Err(finding_at(value, wrong_type(value, shape, subject))),
            Some(Shape::List(inner)) => {
                let subject = format!("an item of {subject}");
                let mut items = value.items().iter();
                items.try_for_each(|item| self.check_value(item, *inner, &subject))
            }
            Some(Shape::MapOf(inner)) => {
                let subject = format!("an entry of {subject}");
                let mut pairs = value.pairs();
                pairs.try_for_each(|(_, entry)| self.check_value(entry, *inner, &subject))
            }
            Some(Shape::Fields(keys)) => {
                let mut required = keys.required.iter();
                let missing = required.find(|key| !self.is_merged && value.get(key).is_none());
                // `- 9092: 9092` is a map by mistake.
                if missing.is_some()
                    && value
                        .pairs()
                        .all(|(key, _)| nearest_key(key, keys).is_none())
                    && matches!(usual_shape(shape), Shape::Text | Shape::Scalar)
                {
                    return Err(finding_at(value, wrong_type(value, shape, subject)));
                }
                for (key, field) in value.pairs() {
                    self.check_field(key, field, keys)?;
                }
                missing.map_or(Ok(()), |key| {
                    Err(finding_at(value, key_missing(subject, StaticText(key))))
                })
            }
            Some(Shape::Enum(words)) => {
                let text = value.text().unwrap_or_default();
                if text.contains('$') || words.split(", ").any(|word| word == text) {
                    return Ok(());
                }
                Err(finding_at(value, word_unknown(subject, StaticText(words))))
            }
            Some(_) => Ok(()),
        }
    }
}

fn finding_at(value: &Yaml, problem: Diagnostic) -> Diagnostic {
    problem.at(&value.place)
}

/// Returns the shape, or the one of its alternatives, that has the type of the value.
fn matching_shape(value: &Yaml, shape: Shape) -> Option<Shape> {
    let fits = match shape {
        Shape::Either(shapes) => {
            return shapes
                .iter()
                .find_map(|shape| matching_shape(value, *shape));
        }
        Shape::Any => true,
        Shape::Null => value.is_null(),
        Shape::Text | Shape::Enum(_) => value.text().is_some() && !value.is_number_or_bool,
        Shape::Scalar => value.text().is_some(),
        Shape::List(_) => value.is_list(),
        Shape::MapOf(_) | Shape::Fields(_) => value.is_map(),
    };
    fits.then_some(shape)
}

/// Returns the shape itself, or the usual one of its alternatives.
fn usual_shape(shape: Shape) -> Shape {
    match shape {
        Shape::Either([first, ..]) => *first,
        other => other,
    }
}

fn describe_type(value: &Yaml) -> StaticText {
    StaticText(match value.text() {
        Some("true" | "false") if value.is_number_or_bool => "a boolean",
        Some(_) if value.is_number_or_bool => "a number",
        Some(_) => "a string",
        None if value.is_map() => "a map",
        None if value.is_list() => "a list",
        None => "an empty value",
    })
}

fn wrong_type(value: &Yaml, shape: Shape, subject: &str) -> Diagnostic {
    let advice = match usual_shape(shape) {
        _ if value.is_null() => "Fill it in, or remove it",
        Shape::List(_) if subject == "environment" => {
            "Write each variable as `- NAME=VALUE` or as `NAME: VALUE`"
        }
        Shape::List(_) => "Write a list, with a dash and a space before each item",
        Shape::MapOf(_) | Shape::Fields(_) => {
            "Write a map, whose lines are KEY: VALUE without a dash"
        }
        _ if value.is_map() && subject == "an item of environment" => {
            return item_is_map();
        }
        _ if value.is_map() => "Write a string, and quote it if it has a space after a colon",
        _ if value.is_list() => "Write a single string, and quote it if it begins with [",
        _ => "Quote it",
    };
    type_wrong(describe_type(value), subject, StaticText(advice))
}

/// Returns the known key with the fewest typos, ignoring case and treating `-` as `_`.
fn nearest_key(key: &str, keys: Keys) -> Option<&'static str> {
    let key = key.to_ascii_lowercase().replace('-', "_");
    let max_typos = if key.len() < LONG_KEY_LENGTH { 1 } else { 2 };
    (0..=max_typos).find_map(|typos| {
        let mut names = keys.names();
        names.find(|name| is_within_edit_distance(key.as_bytes(), name.as_bytes(), typos))
    })
}
