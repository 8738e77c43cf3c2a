//! The prose of the help of `dump`.

pub(crate) const USAGE: &str = "krabka-format dump [OPTIONS] <FILE|DIR>...";

pub(crate) const ABOUT: &str = "Prints a metadata log, as `kafka-dump-log` does";

pub(crate) const LONG_END: &str = "\
This command reads segments, snapshots, and log directories that contain them.
Standard output has the lines of kafka-dump-log of Kafka 4.4. Standard error
lists the damage and its position. After a damaged part, reading continues.
-c FILE stands for the metadata log directory of that server.properties.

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
  A copy for somebody else, without keys of credentials:
    krabka-format dump --redact /data
  A check of all files that dump reads, including the logs of topics:
    krabka-format dump --verify /data

Exit codes:
  0  everything was read, and is sound
  2  the command line does not parse
  3  something is damaged, was not read to its end, or is not a log directory;
     or --verify found nothing to verify
  4  a file or a directory cannot be read; the others were read";
