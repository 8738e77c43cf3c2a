//! Replaces what begins with `$` in a word.

use alloc::string::ToString as _;
use alloc::vec::Vec;

use super::filters::{self, is_short_line, number};
use super::outcome::{EXPANSION, Stop, UNSET};
use super::scope::Interpreter;
use super::syntax::{Simple, Word, WordPart};
use crate::container::programs::{Program, recognize};
use crate::container::text::Text;
use crate::image_table::traits::Sh;

/// An expanded word.
#[derive(Default)]
pub(super) struct Expanded {
    pub(super) value: Text,
    /// True if the shell may split it, or take it for a glob.
    may_split: bool,
    /// Whether its last `$(…)` has succeeded, if it has one.
    pub(super) status: Option<bool>,
}

pub(super) fn known(words: &[Text]) -> Option<Vec<&str>> {
    words.iter().map(Text::known).collect()
}

/// The characters at which a shell splits a value without quotes, or takes it for a glob.
const SPECIAL: [char; 7] = [' ', '\t', '\n', '*', '?', '[', '\\'];

const OUTPUT: Stop = Stop::NotFollowed("the output of a program");

impl Interpreter<'_, '_> {
    /// Returns the words that a program gets. Splitting changes nothing for an `echo` that is only
    /// shown, and `export` and `[[` do not split.
    pub(super) fn arguments(&self, words: &[Word<'_>], is_shown: bool) -> Result<Vec<Text>, Stop> {
        let program = words.first().map_or("", |first| first.written);
        let mut arguments = Vec::new();
        for word in words {
            let expanded = self.expand(word)?;
            let is_whole = program == "[[" || (program == "export" && word.is_assignment());
            if expanded.may_split && !is_whole && !(is_shown && program == "echo") {
                return Err(Stop::NotFollowed("an unquoted value"));
            }
            let has_quotes = word.parts.iter().any(|(_, is_quoted)| *is_quoted);
            if is_whole || has_quotes || !expanded.value.text.is_empty() {
                arguments.push(expanded.value);
            }
        }
        Ok(arguments)
    }

    pub(super) fn expand(&self, word: &Word<'_>) -> Result<Expanded, Stop> {
        let mut result = Expanded::default();
        for (part, is_quoted) in &word.parts {
            let value = match part {
                WordPart::Literal(text) => self.scope.source.part(text),
                WordPart::Variable(name, sign, operand) => self.variable(name, sign, operand)?,
                WordPart::Output(pipeline) => match self.output(pipeline) {
                    // Such an error ends only the shell of the substitution.
                    Err(Stop::Malformed) => return Err(EXPANSION),
                    output => {
                        let output = output?;
                        result.status = output.status;
                        output.value
                    }
                },
                WordPart::Sum(expression) => self.sum(&self.inner(expression)?).ok_or(EXPANSION)?,
            };
            self.charge(value.text.len())?;
            let is_open = !is_quoted && !matches!(part, WordPart::Literal(_));
            result.may_split |= is_open && value.text.contains(SPECIAL);
            result.value.append(value);
        }
        Ok(result)
    }

    /// Expands a word inside an expansion, where the shells differ about the status.
    fn inner(&self, word: &Word<'_>) -> Result<Text, Stop> {
        let Expanded { value, status, .. } = self.expand(word)?;
        status.unwrap_or(true).then_some(value).ok_or(EXPANSION)
    }

    fn sum(&self, expression: &Text) -> Option<Text> {
        let operand = |text: &str| number(text).or_else(|| number(self.get(text)?.known()?));
        Some(expression.part(&filters::sum(&expression.text, &operand)?.to_string()))
    }

    fn variable(&self, name: &str, sign: &str, operand: &Word<'_>) -> Result<Text, Stop> {
        let is_filled = |value: &Text| !value.text.is_empty() && !value.lacks_input();
        match (sign, self.get(name), self.scope.sh) {
            ("[1]", _, Some(Sh::Ash | Sh::Dash)) => Err(Stop::Malformed),
            (":" | "//", _, Some(Sh::Dash)) if !operand.written.starts_with(['=', '+']) => {
                Err(Stop::Malformed)
            }
            (":" | "//", _, None) => Err(EXPANSION),
            ("[1]", ..) if name == "BASH_REMATCH" && operand.written.is_empty() => {
                self.scope.matched_group.clone().ok_or(EXPANSION)
            }
            ("" | "-", Some(value), _) => Ok(value.clone()),
            (":-" | ":?", Some(value), _) if is_filled(value) => Ok(value.clone()),
            (":-", Some(value), _) if value.text.is_empty() => self.inner(operand),
            (":-" | "-", None, _) if !self.may_be_given(name) => self.inner(operand),
            // A pipeline may replace the name before the file is applied.
            ("", None, _) if !self.scope.refuses_unset => Ok(Text::lacking(name, true)),
            (_, None, _) => Err(UNSET),
            (_, Some(value), _) => {
                let operand = self.inner(operand)?;
                let line = value.known().filter(|line| is_short_line(line));
                let (line, operand) = line.zip(operand.known()).ok_or(EXPANSION)?;
                Ok(value.part(&filters::parameter(sign, operand, line).ok_or(EXPANSION)?))
            }
        }
    }

    fn is_storage_tool(&self, path: &str) -> bool {
        let path = self.program_path(path);
        let program = recognize(&path, &[], self.setting.reference, self.setting.mounts);
        matches!(program, Program::Storage { .. })
    }

    /// Returns what a pipeline prints.
    fn output(&self, pipeline: &[Simple<'_>]) -> Result<Expanded, Stop> {
        let (mut result, host) = (Expanded::default(), self.setting.host);
        for command in pipeline {
            let words = self.arguments(&command.words, false)?;
            let texts = known(&words).filter(|_| !command.diverts_output);
            let (texts, input) = (texts.ok_or(OUTPUT)?, &result.value);
            let has_input = result.status.replace(true).is_some();
            result.value = match (&*texts, &*words) {
                _ if has_input => {
                    let line = input.known().filter(|line| is_short_line(line));
                    input.part(&filters::output(&texts, line.ok_or(OUTPUT)?).ok_or(OUTPUT)?)
                }
                (["hostname"] | ["cat", "/etc/hostname"], _) => host.name.clone(),
                (["hostname", "-s"], _) if !host.name.text.contains('.') => host.name.clone(),
                (["hostname", "-f"], _) => host.full_name.clone(),
                (["hostname", "-i"], _) => Text::of_platform("the container's address"),
                ([program, "random-uuid"], _) if self.is_storage_tool(program) => {
                    Text::random_uuid()
                }
                (["echo", _], [_, word]) if is_plain_for_echo(&word.text) => word.clone(),
                (["expr", left, "+", right], [_, word, ..]) if pipeline.len() == 1 => {
                    let (left, right) = number(left).zip(number(right)).ok_or(OUTPUT)?;
                    // `expr` fails if its result is 0.
                    result.status = Some(left != 0 || right != 0);
                    word.part(&left.saturating_add(right).to_string())
                }
                _ => return Err(OUTPUT),
            };
        }
        Ok(result)
    }
}

fn is_plain_for_echo(text: &str) -> bool {
    !text.starts_with('-') && !text.contains(['\\', '\n'])
}
