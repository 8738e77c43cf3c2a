//! A format as the library offers it. The programs use the wrapped types, which also have the
//! settings of `kafka-storage` and of a `server.properties`.

use alloc::boxed::Box;
use alloc::string::String;

use super::FormatError;
use super::options::RunOptions;
use super::platform::{Event, Platform};
use super::report::{FailedRun, Report};
use super::request::CheckedRequest;
use super::run::run_checked;
use super::seed::Seed;
use super::settings::{QuorumSettings, RawSettings};
use crate::Error;
use crate::error::from_causes;
use crate::features::{Feature, KrabkaRelease, TargetKafka};
use crate::ids::{DirectoryId, GivenClusterId, NodeId};
use crate::voters::ListenerName;

/// The description of a node, before its values are checked against each other.
#[derive(Debug, Clone)]
pub struct Settings {
    /// The id of the cluster. If it is missing, the id of a formatted directory is kept, or a new
    /// id is generated.
    pub cluster_id: Option<GivenClusterId>,
    raw: RawSettings,
}

impl Settings {
    /// Creates the settings of a node with these log directories: a static quorum, the
    /// features of the latest stable release, and generated ids.
    ///
    /// ```
    /// use krabka_format_formatter::format::Settings;
    /// use krabka_format_formatter::ids::NodeId;
    ///
    /// let request = Settings::new(["/data/1", "/data/2"], NodeId::new(1)?)
    ///     .with_kafka_version("4.3.1".parse()?)
    ///     .with_release("4.2")
    ///     .check()?;
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn new<P: Into<String>>(
        log_directories: impl IntoIterator<Item = P>,
        node_id: NodeId,
    ) -> Self {
        Self {
            cluster_id: None,
            raw: RawSettings::new(log_directories, node_id),
        }
    }

    /// Sets the lowest Kafka version that the nodes run, as `--kafka-version` does. Without it, the
    /// files are for krabka.
    #[must_use]
    pub const fn with_kafka_version(mut self, version: TargetKafka) -> Self {
        self.raw.kafka_version = Some(version);
        self
    }

    /// Sets the lowest krabka version that the nodes run.
    #[must_use]
    pub const fn with_krabka_version(mut self, version: KrabkaRelease) -> Self {
        self.raw.features.krabka = Some(version);
        self
    }

    /// Sets the metadata log directory. The default is the first log directory.
    #[must_use]
    pub fn with_metadata_log_directory(mut self, path: impl Into<String>) -> Self {
        self.raw.metadata_log_directory = Some(path.into());
        self
    }

    /// Sets [`cluster_id`](Self::cluster_id).
    #[must_use]
    pub fn with_cluster_id(mut self, id: GivenClusterId) -> Self {
        self.cluster_id = Some(id);
        self
    }

    /// Sets the id of the metadata log directory. The default is this node's id among the initial
    /// controllers, or a new one.
    #[must_use]
    pub const fn with_directory_id(mut self, id: DirectoryId) -> Self {
        self.raw.directory_id = Some(id);
        self
    }

    /// Sets the initial `metadata.version`, such as `4.3` or `4.3-IV0`.
    #[must_use]
    pub fn with_release(mut self, release: impl Into<String>) -> Self {
        self.raw.features.release = Some(release.into());
        self
    }

    /// Adds the level of a feature.
    #[must_use]
    pub fn with_feature(mut self, feature: Feature, level: i16) -> Self {
        self.raw
            .features
            .features
            .push((feature.name().into(), level));
        self
    }

    /// Sets whether feature levels that are not stable yet may be used.
    #[must_use]
    pub const fn with_unstable_features(mut self, is_allowed: bool) -> Self {
        self.raw.features.unstable = is_allowed;
        self
    }

    /// Sets the kind of quorum.
    #[must_use]
    pub fn with_quorum(mut self, quorum: QuorumSettings) -> Self {
        self.raw.quorum = quorum;
        self
    }

    /// Sets the listener name in the voters' endpoints. The default is `CONTROLLER`.
    #[must_use]
    pub fn with_controller_listener_name(mut self, name: ListenerName) -> Self {
        self.raw.controller_listener_name = Some(name);
        self
    }

    /// Sets whether directories that are formatted already are left as they are.
    #[must_use]
    pub const fn with_ignore_formatted(mut self, ignore_formatted: bool) -> Self {
        self.raw.ignore_formatted = ignore_formatted;
        self
    }

    /// Checks the settings against each other.
    ///
    /// With [`with_ignore_formatted`](Self::with_ignore_formatted) and a Kafka version, the run may
    /// need neither feature levels nor voters. It then returns their errors itself, and only if it
    /// would write them.
    ///
    /// # Errors
    /// The first invalid value, in the order of `docs/reference/format.md`.
    pub fn check(mut self) -> Result<Request, Error> {
        self.raw.cluster_id = self.cluster_id;
        Ok(Request(self.raw.check()?))
    }
}

/// The checked settings of one run. [`Settings::check`] creates it.
#[derive(Debug, Clone)]
pub struct Request(CheckedRequest);

impl Request {
    /// Sets the bootstrap records other than feature levels. A second call replaces them.
    ///
    /// # Errors
    /// The `metadata.version` has no SCRAM, a feature level is invalid or contradicts the settings,
    /// a text is too long, or a partition or a configuration does not follow its topic.
    pub fn with_seed(self, seed: Seed) -> Result<Self, Error> {
        Ok(Self(self.0.with_seed(seed)?))
    }
}

/// Carries out a request.
///
/// Every check comes before the first change; `docs/reference/format.md` has the order of the
/// checks. `emit` is called for each event when it happens. The report has the same information as
/// the events. The [front page](crate) has an example.
///
/// # Errors
/// [`FailedRun`], with the report up to the failure.
pub fn run(
    request: &Request,
    options: &RunOptions,
    platform: &mut dyn Platform,
    emit: &mut dyn FnMut(Event<'_>),
) -> Result<Report, Box<FailedRun>> {
    run_checked(&request.0, options, platform, emit)
}

from_causes! {
    Box<FailedRun> => |failed| Some(failed.error.code()),
    FormatError => |error| Some(error.code()),
}
