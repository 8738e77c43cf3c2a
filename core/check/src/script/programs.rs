//! Runs the programs of a script: it records each format, and the effects of the others on it.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::flags::Flag;

use super::calls::{Call, Config, random_id};
use super::expansion::{joined, sequence};
use super::mentions::{mentions_format, names_node};
use super::state::{
    Path, SCRIPT_DIRECTORY, Values, beside_script, unknown_arguments, unknown_output,
};
use super::walker::Walker;
use super::wrappers::unwrap;
use crate::container::files::split_path;
use crate::container::text::{PartialText, UNKNOWN};
use crate::format_command::{FormatCall, Tool, Words, program_name};
use crate::shell::syntax::is_in_list;

/// The programs that print their arguments or their input, and run nothing.
const PRINTERS: &str = "cat echo logger printf";

/// Further programs that neither run nor write what their arguments name.
const READERS: &str = "chgrp chmod chown dirname grep kafka-server-start ls pgrep pkill readlink realpath stat type which";

/// The programs that write an argument, even one that is a pattern or is not known.
const WRITERS: &str = "cp install ln mv perl sed tee";

const RUN_ELSEWHERE: &str = "another program runs it";

/// The most wrappers around one command.
const MAX_WRAPPERS: usize = 8;

/// What the redirections of a command show.
#[derive(Clone, Copy)]
pub(super) struct Streams {
    /// True if a here-document has a format command.
    pub(super) has_format_as_input: bool,
    /// True if the output goes to a file, a pipe or a variable, and so may be run later.
    pub(super) keeps_output: bool,
}

fn texts(words: &[PartialText]) -> impl Iterator<Item = &str> + Clone {
    words.iter().map(|word| word.text.as_str())
}

/// Counts the words before a shell's first operand. `-o` takes a value, also as in `-euo pipefail`.
fn count_shell_options(words: &[PartialText]) -> usize {
    let mut is_value = false;
    let belongs_to_option = |word: &&str| {
        let is_option = word.starts_with(['-', '+']);
        let takes_value = is_option && !word.starts_with("--") && word.ends_with(['o', 'O']);
        core::mem::replace(&mut is_value, takes_value) || is_option
    };
    texts(words).take_while(belongs_to_option).count()
}

