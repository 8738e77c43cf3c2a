//! What compose files and Kubernetes manifests share: nodes in containers.
//!
//! ```text
//! compose | manifests --read--> Instance --its command and image--> keys --> Review
//!                               Network, Placement --groups--> rules between nodes
//! ```
//!
//! A reader knows one kind of file, and a rule knows none. A fault is something that the platform, the
//! start script or Kafka refuses. What cannot be resolved is a note.

mod advertised;
mod command;
pub(crate) mod compose;
mod credentials;
mod draft;
mod fields;
mod file;
pub(crate) mod files;
pub(crate) mod format;
mod groups;
mod hosts;
pub(crate) mod images;
pub(crate) mod instance;
pub(crate) mod judge;
mod krabka;
pub(crate) mod kubernetes;
mod leniency;
pub(crate) mod limits;
pub(crate) mod member;
mod mounted;
pub(crate) mod mounts;
mod neighbours;
pub(crate) mod network;
mod preparation;
mod probes;
mod programs;
mod reach;
pub(crate) mod reference;
mod rules;
pub(crate) mod runtime;
mod scalar;
pub(crate) mod shell;
mod skim;
pub(crate) mod text;
mod unreplaced;
mod volumes;
pub(crate) mod yaml;
