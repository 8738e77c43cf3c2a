//! Tests the notes about voters. Kafka formats nodes with the same voters, and prints no message
//! about them (`command_lines_with_voters_that_cause_a_note_are_accepted_by_kafka` of the
//! conformance tests).

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use crate::decisions::support::{CLUSTER, DIRECTORY, OTHER_DIRECTORY, assert_notes, run};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            voters_that_never_form_a_quorum_are_noted,
            prints_no_note_for_valid_voters,
            prints_a_note_about_a_controller_listener_without_effect,
        ]
    )
}

/// Returns the flag with these voters. `A` and `B` stand for two directory ids.
fn voters_flag(voters: &str) -> String {
    let voters = voters.replace(":A", &format!(":{DIRECTORY}"));
    format!("-I{}", voters.replace(":B", &format!(":{OTHER_DIRECTORY}")))
}

fn voters_that_never_form_a_quorum_are_noted(context: &Context) {
    for (number, (voters, parts)) in [
        (
            "1@h1:9093:A,2@h2:9093:A",
            &["1 and 2", "directory id", DIRECTORY][..],
        ),
        ("1@h:9093:A,2@H:9093:B", &["1 and 2", "address", "h:9093"]),
        ("2@h2:9093:A", &["node 1 is not in --initial-controllers"]),
        ("1@localhost:9093:A,2@h2:9093:B", &["voter 1 at localhost"]),
        ("1@h1:9093:A,2@:9093:B", &["voter 2 at localhost"]),
        (
            "1@127.0.0.1:9093:A,2@[::]:9093:B",
            &["voter 1 at 127.0.0.1 and voter 2 at 0:0:0:0:0:0:0:0"],
        ),
        (
            "1@0.0.0.0:9093:A,2@[::1]:9093:B",
            &["voter 1 at 0.0.0.0 and voter 2 at 0:0:0:0:0:0:0:1"],
        ),
        ("1@[[x]:9093:A", &["voter 1", "'[x'"]),
        ("1@a b:9093:A", &["voter 1", "'a b'"]),
        ("1@a\u{1b}b:9093:A", &["voter 1", "'a\\u{1b}b'"]),
        ("1@a..b:9093:A", &["voter 1", "'a..b'"]),
        ("1@10.0.0.256:9093:A", &["voter 1", "'10.0.0.256'"]),
        ("1@h:0:A", &["voter 1", "port 0"]),
    ]
    .into_iter()
    .enumerate()
    {
        let name = format!("d{number}");
        let consent = "--ignore=voters-same-directory-id,voters-same-address";
        let run = run(
            context,
            &[&name],
            &["-t", CLUSTER, &voters_flag(voters), consent],
        );
        assert_notes(run.assert_code(0), &[parts]);
    }
}

fn prints_no_note_for_valid_voters(context: &Context) {
    for (number, voters) in [
        "1@h1:9093:A,2@h2:9093:B",
        "1@h:9093:A,2@h:9094:B",
        "1@my_app-1.example.:9093:A,2@web.1:9093:B",
        "1@10.0.0.1:9093:A,2@[2001:db8::2]:9093:B",
        "1@localhost:9093:A",
    ]
    .into_iter()
    .enumerate()
    {
        let name = format!("d{number}");
        let run = run(context, &[&name], &["-t", CLUSTER, &voters_flag(voters)]);
        assert_notes(run.assert_code(0), &[]);
    }
}

fn prints_a_note_about_a_controller_listener_without_effect(context: &Context) {
    let voters = voters_flag("1@h1:9093:A");
    let mode = ["-t", CLUSTER, "--controller-listener"];
    for (number, (flags, address, is_noted)) in [
        (&[][..], "h1:9093", true),
        (&["-N"], "[::1]:9093", true),
        (&[&voters], "h2:9093", true),
        (&[&voters], "h1:9093", false),
        (&[&voters], "H1:9093", false),
        (&["-s"], "h1:9093", false),
        (&["-N", "--controller-listener-name=x"], "h1:9093", true),
    ]
    .into_iter()
    .enumerate()
    {
        let name = format!("d{number}");
        let run = run(context, &[&name], &[&mode[..], &[address], flags].concat());
        run.assert_code(0);
        let note: [&[&str]; 1] = [&["--controller-listener", ":9093 has no effect"]];
        assert_notes(&run, if is_noted { &note } else { &[] });
    }
    for flags in [
        &["--controller-listener-name=x"][..],
        &["--controller-listener-name=x", "-N"],
    ] {
        let run = run(
            context,
            &["dry"],
            &[&["-t", CLUSTER, "--dry-run"], flags].concat(),
        );
        assert_notes(&run, &[&["--controller-listener-name X has no effect"]]);
    }
    // The parser checks only the characters of the host. So an invalid host name gets a note.
    let flags = [&mode[..], &["a..b:9093", "-s"]].concat();
    let run = run(context, &["dots"], &flags);
    assert_notes(&run, &[&["--controller-listener", "'a..b'"]]);
}
