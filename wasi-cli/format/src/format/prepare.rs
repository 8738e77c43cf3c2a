//! Converts a parsed format to a request: validates the settings, and parses the credentials and ACLs
//! for the bootstrap records.
//!
//! A *rerun* is a run with `--ignore-formatted` whose metadata log directory is already formatted.
//! Any other run is a *first format*.

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::format::{RunOptions, Seed};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::format::{
    CheckedRequest, FormatError, RawSettings, ScramUse, scram_file_exposed,
};
use krabka_format_formatter::internal::seed::parse_scram_file;
use krabka_format_formatter::internal::shown::NOT_SHOWN;
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_formatter::seed::{AclSpecification, ScramSpecification};
use krabka_format_os::InputFiles;
use zeroize::Zeroizing;

use super::parsed::ParsedFormat;
use crate::system::{MAX_INPUT_BYTES, System};

/// The inputs of a run.
#[derive(Debug)]
pub struct Prepared {
    /// The request.
    pub request: CheckedRequest,
    /// The options of the run.
    pub options: RunOptions,
    /// The content of the file of SCRAM credentials. The sandbox passes it to its guest,
    /// which cannot open the file.
    pub scram_file: Option<Zeroizing<Vec<u8>>>,
}

/// The run for which values are validated.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RunKind {
    /// The first invalid value is an error.
    FirstFormat,
    /// A first format after `--found-until`. A node that joins needs no credentials and ACLs.
    Join,
    /// Invalid values are deferred. The plan decides from the survey whether they matter.
    Rerun,
}

/// A request, and the valid credentials and ACLs that are still to be added to it.
struct Validated {
    request: CheckedRequest,
    seed: Seed,
}

/// Checks the settings, then the SCRAM credentials and the ACLs. On a rerun, an invalid value is
/// left to the run, which may not need it.
///
/// # Errors
/// The first invalid value that is not deferred.
pub fn prepare(parsed: &ParsedFormat, system: &dyn System) -> Result<Prepared, FormatError> {
    let files: &dyn InputFiles = system;
    let first_run = if parsed.options.is_past_deadline(system) {
        RunKind::Join
    } else {
        RunKind::FirstFormat
    };
    let mut scram_file = parsed.scram_file.as_deref().map(|path| ScramFile {
        path,
        files,
        content: None,
    });
    let Validated { request, seed } = match validate(parsed, first_run, scram_file.as_mut()) {
        Err(_) if may_be_rerun(&parsed.settings, files) => {
            validate(parsed, RunKind::Rerun, scram_file.as_mut())?
        }
        validated => validated?,
    };
    let request = request.with_users(seed)?;
    let mut options = parsed.options.clone();
    if let Some(path) = &parsed.scram_file
        && files.is_input_file_exposed(path)
    {
        let path = path.clone();
        options.notes.push(scram_file_exposed(&path));
    }
    // In place of an unreadable file, the sandbox's guest gets an empty one.
    let scram_file = scram_file
        .and_then(|file| file.content)
        .map(Result::unwrap_or_default);
    Ok(Prepared {
        request,
        options,
        scram_file,
    })
}

fn validate(
    parsed: &ParsedFormat,
    kind: RunKind,
    scram_file: Option<&mut ScramFile<'_>>,
) -> Result<Validated, FormatError> {
    if kind != RunKind::Rerun
        && let Some(first) = parsed.invalid_arguments.first()
    {
        return Err(first.error());
    }
    let mut settings = parsed.settings.clone();
    if !parsed.scram.is_empty() || parsed.scram_file.is_some() {
        settings.scram = ScramUse::Typed;
    }
    let has_credentials = settings.scram == ScramUse::Typed;
    let mut request = settings.check()?;
    let scram_support = request.check_scram();
    let can_join = request.can_join();
    let deferred = &mut request.deferred;
    if kind != RunKind::Rerun {
        deferred.disable()?;
    }
    if kind == RunKind::Join && can_join {
        deferred.assume_existing_cluster();
    }
    for argument in &parsed.invalid_arguments {
        deferred.add(argument.error(), argument.needed_for)?;
    }

    let mut seed = Seed::default();
    // Like Kafka, this checks the release before any credential is parsed.
    if has_credentials && deferred.check_user(scram_support)?.is_some() {
        for (number, text) in (1..).zip(&parsed.scram) {
            let credential = ScramSpecification::parse(text.reveal())
                .map_err(|cause| FormatError::Scram { number, cause });
            seed.credentials.extend(deferred.check_user(credential)?);
        }
        if let Some(file) = scram_file {
            let credentials = deferred.check_user(file.credentials())?;
            seed.credentials.extend(credentials.unwrap_or_default());
        }
    }
    for (number, text) in (1..).zip(&parsed.acls) {
        let acl = AclSpecification::parse(text).map_err(|cause| FormatError::Acl { number, cause });
        seed.acls.extend(deferred.check_user(acl)?);
    }
    Ok(Validated { request, seed })
}

/// Returns whether a run with an invalid value goes on to the survey, which alone can waive it.
///
/// A first format cannot wait for the survey: it has to fail before it blocks on standard input,
/// and before the sandbox's host grants any directory.
fn may_be_rerun(settings: &RawSettings, files: &dyn InputFiles) -> bool {
    let mut paths = settings
        .metadata_log_directory
        .iter()
        .chain(&settings.log_directories);
    let metadata = paths.find(|path| !path.is_empty());
    settings.ignore_formatted && metadata.is_some_and(|path| has_meta_properties(path, files))
}

/// Returns whether a directory's `meta.properties` can be opened. Only the survey parses it.
pub fn has_meta_properties(directory: &str, files: &dyn InputFiles) -> bool {
    files.open_input_file(&join(directory, FILE_NAME)).is_ok()
}

/// The file of `--add-scram-file`. It is read at most once, since it may be a pipe.
struct ScramFile<'a> {
    path: &'a str,
    files: &'a dyn InputFiles,
    content: Option<Result<Zeroizing<Vec<u8>>, Fault>>,
}

impl ScramFile<'_> {
    fn credentials(&mut self) -> Result<Vec<ScramSpecification>, FormatError> {
        let source = match self.path {
            "-" => "standard input",
            path => shown_path(path),
        };
        let content = self.content.get_or_insert_with(|| {
            let read = self.files.read_input_file(self.path, MAX_INPUT_BYTES);
            read.map(Zeroizing::new)
        });
        let bytes = content
            .as_ref()
            .map_err(|fault| FormatError::ScramFile(fault.clone().at(source)))?;
        parse_scram_file(bytes).map_err(|cause| FormatError::ScramFileContent {
            path: shown_path(self.path).to_owned(),
            cause,
        })
    }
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
