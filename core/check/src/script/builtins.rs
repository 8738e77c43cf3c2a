//! Runs the simple commands that change the shell itself: builtins and functions.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use super::assignments::Target;
use super::conditions::evaluate_test;
use super::expansion::joined;
use super::flow::resume;
use super::mentions::mentions_format;
use super::programs::Streams;
use super::state::{Flow, Path, Shell, Values, beside_script, unknown_arguments};
use super::walker::Walker;
use crate::container::text::{PartialText, UNKNOWN};
use crate::shell::syntax::{RedirectionKind, ShellCommand, Word, WordPart, is_file_test, is_name};

impl Walker<'_> {
    pub(super) fn run_simple(
        &mut self,
        command: &ShellCommand,
        words: &[Word],
        mut path: Path,
    ) -> Vec<Path> {
        let count = words
            .iter()
            .take_while(|word| Target::of(&word.raw).is_some())
            .count();
        let (assignments, words) = words.split_at_checked(count).unwrap_or_default();
        // An assignment copies the variables that another path shares.
        if Rc::strong_count(&path.shell.variables) > 1 {
            self.charge(path.shell.variables.len());
        }
        path.shell.status = Some(true);
        let streams = self.apply_redirections(command, &mut path);
        let arguments = match words {
            [first, rest @ ..]
                if matches!(
                    &*first.raw,
                    "declare" | "export" | "local" | "readonly" | "typeset"
                ) =>
            {
                self.declare(&first.raw, rest, &mut path);
                return Vec::from([path]);
            }
            [first, ..] if first.raw == "[[" => Values {
                words: words
                    .iter()
                    .map(|word| self.expand_to_text(word, &mut path))
                    .collect(),
                is_count_unknown: false,
            },
            _ => self.expand_words(words, &mut path),
        };
        let is_unparsed = |word: &&Word| {
            word.parts
                .iter()
                .any(|(part, _)| matches!(part, WordPart::Unparsed))
        };
        if words
            .iter()
            .filter(is_unparsed)
            .any(|word| mentions_format([word.raw.as_str()]))
        {
            self.hide("check cannot parse it");
        }
        if arguments.words.is_empty() {
            for word in assignments {
                self.assign(word, &mut path);
            }
            return Vec::from([path]);
        }
        // Assignments before a program hold only for that program.
        let mut replaced = Vec::new();
        for word in assignments {
            let name = Target::of(&word.raw).map_or("", |target| target.name);
            replaced.push((String::from(name), path.shell.variables.get(name).cloned()));
            self.assign(word, &mut path);
            path.shell.export(name);
        }
        let output = path
            .shell
            .output
            .clone()
            .filter(|_| command.redirects_stdout());
        let mut paths = self.run_words(&arguments, streams, path);
        for path in &mut paths {
            for (name, variable) in replaced.iter().rev().cloned() {
                path.shell.restore(name, variable);
            }
            if output.is_some() {
                path.shell.output.clone_from(&output);
            }
        }
        paths
    }

    /// Records the files that a command writes, and finds the commands inside its redirections.
    pub(super) fn apply_redirections(
        &mut self,
        command: &ShellCommand,
        path: &mut Path,
    ) -> Streams {
        let mut streams = Streams {
            has_format_as_input: false,
            keeps_output: path.shell.output.is_some() && !command.redirects_stdout(),
        };
        for redirection in &command.redirections {
            let target = self.expand_to_text(&redirection.target, path);
            if redirection.writes_file() {
                streams.keeps_output = true;
                if path.is_reachable {
                    self.written.add_target(&target.text);
                }
            }
            let is_text = redirection.kind == RedirectionKind::Text;
            streams.has_format_as_input |= is_text && mentions_format([target.text.as_str()]);
        }
        streams
    }

    /// Runs a function, a builtin or a program.
    fn run_words(&mut self, words: &Values, streams: Streams, mut path: Path) -> Vec<Path> {
        let program = words.texts().next().unwrap_or_default();
        let rest = Values {
            words: words.words.iter().skip(1).cloned().collect(),
            is_count_unknown: words.is_count_unknown,
        };
        if self.functions.contains_key(program) {
            if streams.has_format_as_input {
                self.hide("it is the input of another command");
            }
            return self.call(program, rest, path);
        }
        let shell = &mut path.shell;
        shell.status = Some(true);
        match program {
            ":" | "true" => {}
            "false" => shell.status = Some(false),
            "break" => shell.flow = Flow::Breaks,
            "continue" => shell.flow = Flow::Continues,
            "exit" | "return" => {
                shell.flow = if program == "exit" {
                    Flow::Exits
                } else {
                    Flow::Returns
                };
                shell.status = rest
                    .get(0)
                    .and_then(|it| it.known()?.parse().ok())
                    .map(|code: u8| code == 0);
            }
            "test" | "[" | "[[" => {
                self.has_looked_at_disk |= rest.texts().any(is_file_test);
                let mut operands = rest;
                operands.words.pop_if(|_| program != "test");
                shell.status = evaluate_test(&operands);
            }
            "cd" | "pushd" | "popd" => change_directory(&rest, shell),
            "shift" => shift(&rest, shell),
            "set" => self.set_options(&rest, &mut path),
            "unset"
                if !rest
                    .texts()
                    .any(|word| word == "-f" || word.contains([UNKNOWN, '['])) =>
            {
                rest.texts()
                    .filter(|name| is_name(name))
                    .for_each(|name| shell.set(name, Values::default()));
            }
            "unset" | "read" | "readarray" | "mapfile" | "getopts" | "let" => {
                rest.texts().for_each(|word| path.forget_names_in(word));
                path.shell.status = None;
            }
            "printf" if rest.texts().next() == Some("-v") => {
                self.note_stored(&rest);
                rest.texts()
                    .take(2)
                    .for_each(|word| path.forget_names_in(word));
            }
            "eval" => return self.evaluate(&rest, path),
            "." | "source" => return self.source(&rest, path),
            _ => {
                self.run_program(&words.words, streams, &mut path);
                if program == "exec" && !rest.words.is_empty() {
                    path.shell.flow = Flow::Exits;
                }
            }
        }
        Vec::from([path])
    }

    fn set_options(&mut self, words: &Values, path: &mut Path) {
        let mut rest = words.words.as_slice();
        while let [first, others @ ..] = rest {
            let text = first.text.as_str();
            if !text.starts_with(['-', '+']) {
                break;
            }
            let name = others.first().filter(|_| text.ends_with('o'));
            if text.contains('a') || name.is_some_and(|it| it.known() == Some("allexport")) {
                self.exports_all = text.starts_with('-');
            }
            rest = others
                .get(usize::from(name.is_some())..)
                .unwrap_or_default();
            if text == "--" {
                break;
            }
        }
        if !rest.is_empty() || words.texts().any(|word| word == "--") {
            path.shell.arguments = Rc::new(Values {
                words: rest.to_vec(),
                is_count_unknown: words.is_count_unknown,
            });
        }
    }

    fn call(&mut self, name: &str, arguments: Values, mut path: Path) -> Vec<Path> {
        let Some(function) = self.functions.get_mut(name) else {
            return Vec::from([path]);
        };
        // The function has been searched where it began.
        if mem::replace(&mut function.is_running, true) {
            path.shell.forget_variables();
            path.shell.status = None;
            if mentions_format(arguments.texts()) {
                self.hide("a function calls itself with it");
            }
            return Vec::from([path]);
        }
        function.is_called = true;
        let body = Rc::clone(&function.body);
        // A format in the arguments belongs to the caller's line.
        let keeps_line =
            function.is_sourced || mentions_format(arguments.texts()) || self.is_in_other_file;
        let (line, was_in_other_file) = (
            self.line,
            mem::replace(&mut self.is_in_other_file, keeps_line),
        );
        let outer_arguments = mem::replace(&mut path.shell.arguments, Rc::new(arguments));
        let outer_hidden = mem::take(&mut path.shell.hidden);
        let mut paths = self.run_command(&body, Vec::from([path]));
        (self.line, self.is_in_other_file) = (line, was_in_other_file);
        if let Some(function) = self.functions.get_mut(name) {
            function.is_running = false;
        }
        resume(&mut paths, Flow::Returns);
        for Path { shell, .. } in &mut paths {
            for (name, variable) in mem::replace(&mut shell.hidden, outer_hidden.clone()) {
                shell.restore(name, variable);
            }
            shell.arguments = Rc::clone(&outer_arguments);
        }
        paths
    }

    fn evaluate(&mut self, words: &Values, path: Path) -> Vec<Path> {
        let text = joined(words);
        let mut paths = self.run_other_text(&text.text, path);
        for path in paths.iter_mut().filter(|_| text.known().is_none()) {
            path.shell.forget_variables();
        }
        paths
    }

    fn source(&mut self, words: &Values, mut path: Path) -> Vec<Path> {
        let file = words
            .words
            .first()
            .and_then(|word| path.shell.resolve(word.known()?));
        let file = file.filter(|file| words.words.len() == 1 && !self.written.has_name_of(file));
        let Some(text) = file.and_then(|file| self.script.files.script(beside_script(&file)))
        else {
            path.shell.forget_variables();
            path.shell.status = None;
            return Vec::from([path]);
        };
        let mut paths = self.run_other_text(&text, path);
        resume(&mut paths, Flow::Returns);
        paths
    }

    /// Runs commands that have no lines of their own in the script.
    pub(super) fn run_other_text(&mut self, text: &str, path: Path) -> Vec<Path> {
        let was_in_other_file = mem::replace(&mut self.is_in_other_file, true);
        let paths = self.nested(Vec::from([path]), |walker, paths| {
            walker.run_text(text, paths)
        });
        self.is_in_other_file = was_in_other_file;
        paths
    }
}

fn change_directory(rest: &Values, shell: &mut Shell) {
    let target = rest
        .words
        .iter()
        .find(|word| !matches!(word.known(), Some("--" | "-P")));
    let target = target
        .and_then(PartialText::known)
        .filter(|it| !it.starts_with('-'));
    shell.directory = target.and_then(|target| shell.resolve(target));
}

fn shift(rest: &Values, shell: &mut Shell) {
    let count = rest
        .texts()
        .next()
        .map_or(Some(1), |count| count.parse().ok());
    let is_exact = |count: &usize| {
        shell.arguments.get(*count).is_some() && *count <= shell.arguments.words.len()
    };
    match count.filter(is_exact) {
        Some(count) => drop(Rc::make_mut(&mut shell.arguments).words.drain(..count)),
        None => shell.arguments = unknown_arguments(),
    }
}
