//! `finish.sh` under the conditions of a production cluster. One node suffices for these.

mod failures;
mod groups;
mod security;
mod settings;
mod single_node;
mod transactions;
