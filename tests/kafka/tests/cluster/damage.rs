//! The kinds of damage that a trial does to one node's disks, each as a shell script.

/// Each kind leads to different advice, or to the same advice by another rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Damage {
    PartitionsRemoved,
    SegmentsShort,
    BatchDamaged,
    EpochsDamaged,
    DataDiskLost,
    VoteDamaged,
    MetadataLogDamaged,
    MetadataLogCut,
    /// One partition also loses the id of its topic.
    MetadataLogLost,
    MetadataDiskLost,
    NodeLost,
}

impl Damage {
    /// Returns a script that runs in the directory of the node.
    pub(crate) const fn script(self) -> &'static str {
        match self {
            Self::PartitionsRemoved => "rm -r d?/ledger-? d?/__consumer_offsets-0",
            Self::SegmentsShort => "for f in d?/ledger-?/*.log; do truncate -s 300 $f; done",
            Self::BatchDamaged => {
                "for f in d?/ledger-?/*.log; do
                     printf '\\377' | dd of=$f bs=1 seek=65 conv=notrunc status=none
                 done"
            }
            Self::EpochsDamaged => {
                "for d in d?/ledger-?; do head -c 8 /dev/zero > $d/leader-epoch-checkpoint; done"
            }
            Self::DataDiskLost => "rm -r d2; mkdir d2",
            Self::VoteDamaged => ": > d1/__cluster_metadata-0/quorum-state",
            Self::MetadataLogDamaged => {
                "printf '\\177' | dd of=d1/__cluster_metadata-0/00000000000000000000.log \
                 conv=notrunc status=none"
            }
            Self::MetadataLogCut => {
                "printf damage | dd of=d1/__cluster_metadata-0/00000000000000000000.log \
                 bs=1 seek=65 conv=notrunc status=none"
            }
            Self::MetadataLogLost => "rm -r d1/__cluster_metadata-0 d?/ledger-0/partition.metadata",
            Self::MetadataDiskLost => "rm -r d1; mkdir d1",
            Self::NodeLost => "rm -r d1 d2",
        }
    }
}
