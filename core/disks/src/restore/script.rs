//! Generates `finish.sh`, which completes a restore in the running cluster.
//!
//! The plan's facts are inserted as rows of data with control characters escaped, never as shell
//! code, because names come from the disks.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::format::Restored;
use krabka_format_formatter::shown::Shown;

use super::forecast::Forecast;
use super::restored_state::RestoredState;
use crate::metadata_log::image::{Configured, Metadata};
use crate::restore::new_log::counters::QUORUM_EPOCH_MARGIN;
use crate::restore::new_log::segment::UNCLEAN;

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
    pub(super) restored_state: &'a RestoredState,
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
        self.add_throttles(&mut rows);
        self.add_unclean_elections(&mut rows);
        self.add_open_transactions(&mut rows);
        self.add_end_offsets(&mut rows);
        let escaped: Vec<String> = rows
            .iter()
            .map(|row| format!("{}", Shown(row.trim_end())))
            .collect();
        TEMPLATE.replacen("@FACTS@", &escaped.join("\n"), 1)
    }

    /// The script removes replication throttles, which would stall the new replicas.
    fn add_throttles(&self, rows: &mut Vec<String>) {
        for ((kind, entity), settings) in &self.metadata.configurations {
            let is_retired = entity
                .parse()
                .is_ok_and(|id| self.retired_brokers.contains(&id));
            let kind = match kind {
                Configured::Topic => "topics",
                Configured::Broker if !is_retired => "brokers",
                _ => continue,
            };
            if THROTTLES.iter().any(|key| settings.contains_key(*key)) {
                rows.push(format!("throttle {kind} {entity}"));
            }
        }
    }

    /// The restore disables unclean elections. The script restores the earlier settings.
    fn add_unclean_elections(&self, rows: &mut Vec<String>) {
        for setting in &self.restored.unclean_elections {
            let kind = &setting.entity_type;
            let entity = &setting.entity_name;
            rows.push(if setting.was_stored {
                format!("unclean --add-config={UNCLEAN}=true {kind} {entity}")
            } else {
                format!("unclean --delete-config={UNCLEAN} {kind} {entity}")
            });
        }
    }

    /// An open transaction hides all later records from `read_committed` consumers.
    fn add_open_transactions(&self, rows: &mut Vec<String>) {
        for transaction in &self.forecast.open_transactions {
            let last = transaction
                .last_offset
                .map_or_else(String::new, |offset| format!("{offset}"));
            rows.push(format!(
                "open {} {} {} {} {last}",
                transaction.topic,
                transaction.partition,
                transaction.producer_id,
                transaction.start_offset
            ));
        }
    }

    /// The script resets group offsets beyond these ends, or consumers would skip new records.
    fn add_end_offsets(&self, rows: &mut Vec<String>) {
        for (topic, end_offsets) in &self.restored_state.end_offsets {
            let with_records = end_offsets.iter().enumerate().filter(|(_, end)| **end > 0);
            rows.extend(with_records.map(|(index, end)| format!("end {topic} {index} {end}")));
        }
    }
}
