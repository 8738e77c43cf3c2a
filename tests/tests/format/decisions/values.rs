//! The accepted hosts, ports and listener names, and how they are written.

use krabka_format_tests::suite::{Context, Suite};

use super::support::{CHECKPOINT, DIRECTORY, assert_refused, error_lines, read_file, run};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "writes_the_host_and_port_of_a_controller_listener",
            |context| {
                for (dir, listener, host, port) in [
                    ("a", "h1:9093", "h1", 9093),
                    ("b", "kafka-0.kafka.svc:1", "kafka-0.kafka.svc", 1),
                    ("c", "10.0.0.1:65535", "10.0.0.1", 65535),
                    // As in Kafka, `--standalone` writes `localhost` for an
                    // empty host and for 0.0.0.0.
                    ("d", ":9093", "localhost", 9093),
                    ("e", "0.0.0.0:9093", "localhost", 9093),
                ] {
                    format_standalone(context, dir, listener);
                    assert_endpoint(context, dir, "CONTROLLER", host, port);
                }
            },
        )
        // An address is written as Java's `InetAddress` spells it.
        .case("writes_the_host_without_its_brackets", |context| {
            for (dir, listener, host, port) in [
                ("a", "[2001:db8::1]:9093", "2001:db8:0:0:0:0:0:1", 9093),
                ("b", "[fd00::a]:1", "fd00:0:0:0:0:0:0:a", 1),
                ("c", "[fd00::a]:65535", "fd00:0:0:0:0:0:0:a", 65535),
            ] {
                format_standalone(context, dir, listener);
                assert_endpoint(context, dir, "CONTROLLER", host, port);
            }
        })
        .case("accepts_the_same_hosts_and_ports_for_a_voter", |context| {
            for (dir, address, host, port) in [
                ("a", "h1:9093", "h1", 9093),
                ("b", "h1:1", "h1", 1),
                ("c", "h1:65535", "h1", 65535),
                ("d", "[2001:db8::1]:9093", "2001:db8:0:0:0:0:0:1", 9093),
            ] {
                let voter = format!("1@{address}:{DIRECTORY}");
                run(context, &[dir], &["--initial-controllers", &voter]).assert_code(0);
                assert_endpoint(context, dir, "CONTROLLER", host, port);
            }
        })
        .case("an_invalid_controller_listener_exits_2", |context| {
            for listener in [
                "",
                "h1",
                "h1:",
                "h1:0",
                "h1:65536",
                "h1:-1",
                "h1:x",
                "h1: 9093",
                "h1:9093:9094",
                "::1:9093",
                "[::1]",
                "[::1]:",
                "[::1]9093",
                "[::1:9093",
                "[::1]:0",
                "[::1]:65536",
                "[h1]:9093",
                "h 1:9093",
            ] {
                let listener = format!("--controller-listener={listener}");
                let run = assert_refused(context, &["d"], &["--standalone", &listener], 2);
                run.assert_stderr_contains("--controller-listener");
            }
        })
        .case("a_voter_whose_port_is_out_of_range_exits_4", |context| {
            for port in ["-1", "65536"] {
                let voter = format!("1@h1:{port}:{DIRECTORY}");
                let run = assert_refused(context, &["d"], &["--initial-controllers", &voter], 4);
                let text = format!("Invalid port {port} in dynamic voter string.");
                assert_eq!(error_lines(&run), [text]);
            }
        })
        .case("the_listener_name_is_upper_cased", |context| {
            let voter = format!("1@h1:9093:{DIRECTORY}");
            let name = "--controller-listener-name=internal-ctl";
            run(context, &["d"], &["--initial-controllers", &voter, name]).assert_code(0);
            assert_endpoint(context, "d", "INTERNAL-CTL", "h1", 9093);
        })
}

fn format_standalone(context: &Context, dir: &str, listener: &str) {
    let listener = format!("--controller-listener={listener}");
    run(context, &[dir], &["--standalone", &listener]).assert_code(0);
}

/// Asserts that the zero checkpoint of `dir` has this endpoint: two compact
/// strings and the port, as in KIP-853's `VotersRecord`.
#[track_caller]
fn assert_endpoint(context: &Context, dir: &str, name: &str, host: &str, port: u16) {
    let mut endpoint = Vec::new();
    for text in [name, host] {
        endpoint.push(u8::try_from(text.len() + 1).unwrap());
        endpoint.extend(text.as_bytes());
    }
    endpoint.extend(port.to_be_bytes());
    let checkpoint = read_file(context, &format!("{dir}/{CHECKPOINT}"));
    let mut windows = checkpoint.windows(endpoint.len());
    assert!(
        windows.any(|window| window == endpoint),
        "{dir}: {} is not in {}",
        endpoint.escape_ascii(),
        checkpoint.escape_ascii()
    );
}
