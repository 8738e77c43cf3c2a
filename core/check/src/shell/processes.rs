//! The programs that a command may run before its node. Any other one is a gap.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_disks::config_finding::ConfigFinding;

use super::filters::number;
use super::outcome::{Call, OWN_VARIABLE, PROGRAM, Status, Stop};
use super::scope::{Interpreter, is_of_the_shell};
use super::words::known;
use crate::container::files::resolve;
use crate::container::mounted;
use crate::container::mounts::MountedText;
use crate::container::programs::{Program, recognize};
use crate::container::text::Text;
use crate::image_table::traits::Sh;
use crate::rule::declare_rules;

declare_rules! {
    fn image_lacks(program: &str) {
        name: "deployment/image-lacks",
        code: CommandFails,
        severity: Error,
        message: "the command runs {program}, which this image lacks.",
        help: "Use the program's path in this image, or use another image.",
    }

    fn not_executable(script: &str) {
        name: "deployment/not-executable",
        code: CommandFails,
        severity: Error,
        message: "the command runs {script}, which is mounted with mode 0644.",
        help: "Set defaultMode: 0755 on its volume, or put bash before the path.",
    }
}

/// The maximum number of processes inside each other.
const MOST_PROCESSES: usize = 10;

impl Interpreter<'_, '_> {
    /// Runs a process, whose variables end with it.
    pub(super) fn child(&mut self, body: impl FnOnce(&mut Self) -> Status) -> Status {
        for (name, assigned) in self.scope.exported.iter().chain(&self.scope.local) {
            self.charge(name.len().saturating_add(assigned.value.text.len()))?;
        }
        let (outer, place) = (self.scope.clone(), self.place.clone());
        self.scope.depth = outer.depth.saturating_add(1);
        let status = match (outer.depth < MOST_PROCESSES).then(|| body(self)) {
            Some(Err(Stop::Exited(status))) => status,
            other => other.ok_or(PROGRAM)??,
        };
        (self.scope, self.place) = (outer, place);
        Ok(status)
    }

