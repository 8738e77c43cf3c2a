//! Binds the arguments to a node's settings: validates both, and parses the credentials and ACLs for the
//! bootstrap records.
//!
//! A *rerun* is a run with `--ignore-formatted` whose metadata log directory is already formatted.
//! Any other run is a *first format*.

use alloc::borrow::ToOwned as _;
use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use crate::Code;
use crate::diagnostics::Diagnostic;
use crate::features::FeatureError;
use crate::filesystem::input_files::{InputFiles, MAX_INPUT_BYTES};
use crate::filesystem::{Fault, join};
use crate::flags::{FormatArguments, InvalidArgument};
use crate::format::notes::{
    note_on_refusal, note_on_refused_text, note_on_syntax, scram_file_exposed,
};
use crate::format::request::{CheckedRequest, ScramUse};
use crate::format::settings::{QuorumSettings, RawSettings};
use crate::format::{FormatError, Platform, RunOptions, Seed};
use crate::meta_properties::FILE_NAME;
use crate::seed::scram_file::parse_scram_file;
use crate::seed::{AclSpecification, ScramSpecification};
use crate::shown::NOT_SHOWN;

/// The platform of a command: that of its run, and the files that the command line names.
pub trait PlatformWithFiles: Platform + InputFiles {}

impl<T: Platform + InputFiles> PlatformWithFiles for T {}

/// The inputs of a run.
#[derive(derive_more::Debug)]
pub struct Prepared {
    /// The request.
    pub request: CheckedRequest,
    /// The options of the run.
    pub options: RunOptions,
    /// The content of the file of SCRAM credentials. The sandbox passes it to its guest,
    /// which cannot open the file.
    #[debug(skip)]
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
pub fn bind(
    arguments: &FormatArguments,
    settings: &RawSettings,
    platform: &dyn PlatformWithFiles,
) -> Result<Prepared, FormatError> {
    let files: &dyn InputFiles = platform;
    let first_run = if arguments.options.is_past_deadline(platform) {
        RunKind::Join
    } else {
        RunKind::FirstFormat
    };
    let mut scram_file = arguments.credentials_file.as_deref().map(|path| ScramFile {
        path,
        files,
        content: None,
    });
    let Validated { request, seed } =
        match validate(arguments, settings, first_run, scram_file.as_mut()) {
            Err(_) if may_be_rerun(settings, files) => {
                validate(arguments, settings, RunKind::Rerun, scram_file.as_mut())?
            }
            validated => validated?,
        };
    let request = request.with_users(seed)?;
    let mut options = arguments.options.clone();
    if let Some(path) = &arguments.credentials_file
        && files.is_input_file_exposed(path)
    {
        options.notes.push(scram_file_exposed(path));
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
    arguments: &FormatArguments,
    settings: &RawSettings,
    kind: RunKind,
    scram_file: Option<&mut ScramFile<'_>>,
) -> Result<Validated, FormatError> {
    if kind != RunKind::Rerun
        && let Some(first) = arguments.invalid.first()
    {
        return Err(usage_error(first));
    }
    let mut settings = settings.clone();
    if arguments.has_credentials() {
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
    for argument in &arguments.invalid {
        deferred.add(usage_error(argument), argument.needed_for)?;
    }

    let mut seed = Seed::default();
    // Like Kafka, this checks the release before any credential is arguments.
    if has_credentials && deferred.check_user(scram_support)?.is_some() {
        for (number, text) in (1..).zip(&arguments.credentials) {
            let credential = ScramSpecification::parse(text)
                .map_err(|cause| FormatError::Scram { number, cause });
            seed.credentials.extend(deferred.check_user(credential)?);
        }
        if let Some(file) = scram_file {
            let credentials = deferred.check_user(file.credentials())?;
            seed.credentials.extend(credentials.unwrap_or_default());
        }
    }
    for (number, text) in (1..).zip(&arguments.acls) {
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

fn usage_error(argument: &InvalidArgument) -> FormatError {
    FormatError::argument(Code::Usage, first_paragraph(&argument.text))
}

/// Returns the first paragraph of a usage error, on one line. The other paragraphs may list flags.
pub fn first_paragraph(text: &str) -> String {
    let lines = text.lines().map(str::trim);
    Vec::from_iter(lines.take_while(|line| !line.is_empty())).join(" ")
}

/// Returns the notes that say which value an error of [`bind`] is about, and what is wrong with it.
pub fn hints(
    arguments: &FormatArguments,
    settings: &RawSettings,
    error: &FormatError,
) -> Vec<Diagnostic> {
    let index = |number: &usize| number.saturating_sub(1);
    let refused_text: Option<&String> = match (error, &settings.quorum) {
        (FormatError::Scram { number, .. }, _) => {
            arguments.credentials.get(index(number)).map(|it| &**it)
        }
        (FormatError::Acl { number, .. }, _) => arguments.acls.get(index(number)),
        (FormatError::Voters(_), QuorumSettings::InitialControllers(list)) => Some(list),
        (FormatError::Feature(FeatureError::UnknownRelease { given, .. }), _) => Some(given),
        _ => None,
    };
    let on_text = refused_text.and_then(|text| note_on_refused_text(text));
    let on_text = on_text.or_else(|| note_on_syntax(error, MAX_INPUT_BYTES));
    note_on_refusal(settings, error)
        .into_iter()
        .chain(on_text)
        .collect()
}
