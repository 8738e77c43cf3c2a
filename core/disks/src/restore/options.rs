//! The options of `restore plan`.

use alloc::collections::BTreeSet;
use alloc::string::String;

use krabka_format_formatter::internal::voters::Addresses;
use krabka_format_formatter::voters::ListenerName;

/// Facts about a cluster that the operator supplies, because its disks do not show them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PlanOptions {
    /// The non-voting brokers that have lost all their disks.
    pub lost_brokers: BTreeSet<i32>,
    /// The lost brokers that will never start again.
    pub retired_brokers: BTreeSet<i32>,
    /// All voters after the restore, if an address changes.
    pub new_addresses: Option<Addresses>,
    /// The listener that the voters use among themselves, if the log has several.
    pub listener_name: Option<ListenerName>,
    /// The number of earlier restores that have left no trace on the given disks.
    pub earlier_restores: u8,
    /// True if a survivor comes from a backup, so the metadata may be stale.
    pub has_backups: bool,
    /// The id of the loss that is accepted (INV-11).
    pub accepted_loss: Option<String>,
    /// The id of the deleted records that may come back (INV-13).
    pub accepted_old_records: Option<String>,
}
