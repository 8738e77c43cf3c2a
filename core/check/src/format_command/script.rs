//! Finds the format commands in a shell script, without following its control flow or its variables.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::{Dialect, ServerProperties};
use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::formatter::{CommandFiles, Formatter};
use super::judge::{FormatCall, format_needs};
use super::tool::{Tool, program_name};
use super::variables::FormatVariables;
use crate::container::text::{PartialText, UNKNOWN};
use crate::shell::{SplitCommand, SplitScript};

/// The words after which a command follows.
const PREFIXES: [&str; 14] = [
    "!", "command", "do", "elif", "else", "env", "exec", "if", "nohup", "sudo", "then", "time",
    "until", "{",
];

/// Returns whether a text may have a format command.
pub(crate) fn mentions_formatter(text: &[u8]) -> bool {
    let has = |name: &str| memchr::memmem::find(text, name.as_bytes()).is_some();
    has("kafka-storage") || has("krabka-format")
}

/// The commands of a script, and where they run.
pub(crate) struct Script<'a> {
    pub(crate) text: &'a str,
    /// The Kafka of the script's image.
    pub(crate) kafka: Option<Dialect>,
    /// The environment in which the script begins.
    pub(crate) variables: &'a FormatVariables,
    /// The files as they are when the script begins.
    pub(crate) files: &'a dyn CommandFiles,
}

impl Script<'_> {
    /// Judges each format command. Returns its problems with their lines, from 0.
    pub(crate) fn check(&self, formatter: &dyn Formatter) -> Vec<(usize, Diagnostic)> {
        let script = SplitScript::new(self.text);
        let files = UnchangedFiles {
            files: self.files,
            commands: &script.commands,
        };
        let variables = &self.variables.in_script(self.text);
        let mut found = Vec::new();
        for command in &script.commands {
            let words = arguments(command);
            let Some((tool, words)) = Tool::of_command(&words) else {
                continue;
            };
            let call = FormatCall {
                variables,
                kafka: self.kafka,
                ..FormatCall::new(tool, words, &files)
            };
            // A container runs its script as it is. Any other script may be a template.
            let has_mark = |word: &PartialText| word.text.contains("{{");
            let is_template = self.kafka.is_none() && words.iter().any(has_mark);
            let problems = match call.judge(formatter) {
                Ok(None) => continue,
                _ if is_template => Vec::from([format_needs("the values of its template")]),
                Ok(Some(judged)) => judged.problems,
                Err(error) => Vec::from([error]),
            };
            found.extend(problems.into_iter().map(|problem| (command.line, problem)));
        }
        found
    }
}

/// Returns the program of a command and its arguments, without assignments and redirections.
fn arguments(command: &SplitCommand) -> Vec<PartialText> {
    let unknown = PartialText::unset("the values of the script's variables");
    let is_prefix = |word: &&str| PREFIXES.contains(word) || word.contains('=');
    let mut words = command
        .words
        .iter()
        .map(|word| &**word)
        .skip_while(is_prefix);
    let mut arguments = Vec::new();
    while let Some(word) = words.next() {
        if matches!(word, "<" | ">") {
            words.next();
        } else {
            arguments.push(unknown.derive(word));
        }
    }
    arguments.extend((!command.is_exact).then_some(unknown));
    arguments
}

/// The files that no other command of the script can have replaced.
struct UnchangedFiles<'a> {
    files: &'a dyn CommandFiles,
    commands: &'a [SplitCommand],
}

impl UnchangedFiles<'_> {
    fn may_be_changed(&self, path: &str) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        let mut previous = "";
        self.commands.iter().any(|command| {
            let mut words = command.words.iter().map(|word| &**word);
            let program = words
                .find(|word| !PREFIXES.contains(word))
                .map_or("", program_name);
            let writes_to = |[option, target]: &[String; 2]| {
                matches!(&**option, ">" | "--output")
                    && (target.contains(name) || target.contains(UNKNOWN))
            };
            let may_change = match program {
                // `cd "$(dirname "$0")"` goes to where the script is.
                "cd" | "pushd" => previous != "dirname" && !path.starts_with('/'),
                "kafka-server-start" => false,
                "kafka-storage" | "krabka-format" => command.words.array_windows().any(writes_to),
                "cp" | "mv" | "sed" | "tee" if words.any(|word| word.contains(UNKNOWN)) => true,
                _ => command.words.iter().any(|word| word.contains(name)),
            };
            previous = program;
            may_change
        })
    }
}

impl CommandFiles for UnchangedFiles<'_> {
    /// The file's own errors are left to its own check, since it may be a template.
    fn config(
        &self,
        path: Option<&str>,
        dialect: Dialect,
    ) -> Result<Option<ServerProperties<'_>>, Diagnostic> {
        let Some(path) = path.filter(|path| !self.may_be_changed(path)) else {
            return Ok(None);
        };
        let file = self.files.config(Some(path), dialect).unwrap_or_default();
        Ok(file.filter(ServerProperties::is_valid_node))
    }
}
