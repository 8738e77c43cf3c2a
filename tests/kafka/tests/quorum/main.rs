//! Runs Kafka on log directories that krabka-format formatted, and dumps the files that it writes.

mod ansible;
mod data_directories;
mod dump;
mod examples;
mod format_guide;
mod forms;
mod history;
mod in_memory;
mod kafka_layout;
mod layouts;
mod login;
mod manifests;
mod offline;
mod restore;
mod seeds;
mod shared_volumes;
mod standalone;
mod three_controllers;
mod unmounted_disks;
mod used_disks;
