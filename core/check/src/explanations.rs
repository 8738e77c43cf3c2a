//! Explains the codes that group the named rules of this crate.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Explanation;

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::UnsafeChange],
        meaning: "`check --against`: the edit stops a node on its disks, or loses its data.",
        advice: "Undo the edit, or [make it safely](../guide/ci.md#change-a-running-cluster). Accept \
                 a deliberate reset with `--ignore`.",
    },
    Explanation {
        codes: &[Code::ChangeNeedsStep],
        meaning: "`check --against`: the edit is safe only after a step that the files cannot show.",
        advice: "Take the step that the finding names, and then accept it with `--ignore`.",
    },
    Explanation {
        codes: &[Code::ChangeWithoutEffect],
        meaning: "`check --against`: the edit changes a format, which skips a formatted node.",
        advice: "Make the change with the tool that the finding names.",
    },
    Explanation {
        codes: &[Code::HostUnknown],
        meaning: "The host of a voter or a listener does not resolve to its container.",
        advice: "Use the service name, or `POD.SERVICE`.",
    },
    Explanation {
        codes: &[Code::HostUnlikely],
        meaning: "A note: the host is not a service name, but may be the machine that publishes \
                  the port.",
        advice: "Use the service name.",
    },
    Explanation {
        codes: &[Code::NoCommonNetwork],
        meaning: "A node must connect to another node, but they share no network.",
        advice: "Attach all nodes to the same network.",
    },
    Explanation {
        codes: &[Code::DirectoryShared],
        meaning: "Two nodes have the same directory on a volume.",
        advice: "Keep the volume for the node whose id is in its `meta.properties`, and give the \
                 other one a new volume.",
    },
    Explanation {
        codes: &[Code::LostAndFound],
        meaning: "A note: a log directory is the root of a PVC. On ext4, it contains `lost+found`, \
                  which stops a broker.",
        advice: "For a new node, mount the PVC with a `subPath`. Do not change the paths of a node \
                 that has run: it would start empty.",
    },
    Explanation {
        codes: &[Code::NotWritable],
        meaning: "The start script or the node cannot write: a mount or the root file system is \
                  read-only, or the container does not run as the [image's user](check.md#images).",
        advice: "Run the container as the image's user, and mount a writable volume at the named \
                 path.",
    },
    Explanation {
        codes: &[Code::UserRefused],
        meaning: "With `runAsNonRoot`, Kubernetes needs a numeric, non-root user id.",
        advice: "Set `runAsUser` to the uid of the image's user.",
    },
    Explanation {
        codes: &[Code::ImageHidden],
        meaning: "A mount hides Kafka itself, or the start script.",
        advice: "Mount only the data directory, or individual files.",
    },
    Explanation {
        codes: &[Code::FileNotMounted],
        meaning: "The container lacks a key store, a JAAS file or an agent that the node opens.",
        advice: "Mount the file, and configure the path that it has inside the container.",
    },
    Explanation {
        codes: &[Code::JavaOptions],
        meaning: "The JVM rejects its options, or the heap is too small for the node.",
        advice: "Correct the variable. In Compose's list syntax, quotes after the `=` are part of \
                 the value.",
    },
    Explanation {
        codes: &[Code::MemoryLimit],
        meaning: "The container's memory limit is too low for a node to start.",
        advice: "Raise the limit. In Kubernetes, `512m` is half a byte: write `512Mi`.",
    },
    Explanation {
        codes: &[Code::HeapAboveLimit],
        meaning: "A note: the node starts, but its heap may grow beyond the container's limit.",
        advice: "Set `-Xmx` to at most half of the limit.",
    },
    Explanation {
        codes: &[Code::ImageWithdrawn],
        meaning: "A note: users report that the registry no longer has this tag. `check` does not \
                  contact the registry.",
        advice: "If the pull fails, use `bitnamilegacy/kafka` or a mirror.",
    },
    Explanation {
        codes: &[Code::PortTaken],
        meaning: "The port is already in use by JMX, an agent, another node or another service.",
        advice: "Use a separate port for each.",
    },
    Explanation {
        codes: &[Code::ProbeFails],
        meaning: "A probe, or a health check that a service waits for, connects to an address \
                  where the node does not respond, or runs a tool that the image lacks.",
        advice: "Use the host and port of a broker listener, and the tool's [name in that \
                 image](check.md#images).",
    },
    Explanation {
        codes: &[Code::NeverHealthy],
        meaning: "A health check runs a tool that the image lacks, but nothing waits for it.",
        advice: "Use the tool's [name in that image](check.md#images).",
    },
    Explanation {
        codes: &[Code::ManifestFile],
        meaning: "Kubernetes rejects the manifest, or it exceeds the [limits](check.md#limits) of \
                  `check`.",
        advice: "Correct the line.",
    },
    Explanation {
        codes: &[Code::ServiceMismatch],
        meaning: "The pods' Service does not route this host and port to the node.",
        advice: "Correct the Service, or the host.",
    },
    Explanation {
        codes: &[Code::ServiceUnclear],
        meaning: "A note: a Service routes to a controller only once its pod is ready, which may \
                  be too late.",
        advice: "Set `publishNotReadyAddresses: true`.",
    },
    Explanation {
        codes: &[Code::NameNeedsReadiness],
        meaning: "A majority of the voters cannot be reached until their pods are ready, and no \
                  pod is ready until there is a leader.",
        advice: "Set `publishNotReadyAddresses: true` on the Service, or `podManagementPolicy: \
                 Parallel` on the StatefulSet, as the message says.",
    },
    Explanation {
        codes: &[Code::ServiceVariable],
        meaning: "A Service named `kafka` sets `KAFKA_PORT` in each pod, which makes Confluent's \
                  start script exit.",
        advice: "Set `enableServiceLinks: false`, or rename the Service.",
    },
    Explanation {
        codes: &[Code::ClusterIdMissing],
        meaning: "The first command line has no cluster id, so its node would generate a new one.",
        advice: "Generate an id with `krabka-format random-uuid`, and pass it to all nodes.",
    },
    Explanation {
        codes: &[Code::SeveralStandalone],
        meaning: "Several nodes have `--standalone`. Each of these nodes would start its own \
                  cluster.",
        advice: "Keep `--standalone` on one node, and pass `--no-initial-controllers` to the \
                 others.",
    },
    Explanation {
        codes: &[Code::LayoutsMixed],
        meaning: "Some nodes are formatted for Apache Kafka, and others for krabka.",
        advice: "Pass `--kafka-version` to all nodes if they run Apache Kafka, and to none if they \
                 run krabka.",
    },
    Explanation {
        codes: &[Code::FeaturesMismatch, Code::SeedsMismatch],
        meaning: "Nodes without `--no-initial-controllers` differ in feature levels, \
                  metadata.version, credentials or ACLs. Or a joining Kafka node has a newer \
                  metadata.version.",
        advice: "Pass the same flags to these nodes.",
    },
    Explanation {
        codes: &[Code::AuthorizerMissing],
        meaning: "`check`: a node has no authorizer, although another node of its cluster has one. \
                  It allows every request.",
        advice: "Set the same `authorizer.class.name` on all brokers and controllers.",
    },
    Explanation {
        codes: &[Code::AddressAdvertisedTwice],
        meaning: "`check`: two nodes advertise the same host and port.",
        advice: "Give each node its own address in `advertised.listeners`.",
    },
];
