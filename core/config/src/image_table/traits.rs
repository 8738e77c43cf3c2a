//! Static facts about each Kafka image: its user, `VOLUME`s, writable paths, shell and programs.
//! They come from the images' Dockerfiles.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::internal::filesystem::components;

use super::image::Image;

/// The shell that `/bin/sh` runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sh {
    /// The shell of `BusyBox`.
    Ash,
    Dash,
    Bash,
}

/// The `USER` of an image.
#[derive(Debug, Clone, Copy)]
pub struct ImageUser {
    /// The user name, if `USER` is not numeric.
    pub name: Option<&'static str>,
    pub uid: u32,
    pub gid: u32,
}

/// The users who may write to a directory of an image. Root always may.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Writers {
    Root,
    /// The image's user.
    Owner,
    /// The image's user, and the members of the group 0.
    OwnerAndRootGroup,
    /// The members of the group 0.
    RootGroup,
    Everybody,
}

/// A directory of an image.
#[derive(Debug, Clone, Copy)]
pub struct ImageDirectory {
    pub path: &'static str,
    pub(crate) writers: Writers,
}

/// Kafka's tools in an image.
#[derive(Debug, Clone, Copy)]
struct Tools {
    directory: &'static str,
    /// The file name suffix, such as `.sh`.
    suffix: &'static str,
    is_in_path: bool,
}

/// The facts about one image.
#[derive(Debug)]
pub struct ImageTraits {
    pub user: ImageUser,
    /// Docker and containerd give each container an empty volume at each of these paths, unless
    /// something is mounted at exactly that path.
    pub volumes: &'static [&'static str],
    /// The directory in which the start script writes the node's configuration.
    pub config: ImageDirectory,
    /// The directory of the application logs. `None` for the native image.
    pub logs: Option<ImageDirectory>,
    /// The recommended mount point: a new Docker volume there is writable by the node, and is not
    /// hidden by one of `volumes`.
    pub data: ImageDirectory,
    /// The log directory that goes with a volume at `data`.
    pub(crate) log_directory: &'static str,
    /// The further directories in which a node may create its log directories.
    pub(crate) writable: &'static [ImageDirectory],
    /// The directory of the start script.
    pub scripts: &'static str,
    /// The directories that have Kafka itself.
    pub installation: &'static [&'static str],
    pub sh: Option<Sh>,
    tools: Option<Tools>,
}

const fn directory(path: &'static str, writers: Writers) -> ImageDirectory {
    ImageDirectory { path, writers }
}

/// The directory that Apache's and Confluent's images have for data.
pub(crate) const DATA: &str = "/var/lib/kafka/data";
const SECRETS: &str = "/etc/kafka/secrets";
pub const SHARED_CONFIG: &str = "/mnt/shared/config";
const TEMPORARY: ImageDirectory = directory("/tmp", Writers::Everybody);
const VAR_TEMPORARY: ImageDirectory = directory("/var/tmp", Writers::Everybody);

const APPUSER: ImageUser = ImageUser {
    name: Some("appuser"),
    uid: 1000,
    gid: 1000,
};

const APACHE: ImageTraits = ImageTraits {
    user: APPUSER,
    volumes: &[DATA, SECRETS, SHARED_CONFIG],
    config: directory("/opt/kafka/config", Writers::Owner),
    logs: Some(directory("/opt/kafka/logs", Writers::Owner)),
    data: directory(DATA, Writers::OwnerAndRootGroup),
    log_directory: DATA,
    writable: &[
        TEMPORARY,
        VAR_TEMPORARY,
        directory("/opt/kafka", Writers::Owner),
        directory("/usr/logs", Writers::Owner),
        directory(SHARED_CONFIG, Writers::Owner),
        directory("/etc/kafka", Writers::OwnerAndRootGroup),
        directory("/var/lib/kafka", Writers::OwnerAndRootGroup),
    ],
    scripts: "/etc/kafka/docker",
    installation: &["/opt/kafka/bin", "/opt/kafka/libs"],
    sh: Some(Sh::Ash),
    tools: Some(Tools {
        directory: "/opt/kafka/bin",
        suffix: ".sh",
        is_in_path: false,
    }),
};

/// `apache/kafka-native` has a single binary instead of Java and the tools, and no data directory.
/// A new Docker volume at `/tmp` works, because it inherits that directory's world-writable mode.
const NATIVE: ImageTraits = ImageTraits {
    volumes: &[SECRETS, SHARED_CONFIG],
    config: directory("/opt/kafka/config", Writers::OwnerAndRootGroup),
    logs: None,
    data: TEMPORARY,
    log_directory: "/tmp/kafka-logs",
    writable: &[
        VAR_TEMPORARY,
        directory("/opt/kafka", Writers::OwnerAndRootGroup),
        directory("/etc/kafka", Writers::OwnerAndRootGroup),
        directory(SHARED_CONFIG, Writers::OwnerAndRootGroup),
    ],
    installation: &["/opt/kafka/kafka.Kafka"],
    tools: None,
    ..APACHE
};

