//! The log lines that the problems of disks predict.

use crate::problems::Logged;

/// One line for each file that uses `problems!`.
///
/// If several problems predict the same log line, the first problem has the likeliest code. `raft`
/// therefore comes before `files` and `segments`.
const TABLES: &[&[Logged]] = &[
    crate::rules::agreement::LOGGED,
    crate::rules::bootstrap::LOGGED,
    crate::rules::identity::LOGGED,
    crate::rules::partitions::LOGGED,
    crate::rules::placement::LOGGED,
    crate::rules::quorum::brokers::LOGGED,
    crate::rules::quorum::logs::LOGGED,
    crate::rules::quorum::nodes::LOGGED,
    crate::rules::quorum::outdated::LOGGED,
    crate::rules::quorum::replicas::LOGGED,
    crate::rules::quorum::report::LOGGED,
    crate::rules::start::census::LOGGED,
    crate::rules::start::cleaner::LOGGED,
    crate::rules::start::controller::LOGGED,
    crate::rules::start::directories::LOGGED,
    crate::rules::start::gaps::LOGGED,
    crate::rules::start::krabka::LOGGED,
    crate::rules::start::markers::LOGGED,
    crate::rules::start::newer::LOGGED,
    crate::rules::start::raft::LOGGED,
    crate::rules::start::files::LOGGED,
    crate::rules::start::release::LOGGED,
    crate::rules::start::restored::LOGGED,
    crate::rules::start::seed::LOGGED,
    crate::rules::start::segments::LOGGED,
    crate::rules::start::settings::LOGGED,
    crate::rules::start::stored_quorum::LOGGED,
    crate::rules::start::strays::LOGGED,
    crate::rules::start::transactions::LOGGED,
    crate::rules::start::unclean_stop::LOGGED,
    crate::rules::start::voters::LOGGED,
    crate::problems::elsewhere::LOGGED,
];

pub(super) fn logged() -> impl Iterator<Item = &'static Logged> {
    TABLES.iter().copied().flatten()
}
