//! Finds the fields of a service or a pod that no rule covers.
//!
//! Each platform lists the fields that it checks, and those that are harmless. Any other field is
//! reported, so an unforeseen field never passes `check --strict` silently (INV-12).

use alloc::vec::Vec;

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::declare_rules;

use crate::container::yaml::Yaml;

declare_rules! {
    pub(crate) fn field_not_checked(name: &str) {
        name: "container/field-not-judged",
        code: NotChecked,
        check: Note,
        message: "not checked: the effect of the field {name} on the node.",
        advice: "No rule covers this field. Verify that the node starts with it, then accept the \
                 note.",
    }

    pub(crate) fn field_needs(name: StaticText, variable: &str) {
        name: "container/field-needs",
        code: NotChecked,
        check: Note,
        message: "not checked: the field {name}, which needs {variable}.",
        advice: "Set the variable for the check, or give it a default.",
    }
}

/// Classifies the fields of one kind of YAML map. Each string is a space-separated list of names.
pub(crate) struct FieldTable {
    /// The fields that a rule checks, including everything nested in them.
    pub(crate) checked: &'static str,
    /// The fields that affect neither whether the node starts, nor where its data is.
    pub(crate) harmless: &'static str,
    /// The platform's remaining fields. They are reported as not checked, but never as typos.
    pub(crate) unchecked: &'static str,
    /// The fields that are classified by their content.
    pub(crate) nested: &'static [NestedField],
}

/// A field that is classified by its content.
pub(crate) enum NestedField {
    /// A map with these fields, or a list of such maps.
    MapOf(&'static str, &'static FieldTable),
    /// A list of maps with these fields. The reader reports any other value as an error.
    ListOf(&'static str, &'static FieldTable),
    /// A value that is harmless if the function accepts it.
    HarmlessIf(&'static str, fn(&Yaml) -> bool),
}

/// A field that is neither checked nor harmless.
pub(crate) struct UncheckedField<'a> {
    pub(crate) name: &'a str,
    pub(crate) value: &'a Yaml,
    /// The table for the map that contains the field.
    pub(crate) table: &'static FieldTable,
}

impl NestedField {
    const fn name(&self) -> &'static str {
        match self {
            Self::MapOf(name, _) | Self::ListOf(name, _) | Self::HarmlessIf(name, _) => name,
        }
    }
}

impl FieldTable {
    pub(crate) const NONE: Self = Self {
        checked: "",
        harmless: "",
        unchecked: "",
        nested: &[],
    };

    /// Returns the names of all fields that the platform has here.
    pub(crate) fn names(&self) -> impl Iterator<Item = &'static str> {
        let listed = [self.checked, self.harmless, self.unchecked].into_iter();
        let listed = listed.flat_map(str::split_ascii_whitespace);
        listed.chain(self.nested.iter().map(NestedField::name))
    }

    /// Collects the unchecked fields of a map, or of each map in a list.
    pub(crate) fn collect_unchecked<'a>(
        &'static self,
        yaml: &'a Yaml,
        output: &mut Vec<UncheckedField<'a>>,
    ) {
        for (name, value) in yaml.one_or_more().iter().flat_map(Yaml::pairs) {
            let is_in = |names: &str| names.split_ascii_whitespace().any(|known| known == name);
            if value.is_null() || is_in(self.checked) || is_in(self.harmless) {
                continue;
            }
            match self.nested.iter().find(|nested| nested.name() == name) {
                Some(NestedField::MapOf(_, fields)) => fields.collect_unchecked(value, output),
                Some(NestedField::ListOf(_, fields)) => {
                    for item in value.items() {
                        fields.collect_unchecked(item, output);
                    }
                }
                Some(NestedField::HarmlessIf(_, accepts)) if accepts(value) => {}
                _ => output.push(UncheckedField {
                    name,
                    value,
                    table: self,
                }),
            }
        }
    }
}
