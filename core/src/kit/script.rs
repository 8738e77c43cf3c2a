//! Fills `finish.sh` with the facts of a plan. They stay text: the script reads them as rows.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::forecast::Forecast;
use super::restored_state::Aftermath;
use crate::format::Restored;
use crate::image::{Configured, Metadata};
use crate::restore::counters::QUORUM_EPOCH_MARGIN;
use crate::restore::segment::UNCLEAN;
use crate::shown::Shown;

const TEMPLATE: &str = include_str!("finish.sh");

/// `kafka-reassign-partitions` leaves these until it is run with `--verify`.
const THROTTLES: [&str; 4] = [
    "follower.replication.throttled.rate",
    "follower.replication.throttled.replicas",
    "leader.replication.throttled.rate",
    "leader.replication.throttled.replicas",
];

pub(super) struct Script<'a> {
    pub(super) cluster_id: &'a str,
    pub(super) metadata: &'a Metadata,
    pub(super) restored: &'a Restored,
    pub(super) aftermath: &'a Aftermath,
    pub(super) retired_brokers: &'a BTreeSet<i32>,
    pub(super) forecast: &'a Forecast,
}

impl Script<'_> {
    pub(super) fn text(&self) -> String {
        let epoch = self.restored.epoch;
        let mut rows = Vec::from([
            format!("cluster {}", self.cluster_id),
            format!("epoch {epoch}"),
            format!("later-epoch {}", epoch.saturating_add(QUORUM_EPOCH_MARGIN)),
            format!("clients-wait {}", self.forecast.clients_wait),
            format!("lossy {}", self.forecast.is_lossy()),
        ]);
        rows.extend(
            self.retired_brokers
                .iter()
                .map(|id| format!("retired {id}")),
        );
        for ((kind, owner), settings) in &self.metadata.configurations {
            let is_retired = owner
                .parse()
                .is_ok_and(|id| self.retired_brokers.contains(&id));
            let kind = match kind {
                Configured::Topic => "topics",
                Configured::Broker if !is_retired => "brokers",
                _ => continue,
            };
            if THROTTLES.iter().any(|key| settings.contains_key(*key)) {
                rows.push(format!("throttle {kind} {owner}"));
            }
        }
        for setting in &self.restored.unclean_elections {
            let (kind, owner) = (&setting.entity_type, &setting.entity_name);
            rows.push(if setting.was_stored {
                format!("unclean --add-config={UNCLEAN}=true {kind} {owner}")
            } else {
                format!("unclean --delete-config={UNCLEAN} {kind} {owner}")
            });
        }
        for open in &self.forecast.open_transactions {
            let last = open
                .last_offset
                .map_or_else(String::new, |it| format!("{it}"));
            rows.push(format!(
                "open {} {} {} {} {last}",
                open.topic, open.partition, open.producer_id, open.start_offset
            ));
        }
        for (topic, ends) in &self.aftermath.ends {
            let with_records = ends.iter().enumerate().filter(|(_, end)| **end > 0);
            rows.extend(with_records.map(|(index, end)| format!("end {topic} {index} {end}")));
        }
        let rows: Vec<String> = rows
            .iter()
            .map(|row| format!("{}", Shown(row.trim_end())))
            .collect();
        TEMPLATE.replacen("@FACTS@", &rows.join("\n"), 1)
    }
}
