//! The codes of `--restore-from`.

use super::{Row, Section};
use crate::Code;

pub(super) const A_RESTORE: Section = Section {
    title: "A restore",
    introduction: "A refused [restore](RESTORE.md) writes nothing.",
    rows: &[
        Row {
            codes: &[Code::SourceUnfit, Code::SourceInUse],
            meaning: "The source is damaged, empty or no metadata log directory of Apache Kafka, \
                      or its node runs.",
            help: "Stop the node, and copy it again. Or ask `quorum` without this disk.",
        },
        Row {
            codes: &[Code::SourceBehind],
            meaning: "A survivor has later records than the source.",
            help: "Take the log of that survivor.",
        },
        Row {
            codes: &[Code::NodesUnaccounted],
            meaning: "A voter or a registered broker is not exactly one of survivor and lost, or \
                      the disks of this node contradict that.",
            help: "Give `quorum` every disk that is left, and use its commands.",
        },
        Row {
            codes: &[Code::SurvivorsCanElect],
            meaning: "A majority of the voters keeps its log, so the quorum needs no restore.",
            help: "Ask `quorum` how to start them.",
        },
        Row {
            codes: &[Code::RestoreUnsound],
            meaning: "The written log does not pass the rules of `doctor`. No directory was \
                      published.",
            help: "See whether the source has changed, or the new disk is faulty.",
        },
        Row {
            codes: &[Code::RestoreUnfinished],
            meaning: "A restore was interrupted, so the directory may have only a part of the log.",
            help: "Run the same command again.",
        },
        Row {
            codes: &[Code::RestoredEmpty],
            meaning: "A note: a restored node has not started yet, and has no partitions. The log \
                      lets it lead none of them.",
            help: "Nothing.",
        },
        Row {
            codes: &[Code::ReplicasLost],
            meaning: "A note: these partitions have lost every replica that was in sync.",
            help: "See [what is lost](RESTORE.md#what-is-lost).",
        },
        Row {
            codes: &[Code::UncleanElectionOff],
            meaning: "A note: an unclean election could choose an empty replica, so the restored \
                      log turns it off.",
            help: "Turn it on again once all replicas are in sync.",
        },
        Row {
            codes: &[Code::NotRestored],
            meaning: "A note: with `--ignore-formatted`, a formatted metadata log directory stays \
                      as it is.",
            help: "The `meta.properties` of a restored directory begins with `#restored`. If this \
                   one does not, give the node an empty directory.",
        },
    ],
};
