//! Tests that refusals name the flag and the value that are refused. For a credential or an access
//! control entry, they give its number instead of the value. If another flag would allow the value,
//! they name that flag too. If Kafka has a message for the case, Kafka's message comes first.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use crate::decisions::support::{
    assert_line_refused, assert_notes, assert_refused, error_lines, node_arguments,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            a_refusal_names_the_flag_and_its_value,
            a_usage_error_names_the_flag_and_its_value,
        ]
    )
}

fn a_refusal_names_the_flag_and_its_value(context: &Context) {
    let unstable = "--unstable-feature-versions-enable";
    for (flags, code, cause, parts) in [
        (
            &["-r4.4"][..],
            5,
            "Unknown metadata.version '4.4'.",
            &["--release-version 4.4", unstable][..],
        ),
        (
            &["-r4.5-IV0"],
            5,
            "Unknown metadata.version",
            &["--release-version 4.5-IV0", unstable],
        ),
        (
            &["-r9.9"],
            5,
            "Unknown metadata.version '9.9'.",
            &["'9.9' of --release-version"],
        ),
        (
            &["-fmetadata.version=31"],
            5,
            "metadata.version 4.4-IV0 is not yet stable.",
            &["--feature metadata.version=31", unstable],
        ),
        (
            &["-fmetadata.version=33"],
            5,
            "No MetadataVersion with feature level 33.",
            &["--feature metadata.version=33", unstable],
        ),
        (
            &["-fmetadata.version=99"],
            5,
            "No MetadataVersion with feature level 99.",
            &["'metadata.version=99' of --feature"],
        ),
        (
            &["-fshare.version=2"],
            5,
            "No feature:share.version with feature level 2",
            &["--feature share.version=2", unstable],
        ),
        (
            &[unstable, "-fshare.version=3"],
            5,
            "No feature:share.version with feature level 3",
            &["'share.version=3' of --feature"],
        ),
        // Kafka checks the levels before it looks for repetitions.
        (
            &["-fshare.version=2", "-fshare.version=1"],
            5,
            "No feature:share.version with feature level 2",
            &["--feature share.version=2", unstable],
        ),
        (
            &["-fmetadata.version=99", "-fmetadata.version=30"],
            5,
            "No MetadataVersion with feature level 99.",
            &["'metadata.version=99' of --feature"],
        ),
        (
            &["-fx=1"],
            5,
            "Unsupported feature: x.",
            &["'x=1' of --feature"],
        ),
        (
            &["-r3.9", "-feligible.leader.replicas.version=1"],
            5,
            "eligible.leader.replicas.version could not be set to 1",
            &[
                "--feature eligible.leader.replicas.version=1",
                "--release-version 4.0-IV1",
            ],
        ),
        (
            &["-I1@a:1:AQIDBAUGBwgJCgsMDQ4PEA, 2@b"],
            4,
            "No colon following hostname could be found.",
            &["'2@b' of --initial-controllers"],
        ),
        (
            &["-I,"],
            4,
            "No voters given.",
            &["',' of --initial-controllers"],
        ),
        (
            &["-r3.4", "-SSCRAM-SHA-256=[name=a,password=p]"],
            5,
            "SCRAM is only supported in metadata.version 3.5-IV2 or later.",
            &["--add-scram", "--release-version 3.5-IV2"],
        ),
        (
            &["-SSCRAM-SHA-256=[name=a,password=p]", "-SSCRAM-SHA-256=x"],
            2,
            "Expected configuration string to start with [",
            &["number 2 of --add-scram"],
        ),
        (
            &["--add-acl=x"],
            2,
            "--add-acl: malformed pair: x",
            &["number 1 of --add-acl"],
        ),
    ] {
        let run = assert_refused(context, &["d"], flags, code);
        let [found] = error_lines(&run)[..] else {
            panic!("there is not exactly one cause\n{run}")
        };
        assert!(found.starts_with(cause), "{cause}\n{run}");
        let mut notes = vec![parts];
        if STABLE_IN_LATER_KRABKA.contains(&flags) {
            notes.push(&["--krabka-version"]);
        }
        assert_notes(&run, &notes);
    }
}

const STABLE_IN_LATER_KRABKA: [&[&str]; 4] = [
    &["-r4.4"],
    &["-fmetadata.version=31"],
    &["-fmetadata.version=33"],
    &["-fshare.version=2"],
];

fn a_usage_error_names_the_flag_and_its_value(context: &Context) {
    for (flags, parts) in [
        (&["--node-id=-7"][..], &["'-7'", "--node-id"][..]),
        (&["--metadata-log-dir= "], &["' '", "--metadata-log-dir"]),
        (&["-tfoo"], &["'foo'", "--cluster-id"]),
        (&["--directory-id=foo"], &["'foo'", "--directory-id"]),
        (&["-fx"], &["'x'", "--feature"]),
        (
            &["--controller-listener=h"],
            &["'h'", "--controller-listener"],
        ),
        (
            &["--controller-listener-name=a b"],
            &["'a b'", "--controller-listener-name"],
        ),
        (
            &["--add-scram-file=/not/there"],
            &["/not/there", "--add-scram-file"],
        ),
        (
            &["--add-scram-file="],
            &["an empty path", "--add-scram-file"],
        ),
    ] {
        let line = node_arguments(context, &["d"], flags);
        let is_node_id = flags[0].starts_with("--node-id");
        let line: Vec<String> = line
            .into_iter()
            .filter(|argument| !(is_node_id && argument == "--node-id=1"))
            .collect();
        let run = assert_line_refused(context, &line, 2);
        for part in parts {
            assert!(run.stderr.contains(part), "{part}\n{run}");
        }
    }
}
