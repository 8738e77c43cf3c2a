//! The conversion of an invocation to a request: it checks the settings, and reads and
//! parses the records that seed the metadata log.

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::format::{FormatError, Note, Request, RunOptions, Seed};
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_formatter::seed::{AclSpecification, ScramSpecification, parse_scram_file};
use krabka_format_formatter::shown::NOT_SHOWN;
use zeroize::Zeroizing;

use super::invocation::FormatInvocation;
use crate::InputFiles;
use crate::form::MOST_INPUT_BYTES;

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
/// # Errors
/// The errors of [`Settings::check`](krabka_format_formatter::format::Settings::check), and
/// [`FormatError::ScramUnsupported`], [`FormatError::Scram`],
/// [`FormatError::ScramFile`], [`FormatError::ScramFileContent`],
/// [`FormatError::Acl`], and those of [`Request::with_seed`].
pub fn prepare(
    invocation: &FormatInvocation,
    records: Vec<MetadataRecord>,
    files: &dyn InputFiles,
) -> Result<Prepared, FormatError> {
    let mut request = invocation.settings.clone().check()?;
    if !invocation.scram.is_empty() || invocation.scram_file.is_some() {
        // Like Kafka, this checks the release before any credential is parsed.
        request.check_scram()?;
    }
    let mut credentials = Vec::new();
    for (number, text) in (1..).zip(&invocation.scram) {
        let parsed = ScramSpecification::parse(text.reveal());
        credentials.push(parsed.map_err(|cause| FormatError::Scram { number, cause })?);
    }
    let mut scram_file = None;
    if let Some(path) = &invocation.scram_file {
        let parsed = read_scram_file(path, files).and_then(|bytes| {
            let path = shown_path(path).to_owned();
            parse_scram_file(scram_file.insert(bytes))
                .map_err(|cause| FormatError::ScramFileContent { path, cause })
        });
        match parsed {
            Ok(parsed) => credentials.extend(parsed),
            Err(error) if is_gone(&error) && is_rerun(invocation, &request, files) => {
                request.defer_scram_file();
                // The sandbox's guest gets an empty file, and so makes the same decision.
                scram_file = Some(Zeroizing::default());
            }
            Err(error) => return Err(error),
        }
    }
    let mut acls = Vec::new();
    for (number, text) in (1..).zip(&invocation.acls) {
        let parsed = AclSpecification::parse(text);
        acls.push(parsed.map_err(|cause| FormatError::Acl { number, cause })?);
    }
    let mut seed = Seed::default();
    seed.records = records;
    seed.credentials = credentials;
    seed.acls = acls;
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

/// Returns whether the credentials were removed or locked away, as is common after the first start.
fn is_gone(error: &FormatError) -> bool {
    matches!(
        error.code(),
        Code::ScramFileUnreadable | Code::ScramFileEmpty
    )
}

/// Returns whether the run will leave the metadata log directory as it is. A first format thus
/// reports a missing file before it looks at any directory. The plan checks this again.
fn is_rerun(invocation: &FormatInvocation, request: &Request, files: &dyn InputFiles) -> bool {
    let is_formatted = |path: &String| files.open_input_file(&join(path, FILE_NAME)).is_ok();
    invocation.settings.ignore_formatted
        && request.log_directories().first().is_some_and(is_formatted)
}

/// Reads the file of credentials.
fn read_scram_file(path: &str, files: &dyn InputFiles) -> Result<Zeroizing<Vec<u8>>, FormatError> {
    let shown = match path {
        "-" => "standard input",
        path => shown_path(path),
    };
    let read = files.read_input_file(path, MOST_INPUT_BYTES);
    read.map(Zeroizing::new)
        .map_err(|fault| FormatError::ScramFile(fault.at(shown)))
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
