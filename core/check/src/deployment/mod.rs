//! What compose files and Kubernetes manifests share: nodes in containers.
//!
//! ```text
//! compose | manifests --read--> Instance --its command and image--> keys --> Review
//!                               Network, Placement --groups--> rules between nodes
//! ```
//!
//! A reader knows one kind of file, and a rule knows none. A fault is something that the platform, the
//! start script or Kafka refuses. What cannot be resolved is a note.

pub(crate) mod advertised;
pub(crate) mod command;
pub(crate) mod compose;
pub(crate) mod credentials;
pub(crate) mod draft;
pub(crate) mod fields;
mod file;
pub(crate) mod files;
pub(crate) mod format;
mod groups;
pub(crate) mod hosts;
pub(crate) mod images;
pub(crate) mod instance;
pub(crate) mod judge;
pub(crate) mod krabka;
pub(crate) mod kubernetes;
mod leniency;
pub(crate) mod limits;
pub(crate) mod member;
pub(crate) mod mounted;
pub(crate) mod mounts;
pub(crate) mod neighbours;
pub(crate) mod network;
pub(crate) mod preparation;
pub(crate) mod probes;
mod programs;
pub(crate) mod reach;
pub(crate) mod reference;
pub(crate) mod rules;
pub(crate) mod runtime;
mod scalar;
pub(crate) mod shell;
mod skim;
pub(crate) mod text;
pub(crate) mod unreplaced;
pub(crate) mod volumes;
pub(crate) mod yaml;
