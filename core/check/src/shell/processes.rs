//! Interprets the external programs and nested shells that a command runs before Kafka starts.
//!
//! A program that is not modelled here stops the interpreter, and is reported as not checked.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_config::image_table::traits::Sh;
use krabka_format_formatter::internal::diagnostics::declare_rules;

use super::filters::number;
use super::image_steps::Call;
use super::outcome::{Invocation, SPECIAL_VARIABLE, Status, Stop, UNSUPPORTED_PROGRAM};
use super::scope::{Interpreter, is_special_variable};
use super::words::known;
use crate::container::files::resolve;
use crate::container::mounted;
use crate::container::mounts::MountedText;
use crate::container::programs::{Program, recognize};
use crate::container::text::PartialText;

declare_rules! {
    fn image_lacks(program: &str) {
        name: "deployment/image-lacks",
        code: CommandFails,
        check: Error,
        message: "the command runs {program}, which this image lacks.",
        help: "Use the program's path in this image, or use another image.",
    }

    fn not_executable(script: &str) {
        name: "deployment/not-executable",
        code: CommandFails,
        check: Error,
        message: "the command runs {script}, which is mounted with mode 0644.",
        help: "Set defaultMode: 0755 on its volume, or put bash before the path.",
    }
}

/// The maximum nesting depth of processes and sourced files.
const MAX_PROCESS_DEPTH: usize = 10;

impl Interpreter<'_, '_> {
    /// Runs `body` as a child process, whose changes to variables are then discarded.
    pub(super) fn run_child(&mut self, body: impl FnOnce(&mut Self) -> Status) -> Status {
        for (name, assignment) in self.scope.exported.iter().chain(&self.scope.local) {
            self.charge(name.len().saturating_add(assignment.value.text.len()))?;
        }
        let outer = self.scope.clone();
        let place = self.place.clone();
        self.scope.depth = outer.depth.saturating_add(1);
        let status = match (outer.depth < MAX_PROCESS_DEPTH).then(|| body(self)) {
            Some(Err(Stop::Exited(status))) => status,
            other => other.ok_or(UNSUPPORTED_PROGRAM)??,
        };
        self.scope = outer;
        self.place = place;
        Ok(status)
    }

    /// Reads a mounted file. Returns `None` if `path` is not on a mount, and fails if the content
    /// is unknown.
    pub(super) fn read_mounted(&mut self, path: &str) -> Result<Option<MountedText>, Stop> {
        if !self.context.mounts.covers(path) {
            return Ok(None);
        }
        let script = mounted::read_script(self.context.mounts, path, &self.place, self.files);
        let script = script.ok_or(Stop::Unsupported("a script outside these files"))?;
        self.charge(script.text.len())?;
        self.trace.scripts.push(script.clone());
        Ok(Some(script))
    }

    pub(super) fn program_path(&self, word: &str) -> String {
        match &self.scope.directory {
            Some(directory) if word.contains('/') => resolve(directory, word),
            _ => word.into(),
        }
    }

    pub(super) fn run_program(&mut self, words: &[PartialText]) -> Status {
        let (first, rest) = words.split_first().ok_or(UNSUPPORTED_PROGRAM)?;
        let path = self.program_path(first.known().ok_or(UNSUPPORTED_PROGRAM)?);
        if rest.is_empty()
            && let Some(status) = self.run_image_step(&path, Call::Executed)
        {
            return status;
        }
        match recognize(&path, rest, self.context.reference, self.context.mounts) {
            Program::StartScript => Err(Stop::StartScript(self.invocation(rest)?.variables)),
            Program::Server if self.is_generated_config(rest) => self.launch(),
            Program::Server => Err(Stop::Server(self.invocation(rest)?.into())),
            Program::StorageTool {
                needs_empty_directories,
            } => self.run_child(|child| {
                let call = Invocation {
                    is_mounted: child.context.mounts.covers(&path),
                    ..child.invocation(rest)?
                };
                child.trace.storage_calls.push(call);
                // Even `--ignore-formatted` refuses a directory with another cluster id.
                let refuses_rerun =
                    needs_empty_directories || rest.iter().any(PartialText::is_random);
                let is_format = rest.first().and_then(PartialText::known) == Some("format");
                let is_foreign = is_format && child.context.has_foreign_disks;
                Ok(!(is_foreign || refuses_rerun && child.context.is_formatted))
            }),
            Program::Entrypoint { sets_variables } => {
                self.context.has_all_variables &= !sets_variables;
                self.run_child(|child| child.run_program(rest))
            }
            Program::Shell { is_bash } => self.run_child(|child| child.run_shell(is_bash, rest)),
            Program::Mounted => self.run_executable(&path),
            Program::MissingFromImage if self.context.may_have_unknown_files => {
                Err(UNSUPPORTED_PROGRAM)
            }
            Program::MissingFromImage => {
                let error = image_lacks(&path).at(&self.place);
                Err(Stop::Error(error))
            }
            Program::Unsupported(what) => Err(Stop::Unsupported(what)),
            Program::Other("env") if !rest.is_empty() => self.run_child(|child| {
                let count = rest
                    .iter()
                    .take_while(|word| word.text.contains('='))
                    .count();
                let (assignments, words) =
                    rest.split_at_checked(count).ok_or(UNSUPPORTED_PROGRAM)?;
                assignments
                    .iter()
                    .try_for_each(|word| child.set(word, true))?;
                child.run_program(words)
            }),
            Program::Other("echo" | "true") => Ok(true),
            Program::Other(name) => {
                self.run_harmless(name, &known(rest).ok_or(UNSUPPORTED_PROGRAM)?)
            }
        }
    }

