//! Interprets the parts of a script that need no external program: command lists, conditions,
//! assignments and shell builtins.

use krabka_format_config::image_table::traits::Sh;
use krabka_format_formatter::internal::diagnostics::{Place, declare_rules};

use super::filters::{is_short_line, matched_ordinal, number, ordinal_pattern_prefix};
use super::outcome::{SPECIAL_VARIABLE, Status, Stop, UNSUPPORTED_CONDITION, UNSUPPORTED_SYNTAX};
use super::scope::{Interpreter, is_special_variable};
use super::statements::Statements;
use super::subset::check_list;
use super::syntax::{Branch, CommandKind, ListItem, Word, is_file_test, is_name};
use super::words::known;
use crate::container::mounted;
use crate::container::programs::has_directory;
use crate::container::text::{PartialText, UNKNOWN};

declare_rules! {
    fn bash_refuses() {
        name: "deployment/bash-refuses",
        code: CommandFails,
        check: Error,
        message: "bash fails with a syntax error in the command that begins here.",
        help: "Close each quote, if and brace, and put a command on both sides of each &&.",
    }

    fn sh_refuses() {
        name: "deployment/sh-refuses",
        code: CommandFails,
        check: Error,
        message: "sh fails with a syntax error in the command that begins here. In this image, \
                  sh is not bash: run bash if the script needs it, and close each quote, if and \
                  brace.",
        advice: "Test the script with sh -n, or run it with bash.",
    }
}

impl Interpreter<'_, '_> {
    /// Parses and runs a script, one line at a time.
    pub(super) fn run_script(&mut self, text: &str) -> Status {
        self.charge(text.len())?;
        let is_bash = self.scope.sh == Some(Sh::Bash);
        let mut statements = Statements::new(text, 0, self.context.parser);
        let mut status = Ok(true);
        while let Ok(last_status) = status
            && let Some(statement) = statements.next()
        {
            status = match statement {
                Ok(statement) => {
                    self.move_to_line(statement.line);
                    check_list(&statement.items, is_bash)
                        .and_then(|()| self.run_list(&statement.items, last_status, false))
                }
                Err(rest) => {
                    self.move_to_line(rest.line);
                    Err(if rest.is_syntax_error {
                        Stop::SyntaxError
                    } else {
                        UNSUPPORTED_SYNTAX
                    })
                }
            };
        }
        let problem = match (&status, self.scope.sh) {
            (Err(Stop::SyntaxError), sh) if sh.is_none() || text.contains(UNKNOWN) => {
                return Err(UNSUPPORTED_SYNTAX);
            }
            (Err(Stop::SyntaxError), Some(Sh::Bash)) => bash_refuses(),
            (Err(Stop::SyntaxError), _) => sh_refuses(),
            _ => return status,
        };
        let failure = problem.at(&self.place);
        self.trace.failure.get_or_insert(failure);
        Ok(false)
    }

    fn move_to_line(&mut self, line: usize) {
        if let Some(first) = self.scope.first_line.as_ref().and_then(Place::in_file) {
            self.place = Place::line(first.path.clone(), first.number.saturating_add(line));
        }
    }

    /// Runs a command list. `is_tested` is true inside a condition, where `set -e` has no effect.
    fn run_list(&mut self, items: &[ListItem], mut status: bool, is_tested: bool) -> Status {
        let mut items = items.iter().peekable();
        while let Some(item) = items.next() {
            let is_joined = items.peek().is_some_and(|next| next.runs_after.is_some());
            let is_tested = is_tested || is_joined || item.is_negated;
            let command = item.pipeline.first().ok_or(UNSUPPORTED_SYNTAX)?;
            let has_succeeded = match &command.kind {
                _ if item.runs_after == Some(!status) => continue,
                CommandKind::Block(branches) => self.run_block(branches, is_tested)?,
                CommandKind::Loop { condition, .. } => self.run_wait(condition)?,
                CommandKind::Simple(words) => match self.run_simple(words, command.line)? {
                    false if self.scope.exits_on_error && !is_tested => {
                        return Err(Stop::Exited(false));
                    }
                    status => status,
                },
                _ => return Err(UNSUPPORTED_SYNTAX),
            };
            status = has_succeeded != item.is_negated;
        }
        Ok(status)
    }

    fn run_block(&mut self, branches: &[Branch], is_tested: bool) -> Status {
        for Branch { condition, body } in branches {
            if self.run_list(condition, true, true)? {
                return self.run_list(body, true, is_tested);
            }
        }
        Ok(true)
    }

    /// Runs a loop that waits for something outside the command, and assumes that the wait ends.
    fn run_wait(&mut self, condition: &[ListItem]) -> Status {
        let earlier_count = self.trace.open_conditions.len();
        self.run_list(condition, true, true)?;
        let awaited = self.trace.open_conditions.get(earlier_count);
        self.trace.guard = Some(awaited.ok_or(UNSUPPORTED_SYNTAX)?.clone());
        Ok(true)
    }

