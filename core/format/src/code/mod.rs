//! The stable codes: one for each cause of a note, an error or a damaged file.
//!
//! The code of an error determines its exit code, and whether a retry can help.
//! `docs/reference/codes.md` explains the codes.

pub(crate) mod explanations;

use alloc::string::String;
use core::fmt;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::exit_code::ExitCode;
use crate::retry::Retry;

/// The category of a code, which determines its exit code and its retry advice.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Category {
    /// A note: the run continues.
    Note,
    /// The request is refused, with this exit code.
    Usage(ExitCode),
    /// The log directories or the checked command lines are refused, and need an operator's
    /// attention.
    Directory,
    /// The machine, or another process, stopped the run.
    Failure(Retry),
    /// A problem that a diagnostic command such as `dump` finds, or the reason why it gives no
    /// verdict.
    Finding,
}

use Category::{Directory, Finding, Note, Usage};

const USAGE: Category = Usage(ExitCode::Usage);
const FEATURE: Category = Usage(ExitCode::Feature);
/// A refused voter set, or another refused value that ends with the same exit code.
const VOTERS: Category = Usage(ExitCode::Write);

const BAD_PATH: Category = no_retry("until the path is corrected");
const OTHER_PROCESS: Category = retry_helps("when the other process has exited");

const fn retry_helps(when: &'static str) -> Category {
    Category::Failure(Retry::Helps(when))
}

const fn no_retry(until: &'static str) -> Category {
    Category::Failure(Retry::Never(until))
}

/// The meaning of one or more codes, and what to do. The texts are Markdown, with links that are relative
/// to `docs/reference/codes.md`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Explanation {
    pub codes: &'static [Code],
    pub meaning: &'static str,
    pub advice: &'static str,
}

/// Declares `Code` and `Subject`. Each row has a variant, its stable name and its category.
macro_rules! codes {
    ($($subject:ident { $($variant:ident $name:literal $category:expr;)+ })+) => {
        /// A group of codes in the manual.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Subject {
            $($subject,)+
        }

        impl Subject {
            pub const fn of(code: Code) -> Self {
                match code {
                    $($(Code::$variant)|+ => Self::$subject,)+
                }
            }
        }

        /// The stable code of a cause. Its text, such as `cluster-id-mismatch`, is part of
        /// the interface.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Code {
            $($(#[doc = concat!("`", $name, "`")] $variant,)+)+
        }

        impl Code {
            /// All codes.
            pub const ALL: &[Self] = &[$($(Self::$variant,)+)+];
        }

        /// The name and the category of each code, in the order of the variants.
        static TABLE: &[(&str, &Category)] = &[$($(($name, &const { $category }),)+)+];
    };
}

