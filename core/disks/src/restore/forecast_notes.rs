//! The notes of a plan on single topics, partitions and disks, worst first.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use krabka_format_formatter::internal::layout::ASIDE;
use krabka_format_formatter::internal::shown::{Shown, counted};
use krabka_format_formatter::{Code, Note};

use super::forecast::{Forecast, SetAsideLog};
use super::replica_selection::SetAsideReplica;
use super::topic_notes;
use crate::cluster::forecast::RestoreForecast;
use crate::cluster::leaders::Loss;

/// The order of the notes. The operator can still prevent the first two kinds of loss.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    NeedsConsent,
    DiskWarning,
    TopicLost,
    PartitionsLost,
    OffsetsLost,
    TopicNotKept,
    TailMayBeLost,
    SettingsLost,
    OpenTransaction,
    NoLoss,
}

struct RankedNote {
    rank: Rank,
    /// The number of partitions or offsets, which orders the notes of one rank.
    extent: i64,
    note: Note,
}

#[derive(Default)]
struct RankedNotes(Vec<RankedNote>);

/// Returns all notes. `warnings` are those of `collect`.
pub(super) fn worst_first(
    forecast: &Forecast,
    outlook: &RestoreForecast,
    warnings: Vec<Note>,
) -> Vec<Note> {
    let mut all = RankedNotes::default();
    for warning in warnings
        .into_iter()
        .chain(topic_notes::unread_brokers(&outlook.unread_brokers))
    {
        all.add(Rank::DiskWarning, 0, warning.code, warning.message);
    }
    all.add_topics(forecast, outlook);
    all.add_replicas(forecast);
    all.0
        .sort_by_key(|ranked| (ranked.rank, Reverse(ranked.extent)));
    all.0.into_iter().map(|ranked| ranked.note).collect()
}

impl RankedNotes {
    fn add(&mut self, rank: Rank, extent: i64, code: Code, text: String) {
        let note = Note::new(code, text);
        self.0.push(RankedNote { rank, extent, note });
    }

    fn add_topics(&mut self, forecast: &Forecast, outlook: &RestoreForecast) {
        for group in outlook.losses.iter() {
            let rank = if forecast.lost_topics.contains(group.topic) {
                Rank::TopicLost
            } else if *group.loss == Loss::NoData {
                Rank::PartitionsLost
            } else {
                Rank::TailMayBeLost
            };
            let extent = i64::try_from(group.partitions.len()).unwrap_or(i64::MAX);
            self.add(
                rank,
                extent,
                Code::ReplicasLost,
                topic_notes::describe_loss(&group),
            );
        }
        for kept in &outlook.kept {
            self.add(
                Rank::SettingsLost,
                0,
                Code::TopicKept,
                topic_notes::describe_kept(kept),
            );
        }
        for stray in &outlook.strays {
            self.add(
                Rank::TopicNotKept,
                0,
                Code::TopicNotKept,
                topic_notes::describe_stray(stray),
            );
        }
    }

    fn add_replicas(&mut self, forecast: &Forecast) {
        let rank = |is_loss| {
            if is_loss {
                Rank::NeedsConsent
            } else {
                Rank::NoLoss
            }
        };
        for log in &forecast.damaged_logs {
            // Lost metadata can affect every partition.
            self.add(
                rank(log.is_loss),
                i64::MAX,
                Code::ReplicaSetAside,
                describe_log(log),
            );
        }
        for replica in &forecast.set_aside {
            let text = describe_set_aside(replica);
            self.add(
                rank(replica.is_loss),
                replica.only_here.count(),
                Code::ReplicaSetAside,
                text,
            );
        }
        for hole in &forecast.holes {
            let text = format!(
                "{}-{} has lost {}.",
                Shown(&hole.topic),
                hole.partition,
                hole.offsets
            );
            self.add(
                Rank::OffsetsLost,
                hole.offsets.count(),
                Code::ReplicasLost,
                text,
            );
        }
        for open in &forecast.open_transactions {
            let text = format!(
                "{}-{} has an open transaction of producer {}, from offset {}. finish.sh checks \
                 whether it must be aborted.",
                Shown(&open.topic),
                open.partition,
                open.producer_id,
                open.start_offset
            );
            self.add(Rank::OpenTransaction, 0, Code::OpenTransaction, text);
        }
    }
}

fn describe_log(log: &SetAsideLog) -> String {
    let loss = if log.is_loss {
        "It may have later records than the source."
    } else {
        "The source has all committed records."
    };
    format!(
        "the metadata log of node {} is corrupt and will be moved aside. {loss}",
        log.node_id
    )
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
            "{name} has {batches} with a wrong offset or epoch, which will remain only in \
             {ASIDE}. "
        )
    });
    let outcome = if only_here.is_empty() && !replica.is_whole_replica {
        "The other batches are kept.".into()
    } else if only_here.is_empty() {
        format!("{name} will be moved aside and fetched again.")
    } else if replica.is_whole_replica {
        format!(
            "{name} will be moved aside and fetched again. The leader lacks its {only_here}, \
             which will remain only in {ASIDE}."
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
