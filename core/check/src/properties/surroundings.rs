//! What is known about a node beside its keys.

use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use crate::image_table::image::Image;
use crate::image_table::traits::ImageTraits;

/// The variables from which Java and `kafka-run-class.sh` take options. A later option wins.
pub const JAVA_OPTIONS: [&str; 10] = [
    "JAVA_TOOL_OPTIONS",
    "JDK_JAVA_OPTIONS",
    "KAFKA_HEAP_OPTS",
    "KAFKA_JVM_PERFORMANCE_OPTS",
    "KAFKA_GC_LOG_OPTS",
    "KAFKA_JMX_OPTS",
    "KAFKA_LOG4J_OPTS",
    "KAFKA_OPTS",
    "EXTRA_ARGS",
    "_JAVA_OPTIONS",
];

/// The place where a node runs. `None` is not known.
#[derive(derive_more::Debug, Clone)]
#[non_exhaustive]
pub struct Surroundings {
    /// The options of the JVM, such as `KAFKA_OPTS`. They may name a JAAS file.
    #[debug(skip)]
    pub java_options: Option<Zeroizing<String>>,
    /// The paths in a container whose content outlasts the container.
    pub volumes: Option<Vec<String>>,
    /// A name for the machine or container. Nodes with different names have a `localhost` each.
    pub machine: Option<String>,
    /// True if the check runs where the node does, so that the files that it names can be read.
    pub reads_files: bool,
    /// False if more keys may come from a place that was not read. Then no rule may rest on a
    /// missing key.
    pub is_complete: bool,
    pub(crate) container: Option<InContainer>,
}

/// What creates a container.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Runner {
    #[default]
    Compose,
    StatefulSet,
    /// A `Deployment` or a bare `Pod`, which has no templates of claims.
    OtherWorkload,
}

impl Runner {
    pub(crate) const fn has_pods(self) -> bool {
        !matches!(self, Self::Compose)
    }
}

/// What the advice on the volumes of a container depends on.
#[derive(Debug, Clone, Default)]
pub(crate) struct InContainer {
    pub(crate) image: Option<Image>,
    /// Its row of the table of images.
    pub(crate) traits: Option<&'static ImageTraits>,
    pub(crate) runner: Runner,
    pub(crate) runs_as_root: bool,
    /// The paths of the mounts whose content goes with the container, or the pod.
    pub(crate) ephemeral: Vec<String>,
    /// The paths of the volumes of Docker.
    pub(crate) volumes_of_docker: Vec<String>,
}

impl Default for Surroundings {
    /// Returns the surroundings of a `server.properties` that is checked somewhere else.
    fn default() -> Self {
        Self {
            java_options: None,
            volumes: None,
            machine: None,
            reads_files: false,
            is_complete: true,
            container: None,
        }
    }
}
