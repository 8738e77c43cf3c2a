//! The walk through a script: its limits, and what holds on all of its paths.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::calls::Calls;
use super::mentions::{mentions_format, mentions_formatter};
use super::source::{Origin, Script};
use super::state::{Path, SCRIPT_DIRECTORY, unknown_arguments};
use crate::container::text::UNKNOWN;
use crate::shell::syntax::{ShellCommand, ShellParser};
use crate::shell::{Statements, Unparsed};

/// Only this much of a script is parsed. An installer may have an archive after its commands.
const MAX_SCRIPT_BYTES: usize = 256 << 10;

/// The most work for a script, in commands run and bytes expanded. Loops and functions multiply it.
const MAX_WORK: usize = 32 << 20;

/// Parsing is slow, and a file that sources itself is parsed again and again.
const WORK_PER_PARSED_BYTE: usize = 32;

/// The maximum nesting of blocks, functions, sourced files and shells together.
const MAX_NESTING: usize = 48;

const TOO_LARGE: &str = "the script is too long, or has too many loops and calls";

pub(super) struct Function {
    pub(super) body: Rc<ShellCommand>,
    /// True if it is defined in another file, whose lines are not the script's.
    pub(super) is_sourced: bool,
    pub(super) is_called: bool,
    pub(super) is_running: bool,
}

/// The files that the commands so far may have written.
#[derive(Default)]
pub(super) struct WrittenFiles {
    names: BTreeSet<String>,
    has_unknown_name: bool,
}

impl WrittenFiles {
    /// Adds each name in an argument, which may also be an option or a program of `sed`.
    pub(super) fn add_mentioned(&mut self, word: &str) {
        let names = word.split(['/', ' ', '=', '>', '"', '\'', ';']);
        self.names.extend(names.map(String::from));
    }

    /// Adds a path that is certainly written, and may be a pattern.
    pub(super) fn add_target(&mut self, path: &str) {
        let name = path.rsplit('/').next().unwrap_or(path);
        let extension = name.rsplit_once('.').map(|(_, extension)| extension);
        let is_pattern = |text: &str| text.contains([UNKNOWN, '*']);
        let may_be_config = extension.is_none_or(|it| it == "properties" || is_pattern(it));
        self.has_unknown_name |= is_pattern(name) && may_be_config;
        self.add_mentioned(name);
    }

    pub(super) fn may_include(&self, path: &str) -> bool {
        self.has_unknown_name || self.has_name_of(path)
    }

    pub(super) fn has_name_of(&self, path: &str) -> bool {
        self.names.contains(path.rsplit('/').next().unwrap_or(path))
    }
}

pub(super) struct Walker<'a> {
    pub(super) script: &'a Script<'a>,
    parser: &'a dyn ShellParser,
    pub(super) calls: Calls,
    pub(super) functions: BTreeMap<String, Function>,
    pub(super) written: WrittenFiles,
    /// The line of the running command, from 0.
    pub(super) line: usize,
    /// True while the commands are those of another file. `line` then stays that of the caller.
    pub(super) is_in_other_file: bool,
    /// The first line that has put a format command into a variable.
    pub(super) stored_format: Option<usize>,
    /// True once a command has tested or removed a file.
    pub(super) has_looked_at_disk: bool,
    /// True after `set -a`.
    pub(super) exports_all: bool,
    /// The variables with an attribute that changes their values, such as that of `declare -i`.
    pub(super) with_attributes: BTreeSet<String>,
    pub(super) random_ids: usize,
    work: usize,
    nesting: usize,
}

impl<'a> Walker<'a> {
    pub(super) fn new(script: &'a Script<'a>, parser: &'a dyn ShellParser) -> Self {
        Self {
            script,
            parser,
            calls: Calls::default(),
            functions: BTreeMap::new(),
            written: WrittenFiles::default(),
            line: 0,
            is_in_other_file: false,
            stored_format: None,
            has_looked_at_disk: false,
            exports_all: false,
            with_attributes: BTreeSet::new(),
            random_ids: 0,
            work: 0,
            nesting: 0,
        }
    }

