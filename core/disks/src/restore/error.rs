//! The errors of `restore`. Each maps to a stable [`Code`], on which scripts can rely.

use alloc::boxed::Box;
use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::shown::Shown;

use super::refusal::PlanRefusal;
use crate::quorum::NO_METADATA_ADVICE;
use crate::repair::RepairError;
use crate::restore::new_log::error::RestoreRefusal;

#[derive(Debug, thiserror::Error)]
pub(super) enum KitError {
    // The kit
    #[error("{} is not a restore kit. To create one, run restore collect with a new or empty \
             directory.", Shown(.0))]
    NoKit(String),
    #[error("The kit {} is inside a log directory, where it would stop the node. Move the kit \
             elsewhere.", Shown(.0))]
    InLogDirectory(String),
    #[error("{} is a kit inside the kit. Move its contents one level up.", Shown(.0))]
    Nested(String),
    #[error("{} is missing, truncated or modified. Copy the kit again.", Shown(.0))]
    Damaged(String),
    #[error(
        "{} has version {version}, which this release cannot read. Use the same krabka-format \
         release for all steps.",
        Shown(path)
    )]
    Version { path: String, version: u32 },
    #[error("{} would exceed 1 GiB, the limit for a kit's reports and plans.", Shown(.0))]
    TooLarge(String),
    #[error(
        "{} is {mebibytes} MiB and does not fit in memory. Copy the kit again or, if the \
         original is just as large, raise the memory limit.",
        Shown(path)
    )]
    OutOfMemory { path: String, mebibytes: usize },
    #[error(
        "The kit is from an earlier restore: node {restarted} has run or changed since it applied \
         the plan, so the report of {outdated} may describe disks that are gone. Collect all \
         survivors into a new kit."
    )]
    Reused { restarted: i32, outdated: String },
    #[error("{0}")]
    NotMounted(Box<Diagnostic>),
    // The order of the steps
    #[error("The kit has no survivor. Run restore collect on each surviving node.")]
    NothingCollected,
    #[error("The kit has no plan. Run restore plan, and use a copy of the kit that it writes to.")]
    NotPlanned,
    #[error(
        "The kit's reports differ from those that its plan was made from. Merge all copies of \
         the kit, and run restore plan again."
    )]
    PlanOutdated,
    #[error("Do not start any node: the kit has no current receipt from {0}.")]
    ReceiptsMissing(String),
    #[error(
        "These directories have applied plan {} as node {node_id}, which has not started since. \
         Continue with that plan, or first run restore apply with --undo and that node's id.",
        Shown(plan)
    )]
    Pending { plan: String, node_id: i32 },
    #[error(
        "Node {0} has run since its disks were collected, or the disks have changed. If the \
         restored cluster is running, leave it running. Otherwise, collect all survivors again, \
         and plan again."
    )]
    Changed(i32),
    #[error(
        "Node {0} has applied this plan before, but not on these directories. If that was on the \
         wrong machine, run restore apply --undo there. If the cluster has run since, start over \
         with restore collect and a new kit."
    )]
    AppliedBefore(i32),
    #[error(
        "These directories have no restore to undo: none was applied, or the node has run since."
    )]
    NothingToUndo,
    // Absent nodes
    #[error("--absent-nodes lists node {given}, but the plan covers only {planned}.")]
    AbsentNodeUnknown { given: i32, planned: String },
    #[error(
        "Do not start any node: node {0} is a survivor, and only nodes that lost all their disks \
         can be absent. Run restore apply on node {0}, and remove it from --absent-nodes."
    )]
    AbsentSurvivor(i32),
    #[error(
        "Do not start any node: only {present} of the voters ({voters}) would run, and a \
         majority is {majority}. Run restore apply on more voters, and remove them from \
         --absent-nodes."
    )]
    NoMajority {
        voters: String,
        present: usize,
        majority: usize,
    },
    #[error(
        "Do not start any node: this plan is from 0.4.0, whose finish.sh needs every node. Apply \
         the plan on all nodes. Or, to use --absent-nodes, run restore apply --undo wherever the \
         plan was applied, and repeat restore plan and restore apply with this release."
    )]
    AbsenceUnsupported,
    // A node
    #[error("The node is running on {}. Stop all nodes, and keep them from restarting.", Shown(.0))]
    Running(String),
    #[error("{} is given twice, or is inside another log directory.", Shown(.0))]
    Overlapping(String),
    #[error(
        "{} belongs to node {found}, not node {given}. Check that this is the right machine, and \
         do not change the directory.",
        Shown(path)
    )]
    OtherNode {
        path: String,
        found: i32,
        given: i32,
    },
    #[error(
        "These directories have no records. Check the paths and the mounts. If the node has lost \
         all its disks, skip restore collect: it only needs restore apply."
    )]
    NothingToCollect,
    #[error(
        "The broker has a log directory with the id {0}, which is missing from this command. \
         Pass all its log directories. If that disk is lost, pass the empty directory that \
         replaces it."
    )]
    DirectoryLeftOut(Uuid),
    #[error(
        "None of these directories has a metadata log. If the node sets metadata.log.dir, pass \
         that directory first, or its empty replacement. If the log was in {} and is lost, pass \
         that directory with --metadata-log-dir.",
        Shown(.0)
    )]
    MetadataDirLeftOut(String),
    #[error(
        "Kafka could not write to {}, because the surviving disks show that Kafka does not run as \
         root. Create the directory if needed, chown it to Kafka's user, and run restore apply again.",
        Shown(.0)
    )]
    WrongOwner(String),
    #[error(
        "{0}. A restore does not fix that. Run krabka-format doctor on this node, and collect it \
         afterwards."
    )]
    Unfit(String),
    #[error("{0}. A restore would drop the metadata that only this product has.")]
    OtherProduct(String),
    #[error("{} has records, but no topic id. Copy partition.metadata from another replica of the topic, \
             and collect again.", Shown(.0))]
    NoTopicId(String),
    #[error(
        "The plan does not cover node {given}, only {planned}. If this node has records, collect \
         it, and plan again."
    )]
    NodeNotInPlan { given: i32, planned: String },
    #[error("The plan treats this disk as lost, but it contains {}. Keep the disk. If the node \
             has survived or has run, collect it, and plan again. Otherwise, give the node an \
             empty directory.", Shown(.0))]
    NotEmpty(String),
    #[error(
        "These are not the log directories that node {0} had in the earlier steps. Pass the same \
         ones, in the same order."
    )]
    OtherDirectories(i32),
    #[error("apply needs --node-id, or a configuration with -c.")]
    NoNodeId,
    // A plan
    #[error(
        "This program does not contain finish.jar, which a plan needs. Run restore plan with the \
         native krabka-format."
    )]
    NoFinishProgram,
    #[error(transparent)]
    Plan(#[from] PlanRefusal),
    #[error(
        "The kit has no report of {0}, which the cluster knows as a broker. Run restore collect \
         there. List a broker in --lost-brokers only if all its disks are lost, or in \
         --retired-brokers if it will never start again."
    )]
    BrokersNotCollected(String),
    #[error(
        "--retired-brokers lists node {0}, which is a voter. Restore the node, and remove it \
         from the cluster afterwards."
    )]
    RetiredVoter(i32),
    #[error("{0}. Keep all disks. Collect only the nodes of your cluster, into a new kit.")]
    NotOneCluster(String),
    #[error(
        "No survivor has a valid metadata log. {0}. Keep all disks, and run krabka-format doctor."
    )]
    NoValidLog(String),
    #[error("No survivor has a metadata log with records. {NO_METADATA_ADVICE}")]
    NoMetadata,
    #[error(
        "The plan was not stored, since it takes readable records out of service. To accept the \
         losses in the kit's forecast.txt, rerun restore plan with --accept-loss={0}"
    )]
    LossNotAccepted(String),
    #[error(
        "The plan was not stored, since deleted records may come back. Review the kit's \
         delete-records.json, and add --accept-old-records={0} to this command"
    )]
    OldRecordsNotAccepted(String),
    #[error(transparent)]
    Restore(#[from] RestoreRefusal),
    #[error(transparent)]
    Repair(#[from] RepairError),
    #[error(transparent)]
    File(#[from] FsError),
}

impl KitError {
    pub(super) const fn code(&self) -> Code {
        match self {
            Self::NoKit(_)
            | Self::InLogDirectory(_)
            | Self::Nested(_)
            | Self::Damaged(_)
            | Self::Version { .. }
            | Self::OutOfMemory { .. }
            | Self::Reused { .. }
            | Self::TooLarge(_) => Code::KitUnusable,
            Self::NothingCollected
            | Self::NotPlanned
            | Self::PlanOutdated
            | Self::AbsentSurvivor(_)
            | Self::NoMajority { .. }
            | Self::AbsenceUnsupported
            | Self::ReceiptsMissing(_) => Code::StepMissing,
            Self::Pending { .. } => Code::RestorePending,
            Self::Changed(_) | Self::AppliedBefore(_) | Self::NothingToUndo => Code::NodeChanged,
            Self::Running(_) => Code::Locked,
            Self::NotMounted(_) => Code::VolumeNotMounted,
            Self::Overlapping(_)
            | Self::OtherNode { .. }
            | Self::NothingToCollect
            | Self::DirectoryLeftOut(_)
            | Self::MetadataDirLeftOut(_)
            | Self::WrongOwner(_)
            | Self::Unfit(_)
            | Self::OtherProduct(_)
            | Self::NoTopicId(_)
            | Self::NodeNotInPlan { .. }
            | Self::NotEmpty(_)
            | Self::OtherDirectories(_) => Code::NodeUnfit,
            Self::NoNodeId | Self::NoFinishProgram | Self::AbsentNodeUnknown { .. } => Code::Usage,
            Self::Plan(_)
            | Self::BrokersNotCollected(_)
            | Self::RetiredVoter(_)
            | Self::NotOneCluster(_)
            | Self::NoValidLog(_)
            | Self::NoMetadata => Code::NoPlan,
            Self::LossNotAccepted(_) => Code::LossNotAccepted,
            Self::OldRecordsNotAccepted(_) => Code::OldRecordsNotAccepted,
            Self::Restore(error) => error.code(),
            Self::Repair(error) => error.code(),
            Self::File(error) => error.fault.code(),
        }
    }

    pub(super) fn path(&self) -> Option<&str> {
        match self {
            Self::NoKit(path)
            | Self::InLogDirectory(path)
            | Self::Nested(path)
            | Self::Damaged(path)
            | Self::Version { path, .. }
            | Self::TooLarge(path)
            | Self::OutOfMemory { path, .. }
            | Self::MetadataDirLeftOut(path)
            | Self::WrongOwner(path)
            | Self::Running(path)
            | Self::Overlapping(path)
            | Self::OtherNode { path, .. }
            | Self::NoTopicId(path)
            | Self::NotEmpty(path)
            | Self::File(FsError { path, .. }) => Some(path),
            Self::Repair(error) => error.path(),
            _ => None,
        }
    }
}
