//! Tests logs that no node has written: those of a client and of systemd.

use krabka_format_tests::plain_cases;
use krabka_format_tests::storage::{ScriptOutput, assert_printed, run_in_copy};
use krabka_format_tests::suite::Suite;

use crate::seeds_and_migrations::recorded;

pub(crate) fn cases(suite: Suite) -> Suite {
    plain_cases!(
        suite,
        [
            the_log_of_a_client_gets_advice_for_a_client,
            blank_lines_after_an_exit_are_not_a_restart
        ]
    )
}

fn run(case: &str, setup: &str, arguments: &str) -> ScriptOutput {
    run_in_copy(&format!("commands/doctor/files/{case}"), setup, arguments)
}

fn the_log_of_a_client_gets_advice_for_a_client() {
    recorded()
        .bash("krabka-format doctor client.log")
        .assert_output(3, "this client's SCRAM user");
    let line = |level: &str, author: &str, text: &str| {
        format!("echo '[2026-03-02 08:00:00,000] {level} [{author}] {text}' >client.log;")
    };
    let refused =
        "Connection to node -1 failed authentication due to: Invalid username or password";
    let handshake = "Connection to node 1 failed authentication due to: SSL handshake failed";
    let down = "Connection to node 1 (a/192.0.2.1:9092) could not be established.";
    for (setup, exit, text) in [
        (
            line("ERROR", "AdminClient clientId=a", refused),
            3,
            "this client's login",
        ),
        (
            line("ERROR", "Consumer clientId=a, groupId=b", handshake),
            3,
            "this client and a broker",
        ),
        (
            line("WARN", "Producer clientId=a", down),
            4,
            "This client cannot connect",
        ),
        (
            line("INFO", "Producer clientId=a", "Cluster ID: b"),
            4,
            "Pass the log of the broker",
        ),
        (
            line("ERROR", "RaftManager id=1", refused),
            3,
            "The node cannot authenticate",
        ),
    ] {
        let output = run("client-login-a", &setup, "doctor client.log");
        assert_printed(&output, exit, text, &setup);
    }
    // A plugin of a node may have a client.
    let setup = "sed -i '20a[main] INFO a.B - [Producer clientId=metrics] Starting' server.log;";
    run("migration-left-on-a", setup, "doctor server.log")
        .assert_output(3, "waits for a migration");
}

fn blank_lines_after_an_exit_are_not_a_restart() {
    run(
        "systemd-exec-a",
        "echo '  ' >>journal.log;",
        "doctor journal.log",
    )
    .assert_output(3, "systemd cannot execute");
}
