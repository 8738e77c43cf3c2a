//! The flags of `dump`, and the parsers of their values.

use clap::error::ErrorKind;
use clap::{ArgAction, CommandFactory as _, Parser};
use krabka_format_command::names;
use krabka_format_disks::dump::{CONTROL_TYPES, GivenTime};
use krabka_format_formatter::Note;
use krabka_format_formatter::internal::records::kafka::schema::METADATA_TYPE_NAMES;

use super::help;
use crate::commands::config_files::{CONFIG_FILES, ConfigFiles};

/// The reason for refusing a time.
const TIME_FORMS: &str = "it must be a time such as 2026-01-31T12:00:00Z, 2026-01-31 or \
    '2026-01-31 12:00:00,123', or milliseconds since the epoch";

/// The arguments, each value parsed by itself.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::DUMP,
    bin_name = "krabka-format dump",
    override_usage = help::USAGE,
    about = help::ABOUT,
    after_long_help = help::AFTER_LONG_HELP,
    disable_version_flag = true,
    mut_arg(CONFIG_FILES, |flag| flag.help("Read the metadata log directory of this server.properties; with --verify, all its log directories")),
)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a flag of the command line"
)]
pub(crate) struct DumpArguments {
    /// A segment (….log), a snapshot (….checkpoint), or a log directory
    #[arg(value_name = "FILE|DIR", required_unless_present = CONFIG_FILES)]
    pub(crate) paths: Vec<String>,

    /// Print one JSON object per record; with --verify, --state or --topics, a single object
    #[arg(long, conflicts_with = "skip_record_metadata")]
    pub(crate) json: bool,

    /// Check each file and directory for corruption, including topic logs; takes no filters
    #[arg(long, conflicts_with_all = ["types", "from", "to", "since", "until", "topic", "summary", "skip_record_metadata"])]
    pub(crate) verify: bool,

    /// Print the cluster metadata: topics, nodes, features, configurations, quotas, users and ACLs.
    /// The only filters are --to and --topic
    #[arg(long, conflicts_with_all = ["verify", "summary", "skip_record_metadata", "deep_iteration", "types", "from", "since", "until"])]
    pub(crate) state: bool,

    /// List the topic names. The only filter is --to
    #[arg(long, conflicts_with_all = ["state", "topic", "follow", "verify", "summary", "skip_record_metadata", "deep_iteration", "types", "from", "since", "until"])]
    pub(crate) topics: bool,

    /// At the end, print the number of records of each type, and the offsets, leader epochs,
    /// leaders, brokers and topics
    #[arg(long)]
    pub(crate) summary: bool,

    /// Print only records of this type, such as `PARTITION_RECORD`; case-insensitive, repeatable or
    /// comma-separated
    #[arg(
        long = "type", value_name = "TYPE", action = ArgAction::Append, value_delimiter = ',',
        value_parser = parse_type
    )]
    pub(crate) types: Vec<String>,

    /// Start at this offset
    #[arg(long, value_name = "OFFSET", value_parser = parse_offset)]
    pub(crate) from: Option<i64>,

    /// Stop after this offset
    #[arg(long, value_name = "OFFSET", value_parser = parse_offset)]
    pub(crate) to: Option<i64>,

    /// Print the records written at this time or later: 2026-01-31, 2026-01-31T12:00+02:00,
    /// 2026-01-31 12:00:00,123, or milliseconds since the epoch; UTC unless a zone is given
    #[arg(long, value_name = "TIME", value_parser = parse_since)]
    pub(crate) since: Option<GivenTime>,

    /// Print the records written at this time or before; a date alone includes its whole day
    #[arg(long, value_name = "TIME", value_parser = parse_until)]
    pub(crate) until: Option<GivenTime>,

    /// Print times as 2026-01-31T12:00:00.000Z; not with --json
    #[arg(long, conflicts_with_all = ["json", "verify"])]
    pub(crate) iso_time: bool,

    /// Keep printing new records of one file or directory; only in the native binary, without
    /// --sandbox
    #[arg(long, conflicts_with_all = ["verify", "state", "summary", "max_bytes"])]
    pub(crate) follow: bool,

    /// Mask secret configuration values and credential keys, which is the default
    #[arg(long, overrides_with_all = ["redact", "no_redact"])]
    redact: bool,

    /// Print those secrets, as Kafka's tool does. --state always masks them
    #[arg(long, overrides_with_all = ["redact", "no_redact"])]
    pub(crate) no_redact: bool,

    /// Print only records about this topic. If its `TOPIC_RECORD` is in another file, pass that
    /// file first
    #[arg(long, value_name = "NAME")]
    pub(crate) topic: Option<String>,

    /// Read a topic partition's log, and print the sizes of keys and values; not with --topic
    #[arg(long, conflicts_with = "topic")]
    pub(crate) deep_iteration: bool,

    /// Print only the payload of each record; not with --json
    #[arg(long)]
    pub(crate) skip_record_metadata: bool,

    /// Read at most BYTES of each log; the maximum, 2147483647, means no limit
    #[arg(long, value_name = "BYTES", value_parser = parse_bytes)]
    pub(crate) max_bytes: Option<u64>,

    #[command(flatten)]
    pub(crate) configs: ConfigFiles,
}

impl DumpArguments {
    /// Returns the notes on how the times are understood.
    pub(crate) fn notes(&self) -> impl Iterator<Item = Note> {
        let times = self.since.into_iter().chain(self.until);
        times.filter_map(GivenTime::note)
    }

    /// Rejects the flag combinations that clap cannot check.
    pub(crate) fn validate(&self) -> Result<(), clap::Error> {
        match self.conflict() {
            Some(text) => Err(Self::command().error(ErrorKind::ValueValidation, text)),
            None => Ok(()),
        }
    }

    fn conflict(&self) -> Option<String> {
        if self.follow && cfg!(target_os = "wasi") {
            return Some(
                "'--follow' works only in the native binary, without --sandbox".to_owned(),
            );
        }
        if self.follow && self.paths.len() + self.configs.files().len() > 1 {
            return Some("'--follow' takes one file or directory".to_owned());
        }
        match (self.from.zip(self.to), self.since.zip(self.until)) {
            (Some((from, to)), _) if from > to => Some(format!(
                "'--from {from}' is after '--to {to}': no record is shown"
            )),
            (_, Some((since, until))) if since.ms() > until.ms() => {
                let text = "'--since' is after '--until': no record is shown".to_owned();
                let notes = self.notes();
                Some(notes.fold(text, |text, note| text + "\n\n  tip: " + &note.message))
            }
            _ => None,
        }
    }
}

fn parse_type(text: &str) -> Result<String, String> {
    let name = text.to_ascii_uppercase();
    let known = METADATA_TYPE_NAMES.iter().chain(&CONTROL_TYPES);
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
