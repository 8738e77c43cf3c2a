//! The reasons why `quorum` plans no restore, beside those for which the run would refuse.

use alloc::string::String;

use krabka_format_formatter::shown::with_noun;
use krabka_format_formatter::voters::VoterSetError;

use crate::cluster::restore::Unsafe;

#[derive(Debug, thiserror::Error)]
pub(crate) enum PlanRefusal {
    #[error(transparent)]
    Unsafe(#[from] Unsafe),
    #[error("No given node has metadata records.")]
    NoSurvivor,
    #[error("Settle the findings above first.")]
    Findings,
    #[error("{0} has records and a voter's node id, but another directory id. Settle that first.")]
    PerhapsAVoter(String),
    #[error(
        "{0} has partitions, but no metadata records. If it counted as lost, it would drop them. Use \
         krabka-format restore, which keeps them."
    )]
    OnlyPartitions(String),
    #[error("The log of {0} cannot be replayed.")]
    NotReplayed(String),
    #[error(
        "The disks of {} may have records that no survivor has. Give their reports or their log \
         directories too. Name a broker in --lost-brokers only if all its disks are lost.",
        with_noun("broker", .0)
    )]
    UnseenBrokers(String),
    #[error(
        "No given log has the voters of this dynamic quorum, which a broker's snapshot can lack. \
         Name them with --new-addresses."
    )]
    AddressesNotKnown,
    #[error(
        "--new-addresses must name all voters, also those that keep their address. It lacks: {0}."
    )]
    VotersLeftOut(String),
    #[error(
        "--new-addresses has nodes that were no voters: {0}. New ids are safe only if all voters \
         are lost. Add voters after the restore."
    )]
    NewVoters(String),
    #[error("--new-addresses has node {0}, which is a broker and was no voter. Choose another id.")]
    BrokerAsVoter(i32),
    #[error(
        "The log does not show which listener the voters use among themselves. Give the first \
         entry of controller.listener.names with --controller-listener-name."
    )]
    ListenerNotKnown,
    #[error(
        "The log has no address of node {0} on that listener that a command can take. Check \
         --controller-listener-name, or give --new-addresses."
    )]
    NoAddress(i32),
    #[error(
        "The surviving voters {0} can still elect a leader, and the quorum is static. Put the new \
         addresses into controller.quorum.voters of every node, and ask again without \
         --new-addresses."
    )]
    StaticCanElect(String),
    #[error(transparent)]
    Voters(#[from] VoterSetError),
    #[error("The cluster id or an address is not UTF-8, so no command can have it.")]
    Unwritable,
}

impl PlanRefusal {
    /// Returns whether the disks may allow a restore, once the question is complete or corrected.
    pub(crate) const fn is_about_the_question(&self) -> bool {
        match self {
            Self::Unsafe(cause) => matches!(
                cause,
                Unsafe::Running(_) | Unsafe::BothFates(_) | Unsafe::UnknownLost(_)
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
