//! Expands shell words: variables, command substitutions and arithmetic.

use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_config::image_table::traits::Sh;

use super::filters::{self, is_short_line, number};
use super::outcome::{Stop, UNSET_VARIABLE, UNSUPPORTED_EXPANSION};
use super::scope::Interpreter;
use super::subset::simple_pipeline;
use super::syntax::{CommandKind, ListItem, Word, WordPart, is_name};
use crate::container::programs::{Program, recognize};
use crate::container::text::PartialText;

/// An expanded word.
#[derive(Default)]
pub(super) struct ExpandedWord {
    pub(super) value: PartialText,
    /// True if the value is subject to word splitting or globbing.
    may_split: bool,
    /// Whether its last `$(…)` has succeeded, if it has one.
    pub(super) status: Option<bool>,
}

/// Returns the words as strings, if all are fully known.
pub(super) fn known(words: &[PartialText]) -> Option<Vec<&str>> {
    words.iter().map(PartialText::known).collect()
}

/// The characters that trigger word splitting or globbing in an unquoted value.
const SPLIT_OR_GLOB_CHARS: [char; 7] = [' ', '\t', '\n', '*', '?', '[', '\\'];

const UNSUPPORTED_OUTPUT: Stop = Stop::Unsupported("the output of a program");

impl Interpreter<'_, '_> {
    /// Expands the words of a command into its arguments.
    ///
    /// Word splitting is unsupported, except where it has no effect: in `export`, in `[[`, and in
    /// an `echo` whose output is not captured.
    pub(super) fn expand_arguments(
        &self,
        words: &[Word],
        is_output_ignored: bool,
    ) -> Result<Vec<PartialText>, Stop> {
        let program = words.first().map_or("", |first| &first.raw);
        let mut arguments = Vec::new();
        for word in words {
            let expanded = self.expand(word)?;
            let is_never_split = program == "[[" || (program == "export" && word.is_assignment());
            if expanded.may_split && !is_never_split && !(is_output_ignored && program == "echo") {
                return Err(Stop::Unsupported("an unquoted value"));
            }
            let has_quotes = word.parts.iter().any(|(_, is_quoted)| *is_quoted);
            if is_never_split || has_quotes || !expanded.value.text.is_empty() {
                arguments.push(expanded.value);
            }
        }
        Ok(arguments)
    }

    pub(super) fn expand(&self, word: &Word) -> Result<ExpandedWord, Stop> {
        let mut result = ExpandedWord::default();
        for (part, is_quoted) in &word.parts {
            let value = match part {
                WordPart::Literal(text) => self.scope.source.derive(text),
                WordPart::Variable {
                    name,
                    operator,
                    operand,
                } => self.expand_variable(name, operator, operand)?,
                WordPart::CommandSubstitution(list) => match self.capture_output(list) {
                    // Such an error ends only the shell of the substitution.
                    Err(Stop::SyntaxError) => return Err(UNSUPPORTED_EXPANSION),
                    output => {
                        let output = output?;
                        result.status = output.status;
                        output.value
                    }
                },
                WordPart::Arithmetic(expression) => self
                    .expand_arithmetic(&self.expand_nested(expression)?)
                    .ok_or(UNSUPPORTED_EXPANSION)?,
                WordPart::Array(_) | WordPart::Other(_) | WordPart::Unparsed => {
                    return Err(UNSUPPORTED_EXPANSION);
                }
            };
            self.charge(value.text.len())?;
            let is_unquoted_expansion = !is_quoted && !matches!(part, WordPart::Literal(_));
            result.may_split |= is_unquoted_expansion && value.text.contains(SPLIT_OR_GLOB_CHARS);
            result.value.append(value);
        }
        Ok(result)
    }

    /// Expands a word inside another expansion. A failing substitution is unsupported there,
    /// because shells disagree on the resulting status.
    fn expand_nested(&self, word: &Word) -> Result<PartialText, Stop> {
        let ExpandedWord { value, status, .. } = self.expand(word)?;
        status
            .unwrap_or(true)
            .then_some(value)
            .ok_or(UNSUPPORTED_EXPANSION)
    }

    fn expand_arithmetic(&self, expression: &PartialText) -> Option<PartialText> {
        let operand = |text: &str| number(text).or_else(|| number(self.get(text)?.known()?));
        Some(
            expression
                .derive(&filters::evaluate_arithmetic(&expression.text, &operand)?.to_string()),
        )
    }