    /// Returns the text of a mounted file, and fails if that is not among the files.
    pub(super) fn mounted(&mut self, path: &str) -> Result<Option<MountedText>, Stop> {
        if !self.setting.mounts.covers(path) {
            return Ok(None);
        }
        let script = mounted::script(self.setting.mounts, path, &self.place, self.files);
        let script = script.ok_or(Stop::NotFollowed("a script outside these files"))?;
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

    pub(super) fn program(&mut self, words: &[Text]) -> Status {
        let (first, rest) = words.split_first().ok_or(PROGRAM)?;
        let path = self.program_path(first.known().ok_or(PROGRAM)?);
        match recognize(&path, rest, self.setting.reference, self.setting.mounts) {
            Program::StartScript => Err(Stop::Script(self.call(rest)?.variables)),
            Program::Server => Err(Stop::Server(self.call(rest)?.into())),
            Program::Storage {
                needs_empty_directories,
            } => self.child(|run| {
                let call = run.call(rest)?;
                run.trace.storage_calls.push(call);
                // Even `--ignore-formatted` refuses a directory with another cluster id.
                let refuses_rerun = needs_empty_directories || rest.iter().any(Text::is_random);
                Ok(!(refuses_rerun && run.setting.is_formatted))
            }),
            Program::Entrypoint { sets_variables } => {
                self.setting.has_all_variables &= !sets_variables;
                self.child(|run| run.program(rest))
            }
            Program::Shell { is_bash } => self.child(|run| run.shell(is_bash, rest)),
            Program::Mounted => self.executable(&path),
            Program::Lacking if self.setting.has_further_files => Err(PROGRAM),
            Program::Lacking => {
                let fault = ConfigFinding::new(&self.place, image_lacks(&path));
                Err(Stop::Refused(fault))
            }
            Program::NotFollowed(what) => Err(Stop::NotFollowed(what)),
            Program::Other("env") if !rest.is_empty() => self.child(|run| {
                let count = rest
                    .iter()
                    .take_while(|word| word.text.contains('='))
                    .count();
                let (assignments, words) = rest.split_at_checked(count).ok_or(PROGRAM)?;
                assignments
                    .iter()
                    .try_for_each(|word| run.set(word, true))?;
                run.program(words)
            }),
            Program::Other("echo" | "true") => Ok(true),
            Program::Other(name) => self.harmless(name, &known(rest).ok_or(PROGRAM)?),
        }
    }

    /// Answers for a program that changes neither a variable nor a key.
    fn harmless(&mut self, name: &str, arguments: &[&str]) -> Status {
        let is_lost = |path: &&str| path.trim_end_matches('/').ends_with("/lost+found");
        match (name, arguments) {
            ("false" | "date" | "env" | "hostname" | "id" | "printenv", []) => {}
            ("sleep", [seconds]) if number(seconds).is_some_and(|seconds| seconds <= 300) => {}
            ("rm", ["-rf" | "-fr", paths @ ..]) if paths.iter().all(is_lost) => {}
            ("mkdir", ["-p", path]) if self.setting.mounts.lasts(path) => {
                self.trace.created_directories.push(resolve("/", path));
            }
            _ => return Err(PROGRAM),
        }
        Ok(name != "false")
    }

    /// A plain assignment reaches a program if the image has exported that name.
    fn call(&self, arguments: &[Text]) -> Result<Call, Stop> {
        let mut names = self.scope.local.keys();
        if names.any(|name| {
            (name.starts_with("KAFKA_") || name == "CLUSTER_ID") && self.may_be_given(name)
        }) {
            return Err(Stop::NotFollowed("an unexported variable"));
        }
        Ok(Call {
            arguments: arguments.into(),
            variables: self.scope.exported.clone(),
            place: self.place.clone(),
            directory: self.scope.directory.clone(),
        })
    }

    /// Runs a mounted file with the shell that its first line names.
    fn executable(&mut self, path: &str) -> Status {
        let script = self.mounted(path)?.ok_or(PROGRAM)?;
        if !script.is_executable {
            let failure = ConfigFinding::new(&self.place, not_executable(path));
            self.trace.failure.get_or_insert(failure);
            return Ok(false);
        }
        let line = script.text.split('\n').next().unwrap_or_default();
        let shell = match line.strip_prefix("#!").ok_or(PROGRAM)?.trim_matches(' ') {
            "/usr/bin/env bash" => "/bin/bash",
            shell if shell.starts_with("/bin/") => shell,
            _ => return Err(PROGRAM),
        };
        let words: Vec<Text> = shell.splitn(2, ' ').chain([path]).map(Text::of).collect();
        self.child(|run| run.program(&words))
    }

    /// Runs `sh -c SCRIPT` or `sh FILE`. It gets only the exported variables.
    fn shell(&mut self, is_bash: bool, words: &[Text]) -> Status {
        if self.scope.exported.keys().any(|name| is_of_the_shell(name)) {
            return Err(OWN_VARIABLE);
        }
        let of_image = self.setting.reference.and_then(|image| image.traits().sh);
        let outer = mem::take(&mut self.scope);
        (self.scope.exported, self.scope.directory) = (outer.exported, outer.directory);
        self.scope.sh = if is_bash { Some(Sh::Bash) } else { of_image };
        self.scope.depth = outer.depth;
        let texts: Vec<&str> = words.iter().map(|word| word.text.as_str()).collect();
        let (Some([last]), Some(source)) = (self.options(&texts, true), words.last()) else {
            return Err(PROGRAM);
        };
        let is_flag = |word: &&str| word.starts_with('-') && word.contains('c');
        if texts.iter().any(is_flag) {
            self.scope.source = source.clone();
            // Only the shell that the container starts has the lines of the file.
            self.scope.first_line = outer.first_line.filter(|_| outer.sh.is_none());
            return self.script(last);
        }
        self.file(last)
    }

    /// Runs `. FILE`. The shells differ about an error in such a file.
    pub(super) fn source(&mut self, path: &str) -> Status {
        let (depth, first_line) = (self.scope.depth, self.scope.first_line.clone());
        let place = self.place.clone();
        self.scope.depth = depth.saturating_add(1);
        let status = (depth < MOST_PROCESSES).then(|| self.file(path));
        match status.ok_or(PROGRAM)? {
            Ok(true) => (self.scope.depth, self.scope.first_line) = (depth, first_line),
            Ok(false) | Err(Stop::Exited(_)) => return Err(PROGRAM),
            stop => return stop,
        }
        self.place = place;
        Ok(true)
    }

    fn file(&mut self, path: &str) -> Status {
        let script = self.mounted(path)?.ok_or(PROGRAM)?;
        self.scope.first_line = script
            .first_line
            .map(|line| mounted::at(&script.place, line));
        self.place = script.place;
        self.script(&script.text)
    }
}
