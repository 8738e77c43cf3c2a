//! The advice before and after a restore. The `recovery` test suite follows it on real clusters.

use alloc::format;

use krabka_format_formatter::internal::diagnostics::Remedy;

use super::krabka::KafkaOnly;

pub(crate) fn restore_the_cluster() -> KafkaOnly {
    KafkaOnly(Remedy::new(
        "If all nodes are stopped, do not start any: krabka-format restore lets the best \
         replicas lead.",
    ))
}

pub(crate) fn compare_the_replicas() -> Remedy {
    Remedy::new(
        "If all nodes are stopped, run krabka-format quorum on their disks before starting any \
         node.",
    )
}

pub(crate) fn fetch_from_leader() -> Remedy {
    Remedy::new("After the restore, the node fetches this replica from its leader.")
}

pub(crate) fn release_cleanup() -> Remedy {
    Remedy::new(
        "Once the cluster runs, review the topics' settings, and run the kit's finish.sh with \
         --release TOPIC or --release-all.",
    )
}

pub(crate) fn start_no_node() -> KafkaOnly {
    KafkaOnly(Remedy::new(
        "Do not start any node, and keep all directories. Restore the quorum from the latest log.",
    ))
}

pub(crate) fn plan_again() -> Remedy {
    Remedy::new(
        "Do not start any node. Restore all nodes again with one plan of krabka-format restore.",
    )
}

/// A kit's plan stores this text, so the wording is part of the plan's id.
pub(crate) fn set_static_voters(voters: &str) -> Remedy {
    Remedy::new(format!(
        "In the configuration of every node, set controller.quorum.voters={voters}. Give each \
         voter its id, and its address in listeners."
    ))
}

/// A kit's plan stores this text, so the wording is part of the plan's id.
pub(crate) fn set_bootstrap_servers(voters: &str) -> Remedy {
    Remedy::new(format!(
        "The voters are {voters}. Give each its id, and its address in listeners and \
         advertised.listeners. On every node, put these addresses into \
         controller.quorum.bootstrap.servers."
    ))
}
