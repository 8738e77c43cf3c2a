//! Expands `$NAME`, `${NAME}`, `${NAME:-default}` and the other forms of the Compose Specification.

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use crate::container::limits::{ExpansionBudget, check_depth};
use crate::container::text::{PartialText, before};

declare_rules! {
    fn interpolation_malformed() {
        name: "compose/interpolation-malformed",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses a ${{…}} expression in this value.",
        help: "Write ${{NAME}} or ${{NAME:-default}}, or $$ for a literal $.",
    }
}

/// A function that returns the value of a variable, if it is set.
pub(super) type Lookup<'a> = &'a dyn Fn(&str) -> Option<PartialText>;

/// Expands the variables in the value at `place`.
pub(super) struct Interpolation<'a> {
    pub(super) lookup: Lookup<'a>,
    pub(super) budget: &'a ExpansionBudget,
    pub(super) place: &'a Place,
}

impl Interpolation<'_> {
    pub(super) fn apply(&self, template: &str) -> Result<PartialText, Diagnostic> {
        self.expand(template, 0)
    }

    fn expand(&self, template: &str, depth: usize) -> Result<PartialText, Diagnostic> {
        check_depth(depth, self.place, StaticText("a variable"))?;
        self.budget.charge(template.len(), self.place)?;
        let mut result = PartialText::default();
        let mut rest = template;
        while let Some((before, after)) = rest.split_once('$') {
            result.text.push_str(before);
            let (name, after_name) = split_name(after);
            if let Some(inside) = after.strip_prefix('{') {
                let (inside, after) = split_at_brace(inside).ok_or_else(|| self.malformed())?;
                result.append(self.expand_braced(inside, depth)?);
                rest = after;
            } else if name.is_empty() {
                result.text.push('$');
                rest = after.trim_prefix('$');
            } else {
                result.append(
                    self.look_up(name)?
                        .unwrap_or_else(|| PartialText::unset_reference(name, true)),
                );
                rest = after_name;
            }
        }
        result.text.push_str(rest);
        Ok(result)
    }

    fn look_up(&self, name: &str) -> Result<Option<PartialText>, Diagnostic> {
        let value = (self.lookup)(name);
        let bytes = value.as_ref().map_or(0, |value| value.text.len());
        self.budget.charge(bytes, self.place)?;
        Ok(value)
    }

    /// Evaluates the expression between `${` and `}`.
    fn expand_braced(&self, inside: &str, depth: usize) -> Result<PartialText, Diagnostic> {
        let (name, rest) = split_name(inside);
        if name.is_empty() {
            return Err(self.malformed());
        }
        let value = self.look_up(name)?;
        if rest.is_empty() {
            return Ok(value.unwrap_or_else(|| PartialText::unset(name)));
        }
        // With a colon, an empty variable counts as one that is not set.
        let (value, rest) = match rest.strip_prefix(':') {
            Some(rest) => (value.filter(|value| !value.text.is_empty()), rest),
            None => (value, rest),
        };
        match (rest.split_at_checked(1), value) {
            (Some(("-" | "?", _)), Some(value)) => Ok(value),
            (Some(("+", _)), Some(value)) if value.known().is_none() => Ok(value),
            (Some(("-", other)), None) | (Some(("+", other)), Some(_)) => {
                self.expand(other, depth.saturating_add(1))
            }
            (Some(("+", _)), None) => Ok(PartialText::default()),
            (Some(("?", _)), None) => Ok(PartialText::unset(name)),
            _ => Err(self.malformed()),
        }
    }

    /// The message leaves out the value, which may be a secret.
    fn malformed(&self) -> Diagnostic {
        interpolation_malformed().at(self.place)
    }
}

/// Splits a text into its leading variable name and the remainder.
fn split_name(text: &str) -> (&str, &str) {
    if text.starts_with(|first: char| first.is_ascii_digit()) {
        return ("", text);
    }
    let rest = text.trim_start_matches(|next: char| next.is_ascii_alphanumeric() || next == '_');
    (before(text, rest), rest)
}

/// Splits a text at the brace that closes an open one. If the braces inside are not balanced, the
/// last one closes it.
fn split_at_brace(text: &str) -> Option<(&str, &str)> {
    let mut open = 1_usize;
    for (index, brace) in text.match_indices(['{', '}']) {
        open = match brace {
            "{" => open.saturating_add(1),
            _ => open.saturating_sub(1),
        };
        if open == 0 {
            let (inside, rest) = text.split_at_checked(index)?;
            return Some((inside, rest.strip_prefix('}')?));
        }
    }
    text.rsplit_once('}')
}