    fn run_simple(&mut self, words: &[Word], line: usize) -> Status {
        self.move_to_line(line);
        self.trace.last_place = Some(self.place.clone());
        let count = words.iter().take_while(|word| word.is_assignment()).count();
        let (assignments, words) = words.split_at_checked(count).ok_or(UNSUPPORTED_SYNTAX)?;
        let Some(first) = words.first() else {
            return self.assign(assignments, false);
        };
        let arguments = self.expand_arguments(words, true)?;
        let (_, rest) = arguments.split_first().ok_or(UNSUPPORTED_SYNTAX)?;
        if first.raw == "exec" || !assignments.is_empty() {
            let is_exec = first.raw == "exec";
            let status = self.run_child(|child| {
                child.assign(assignments, true)?;
                child.run_program(if is_exec { rest } else { &arguments })
            })?;
            return (!is_exec).then_some(status).ok_or(Stop::Exited(status));
        }
        match (first.raw.as_str(), known(rest).as_deref()) {
            (":", _) => {}
            ("export", _) => rest.iter().try_for_each(|word| self.set(word, true))?,
            ("unset", Some(names)) => names.iter().try_for_each(|name| self.unset(name))?,
            ("set", Some(flags)) if self.apply_options(flags, false) == Some(&[]) => {}
            ("exit", Some([code])) if number(code).is_some_and(|code| code <= 255) => {
                return Err(Stop::Exited(*code == "0"));
            }
            ("cd", Some([path])) if has_directory(self.context.reference, path) => {
                self.scope.directory = Some((*path).into());
            }
            (".", Some([path])) => return self.source(path),
            ("source", Some([path])) if self.scope.sh == Some(Sh::Bash) => {
                return self.source(path);
            }
            ("[", Some([operands @ .., "]"])) | ("test", Some(operands)) => {
                return self.evaluate_test(operands, false);
            }
            ("[[", Some([operands @ .., "]]"])) => return self.evaluate_test(operands, true),
            ("[" | "[[" | "test", None) => return Ok(self.assume_outcome()),
            ("[" | "[[", _) => return Err(UNSUPPORTED_CONDITION),
            _ => return self.run_program(&arguments),
        }
        Ok(true)
    }

    /// Assigns from left to right, and returns the status of the last `$(…)`.
    fn assign(&mut self, assignments: &[Word], exports: bool) -> Status {
        assignments.iter().try_fold(true, |status, word| {
            let expanded = self.expand(word)?;
            self.set(&expanded.value, exports)?;
            Ok(expanded.status.unwrap_or(status))
        })
    }

    fn unset(&mut self, name: &str) -> Result<(), Stop> {
        self.scope.local.remove(name);
        self.scope.exported.remove(name);
        let is_plain = is_name(name) && !is_special_variable(name) && name != "HOSTNAME";
        is_plain.then_some(()).ok_or(SPECIAL_VARIABLE)
    }

    /// Applies the options of `set`, or of a shell's command line, and returns the remaining words.
    /// Returns `None` for an unsupported option.
    pub(super) fn apply_options<'w>(
        &mut self,
        mut words: &'w [&'w str],
        is_command_line: bool,
    ) -> Option<&'w [&'w str]> {
        while let [first, rest @ ..] = words
            && let Some(letters) = first.strip_prefix('-').filter(|text| !text.is_empty())
        {
            words = rest;
            for letter in letters.chars() {
                let name = (letter == 'o').then(|| words.split_off_first());
                match (letter, name.flatten()) {
                    ('e', _) | (_, Some(&"errexit")) => self.scope.exits_on_error = true,
                    ('u', _) | (_, Some(&"nounset")) => self.scope.fails_on_unset = true,
                    ('x' | 'c', _) if letter == 'x' || is_command_line => {}
                    // `pipefail` has no effect: every stage of a supported pipeline succeeds.
                    (_, Some(&"pipefail")) if matches!(self.scope.sh, Some(Sh::Bash | Sh::Ash)) => {
                    }
                    _ => return None,
                }
            }
        }
        Some(words)
    }

    /// Evaluates `[ … ]`, or `[[ … ]]`, in which the right side of `==` is a glob.
    fn evaluate_test(&mut self, operands: &[&str], is_double_bracket: bool) -> Status {
        let is_plain = |text: &str| !text.contains(['*', '?', '[', '\\', '(', ')', '!', '=']);
        let supports_double_equals = matches!(self.scope.sh, Some(Sh::Bash | Sh::Ash));
        match *operands {
            ["!", flag, path] if is_file_test(flag) => Ok(!self.test_file(flag, path)?),
            [flag, path] if is_file_test(flag) => self.test_file(flag, path),
            [flag @ ("-z" | "-n"), text] if is_plain(text) => Ok(text.is_empty() == (flag == "-z")),
            [left, ..] if left.starts_with('-') || !is_plain(left) => Err(UNSUPPORTED_CONDITION),
            [_, "==", _] if !supports_double_equals => Err(UNSUPPORTED_CONDITION),
            [left, "=" | "==", right] if is_plain(right) => Ok(left == right),
            [left, "!=", right] if is_plain(right) => Ok(left != right),
            [left, "-eq", right] if number(left).and(number(right)).is_some() => Ok(left == right),
            [line, "=~", pattern] if is_double_bracket && is_short_line(line) => {
                let digits = matched_ordinal(
                    ordinal_pattern_prefix(pattern).ok_or(UNSUPPORTED_CONDITION)?,
                    line,
                );
                self.scope.matched_group = digits.map(PartialText::new);
                Ok(digits.is_some())
            }
            _ => Err(UNSUPPORTED_CONDITION),
        }
    }

    /// Evaluates a test such as `-f`. A file that the input lacks may be generated before the start.
    fn test_file(&mut self, flag: &str, path: &str) -> Status {
        let tests_existence = matches!(flag, "-f" | "-e");
        let Some(directory) = path.strip_suffix("/meta.properties") else {
            let file = mounted::read_script(self.context.mounts, path, &self.place, self.files);
            self.charge(file.as_ref().map_or(0, |file| file.text.len()))?;
            return Ok((tests_existence && file.is_some()) || self.assume_outcome());
        };
        if !tests_existence {
            return Err(UNSUPPORTED_CONDITION);
        }
        self.trace.tested_directories.push(directory.into());
        Ok(self.context.is_formatted || !self.trace.storage_calls.is_empty())
    }
}
