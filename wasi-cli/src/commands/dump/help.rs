//! The prose of the help of `dump`.

pub(crate) const USAGE: &str = "krabka-format dump [OPTIONS] <FILE|DIR>...";

pub(crate) const ABOUT: &str = "Print a metadata log, like `kafka-dump-log`";

pub(crate) const AFTER_LONG_HELP: &str = "\
Reads segments, snapshots and whole log directories. The output matches \
kafka-dump-log of the newest known Kafka, except that secrets are masked. \
Corrupt data is reported on standard error with its position, and reading \
continues after it.

Examples:
  A single file, which can be a segment or a snapshot:
    krabka-format dump /data/__cluster_metadata-0/00000000000000000000.log
  All logs and snapshots of a log directory:
    krabka-format dump /data
  The names of the topics:
    krabka-format dump --topics /data
  The history of a topic:
    krabka-format dump --topic orders /data
  The topics, nodes and configurations that the cluster has now:
    krabka-format dump --state /data
  New topics, as soon as they are created:
    krabka-format dump --follow --type TOPIC_RECORD /data
  A corruption check, including topic logs:
    krabka-format dump --verify /data

Exit codes:
  0  everything was read, and is valid
  2  invalid command line
  3  something is corrupt, was only partly read, or is not a log directory;
     or --verify found nothing to verify
  4  a file or a directory cannot be read; the others were read";
