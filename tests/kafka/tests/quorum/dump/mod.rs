//! Checks that `krabka-format dump` and `kafka-dump-log --cluster-metadata-decoder` print the same
//! for the files of a cluster.

mod damaged;
mod filters;
mod image;
mod intact;
pub(crate) mod kafka_dump;
mod partition;
mod state;
