//! Renders the result of `quorum`.

use krabka_format_command::render::Screen;
use krabka_format_disks::doctor::Entry;
use krabka_format_disks::quorum::{
    Broker, Description, KRABKA_TOOLS_ADVICE, NO_METADATA_ADVICE, Recovery, Row,
};
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::Line;
use super::diagnostic::SourceFiles;
use super::doctor::{entry, entry_on_screen};

const COLUMNS: [&str; 9] = [
    "NodeId",
    "DirectoryId",
    "LogEndOffset",
    "Lag",
    "LastEpoch",
    "LastRecord",
    "Snapshot",
    "Status",
    "Directory",
];

const RESTORE: &str = "
To restore the cluster, keep all nodes stopped:
  on each survivor  krabka-format restore collect KIT DIR...
  anywhere          krabka-format restore plan KIT
  on every node     krabka-format restore apply KIT --node-id N DIR...
  anywhere          krabka-format restore verify KIT";

const ONLY_JOINERS: &str = "The given disks cannot elect a leader: they were formatted to join a \
    quorum, and none lists a voter. If the cluster has never started, see krabka-format explain \
    founding-over.";

/// In Kafka's layout, a new node of a static quorum has the same files as one that joins a dynamic one.
const NO_VOTERS: &str = "None of the given disks lists the voters. A new static quorum has them only \
    in its configuration. In a new dynamic quorum, these nodes cannot vote: see krabka-format explain \
    founding-over.";

const LOSSES: &str = "
Data that was only on the lost disks is gone. If the cluster ran past that time,
this includes later topics, settings and records, which no survivor can list.
restore plan lists the other losses before anything changes.";

/// Returns the table, the voters, the findings, and whether a leader can be elected.
pub(crate) fn quorum_result(answer: &Description, screen: Option<Screen>) -> Vec<Line> {
    let table = table(&answer.nodes, screen);
    let mut lines: Vec<Line> = table.into_iter().map(Line::verbatim).collect();
    lines.extend(voters_and_changes(answer).into_iter().map(Line::stdout));
    lines.extend(findings(&answer.findings, screen));
    lines.extend(answer.brokers.iter().flat_map(|one| broker(one, screen)));
    lines.extend(answer.not_replayed.iter().map(|path| {
        let path = Shown(path);
        Line::stdout(format!(
            "Not read: the topics and settings of {path}, because its log is too long. Run doctor to read them."
        ))
    }));
    lines.extend((!answer.not_compared.is_empty()).then(|| {
        Line::stdout(
            "Not compared: individual batches. A report has only the offsets and the first batch of each epoch.",
        )
    }));
    lines.extend(verdict(answer));
    lines
}

/// Lists the voters and the latest changes of the leader or the voter set.
fn voters_and_changes(answer: &Description) -> Vec<String> {
    let mut texts = Vec::new();
    if let Some(source) = &answer.voters_from {
        texts.push(if answer.dynamic == Some(true) {
            format!("Voters, from {source}:")
        } else {
            format!("Static voters, from {source}. Only the configuration has their endpoints:")
        });
    }
    for voter in &answer.voters {
        let id = voter.directory_id.map(|id| id.to_string());
        let endpoints = voter.endpoints.join(",");
        let line = format!(
            "  {} {} {}",
            voter.node_id,
            id.unwrap_or_default(),
            Shown(&endpoints)
        );
        texts.push(line.trim_end().into());
    }
    texts.extend((!answer.changes.is_empty()).then(|| "Latest changes:".into()));
    for change in &answer.changes {
        let voters: Vec<String> = change.voters.iter().map(i32::to_string).collect();
        let what = change.leader.map_or_else(
            || format!("voters {}", voters.join(",")),
            |id| format!("leader {id}"),
        );
        texts.push(format!(
            "  {} offset {}, epoch {}: {what}",
            change.time, change.offset, change.epoch
        ));
    }
    texts.push(String::new());
    texts
}

fn findings(entries: &[Entry], screen: Option<Screen>) -> Vec<Line> {
    let lines = entries.iter().flat_map(|finding| match screen {
        Some(screen) => entry_on_screen(finding, &SourceFiles::default(), screen),
        None => entry(finding),
    });
    lines.collect()
}

/// Returns the lines of a text that is written for 80 columns.
fn text_block(text: &str) -> Vec<Line> {
    text.lines().map(Line::stdout).collect()
}

