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
pub(crate) mod credentials;
pub(crate) mod draft;
pub(crate) mod fields;
pub mod format;
mod groups;
pub(crate) mod instance;
pub(crate) mod judge;
pub(crate) mod krabka;
pub(crate) mod member;
pub(crate) mod neighbours;
pub(crate) mod network;
pub(crate) mod preparation;
pub(crate) mod probes;
pub(crate) mod reach;
pub(crate) mod rules;
mod skim;
pub(crate) mod unreplaced;
pub(crate) mod volumes;
