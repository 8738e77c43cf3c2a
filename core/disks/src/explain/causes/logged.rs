//! Gathers the log lines that disk checks declare for their problems ("Kafka will log …"), so that
//! `doctor` also recognises those lines in a server log.

use krabka_format_formatter::internal::diagnostics::Logged;

/// The table that `problems!` generates, for each module that uses the macro.
///
/// If several problems predict the same log line, the first problem has the likeliest code. `raft`
/// therefore comes before `files` and `segments`.
const TABLES: &[&[Logged]] = &[
    crate::startup::bootstrap_agreement::LOGGED,
    krabka_format_formatter::internal::diagnostics::bootstrap::LOGGED,
    crate::diagnostics::identity::LOGGED,
    krabka_format_formatter::internal::diagnostics::mounts::LOGGED,
    krabka_format_formatter::internal::diagnostics::other_product::LOGGED,
    krabka_format_formatter::internal::diagnostics::partitions::LOGGED,
    krabka_format_formatter::internal::diagnostics::placement::LOGGED,
    crate::cluster::brokers::LOGGED,
    crate::cluster::logs::LOGGED,
    crate::cluster::nodes::LOGGED,
    crate::cluster::outdated::LOGGED,
    crate::cluster::leader_risks::LOGGED,
    crate::cluster::report::LOGGED,
    crate::startup::replica_inventory::LOGGED,
    crate::startup::cleaner::LOGGED,
    crate::startup::controller::LOGGED,
    crate::startup::directories::LOGGED,
    crate::startup::gaps::LOGGED,
    crate::startup::krabka::LOGGED,
    crate::startup::krabka::log::LOGGED,
    crate::startup::krabka::metadata_log::LOGGED,
    crate::startup::krabka::partitions::LOGGED,
    crate::startup::directory_identity::LOGGED,
    crate::startup::migration::LOGGED,
    crate::startup::newer_format::LOGGED,
    crate::startup::raft::LOGGED,
    crate::startup::files::LOGGED,
    crate::startup::release::LOGGED,
    crate::startup::restored::LOGGED,
    crate::startup::seed::LOGGED,
    crate::startup::segments::LOGGED,
    crate::startup::settings::LOGGED,
    crate::startup::stored_quorum::LOGGED,
    crate::startup::strays::LOGGED,
    crate::startup::transactions::LOGGED,
    crate::startup::unclean_stop::LOGGED,
    crate::startup::voters::LOGGED,
    crate::startup::misplaced_records::problems::LOGGED,
];

pub(super) fn logged() -> impl Iterator<Item = &'static Logged> {
    TABLES.iter().copied().flatten()
}