// In the order of `docs/reference/codes.md`. A rule has the category `Note` even if it refuses a format:
// the run then ends with `UnsafeFormat`.
codes! {
    Formatting {
        ClusterIdRespelled "cluster-id-respelled" Note;
        ClusterIdText "cluster-id-text" Note;
        VotersRecordMissing "voters-record-missing" Note;
        NotMigrated "not-migrated" Note;
        MetadataLogMissing "metadata-log-missing" Note;
        NewClusterBesidePartitions "new-cluster-beside-partitions" Note;
        FoundingOver "founding-over" Note;
        StartNotChecked "start-not-checked" Note;
        HoldsData "holds-data" Note;
        TornAfterCleanShutdown "torn-after-clean-shutdown" Note;
        ClusterIdGenerated "cluster-id-generated" Note;
        ClusterIdSample "cluster-id-sample" Note;
        VotersSameDirectoryId "voters-same-directory-id" Note;
        VotersSameAddress "voters-same-address" Note;
        VotersWithoutThisNode "voters-without-this-node" Note;
        VotersOnOwnMachine "voters-on-own-machine" Note;
        VoterWithoutHost "voter-without-host" Note;
        VoterWithoutPort "voter-without-port" Note;
        CredentialWithoutUser "credential-without-user" Note;
        PrincipalWithoutType "principal-without-type" Note;
        EntryForNoHost "entry-for-no-host" Note;
        EntryForAddressRange "entry-for-address-range" Note;
        EntryForNoOperation "entry-for-no-operation" Note;
        AclsNotEnforced "acls-not-enforced" Note;
        EntryWithoutResource "entry-without-resource" Note;
        EntryForNoCluster "entry-for-no-cluster" Note;
        ControllerListenerUnused "controller-listener-unused" Note;
        ControllerListenerNameUnused "controller-listener-name-unused" Note;
        MetadataLogElsewhere "metadata-log-elsewhere" Note;
        LogDirectorySpelledTwice "log-directory-spelled-twice" Note;
        LogDirectoryUnreadable "log-directory-unreadable" Note;
        NotLookedAt "not-looked-at" Note;
        LayoutDiffers "layout-differs" Note;
        DirectoryIdDiffers "directory-id-differs" Note;
        DataDirectory "data-directory" Note;
        VotersDiffer "voters-differ" Note;
        QuorumDiffers "quorum-differs" Note;
        ListenerNameDiffers "listener-name-differs" Note;
        FeatureLevelDiffers "feature-level-differs" Note;
        CredentialsNotSeeded "credentials-not-seeded" Note;
        CredentialsDiffer "credentials-differ" Note;
        AccessControlEntriesNotSeeded "access-control-entries-not-seeded" Note;
        RecordsNotSeeded "records-not-seeded" Note;
        SeedWithoutEffect "seed-without-effect" Note;
        NewerFormat "newer-format" Note;
        NeedsLaterKafka "needs-later-kafka" Note;
        InsideLogDirectory "inside-log-directory" Note;
        DirectoriesNotSynced "directories-not-synced" Note;
        ModesNotSet "modes-not-set" Note;
        NewOwner "new-owner" Note;
        OtherOwner "other-owner" Note;
        PrincipalSpelling "principal-spelling" Note;
        LoginNotRequired "login-not-required" Note;
        StoreNotSeen "store-not-seen" Note;
        UnknownProduct "unknown-product" Note;
        CredentialsExposed "credentials-exposed" Note;
        CredentialsRootOnly "credentials-root-only" Note;
        ScramFileExposed "scram-file-exposed" Note;
        RefusedValue "refused-value" Note;
        RefusedUnstableValue "refused-unstable-value" Note;
        StableInLaterKrabka "stable-in-later-krabka" Note;
        RefusedForTheRelease "refused-for-the-release" Note;
        OffsetNotInName "offset-not-in-name" Note;
        ObserverLeftOut "observer-left-out" Note;
        PartitionLog "partition-log" Note;
        TopicNotFound "topic-not-found" Note;
        KeyRepeated "key-repeated" Note;
        ListAsOneValue "list-as-one-value" Note;
        TimeWithoutZone "time-without-zone" Note;
        TimeNotMilliseconds "time-not-milliseconds" Note;
        UnsafeFormat "unsafe-format" Directory;
        StrictRefusal "strict-refusal" Directory;
        FormattedFor "formatted-for" Note;
        ClusterIdMalformed "cluster-id-malformed" Note;
        UnexpandedVariable "unexpanded-variable" Note;
        PastedText "pasted-text" Note;
        EntryForNoPrincipal "entry-for-no-principal" Note;
        EntryForNoTopic "entry-for-no-topic" Note;
        ReplacedVoter "replaced-voter" Note;
        ReplacedNodesUnguarded "replaced-nodes-unguarded" Note;
        NewDirectory "new-directory" Note;
        VolumeNotMounted "volume-not-mounted" Finding;
        SoleVoterLogElsewhere "sole-voter-log-elsewhere" Note;
        SoleVoterReplaced "sole-voter-replaced" Note;
        DiskGuardOff "disk-guard-off" Note;
        VoterListRepeated "voter-list-repeated" Note;
        OwnerMismatch "owner-mismatch" Note;
        ModesUnchangeable "modes-unchangeable" Note;
        JoinedArgument "joined-argument" Note;
        CredentialUnusable "credential-unusable" Note;
        RelativePreopen "relative-preopen" Note;
        ForeignLink "foreign-link" Note;
        AddressOfOtherVoter "address-of-other-voter" Note;
        LiteralWildcard "literal-wildcard" Note;
        CredentialsIgnored "credentials-ignored" Note;
    }

    CommandLine {
        Usage "usage" USAGE;
        ReleaseRequired "release-required" USAGE;
        InvalidCredential "invalid-credential" USAGE;
        ScramFileInvalid "scram-file-invalid" USAGE;
        ScramFileUnreadable "scram-file-unreadable" USAGE;
        ScramFileEmpty "scram-file-empty" USAGE;
        InvalidAccessControlEntry "invalid-access-control-entry" USAGE;
        UnknownRelease "unknown-release" FEATURE;
        UnknownFeature "unknown-feature" FEATURE;
        ReleaseGivenTwice "release-given-twice" FEATURE;
        UnstableMetadataVersion "unstable-metadata-version" FEATURE;
        UnknownFeatureLevel "unknown-feature-level" FEATURE;
        UnknownMetadataVersion "unknown-metadata-version" FEATURE;
        RepeatedFeature "repeated-feature" FEATURE;
        RepeatedVoter "repeated-voter" VOTERS;
        QuorumModeMismatch "quorum-mode-mismatch" FEATURE;
        UnmetDependency "unmet-dependency" FEATURE;
        ScramUnsupported "scram-unsupported" FEATURE;
        InvalidVoter "invalid-voter" VOTERS;
        NoVoters "no-voters" VOTERS;
        ReservedVoterDirectoryId "reserved-voter-directory-id" VOTERS;
        VoterDirectoryIdMismatch "voter-directory-id-mismatch" VOTERS;
        RecordTooLong "record-too-long" VOTERS;
    }

    LogDirectories {
        NestedLogDirectories "nested-log-directories" Directory;
        ForeignDirectory "foreign-directory" Directory;
        MetaPropertiesLinked "meta-properties-linked" Directory;
        BrokerDirectory "broker-directory" Directory;
        MetadataLogDirectoryUnreadable "metadata-log-directory-unreadable" Directory;
        ClusterIdMismatch "cluster-id-mismatch" Directory;
        NodeIdMismatch "node-id-mismatch" Directory;
        ReservedDirectoryId "reserved-directory-id" Directory;
        DuplicateDirectoryId "duplicate-directory-id" Directory;
        DirectoryIdMismatch "directory-id-mismatch" Directory;
        DirectoryIdTaken "directory-id-taken" Directory;
        AlreadyFormatted "already-formatted" Directory;
        NodeNotReplaced "node-not-replaced" Directory;
        MisplacedMetadataLog "misplaced-metadata-log" Directory;
        NotFormatted "not-formatted" Usage(ExitCode::NotFormatted);
    }

    Cluster {
        ClusterIdMissing "cluster-id-missing" Directory;
        NodeIdRepeated "node-id-repeated" Directory;
        NoFirstVoter "no-first-voter" Directory;
        QuorumModesMixed "quorum-modes-mixed" Directory;
        SeveralStandalone "several-standalone" Directory;
        VoterSetsDiffer "voter-sets-differ" Directory;
        VoterWithoutNode "voter-without-node" Directory;
        VoterAddressRepeated "voter-address-repeated" Directory;
        ListenerMismatch "listener-mismatch" Directory;
        LayoutsMixed "layouts-mixed" Directory;
        FeaturesMismatch "features-mismatch" Directory;
        SeedsMismatch "seeds-mismatch" Directory;
    }

    OtherProcesses {
        Locked "locked" OTHER_PROCESS;
        ConcurrentChange "concurrent-change" OTHER_PROCESS;
        ConcurrentFormat "concurrent-format" OTHER_PROCESS;
        Vanished "vanished" retry_helps("if another process removed the directory");
    }

    OperatingSystem {
        Interrupted "interrupted" retry_helps("at once");
        StaleHandle "stale-handle" retry_helps("at once");
        InputOutput "input-output" retry_helps("if the device recovers: check the system log");
        TimedOut "timed-out" retry_helps("when the file system is reachable");
        NotConnected "not-connected" retry_helps("when the file system is reachable");
        NoDevice "no-device" retry_helps("when the file system is reachable");
        NoSpace "no-space" retry_helps("when there are free blocks (df) and free inodes (df -i)");
        QuotaExceeded "quota-exceeded" retry_helps("when the quota has room");
        TooManyOpenFiles "too-many-open-files" retry_helps("when more files can be opened (ulimit -n)");
        FileTooLarge "file-too-large" no_retry("until larger files are allowed (ulimit -f)");
        OutOfMemory "out-of-memory" retry_helps("when there is free memory");
        Busy "busy" retry_helps("when nothing else uses it");
        MountPoint "mount-point" no_retry("until nothing is mounted on it");
        PermissionDenied "permission-denied" no_retry("until this user may read and write it");
        DirectoryNotWritable "directory-not-writable" no_retry(
            "until the parent directory is writable: check its mode, owner and attributes (lsattr -d)",
        );
        ReadOnly "read-only" no_retry("until the file system is mounted read-write. In a systemd unit, \
                                    add it to ReadWritePaths=");
        FileSystemDamaged "file-system-damaged" no_retry("until the file system is repaired");
        TooManyDirectories "too-many-directories" no_retry("until the parent has fewer subdirectories");
        Unsupported "unsupported" no_retry("until another file system or platform is used");
        NotPreopened "not-preopened" no_retry("until the runtime preopens the directory");
        NotFound "not-found" BAD_PATH;
        AlreadyExists "already-exists" BAD_PATH;
        DirectoryNotEmpty "directory-not-empty" BAD_PATH;
        NotADirectory "not-a-directory" BAD_PATH;
        IsADirectory "is-a-directory" BAD_PATH;
        NameTooLong "name-too-long" BAD_PATH;
        InvalidName "invalid-name" BAD_PATH;
        NotARegularFile "not-a-regular-file" BAD_PATH;
        TooManyLinks "too-many-links" BAD_PATH;
        DanglingLink "dangling-link" BAD_PATH;
        OtherFault "other-fault" retry_helps("if the cause is temporary");
        NoEntropy "no-entropy" no_retry("until the system's random source works");
        ClockNotSet "clock-not-set" no_retry("until the clock is set");
        Injected "injected" no_retry("until KRABKA_FORMAT_FAIL_AFTER is unset");
    }

    Sandbox {
        NoSandbox "no-sandbox" no_retry("until you use another build or omit --sandbox");
        SandboxArguments "sandbox-arguments" VOTERS;
        SandboxSetup "sandbox-setup" retry_helps("if the cause is temporary");
        SandboxTime "sandbox-time" retry_helps("when the machine is less busy");
        SandboxLimit "sandbox-limit"
            no_retry("until you pass fewer paths or credentials, or omit --sandbox");
        SandboxDefect "sandbox-defect" no_retry("until this bug is fixed: please report it");
    }

    Dump {
        BatchLength "batch-length" Finding;
        TornBatch "torn-batch" Finding;
        TrailingBytes "trailing-bytes" Finding;
        SkippedBytes "skipped-bytes" Finding;
        NoBatchFollows "no-batch-follows" Finding;
        Zeros "zeros" Finding;
        GaveUp "gave-up" Finding;
        Magic "magic" Finding;
        ShortBatch "short-batch" Finding;
        LongBatch "long-batch" Finding;
        Checksum "checksum" Finding;
        Offset "offset" Finding;
        LeaderEpoch "leader-epoch" Finding;
        Record "record" Finding;
        ControlRecord "control-record" Finding;
        MetadataRecord "metadata-record" Finding;
        RecordOffset "record-offset" Finding;
        LastOffset "last-offset" Finding;
        RecordVersion "record-version" Finding;
        ControlRecordType "control-record-type" Finding;
        NoHeader "no-header" Finding;
        NoFooter "no-footer" Finding;
        MetaProperties "meta-properties" Finding;
        BootstrapRecords "bootstrap-records" Finding;
        FilesDisagree "files-disagree" Finding;
        DamagedFiles "damaged-files" Finding;
        FilesNotRead "files-not-read" Finding;
        DamagedPartitions "damaged-partitions" Finding;
        TooLargeRecords "too-large-records" Finding;
        OldFormat "old-format" Finding;
        RecordType "record-type" Finding;
        NoRecords "no-records" Finding;
        UnknownFile "unknown-file" Finding;
        NothingInIt "nothing-in-it" Finding;
        Removed "removed" Finding;
        Changed "changed" Finding;
        NoWholeBatch "no-whole-batch" Finding;
        RecordConflict "record-conflict" Finding;
        StateTooLarge "state-too-large" no_retry("until you add --topic or more memory");
        TooLarge "too-large" Finding;
        NotCompared "not-compared" Finding;
        MoreFaults "more-faults" Finding;
    }

    Doctor {
        NodeRunning "node-running" Note;
        ForeignName "foreign-name" Finding;
        RecordsElsewhere "records-elsewhere" Finding;
        DeletedRecordsReturn "deleted-records-return" Finding;
        LogDirectoryBelow "log-directory-below" Finding;
        NotSearched "not-searched" Finding;
        OutdatedCopy "outdated-copy" Note;
        SetAside "set-aside" Note;
        AsideName "aside-name" Finding;
        SharedSegment "shared-segment" Finding;
        ClonedDirectory "cloned-directory" Finding;
        NoAccess "no-access" Finding;
        OwnedByRoot "owned-by-root" Note;
        OffsetCheckpoint "offset-checkpoint" Finding;
        EpochCheckpoint "epoch-checkpoint" Finding;
        PartitionMetadata "partition-metadata" Finding;
        QuorumState "quorum-state" Finding;
        NotAVoter "not-a-voter" Finding;
        DirectoryIdChanged "directory-id-changed" Finding;
        SeedLost "seed-lost" Finding;
        LevelNotSupported "level-not-supported" Finding;
        RecordNotSupported "record-not-supported" Finding;
        SettingRefused "setting-refused" Finding;
        VotersChanged "voters-changed" Note;
        SnapshotDamaged "snapshot-damaged" Finding;
        SnapshotMissing "snapshot-missing" Finding;
        MetadataLogCut "metadata-log-cut" Finding;
        MetadataLogGap "metadata-log-gap" Finding;
        DuplicatePartition "duplicate-partition" Finding;
        StrayPartition "stray-partition" Finding;
        PartitionMissing "partition-missing" Finding;
        DiskMissing "disk-missing" Finding;
        PartitionShort "partition-short" Finding;
        RecordsMissing "records-missing" Finding;
        SegmentsOverlap "segments-overlap" Finding;
        StartBeyondEnd "start-beyond-end" Finding;
        ExpiredSegments "expired-segments" Finding;
        CutAtStart "cut-at-start" Finding;
        DamagedBatch "damaged-batch" Finding;
        WrongIndex "wrong-index" Finding;
        AbortedRecordsServed "aborted-records-served" Finding;
        CleanerDies "cleaner-dies" Finding;
        StrayDirectory "stray-directory" Note;
        ControllerStillRegistered "controller-still-registered" Note;
    }

    ServerLog {
        NoCauseInLog "no-cause-in-log" Finding;
        FatalError "fatal-error" Finding;
        ControllerUnreachable "controller-unreachable" Finding;
        NoLeader "no-leader" Finding;
        TlsHandshake "tls-handshake" Finding;
        JavaUnfit "java-unfit" Finding;
    }

    Repair {
        FindingGone "finding-gone" Directory;
        MountNotConfirmed "mount-not-confirmed" USAGE;
        StopNotConfirmed "stop-not-confirmed" USAGE;
        RepairRecord "repair-record" Directory;
    }

    Quorum {
        FoundedSeparately "founded-separately" Finding;
        LogsConflict "logs-conflict" Finding;
        EmptyMajority "empty-majority" Finding;
        ReportUnusable "report-unusable" Finding;
        UncommittedTail "uncommitted-tail" Note;
        BrokerWithoutDisk "broker-without-disk" Note;
        ObserverAhead "observer-ahead" Note;
    }

    Restore {
        LeaderLacksRecords "leader-lacks-records" Finding;
        ReplicasDiffer "replicas-differ" Note;
        UncleanStop "unclean-stop" Note;
        KitUnusable "kit-unusable" Directory;
        StepMissing "step-missing" Directory;
        NoPlan "no-plan" Directory;
        LossNotAccepted "loss-not-accepted" Directory;
        OldRecordsNotAccepted "old-records-not-accepted" Directory;
        NodeUnfit "node-unfit" Directory;
        NodeChanged "node-changed" Directory;
        RestorePending "restore-pending" Directory;
        ReplicaSetAside "replica-set-aside" Note;
        OpenTransaction "open-transaction" Note;
        CleanupHeld "cleanup-held" Note;
        SourceUnfit "source-unfit" Directory;
        VotersBehind "voters-behind" Finding;
        RestoresDiffer "restores-differ" Finding;
        RestoreUnfinished "restore-unfinished" Directory;
        RestoredEmpty "restored-empty" Note;
        ReplicasLost "replicas-lost" Note;
        ReplicasNotCompared "replicas-not-compared" Note;
        TopicKept "topic-kept" Note;
        TopicNotKept "topic-not-kept" Note;
    }

    KafkaStorage {
        ServerProperties "server-properties" USAGE;
        StartScript "start-script" USAGE;
        CommandFails "command-fails" USAGE;
        RefusalWaived "refusal-waived" Note;
        ComposeFile "compose-file" USAGE;
        NotChecked "not-checked" Note;
        ValueAsTyped "value-as-typed" Note;
        RepeatedKey "repeated-key" Note;
        ConflictMarkers "conflict-markers" Note;
        UnknownKey "unknown-key" Note;
        RemovedKey "removed-key" Note;
        StartScriptVaries "start-script-varies" Note;
        VariableNotRead "variable-not-read" Note;
        DefaultPassword "default-password" Note;
        PasswordMissing "password-missing" Note;
        ValueRefused "value-refused" Note;
        ForeignKept "foreign-kept" Note;
        TemporaryLogDirectory "temporary-log-directory" Note;
        ListenerNamesDiffer "listener-names-differ" Directory;
        LocalhostAmongHosts "localhost-among-hosts" Directory;
    }

    Security {
        LoginMissing "login-missing" USAGE;
        LoginNotSeen "login-not-seen" Note;
        LoginMalformed "login-malformed" USAGE;
        LoginRefused "login-refused" USAGE;
        ScramBetweenVoters "scram-between-voters" USAGE;
        SystemProperty "system-property" USAGE;
        SystemPropertyNotSeen "system-property-not-seen" Note;
        TlsStore "tls-store" USAGE;
        TlsKeyMissing "tls-key-missing" USAGE;
        ListenerUnusable "listener-unusable" Note;
        NamedFileUnreadable "named-file-unreadable" USAGE;
        NodeLockedOut "node-locked-out" USAGE;
        SuperUserMissing "super-user-missing" Note;
        AuthorizerMissing "authorizer-missing" Directory;
        ClassRemoved "class-removed" USAGE;
        ClassNotKnown "class-not-known" Note;
        ListenerProtocolsDiffer "listener-protocols-differ" Directory;
        AddressAdvertisedTwice "address-advertised-twice" Directory;
        ClientsMissBrokers "clients-miss-brokers" Note;
        TooFewBrokers "too-few-brokers" Note;
        NoVolume "no-volume" Note;
        VotersNotConfigured "voters-not-configured" Finding;
        VoterAddressesChanged "voter-addresses-changed" Finding;
        VoterListenerRenamed "voter-listener-renamed" Finding;
        BrokerPasswordRejected "broker-password-rejected" Note;
        UnsafeChange "unsafe-change" Directory;
        ChangeNeedsStep "change-needs-step" Note;
        ChangeWithoutEffect "change-without-effect" Note;
    }

    Containers {
        HostUnknown "host-unknown" Directory;
        HostUnlikely "host-unlikely" Note;
        NoCommonNetwork "no-common-network" Directory;
        DirectoryShared "directory-shared" Directory;
        VolumeOfRoot "volume-of-root" Note;
        VolumeHidden "volume-hidden" Directory;
        LostAndFound "lost-and-found" Note;
        NotWritable "not-writable" USAGE;
        UserRefused "user-refused" USAGE;
        ImageHidden "image-hidden" USAGE;
        FileNotMounted "file-not-mounted" USAGE;
        JavaOptions "java-options" USAGE;
        MemoryLimit "memory-limit" USAGE;
        HeapAboveLimit "heap-above-limit" Note;
        ImageWithdrawn "image-withdrawn" Note;
        PortTaken "port-taken" Directory;
        ProbeFails "probe-fails" Directory;
        NeverHealthy "never-healthy" Note;
        ManifestFile "manifest-file" USAGE;
        ServiceMismatch "service-mismatch" Directory;
        ServiceUnclear "service-unclear" Note;
        NameNeedsReadiness "name-needs-readiness" Directory;
        ServiceVariable "service-variable" USAGE;
        FormatMismatch "format-mismatch" Directory;
        FoundingUnguarded "founding-unguarded" Note;
        FormatDiffers "format-differs" Note;
    }
}

