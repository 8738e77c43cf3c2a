//! Converts an invocation to a request: validates the settings, and parses the credentials and ACLs
//! for the bootstrap records.
//!
//! A *rerun* is a run with `--ignore-formatted` whose metadata log directory is already formatted.
//! Any other run is a *first format*.

use krabka_format_check::cluster::CheckedNode;
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::format::{
    FormatError, NeededFor, Note, Request, RunOptions, Seed, Settings,
};
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_formatter::seed::{AclSpecification, ScramSpecification, parse_scram_file};
use krabka_format_formatter::shown::NOT_SHOWN;
use zeroize::Zeroizing;

use super::invocation::FormatInvocation;
use crate::InputFiles;
use crate::form::MAX_INPUT_BYTES;

/// The inputs of a run.
#[derive(Debug)]
pub struct Prepared {
    /// The request.
    pub request: Request,
    /// The options of the run.
    pub options: RunOptions,
    /// The content of the file of SCRAM credentials. The sandbox passes it to its guest,
    /// which cannot open the file.
    pub scram_file: Option<Zeroizing<Vec<u8>>>,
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
/// [`FormatError::Acl`], and those of [`Request::with_seed`].
pub fn prepare(
    invocation: &FormatInvocation,
    records: Vec<MetadataRecord>,
    files: &dyn InputFiles,
) -> Result<Prepared, FormatError> {
    let is_rerun = || is_rerun(&invocation.settings, files);
    let mut request = check_settings(invocation, &is_rerun)?;
    let mut seed = Seed::default();
    seed.records = records;
    let mut scram_file = None;
    let mut errors = Vec::new();
    let has_credentials = !invocation.scram.is_empty() || invocation.scram_file.is_some();
    // Like Kafka, this checks the release before any credential is parsed.
    if has_credentials && let Err(error) = request.check_scram() {
        errors.push(error);
    } else {
        seed.credentials = parse_credentials(invocation, &mut errors);
        // A first format ends at its first error, without waiting for standard input.
        if let Some(path) = invocation
            .scram_file
            .as_ref()
            .filter(|_| errors.is_empty() || is_rerun())
        {
            // In place of an unreadable file, the sandbox's guest gets an empty one.
            let bytes = scram_file.insert(Zeroizing::default());
            match read_credentials(path, files, bytes) {
                Ok(credentials) => seed.credentials.extend(credentials),
                Err(error) => errors.push(error),
            }
        }
    }
    seed.acls = parse_acls(invocation, &mut errors);
    for error in errors {
        request.deferred.add(error, NeededFor::Bootstrap)?;
        fail_unless_rerun(&request, &is_rerun)?;
    }
    let request = request.with_seed(seed)?;
    let mut options = invocation.options.clone();
    if let Some(path) = &invocation.scram_file
        && files.is_input_file_exposed(path)
    {
        let path = path.clone();
        options.notes.push(Note::ScramFileExposed { path });
    }
    Ok(Prepared {
        request,
        options,
        scram_file,
    })
}

/// Checks an invocation as `check` does: for empty directories, and without its credentials file.
pub(crate) fn check_first_format(
    mut invocation: FormatInvocation,
    line: usize,
    files: &dyn InputFiles,
) -> Result<CheckedNode, FormatError> {
    let has_scram_file = invocation.scram_file.take().is_some();
    if has_scram_file {
        // A run checks the release before it parses the access control entries.
        check_settings(&invocation, &|| false)?.check_scram()?;
    }
    let request = prepare(&invocation, Vec::new(), files)?.request;
    // `prepare` defers errors if the machine that runs `check` has a formatted directory at the
    // same path.
    fail_unless_rerun(&request, &|| false)?;
    let mut node = CheckedNode::new(line, request);
    node.has_scram_file = has_scram_file;
    node.options = Some(invocation.options);
    Ok(node)
}

fn check_settings(
    invocation: &FormatInvocation,
    is_rerun: &dyn Fn() -> bool,
) -> Result<Request, FormatError> {
    if let Some(first) = invocation.invalid_arguments.first().filter(|_| !is_rerun()) {
        return Err(first.error());
    }
    let mut request = invocation.settings.clone().check()?;
    fail_unless_rerun(&request, is_rerun)?;
    for argument in &invocation.invalid_arguments {
        request
            .deferred
            .add(argument.error(), argument.needed_for)?;
    }
    Ok(request)
}

/// Returns the first deferred error, so that a first format fails before it inspects any directory.
/// On a rerun, the planner decides whether the error matters.
fn fail_unless_rerun(request: &Request, is_rerun: &dyn Fn() -> bool) -> Result<(), FormatError> {
    match request.deferred.first_error() {
        Some(error) if !is_rerun() => Err(error.clone()),
        _ => Ok(()),
    }
}

/// Returns whether the run will leave the metadata log directory as it is.
fn is_rerun(settings: &Settings, files: &dyn InputFiles) -> bool {
    let mut paths = settings
        .metadata_log_directory
        .iter()
        .chain(&settings.log_directories);
    let metadata = paths.find(|path| !path.is_empty());
    let is_formatted = |path: &String| files.open_input_file(&join(path, FILE_NAME)).is_ok();
    settings.ignore_formatted && metadata.is_some_and(is_formatted)
}

fn parse_credentials(
    invocation: &FormatInvocation,
    errors: &mut Vec<FormatError>,
) -> Vec<ScramSpecification> {
    let mut credentials = Vec::new();
    for (number, text) in (1..).zip(&invocation.scram) {
        match ScramSpecification::parse(text.reveal()) {
            Ok(credential) => credentials.push(credential),
            Err(cause) => errors.push(FormatError::Scram { number, cause }),
        }
    }
    credentials
}

fn parse_acls(
    invocation: &FormatInvocation,
    errors: &mut Vec<FormatError>,
) -> Vec<AclSpecification> {
    let mut acls = Vec::new();
    for (number, text) in (1..).zip(&invocation.acls) {
        match AclSpecification::parse(text) {
            Ok(entry) => acls.push(entry),
            Err(cause) => errors.push(FormatError::Acl { number, cause }),
        }
    }
    acls
}

/// Reads the file of credentials into `bytes`, and parses it.
fn read_credentials(
    path: &str,
    files: &dyn InputFiles,
    bytes: &mut Zeroizing<Vec<u8>>,
) -> Result<Vec<ScramSpecification>, FormatError> {
    let source = match path {
        "-" => "standard input",
        path => shown_path(path),
    };
    let read = files.read_input_file(path, MAX_INPUT_BYTES);
    *bytes = Zeroizing::new(read.map_err(|fault| FormatError::ScramFile(fault.at(source)))?);
    parse_scram_file(bytes).map_err(|cause| FormatError::ScramFileContent {
        path: shown_path(path).to_owned(),
        cause,
    })
}

/// Returns the path of a file of credentials for messages. A path with an equals sign is
/// not shown: it is probably a credential that was given by mistake.
fn shown_path(path: &str) -> &str {
    match path {
        "" => "an empty path",
        path if path.contains('=') => NOT_SHOWN,
        path => path,
    }
}
