//! The plan's facts, which `finish.jar` reads to finish a restore in the running cluster. The
//! sources of the jar and its launcher are in `host/native/finish`.
//!
//! `finish.facts` has one row per line, with one space between words. Control characters are
//! escaped, because names come from the disks. Six header rows come first, in a fixed order and
//! with the cluster id percent-encoded. These follow:
//!
//! ```text
//! lost NODE
//! retired NODE
//! throttle topics|brokers NAME|default KEY VALUE
//! unclean topics|brokers NAME|default true|unset
//! incomplete TOPIC PARTITION
//! open TOPIC PARTITION PRODUCER START_OFFSET [LAST_OFFSET]
//! topic NAME ID END_OFFSET...
//! sha256 DIGEST_OF_ALL_EARLIER_LINES
//! ```

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::internal::shown::Shown;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use sha2::{Digest as _, Sha256};

use super::checksums::to_hex;
use super::forecast::Forecast;
use super::new_log::segment::Segment;
use super::restored_state::RestoredState;
use crate::metadata_log::image::{ConfigResourceType, Metadata};

/// `kafka-reassign-partitions` leaves these until it is run with `--verify`.
const THROTTLES: [&str; 4] = [
    "follower.replication.throttled.rate",
    "follower.replication.throttled.replicas",
    "leader.replication.throttled.rate",
    "leader.replication.throttled.replicas",
];

pub(super) struct Facts<'a> {
    pub(super) cluster_id: &'a str,
    pub(super) metadata: &'a Metadata,
    pub(super) segment: &'a Segment,
    pub(super) restored_state: &'a RestoredState,
    pub(super) retired_brokers: &'a BTreeSet<i32>,
    pub(super) forecast: &'a Forecast,
}

/// Kafka accepts any text as a cluster id, even with spaces or a carriage return.
fn percent_encoded(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_');
    utf8_percent_encode(text, ESCAPED).collect()
}

impl Facts<'_> {
    pub(super) fn text(&self) -> String {
        let epoch = self.segment.quorum_epoch;
        let mut rows = Vec::from([
            "facts 2".into(),
            format!("cluster {}", percent_encoded(self.cluster_id)),
            format!("epoch {epoch}"),
            format!("leader-epoch {}", self.segment.leader_epoch),
            format!("clients-wait {}", self.forecast.clients_wait),
            format!("lossy {}", self.forecast.is_lossy()),
        ]);
        rows.extend(
            self.forecast
                .lost_nodes
                .iter()
                .map(|id| format!("lost {id}")),
        );
        rows.extend(
            self.retired_brokers
                .iter()
                .map(|id| format!("retired {id}")),
        );
        rows.extend(self.forecast.cleanup_suspended.then(|| "stale".into()));
        self.add_throttles(&mut rows);
        self.add_unclean_elections(&mut rows);
        for log in &self.forecast.incomplete_group_logs {
            for partition in &log.partitions {
                rows.push(format!("incomplete {} {partition}", log.topic));
            }
        }
        self.add_open_transactions(&mut rows);
        self.add_end_offsets(&mut rows);
        let escaped: Vec<String> = rows
            .iter()
            .map(|row| format!("{}\n", Shown(row.trim_end())))
            .collect();
        let body = escaped.concat();
        let digest = to_hex(Sha256::new_with_prefix(&body));
        format!("{body}sha256 {digest}\n")
    }

    /// The script removes replication throttles, which would stall the new replicas.
    fn add_throttles(&self, rows: &mut Vec<String>) {
        for ((kind, entity), settings) in &self.metadata.configurations {
            let is_broker = entity.parse().is_ok_and(|id| {
                self.metadata.brokers.contains_key(&id) && !self.retired_brokers.contains(&id)
            });
            let owner = match kind {
                ConfigResourceType::Topic => format!("topics {entity}"),
                ConfigResourceType::Broker if entity.is_empty() => "brokers default".into(),
                ConfigResourceType::Broker if is_broker => format!("brokers {entity}"),
                _ => continue,
            };
            for key in THROTTLES {
                if let Some(value) = settings.get(key) {
                    let value: String = value.split_whitespace().collect();
                    rows.push(format!("throttle {owner} {key} {value}"));
                }
            }
        }
    }

    /// The restore disables unclean elections. The script puts these settings back on request.
    fn add_unclean_elections(&self, rows: &mut Vec<String>) {
        for setting in &self.segment.unclean_elections {
            let kind = &setting.entity_type;
            let entity = match setting.entity_name.as_str() {
                "" => "default",
                name => name,
            };
            let original = if setting.was_stored { "true" } else { "unset" };
            rows.push(format!("unclean {kind} {entity} {original}"));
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
        for (topic, id) in &self.restored_state.topic_ids {
            let ends = self.restored_state.end_offsets.get(topic);
            let ends: Vec<String> = ends
                .into_iter()
                .flatten()
                .map(|end| end.max(&0).to_string())
                .collect();
            rows.push(format!("topic {topic} {id} {}", ends.join(" ")));
        }
    }
}
