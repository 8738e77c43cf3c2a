//! What a shell does by itself: lists, conditions, and the commands that change its state.

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use super::filters::{before_ordinal, is_short_line, matched_ordinal, number};
use super::outcome::{OWN_VARIABLE, SYNTAX, Status, Stop};
use super::scope::{Interpreter, is_of_the_shell};
use super::syntax::{Branch, Item, Parser, ShellCommand, Simple, Word, is_name};
use super::words::known;
use crate::container::programs::has_directory;
use crate::container::text::{Text, UNKNOWN};
use crate::image_table::traits::Sh;
use crate::rule::declare_rules;

declare_rules! {
    fn bash_refuses() {
        name: "deployment/bash-refuses",
        code: CommandFails,
        severity: Error,
        message: "bash fails with a syntax error in the command that begins here.",
        help: "Close each quote, if and brace, and put a command on both sides of each &&.",
    }

    fn sh_refuses() {
        name: "deployment/sh-refuses",
        code: CommandFails,
        severity: Error,
        message: "sh fails with a syntax error in the command that begins here. In this image, \
                  sh is not bash: run bash if the script needs it, and close each quote, if and \
                  brace.",
        advice: "Test the script with sh -n, or run it with bash.",
    }
}

const CONDITION: Stop = Stop::NotFollowed("a condition");

impl Interpreter<'_, '_> {
    pub(super) fn script(&mut self, text: &str) -> Status {
        self.charge(text.len())?;
        let is_bash = self.scope.sh == Some(Sh::Bash);
        let (mut parser, mut status) = (Parser::new(text, is_bash), Ok(true));
        while let Ok(last) = status
            && !parser.rest.is_empty()
        {
            self.go_to(parser.line);
            status = (parser.list()).and_then(|items| self.list(&items, last, false));
        }
        let problem = match (&status, self.scope.sh) {
            (Err(Stop::Malformed), sh) if sh.is_none() || text.contains(UNKNOWN) => {
                return Err(SYNTAX);
            }
            (Err(Stop::Malformed), Some(Sh::Bash)) => bash_refuses(),
            (Err(Stop::Malformed), _) => sh_refuses(),
            _ => return status,
        };
        let failure = ConfigFinding::new(&self.place, problem);
        self.trace.failure.get_or_insert(failure);
        Ok(false)
    }

    fn go_to(&mut self, line: usize) {
        if let Some(first) = self.scope.first_line.as_ref().and_then(Place::in_file) {
            self.place = Place::line(first.path.clone(), first.number.saturating_add(line));
        }
    }

