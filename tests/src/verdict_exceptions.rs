//! Exceptions to the rule that the verdict of `doctor` equals what the real node did.
//!
//! For these rows of `tests/data/node-states`, the disk alone does not reveal the outcome.

/// The table, the row's name, and the verdict that `doctor` must give.
const EXCEPTIONS: &[(&str, &str, &str)] = &[
    // Without a metadata log, nothing says whether the node is the only voter.
    ("states", "metadata-log-removed", "unknown"),
    ("more", "metadata-log-empty", "unknown"),
    ("broker", "metadata-log-removed", "unknown"),
    ("replicated", "metadata-log-removed", "unknown"),
    ("random", "149-unclean-truncate-rename", "unknown"),
    ("random", "181-unclean-foreign-remove", "unknown"),
    ("more", "metadata-log-nested", "unknown"),
    // These nodes started while other replicas were running. After a cold start of the cluster,
    // such a node can make the other replicas truncate their logs.
    ("replicated", "segments-gzipped", "unknown"),
    ("replicated", "partition-removed", "unknown"),
    ("replicated", "partition-metadata-missing", "unknown"),
    // A voter loses metadata records, some of them unreadable. These nodes did not need them.
    ("states", "metadata-bit-flip-after-snapshot", "unknown"),
    ("states", "metadata-torn-tail", "unknown"),
    ("more", "metadata-last-segment-missing", "unknown"),
    ("more", "metadata-swap-garbage", "unknown"),
    ("more", "metadata-segment-dangling-link", "unknown"),
    ("more", "metadata-segment-is-directory", "unknown"),
    ("more", "metadata-segment-short-name", "unknown"),
    ("controller", "metadata-torn-tail", "unknown"),
    ("replicated", "metadata-torn-tail", "unknown"),
    ("replicated", "metadata-segment-empty", "unknown"),
    ("random", "014-unclean-flip-remove", "unknown"),
    ("random", "093-unclean-flip", "unknown"),
    ("random", "106-unclean-append-flip", "unknown"),
    ("random", "116-unclean-append-flip", "unknown"),
    ("random", "164-flip", "unknown"),
    ("random", "015-truncate-foreign", "unknown"),
    ("random", "020-zero", "unknown"),
    // With a new directory id, some starts lead the partitions, and others do not.
    ("more", "directory-id-changed-data", "unknown"),
    ("more", "meta-no-directory-id-data", "unknown"),
    ("broker", "directory-id-changed", "unknown"),
    ("replicated", "directory-id-changed", "unknown"),
    // The node creates the target of such a link if it can.
    ("more", "lock-dangling-link", "unknown"),
    ("more", "index-dangling-link", "unknown"),
    // A newer Kafka may read these files. `--kafka-version` decides.
    ("more", "checkpoint-other-version", "unknown"),
    ("more", "quorum-state-later-version", "unknown"),
    // A copy of the running node looks the same.
    ("more", "producer-snapshot-empty-unclean", "unknown"),
    ("random", "017-rename", "unknown"),
    // A deletion just before a kill leaves such epochs too.
    ("more", "leader-epochs-falling", "unknown"),
    // This is the disk of a new controller, byte for byte.
    ("controller", "metadata-log-removed", "starts"),
    // This is the disk of a node that has lost the records up to the checkpoint.
    ("more", "recovery-point-beyond-end", "degraded"),
    ("more", "high-watermark-beyond-end", "degraded"),
];

/// Returns the expected verdict if the row is an exception.
pub fn verdict(table: &str, state: &str) -> Option<&'static str> {
    let row = EXCEPTIONS
        .iter()
        .find(|row| (row.0, row.1) == (table, state));
    row.map(|row| row.2)
}
