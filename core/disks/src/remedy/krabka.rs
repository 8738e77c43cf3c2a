//! Advice for a krabka node, and the type that keeps Kafka's advice from reaching one (INV-8).
//!
//! The `krabka` test suite follows these sentences on real nodes.

use alloc::format;

use krabka_format_formatter::internal::diagnostics::Remedy;
use krabka_format_formatter::internal::layout::Layout;

use super::PATH;

/// `restore` is only for Apache Kafka.
pub const OWN_TOOLS: &str = "krabka-format restore does not work on krabka's disks. The krabka guide has \
    the steps for lost disks, and krabka has its own krabka-backup and krabka-restore.";

/// Advice that only clusters of Apache Kafka have proven. It becomes a [`Remedy`] only for a named broker.
pub(crate) struct KafkaOnly(pub(super) Remedy);

impl KafkaOnly {
    pub(crate) fn for_broker(self, broker: Layout) -> Remedy {
        match broker {
            Layout::Kafka => self.0,
            Layout::Krabka => Remedy::new(format!(
                "Do not start such a node, and keep all directories. {OWN_TOOLS}"
            )),
        }
    }
}

pub(crate) fn mount_the_disk() -> Remedy {
    Remedy::new(
        "Do not start the node. Mount the disk, and pass all its log directories. If the records are \
         lost, start it only while other nodes lead its partitions.",
    )
}

/// For records that a log lacks.
pub(crate) fn keep_down_unless_others_lead() -> Remedy {
    Remedy::new(
        "Keep a copy of the directory, since a start may remove more. If the partition has other \
         replicas, start this node only while another one leads it.",
    )
}

pub(crate) fn keep_the_metadata_log() -> Remedy {
    Remedy::new(format!(
        "Do not start the node, and keep its directories. Check the mounts. {OWN_TOOLS}"
    ))
}

pub(crate) fn bring_back_the_metadata_log() -> Remedy {
    let mut remedy = keep_the_metadata_log();
    (remedy.advice).push_str(" If the node is only a broker, pass --roles broker.");
    remedy
}

/// For a file without which the node starts, and loses no record.
pub(crate) fn move_aside() -> Remedy {
    Remedy::new(format!(
        "Move {PATH} out of the log directory. Do not format the node, although krabka may suggest it."
    ))
}

pub(crate) fn free_space() -> Remedy {
    Remedy::new(
        "Do not start the node before you have enlarged the volume, or freed space outside the log directories.",
    )
}

pub(crate) fn mount_writable() -> Remedy {
    Remedy::new(
        "Do not start the node before the disk is mounted writable. See the system log for errors of the disk.",
    )
}

pub(crate) fn grant_access() -> Remedy {
    Remedy::new(format!(
        "Do not start the node before its user may write to {PATH}. Run doctor as that user."
    ))
}

pub(crate) fn move_the_empty_copy() -> Remedy {
    Remedy::new(format!(
        "Stop the node, and move {PATH} out of the log directory before it starts again."
    ))
}

pub(crate) fn keep_both_copies() -> Remedy {
    Remedy::new(
        "Keep both copies: each may have records that the other lacks, which krabka-format dump \
         --deep-iteration lists. If the partition has other replicas, start this node only while another \
         one leads it.",
    )
}

/// For a voter whose `quorum-state` is damaged. Once the others have a leader, no election depends on
/// the lost vote.
pub(crate) fn forget_vote() -> Remedy {
    Remedy::new(format!(
        "Without the file, the node could vote twice in one epoch. Keep it down until the other voters have \
         a leader. Then move {PATH} out of the log directory, and start the node."
    ))
}

pub(crate) fn auto_join() -> Remedy {
    Remedy::new(
        "With --controller-auto-join from its first start, a node replaces its old id itself.",
    )
}
