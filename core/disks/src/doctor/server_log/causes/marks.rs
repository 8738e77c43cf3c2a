//! Log messages that mark the progress of a start, from the script's banner to the process's exit.

/// The stages of a start, in order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// The start script of an image.
    Script,
    /// A JVM of Kafka: the formatter's, or the node's.
    Java,
    /// The node, which has accepted its configuration.
    Node,
}

/// A start script that runs the format, and may hide its error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FormatScript {
    /// If the format fails, the next line is its whole output, if there is any.
    ApacheOrConfluent,
    /// Discards the format's output, unless `BITNAMI_DEBUG` is set.
    Bitnami,
}

/// The event that a log line reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mark {
    Begins(Stage),
    /// The server initializes. An embedded node logs nothing before this line.
    Initializes,
    /// An image runs the format.
    Formats(FormatScript),
    /// The format has accepted its input, and writes a directory.
    Formatted,
    /// The line is logged at `ERROR`, but stops nothing.
    Harmless,
    /// Java's report of an uncaught exception, which a script may have joined to another line.
    Uncaught,
    /// The error of this entry takes a log directory offline.
    DirectoryError,
    /// The node has no metadata yet. A controller logs "started" even in this state.
    LacksLeader,
    HasLeader,
    Started,
    /// The process ends by itself.
    Dies,
    /// Like `Dies`, but a process logs it only once.
    Exits,
    /// The process has received a termination signal.
    Signalled,
}

pub(crate) const STRIMZI_BANNER: &str = "STRIMZI_BROKER_ID=";
pub(crate) const KRABKA_BANNER: &str = "selected bootstrap mode";

/// The texts that precede Kafka's version: in its banner, and in the jar names of a stack trace.
pub(crate) const VERSION_PREFIXES: [&str; 5] = [
    "Kafka version: ",
    "[kafka_2.12-",
    "[kafka_2.13-",
    "[kafka-metadata-",
    "[kafka-server-common-",
];

/// Each substring of a log line, with the event that it marks.
pub(crate) const MARKS: &[(&str, Mark)] = &[
    ("===> User", Mark::Begins(Stage::Script)),
    ("Welcome to the Bitnami kafka", Mark::Begins(Stage::Script)),
    (STRIMZI_BANNER, Mark::Begins(Stage::Script)),
    (
        "kafka:type=kafka.Log4jController",
        Mark::Begins(Stage::Java),
    ),
    ("Registered signal handlers", Mark::Begins(Stage::Node)),
    ("Starting controller", Mark::Initializes),
    ("Starting SharedServer", Mark::Initializes),
    (
        "Using provided cluster id",
        Mark::Formats(FormatScript::ApacheOrConfluent),
    ),
    (
        "Formatting storage directories to add",
        Mark::Formats(FormatScript::Bitnami),
    ),
    ("Formatting metadata directory", Mark::Formatted),
    ("Formatting dynamic metadata voter", Mark::Formatted),
    (
        "Reconfiguration failed: No configuration found",
        Mark::Harmless,
    ),
    ("Exception in thread \"main\"", Mark::Uncaught),
    ("LogDirFailureChannel", Mark::DirectoryError),
    // The logger's name is not in every layout.
    ("Disk error while", Mark::DirectoryError),
    ("while loading log dir", Mark::DirectoryError),
    ("while appending records to", Mark::DirectoryError),
    ("while writing to checkpoint", Mark::DirectoryError),
    ("while reading checkpoint", Mark::DirectoryError),
    ("while reading meta.properties", Mark::DirectoryError),
    ("still don't know the high water", Mark::LacksLeader),
    ("finished catching up to the", Mark::HasLeader),
    ("Kafka Server started", Mark::Started),
    ("Exiting Kafka", Mark::Exits),
    ("A fatal exception has occurred", Mark::Dies),
    ("Encountered fatal fault", Mark::Dies),
    ("Fatal error during", Mark::Dies),
    ("Shutdown broker because", Mark::Dies),
    ("Terminating due to java.lang", Mark::Dies),
    ("A fatal error has been detected", Mark::Dies),
    ("Terminating process due to signal", Mark::Signalled),
    (KRABKA_BANNER, Mark::Begins(Stage::Node)),
    ("krabka-broker started", Mark::Started),
    ("krabka-broker stopped", Mark::Signalled),
];
