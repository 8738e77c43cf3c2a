//! Expands the words of a script. Whatever the script does not show becomes an unknown part.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::mentions::mentions_format;
use super::source::Origin;
use super::state::{Path, SCRIPT_DIRECTORY, Values, unknown_output};
use super::walker::Walker;
use crate::container::text::{PartialText, UNKNOWN};
use crate::format_command::program_name;
use crate::shell::filters::{evaluate_arithmetic, expand_parameter, number};
use crate::shell::syntax::{Word, WordPart, is_name};

/// The most numbers that `{1..3}` and `seq` yield.
const MAX_SEQUENCE: i64 = 64;

const BLANKS: [char; 3] = [' ', '\t', '\n'];

/// Returns the numbers from `first` to `last`.
pub(super) fn sequence(first: &str, last: &str) -> Option<Vec<String>> {
    let (first, last) = (number(first)?, number(last)?);
    let is_short = (0..MAX_SEQUENCE).contains(&last.checked_sub(first)?);
    is_short.then(|| (first..=last).map(|it| it.to_string()).collect())
}

fn unknown_expansion() -> PartialText {
    PartialText::unset("the value of an expansion")
}

/// The words that one word of the script becomes.
#[derive(Default)]
struct Fields {
    done: Values,
    /// `None` between two words.
    current: Option<PartialText>,
}

impl Fields {
    fn append(&mut self, text: PartialText) {
        self.current.get_or_insert_default().append(text);
    }

    fn end_word(&mut self) {
        self.done.words.extend(self.current.take());
    }

    /// Adds an unquoted value, which the shell splits at its blanks.
    fn append_split(&mut self, value: &PartialText) {
        self.done.is_count_unknown |= value.known().is_none();
        for (position, text) in value.text.split(BLANKS).enumerate() {
            if position > 0 {
                self.end_word();
            }
            if !text.is_empty() {
                self.append(value.derive(text));
            }
        }
    }
}

