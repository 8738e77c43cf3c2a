//! Explanations of the codes that `check` reports for containers and pods.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const CONTAINERS: Section = Section {
    title: "Compose and Kubernetes",
    introduction: "`check` finds these in [containers](check.md#containers).",
    rows: &[
        ExplainedCodes {
            codes: &[Code::HostUnknown],
            meaning: "The host of a voter or a listener does not resolve to its container.",
            help: "Use the service name, or `POD.SERVICE`.",
        },
        ExplainedCodes {
            codes: &[Code::HostUnlikely],
            meaning: "A note: the host is not a service name, but may be the machine that \
                      publishes the port.",
            help: "Use the service name.",
        },
        ExplainedCodes {
            codes: &[Code::NoCommonNetwork],
            meaning: "A node must connect to another node, but they share no network.",
            help: "Attach all nodes to the same network.",
        },
        ExplainedCodes {
            codes: &[Code::DirectoryShared],
            meaning: "Two nodes have the same directory on a volume.",
            help: "Keep the volume for the node whose id is in its `meta.properties`, and give \
                   the other one a new volume.",
        },
        ExplainedCodes {
            codes: &[Code::VolumeOfRoot],
            meaning: "A note: if the mount path does not exist in the image, Docker creates the \
                      volume with root as its owner.",
            help: "For a new node, mount the volume where the note says. Otherwise, `chown` it \
                   to the image's user.",
        },
        ExplainedCodes {
            codes: &[Code::VolumeHidden],
            meaning: "The image declares a `VOLUME` below the mounted volume. Each container gets an \
                      empty volume there, so the data does not reach the mounted one.",
            help: "Save the data before the container is removed. Then mount a volume at exactly \
                   the path of the `VOLUME`.",
        },
        ExplainedCodes {
            codes: &[Code::LostAndFound],
            meaning: "A note: a log directory is the root of a PVC. On ext4, it contains \
                      `lost+found`, which stops a broker.",
            help: "For a new node, mount the PVC with a `subPath`. Do not change the paths of a \
                   node that has run: it would start empty.",
        },
        ExplainedCodes {
            codes: &[Code::NotWritable],
            meaning: "The start script or the node cannot write: a mount or the root file system \
                      is read-only, or the container does not run as the [image's \
                      user](check.md#images).",
            help: "Run the container as the image's user, and mount a writable volume at the named \
                   path.",
        },
        ExplainedCodes {
            codes: &[Code::UserRefused],
            meaning: "With `runAsNonRoot`, Kubernetes needs a numeric, non-root user id.",
            help: "Set `runAsUser` to the uid of the image's user.",
        },
        ExplainedCodes {
            codes: &[Code::ImageHidden],
            meaning: "A mount hides Kafka itself, or the start script.",
            help: "Mount only the data directory, or individual files.",
        },
        ExplainedCodes {
            codes: &[Code::FileNotMounted],
            meaning: "The container lacks a key store, a JAAS file or an agent that the node opens.",
            help: "Mount the file, and configure the path that it has inside the container.",
        },
        ExplainedCodes {
            codes: &[Code::JavaOptions],
            meaning: "The JVM rejects its options, or the heap is too small for the node.",
            help: "Correct the variable. In Compose's list syntax, quotes after the `=` are part \
                   of the value.",
        },
        ExplainedCodes {
            codes: &[Code::MemoryLimit],
            meaning: "The container's memory limit is too low for a node to start.",
            help: "Raise the limit. In Kubernetes, `512m` is half a byte: write `512Mi`.",
        },
        ExplainedCodes {
            codes: &[Code::HeapAboveLimit],
            meaning: "A note: the node starts, but its heap may grow beyond the container's limit.",
            help: "Set `-Xmx` to at most half of the limit.",
        },
        ExplainedCodes {
            codes: &[Code::ImageWithdrawn],
            meaning: "A note: users report that the registry no longer has this tag. `check` \
                      does not contact the registry.",
            help: "If the pull fails, use `bitnamilegacy/kafka` or a mirror.",
        },
        ExplainedCodes {
            codes: &[Code::PortTaken],
            meaning: "The port is already in use by JMX, an agent, another node or another \
                      service.",
            help: "Use a separate port for each.",
        },
        ExplainedCodes {
            codes: &[Code::ProbeFails],
            meaning: "A probe, or a health check that a service waits for, connects to an \
                      address where the node does not respond, or runs a tool that the image \
                      lacks.",
            help: "Use the host and port of a broker listener, and the tool's [name in that \
                   image](check.md#images).",
        },
        ExplainedCodes {
            codes: &[Code::NeverHealthy],
            meaning: "A health check runs a tool that the image lacks, but nothing waits for it.",
            help: "Use the tool's [name in that image](check.md#images).",
        },
        ExplainedCodes {
            codes: &[Code::ManifestFile],
            meaning: "Kubernetes rejects the manifest, or it exceeds the \
                      [limits](check.md#limits) of `check`.",
            help: "Correct the line.",
        },
        ExplainedCodes {
            codes: &[Code::ServiceMismatch],
            meaning: "The pods' Service does not route this host and port to the node.",
            help: "Correct the Service, or the host.",
        },
        ExplainedCodes {
            codes: &[Code::ServiceUnclear],
            meaning: "A note: a Service routes to a controller only once its pod is ready, which \
                      may be too late.",
            help: "Set `publishNotReadyAddresses: true`.",
        },
        ExplainedCodes {
            codes: &[Code::NameNeedsReadiness],
            meaning: "A majority of the voters cannot be reached until their pods are ready, and no \
                      pod is ready until there is a leader.",
            help: "Set `publishNotReadyAddresses: true` on the Service, or `podManagementPolicy: \
                   Parallel` on the StatefulSet, as the message says.",
        },
        ExplainedCodes {
            codes: &[Code::ServiceVariable],
            meaning: "A Service named `kafka` sets `KAFKA_PORT` in each pod, which makes \
                      Confluent's start script exit.",
            help: "Set `enableServiceLinks: false`, or rename the Service.",
        },
        ExplainedCodes {
            codes: &[Code::FormatMismatch],
            meaning: "The init container and its node disagree on the broker (Kafka or krabka), \
                      the metadata.version, an id, a directory or the quorum. Or the init \
                      container's image, user, files or flags prevent it from formatting for the \
                      node.",
            help: "Correct the arguments of the init container.",
        },
        ExplainedCodes {
            codes: &[Code::FoundingUnguarded],
            meaning: "A format sets initial controllers at each start, so a majority of empty volumes \
                      bootstraps a new cluster. With `--standalone`, one empty volume does.",
            help: "Add [`--found-until` and `--replaced-nodes`](../guide/format.md#format-at-every-start), or \
                   [their variables](../guide/format.md#if-you-cannot-edit-the-command).",
        },
        ExplainedCodes {
            codes: &[Code::FormatDiffers],
            meaning: "A note: the format flags differ from the node's configuration. No \
                      bootstrap record is lost, but voters with wrong ports elect no leader.",
            help: "Correct the arguments of the format command.",
        },
    ],
};
