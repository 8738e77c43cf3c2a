//! The keys and types for which Compose refuses a whole file, whichever service has them.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::definitions::near::is_within;
use krabka_format_formatter::diagnostics::Problem;

use super::project::Project;
use super::service::{ScopedValue, Service};
use super::shape::{DOCUMENT, Keys, SERVICE, Shape};
use crate::container::files::FileCache;
use crate::container::limits::MOST_DEPTH;
use crate::container::reference::Reference;
use crate::container::yaml::Yaml;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn key_misspelt(key: &str, meant: Words) {
        name: "compose/key-misspelt",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses the key {key}.",
        help: "Did you mean {meant}?",
    }

    fn key_misplaced(key: &str) {
        name: "compose/key-misplaced",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses the key {key} here.",
        help: "Check its indentation.",
    }

    fn key_unknown(key: &str) {
        name: "compose/key-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: Compose 5.5 refuses the key {key}, but a newer version may accept \
                  it.",
        help: "Prefix custom keys with x-.",
    }

    fn key_missing(subject: &str, key: Words) {
        name: "compose/key-missing",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses {subject} without {key}.",
        advice: "Add the missing key, or correct its indentation.",
    }

    fn type_wrong(found: Words, subject: &str, advice: Words) {
        name: "compose/type-wrong",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses {found} as {subject}.",
        help: "{advice}.",
        advice: "Write the value with the type that the finding names, and check its indentation.",
    }

    fn word_unknown(subject: &str, words: Words) {
        name: "compose/word-unknown",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses this {subject}.",
        help: "Write one of {words}.",
    }

    fn service_name_malformed() {
        name: "compose/service-name-malformed",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses this service name.",
        help: "Use only letters, digits and ._-.",
    }

    pub(super) fn item_is_map() {
        name: "compose/item-is-map",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses this item.",
        help: "Write NAME=VALUE, and quote an item that contains `: `.",
    }
}

/// A key of this length may have two slips. A shorter one may have one.
const LONG_KEY: usize = 9;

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
        image.is_some_and(|image| Reference::parse(&image.text).is_some())
            || definition.yaml.get("environment").is_some_and(has_roles)
    };
    let has_misspelt_node = |document: &ScopedValue| {
        let mut pairs = document.yaml.pairs();
        pairs.any(|(key, services)| {
            nearest(key, DOCUMENT) == Some("services")
                && services
                    .pairs()
                    .any(|(_, own)| is_node(&document.scope.with(own)))
        })
    };
    let mut definitions = project.services.values().flat_map(|own| &own.definitions);
    definitions.any(is_node) || project.documents.iter().any(has_misspelt_node)
}

/// Fails with the first fault, or returns the notes. `is_part` is true if the project changes
/// another file.
pub(super) fn check(project: &Project, is_part: bool) -> Result<Vec<ConfigFinding>, ConfigFinding> {
    let mut walk = SchemaWalk::default();
    for (index, document) in project.documents.iter().enumerate() {
        walk.is_merged = is_part || index > 0;
        if !document.yaml.is_map() {
            let advice = Words("Remove it, or the --- before it");
            let found = type_wrong(kind(&document.yaml), "a document", advice);
            return Err(refusal(&document.yaml, found));
        }
        walk.value(&document.yaml, Shape::Fields(DOCUMENT), "a document")?;
    }
    for service in project.services.values() {
        walk.service(service, is_part)?;
    }
    Ok(walk.notes)
}

#[derive(Default)]
struct SchemaWalk {
    /// True if Compose merges the value with another before it looks, so that it may lack parts.
    is_merged: bool,
    notes: Vec<ConfigFinding>,
}

impl SchemaWalk {
    fn service(&mut self, service: &Service, is_part: bool) -> Result<(), ConfigFinding> {
        let is_of_name = |next: char| next.is_ascii_alphanumeric() || "._-".contains(next);
        if !service.name.chars().all(is_of_name) {
            let found = service_name_malformed();
            return Err(ConfigFinding::new(&service.place, found));
        }
        if matches!(&*service.name, "volumes" | "networks") && !service.can_run() {
            let found = key_misplaced(&service.name);
            return Err(ConfigFinding::new(&service.place, found));
        }
        let is_open = is_part || service.unread_base.is_some();
        let mut earlier = BTreeSet::new();
        for (index, ScopedValue { yaml, .. }) in service.definitions.iter().enumerate() {
            self.is_merged = yaml.is_null() && (is_open || index > 0);
            self.value(yaml, Shape::Named(&Shape::Any), "a service")?;
            // Compose looks at a base only together with the definitions that extend it.
            let later = service.definitions.iter().skip(index.saturating_add(1));
            let heirs = later.take_while(|own| own.yaml.get("extends").is_some());
            let heirs: Vec<&ScopedValue> = heirs.take(MOST_DEPTH).collect();
            for (key, value) in yaml.pairs() {
                let is_changed = heirs.iter().any(|own| own.yaml.get(key).is_some());
                self.is_merged = !earlier.insert(key) || is_open;
                if !is_changed {
                    self.field(key, value, SERVICE)?;
                }
            }
        }
        Ok(())
    }

