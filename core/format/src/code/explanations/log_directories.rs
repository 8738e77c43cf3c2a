//! Explains the errors about log directories.

use crate::code::{Code, Explanation};

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::NestedLogDirectories],
        meaning: "One log directory is inside another.",
        advice: "Put them side by side. [Kafka has \
                 exceptions](kafka-compatibility.md#nested-log-directories).",
    },
    Explanation {
        codes: &[Code::ForeignDirectory],
        meaning: "The directory has no `meta.properties`, but contains files that the formatter \
                  did not write. When formatting for krabka, this includes the \
                  `bootstrap.checkpoint` of an interrupted run.",
        advice: "Check the path. A node's data may be in a subdirectory. For a new node on a \
                 mounted volume, use a new subdirectory.",
    },
    Explanation {
        codes: &[Code::MetaPropertiesLinked],
        meaning: "`meta.properties` is a symlink.",
        advice: "Replace the symlink with the file itself.",
    },
    Explanation {
        codes: &[Code::BrokerDirectory],
        meaning: "The directory holds files of a broker, but no `meta.properties`.",
        advice: "Do not empty it. [Restore the file](../guide/diagnose.md#repair-the-node).",
    },
    Explanation {
        codes: &[Code::MetadataLogDirectoryUnreadable],
        meaning: "The metadata log directory cannot be read.",
        advice: "One of the lines before this message has the reason.",
    },
    Explanation {
        codes: &[Code::ClusterIdMismatch],
        meaning: "A directory belongs to another cluster or, for Apache Kafka, spells the cluster \
                  id differently. In `check`, the nodes have different cluster ids, or one of them \
                  has none.",
        advice: "Check the mounts and `--cluster-id`.",
    },
    Explanation {
        codes: &[Code::NodeIdMismatch],
        meaning: "A directory belongs to another node.",
        advice: "Check the mounts and `--node-id`. Do not remove all data, as Kafka's message \
                 suggests: use new directories for a new node.",
    },
    Explanation {
        codes: &[Code::ReservedDirectoryId],
        meaning: "A directory has a reserved directory id.",
        advice: "Comment out `directory.id` in its `meta.properties`. The broker adds a new id.",
    },
    Explanation {
        codes: &[Code::DuplicateDirectoryId],
        meaning: "Two directories have the same directory id: one is a copy of the other. In \
                  `check`, two nodes have the same directory id.",
        advice: "If the whole directory is a copy, leave it out of the log directories. If only \
                 `meta.properties` is, [restore that file](../guide/diagnose.md#repair-the-node). \
                 In `check`, give each node its own directory id.",
    },
    Explanation {
        codes: &[Code::DirectoryIdMismatch],
        meaning: "The id of the metadata log directory differs from `--directory-id`.",
        advice: "Leave out the flag, or correct it.",
    },
    Explanation {
        codes: &[Code::DirectoryIdTaken],
        meaning: "Another log directory already has the id that is requested for the metadata log \
                  directory.",
        advice: "Use a different directory id.",
    },
    Explanation {
        codes: &[Code::AlreadyFormatted],
        meaning: "The directory is already formatted.",
        advice: "Add `--ignore-formatted` to leave it as it is.",
    },
    Explanation {
        codes: &[Code::NodeNotReplaced],
        meaning: "A log directory is empty after the `--found-until` deadline, and the node is not \
                  in `--replaced-nodes`, or its entry has expired. Nothing was written.",
        advice: "If a disk is only unmounted, mount it. If the cluster has never started, [start \
                 over](../guide/format.md#if-the-first-start-misses-the-deadline) with a later \
                 deadline on all nodes. To [replace a lost \
                 disk](../guide/format.md#replace-a-lost-disk), check with `kafka-topics \
                 --describe` that the cluster has all its topics, and that other nodes lead this \
                 node's partitions. If not, keep the node down, and see `restore --help`. \
                 Otherwise start it with its id in `--replaced-nodes`, as you would a new node. \
                 Write it as `ID@TIME`, so that it expires. A [single \
                 node](../guide/format.md#replace-the-disk-of-a-single-node) takes a later \
                 deadline instead.",
    },
    Explanation {
        codes: &[Code::MisplacedMetadataLog],
        meaning: "A data directory holds a metadata log, but another directory is to become the \
                  metadata log directory. No broker starts with these directories.",
        advice: "Pass the data directory as `--metadata-log-dir`.",
    },
    Explanation {
        codes: &[Code::NotFormatted],
        meaning: "`info`: the directory is not formatted yet. Exit code 1.",
        advice: "Format it.",
    },
    Explanation {
        codes: &[Code::UnsafeFormat],
        meaning: "A format would lose records, grant other access than was typed, or store a value \
                  that is plainly not the intended one. It writes nothing.",
        advice: "Fix each warning. To accept one, pass `--ignore CODE`, or set \
                 `KRABKA_FORMAT_IGNORE=CODE`. Never set that variable for a warning about a disk. \
                 If a disk is not mounted, mount it. For a new or lost one, pass `--replaced-nodes \
                 ID@TIME`, or set `KRABKA_FORMAT_REPLACED_NODES`.",
    },
    Explanation {
        codes: &[Code::StrictRefusal],
        meaning: "A format with `--strict` has warnings. It writes nothing.",
        advice: "Fix each warning, or add `--ignore CODE` to the format.",
    },
];
