//! A format in the full programs, which add `--restore-from` and the sandbox to the format command.

use krabka_format_check::cluster::CheckedNode;
use krabka_format_command::console::Console;
use krabka_format_command::exit::Ended;
use krabka_format_command::form::Form;
use krabka_format_command::format::{
    self, ParsedFormat, Prepared, fail, print_event, report_invalid_arguments,
};
use krabka_format_disks::restore::legacy::{self, Restore};
use krabka_format_formatter::format::{Event, FormatError, RunOptions, Settings, check_outside};
use krabka_format_formatter::records::MetadataRecord;

/// One invocation of `format`.
#[derive(Debug, Clone)]
pub struct FormatInvocation {
    /// The settings of the run. Each value is parsed, but not yet checked against the others.
    pub settings: Settings,
    /// The options of the run.
    pub options: RunOptions,
    /// True if the report is printed as JSON.
    pub json: bool,
    /// True if standard output has only the requested output.
    pub quiet: bool,
    /// The options of `--restore-from`, if it was passed.
    #[doc(hidden)]
    pub restore: Option<Restore>,
    /// The command line as it was typed. A caller may have changed the public fields since.
    typed: ParsedFormat,
}

impl FormatInvocation {
    pub(crate) fn new(typed: ParsedFormat) -> Self {
        Self {
            settings: typed.settings.clone(),
            options: typed.options.clone(),
            json: typed.json,
            quiet: typed.quiet,
            restore: None,
            typed,
        }
    }

    /// Returns the input of the format command.
    pub(crate) fn parsed(&self) -> ParsedFormat {
        let mut parsed = self.typed.clone();
        parsed.settings.clone_from(&self.settings);
        parsed.options.clone_from(&self.options);
        parsed.json = self.json;
        parsed.quiet = self.quiet;
        parsed
    }

    /// Returns whether `--quiet` has an effect. It has none with `--json` and on a dry run.
    pub const fn is_quiet(&self) -> bool {
        format::is_quiet(self.quiet, self.json, &self.options)
    }
}

/// Checks an invocation, in the order of docs/reference/format.md: the settings, then the SCRAM
/// credentials and the entries of the access control list. The options may get a note on
/// the permissions of the file of credentials, which the sandbox's guest cannot check.
///
/// With `--ignore-formatted` on a formatted node, an invalid value is left to the run, which may
/// not need it.
///
/// # Errors
/// The errors of [`Settings::check`], and
/// [`FormatError::ScramUnsupported`], [`FormatError::Scram`],
/// [`FormatError::ScramFile`], [`FormatError::ScramFileContent`],
/// [`FormatError::Acl`], and those of
/// [`Request::with_seed`](krabka_format_formatter::format::Request::with_seed).
pub fn prepare(
    invocation: &FormatInvocation,
    records: Vec<MetadataRecord>,
    form: &dyn Form,
) -> Result<Prepared, FormatError> {
    format::prepare(&invocation.parsed(), records, form)
}

/// Checks a format for `check`, and returns its node. `line` is the line of the command.
pub(crate) fn check_first_format(
    parsed: ParsedFormat,
    line: usize,
) -> Result<CheckedNode, FormatError> {
    let mut node = CheckedNode::new(line, format::check_first_format(&parsed)?);
    node.has_scram_file = parsed.scram_file.is_some();
    node.options = Some(parsed.options);
    Ok(node)
}

/// Prepares a sandboxed format, and makes the checks that the guest cannot make through its
/// handles.
///
/// The result has the guest's inputs: the log directories and the SCRAM credentials file.
///
/// # Errors
/// The result of the run, if it is refused. The reason was printed.
pub fn prepare_for_sandbox(
    invocation: &FormatInvocation,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Result<Prepared, Box<Ended>> {
    let parsed = &invocation.parsed();
    let prepared = format::prepare(parsed, Vec::new(), form)
        .map_err(|error| Box::new(report_invalid_arguments(parsed, &error, console).into()))?;
    let request = &prepared.request;
    let options = &prepared.options;
    let is_json = parsed.json;
    let on_event = &mut |event: Event<'_>| print_event(&event, is_json, console);
    let checked = match &invocation.restore {
        None => check_outside(request, options, form, on_event),
        Some(log) => legacy::check_outside(request, log, options, form, on_event),
    };
    match checked {
        Ok(()) => Ok(prepared),
        Err(failed) => Err(Box::new(fail(*failed, is_json, console))),
    }
}
