//! A node's runtime environment: its JVM options, its machine and its container.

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

/// The runtime environment of a node. A field that is `None` is unknown.
#[derive(derive_more::Debug, Clone)]
pub struct NodeEnvironment {
    /// The options of the JVM, such as `KAFKA_OPTS`. They may name a JAAS file.
    #[debug(skip)]
    pub java_options: Option<Zeroizing<String>>,
    /// The mount points of the container's persistent volumes.
    pub volumes: Option<Vec<String>>,
    /// Identifies the machine or container. Nodes share `localhost` only if this name is equal.
    pub machine: Option<String>,
    /// True if the check runs where the node does, so that the files that it names can be read.
    pub reads_files: bool,
    /// True if the node may have mounts that this process lacks, as for a format's own container.
    pub may_lack_mounts: bool,
    /// False if more keys may come from a source that was not read. No rule may then conclude
    /// anything from a missing key.
    pub is_complete: bool,
    pub container: Option<ContainerDetails>,
}

/// The kind of workload that creates a container.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Runner {
    #[default]
    Compose,
    StatefulSet,
    /// A `Deployment` or a bare `Pod`, which has no `volumeClaimTemplates`.
    OtherWorkload,
}

impl Runner {
    pub const fn has_pods(self) -> bool {
        !matches!(self, Self::Compose)
    }
}

/// The facts about a container that the volume rules need.
#[derive(Debug, Clone, Default)]
pub struct ContainerDetails {
    pub image: Option<Image>,
    /// The image's user, volumes and directories.
    pub traits: Option<&'static ImageTraits>,
    pub runner: Runner,
    pub runs_as_root: bool,
    /// True if the node starts from a file to which no script adds the variables.
    pub ignores_variables: bool,
    /// The mount points whose content is lost with the container or pod.
    pub ephemeral: Vec<String>,
    /// The mount points of Docker volumes, as opposed to bind mounts.
    pub docker_volumes: Vec<String>,
    /// Those of them whose owner nothing in the deployment can change.
    pub untouched_volumes: Vec<String>,
}

impl Default for NodeEnvironment {
    /// Returns the environment for a complete `server.properties` that is checked away from its
    /// node.
    fn default() -> Self {
        Self {
            java_options: None,
            volumes: None,
            machine: None,
            reads_files: false,
            may_lack_mounts: false,
            is_complete: true,
            container: None,
        }
    }
}