    pub(super) fn run(mut self) -> Calls {
        let text = self.script.text;
        let head = text
            .get(..text.floor_char_boundary(MAX_SCRIPT_BYTES))
            .unwrap_or(text);
        let length = if head.len() == text.len() {
            Some(head.len())
        } else {
            head.rfind('\n')
        };
        let (head, tail) = text
            .split_at_checked(length.unwrap_or(0))
            .unwrap_or((text, ""));
        let is_file = matches!(self.script.origin, Origin::File { .. });
        let first = Path::new(is_file.then(|| SCRIPT_DIRECTORY.into()));
        let paths = self.run_text(head, Vec::from([first.clone()]));
        self.visit_uncalled_functions(paths.first().unwrap_or(&first));
        self.hide_formats_in(tail, head.matches('\n').count(), TOO_LARGE);
        if let Some(line) = self.stored_format.filter(|_| self.calls.formats.is_empty()) {
            self.calls.hide(line, "it is kept in a variable");
        }
        self.calls
    }

    /// Runs the commands of a text that begins at the current line.
    pub(super) fn run_text(&mut self, text: &str, mut paths: Vec<Path>) -> Vec<Path> {
        if !self.charge(text.len().saturating_mul(WORK_PER_PARSED_BYTE)) {
            return paths;
        }
        for statement in Statements::new(text, self.line, self.parser) {
            match statement {
                Ok(_) if self.work > MAX_WORK => break,
                Ok(statement) => paths = self.run_list(&statement.items, paths),
                Err(Unparsed { text, line, .. }) => {
                    self.hide_formats_in(
                        text,
                        line,
                        "check cannot parse the script up to this line",
                    );
                    for path in &mut paths {
                        path.shell.forget_variables();
                    }
                }
            }
        }
        paths
    }

    /// Reports the first line that names a formatter, in text that is not parsed.
    fn hide_formats_in(&mut self, text: &str, first_line: usize, reason: &'static str) {
        let is_code = |line: &&str| !line.trim_start().starts_with('#');
        let mut lines = text.lines();
        let position = lines.position(|line| is_code(&line) && mentions_formatter(line.as_bytes()));
        let has_subcommand = || text.split_whitespace().any(|word| word == "format");
        if has_subcommand() || mentions_format(text.lines().filter(is_code)) {
            self.move_to(first_line.saturating_add(position.unwrap_or(0)));
            self.hide(reason);
        }
    }

    fn visit_uncalled_functions(&mut self, last: &Path) {
        let functions = self.functions.values();
        let uncalled = functions.filter(|function| !function.is_called && !function.is_sourced);
        let bodies: Vec<_> = uncalled.map(|function| Rc::clone(&function.body)).collect();
        for body in bodies {
            let mut path = last.unreachable();
            path.shell.arguments = unknown_arguments();
            self.run_command(&body, Vec::from([path]));
        }
    }

    pub(super) const fn move_to(&mut self, line: usize) {
        if !self.is_in_other_file {
            self.line = line;
        }
    }

    /// Reports that the running command may format in a way that cannot be followed.
    pub(super) fn hide(&mut self, reason: &'static str) {
        self.calls.hide(self.line, reason);
    }

    /// Counts work. Returns false, and reports that once, if the script has had its share.
    pub(super) fn charge(&mut self, amount: usize) -> bool {
        let was_within = self.work <= MAX_WORK;
        self.work = self.work.saturating_add(amount);
        if was_within && self.work > MAX_WORK {
            self.hide(TOO_LARGE);
        }
        self.work <= MAX_WORK
    }

    /// Runs something one level deeper. At the limit, it is left out, and may have set any variable.
    pub(super) fn nested(
        &mut self,
        mut paths: Vec<Path>,
        run: impl FnOnce(&mut Self, Vec<Path>) -> Vec<Path>,
    ) -> Vec<Path> {
        let outer = self.nesting;
        if outer >= MAX_NESTING {
            self.hide(TOO_LARGE);
            for path in &mut paths {
                path.shell.forget_variables();
            }
            return paths;
        }
        self.nesting = outer.saturating_add(1);
        let paths = run(self, paths);
        self.nesting = outer;
        paths
    }
}
