//! The texts of the help that are not about a single flag. Their lines have at most 80 columns,
//! except `ABOUT`, which clap wraps.

pub(crate) const ABOUT: &str = "Formats the log directories of a KRaft node, without a JVM: the \
                                counterpart of `kafka-storage format`.";

/// The usage at the top level, for the help and for errors. Each subcommand has its own usage. The
/// usage that clap generates repeats the given flags, including `--sandbox`, and so would differ
/// between the forms.
pub(crate) const USAGE: &str = "krabka-format [OPTIONS] --log-dir <DIR> --node-id <ID>
       krabka-format <COMMAND> --help";

pub(crate) const SHORT_END: &str =
    "--help also shows the written files, examples and the exit codes.";

pub(crate) const LONG_END: &str = "\
Files in every log directory:
  meta.properties          cluster id, node id and directory id. It is written
                           last: a directory that has it is formatted
In the metadata log directory also:
  bootstrap.records.bin    the first records of the metadata log
  bootstrap.json           the same records, for operators
  __cluster_metadata-0/00000000000000000000-0000000000.checkpoint
                           the first snapshot, with a dynamic quorum's voters
With --kafka-version or --kafka-layout instead:
  bootstrap.checkpoint     the first records, for Apache Kafka 3.9 to 4.4

Examples:
  A controller of Apache Kafka that is the only voter:
    krabka-format --kafka-version 4.3.1 --strict --log-dir /data/node \\
      --node-id 1 --standalone --controller-listener host1:9093
  One of the initial controllers. Each of them gets the same list of voters:
    krabka-format --kafka-version 4.3.1 --strict --log-dir /data/node \\
      --node-id 1 --cluster-id \"$CLUSTER_ID\" --initial-controllers \"$VOTERS\"
  A broker, or a controller that joins later, from an init container:
    krabka-format --kafka-version 4.3.1 --strict --log-dir /data/node \\
      --node-id 4 --cluster-id \"$CLUSTER_ID\" --no-initial-controllers \\
      --ignore-formatted
  A krabka node with a static quorum, whose voters are in its configuration:
    krabka-format --krabka-version 1.0 --strict --log-dir /data/1,/data/2 \\
      --node-id 1

For Kafka, leave out the quorum flag only if server.properties sets
controller.quorum.voters. Otherwise, no leader is elected.

Exit codes:
  0  the log directories are formatted
  2  the command line, a credential or an access control entry does not parse
  3  a log directory is formatted already, holds something else, or belongs to
     another node or cluster; or --strict refuses a warning
  4  reading or writing failed, another run is active, or the voter set is
     invalid
  5  a release, a feature level or the quorum mode is invalid

There is no --config: flags replace the keys that kafka-storage reads from
server.properties. To format from that file, run krabka-format kafka-storage
format. If SOURCE_DATE_EPOCH is set, it is used as the time.";