fn verdict(answer: &Description) -> Vec<Line> {
    let mut lines = Vec::new();
    let missing = answer.nodes.iter().filter(|row| row.path.is_none()).count();
    let all = answer.voters.len();
    let count = format!(
        "They belong to {} of {all} voters.",
        all.saturating_sub(missing)
    );
    let has = |code| answer.findings.iter().any(|finding| finding.code == code);
    lines.push(Line::stdout(match answer.can_elect {
        _ if has(Code::VotersBehind) => {
            format!("The given disks cannot elect a leader that has all records. {count}")
        }
        Some(true) if has(Code::BrokerWithoutDisk) => {
            format!("The given disks can elect a leader. {count} See the findings about brokers without a disk.")
        }
        Some(true) => format!("The given disks can elect a leader. {count}"),
        Some(false) if all == 0 => ONLY_JOINERS.into(),
        Some(false) => format!("The given disks cannot elect a leader. {count}"),
        None if all == 0 => NO_VOTERS.into(),
        None => "It is not known whether the given disks can elect a leader.".into(),
    }));
    match answer.broker {
        Layout::Kafka => lines.extend(restore_advice(answer)),
        Layout::Krabka if answer.can_elect == Some(false) => {
            lines.push(Line::stdout(KRABKA_TOOLS_ADVICE));
        }
        Layout::Krabka => {}
    }
    lines
}

/// Returns the next steps for a cluster of Apache Kafka that must not start as it is.
fn restore_advice(answer: &Description) -> Vec<Line> {
    let mut lines = Vec::new();
    let has = |code| answer.findings.iter().any(|finding| finding.code == code);
    let has_records = answer.nodes.iter().any(|row| row.log_end_offset > Some(0));
    if !has_records && answer.brokers.iter().any(|broker| broker.replicas > 0) {
        let text = format!("None of them has a metadata log with records. {NO_METADATA_ADVICE}");
        lines.extend(text_block(&text));
    }
    lines.extend(answer.recovery.iter().flat_map(recovery));
    if answer.recovery.is_none() && (has(Code::LeaderLacksRecords) || has(Code::ReplicasDiffer)) {
        lines.extend(text_block(RESTORE));
    }
    lines
}

/// Returns the table and an empty line. The columns that do not fit a terminal continue in another
/// table, which repeats the node ids.
fn table(rows: &[Row], screen: Option<Screen>) -> Vec<String> {
    fn cell(value: Option<impl ToString>) -> String {
        value.map_or_else(|| "-".into(), |value| value.to_string())
    }
    let cells = |row: &Row| {
        [
            row.node_id.to_string(),
            row.directory_id.to_string(),
            cell(row.log_end_offset),
            cell(row.lag),
            cell(row.last_epoch),
            cell(row.last_record_time.as_ref()),
            cell(row.snapshot),
            row.status.into(),
            cell(row.path.as_deref().map(Shown)),
        ]
    };
    let rows: Vec<[String; 9]> = [COLUMNS.map(Into::into)]
        .into_iter()
        .chain(rows.iter().map(cells))
        .collect();
    let widths: [usize; 9] = std::array::from_fn(|column| {
        rows.iter()
            .map(|row| row[column].chars().count())
            .max()
            .unwrap_or(0)
    });
    let mut lines = Vec::new();
    for group in column_groups(&widths, screen.map_or(usize::MAX, |screen| screen.columns)) {
        lines.extend(rows.iter().map(|row| {
            let padded = group.iter().map(|column| {
                let width = if Some(column) == group.last() {
                    0
                } else {
                    widths[*column]
                };
                format!("{:width$}", row[*column])
            });
            padded.collect::<Vec<_>>().join("  ")
        }));
        lines.push(String::new());
    }
    lines
}

/// Distributes the columns over tables of at most `max_width` characters. Each starts with column
/// 0.
fn column_groups(widths: &[usize; 9], max_width: usize) -> Vec<Vec<usize>> {
    let filled = |group: &[usize]| {
        group
            .iter()
            .map(|column| widths[*column] + 2)
            .sum::<usize>()
    };
    let mut groups: Vec<Vec<usize>> = Vec::new();
    for (column, width) in widths.iter().enumerate().skip(1) {
        match groups.last_mut() {
            Some(group) if filled(group) + width <= max_width => group.push(column),
            _ => groups.push(vec![0, column]),
        }
    }
    groups
}

fn broker(broker: &Broker, screen: Option<Screen>) -> Vec<Line> {
    let replicas = counted(broker.replicas, "replica", "replicas");
    let directories = counted(broker.directories, "log directory", "log directories");
    let more = if broker.complete {
        ""
    } else {
        " It may have more."
    };
    let mut lines = vec![Line::stdout(format!(
        "Broker {} has {replicas} in {directories}.{more}",
        broker.node_id
    ))];
    lines.extend(findings(&broker.findings, screen));
    lines
}

fn recovery(recovery: &Recovery) -> Vec<Line> {
    let time = recovery.source_ends_at.as_ref();
    let time = time.map_or_else(String::new, |time| format!(", at {time}"));
    let mut lines = vec![Line::stdout(format!(
        "The best survivor is node {}. Its log ends before offset {}{time}.",
        recovery.survivor, recovery.at_risk_from
    ))];
    lines.extend(text_block(LOSSES));
    lines.extend(text_block(RESTORE));
    lines
}