    fn expand_variable(
        &self,
        name: &str,
        operator: &str,
        operand: &Word,
    ) -> Result<PartialText, Stop> {
        let is_filled = |value: &PartialText| !value.text.is_empty() && !value.needs_user_input();
        match (operator, self.get(name), self.scope.sh) {
            (_, _, Some(Sh::Ash | Sh::Dash)) if !is_name(name) => Err(Stop::SyntaxError),
            (":" | "//", _, Some(Sh::Dash)) if !operand.raw.starts_with(['=', '+']) => {
                Err(Stop::SyntaxError)
            }
            (":" | "//", _, None) => Err(UNSUPPORTED_EXPANSION),
            ("", ..) if name == "BASH_REMATCH[1]" => self
                .scope
                .matched_group
                .clone()
                .ok_or(UNSUPPORTED_EXPANSION),
            _ if !is_name(name) => Err(UNSUPPORTED_EXPANSION),
            ("" | "-", Some(value), _) => Ok(value.clone()),
            (":-" | ":?", Some(value), _) if is_filled(value) => Ok(value.clone()),
            (":-", Some(value), _) if value.text.is_empty() => self.expand_nested(operand),
            (":-" | "-", None, _) if !self.may_be_inherited(name) => self.expand_nested(operand),
            // A CI pipeline may substitute the variable before the file is deployed.
            ("", None, _) if !self.scope.fails_on_unset => {
                Ok(PartialText::unset_reference(name, true))
            }
            (_, None, _) => Err(UNSET_VARIABLE),
            (_, Some(value), _) => {
                let operand = self.expand_nested(operand)?;
                let line = value.known().filter(|line| is_short_line(line));
                let (line, operand) = line.zip(operand.known()).ok_or(UNSUPPORTED_EXPANSION)?;
                Ok(value.derive(
                    &filters::expand_parameter(operator, operand, line)
                        .ok_or(UNSUPPORTED_EXPANSION)?,
                ))
            }
        }
    }

    fn is_storage_tool(&self, path: &str) -> bool {
        let path = self.program_path(path);
        let program = recognize(&path, &[], self.context.reference, self.context.mounts);
        matches!(program, Program::StorageTool { .. })
    }

    /// Returns what a pipeline prints.
    fn capture_output(&self, list: &[ListItem]) -> Result<ExpandedWord, Stop> {
        let pipeline = simple_pipeline(list).ok_or(UNSUPPORTED_EXPANSION)?;
        let mut result = ExpandedWord::default();
        let host = self.context.host;
        for command in pipeline {
            let CommandKind::Simple(words) = &command.kind else {
                return Err(UNSUPPORTED_EXPANSION);
            };
            let words = self.expand_arguments(words, false)?;
            let texts = known(&words).filter(|_| !command.redirects_stdout());
            let texts = texts.ok_or(UNSUPPORTED_OUTPUT)?;
            let input = &result.value;
            let has_input = result.status.replace(true).is_some();
            result.value = match (&*texts, &*words) {
                _ if has_input => {
                    let line = input.known().filter(|line| is_short_line(line));
                    input.derive(
                        &filters::run_filter(&texts, line.ok_or(UNSUPPORTED_OUTPUT)?)
                            .ok_or(UNSUPPORTED_OUTPUT)?,
                    )
                }
                (["hostname"] | ["cat", "/etc/hostname"], _) => host.name.clone(),
                (["hostname", "-s"], _) if !host.name.text.contains('.') => host.name.clone(),
                (["hostname", "-f"], _) => host.full_name.clone(),
                (["hostname", "-i"], _) => PartialText::runtime_value("the container's address"),
                ([program, "random-uuid"], _) if self.is_storage_tool(program) => {
                    PartialText::random_uuid()
                }
                (["echo", _], [_, word]) if is_plain_for_echo(&word.text) => word.clone(),
                (["expr", left, "+", right], [_, word, ..]) if pipeline.len() == 1 => {
                    let (left, right) =
                        number(left).zip(number(right)).ok_or(UNSUPPORTED_OUTPUT)?;
                    // `expr` fails if its result is 0.
                    result.status = Some(left != 0 || right != 0);
                    word.derive(&left.saturating_add(right).to_string())
                }
                _ => return Err(UNSUPPORTED_OUTPUT),
            };
        }
        Ok(result)
    }
}

fn is_plain_for_echo(text: &str) -> bool {
    !text.starts_with('-') && !text.contains(['\\', '\n'])
}
