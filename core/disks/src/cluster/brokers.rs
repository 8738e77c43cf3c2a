//! Compares the registered brokers with the given disks. A quorum that can elect a leader still
//! loses records if one of its brokers comes back empty.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::{Quorum, join_ids};
use crate::node::Replica;
use crate::remedy::peers;
use crate::wording::with_noun;

declare_rules! {
    fn brokers_without_disk(brokers: &str) {
        code: BrokerWithoutDisk,
        doctor: Note,
        message: "the log registers {brokers}, whose disks were not passed or have no metadata. A \
                  broker that starts on an empty disk can become a leader, and the other replicas \
                  then drop their records",
        meaning: "A note: the disk of a registered broker was not passed, or is empty. Starting \
                  the broker with an empty disk can erase the other replicas.",
        advice: "Pass the broker's disk or report too. If the disk is lost, [restore the \
                 cluster](../guide/restore.md) before the broker starts.",
    }
}

/// Lists the registered brokers for which no given directory has metadata records.
pub(super) fn ids_without_disk(quorum: &Quorum<'_>) -> Vec<i32> {
    let has_disk = |id: i32| {
        let mut members = quorum.members.iter();
        members.any(|member| member.node_id() == id && may_have_records(quorum, member))
    };
    let registered = quorum
        .most_up_to_date()
        .and_then(|best| best.summary.brokers.as_ref());
    let registered = registered.into_iter().flatten();
    registered.copied().filter(|id| !has_disk(*id)).collect()
}

/// An unreadable log may have records, and is reported by another rule.
fn may_have_records(quorum: &Quorum<'_>, replica: &Replica) -> bool {
    // A krabka node that is only a broker has no log, so only its partitions show that it has run.
    let is_used_krabka = replica.is_krabka() && quorum.partitions_of(replica).is_some();
    replica.end().offset > 0 || !replica.is_fully_read() || is_used_krabka
}

/// Warns of the brokers whose disks are missing or empty.
pub(super) fn check(quorum: &Quorum<'_>) -> Option<Diagnostic> {
    let brokers = ids_without_disk(quorum);
    if brokers.is_empty() {
        return None;
    }
    // The replacement steps need a quorum that works without these brokers.
    let remedy = if quorum.can_elect() == Some(true) {
        peers::replace_brokers().for_broker(quorum.broker())
    } else {
        peers::keep_the_empty_brokers_down()
    };
    Some(brokers_without_disk(&with_noun("broker", &join_ids(brokers.into_iter()))).with(remedy))
}
