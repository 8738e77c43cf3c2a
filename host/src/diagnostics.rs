//! `check` and `doctor` as library functions. They do not change files, print, or read
//! environment variables.

use std::collections::BTreeMap;

use krabka_format_check::cluster::OutsideName;
use krabka_format_check::discovery::{Request, Selector};
use krabka_format_check::report::Checked;
use krabka_format_cli::{check_silently, examine_node};
use krabka_format_command::render::Line;
use krabka_format_disks::doctor::{DoctorOptions, Examination};
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::shown::Shown;

use crate::platform::LibraryPlatform;

/// The flags of `krabka-format check`.
#[derive(Clone, Default, PartialEq, Eq, derive_more::Debug)]
#[non_exhaustive]
pub struct CheckOptions {
    /// The Kafka version whose rules apply, unless an image tag sets it. Defaults to the latest.
    pub kafka_version: Option<String>,
    /// True if each `server.properties` is checked by itself.
    pub each: bool,
    /// True if the exit code is a success only if `--strict` passes.
    pub strict: bool,
    /// The codes and rules whose findings are accepted.
    pub ignore: Vec<String>,
    /// The paths to leave out, as lines of a `.gitignore`.
    pub exclude: Vec<String>,
    /// The host names that are assumed to resolve to a node, although no file defines them.
    pub outside_names: Vec<String>,
    /// The environment, as compose files see it.
    #[debug(skip)]
    pub variables: BTreeMap<String, String>,
}

impl CheckOptions {
    /// Sets [`kafka_version`](Self::kafka_version).
    #[must_use]
    pub fn with_kafka_version(mut self, version: impl Into<String>) -> Self {
        self.kafka_version = Some(version.into());
        self
    }

    /// Sets [`each`](Self::each).
    #[must_use]
    pub const fn with_each(mut self, each: bool) -> Self {
        self.each = each;
        self
    }

    /// Sets [`strict`](Self::strict).
    #[must_use]
    pub const fn with_strict(mut self, strict: bool) -> Self {
        self.strict = strict;
        self
    }

    /// Sets [`ignore`](Self::ignore).
    #[must_use]
    pub fn with_ignore(mut self, names: impl IntoIterator<Item: Into<String>>) -> Self {
        self.ignore = names.into_iter().map(Into::into).collect();
        self
    }

    /// Sets [`exclude`](Self::exclude).
    #[must_use]
    pub fn with_exclude(mut self, patterns: impl IntoIterator<Item: Into<String>>) -> Self {
        self.exclude = patterns.into_iter().map(Into::into).collect();
        self
    }

    /// Sets [`outside_names`](Self::outside_names).
    #[must_use]
    pub fn with_outside_names(mut self, hosts: impl IntoIterator<Item: Into<String>>) -> Self {
        self.outside_names = hosts.into_iter().map(Into::into).collect();
        self
    }

    /// Adds one of the [`variables`](Self::variables).
    #[must_use]
    pub fn with_variable(mut self, name: impl Into<String>, value: impl Into<String>) -> Self {
        self.variables.insert(name.into(), value.into());
        self
    }
}

/// The reason why a check has no verdict: an option is wrong, or its only path cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct CheckError {
    /// The code of the cause.
    pub code: Code,
    /// The error message.
    pub message: String,
}

/// Checks configurations, compose files and manifests, or the directories that have them.
///
/// # Errors
/// [`CheckError`]. Errors inside a checked file are returned as findings instead.
///
/// ```
/// use krabka_format::check::Verdict;
/// use krabka_format::{CheckOptions, Code, check};
///
/// let folder = tempfile::tempdir()?;
/// for node in [1, 2] {
///     let keys = format!(
///         "process.roles=controller\nnode.id=1\nlisteners=C://c{node}:9093\nlog.dirs=/data\n\
///          controller.listener.names=C\ncontroller.quorum.voters=1@c1:9093,2@c2:9093\n"
///     );
///     std::fs::write(folder.path().join(format!("{node}.properties")), keys)?;
/// }
/// let path = folder.path().to_str().ok_or("it is not UTF-8")?;
/// let checked = check([path], &CheckOptions::default())?;
/// assert_eq!(checked.clusters[0].verdict, Verdict::Faulty);
/// assert!(checked.findings.iter().any(|found| found.code == Code::NodeIdRepeated));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn check<P: Into<String>>(
    paths: impl IntoIterator<Item = P>,
    options: &CheckOptions,
) -> Result<Checked, CheckError> {
    let refused = |name: &str, what: &str| CheckError {
        code: Code::Usage,
        message: format!("'{}' is {what}", Shown(name)),
    };
    let selector = |name: &String| {
        Selector::parse(name).ok_or_else(|| refused(name, "not a code or a rule name"))
    };
    let host = |name: &String| {
        name.parse::<OutsideName>()
            .map_err(|_| refused(name, "not a valid host"))
    };
    let request = Request {
        paths: paths.into_iter().map(Into::into).collect(),
        is_each_alone: options.each,
        is_strict: options.strict,
        excluded: options.exclude.clone(),
        ignored: options
            .ignore
            .iter()
            .map(selector)
            .collect::<Result<_, _>>()?,
        outside: options
            .outside_names
            .iter()
            .map(host)
            .collect::<Result<_, _>>()?,
        ..Request::default()
    };
    let mut system = LibraryPlatform::default();
    let variables = options.variables.iter();
    system.variables = variables
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    check_silently(&request, options.kafka_version.clone(), &mut system).map_err(|refusal| {
        CheckError {
            code: refusal.code(),
            message: refusal.text().into(),
        }
    })
}

/// Predicts whether a stopped node will start on its log directories, and what data it will lose.
/// Read errors are returned as findings.
///
/// ```
/// use krabka_format::doctor::{Question, Verdict};
/// use krabka_format::{doctor, run_from_args};
///
/// let disk = tempfile::tempdir()?;
/// let path = disk.path().to_str().ok_or("it is not UTF-8")?;
/// let mut question = Question::default();
/// question.paths = vec![path.into()];
/// assert_eq!(doctor(&question).verdict, Verdict::Fails);
///
/// run_from_args(["krabka-format", "--node-id", "1", "--log-dir", path]);
/// assert_eq!(doctor(&question).verdict, Verdict::Starts);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn doctor(doctor_options: &DoctorOptions) -> Examination {
    examine_node(
        doctor_options,
        &LibraryPlatform::default(),
        &mut Vec::<Line>::new(),
    )
}
