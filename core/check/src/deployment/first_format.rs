//! The rules about a format that runs at each start of a container, in an init container or in the
//! node's own command.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::NoSources;
use krabka_format_config::properties::{Dialect, Review, ServerProperties};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::format::Quorum;
use krabka_format_formatter::internal::seed::parse_scram_file;
use zeroize::Zeroizing;

use super::command::Argument;
use super::credentials;
use super::member::InitialVoters;
use crate::container::files::FileCache;
use crate::container::mounted;
use crate::container::mounts::Mounts;
use crate::container::programs::file_name;
use crate::container::reference::KafkaImage;
use crate::container::text::{PartialText, Variables};
use crate::format_command::{
    CheckedNode, CommandFiles, FormatCall, FormatVariables, Formatter, Tool,
};
use crate::script::{Origin, Script, mentions_formatter};

declare_rules! {
    fn writes_nothing() {
        name: "formatter/writes-nothing",
        code: FormatMismatch,
        check: Error,
        message: "with --dry-run, the format command writes nothing, so the node does not start.",
        help: "Remove the flag.",
    }

    fn founding_unguarded() {
        name: "formatter/founding-unguarded",
        code: FoundingUnguarded,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the format command sets initial controllers at each start, so nodes that lose \
                  their volumes bootstrap a new, empty cluster.",
        help: "Add --found-until and --replaced-nodes.",
    }
}

/// Checks a valid command. `is_ours` is false for a program that lacks `--found-until`.
pub(super) fn check(
    node: &CheckedNode,
    is_ours: bool,
    scram_file: Option<&PartialText>,
    mounts: &Mounts,
) -> Vec<Diagnostic> {
    let voters = InitialVoters::of_request(&node.request, &Place::Defaults).voters;
    let is_initial_voter = voters.contains_key(&node.request.node_id().get());
    let is_unguarded = is_ours && is_initial_voter && node.options.found_until_ms.is_none();
    let problems = [
        node.options.dry_run.then(writes_nothing),
        is_unguarded.then(founding_unguarded),
        scram_file.and_then(|path| credentials::check(path, mounts)),
    ];
    problems.into_iter().flatten().collect()
}

/// Applies the rules of a node's configuration that depend on its initial voters and users.
pub(super) fn check_against_config(node: &CheckedNode, review: &mut Review, command: &Place) {
    let joins = *node.request.quorum() == Quorum::NoInitialControllers;
    review.check_container_format(&node.bootstrap(), joins, &node.options, command);
}

/// The files that a container has from a `ConfigMap`, a Secret or a compose file.
pub(super) struct MountedFiles<'a>(pub(super) &'a Mounts);

impl MountedFiles<'_> {
    /// Returns a credentials file, unless a CI pipeline may still fill it in. An invalid one has a rule
    /// of its own, whose message does not show the path.
    pub(super) fn credentials_in<'m>(mounts: &'m Mounts, path: &str) -> Option<&'m str> {
        let text = mounts.text_at(path).filter(|text| !text.contains("${"))?;
        parse_scram_file(text.as_bytes()).is_ok().then_some(text)
    }
}

impl CommandFiles for MountedFiles<'_> {
    fn config(
        &self,
        path: Option<&str>,
        dialect: Dialect,
    ) -> Result<Option<ServerProperties<'_>>, Diagnostic> {
        let Some((path, text)) = path.and_then(|path| Some((path, self.0.text_at(path)?))) else {
            return Ok(None);
        };
        Ok(Some(ServerProperties::of_file(
            path,
            text.into(),
            dialect,
            &NoSources,
        )?))
    }

    fn credentials(&self, path: &str) -> Option<&str> {
        Self::credentials_in(self.0, path)
    }

    fn script(&self, path: &str) -> Option<Zeroizing<String>> {
        self.0.text_at(path).map(|text| Zeroizing::new(text.into()))
    }
}

/// A container whose command may format, but is not compared with a node.
pub(crate) struct OtherFormats<'a> {
    pub(crate) command: &'a [Argument],
    pub(crate) place: &'a Place,
    pub(crate) mounts: &'a Mounts,
    pub(crate) variables: &'a Variables,
    /// The image, if it is a known one that nothing has changed.
    pub(crate) image: Option<KafkaImage>,
}

impl OtherFormats<'_> {
    /// Returns which program a container has as `kafka-storage`.
    pub(super) const fn storage_tool(&self, is_mounted: bool) -> Tool {
        match self.image {
            _ if is_mounted => Tool::DropIn,
            Some(_) => Tool::KafkaOwn,
            None => Tool::AnyKafkaStorage,
        }
    }

    fn kafka(&self) -> Dialect {
        self.image.map_or(Dialect::NOT_KNOWN, KafkaImage::dialect)
    }

    /// Returns the first error of a command that does not depend on the node's configuration.
    pub(super) fn check_call(
        &self,
        call: FormatCall<'_>,
        place: &Place,
        formatter: &dyn Formatter,
    ) -> Result<(), Diagnostic> {
        let kafka = Some(self.kafka());
        let error = match (FormatCall { kafka, ..call }).judge(formatter) {
            Ok(judged) => judged.and_then(|it| it.problems.into_iter().find(is_error)),
            Err(error) => Some(error),
        };
        error.map_or(Ok(()), |error| Err(error.at(place)))
    }

    /// Returns the first error of a format in the command, or in a script that it names. The caller
    /// reports that the command as a whole was not checked.
    pub(crate) fn check(
        &self,
        formatter: &dyn Formatter,
        files: &mut FileCache<'_>,
    ) -> Result<(), Diagnostic> {
        let mounted_files = MountedFiles(self.mounts);
        let variables = &FormatVariables::of(self.variables);
        let words: Vec<PartialText> = self.command.iter().map(|it| it.value.clone()).collect();
        if let Some((mut tool, arguments)) = Tool::of_command(&words) {
            if tool == Tool::AnyKafkaStorage {
                tool =
                    self.storage_tool(words.first().is_some_and(|it| self.mounts.covers(&it.text)));
            }
            let call = FormatCall {
                variables,
                ..FormatCall::new(tool, arguments, &mounted_files)
            };
            return self.check_call(call, self.place, formatter);
        }
        let is_shell = words
            .first()
            .is_some_and(|it| matches!(file_name(&it.text), "sh" | "bash"));
        let inline = self.command.last().filter(|_| is_shell);
        let inline = inline.map(|it| (&*it.value.text, self.place, it.first_line));
        let paths = words.iter().filter_map(PartialText::known);
        let scripts =
            paths.filter_map(|it| mounted::read_script(self.mounts, it, self.place, files));
        let scripts: Vec<_> = scripts.collect();
        let scripts = scripts
            .iter()
            .map(|it| (&**it.text, &it.place, it.first_line));
        for (text, place, first_line) in inline.into_iter().chain(scripts) {
            if !mentions_formatter(text.as_bytes()) {
                continue;
            }
            let script = Script {
                text,
                origin: Origin::Container(self.kafka()),
                variables,
                files: &mounted_files,
            };
            let mut problems = script.check(formatter).problems.into_iter();
            if let Some((line, error)) = problems.find(|(_, problem)| is_error(problem)) {
                let line = first_line.map(|first| first.saturating_add(line));
                let in_script = line.map(|line| mounted::with_line_number(place, line));
                return Err(error.at(in_script.as_ref().unwrap_or(place)));
            }
        }
        Ok(())
    }
}

fn is_error(problem: &Diagnostic) -> bool {
    problem.is_fatal()
}
