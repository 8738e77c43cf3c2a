//! Loki's JSON exports. Their default order is newest first, and the lines of one node may be
//! spread over several streams, so the records are sorted by time.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use krabka_format_config::text::TextFile;
use memchr::memmem;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value};

use super::input::InputError;
use super::json;
use super::timestamp::Timestamp;
use krabka_format_config::mask::known::is_setting_name_char;

/// The labels that identify a node. From each group, the first label that is present is used. Other
/// labels, such as `level` or `stream`, differ between the lines of one node.
const NODE_LABELS: [&[&str]; 3] = [
    &[
        "namespace",
        "k8s_namespace_name",
        "kubernetes_namespace_name",
    ],
    &[
        "pod",
        "pod_name",
        "k8s_pod_name",
        "kubernetes_pod_name",
        "instance",
        "host",
        "hostname",
        "host_name",
    ],
    &[
        "container",
        "container_name",
        "k8s_container_name",
        "kubernetes_container_name",
        "compose_service",
        "unit",
        "service",
        "service_name",
        "app",
        "job",
    ],
];

const MAX_LABEL_CHARACTERS: usize = 160;

/// The format of an export.
#[derive(Debug, Clone, Copy)]
pub(super) enum ExportFormat {
    /// Responses of `/loki/api/v1/query_range`.
    QueryRange,
    /// The output of `logcli query --output jsonl`.
    Logcli,
    /// Grafana's "Download as JSON".
    Grafana,
}

/// A log entry, which may have several lines.
#[derive(Deserialize)]
pub(super) struct Record {
    pub(super) line: String,
    pub(super) timestamp: Timestamp,
    #[serde(default, rename = "labels", alias = "fields")]
    pub(super) node: NodeName,
}

/// The identifying labels, joined with slashes. Empty if there are none.
#[derive(Clone, Default, Deserialize)]
#[serde(from = "Option<BTreeMap<String, Value>>")]
pub(super) struct NodeName(pub(super) Rc<str>);

#[derive(Deserialize)]
struct Response {
    data: ResponseData,
}

#[derive(Deserialize)]
struct ResponseData {
    result: Vec<Stream>,
}

#[derive(Deserialize)]
struct Stream {
    stream: NodeName,
    values: Vec<StreamValue>,
}

/// An array of two or three elements.
#[derive(Deserialize)]
struct StreamValue {
    timestamp: Timestamp,
    line: String,
    #[serde(default)]
    _metadata: IgnoredAny,
}

impl From<Option<BTreeMap<String, Value>>> for NodeName {
    fn from(labels: Option<BTreeMap<String, Value>>) -> Self {
        let part = |group: &[&str]| {
            let value = group
                .iter()
                .find_map(|name| labels.as_ref()?.get(*name)?.as_str())?;
            // The name is printed, so cut it at the first character that no real name has.
            let characters = value.trim_start_matches('/').chars();
            let name = characters
                .take_while(|next| is_setting_name_char(*next) || matches!(next, '/' | ':' | '@'));
            Some(name.take(MAX_LABEL_CHARACTERS).collect())
        };
        let parts: Vec<String> = NODE_LABELS.into_iter().filter_map(part).collect();
        Self(parts.join("/").into())
    }
}

impl Stream {
    fn into_records(self) -> Vec<Record> {
        let record = |value: StreamValue| Record {
            line: value.line,
            timestamp: value.timestamp,
            node: self.stream.clone(),
        };
        self.values.into_iter().map(record).collect()
    }
}

impl ExportFormat {
    /// Recognizes an export by its first bytes.
    pub(super) fn detect(head: &[u8]) -> Option<Self> {
        let head = TextFile::lossy(head);
        let head = head.trim_ascii_start();
        let has = |text: &str| memmem::find(head, text.as_bytes()).is_some();
        if let Some(elements) = head.strip_prefix(b"[") {
            return begins_with_record(elements).then_some(Self::Grafana);
        }
        // A JSON layout may have the fields `timestamp` and `line` too.
        let first_line = head.split(|byte| *byte == b'\n').next()?;
        if !head.starts_with(b"{") || json::looks_like_log(first_line) {
            None
        } else if has("\"result\"") && (has("\"streams\"") || has("\"stream\"")) {
            Some(Self::QueryRange)
        } else {
            begins_with_record(head).then_some(Self::Logcli)
        }
    }

    /// Returns the records, oldest first.
    pub(super) fn records(self, export: &[u8]) -> Result<Vec<Record>, InputError> {
        let streams = self.streams(&TextFile::lossy(export));
        let streams = streams.map_err(|error| InputError::InvalidExport {
            line: error.line(),
            column: error.column(),
        })?;
        let time = |record: &Record| record.timestamp;
        let is_newest_first = streams
            .iter()
            .any(|stream| stream.first().map(time) > stream.last().map(time));
        let mut records: Vec<Record> = streams.into_iter().flatten().collect();
        // The lines of a stack trace may share a timestamp, and the sort keeps their order.
        if is_newest_first {
            records.reverse();
        }
        records.sort_by_key(time);
        Ok(records)
    }

    fn streams(self, export: &[u8]) -> serde_json::Result<Vec<Vec<Record>>> {
        let documents = Deserializer::from_slice(export);
        match self {
            Self::Grafana => documents.into_iter().collect(),
            Self::Logcli => Ok(vec![documents.into_iter().collect::<Result<_, _>>()?]),
            Self::QueryRange => {
                let pages: Vec<Response> = documents.into_iter().collect::<Result<_, _>>()?;
                let streams = pages.into_iter().flat_map(|page| page.data.result);
                Ok(streams.map(Stream::into_records).collect())
            }
        }
    }
}

fn begins_with_record(text: &[u8]) -> bool {
    matches!(
        Deserializer::from_slice(text).into_iter::<Record>().next(),
        Some(Ok(_))
    )
}
