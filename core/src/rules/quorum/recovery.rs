//! Brings lost voters back empty, under their former ids, so that the best survivor is elected.
//!
//! An empty node grants every vote. So the nodes without the whole log must never be a majority by
//! themselves: neither of the present voters, nor of earlier ones that they meet in a part of the log.
//!
//! The steps bring back the metadata alone. So there are none if a broker has lost its disk.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Given, Key, Quorum, cluster_id, keys, listed, named};
use crate::Code;
use crate::filesystem::join;
use crate::ids::{GivenClusterId, Uuid};
use crate::image::Metadata;
use crate::layout::{Layout, METADATA_PARTITION, QUORUM_STATE};
use crate::node::Replica;
use crate::rules::{Consequence, Finding, shell};

/// A step: what to do, the nodes that it is about, and the command.
pub(crate) type Step = (String, Vec<i32>, Option<String>);

/// What a replay of the logs shows.
pub(crate) struct Replayed<'a> {
    /// The metadata of the most up-to-date log, if it was replayed to its end.
    pub(crate) metadata: Option<&'a Metadata>,
    /// The first surviving voter whose log would not load as it is, and the reason.
    pub(crate) unfit: Option<String>,
}

/// Returns the steps, or the reason why no order is safe.
pub(crate) fn plan(
    quorum: &Quorum<'_>,
    findings: &[Finding],
    replayed: &Replayed<'_>,
) -> Result<Vec<Step>, String> {
    let survivors = quorum.survivors();
    let best = survivors.first().filter(|(_, one)| one.end.1 > 0);
    let best = *best.ok_or("No voter with records was given.")?;
    refuse(quorum, best, &survivors, findings)?;
    refuse_for_brokers(quorum, best, replayed)?;
    let [first, later, anew] = waves(quorum, best.1, &survivors)?;
    let mut steps: Vec<Step> = Vec::new();
    for (_, one) in quorum.members.iter().filter(|(_, one)| one.end.1 > 0) {
        let text = format!("Stop node {}, and copy its metadata log.", one.node_id());
        let command = shell::finished(shell::copy_aside(&one.facts.path, METADATA_PARTITION));
        steps.push((text, [one.node_id()].into(), command));
    }
    for (_, one) in survivors.iter().filter(|(_, one)| one.knows_leader()) {
        steps.push(forget_leader(one)?);
    }
    let all = first
        .iter()
        .chain(&later)
        .copied()
        .chain(anew.iter().map(|(id, _)| (*id, Uuid::ZERO)));
    for (id, directory) in all {
        let text = format!(
            "On node {id}, set DIR to its new, empty metadata log directory, and format it."
        );
        steps.push((
            text,
            [id].into(),
            Some(format_command(quorum, best.1, (id, directory))?),
        ));
    }
    let kept = survivors.iter().map(|(_, one)| one.node_id());
    let ids: Vec<i32> = kept.chain(first.iter().map(|(id, _)| *id)).collect();
    let wait = "Wait until kafka-metadata-quorum describe --replication shows";
    let text = format!(
        "Start only nodes {}. {wait} a leader, and Lag 0 for them.",
        listed(ids.iter().copied())
    );
    steps.push((text, ids, None));
    for (id, _) in later {
        steps.push((
            format!("Start node {id}. {wait} Lag 0 for it."),
            [id].into(),
            None,
        ));
    }
    for (id, directory) in anew {
        let text = format!(
            "Start node {id}. It was once the only voter, so its former directory id is not safe. Replace \
             that with kafka-metadata-quorum: remove-controller -i {id} -d={directory}, then add-controller."
        );
        steps.push((text, [id].into(), None));
    }
    steps.push(("Start the brokers.".into(), Vec::new(), None));
    Ok(steps)
}

/// An empty node stops if it hears that it is the leader, or that a leader resigns. Without the file,
/// the survivor begins in the epoch of its last record, in which no shorter log can get its vote.
fn forget_leader(survivor: &Replica) -> Result<Step, String> {
    if survivor.known_epoch() > survivor.end.0 {
        return Err(format!(
            "{} knows a leader of whose epoch it has no record.",
            named(survivor)
        ));
    }
    let id = survivor.node_id();
    let text = format!(
        "On node {id}, move quorum-state away. An empty node can stop on hearing of the last leader."
    );
    let command = shell::move_aside(
        &survivor.facts.path,
        &join(METADATA_PARTITION, QUORUM_STATE),
    );
    Ok((text, [id].into(), shell::finished(command)))
}

/// Sorts the lost voters: those that start with the survivors, those that follow one by one, and
/// those that need a new directory id.
fn waves(
    quorum: &Quorum<'_>,
    best: &Replica,
    survivors: &[Given<'_>],
) -> Result<[Vec<Key>; 3], &'static str> {
    let behind = survivors.iter().filter(|(_, one)| one.end < best.end);
    let behind: Vec<Key> = behind.filter_map(|(_, one)| quorum.voter(one)).collect();
    let needed = quorum.majority().saturating_sub(survivors.len());
    let [mut first, mut later, mut anew] = [Vec::new(), Vec::new(), Vec::new()];
    for key in quorum.missing() {
        if were_majority(best, &[key]) {
            anew.push(key);
        } else if first.len() < needed
            && !were_majority(best, &[&behind, &first, &[key][..]].concat())
        {
            first.push(key);
        } else {
            later.push(key);
        }
    }
    (first.len() == needed).then_some([first, later, anew]).ok_or(
        "The lost voters that a majority needs were once a majority by themselves. With a part of \
         the log, they could elect one of themselves, and erase the survivor.",
    )
}

