//! The reasons why `quorum` cannot plan a restore. They include the safety checks of the restore
//! itself.

use alloc::string::String;

use krabka_format_formatter::voters::VoterSetError;

use crate::cluster::restore_safety::UnsafeRestore;
use crate::wording::with_noun;

#[derive(Debug, thiserror::Error)]
pub(crate) enum PlanRefusal {
    #[error(transparent)]
    Unsafe(#[from] UnsafeRestore),
    #[error("None of these nodes has metadata records.")]
    NoSurvivor,
    #[error("Resolve the findings above first.")]
    Findings,
    #[error(
        "{0} has records and a voter's node id, but a different directory id. Resolve that \
             mismatch first."
    )]
    PerhapsAVoter(String),
    #[error(
        "{0} has partitions, but no metadata records. Treating the node as lost would drop the \
         partitions. Use krabka-format restore, which keeps them."
    )]
    OnlyPartitions(String),
    #[error("The log of {0} cannot be replayed.")]
    NotReplayed(String),
    #[error(
        "The disks of {} may have records that no survivor has. Pass their reports or their log \
         directories too. List a broker in --lost-brokers only if all its disks are lost.",
        with_noun("broker", .0)
    )]
    UnseenBrokers(String),
    #[error(
        "None of these logs has the voters of this dynamic quorum (a broker's snapshot can lack \
         them). List the voters in --new-addresses."
    )]
    AddressesNotKnown,
    #[error(
        "--new-addresses must list all voters, including those that keep their address. It \
         lacks: {0}."
    )]
    VotersLeftOut(String),
    #[error(
        "--new-addresses lists nodes that were not voters: {0}. New ids are safe only if all \
         voters are lost. Add voters after the restore."
    )]
    NewVoters(String),
    #[error(
        "--new-addresses lists node {0}, which is a broker and was not a voter. Choose \
             another id."
    )]
    BrokerAsVoter(i32),
    #[error(
        "The log does not show which listener the voters use among themselves. Pass the first \
         entry of controller.listener.names with --controller-listener-name."
    )]
    ListenerNotKnown,
    #[error(
        "The log has no usable address for node {0} on that listener. Check \
         --controller-listener-name, or pass --new-addresses."
    )]
    NoAddress(i32),
    #[error(
        "The surviving voters {0} can still elect a leader, and the quorum is static. Put the \
         new addresses into controller.quorum.voters of every node, and run the command again \
         without --new-addresses."
    )]
    StaticCanElect(String),
    #[error(transparent)]
    Voters(#[from] VoterSetError),
    #[error("The cluster id or an address is not UTF-8, so it cannot be printed in a command.")]
    Unwritable,
}

impl PlanRefusal {
    /// Returns whether the operator can resolve the refusal by passing other arguments or by
    /// stopping a node, so that the disks need no repair.
    pub(crate) const fn is_retryable(&self) -> bool {
        match self {
            Self::Unsafe(cause) => matches!(
                cause,
                UnsafeRestore::Running(_)
                    | UnsafeRestore::SurvivingAndLost(_)
                    | UnsafeRestore::UnknownLost(_)
            ),
            Self::UnseenBrokers(_)
            | Self::AddressesNotKnown
            | Self::VotersLeftOut(_)
            | Self::NewVoters(_)
            | Self::BrokerAsVoter(_)
            | Self::ListenerNotKnown
            | Self::NoAddress(_)
            | Self::StaticCanElect(_)
            | Self::Voters(_) => true,
            Self::NoSurvivor
            | Self::Findings
            | Self::PerhapsAVoter(_)
            | Self::OnlyPartitions(_)
            | Self::NotReplayed(_)
            | Self::Unwritable => false,
        }
    }
}