impl Walker<'_> {
    pub(super) fn run_program(
        &mut self,
        mut words: &[PartialText],
        streams: Streams,
        path: &mut Path,
    ) {
        let mut child = path.clone();
        for _ in 0..MAX_WRAPPERS {
            let wrapped = words
                .split_first()
                .and_then(|(first, rest)| unwrap(program_name(&first.text), rest));
            let Some(wrapped) = wrapped else { break };
            for word in wrapped.assignments {
                let (name, value) = word.text.split_once('=').unwrap_or_default();
                child.shell.set(name, Values::one(word.derive(value)));
                child.shell.export(name);
            }
            child.shell.directory.take_if(|_| wrapped.changes_directory);
            words = wrapped.words;
        }
        let output = self.run_unwrapped(words, streams, &mut child);
        path.formats = child.formats;
        path.shell.status = None;
        path.print(output.unwrap_or_else(unknown_output));
    }

    /// Returns the output of the program, if it is known.
    fn run_unwrapped(
        &mut self,
        words: &[PartialText],
        streams: Streams,
        path: &mut Path,
    ) -> Option<PartialText> {
        let (first, rest) = words.split_first()?;
        let program = program_name(&first.text);
        if let Some((tool, arguments)) = Tool::of_command(words) {
            return self.run_formatter(tool, arguments, path);
        }
        if is_in_list(program, PRINTERS) {
            let has_command = streams.has_format_as_input
                || mentions_format(texts(rest)) && names_node(texts(rest));
            if has_command && streams.keeps_output {
                self.hide("the script writes it for another shell");
            }
        } else if streams.has_format_as_input {
            self.hide(RUN_ELSEWHERE);
        } else if is_in_list(program, "ash bash dash ksh runuser sh su zsh") {
            return self.run_shell(program, rest, path);
        } else if !is_in_list(program, READERS) {
            self.run_unknown(words, path);
        }
        self.has_looked_at_disk |= matches!(program, "grep" | "ls" | "stat");
        known_output(program, rest, path)
    }

    fn run_unknown(&mut self, words: &[PartialText], path: &Path) {
        let mut all = texts(words);
        let program = all.next().map_or("", program_name);
        if mentions_format(texts(words)) {
            self.hide(RUN_ELSEWHERE);
        } else if program.contains(UNKNOWN) && all.clone().take(3).any(|word| word == "format") {
            self.hide("the name of its program is not known");
        } else if program.contains(UNKNOWN)
            && let Some(line) = self.stored_format
        {
            self.calls.hide(line, "it is kept in a variable");
        }
        self.has_looked_at_disk |= matches!(program, "find" | "rm");
        for word in all.filter(|_| path.is_reachable) {
            self.written.add_mentioned(word);
            if is_in_list(program, WRITERS) && !word.contains('=') {
                self.written.add_target(word);
            }
        }
    }

    /// Runs `sh -c TEXT`, `su USER -c TEXT`, or `bash kafka-storage.sh …`.
    fn run_shell(
        &mut self,
        program: &str,
        rest: &[PartialText],
        path: &mut Path,
    ) -> Option<PartialText> {
        let takes_text = |word: &str| {
            word == "--command"
                || word.starts_with('-') && !word.starts_with("--") && word.ends_with('c')
        };
        // What follows the name of a shell's script is for that script. `su` reads on.
        let options = count_shell_options(rest);
        let end = if program.ends_with("sh") {
            options
        } else {
            rest.len()
        };
        let Some(position) = texts(rest).take(end).position(takes_text) else {
            let words = rest.get(options..)?;
            if let Some((tool, arguments)) =
                Tool::of_command(words).filter(|_| program.ends_with("sh"))
            {
                return self.run_formatter(tool, arguments, path);
            }
            self.run_unknown(words, path);
            return None;
        };
        let text = rest.get(position.saturating_add(1))?;
        let is_login =
            !program.ends_with("sh") && texts(rest).any(|word| is_in_list(word, "- -l --login"));
        path.shell.directory.take_if(|_| is_login);
        path.shell.arguments = match rest.get(position.saturating_add(3)..) {
            Some(words) if program.ends_with("sh") => Rc::new(Values {
                words: words.to_vec(),
                is_count_unknown: true,
            }),
            Some(_) | None => unknown_arguments(),
        };
        self.charge(path.shell.variables.len());
        Rc::make_mut(&mut path.shell.variables).retain(|_, it| it.is_exported && !is_login);
        Some(self.run_subshell(path, true, |walker, paths| {
            let run = |path| walker.run_other_text(&text.text, path);
            paths.into_iter().flat_map(run).collect()
        }))
    }

    fn run_formatter(
        &mut self,
        tool: Tool,
        arguments: &[PartialText],
        path: &mut Path,
    ) -> Option<PartialText> {
        if matches!(arguments, [only] if only.known() == Some("random-uuid")) {
            self.random_ids = self.random_ids.saturating_add(1);
            return Some(PartialText::new(random_id(self.random_ids)));
        }
        for [option, target] in arguments.array_windows() {
            if option.known() == Some("--output") {
                self.written.add_target(&target.text);
            }
        }
        if !FormatCall::new(tool, arguments, self.script.files).may_format() {
            self.has_looked_at_disk = true;
            // With the script's own arguments, the script is only a launcher.
            if arguments.first().is_some_and(PartialText::needs_user_input) {
                self.hide("its first argument is not known");
            }
            return None;
        }
        let words = Words::read(tool.syntax(), arguments);
        let given = words.get(Flag::Config).and_then(PartialText::known);
        let config = given
            .and_then(|it| path.shell.resolve(it))
            .filter(|it| !self.written.may_include(it));
        // Only the path of the configuration means the same without the script's directory.
        let without_directory = |word: &PartialText| match given {
            _ if !word.text.contains(SCRIPT_DIRECTORY) => word.clone(),
            Some(given) if word.text.ends_with(given) => {
                word.derive(&word.text.replace(SCRIPT_DIRECTORY, "."))
            }
            Some(_) | None => PartialText::unset("the script's directory")
                .derive(&word.text.replace(SCRIPT_DIRECTORY, "/\0")),
        };
        let variables = self.script.variables.in_script(|name| {
            let variable = path.shell.variables.get(name)?;
            let value = variable.values.get(0).filter(|_| variable.is_exported);
            Some(value.unwrap_or_else(|| PartialText::unset(name)))
        });
        let call = Call {
            line: self.line,
            tool,
            words: arguments.iter().map(without_directory).collect(),
            variables,
            config: config.map_or(Config::Unknown, |it| {
                Config::Unchanged(beside_script(&it).into())
            }),
            is_reachable: path.is_reachable,
            may_be_guarded: self.has_looked_at_disk,
            earlier: (*path.formats).clone(),
        };
        self.charge(self.calls.formats.len());
        let index = self.calls.add(call)?;
        Rc::make_mut(&mut path.formats).insert(index);
        None
    }
}

/// Returns the output of the programs with which a script finds its own directory, or counts.
fn known_output(program: &str, arguments: &[PartialText], path: &Path) -> Option<PartialText> {
    let operands: Vec<&str> = texts(arguments)
        .filter(|word| !is_in_list(word, "-- -f -P"))
        .collect();
    let line: String = match (program, &*operands) {
        ("echo", _)
            if !texts(arguments).any(|it| it.contains('\\'))
                && !operands.first()?.starts_with('-') =>
        {
            let mut line = joined(&Values {
                words: arguments.to_vec(),
                is_count_unknown: false,
            });
            line.append(PartialText::new("\n"));
            return Some(line);
        }
        _ if texts(arguments).any(|word| word.contains(UNKNOWN)) => return None,
        ("pwd", []) => path.shell.directory.clone()?,
        ("dirname", [file])
            if file.trim_prefix(SCRIPT_DIRECTORY).contains('/') && !file.ends_with(['/', '.']) =>
        {
            split_path(file).0.into()
        }
        ("readlink" | "realpath", [file]) if file.starts_with(SCRIPT_DIRECTORY) => (*file).into(),
        ("seq", [last]) => sequence("1", last)?.join("\n"),
        ("seq", [first, last]) => sequence(first, last)?.join("\n"),
        _ => return None,
    };
    Some(PartialText::new([&line, "\n"].concat()))
}