fn refuse(
    quorum: &Quorum<'_>,
    best: Given<'_>,
    survivors: &[Given<'_>],
    findings: &[Finding],
) -> Result<(), String> {
    let is_grave =
        |one: &Finding| one.consequence != Consequence::Note && one.code != Code::NotAVoter;
    if findings.iter().any(is_grave) {
        return Err("Settle the findings above first.".into());
    }
    if best.1.facts.layout == Some(Layout::Krabka) {
        return Err(
            "The order is proved only for Apache Kafka, and the survivor has krabka's layout."
                .into(),
        );
    }
    if best.1.has_more_voter_sets {
        return Err("The log has too many voter sets to compare.".into());
    }
    let epoch = survivors.iter().map(|(_, one)| one.known_epoch()).max();
    for &(at, one) in &quorum.members {
        let beyond = quorum.beyond((at, one), best);
        let has_voters_id = quorum.voters.iter().any(|(id, _)| *id == one.node_id());
        let why = if one.is_running {
            "is running. Stop it, and ask again"
        } else if has_voters_id && quorum.voter(one).is_none() && one.end > best.1.end {
            "has a voter's node id, and more records than the survivor. Check its directory id first"
        } else if Some(one.known_epoch()) > epoch {
            "knows a later epoch than the survivors. A new leader could use that epoch again, for other records"
        } else if beyond.is_some() && one.end > best.1.end {
            // A broker on a shorter log dies, and renames the partitions of later topics to -stray.
            "has records that no survivor has"
        } else if one.end >= best.1.end && keys(one.voters()) != keys(best.1.voters()) {
            "has later voters than the survivor"
        } else {
            continue;
        };
        return Err(format!("{} {why}.", named(one)));
    }
    Ok(())
}

/// Refuses unless every broker is seen to have its disk.
///
/// A broker that comes back empty is still in the ISR. After a cold start, the controller makes the
/// broker that it fences last the leader (`ReplicationControlManager.maybeFenceOneStaleBroker`), and
/// the sound replicas then drop their records.
fn refuse_for_brokers(
    quorum: &Quorum<'_>,
    (_, survivor): Given<'_>,
    replayed: &Replayed<'_>,
) -> Result<(), String> {
    if let Some(why) = &replayed.unfit {
        return Err(format!("A survivor may not load its log: {why}."));
    }
    let metadata = replayed
        .metadata
        .ok_or_else(|| format!("The log of {} cannot be replayed.", named(survivor)))?;
    let lost = quorum.missing().into_iter().map(|(id, _)| id);
    let combined: Vec<i32> = lost
        .filter(|id| metadata.brokers.contains_key(id))
        .collect();
    if !combined.is_empty() {
        return Err(format!(
            "These lost voters are brokers too: {}. If one comes back empty, it can become a leader, \
             and the survivors then drop their records. Keep every disk as it is.",
            listed(combined.into_iter())
        ));
    }
    let unseen = super::brokers::without_disk(quorum, metadata);
    if !unseen.is_empty() {
        return Err(format!(
            "These brokers may have records that no survivor has, or may have lost their own: {}. \
             Their metadata logs are not among the given ones.",
            listed(unseen.into_iter())
        ));
    }
    Ok(())
}

/// Returns whether nodes are a majority of some voter set in the survivor's log or snapshot.
fn were_majority(survivor: &Replica, nodes: &[Key]) -> bool {
    let sets = survivor.voter_sets.iter().map(|one| &one.to);
    sets.chain([&survivor.snapshot_voters])
        .map(|set| keys(set))
        .any(|set| nodes.iter().filter(|key| set.contains(key)).count() > set.len() / 2)
}

fn format_command(
    quorum: &Quorum<'_>,
    survivor: &Replica,
    (id, directory): Key,
) -> Result<String, String> {
    let cluster = cluster_id(survivor).unwrap_or_default();
    if !GivenClusterId::parse_for_kafka(cluster).is_ok_and(|given| given.kafka_text() == cluster) {
        return Err(
            "krabka-format cannot write this cluster id to a new node as it is spelled.".into(),
        );
    }
    // The node takes its features from the log. Every Kafka with such a quorum knows the release.
    let flags = match directory {
        _ if quorum.records.is_empty() => "--release-version 3.3".into(),
        Uuid::ZERO => "--release-version 3.9 --no-initial-controllers".into(),
        _ => format!("--release-version 3.9 --no-initial-controllers --directory-id={directory}"),
    };
    let cluster = shell::word(cluster);
    Ok(format!(
        "krabka-format --kafka-layout --cluster-id={cluster} --node-id {id} {flags} --log-dir \"${{DIR:?}}\""
    ))
}
