//! Tests a broker's boot (`krabka_format_formatter::boot`) on a simulated file system. A boot checks the
//! log directories, and writes missing files.

mod broker;
mod changes;
mod checks;
mod concurrent;
mod crashes;
