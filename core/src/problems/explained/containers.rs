//! The codes of `check` about containers and pods.

use super::{Row, Section};
use crate::Code;

pub(super) const CONTAINERS: Section = Section {
    title: "Compose and Kubernetes",
    introduction: "`check` finds these in [containers](CONFIGURATION.md#containers).",
    rows: &[
        Row {
            codes: &[Code::HostUnknown],
            meaning: "The host of a voter or a listener is no name of its container.",
            help: "Write the name of its service, or `POD.SERVICE`.",
        },
        Row {
            codes: &[Code::HostUnlikely],
            meaning: "A note: the host is no name of a service, but may be that of the machine \
                      that publishes the port.",
            help: "Write the name of the service.",
        },
        Row {
            codes: &[Code::NoCommonNetwork],
            meaning: "A node names another one with which it shares no network.",
            help: "Put all nodes into one network.",
        },
        Row {
            codes: &[Code::DirectoryShared],
            meaning: "Two nodes have the same directory on a volume.",
            help: "Keep the volume for the node whose id is in its `meta.properties`, and give \
                   the other one a new volume.",
        },
        Row {
            codes: &[Code::VolumeOfRoot],
            meaning: "A note: Docker creates a volume for root if the image lacks its path.",
            help: "For a new node, mount it where the note says. Otherwise, give it to the image's \
                   user.",
        },
        Row {
            codes: &[Code::VolumeHidden],
            meaning: "The image declares a `VOLUME` below the mounted volume. Each container gets an \
                      empty volume there, so the data does not reach the mounted one.",
            help: "Save the data before the container is removed. Then mount a volume at exactly \
                   the path of the `VOLUME`.",
        },
        Row {
            codes: &[Code::ProbeFails],
            meaning: "A probe, or a health check that a service waits for, asks an address at \
                      which the node does not answer.",
            help: "Give it the host and the port of a broker's listener.",
        },
        Row {
            codes: &[Code::ManifestFile],
            meaning: "Kubernetes refuses the manifest, or it is beyond the \
                      [limits](CONFIGURATION.md#limits) of `check`.",
            help: "Correct the line.",
        },
        Row {
            codes: &[Code::ServiceMismatch],
            meaning: "The Service of these pods does not lead from this host and port to the node.",
            help: "Correct the Service, or the host.",
        },
        Row {
            codes: &[Code::ServiceUnclear],
            meaning: "A note: a Service leads to a controller only once its pod is ready, which \
                      may be too late.",
            help: "Set `publishNotReadyAddresses: true`.",
        },
        Row {
            codes: &[Code::NameNeedsReadiness],
            meaning: "A majority of the voters cannot be reached until their pods are ready, and no \
                      pod is ready until there is a leader.",
            help: "Set what the message names.",
        },
        Row {
            codes: &[Code::ServiceVariable],
            meaning: "A Service named `kafka` gives each pod `KAFKA_PORT`, on which \
                      Confluent's start script ends.",
            help: "Set `enableServiceLinks: false`, or rename the Service.",
        },
        Row {
            codes: &[Code::FormatMismatch],
            meaning: "The init container formats for another broker, release, node, directory or \
                      quorum than the node after it has.",
            help: "Correct the arguments of the init container.",
        },
        Row {
            codes: &[Code::FormatDiffers],
            meaning: "A note: the same, but the node starts, and loses nothing that is seeded.",
            help: "Correct them nevertheless.",
        },
    ],
};