const CONFLUENT: ImageTraits = ImageTraits {
    user: APPUSER,
    volumes: &[DATA, SECRETS],
    config: directory("/etc/kafka", Writers::OwnerAndRootGroup),
    logs: Some(directory("/var/log/kafka", Writers::OwnerAndRootGroup)),
    data: directory(DATA, Writers::OwnerAndRootGroup),
    log_directory: DATA,
    writable: &[
        TEMPORARY,
        VAR_TEMPORARY,
        directory("/var/lib/kafka", Writers::OwnerAndRootGroup),
    ],
    scripts: "/etc/confluent/docker",
    installation: &["/usr/bin", "/usr/share/java/kafka"],
    sh: Some(Sh::Bash),
    tools: Some(Tools {
        directory: "/usr/bin",
        suffix: "",
        is_in_path: true,
    }),
};

const BITNAMI: ImageTraits = ImageTraits {
    user: ImageUser {
        name: None,
        uid: 1001,
        gid: 0,
    },
    volumes: &[],
    config: directory("/opt/bitnami/kafka/config", Writers::RootGroup),
    logs: Some(directory("/opt/bitnami/kafka/logs", Writers::RootGroup)),
    data: directory("/bitnami/kafka", Writers::RootGroup),
    log_directory: "/bitnami/kafka/data",
    writable: &[
        TEMPORARY,
        VAR_TEMPORARY,
        directory("/opt/bitnami", Writers::RootGroup),
    ],
    scripts: "/opt/bitnami/scripts",
    installation: &["/opt/bitnami/kafka/bin", "/opt/bitnami/kafka/libs"],
    sh: Some(Sh::Dash),
    tools: Some(Tools {
        directory: "/opt/bitnami/kafka/bin",
        suffix: ".sh",
        is_in_path: true,
    }),
};

const ALL: [&ImageTraits; 4] = [&APACHE, &NATIVE, &CONFLUENT, &BITNAMI];

impl ImageTraits {
    /// Returns the facts about an image. `is_native` is true for `apache/kafka-native`.
    pub const fn for_image(image: Image, is_native: bool) -> &'static Self {
        match image {
            Image::Apache if is_native => &NATIVE,
            Image::Apache => &APACHE,
            Image::Bitnami => &BITNAMI,
            Image::Confluent | Image::ConfluentServer | Image::ConfluentLocal => &CONFLUENT,
        }
    }

    /// Returns who may write to `path`, or `None` if it is outside the image's writable
    /// directories.
    pub fn writers(&self, path: &str) -> Option<Writers> {
        let names = components(path);
        let standard = [&self.config, &self.data].into_iter().chain(&self.logs);
        let all = standard.chain(self.writable);
        let enclosing = all.filter(|directory| names.starts_with(&components(directory.path)));
        let innermost = enclosing.max_by_key(|directory| directory.path.len())?;
        Some(innermost.writers)
    }

    /// Returns the command that runs a Kafka tool in this image, or `None` if the image has no
    /// tools.
    pub fn tool(&self, name: &str) -> Option<String> {
        let tools = self.tools?;
        let stem = name.trim_suffix(".sh");
        Some(if tools.is_in_path {
            format!("{stem}{}", tools.suffix)
        } else {
            format!("{}/{stem}{}", tools.directory, tools.suffix)
        })
    }

    /// Returns whether the image has a start script or Kafka tool, given by path or by its name in
    /// `PATH`. Returns `None` for any other program. Mounts are not considered.
    pub fn has_program(&self, program: &str) -> Option<bool> {
        let is_script_of = |image: &Self| {
            let below = program.strip_prefix(image.scripts);
            below.is_some_and(|below| below.starts_with('/'))
        };
        if ALL.into_iter().any(is_script_of) {
            // Only the start script is certain to exist. The other scripts vary between builds.
            let is_start = program.ends_with("/run") || program.ends_with("/run.sh");
            return if is_script_of(self) {
                is_start.then_some(true)
            } else {
                Some(false)
            };
        }
        let (directory, name) = program.rsplit_once('/').unwrap_or(("", program));
        let stem = name.trim_suffix(".sh");
        if !TOOLS.contains(&stem) {
            return None;
        }
        // `/bin` is a link to `/usr/bin` in Confluent's images.
        let directory = if directory == "/bin" {
            "/usr/bin"
        } else {
            directory
        };
        let mut known = ALL.into_iter().filter_map(|image| image.tools);
        if !directory.is_empty() && !known.any(|tools| tools.directory == directory) {
            return None;
        }
        Some(self.tools.is_some_and(|tools| {
            let is_in_tools_directory =
                directory == tools.directory || (directory.is_empty() && tools.is_in_path);
            is_in_tools_directory && name.strip_prefix(stem) == Some(tools.suffix)
        }))
    }
}

/// The tools that commands and probes use.
const TOOLS: [&str; 12] = [
    "kafka-acls",
    "kafka-broker-api-versions",
    "kafka-cluster",
    "kafka-configs",
    "kafka-console-consumer",
    "kafka-console-producer",
    "kafka-consumer-groups",
    "kafka-metadata-quorum",
    "kafka-run-class",
    "kafka-server-start",
    "kafka-storage",
    "kafka-topics",
];
