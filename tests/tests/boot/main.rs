//! The boot of a broker (`krabka_format_core::boot`). A boot checks the log
//! directories, and writes missing files. These tests use the file system in
//! memory.

#[path = "boot/at_once.rs"]
mod at_once;
#[path = "boot/broker.rs"]
mod broker;
#[path = "boot/changes.rs"]
mod changes;
#[path = "boot/checks.rs"]
mod checks;
#[path = "boot/crashes.rs"]
mod crashes;
