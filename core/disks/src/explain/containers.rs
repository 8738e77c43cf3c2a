//! The codes of `check` about containers and pods.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const CONTAINERS: Section = Section {
    title: "Compose and Kubernetes",
    introduction: "`check` finds these in [containers](CONFIGURATION.md#containers).",
    rows: &[
        ExplainedCodes {
            codes: &[Code::HostUnknown],
            meaning: "The host of a voter or a listener is no name of its container.",
            help: "Write the name of its service, or `POD.SERVICE`.",
        },
        ExplainedCodes {
            codes: &[Code::HostUnlikely],
            meaning: "A note: the host is no name of a service, but may be that of the machine \
                      that publishes the port.",
            help: "Write the name of the service.",
        },
        ExplainedCodes {
            codes: &[Code::NoCommonNetwork],
            meaning: "A node names another one with which it shares no network.",
            help: "Put all nodes into one network.",
        },
        ExplainedCodes {
            codes: &[Code::DirectoryShared],
            meaning: "Two nodes have the same directory on a volume.",
            help: "Keep the volume for the node whose id is in its `meta.properties`, and give \
                   the other one a new volume.",
        },
        ExplainedCodes {
            codes: &[Code::VolumeOfRoot],
            meaning: "A note: Docker creates a volume for root if the image lacks its path.",
            help: "For a new node, mount it where the note says. Otherwise, give it to the image's \
                   user.",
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
            meaning: "A note: a log directory is the root of a claim. On ext4, a broker stops on \
                      `lost+found` there.",
            help: "For a new node, mount the claim with a `subPath`. For one that has run, change no \
                   path, since it would start empty.",
        },
        ExplainedCodes {
            codes: &[Code::NotWritable],
            meaning: "The start script or the node cannot write: a mount or the root is read-only, or \
                      the user is not the [image's](CONFIGURATION.md#the-images).",
            help: "Run the container as the image's user, and mount a writable volume at the named \
                   path.",
        },
        ExplainedCodes {
            codes: &[Code::UserRefused],
            meaning: "With `runAsNonRoot`, Kubernetes needs the number of a user other than root.",
            help: "Set `runAsUser` to the number of the image's user.",
        },
        ExplainedCodes {
            codes: &[Code::ImageHidden],
            meaning: "A mount hides Kafka itself, or the start script.",
            help: "Mount only the directory for data, or single files.",
        },
        ExplainedCodes {
            codes: &[Code::FileNotMounted],
            meaning: "The container lacks a key store, a JAAS file or an agent that the node opens.",
            help: "Mount the file, and name its path in the container.",
        },
        ExplainedCodes {
            codes: &[Code::JavaOptions],
            meaning: "Java refuses its options, or their heap is too small for the node.",
            help: "Correct the variable. In the list form of Compose, quotation marks behind the `=` \
                   are a part of the value.",
        },
        ExplainedCodes {
            codes: &[Code::MemoryLimit],
            meaning: "The container's limit of memory is below what a node takes at its start.",
            help: "Raise the limit. In Kubernetes, `512m` is half a byte: write `512Mi`.",
        },
        ExplainedCodes {
            codes: &[Code::HeapAboveLimit],
            meaning: "A note: the node starts, but its heap may grow beyond the container's limit.",
            help: "Give the heap at most half of the limit.",
        },
        ExplainedCodes {
            codes: &[Code::ImageWithdrawn],
            meaning: "A note: users report that the registry no longer has this tag. No registry was asked.",
            help: "If the pull fails, use `bitnamilegacy/kafka` or a mirror.",
        },
        ExplainedCodes {
            codes: &[Code::PortTaken],
            meaning: "JMX, an agent, another node or another service has the port.",
            help: "Give each its own port.",
        },
        ExplainedCodes {
            codes: &[Code::ProbeFails],
            meaning: "A probe, or a health check that a service waits for, asks an address at which \
                      the node does not answer, or runs a tool that the image lacks.",
            help: "Give it the host and the port of a broker's listener, and name the tool as [the \
                   image](CONFIGURATION.md#the-images) has it.",
        },
        ExplainedCodes {
            codes: &[Code::NeverHealthy],
            meaning: "A note: a health check runs a tool that the image lacks, but nothing waits for it.",
            help: "Name the tool as the image has it.",
        },
        ExplainedCodes {
            codes: &[Code::ManifestFile],
            meaning: "Kubernetes refuses the manifest, or it is beyond the \
                      [limits](CONFIGURATION.md#limits) of `check`.",
            help: "Correct the line.",
        },
        ExplainedCodes {
            codes: &[Code::ServiceMismatch],
            meaning: "The Service of these pods does not lead from this host and port to the node.",
            help: "Correct the Service, or the host.",
        },
        ExplainedCodes {
            codes: &[Code::ServiceUnclear],
            meaning: "A note: a Service leads to a controller only once its pod is ready, which \
                      may be too late.",
            help: "Set `publishNotReadyAddresses: true`.",
        },
        ExplainedCodes {
            codes: &[Code::NameNeedsReadiness],
            meaning: "A majority of the voters cannot be reached until their pods are ready, and no \
                      pod is ready until there is a leader.",
            help: "Set what the message names.",
        },
        ExplainedCodes {
            codes: &[Code::ServiceVariable],
            meaning: "A Service named `kafka` gives each pod `KAFKA_PORT`, on which \
                      Confluent's start script ends.",
            help: "Set `enableServiceLinks: false`, or rename the Service.",
        },
        ExplainedCodes {
            codes: &[Code::FormatMismatch],
            meaning: "The init container formats for another broker, release, node, directory or \
                      quorum than the node after it has. Or its image, user, files or flags keep it \
                      from formatting for that node.",
            help: "Correct the arguments of the init container.",
        },
        ExplainedCodes {
            codes: &[Code::FoundingUnguarded],
            meaning: "A note: the init container names first voters at each start, so a majority of \
                      empty volumes starts a new cluster.",
            help: "Add [`--found-until` and `--replaced-nodes`](KUBERNETES.md#lost-volumes).",
        },
        ExplainedCodes {
            codes: &[Code::FormatDiffers],
            meaning: "A note: the format differs from its node, which starts and loses nothing that is seeded.",
            help: "Correct them nevertheless.",
        },
    ],
};
