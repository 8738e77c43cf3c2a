//! The texts that show how far a start has come.

/// The programs that begin a start, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// The start script of an image.
    Script,
    /// A JVM of Kafka: the formatter's, or the node's.
    Java,
    /// The node, which has accepted its configuration.
    Node,
}

/// What a line says about the start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mark {
    Begins(Stage),
    /// The node has no metadata yet. A controller logs that it has started all the same.
    LacksLeader,
    HasLeader,
    Started,
    /// The process ends by itself.
    Dies,
    /// The process is told to end.
    Signalled,
}

pub(crate) const MARKS: &[(&str, Mark)] = &[
    ("===> User", Mark::Begins(Stage::Script)),
    ("Welcome to the Bitnami kafka", Mark::Begins(Stage::Script)),
    ("STRIMZI_BROKER_ID=", Mark::Begins(Stage::Script)),
    (
        "kafka:type=kafka.Log4jController",
        Mark::Begins(Stage::Java),
    ),
    ("Registered signal handlers", Mark::Begins(Stage::Node)),
    ("still don't know the high water", Mark::LacksLeader),
    ("finished catching up to the", Mark::HasLeader),
    ("Kafka Server started", Mark::Started),
    ("Exiting Kafka", Mark::Dies),
    ("Encountered fatal fault", Mark::Dies),
    ("Fatal error during", Mark::Dies),
    ("Shutdown broker because", Mark::Dies),
    ("Terminating due to java.lang", Mark::Dies),
    ("A fatal error has been detected", Mark::Dies),
    ("Terminating process due to signal", Mark::Signalled),
];
