//! Warns about log directories that suggest a wrong path.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::string::String;
use alloc::vec::Vec;

use crate::diagnostics::{Diagnostic, declare_rules};
use crate::filesystem::{Directory, join};
use crate::format::options::RunOptions;
use crate::format::request::CheckedRequest;
use crate::layout::{Layout, REMOTE_INDEX_CACHE};
use crate::log_directories::{AllowedParents, KeptContent, Survey, SurveyedDirectory};
use crate::meta_properties::MetaProperties;
use crate::partition_name::PartitionName;
use crate::shown::Shown;

declare_rules! {
    /// The path is one level above this node's data. Above another node's, this is a warning.
    fn data_below(path: Shown<'_>, below: Shown<'_>) {
        code: LogDirectoryBelow,
        format: Refuse,
        message: "a node's data is one level below {path}, in {below}. If that is this node, use \
                  that path: Kafka does not look for data there.",
    }

    /// The directory contains `lost+found`, or another subdirectory that stops a broker.
    fn not_a_partition(subdirectory: Shown<'_>, path: Shown<'_>) {
        code: ForeignName,
        format: Warn,
        message: "{subdirectory} is a directory whose name is not TOPIC-PARTITION, so a broker \
                  stops. For a new disk, set log.dirs to a new subdirectory of {path}.",
    }

    /// Credentials are given for a directory that already has a metadata log.
    fn credentials_beside_log(path: Shown<'_>) {
        code: CredentialsIgnored,
        format: Warn,
        message: "the SCRAM credentials of this format have no effect, since {path} already has a \
                  metadata log. Use kafka-configs once the cluster runs.",
    }

    /// One of the log directories cannot be read, so it is left out.
    fn unreadable(path: Shown<'_>) {
        code: NotLookedAt,
        format: Warn,
        message: "{path} cannot be read, so it is not formatted, and the node cannot use it. Fix \
                  the cause above, or remove the directory from the list.",
        meaning: "The state of a log directory is unknown: it is \
                  [unreadable](format.md#directory-states), or its `meta.properties` is a symlink.",
        advice: "Repair the file or directory that the message names, then run the command again.",
        also_explains: [LogDirectoryUnreadable],
    }
}

/// Checks the directories of a run that formats at least one of them.
pub(super) fn check(
    request: &CheckedRequest,
    options: &RunOptions,
    survey: &Survey,
) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for (index, directory) in survey.directories.iter().enumerate() {
        // Only `kafka-storage format` formats a directory that has other entries.
        let Some(kept) = directory.kept else {
            continue;
        };
        if let Some(warning) = check_data_below(request, directory) {
            warnings.push(warning);
        } else if holds_partitions(request, index) {
            warnings.extend(check_subdirectory_names(directory));
        }
        if kept == KeptContent::MetadataLog && request.seed.has_users() {
            warnings.push(credentials_beside_log(Shown(&directory.path)));
        }
    }
    // The cause is always printed, and krabka's specification allows only that one line. So the
    // warning is added only for `--strict`.
    if options.strict {
        let left_out = survey.unreadable();
        warnings.extend(left_out.map(|(directory, _)| unreadable(Shown(&directory.path))));
    }
    warnings
}

fn is_of_this_node(request: &CheckedRequest, directory: &dyn Directory) -> bool {
    MetaProperties::read_for(Layout::Kafka, directory)
        .is_ok_and(|stored| request.has_ids(stored.node_id(), stored.cluster_id_text()))
}

fn check_data_below(request: &CheckedRequest, directory: &SurveyedDirectory) -> Option<Diagnostic> {
    let subdirectories = &directory.subdirectories;
    let first = subdirectories.log_directory.as_ref()?;
    let is_own = |name: &&String| {
        let below = directory.handle().map(|parent| parent.open_directory(name));
        below.is_some_and(|below| below.is_ok_and(|below| is_of_this_node(request, below.as_ref())))
    };
    let own = subdirectories.names.iter().find(is_own);
    let below = join(&directory.path, own.unwrap_or(first));
    Some(data_below(Shown(&directory.path), Shown(&below)).refusing_only_if(own.is_some()))
}

/// Returns whether a broker loads partitions from the log directory with this index.
const fn holds_partitions(request: &CheckedRequest, index: usize) -> bool {
    match request.nesting.outer {
        AllowedParents::None => true,
        AllowedParents::Metadata => index > 0,
        AllowedParents::All => false,
    }
}

/// Warns about a subdirectory that is not a partition, such as `lost+found`. A broker fails on it
/// (`LogManager.loadLogs`).
fn check_subdirectory_names(directory: &SurveyedDirectory) -> Option<Diagnostic> {
    let mut names = directory.subdirectories.names.iter();
    let name = names.find(|name| {
        *name != REMOTE_INDEX_CACHE && PartitionName::parse_as_kafka(name).is_none()
    })?;
    let subdirectory = join(&directory.path, name);
    Some(not_a_partition(
        Shown(&subdirectory),
        Shown(&directory.path),
    ))
}
