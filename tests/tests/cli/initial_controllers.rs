//! Tests the command `initial-controllers`.

use std::collections::BTreeSet;

use krabka_format_tests::command_line::{CLUSTER, codes, run_line};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, schema};
use serde_json::Value;

/// `run_line` expands `@/` to the directory of the test.
const COMMAND: &str = "initial-controllers @/c1 @/c2 @/c3";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            builds_usable_voters_from_configurations,
            builds_voters_from_addresses,
            refuses_files_that_disagree,
            names_a_controller_without_a_file
        ]
    )
}

/// Writes the files of three controllers. The third ends with `lines`.
fn write_files(context: &Context, lines: &str) {
    for id in 1..=3 {
        let file = format!(
            "process.roles=controller\nnode.id={id}\nlisteners=CONTROLLER://:9093\n\
             advertised.listeners=CONTROLLER://c{id}:9093\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.bootstrap.servers=c1:9093,c2:9093,c3:9093\nlog.dirs=/data\n{}",
            if id == 3 { lines } else { "" }
        );
        context.write(&format!("c{id}"), file);
    }
}

/// Splits the printed value into addresses and directory ids.
fn entries(stdout: &str) -> (Vec<&str>, Vec<&str>) {
    let entries = stdout.trim_end().split(',');
    entries.map(|entry| entry.rsplit_once(':').unwrap()).unzip()
}

fn builds_usable_voters_from_configurations(context: &Context) {
    write_files(context, "");
    let run = run_line(context, COMMAND);
    run.assert_code(0).assert_stderr("");
    let (addresses, directory_ids) = entries(&run.stdout);
    assert_eq!(addresses, ["1@c1:9093", "2@c2:9093", "3@c3:9093"]);
    let again = run_line(context, COMMAND);
    let all_ids: BTreeSet<&str> = entries(&again.stdout)
        .1
        .into_iter()
        .chain(directory_ids.clone())
        .collect();
    assert_eq!(all_ids.len(), 6);
    for (id, directory_id) in (1..).zip(directory_ids) {
        let flags =
            format!("--kafka-version 4.3.1 --strict -t {CLUSTER} --node-id {id} --log-dir @/d{id}");
        run_line(context, &format!("{flags} -I {}", run.stdout)).assert_code(0);
        assert_eq!(
            context.meta_properties(&format!("d{id}"))["directory.id"],
            directory_id
        );
    }
}

fn builds_voters_from_addresses(context: &Context) {
    let run = run_line(
        context,
        "initial-controllers --json 2@[fd00::2]:9093,1@c1:19093 3@10.0.0.3:9093",
    );
    let result: Value = serde_json::from_str(&run.assert_code(0).stdout).unwrap();
    schema::assert_valid("initial-controllers", &result);
    let (addresses, directory_ids) = entries(result["initialControllers"].as_str().unwrap());
    assert_eq!(
        addresses,
        [
            "1@c1:19093",
            "2@[fd00:0:0:0:0:0:0:2]:9093",
            "3@10.0.0.3:9093"
        ]
    );
    assert_eq!(result["voters"][1]["host"], "fd00:0:0:0:0:0:0:2");
    assert_eq!(result["voters"][1]["directoryId"], directory_ids[1]);
    for (values, exit) in [
        ("1@c1:9093 1@c2:9093", 3),
        ("1@c1:9093 2@C1:9093", 3),
        ("1@0.0.0.0:9093", 2),
        ("1@c1:0", 2),
        ("x@c1:9093", 2),
        ("1@c1:9093:hV1n8sJ2R0eK4pL6tC9zXg", 2),
        ("1@c1", 2),
        ("@/absent", 4),
    ] {
        run_line(context, &format!("initial-controllers {values}"))
            .assert_code(exit)
            .assert_stdout("");
    }
}

fn refuses_files_that_disagree(context: &Context) {
    for (lines, code) in [
        ("node.id=2", "node-id-repeated"),
        (
            "advertised.listeners=CONTROLLER://c2:9093",
            "address-advertised-twice",
        ),
        (
            "controller.quorum.bootstrap.servers=other:9093",
            "voter-sets-differ",
        ),
        ("controller.quorum.voters=3@c3:9093", "quorum-modes-mixed"),
        (
            "listeners=RAFT://c3:9093\nadvertised.listeners=RAFT://c3:9093\ncontroller.listener.names=RAFT",
            "listener-names-differ",
        ),
        (
            "advertised.listeners=CONTROLLER://:9093",
            "server-properties",
        ),
    ] {
        write_files(context, lines);
        let run = run_line(context, COMMAND);
        run.assert_code(if code == "server-properties" { 2 } else { 3 });
        // Each appended line gets a note if it replaces an earlier one. Only the voters are new.
        let replacing = lines
            .lines()
            .filter(|line| !line.starts_with("controller.quorum.voters"));
        let mut expected = vec!["repeated-key"; replacing.count()];
        expected.push(code);
        assert_eq!(codes(run.assert_stdout("")), expected, "{run}");
    }
}

fn names_a_controller_without_a_file(context: &Context) {
    write_files(context, "");
    let run = run_line(context, "initial-controllers @/c1 @/c2");
    run.assert_code(0)
        .assert_stderr_contains("c3:9093, which is not in the list");
}