    /// `set -e` ignores a command whose status is tested.
    fn list(&mut self, items: &[Item<'_>], mut status: bool, is_tested: bool) -> Status {
        let mut items = items.iter().peekable();
        while let Some(item) = items.next() {
            let is_joined = items.peek().is_some_and(|next| next.runs_after.is_some());
            let is_tested = is_tested || is_joined || item.is_negated;
            let has_succeeded = match &item.command {
                _ if item.runs_after == Some(!status) => continue,
                ShellCommand::Block(branches) => self.block(branches, is_tested)?,
                ShellCommand::Simple(simple) => match self.simple(simple)? {
                    false if self.scope.exits_on_error && !is_tested => {
                        return Err(Stop::Exited(false));
                    }
                    status => status,
                },
            };
            status = has_succeeded != item.is_negated;
        }
        Ok(status)
    }

    fn block(&mut self, branches: &[Branch<'_>], is_tested: bool) -> Status {
        for Branch { condition, body } in branches {
            if self.list(condition, true, true)? {
                return self.list(body, true, is_tested);
            }
        }
        Ok(true)
    }

    fn simple(&mut self, Simple { words, line, .. }: &Simple<'_>) -> Status {
        self.go_to(*line);
        self.trace.last_place = Some(self.place.clone());
        let count = words.iter().take_while(|word| word.is_assignment()).count();
        let (assignments, words) = words.split_at_checked(count).ok_or(SYNTAX)?;
        let Some(first) = words.first() else {
            return self.assign(assignments, false);
        };
        let arguments = self.arguments(words, true)?;
        let (_, rest) = arguments.split_first().ok_or(SYNTAX)?;
        if first.written == "exec" || !assignments.is_empty() {
            let is_last = first.written == "exec";
            let status = self.child(|run| {
                run.assign(assignments, true)?;
                run.program(if is_last { rest } else { &arguments })
            })?;
            return (!is_last).then_some(status).ok_or(Stop::Exited(status));
        }
        match (first.written, known(rest).as_deref()) {
            (":", _) => {}
            ("export", _) => rest.iter().try_for_each(|word| self.set(word, true))?,
            ("unset", Some(names)) => names.iter().try_for_each(|name| self.unset(name))?,
            ("set", Some(flags)) if self.options(flags, false) == Some(&[]) => {}
            ("exit", Some([code @ ("0" | "1" | "2")])) => return Err(Stop::Exited(*code == "0")),
            ("cd", Some([path])) if has_directory(self.setting.reference, path) => {
                self.scope.directory = Some((*path).into());
            }
            (".", Some([path])) => return self.source(path),
            ("source", Some([path])) if self.scope.sh == Some(Sh::Bash) => {
                return self.source(path);
            }
            ("[", Some([operands @ .., "]"])) => return self.test(operands, false),
            ("[[", Some([operands @ .., "]]"])) => return self.test(operands, true),
            ("[" | "[[", _) => return Err(CONDITION),
            _ => return self.program(&arguments),
        }
        Ok(true)
    }

    /// Assigns from left to right, and returns the status of the last `$(…)`.
    fn assign(&mut self, assignments: &[Word<'_>], exports: bool) -> Status {
        assignments.iter().try_fold(true, |status, word| {
            let expanded = self.expand(word)?;
            self.set(&expanded.value, exports)?;
            Ok(expanded.status.unwrap_or(status))
        })
    }

    fn unset(&mut self, name: &str) -> Result<(), Stop> {
        self.scope.local.remove(name);
        self.scope.exported.remove(name);
        let is_plain = is_name(name) && !is_of_the_shell(name) && name != "HOSTNAME";
        is_plain.then_some(()).ok_or(OWN_VARIABLE)
    }

    /// Applies the flags of `set` or of a shell, and returns the words behind them.
    pub(super) fn options<'w>(
        &mut self,
        mut words: &'w [&'w str],
        is_of_shell: bool,
    ) -> Option<&'w [&'w str]> {
        while let [first, rest @ ..] = words
            && let Some(letters) = first.strip_prefix('-').filter(|text| !text.is_empty())
        {
            words = rest;
            for letter in letters.chars() {
                let name = (letter == 'o').then(|| words.split_off_first());
                match (letter, name.flatten()) {
                    ('e', _) | (_, Some(&"errexit")) => self.scope.exits_on_error = true,
                    ('u', _) | (_, Some(&"nounset")) => self.scope.refuses_unset = true,
                    ('x' | 'c', _) if letter == 'x' || is_of_shell => {}
                    // Each pipeline that is followed succeeds in all its parts.
                    (_, Some(&"pipefail")) if matches!(self.scope.sh, Some(Sh::Bash | Sh::Ash)) => {
                    }
                    _ => return None,
                }
            }
        }
        Some(words)
    }

    /// Answers `[`, or with `is_bash` `[[`. In that, the right side of `==` is a glob.
    fn test(&mut self, operands: &[&str], is_bash: bool) -> Status {
        let is_plain = |text: &str| !text.contains(['*', '?', '[', '\\', '(', ')', '!', '=']);
        let has_doubled_sign = matches!(self.scope.sh, Some(Sh::Bash | Sh::Ash));
        match *operands {
            ["!", "-f", path] => Ok(!self.is_file(path)?),
            ["-f", path] => self.is_file(path),
            [flag @ ("-z" | "-n"), text] if is_plain(text) => Ok(text.is_empty() == (flag == "-z")),
            [left, ..] if left.starts_with('-') || !is_plain(left) => Err(CONDITION),
            [_, "==", _] if !has_doubled_sign => Err(CONDITION),
            [left, "=" | "==", right] if is_plain(right) => Ok(left == right),
            [left, "!=", right] if is_plain(right) => Ok(left != right),
            [left, "-eq", right] if number(left).and(number(right)).is_some() => Ok(left == right),
            [line, "=~", pattern] if is_bash && is_short_line(line) => {
                let digits = matched_ordinal(before_ordinal(pattern).ok_or(CONDITION)?, line);
                self.scope.matched_group = digits.map(Text::of);
                Ok(digits.is_some())
            }
            _ => Err(CONDITION),
        }
    }

    fn is_file(&mut self, path: &str) -> Status {
        let Some(directory) = path.strip_suffix("/meta.properties") else {
            return self.mounted(path)?.map(|_| true).ok_or(CONDITION);
        };
        self.trace.tested_directories.push(directory.into());
        Ok(self.setting.is_formatted || !self.trace.storage_calls.is_empty())
    }
}
