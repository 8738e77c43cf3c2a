//! Explanations of the codes that warn about likely mistakes in a format.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const WARNINGS: Section = Section {
    title: "Formatting warnings",
    introduction: "[Format warnings](warnings.md) lists all warnings, and which of them refuse a format.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::UnsafeFormat],
            meaning: "A format would lose records, grant other access than was typed, or store a \
                      value that is plainly not the intended one. It writes nothing.",
            help: "Fix each warning. To accept one, pass `--ignore CODE`, or set \
                   `KRABKA_FORMAT_IGNORE=CODE`. Never set that variable for a warning about a disk. If a disk \
                   is not mounted, mount it. For a new or lost one, pass `--replaced-nodes ID@TIME`, or set \
                   `KRABKA_FORMAT_REPLACED_NODES`.",
        },
        ExplainedCodes {
            codes: &[Code::StrictRefusal],
            meaning: "A format with `--strict` has warnings. It writes nothing.",
            help: "Fix each warning, or add `--ignore CODE` to the format.",
        },
        ExplainedCodes {
            codes: &[Code::FormattedFor],
            meaning: "The command specifies neither Kafka nor krabka, so it writes krabka's \
                      files. Apache Kafka may not start on them, or start with other feature levels.",
            help: "Add `--kafka-version` or `--krabka-version`. For Kafka, format new directories \
                   before the node starts.",
        },
        ExplainedCodes {
            codes: &[Code::ClusterIdMalformed],
            meaning: "The cluster id is empty or `null`, has white space or quotes around it, or contains an \
                      invisible character.",
            help: "Check the variable or the file that supplies it. `krabka-format random-uuid` \
                   generates an id for a new cluster.",
        },
        ExplainedCodes {
            codes: &[Code::UnexpandedVariable],
            meaning: "An id, a path, a user, a password or an ACL contains text such as `$(NAME)`, \
                      `${NAME}` or `{{ name }}`, or a path begins with `~`.",
            help: "In a shell, use double quotes. In Kubernetes, define the variable in `env`, and \
                   write `$(NAME)`. Nothing expands variables in a credentials file. Export a variable \
                   that a config provider needs.",
        },
        ExplainedCodes {
            codes: &[Code::PastedText],
            meaning: "A path, a name, a password or a part of an ACL is in quotes, contains an \
                      invisible or control character, or is a word such as `null`.",
            help: "Correct the file or the variable that supplies it. The message names the \
                   character. Kubernetes and `--env-file` do not remove quotes, and a file from \
                   Windows ends each line with a carriage return.",
        },
        ExplainedCodes {
            codes: &[Code::EntryForNoPrincipal, Code::EntryForNoTopic],
            meaning: "An ACL has no effect: its principal has no name or a misspelled type, or no \
                      topic can have the name of its resource.",
            help: "Write `User:NAME`. For a prefix, write `Topic:PREFIX:Prefixed` without `*`.",
        },
        ExplainedCodes {
            codes: &[Code::ReplacedVoter],
            meaning: "A node that has lost its metadata log is formatted as an initial controller, so it \
                      votes with an empty log.",
            help: "Mount its disk. If that is lost, list the node in `--replaced-nodes`, and format it with \
                   `--no-initial-controllers`, or with a `--found-until` in the past.",
        },
        ExplainedCodes {
            codes: &[Code::ReplacedNodesUnguarded],
            meaning: "A note: without `--found-until`, `--replaced-nodes` cannot tell a node that \
                      has lost all its disks from a new one. A node in that list is not guarded at all.",
            help: "Add `--found-until`. Remove a node from the list once it is in sync.",
        },
        ExplainedCodes {
            codes: &[Code::NewDirectory],
            meaning: "A node that has already run gets a new log directory, and nothing proves that no \
                      disk is missing. Or a controller has a data directory, but an empty metadata log \
                      directory. Either may be the mount point of a disk that is not mounted.",
            help: "Mount the disk. If it is [new](../guide/format.md#add-a-disk), or [replaces a lost \
                   one](../guide/format.md#replace-a-lost-disk), list the node in `--replaced-nodes` for one run.",
        },
        ExplainedCodes {
            codes: &[Code::VolumeNotMounted],
            meaning: "`/etc/fstab` or a systemd mount unit declares a volume at or above a log directory, \
                      and nothing is mounted there. A node would serve none of that volume's records, and \
                      the next mount would hide what it writes.",
            help: "Mount the volume. If a node has run without it, keep a copy of the directory first. If \
                   the volume is no longer used, remove its entry.",
        },
        ExplainedCodes {
            codes: &[Code::SoleVoterLogElsewhere],
            meaning: "The only voter has its metadata log in a data directory. No node starts that way, and \
                      a start script such as Strimzi's would delete the only copy.",
            help: "Make that directory the metadata log directory again.",
        },
        ExplainedCodes {
            codes: &[Code::SoleVoterReplaced],
            meaning: "A replaced controller would wait to join a quorum, but its configuration names no \
                      other controller.",
            help: "On a single node, [start an empty cluster](../guide/format.md#replace-the-disk-of-a-single-node). \
                   Otherwise, list the other controllers in `controller.quorum.bootstrap.servers`.",
        },
        ExplainedCodes {
            codes: &[Code::DiskGuardOff],
            meaning: "A note: `KRABKA_FORMAT_IGNORE` or `--ignore` accepts a refusal about a disk, on every \
                      node that has this setting, and at every start.",
            help: "Remove the code. To replace a disk, pass `--replaced-nodes ID@TIME`, or set \
                   `KRABKA_FORMAT_REPLACED_NODES`.",
        },
        ExplainedCodes {
            codes: &[Code::VoterListRepeated],
            meaning: "`kafka-storage format` has several `--initial-controllers` with different voters. As \
                      in Kafka's tool, only the last one counts.",
            help: "Pass all voters in one comma-separated list.",
        },
        ExplainedCodes {
            codes: &[Code::AclsNotEnforced],
            meaning: "A format stores ACLs, but the node has no authorizer, so it allows every request.",
            help: "Set `authorizer.class.name` and `super.users` on all nodes, as in [the secured \
                   cluster](../guide/format.md#a-secured-cluster).",
        },
        ExplainedCodes {
            codes: &[Code::EntryForNoOperation],
            meaning: "An ACL has the operation `TwoPhaseCommit`, which Kafka has only from 4.1 on.",
            help: "Remove the entry, and add it with `kafka-acls` after the upgrade.",
        },
        ExplainedCodes {
            codes: &[Code::OwnerMismatch],
            meaning: "The directories are set up for a user or a group, but no user other than \
                      root can use all of the new files.",
            help: "Create the named directory for the node's user, and run the command as that \
                   user. Or `chown -R` it afterwards. A umask must leave the owner all permissions.",
        },
        ExplainedCodes {
            codes: &[Code::ModesUnchangeable],
            meaning: "The user cannot change the modes of its own new files. Kafka makes each \
                      snapshot read-only, so it writes none, and the metadata log grows for ever.",
            help: "On SMB, set the mount option `uid=` to the node's user.",
        },
        ExplainedCodes {
            codes: &[Code::JoinedArgument],
            meaning: "A value includes white space and then a flag, which therefore has no effect.",
            help: "Pass the flag as an argument of its own. In a YAML list, each item needs its dash.",
        },
        ExplainedCodes {
            codes: &[Code::CredentialUnusable],
            meaning: "No client can log in with a credential: Kafka rejects the user's name, or the \
                      salted password is not for this mechanism.",
            help: "Use an ASCII name. Give the password, or a salted password of the hash's length.",
        },
        ExplainedCodes {
            codes: &[Code::RelativePreopen],
            meaning: "The WASI runtime has preopened only `.`, so an absolute log directory is \
                      written below that directory.",
            help: "Preopen the absolute directory, as with `--dir /data`.",
        },
        ExplainedCodes {
            codes: &[Code::ForeignLink],
            meaning: "A user owns a symbolic link on the path, but not the directory in which root \
                      would create entries. That user may have planted the link.",
            help: "If the link is right, use its target, or give it to root with `chown -h`.",
        },
        ExplainedCodes {
            codes: &[Code::AddressOfOtherVoter],
            meaning: "The voters have this controller's address under another node id, so that \
                      voter is never reached.",
            help: "Give each voter the `node.id` of the controller at its address. A template may \
                   count from 0 in one place, and from 1 in another.",
        },
        ExplainedCodes {
            codes: &[Code::LiteralWildcard],
            meaning: "The name of a group or a transactional id in an ACL contains `*`, which is a \
                      wildcard only as the whole name.",
            help: "Use `TYPE:PREFIX:Prefixed` for a prefix, or `TYPE:*` for all names.",
        },
        ExplainedCodes {
            codes: &[Code::CredentialsIgnored],
            meaning: "SCRAM credentials or ACLs will have no effect. The node is not an initial \
                      controller or already has a metadata log, or a later credential replaces one.",
            help: "Pass each credential once to every initial controller. In a running cluster, \
                   use `kafka-configs` and `kafka-acls`.",
        },
    ],
};
