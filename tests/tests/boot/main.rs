//! The boot of a broker (`krabka_format_core::boot`). A boot checks the log
//! directories, and writes missing files. These tests use the file system in
//! memory.

mod broker;
mod changes;
mod checks;
mod concurrent;
mod crashes;
