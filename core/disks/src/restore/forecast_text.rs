//! Renders a forecast as text. Lists of partitions are capped so that a large cluster stays
//! readable. The JSON forecast is complete.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::layout::ASIDE;
use krabka_format_formatter::shown::{Shown, counted};

use super::answer::Answer;
use super::forecast::{Forecast, SetAsideLog};
use super::format_nodes;
use super::replica_selection::SetAsideReplica;
use crate::quorum::notes::capped;

impl Forecast {
    pub(super) fn render(&self, answer: &mut Answer) {
        answer.add_summary(format!(
            "Survived: {}.",
            format_nodes(self.survivors.iter().copied())
        ));
        if !self.lost_nodes.is_empty() {
            answer.add_summary(format!(
                "Lost with all disks: {}. If such a disk is left, collect it, and plan again. Later, never \
                 start a node on it.", format_nodes(self.lost_nodes.iter().copied())));
        }
        answer.add_summary(format!(
            "The metadata is that of node {}, up to {}.",
            self.source, self.source_ends_at
        ));
        if !self.cleanup_suspended {
            answer.add_summary(
                "If the cluster ran on after that, as after a backup, add --from-backups.",
            );
        }
        if !self.is_lossy() {
            answer.add_summary("The disks show no partition that has lost committed records.");
        }
        self.render_replicas(answer);
        for SetAsideLog { node_id, is_loss } in &self.damaged_logs {
            let loss = if *is_loss {
                "It may have later records than the source."
            } else {
                "The source has all committed records."
            };
            answer.add_note(
                Code::ReplicaSetAside,
                format!("the metadata log of node {node_id} is damaged, and is set aside. {loss}"),
            );
        }
        if !self.quick_nodes.is_empty() {
            answer.add_note(Code::ReplicasNotCompared, format!(
                "--quick has skipped the older batches of {}. Damage there is not seen, and may lead.",
                format_nodes(self.quick_nodes.iter().copied())));
        }
        if self.cleanup_suspended {
            answer.add_note(Code::CleanupHeld,
                "the cluster may have run on after that time. Its later records, topics and settings are \
                 then gone, and no survivor can name them. Deletion and compaction are held, so disks \
                 fill until you release them with finish.sh. Review users and ACLs: revoked ones may be \
                 back.");
        }
    }

    fn render_replicas(&self, answer: &mut Answer) {
        let holes = self.holes.iter().map(|hole| {
            format!(
                "{}-{} has lost {}.",
                Shown(&hole.topic),
                hole.partition,
                hole.offsets
            )
        });
        answer
            .notes
            .extend(capped(Code::ReplicasLost, holes, self.holes.len()));
        let aside = self.set_aside.iter().map(describe_set_aside);
        answer
            .notes
            .extend(capped(Code::ReplicaSetAside, aside, self.set_aside.len()));
        let open = self.open_transactions.iter().map(|transaction| format!(
            "{}-{} has an open transaction of producer {}, from offset {}. finish.sh sees to it.",
            Shown(&transaction.topic), transaction.partition, transaction.producer_id, transaction.start_offset));
        answer.notes.extend(capped(
            Code::OpenTransaction,
            open,
            self.open_transactions.len(),
        ));
    }
}

fn describe_set_aside(replica: &SetAsideReplica) -> String {
    let SetAsideReplica {
        node_id,
        partition,
        only_here,
        ..
    } = replica;
    let name = format!("{}-{partition} on node {node_id}", Shown(&replica.topic));
    let out_of_order_batches = (replica.out_of_order_batches > 0).then(|| {
        let batches = counted(replica.out_of_order_batches, "batch", "batches");
        format!(
            "{name} has {batches} with a wrong offset or epoch, which will be only in {ASIDE}. "
        )
    });
    let outcome = if only_here.is_empty() && !replica.is_whole_replica {
        "The rest stays.".into()
    } else if only_here.is_empty() {
        format!("{name} is set aside, and fetched again.")
    } else if replica.is_whole_replica {
        format!(
            "{name} is set aside, and fetched again. The leader lacks its {only_here}, which will be only in {ASIDE}."
        )
    } else {
        let commit_status = if replica.is_loss {
            "Some were committed."
        } else {
            "They may never have been acknowledged."
        };
        format!(
            "{name} has records at {only_here} that a later leader has replaced. {commit_status} A copy goes to {ASIDE}."
        )
    };
    [out_of_order_batches.unwrap_or_default(), outcome].concat()
}