    fn field(&mut self, key: &str, value: &Yaml, keys: Keys) -> Result<(), ConfigFinding> {
        if key.starts_with("x-") || value.is_reset() {
            return Ok(());
        }
        if let Some(shape) = keys.get(key) {
            return self.value(value, shape, key);
        }
        // The rest may be the value of a variable.
        let name = key.split(['=', ':', ' ']).next().unwrap_or_default();
        // No later Compose has a key of these kinds: a variable, a service, or one of another level.
        let is_of_key =
            |next: char| next.is_ascii_lowercase() || next.is_ascii_digit() || next == '_';
        let is_misplaced = !key.chars().all(is_of_key)
            || value.get("image").is_some()
            || SERVICE.get(key).is_some();
        match nearest(key, keys) {
            Some(meant) => Err(refusal(value, key_misspelt(name, Words(meant)))),
            None if is_misplaced => Err(refusal(value, key_misplaced(name))),
            None => {
                let place = value.place.clone().of_key(name);
                self.notes
                    .push(ConfigFinding::new(&place, key_unknown(name)));
                Ok(())
            }
        }
    }

    /// Checks a value. `subject` names it in a message.
    fn value(&mut self, value: &Yaml, shape: Shape, subject: &str) -> Result<(), ConfigFinding> {
        // A merge drops a key without a value, and makes a list of a text.
        let is_mended = value.is_null() || (value.text().is_some() && !value.is_typed);
        if value.is_reset() || (self.is_merged && is_mended) {
            return Ok(());
        }
        match fitting(value, shape) {
            None => Err(refusal(value, wrong_type(value, shape, subject))),
            Some(Shape::List(inner)) => {
                let subject = format!("an item of {subject}");
                let mut items = value.items().iter();
                items.try_for_each(|item| self.value(item, *inner, &subject))
            }
            Some(Shape::Named(inner)) => {
                let subject = format!("an entry of {subject}");
                let mut pairs = value.pairs();
                pairs.try_for_each(|(_, entry)| self.value(entry, *inner, &subject))
            }
            Some(Shape::Fields(keys)) => {
                let mut required = keys.required.iter();
                let missing = required.find(|key| !self.is_merged && value.get(key).is_none());
                // `- 9092: 9092` is a map by mistake.
                if missing.is_some()
                    && value.pairs().all(|(key, _)| nearest(key, keys).is_none())
                    && matches!(usual(shape), Shape::Text | Shape::Scalar)
                {
                    return Err(refusal(value, wrong_type(value, shape, subject)));
                }
                for (key, field) in value.pairs() {
                    self.field(key, field, keys)?;
                }
                missing.map_or(Ok(()), |key| {
                    Err(refusal(value, key_missing(subject, Words(key))))
                })
            }
            Some(Shape::Word(words)) => {
                let text = value.text().unwrap_or_default();
                if text.contains('$') || words.split(", ").any(|word| word == text) {
                    return Ok(());
                }
                Err(refusal(value, word_unknown(subject, Words(words))))
            }
            Some(_) => Ok(()),
        }
    }
}

fn refusal(value: &Yaml, problem: Problem) -> ConfigFinding {
    ConfigFinding::new(&value.place, problem)
}

/// Returns the shape, or the one of its alternatives, that has the type of the value.
fn fitting(value: &Yaml, shape: Shape) -> Option<Shape> {
    let fits = match shape {
        Shape::Either(shapes) => return shapes.iter().find_map(|shape| fitting(value, *shape)),
        Shape::Any => true,
        Shape::Null => value.is_null(),
        Shape::Text | Shape::Word(_) => value.text().is_some() && !value.is_typed,
        Shape::Scalar => value.text().is_some(),
        Shape::List(_) => value.is_list(),
        Shape::Named(_) | Shape::Fields(_) => value.is_map(),
    };
    fits.then_some(shape)
}

/// Returns the shape itself, or the usual one of its alternatives.
fn usual(shape: Shape) -> Shape {
    match shape {
        Shape::Either([first, ..]) => *first,
        other => other,
    }
}

fn kind(value: &Yaml) -> Words {
    Words(match value.text() {
        Some("true" | "false") if value.is_typed => "a boolean",
        Some(_) if value.is_typed => "a number",
        Some(_) => "a string",
        None if value.is_map() => "a map",
        None if value.is_list() => "a list",
        None => "an empty value",
    })
}

fn wrong_type(value: &Yaml, shape: Shape, subject: &str) -> Problem {
    let advice = match usual(shape) {
        _ if value.is_null() => "Fill it in, or remove it",
        Shape::List(_) if subject == "environment" => {
            "Write each variable as `- NAME=VALUE` or as `NAME: VALUE`"
        }
        Shape::List(_) => "Write a list, with a dash and a space before each item",
        Shape::Named(_) | Shape::Fields(_) => {
            "Write a map, whose lines are KEY: VALUE without a dash"
        }
        _ if value.is_map() && subject == "an item of environment" => {
            return item_is_map();
        }
        _ if value.is_map() => "Write a string, and quote it if it has a space after a colon",
        _ if value.is_list() => "Write a single string, and quote it if it begins with [",
        _ => "Quote it",
    };
    type_wrong(kind(value), subject, Words(advice))
}

/// Returns the known key with the fewest slips. Case and the kind of separators do not count.
fn nearest(key: &str, keys: Keys) -> Option<&'static str> {
    let key = key.to_ascii_lowercase().replace('-', "_");
    let most_slips = if key.len() < LONG_KEY { 1 } else { 2 };
    (0..=most_slips).find_map(|slips| {
        let mut names = keys.names();
        names.find(|name| is_within(key.as_bytes(), name.as_bytes(), slips))
    })
}
