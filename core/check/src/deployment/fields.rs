//! INV-12 for the fields of a container. A table names the fields that a reader judges, and those
//! that are harmless. Each other field is left over, so one that nobody thought of is never green.

use alloc::vec::Vec;

use crate::container::yaml::Yaml;
use crate::rule::{Words, declare_rules};

declare_rules! {
    pub(crate) fn field_not_judged(name: &str) {
        name: "container/field-not-judged",
        code: NotChecked,
        severity: Note,
        message: "not checked: the effect of the field {name} on the node.",
        advice: "No rule covers this field. Verify that the node starts with it, then accept the \
                 note.",
    }

    pub(crate) fn field_needs(name: Words, variable: &str) {
        name: "container/field-needs",
        code: NotChecked,
        severity: Note,
        message: "not checked: the field {name}, which needs {variable}.",
        advice: "Set the variable for the check, or give it a default.",
    }
}

/// The fields of one kind of map. Each text has names with blanks between them.
pub(crate) struct Fields {
    /// Those that a reader takes, with all that is below them.
    pub(crate) judged: &'static str,
    /// Those that decide neither whether the node starts, nor where its data is.
    pub(crate) harmless: &'static str,
    /// The other ones that the platform has. They are left over, but are no slips.
    pub(crate) others: &'static str,
    /// Those whose content decides.
    pub(crate) inner: &'static [Inner],
}

/// A field whose content decides whether something is left over.
pub(crate) enum Inner {
    /// A map with these fields, or a list of such maps.
    Has(&'static str, &'static Fields),
    /// A list of maps with these fields. The reader reports any other value as an error.
    ListOf(&'static str, &'static Fields),
    /// A value that is harmless if the function accepts it.
    HarmlessIf(&'static str, fn(&Yaml) -> bool),
}

/// A field that is neither judged nor harmless.
pub(crate) struct LeftOver<'a> {
    pub(crate) name: &'a str,
    pub(crate) value: &'a Yaml,
    /// The fields of the map that has it.
    pub(crate) among: &'static Fields,
}

impl Inner {
    const fn name(&self) -> &'static str {
        match self {
            Self::Has(name, _) | Self::ListOf(name, _) | Self::HarmlessIf(name, _) => name,
        }
    }
}

impl Fields {
    pub(crate) const NONE: Self = Self {
        judged: "",
        harmless: "",
        others: "",
        inner: &[],
    };

    /// Returns the names of all fields that the platform has here.
    pub(crate) fn names(&self) -> impl Iterator<Item = &'static str> {
        let listed = [self.judged, self.harmless, self.others].into_iter();
        let listed = listed.flat_map(str::split_ascii_whitespace);
        listed.chain(self.inner.iter().map(Inner::name))
    }

    /// Adds what is left over of a map, or of each map in a list.
    pub(crate) fn left_over<'a>(&'static self, yaml: &'a Yaml, into: &mut Vec<LeftOver<'a>>) {
        for (name, value) in yaml.one_or_more().iter().flat_map(Yaml::pairs) {
            let is_in = |names: &str| names.split_ascii_whitespace().any(|known| known == name);
            if value.is_null() || is_in(self.judged) || is_in(self.harmless) {
                continue;
            }
            match self.inner.iter().find(|inner| inner.name() == name) {
                Some(Inner::Has(_, fields)) => fields.left_over(value, into),
                Some(Inner::ListOf(_, fields)) => {
                    for item in value.items() {
                        fields.left_over(item, into);
                    }
                }
                Some(Inner::HarmlessIf(_, accepts)) if accepts(value) => {}
                _ => into.push(LeftOver {
                    name,
                    value,
                    among: self,
                }),
            }
        }
    }
}
