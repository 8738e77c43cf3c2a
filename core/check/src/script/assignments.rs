//! Assigns the variables of a script.

use alloc::string::String;

use super::state::{Path, Values};
use super::walker::Walker;
use crate::container::text::PartialText;
use crate::shell::syntax::{Word, WordPart, is_name};

/// The left side of an assignment.
pub(super) struct Target<'a> {
    pub(super) name: &'a str,
    /// True for `+=`.
    appends: bool,
    /// True for an element of an array.
    has_subscript: bool,
}

impl<'a> Target<'a> {
    pub(super) fn of(word: &'a str) -> Option<Self> {
        let (left, _) = word.split_once('=')?;
        let name = left
            .trim_suffix('+')
            .split('[')
            .next()
            .filter(|name| is_name(name))?;
        Some(Self {
            name,
            appends: left.ends_with('+'),
            has_subscript: left.contains('['),
        })
    }
}

impl Walker<'_> {
    pub(super) fn assign(&mut self, word: &Word, path: &mut Path) {
        let Some(target) = Target::of(&word.raw) else {
            return;
        };
        let values = if let Some((WordPart::Array(elements), _)) = word.parts.last() {
            let mut values = self.expand_words(elements, path);
            if target.appends {
                let unknown = || Values::unknown(PartialText::unset(target.name));
                let earlier = path.shell.get(target.name).cloned().unwrap_or_else(unknown);
                values.words.splice(..0, earlier.words);
                values.is_count_unknown |= earlier.is_count_unknown;
            }
            values
        } else {
            let text = self.expand_to_text(word, path);
            let mut value = match path.shell.get(target.name).map(|it| &*it.words) {
                _ if !target.appends => PartialText::default(),
                Some([earlier]) => earlier.clone(),
                Some(_) | None => PartialText::unset(target.name),
            };
            let right = text.text.split_once('=').map_or("", |(_, right)| right);
            let has_home = word
                .raw
                .split_once('=')
                .is_some_and(|(_, raw)| raw.starts_with('~'));
            if has_home {
                value.append(PartialText::unset("HOME"));
            }
            value.append(text.derive(if has_home {
                right.trim_prefix('~')
            } else {
                right
            }));
            Values::one(value)
        };
        self.note_stored(&values);
        self.charge(values.size());
        path.shell.set(target.name, values);
        if target.has_subscript || self.with_attributes.contains(target.name) {
            path.shell.forget(target.name);
        }
        if self.exports_all {
            path.shell.export(target.name);
        }
    }

    /// Runs `export`, `local` and their like, whose assignments are not split into words.
    pub(super) fn declare(&mut self, builtin: &str, words: &[Word], path: &mut Path) {
        let options: String = words
            .iter()
            .filter_map(|word| word.raw.strip_prefix('-'))
            .collect();
        let is_local = !matches!(builtin, "export" | "readonly") && !options.contains('g');
        for word in words.iter().filter(|word| !word.raw.starts_with('-')) {
            let target = Target::of(&word.raw);
            let name = target
                .as_ref()
                .map_or(word.raw.as_str(), |target| target.name);
            if !is_name(name) || options.contains('n') {
                // The name is computed, as in `export $(cat .env)`, or refers to another variable.
                self.expand_to_text(word, path);
                path.shell.forget_variables();
                continue;
            }
            if options.contains(['A', 'i', 'l', 'u']) {
                self.with_attributes.insert(name.into());
            }
            if is_local && !path.shell.hidden.iter().any(|(hidden, _)| hidden == name) {
                let hidden = path.shell.variables.get(name).cloned();
                path.shell.hidden.push((name.into(), hidden));
            }
            match target {
                Some(_) => self.assign(word, path),
                // Bash empties the variable, and dash keeps its value.
                None if builtin == "local" && path.shell.get(name).is_some() => {
                    path.shell.forget(name);
                }
                None if builtin == "local" || options.contains('a') => {
                    path.shell.set(name, Values::default());
                }
                None => {}
            }
            if builtin == "export" || options.contains('x') {
                path.shell.export(name);
            }
        }
        path.shell.status = Some(true);
    }
}
