//! Tests `finish.sh` under production conditions, on a single node.

mod failures;
mod groups;
mod security;
mod settings;
mod single_node;
mod transactions;
