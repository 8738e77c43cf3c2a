//! The flags of `dump`: one table, from which the parser and the help are made.

use clap::{ArgAction, Parser};
use krabka_format_disks::dump::{CONTROL_TYPES, Diagnosis, GivenTime};
use krabka_format_formatter::records::kafka::schema::METADATA_TYPES;

use super::help;

/// The reason for refusing a time.
const TIME_FORMS: &str = "it must be a time such as 2026-01-31T12:00:00Z, 2026-01-31 or \
    '2026-01-31 12:00:00,123', or milliseconds since the epoch";

/// The arguments, each value parsed by itself.
#[derive(Debug, Clone, Parser)]
#[command(
    name = "dump",
    bin_name = "krabka-format dump",
    override_usage = help::USAGE,
    about = help::ABOUT,
    after_long_help = help::LONG_END,
    disable_version_flag = true,
)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a flag of the command line"
)]
pub(crate) struct DumpArguments {
    /// A segment (….log), a snapshot (….checkpoint), or a log directory
    #[arg(value_name = "FILE|DIR", required = true)]
    pub(crate) paths: Vec<String>,

    /// Print one JSON object for each record; with --verify or --state, one object in total
    #[arg(long, conflicts_with = "skip_record_metadata")]
    pub(crate) json: bool,

    /// Print for each file and directory whether it is sound; this also reads the logs of topics
    #[arg(long, conflicts_with_all = ["types", "from", "to", "since", "until", "topic", "summary", "skip_record_metadata"])]
    pub(crate) verify: bool,

    /// Print the metadata as of the last record, or as of the offset in --to: topics, nodes,
    /// features, configurations, quotas, users and access control entries; with --json as
    /// one object
    #[arg(long, conflicts_with_all = ["verify", "summary", "skip_record_metadata", "deep_iteration", "types", "from", "since", "until"])]
    pub(crate) state: bool,

    /// Print the names of the topics as of the last record, or as of the offset in --to
    #[arg(long, conflicts_with_all = ["state", "json", "topic", "follow", "verify", "summary", "skip_record_metadata", "deep_iteration", "types", "from", "since", "until"])]
    pub(crate) topics: bool,

    /// At the end, print the number of records of each type, and the offsets, leader epochs,
    /// leaders, brokers and topics
    #[arg(long)]
    pub(crate) summary: bool,

    /// Print only the records of this type, such as `PARTITION_RECORD`; repeatable, or several
    /// separated by commas
    #[arg(
        long = "type", value_name = "TYPE", action = ArgAction::Append, value_delimiter = ',',
        value_parser = parse_type
    )]
    pub(crate) types: Vec<String>,

    /// Print the records from this offset on
    #[arg(long, value_name = "OFFSET", value_parser = parse_offset)]
    pub(crate) from: Option<i64>,

    /// Print the records up to and including this offset
    #[arg(long, value_name = "OFFSET", value_parser = parse_offset)]
    pub(crate) to: Option<i64>,

    /// Print the records written at this time or later: 2026-01-31, 2026-01-31T12:00+02:00,
    /// 2026-01-31 12:00:00,123, or milliseconds since the epoch; UTC unless a zone is given
    #[arg(long, value_name = "TIME", value_parser = parse_since)]
    pub(crate) since: Option<GivenTime>,

    /// Print the records written at this time or before; a date alone includes its whole day
    #[arg(long, value_name = "TIME", value_parser = parse_until)]
    pub(crate) until: Option<GivenTime>,

    /// Print times as 2026-01-31T12:00:00.000Z
    #[arg(long, conflicts_with_all = ["json", "verify"])]
    pub(crate) iso_time: bool,

    /// Wait for more records after the last record, until the program is ended. Only the native
    /// form can wait
    #[arg(long, conflicts_with_all = ["verify", "state", "summary", "max_bytes"])]
    pub(crate) follow: bool,

    /// Print *** in place of configured secrets and of the keys of credentials
    #[arg(long)]
    pub(crate) redact: bool,

    /// Print only the records about this topic; if the topic's `TOPIC_RECORD` is in another file,
    /// name that file first
    #[arg(long, value_name = "NAME")]
    pub(crate) topic: Option<String>,

    /// Read the log of a topic's partition, and print the sizes of keys and values, not their
    /// content
    #[arg(long, conflicts_with = "topic")]
    pub(crate) deep_iteration: bool,

    /// Print only the content of each record
    #[arg(long)]
    pub(crate) skip_record_metadata: bool,

    /// Read at most this many bytes of each log
    #[arg(long, value_name = "BYTES", value_parser = parse_bytes)]
    pub(crate) max_bytes: Option<u64>,
}

impl DumpArguments {
    /// Returns the notes on how the times are understood.
    pub(crate) fn notes(&self) -> impl Iterator<Item = Diagnosis> {
        let times = self.since.into_iter().chain(self.until);
        times.filter_map(GivenTime::note)
    }

    /// Returns the reason why `dump` refuses these arguments, if it does.
    pub(crate) fn contradiction(&self) -> Option<String> {
        if self.follow && cfg!(target_os = "wasi") {
            return Some(
                "'--follow' works only in the native form: a sandbox cannot wait".to_owned(),
            );
        }
        if self.follow && self.paths.len() > 1 {
            return Some("'--follow' takes one file or directory".to_owned());
        }
        match (self.from.zip(self.to), self.since.zip(self.until)) {
            (Some((from, to)), _) if from > to => Some(format!(
                "'--from {from}' is after '--to {to}': no record is shown"
            )),
            (_, Some((since, until))) if since.ms() > until.ms() => {
                let text = "'--since' is after '--until': no record is shown".to_owned();
                let notes = self.notes();
                Some(notes.fold(text, |text, note| text + "\n\n  tip: " + &note.text))
            }
            _ => None,
        }
    }
}

fn parse_type(text: &str) -> Result<String, String> {
    let name = text.to_ascii_uppercase();
    let known = METADATA_TYPES.iter().chain(&CONTROL_TYPES);
    if known.clone().any(|known| *known == name) {
        return Ok(name);
    }
    let known: Vec<&str> = known.copied().collect();
    Err(format!("the types are {}", known.join(", ")))
}

fn parse_offset(text: &str) -> Result<i64, String> {
    let range = "it must be a whole number from 0 to 9223372036854775807";
    let offset = text.parse().ok().filter(|offset| *offset >= 0);
    offset.ok_or_else(|| range.to_owned())
}

fn parse_since(text: &str) -> Result<GivenTime, &'static str> {
    GivenTime::since(text).ok_or(TIME_FORMS)
}

fn parse_until(text: &str) -> Result<GivenTime, &'static str> {
    GivenTime::until(text).ok_or(TIME_FORMS)
}

fn parse_bytes(text: &str) -> Result<u64, String> {
    let range = "it must be a whole number from 0 to 2147483647";
    let bytes = text.parse::<u64>().ok();
    let bytes = bytes.filter(|bytes| i32::try_from(*bytes).is_ok());
    bytes.ok_or_else(|| range.to_owned())
}
