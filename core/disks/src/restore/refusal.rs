//! The reasons why the disks and the flags allow no plan.

use alloc::string::String;

use krabka_format_formatter::internal::voters::VoterSetError;

use crate::cluster::restore_safety::UnsafeRestore;

#[derive(Debug, thiserror::Error)]
pub(crate) enum PlanRefusal {
    #[error(transparent)]
    Unsafe(#[from] UnsafeRestore),
    #[error("These nodes are both survivors and declared lost: {0}.")]
    SurvivingAndLost(String),
    #[error("These nodes are declared lost, but the source does not know them: {0}.")]
    UnknownLost(String),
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
    #[error(transparent)]
    Voters(#[from] VoterSetError),
}
