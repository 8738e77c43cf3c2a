//! Prepares the log directories of a broker at every boot, before it opens a log
//! (Kafka's `KafkaRaftServer.initializeLogDirs`). It reads every `meta.properties`,
//! checks that they agree, and adds missing files and directory ids.
//!
//! Nothing is written until [`run`] has decided that the node may start.
//!
//! | a log directory is | the metadata log directory | a data directory |
//! |---|---|---|
//! | formatted | used | used |
//! | formatted, without `directory.id` | gets a `directory.id` | gets a `directory.id` |
//! | absent, empty, or left by an interrupted run | stops the boot | gets `meta.properties` |
//! | the same, with a directory `lost+found` | stops the boot | gets `meta.properties` |
//! | unformatted, with other files | stops the boot | stops the boot |
//! | unreadable | stops the boot | is left out |
//!
//! # Differences from Kafka
//! - Kafka refuses to start on a data directory without `meta.properties`. Here, such a directory
//!   counts as a disk that was added after the node was formatted. It gets a `meta.properties` with
//!   the node's cluster id and node id, and a new directory id.
//! - A data directory without `meta.properties` must be empty, or hold only the files of an
//!   interrupted run of the formatter. Any other entry stops the boot, as it stops the formatter,
//!   and the error names the entry. The directory may belong to another program, or may be a
//!   directory of this node that lost its `meta.properties`. A directory `lost+found` does not
//!   count, so an added disk can be mounted at its root. The formatter refuses such a disk.
//! - A `meta.properties` that is a symbolic link is not followed: it stops the boot.
//! - A directory whose `meta.properties` has version 0 counts as unreadable. Kafka accepts such a
//!   file if it has a cluster id and a node id.
//! - Two spellings of one directory count as one directory. A log directory inside another stops
//!   the boot. The formatter has the same two rules.
//! - A data directory is left out if it cannot be read, or if a write or a sync fails there. In the
//!   metadata log directory, the same faults stop the boot. If the boot has nothing to write, a
//!   read-only file system is no fault.
//! - Some errors do not come from a disk: too many open files, no memory, an interrupted system
//!   call, and locks or changes by other processes. They stop the boot, so that a healthy disk
//!   is never left out by mistake.
//! - A boot locks the directories that it writes to, as a run of the formatter does. If two boots
//!   overlap, only one of them can give a directory its id.
//! - When a `meta.properties` gets a `directory.id`, its `cluster.id` is rewritten in the canonical
//!   spelling, as in every file that krabka writes.
//!
//! # Example
//! ```
//! use krabka_format_formatter::boot::{self, BootSettings, Node};
//! use krabka_format_formatter::format::Platform;
//! use krabka_format_formatter::{Error, ids::NodeId};
//!
//! fn node(platform: &mut dyn Platform) -> Result<Node, Error> {
//!     let disks = ["/disk1/krabka", "/disk2/krabka"];
//!     let settings = BootSettings::new("/krabka/metadata", disks, NodeId::new(1)?);
//!     let node = boot::run(&settings, platform, &mut |progress| println!("{progress}"))?;
//!     for directory in &node.unusable {
//!         eprintln!("log directory {} is offline: {}", directory.path, directory.cause);
//!     }
//!     Ok(node)
//! }
//! ```

pub(crate) mod apply;
pub(crate) mod check;
pub(crate) mod error;
pub(crate) mod findings;
mod run;

pub use crate::log_directories::Progress;
pub use apply::{LogDirectory, Node};
pub use error::UnusableDirectory;
pub use findings::BootSettings;
pub use run::run;