impl Code {
    #[expect(
        clippy::as_conversions,
        clippy::indexing_slicing,
        reason = "one list declares both the variants and the rows"
    )]
    const fn row(self) -> (&'static str, &'static Category) {
        TABLE[self as usize]
    }

    /// Returns the text of the code.
    pub const fn name(self) -> &'static str {
        self.row().0
    }

    const fn category(self) -> Category {
        *self.row().1
    }

    /// Returns the code with this text, if there is one.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|code| code.name() == name)
    }

    /// Parses a value of a format's `--ignore`. The warnings of `kafka-storage format` include errors of
    /// `doctor`, so this rejects only the codes of a refusal that nothing can accept.
    pub fn of_format_note(name: &str) -> Option<Self> {
        let final_refusals = [
            Self::AlreadyFormatted,
            Self::NodeNotReplaced,
            Self::StrictRefusal,
            Self::UnsafeFormat,
            Self::Usage,
        ];
        Self::from_name(name).filter(|code| !final_refusals.contains(code))
    }

    /// Returns the exit code of a run that ends for this cause: [`ExitCode::Success`]
    /// for a note, and [`ExitCode::Directory`] for a finding of `dump`.
    pub const fn exit_code(self) -> ExitCode {
        match self.category() {
            Note => ExitCode::Success,
            Usage(exit_code) => exit_code,
            Directory | Finding => ExitCode::Directory,
            Category::Failure(_) => ExitCode::Write,
        }
    }

    /// Returns the advice on whether to run the same command again after this error. `None` for
    /// a note and for a finding of `dump`.
    pub const fn retry(self) -> Option<Retry> {
        match self.category() {
            Note | Finding => None,
            Usage(_) => Some(Retry::Never("until the command is corrected")),
            Directory => Some(Retry::Never(
                "until the command or the log directories are changed",
            )),
            Category::Failure(retry) => Some(retry),
        }
    }

    /// Returns whether this is the code of a note or a warning, and not of an error that ends a run.
    pub const fn is_note(self) -> bool {
        matches!(self.category(), Note)
    }

    /// Returns whether this is the code of a refusal. The run then ends before it changes anything.
    pub const fn is_refusal(self) -> bool {
        matches!(self.category(), Usage(_) | Directory)
    }
}

// A derived implementation would have a branch for each variant.
impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Serialize for Code {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for Code {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        Self::from_name(&name).ok_or_else(|| D::Error::custom("there is no such code"))
    }
}

#[cfg(test)]
mod tests;
