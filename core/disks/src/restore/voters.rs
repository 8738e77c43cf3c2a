//! Chooses the voters after a restore: their node ids, endpoints and directory ids.
//!
//! New directory ids are derived from the plan, so planning twice gives the same plan.

use alloc::collections::BTreeSet;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::voters::{Endpoint, Voter};
use krabka_format_formatter::voters::{ControllerListener, ListenerName};
use sha2::{Digest as _, Sha256};

use super::options::PlanOptions;
use super::refusal::PlanRefusal;
use crate::cluster::{Quorum, join_ids};
use crate::node::RecordedVoter;

/// Returns the node ids of the new voters.
pub(super) fn new_voter_ids(
    quorum: &Quorum<'_>,
    known_to_source: &BTreeSet<i32>,
    survivors: &BTreeSet<i32>,
    options: &PlanOptions,
) -> Result<BTreeSet<i32>, PlanRefusal> {
    let old = quorum.voter_ids();
    let Some(addresses) = &options.new_addresses else {
        return Ok(old);
    };
    let new: BTreeSet<i32> = addresses.0.keys().copied().collect();
    let left_out: BTreeSet<i32> = old.difference(&new).copied().collect();
    let added: BTreeSet<i32> = new.difference(&old).copied().collect();
    // Listing only the voters that move must not shrink the quorum. But if the voter set is
    // unknown, `old` has the registered controllers, some of which may have been removed long ago.
    let is_shorter = new.len() < quorum.voters.len();
    if is_shorter || !left_out.is_disjoint(survivors) {
        return Err(PlanRefusal::VotersLeftOut(join_ids(left_out.into_iter())));
    }
    if !added.is_empty() && !(&old | known_to_source).is_disjoint(survivors) {
        return Err(PlanRefusal::NewVoters(join_ids(added.into_iter())));
    }
    Ok(new)
}

/// Returns the voters of a dynamic quorum, still without directory ids.
pub(super) fn with_addresses(
    quorum: &Quorum<'_>,
    ids: &BTreeSet<i32>,
    options: &PlanOptions,
) -> Result<Vec<Voter>, PlanRefusal> {
    let records = quorum.voter_records();
    if records.is_empty() && options.new_addresses.is_none() {
        return Err(PlanRefusal::AddressesNotKnown);
    }
    let listener = voter_listener(records, options)?;
    let old = |node_id| recorded_endpoint(records, node_id, &listener);
    let mut voters = Vec::new();
    for &node_id in ids {
        let given = options.new_addresses.as_ref();
        let given = given.and_then(|addresses| addresses.0.get(&node_id));
        let endpoint = given.map(|address| address.endpoint(&listener));
        let endpoint = endpoint.or_else(|| old(node_id));
        let endpoint = endpoint.ok_or(PlanRefusal::NoAddress(node_id))?;
        voters.push(Voter::new(node_id, Uuid::ZERO, endpoint));
    }
    Ok(voters)
}

fn voter_listener(
    records: &[RecordedVoter],
    options: &PlanOptions,
) -> Result<ListenerName, PlanRefusal> {
    let given = options.listener_name.clone();
    given
        .or_else(|| common_listener(records))
        .ok_or(PlanRefusal::ListenerNotKnown)
}

/// Returns the only listener that all voters have. A record does not say which of several is the
/// first of `controller.listener.names`.
fn common_listener(records: &[RecordedVoter]) -> Option<ListenerName> {
    let names = records
        .first()?
        .endpoints
        .iter()
        .map(|endpoint| &endpoint.listener);
    let mut common = names.filter(|name| {
        let has_listener =
            |voter: &RecordedVoter| voter.endpoints.iter().any(|other| other.listener == **name);
        records.iter().all(has_listener)
    });
    let name = common.next().filter(|_| common.next().is_none())?;
    ListenerName::parse(name).ok()
}

/// Returns a voter's endpoint from the log, if `--initial-controllers` can parse its text.
fn recorded_endpoint(
    records: &[RecordedVoter],
    node_id: i32,
    listener: &ListenerName,
) -> Option<Endpoint> {
    let record = records.iter().find(|record| record.voter_id == node_id)?;
    let mut endpoints = record.endpoints.iter();
    let found =
        endpoints.find(|endpoint| endpoint.listener.eq_ignore_ascii_case(listener.as_str()))?;
    let endpoint = Endpoint::new(listener, &found.host, found.port);
    ControllerListener::parse(&endpoint.to_string()).ok()?;
    Some(endpoint)
}

/// Derives a voter's new directory id. The id must change, so that a lost disk cannot vote if it
/// reappears.
pub(super) fn derive_directory_id(plan_digest: Sha256, node_id: i32) -> Uuid {
    let digest = plan_digest.chain_update(node_id.to_be_bytes()).finalize();
    let mut bytes = digest.first_chunk::<16>().copied().unwrap_or_default();
    // Fix the top two bits, so that the id is not reserved and its text does not begin with a dash.
    let [first, ..] = &mut bytes;
    *first = (*first & 0x3f) | 0x40;
    Uuid::from_bytes(bytes)
}
