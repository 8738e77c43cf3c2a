//! Follows the control flow of a script along all of its paths.

use alloc::rc::Rc;
use alloc::vec::Vec;

use super::conditions::matches_pattern;
use super::state::{Flow, Path, Values, unknown_output};
use super::walker::{Function, Walker};
use crate::container::text::PartialText;
use crate::shell::syntax::{
    Branch, CaseArm, CommandKind, ListItem, ShellCommand, Word, is_name_char,
};

/// Beyond this many paths, the variables in which they differ become unknown.
const MAX_PATHS: usize = 16;

/// The most values of a `for` loop that are followed one by one.
const MAX_LOOP_VALUES: usize = 64;

/// The work that one command costs on one path, besides its words.
const COMMAND_COST: usize = 32;

/// The passes through a loop after which its paths are joined, and after which all is forgotten.
const PASSES_UNTIL_JOIN: usize = 2;
const MAX_PASSES: usize = 5;

/// Returns the paths on which the last command may have this status, and those on which it may have
/// the other. A path that has left its block is among the latter.
fn split(paths: Vec<Path>, wanted: bool) -> (Vec<Path>, Vec<Path>) {
    let (mut taken, mut others) = (Vec::new(), Vec::new());
    for mut path in paths {
        if path.runs() && path.shell.status.is_none() {
            let mut other = path.clone();
            (path.shell.status, other.shell.status) = (Some(wanted), Some(!wanted));
            others.push(other);
        }
        if path.runs() && path.shell.status == Some(wanted) {
            taken.push(path);
        } else {
            others.push(path);
        }
    }
    (taken, others)
}

/// Lets the paths with this flow run on.
pub(super) fn resume(paths: &mut [Path], flow: Flow) {
    for path in paths.iter_mut().filter(|path| path.shell.flow == flow) {
        path.shell.flow = Flow::Runs;
    }
}

/// Joins all paths that have the same flow.
fn join(paths: Vec<Path>) -> Vec<Path> {
    let mut joined: Vec<Path> = Vec::new();
    for path in paths {
        match joined
            .iter_mut()
            .find(|it| it.shell.flow == path.shell.flow)
        {
            Some(known) => known.join(&path),
            None => joined.push(path),
        }
    }
    joined
}

