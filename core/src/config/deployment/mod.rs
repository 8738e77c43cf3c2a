//! What compose files and Kubernetes manifests share: nodes in containers.
//!
//! ```text
//! compose | manifests --read--> Instance --its command and image--> keys --> Review
//!                               Network, Placement --groups--> rules between nodes
//! ```
//!
//! A reader knows one kind of file, and a rule knows none. A fault is something that the platform, the
//! start script or Kafka refuses. What cannot be resolved is a note.

pub(super) mod files;
mod groups;
mod hosts;
pub(super) mod instance;
pub(super) mod judge;
mod leniency;
pub(super) mod limits;
pub(super) mod member;
mod mounted;
pub(super) mod mounts;
pub(super) mod network;
mod reach;
pub(super) mod reference;
mod scalar;
pub(super) mod script;
pub(super) mod text;
mod volumes;
pub(super) mod yaml;
