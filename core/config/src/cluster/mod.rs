//! The rules between nodes that also apply to one node and itself. `doctor` and a format run them on
//! their own node, and `check` on a whole cluster.

mod for_doctor;
pub mod listeners;
pub mod node;
pub mod replicas;
pub mod voters;