impl Walker<'_> {
    /// Removes the duplicates among the paths, and joins them if they are too many.
    fn merge(&mut self, paths: Vec<Path>) -> Vec<Path> {
        let mut merged: Vec<Path> = Vec::new();
        for path in paths {
            self.charge(merged.len().saturating_mul(path.shell.variables.len()));
            let is_same = |known: &&mut Path| {
                known.shell == path.shell || [known.shell.flow, path.shell.flow] == [Flow::Exits; 2]
            };
            match merged.iter_mut().find(is_same) {
                Some(known) => {
                    known.add_formats_of(&path);
                    if known.shell.output != path.shell.output {
                        known.join(&path);
                    }
                }
                None => merged.push(path),
            }
        }
        if merged.len() > MAX_PATHS {
            join(merged)
        } else {
            merged
        }
    }

    /// Runs a block on the paths that take it. If none does, it is still searched for formats.
    fn run_taken(
        &mut self,
        taken: Vec<Path>,
        others: &[Path],
        run: impl FnOnce(&mut Self, Vec<Path>) -> Vec<Path>,
    ) -> Vec<Path> {
        if !taken.is_empty() {
            return run(self, taken);
        }
        run(self, others.iter().take(1).map(Path::unreachable).collect());
        Vec::new()
    }

    pub(super) fn run_list(&mut self, items: &[ListItem], mut paths: Vec<Path>) -> Vec<Path> {
        for item in items {
            let (taken, mut others) = match item.runs_after {
                Some(status) => split(paths, status),
                None => paths.into_iter().partition(Path::runs),
            };
            let after =
                self.run_taken(taken, &others, |walker, paths| walker.run_item(item, paths));
            others.splice(..0, after);
            paths = self.merge(others);
        }
        paths
    }

    fn run_item(&mut self, item: &ListItem, mut paths: Vec<Path>) -> Vec<Path> {
        if let ([command], false) = (&*item.pipeline, item.is_in_background) {
            paths = self.run_command(command, paths);
        } else {
            for path in &mut paths {
                for command in &item.pipeline {
                    // What a command prints into a pipe is captured, like that of `$(…)`.
                    self.run_subshell(path, true, |walker, inner| {
                        walker.run_command(command, inner)
                    });
                }
                path.print(unknown_output());
            }
        }
        for path in paths.iter_mut().filter(|_| item.is_negated) {
            path.shell.status = path.shell.status.map(|status| !status);
        }
        paths
    }

    /// Runs something in a copy of the shell. Returns what it prints, if `captures` is true.
    pub(super) fn run_subshell(
        &mut self,
        path: &mut Path,
        captures: bool,
        run: impl FnOnce(&mut Self, Vec<Path>) -> Vec<Path>,
    ) -> PartialText {
        let line = self.line;
        let mut inner = path.clone();
        inner.shell.output = captures.then(|| Values::one(PartialText::default()));
        let ends = self.nested(Vec::from([inner]), run);
        self.line = line;
        for end in &ends {
            path.add_formats_of(end);
        }
        path.shell.status = None;
        let mut outputs = ends.into_iter().filter_map(|end| end.shell.output);
        let first = outputs
            .next()
            .filter(|first| outputs.all(|other| other == *first));
        first
            .and_then(|mut it| it.words.pop())
            .unwrap_or_else(unknown_output)
    }

    pub(super) fn run_command(
        &mut self,
        command: &ShellCommand,
        mut paths: Vec<Path>,
    ) -> Vec<Path> {
        self.move_to(command.line);
        if !self.charge(COMMAND_COST.saturating_mul(paths.len())) {
            return paths;
        }
        if let CommandKind::Simple(words) = &command.kind {
            let run = |path| self.run_simple(command, words, path);
            return paths.into_iter().flat_map(run).collect();
        }
        for path in &mut paths {
            self.apply_redirections(command, path);
        }
        let mut paths = self.nested(paths, |walker, paths| {
            walker.run_compound(&command.kind, paths)
        });
        for path in paths.iter_mut().filter(|_| command.redirects_stdout()) {
            path.print(unknown_output());
        }
        paths
    }

    fn run_compound(&mut self, kind: &CommandKind, mut paths: Vec<Path>) -> Vec<Path> {
        match kind {
            CommandKind::Simple(_) => {}
            CommandKind::Block(branches) => return self.run_branches(branches, paths),
            CommandKind::Subshell(body) => {
                for path in &mut paths {
                    let captures = path.shell.output.is_some();
                    let output =
                        self.run_subshell(path, captures, |walker, it| walker.run_list(body, it));
                    path.print(output);
                }
            }
            CommandKind::Loop { condition, body } => {
                paths = self.run_list(condition, paths);
                return self.repeat(paths, |walker, paths| {
                    let mut paths = walker.run_list(body, paths);
                    resume(&mut paths, Flow::Continues);
                    walker.run_list(condition, paths)
                });
            }
            CommandKind::For { name, values, body } => {
                let run = |path| self.run_for(name, values.as_deref(), body, path);
                return paths.into_iter().flat_map(run).collect();
            }
            CommandKind::Case { subject, arms } => return self.run_case(subject, arms, paths),
            CommandKind::Arithmetic { expression, body } => {
                for path in &mut paths {
                    self.expand_to_text(expression, path);
                    path.forget_names_in(&expression.raw);
                }
                return self.repeat(paths, |walker, paths| walker.run_list(body, paths));
            }
            CommandKind::Function { name, body } => self.define(name, body, &paths),
        }
        paths
    }

    fn define(&mut self, name: &str, body: &Rc<ShellCommand>, paths: &[Path]) {
        if self
            .functions
            .get(name)
            .is_some_and(|it| Rc::ptr_eq(&it.body, body))
        {
            return;
        }
        let function = Function {
            body: Rc::clone(body),
            is_sourced: self.is_in_other_file,
            is_called: false,
            is_running: false,
        };
        // Either definition may be the one that runs.
        let replaced = self.functions.insert(name.into(), function);
        if let Some(replaced) = replaced.filter(|it| !it.is_called && !it.is_sourced) {
            self.run_taken(Vec::new(), paths, |walker, it| {
                walker.run_command(&replaced.body, it)
            });
        }
    }

    fn run_branches(&mut self, branches: &[Branch], mut paths: Vec<Path>) -> Vec<Path> {
        let sample: Vec<Path> = paths.iter().take(1).cloned().collect();
        let mut finished = Vec::new();
        for Branch { condition, body } in branches {
            let (open, stopped): (Vec<_>, Vec<_>) = paths.into_iter().partition(Path::runs);
            finished.extend(stopped);
            let tested = self.run_taken(open, &sample, |walker, it| walker.run_list(condition, it));
            let taken;
            (taken, paths) = if condition.is_empty() {
                (tested, Vec::new())
            } else {
                split(tested, true)
            };
            finished.extend(self.run_taken(taken, &sample, |walker, it| walker.run_list(body, it)));
        }
        for path in &mut paths {
            path.shell.status = Some(true);
        }
        finished.extend(paths);
        finished
    }

    fn run_case(&mut self, subject: &Word, arms: &[CaseArm], paths: Vec<Path>) -> Vec<Path> {
        let sample: Vec<Path> = paths.iter().take(1).cloned().collect();
        let with_subject = |mut path| (self.expand_to_text(subject, &mut path), path);
        let mut open: Vec<(PartialText, Path)> = paths.into_iter().map(with_subject).collect();
        let (mut finished, mut fallen) = (Vec::new(), Vec::new());
        for arm in arms {
            let mut taken = core::mem::take(&mut fallen);
            open.retain_mut(|(subject, path)| {
                let test = |pattern| {
                    matches_pattern(subject, &self.expand_to_text(pattern, path), pattern)
                };
                let results: Vec<Option<bool>> = arm.patterns.iter().map(test).collect();
                if results.iter().any(|result| *result != Some(false)) {
                    taken.push(path.clone());
                }
                arm.falls_through || !results.contains(&Some(true))
            });
            let after = self.run_taken(taken, &sample, |walker, it| walker.run_list(&arm.body, it));
            if arm.falls_through {
                fallen.clone_from(&after);
            }
            finished.extend(after);
            finished = self.merge(finished);
        }
        finished.extend(open.into_iter().map(|(_, path)| path));
        finished
    }

    fn run_for(
        &mut self,
        name: &str,
        words: Option<&[Word]>,
        body: &[ListItem],
        mut path: Path,
    ) -> Vec<Path> {
        let values = match words {
            Some(words) => self.expand_words(words, &mut path),
            None => Values::clone(&path.shell.arguments),
        };
        let is_listed = !values.is_count_unknown
            && (1..=MAX_LOOP_VALUES).contains(&values.words.len())
            && !values.texts().any(|text| text.contains(['*', '?', '[']));
        if !is_listed {
            return self.repeat(Vec::from([path]), |walker, mut paths| {
                for path in &mut paths {
                    path.shell.forget(name);
                }
                walker.run_list(body, paths)
            });
        }
        let mut paths = Vec::from([path]);
        for value in values.words {
            for path in paths.iter_mut().filter(|path| path.runs()) {
                path.shell.set(name, Values::one(value.clone()));
            }
            paths = self.run_list(body, paths);
            resume(&mut paths, Flow::Continues);
        }
        resume(&mut paths, Flow::Breaks);
        paths
    }

    /// Runs the body of a loop any number of times, until a pass leads to nothing new.
    fn repeat(
        &mut self,
        mut paths: Vec<Path>,
        mut pass: impl FnMut(&mut Self, Vec<Path>) -> Vec<Path>,
    ) -> Vec<Path> {
        for path in &mut paths {
            path.shell.status = None;
        }
        for number in 1..=MAX_PASSES {
            let before = paths.clone();
            let mut after = pass(self, paths.iter().filter(|it| it.runs()).cloned().collect());
            resume(&mut after, Flow::Continues);
            for path in &mut after {
                path.shell.status = None;
            }
            paths.extend(after);
            paths = if number < PASSES_UNTIL_JOIN {
                self.merge(paths)
            } else {
                join(paths)
            };
            let is_known =
                |path: &Path| !path.runs() || before.iter().any(|it| it.shell == path.shell);
            if paths.iter().all(is_known) {
                break;
            }
            if number.saturating_add(1) == MAX_PASSES {
                for path in &mut paths {
                    path.shell.forget_variables();
                }
            }
        }
        resume(&mut paths, Flow::Breaks);
        paths
    }
}

impl Path {
    /// Adds to the output of a command substitution.
    pub(super) fn print(&mut self, text: PartialText) {
        if let Some(output) = self
            .shell
            .output
            .as_mut()
            .and_then(|it| it.words.last_mut())
            && !(text.known().is_none() && output.known().is_none())
        {
            output.append(text);
        }
    }

    /// Forgets each variable that a text may assign.
    pub(super) fn forget_names_in(&mut self, text: &str) {
        for name in text.split(|next| !is_name_char(next)) {
            if self.shell.get(name).is_some() {
                self.shell.forget(name);
            }
        }
        self.shell.status = None;
    }
}