impl Walker<'_> {
    /// Expands the words of a command into its arguments.
    pub(super) fn expand_words(&mut self, words: &[Word], path: &mut Path) -> Values {
        let mut fields = Fields::default();
        for word in words {
            let range = word
                .raw
                .strip_circumfix('{', '}')
                .and_then(|it| it.split_once(".."));
            if let Some(numbers) = range.and_then(|(first, last)| sequence(first, last)) {
                fields
                    .done
                    .words
                    .extend(numbers.into_iter().map(PartialText::new));
                continue;
            }
            self.add_fields(word, path, &mut fields);
            fields.end_word();
        }
        fields.done
    }

    fn add_fields(&mut self, word: &Word, path: &mut Path, fields: &mut Fields) {
        // `"$@"` is no word at all if there are no arguments.
        let is_only_list = word.raw.strip_circumfix("\"$", '"').is_some_and(|inside| {
            matches!(inside, "@" | "{@}")
                || inside.strip_circumfix('{', "[@]}").is_some_and(is_name)
        });
        for (part, is_quoted) in &word.parts {
            let values = self.expand_part(part, *is_quoted, path);
            let is_literal = matches!(part, WordPart::Literal(_));
            let is_list = matches!(part, WordPart::Variable { name, .. } if name.contains('@'));
            fields.done.is_count_unknown |= values.is_count_unknown && (is_list || !is_quoted);
            for (position, value) in values.words.into_iter().enumerate() {
                if position > 0 {
                    fields.end_word();
                }
                match (is_literal, is_quoted) {
                    (true, _) if is_only_list => {}
                    (true, false) if may_expand_braces(&word.raw, &value.text) => {
                        fields.append_split(&unknown_expansion());
                    }
                    (true, _) | (false, true) => fields.append(value),
                    (false, false) if path.shell.get("IFS").is_some() => {
                        fields.append_split(&PartialText::unset("IFS"));
                    }
                    (false, false) => fields.append_split(&value),
                }
            }
        }
    }

    /// Expands a word that the shell does not split, such as an assignment.
    pub(super) fn expand_to_text(&mut self, word: &Word, path: &mut Path) -> PartialText {
        let mut text = PartialText::default();
        for (part, is_quoted) in &word.parts {
            if matches!(part, WordPart::Unparsed) && mentions_format([word.raw.as_str()]) {
                self.hide("check cannot parse it");
            }
            text.append(joined(&self.expand_part(part, *is_quoted, path)));
        }
        text
    }

    fn expand_part(&mut self, part: &WordPart, is_quoted: bool, path: &mut Path) -> Values {
        let values = match part {
            WordPart::Literal(text) => Values::one(unknown_expansion().derive(text)),
            WordPart::Variable {
                name,
                operator,
                operand,
            } => self.expand_variable(name, operator, operand, is_quoted, path),
            WordPart::CommandSubstitution(list) => {
                let output = self.run_subshell(path, true, |walker, it| walker.run_list(list, it));
                Values::one(output.derive(output.text.trim_end_matches('\n')))
            }
            WordPart::Arithmetic(expression) => {
                let text = self.expand_to_text(expression, path);
                let of_variable = |name: &str| number(path.shell.get(name)?.get(0)?.known()?);
                let value =
                    evaluate_arithmetic(&text.text, &|it| number(it).or_else(|| of_variable(it)));
                if value.is_none() {
                    path.forget_names_in(&expression.raw);
                }
                Values::one(
                    value.map_or_else(unknown_expansion, |it| PartialText::new(it.to_string())),
                )
            }
            WordPart::Array(elements) => self.expand_words(elements, path),
            WordPart::Other(inner) => {
                self.expand_to_text(inner, path);
                Values::unknown(unknown_expansion())
            }
            WordPart::Unparsed => Values::unknown(unknown_expansion()),
        };
        if self.charge(values.size()) {
            values
        } else {
            Values::unknown(unknown_expansion())
        }
    }

    fn expand_variable(
        &mut self,
        name: &str,
        operator: &str,
        operand: &Word,
        is_quoted: bool,
        path: &mut Path,
    ) -> Values {
        let values = self.look_up(name, path);
        if operator.is_empty() {
            return values;
        }
        let value = joined(&values);
        let mut alternative = self.expand_to_text(operand, path);
        // The quotes inside an operand decide where its words end, and the shells disagree on some.
        let has_blank = alternative.text.contains(BLANKS);
        let has_quotes = operand.raw.contains(if is_quoted {
            &['\'', '\\'][..]
        } else {
            &['\'', '\\', '"']
        });
        if has_quotes && (is_quoted || has_blank) {
            alternative = unknown_expansion();
        }
        let is_filled = !value.text.replace(UNKNOWN, "").is_empty();
        let is_empty = value.text.is_empty();
        let changed = match operator {
            ":?" | "?" => return values,
            ":-" | "-" | ":=" | "=" if is_filled => return values,
            ":-" | ":=" if is_empty => Some(alternative),
            ":+" | "+" if is_filled => Some(alternative),
            ":+" if is_empty => return values,
            ":-" | "-" | ":=" | "=" | ":+" | "+" => {
                self.note_stored(&Values::one(alternative.clone()));
                // A default that names the formatter is replaced only by another path to it.
                let is_tool =
                    !operator.contains('+') && !has_blank && names_formatter(&alternative.text);
                is_tool.then_some(alternative)
            }
            _ => value
                .known()
                .zip(alternative.known())
                .and_then(|(value, pattern)| {
                    expand_parameter(operator, pattern, value).map(PartialText::new)
                }),
        };
        let changed = changed.map_or_else(|| Values::unknown(unknown_variable(name)), Values::one);
        if operator.contains('=') {
            path.shell.set(name, changed.clone());
        }
        changed
    }

    /// Returns the value of a variable or a parameter. Only a name with `@` has several words.
    fn look_up(&self, name: &str, path: &Path) -> Values {
        let arguments = &path.shell.arguments;
        let (variable, subscript) = name.trim_suffix(']').split_once('[').unwrap_or((name, "0"));
        let found = match (variable, subscript) {
            ("0" | "BASH_SOURCE", "0") => {
                let is_known =
                    matches!(self.script.origin, Origin::File { .. }) && !self.is_in_other_file;
                is_known.then(|| PartialText::new([SCRIPT_DIRECTORY, "/script"].concat()))
            }
            ("PWD", _) => path.shell.directory.clone().map(PartialText::new),
            ("@", _) => return Values::clone(arguments),
            ("*", _) => Some(joined(arguments)),
            ("#", _) => (!arguments.is_count_unknown)
                .then(|| PartialText::new(arguments.words.len().to_string())),
            _ if let Ok(position) = variable.parse::<usize>() => {
                let argument = arguments.get(position.saturating_sub(1));
                argument.or_else(|| Some(PartialText::runtime_value("the script's arguments")))
            }
            (_, "@") if let Some(values) = path.shell.get(variable) => return values.clone(),
            (_, "*") => path.shell.get(variable).map(joined),
            _ => (path.shell.get(variable)).and_then(|values| values.get(subscript.parse().ok()?)),
        };
        found.map_or_else(|| Values::unknown(unknown_variable(variable)), Values::one)
    }

    /// Remembers the line if a value is a format command, in case that its use is not seen.
    pub(super) fn note_stored(&mut self, values: &Values) {
        let mut words = values.texts().flat_map(str::split_whitespace);
        let is_subcommand =
            words.next() == Some("format") && words.next().is_some_and(|it| it.starts_with('-'));
        if is_subcommand || mentions_format(values.texts()) {
            self.stored_format.get_or_insert(self.line);
        }
    }
}

fn names_formatter(text: &str) -> bool {
    matches!(program_name(text), "kafka-storage" | "krabka-format")
}

/// A `$` in a password begins such a name too, so messages may hide it.
fn unknown_variable(name: &str) -> PartialText {
    if is_name(name) {
        PartialText::unset_reference(name, true)
    } else {
        unknown_output()
    }
}

/// Returns whether bash may expand the braces in an unquoted text. `{{` begins a template's placeholder.
fn may_expand_braces(word: &str, text: &str) -> bool {
    text.contains('{') && !word.contains("{{") && (word.contains(',') || word.contains(".."))
}

/// Joins words with blanks.
pub(super) fn joined(values: &Values) -> PartialText {
    let mut text = PartialText::default();
    for (position, word) in values.words.iter().enumerate() {
        text.append(PartialText::new(if position > 0 { " " } else { "" }));
        text.append(word.clone());
    }
    text
}
