//! Explains the errors of the command line.

use crate::code::{Code, Explanation};

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::Usage],
        meaning: "The command line does not parse.",
        advice: "The message names the argument. `--help` lists the flags.",
    },
    Explanation {
        codes: &[Code::ReleaseRequired],
        meaning: "The Kafka version was neither given nor detected.",
        advice: "Pass `--kafka-version` with the oldest Kafka version that the nodes run.",
    },
    Explanation {
        codes: &[Code::InvalidCredential, Code::ScramFileInvalid],
        meaning: "A SCRAM credential, or the named line of the file, is malformed.",
        advice: "Write each [credential](format.md#scram-credentials) as \
                 `SCRAM-SHA-512=[name=NAME,password=SECRET]`. Put a value with a comma in double \
                 quotes.",
    },
    Explanation {
        codes: &[Code::ScramFileUnreadable],
        meaning: "The credentials file cannot be read.",
        advice: "Check the path and the permissions.",
    },
    Explanation {
        codes: &[Code::ScramFileEmpty],
        meaning: "The file holds no credential. Perhaps the secret is not mounted.",
        advice: "Check the mount.",
    },
    Explanation {
        codes: &[Code::InvalidAccessControlEntry],
        meaning: "An ACL is malformed.",
        advice: "Write each [ACL](format.md#acls) as \
                 `principal=User:NAME,host=*,operation=Read,permission=Allow,resource=Topic:NAME`. \
                 Append `:Prefixed` to match a prefix.",
    },
    Explanation {
        codes: &[Code::UnknownRelease, Code::UnknownFeature],
        meaning: "The version or feature does not exist, or is not stable yet. For `doctor -c`, \
                  the node's Kafka version is unknown to this krabka-format release.",
        advice: "The message lists the choices.",
    },
    Explanation {
        codes: &[Code::ReleaseGivenTwice],
        meaning: "Both `--release-version` and `--feature metadata.version` are given.",
        advice: "Keep one of them.",
    },
    Explanation {
        codes: &[Code::UnstableMetadataVersion],
        meaning: "The `metadata.version` is not stable yet.",
        advice: "Use an older version, or `--unstable-feature-versions-enable`.",
    },
    Explanation {
        codes: &[Code::UnknownFeatureLevel, Code::UnknownMetadataVersion],
        meaning: "The feature has no such level, or the level is not stable yet.",
        advice: "`krabka-format version-mapping` prints the feature levels of a metadata.version.",
    },
    Explanation {
        codes: &[Code::RepeatedFeature, Code::RepeatedVoter],
        meaning: "A feature, or a voter's node id, is given twice.",
        advice: "Keep one of them.",
    },
    Explanation {
        codes: &[Code::QuorumModeMismatch],
        meaning: "The level of `kraft.version` does not match the quorum mode.",
        advice: "Leave out `--feature kraft.version`.",
    },
    Explanation {
        codes: &[Code::UnmetDependency],
        meaning: "A feature level needs a higher level of another feature.",
        advice: "`krabka-format feature-dependencies` prints the required levels.",
    },
    Explanation {
        codes: &[Code::ScramUnsupported],
        meaning: "The metadata.version does not support SCRAM credentials.",
        advice: "Use 3.5-IV2 or newer.",
    },
    Explanation {
        codes: &[Code::InvalidVoter, Code::NoVoters],
        meaning: "`--initial-controllers` is malformed or empty.",
        advice: "Write `ID@HOST:PORT:DIRECTORY_ID`.",
    },
    Explanation {
        codes: &[Code::ReservedVoterDirectoryId],
        meaning: "The directory id of a voter is reserved. No node starts with it.",
        advice: "Generate another id: `krabka-format random-uuid`.",
    },
    Explanation {
        codes: &[Code::VoterDirectoryIdMismatch],
        meaning: "`--directory-id` is not the id that `--initial-controllers` has for this node.",
        advice: "Use the same id in both flags.",
    },
    Explanation {
        codes: &[Code::RecordTooLong],
        meaning: "A record cannot be written: a name or the record is too long, or a Rust program \
                  passed an invalid record.",
        advice: "Shorten it, or correct the record.",
    },
];