    /// Returns the status of a program that changes neither variables nor Kafka's configuration.
    fn run_harmless(&mut self, name: &str, arguments: &[&str]) -> Status {
        let is_lost_and_found = |path: &&str| path.trim_end_matches('/').ends_with("/lost+found");
        match (name, arguments) {
            ("false" | "date" | "env" | "hostname" | "id" | "printenv", []) => {}
            ("sleep", [seconds]) if number(seconds).is_some_and(|seconds| seconds <= 300) => {}
            ("rm", ["-rf" | "-fr", paths @ ..]) if paths.iter().all(is_lost_and_found) => {
                self.trace.removes_lost_and_found |= !paths.is_empty();
            }
            ("nc", ["-z" | "-zv" | "-vz", ..]) | ("getent" | "ls" | "nslookup", _) => {
                return Ok(self.assume_outcome());
            }
            ("mkdir", ["-p", path]) if self.context.mounts.is_persistent(path) => {
                self.trace.created_directories.push(resolve("/", path));
            }
            _ => return Err(UNSUPPORTED_PROGRAM),
        }
        Ok(name != "false")
    }

    /// Captures the arguments and the environment that a program receives.
    ///
    /// Fails if a Kafka variable was assigned without `export` and may be inherited: the program
    /// then sees the value only if the image has exported that name.
    pub(super) fn invocation(&self, arguments: &[PartialText]) -> Result<Invocation, Stop> {
        let mut names = self.scope.local.keys();
        if names.any(|name| {
            (name.starts_with("KAFKA_") || name == "CLUSTER_ID") && self.may_be_inherited(name)
        }) {
            return Err(Stop::Unsupported("an unexported variable"));
        }
        Ok(Invocation {
            arguments: arguments.into(),
            variables: self.scope.exported.clone(),
            place: self.place.clone(),
            directory: self.scope.directory.clone(),
            is_mounted: false,
        })
    }

    /// Runs a mounted file with the shell that its first line names.
    fn run_executable(&mut self, path: &str) -> Status {
        let script = self.read_mounted(path)?.ok_or(UNSUPPORTED_PROGRAM)?;
        if !script.is_executable {
            let failure = not_executable(path).at(&self.place);
            self.trace.failure.get_or_insert(failure);
            return Ok(false);
        }
        let line = script.text.split('\n').next().unwrap_or_default();
        let shell = match line
            .strip_prefix("#!")
            .ok_or(UNSUPPORTED_PROGRAM)?
            .trim_matches(' ')
        {
            "/usr/bin/env bash" => "/bin/bash",
            shell if shell.starts_with("/bin/") => shell,
            _ => return Err(UNSUPPORTED_PROGRAM),
        };
        let words: Vec<PartialText> = shell
            .splitn(2, ' ')
            .chain([path])
            .map(PartialText::new)
            .collect();
        self.run_child(|child| child.run_program(&words))
    }

    /// Runs `sh -c SCRIPT` or `sh FILE`. It gets only the exported variables.
    fn run_shell(&mut self, is_bash: bool, words: &[PartialText]) -> Status {
        if self
            .scope
            .exported
            .keys()
            .any(|name| is_special_variable(name))
        {
            return Err(SPECIAL_VARIABLE);
        }
        let image_shell = self.context.reference.and_then(|image| image.traits().sh);
        let outer = mem::take(&mut self.scope);
        self.scope.exported = outer.exported;
        self.scope.directory = outer.directory;
        self.scope.sh = if is_bash { Some(Sh::Bash) } else { image_shell };
        self.scope.depth = outer.depth;
        let texts: Vec<&str> = words.iter().map(|word| word.text.as_str()).collect();
        let (Some([last]), Some(source)) = (self.apply_options(&texts, true), words.last()) else {
            return Err(UNSUPPORTED_PROGRAM);
        };
        let is_command_flag = |word: &&str| word.starts_with('-') && word.contains('c');
        if texts.iter().any(is_command_flag) {
            self.scope.source = source.clone();
            // Only the script of the outermost shell maps to lines of the input file.
            self.scope.first_line = outer.first_line.filter(|_| outer.sh.is_none());
            return self.run_script(last);
        }
        self.run_file(last, Call::Executed)
    }

    /// Runs `. FILE`. A failure in the file is unsupported, because shells handle it differently.
    pub(super) fn source(&mut self, path: &str) -> Status {
        let depth = self.scope.depth;
        let first_line = self.scope.first_line.clone();
        let place = self.place.clone();
        self.scope.depth = depth.saturating_add(1);
        let status = (depth < MAX_PROCESS_DEPTH).then(|| self.run_file(path, Call::Sourced));
        match status.ok_or(UNSUPPORTED_PROGRAM)? {
            Ok(true) => (self.scope.depth, self.scope.first_line) = (depth, first_line),
            Ok(false) | Err(Stop::Exited(_)) => return Err(UNSUPPORTED_PROGRAM),
            stop => return stop,
        }
        self.place = place;
        Ok(true)
    }

    fn run_file(&mut self, path: &str, call: Call) -> Status {
        let program = recognize(path, &[], self.context.reference, self.context.mounts);
        if matches!(program, Program::StartScript) && self.scope.sh == Some(Sh::Bash) {
            return Err(Stop::StartScript(self.invocation(&[])?.variables));
        }
        if let Some(status) = self.run_image_step(path, call) {
            return status;
        }
        let script = self.read_mounted(path)?.ok_or(UNSUPPORTED_PROGRAM)?;
        self.scope.first_line = script
            .first_line
            .map(|line| mounted::with_line_number(&script.place, line));
        self.place = script.place;
        self.run_script(&script.text)
    }
}
