//! The texts of the help that are not about a single flag. clap wraps their paragraphs. Tables and
//! examples have at most 80 columns.

pub(crate) const ABOUT: &str = "Format the log directories of a KRaft node, like `kafka-storage \
                                format` but without a JVM.";

/// The usage at the top level, for the help and for errors. Each subcommand has its own usage. The
/// usage that clap generates repeats the given flags, including `--sandbox`, and so would differ
/// between the forms.
pub(crate) const USAGE: &str = "krabka-format [OPTIONS] --log-dir <DIR> --node-id <ID>
       krabka-format <COMMAND> --help";

pub(crate) const AFTER_HELP: &str =
    "--help also shows the written files, examples and the exit codes.";

pub(crate) const AFTER_LONG_HELP: &str = "\
Files in every log directory:
  meta.properties          the ids. Written last, it marks the format complete
In the metadata log directory:
  bootstrap.checkpoint     the bootstrap records, for Kafka
  bootstrap.records.bin    the same for krabka, with a copy in bootstrap.json
  __cluster_metadata-0/00000000000000000000-0000000000.checkpoint
                           a snapshot with the initial controllers, if any

Examples:
  The only controller of a new Kafka cluster:
    krabka-format --kafka-version 4.3.1 --log-dir /data/node \\
      --node-id 1 --standalone --controller-listener host1:9093
  One of several initial controllers. Pass the same list to each:
    krabka-format --kafka-version 4.3.1 --log-dir /data/node \\
      --node-id 1 --cluster-id \"$CLUSTER_ID\" --initial-controllers \"$VOTERS\"
  A broker, or a controller that joins later, from an init container:
    krabka-format --kafka-version 4.3.1 --log-dir /data/node \\
      --node-id 4 --cluster-id \"$CLUSTER_ID\" --no-initial-controllers \\
      --ignore-formatted
  A krabka node with a static quorum, whose voters are in its configuration:
    krabka-format --krabka-version 1.0 --log-dir /data/1,/data/2 \\
      --node-id 1

For Kafka, leave out the quorum flag only if server.properties sets \
controller.quorum.voters. Otherwise, no leader is elected.

Exit codes:
  0  the log directories are formatted
  2  invalid command line, credential or ACL
  3  a log directory is already formatted, has other files, or belongs to
     another node or cluster; or a warning that refuses the format
  4  I/O error, another run is active, or invalid initial controllers
  5  invalid metadata.version, feature level or quorum mode

--config is not supported, since krabka does not read server.properties. \
These flags replace the keys that kafka-storage reads from that file.
To format from that file, see krabka-format kafka-storage format --help.";
