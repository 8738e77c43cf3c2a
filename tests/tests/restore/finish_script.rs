//! Tests `finish.sh` and the data that a restore kit stores for it. `scripts/finish-jar check`
//! tests the Java program's decisions, and the suite `recovery` runs it against real nodes.

use krabka_format_disks::repair::Machine;
use krabka_format_disks::restore::{self, PlanOptions, Step};
use krabka_format_formatter::filesystem::{Fault, Filesystem, Opened};
use krabka_format_tests::dumped::CapturedDump;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::CountingEntropy;
use krabka_format_tests::stopped_cluster::{STAGES, disk_with};

use crate::Cluster;

/// Replaces `kafka-run-class`, and prints its arguments and environment.
const RUNNER: &str = "#!/bin/sh\nprintf '[%s]' \"$@\"; echo; env; exit \"${STATUS:-0}\"\n";

fn planned_cluster() -> Cluster {
    let cluster = Cluster::unpack("txn-4.4.0");
    cluster.0.write("my kafka/bin/kafka-run-class", RUNNER);
    cluster.shell("chmod +x 'my kafka'/bin/*; collect 3 4; restore plan kit");
    cluster
}

#[test]
fn the_launcher_drops_the_brokers_options_and_keeps_those_of_clients() {
    let cluster = planned_cluster();
    let kept =
        r#"-Djava.security.auth.login.config=/jaas -Djavax.net.ssl.keyStorePassword="a  * $b""#;
    let options = format!(
        "-javaagent:\"/an agent.jar\"=7071 -Xms6g {kept}\n-agentlib:jdwp=address=5005 \
         -Dcom.sun.management.jmxremote.port=9999 \"-Xlog:gc:/a log\" -XX:+UseG1GC"
    );
    for name in [
        "KAFKA_OPTS",
        "JAVA_TOOL_OPTIONS",
        "JDK_JAVA_OPTIONS",
        "_JAVA_OPTIONS",
    ] {
        let output = cluster.shell(&format!(
            "KAFKA_HOME='my kafka' JMX_PORT=9999 KAFKA_JMX_OPTS=x KAFKA_DEBUG=y KAFKA_LOG4J_OPTS=z \
             KAFKA_HEAP_OPTS=-Xmx6g CLASSPATH='/plugins/*' {name}='{options}' sh kit/finish.sh"
        ));
        let variable = |name: &str| {
            output
                .lines()
                .find_map(|line| line.strip_prefix(name)?.strip_prefix('='))
        };
        assert_eq!(variable(name), Some(kept));
        assert_eq!(variable("KAFKA_HEAP_OPTS"), Some("-Xmx256m"));
        assert!(
            variable("CLASSPATH")
                .unwrap()
                .ends_with("/kit/finish.jar:/plugins/*")
        );
        for dropped in [
            "JMX_PORT",
            "KAFKA_JMX_OPTS",
            "KAFKA_DEBUG",
            "KAFKA_LOG4J_OPTS",
        ] {
            assert_eq!(variable(dropped), None, "{dropped}");
        }
    }
}

#[test]
fn the_launcher_passes_arguments_and_the_exit_code() {
    let cluster = planned_cluster();
    let command = r#"PATH="$PWD/my kafka/bin:$PATH" KAFKA_HOME= STATUS=3 sh kit/finish.sh --keep-group 'a *'"#;
    cluster
        .0
        .bash(command)
        .assert_output(3, "/kit][--keep-group][a *]");
    cluster.shell("rm kit/finish.jar");
    cluster
        .0
        .bash(command)
        .assert_output(2, "finish.jar and finish.facts together");
}

/// By the ledger of these disks, `half-0` ends with an open transaction at the offsets 6 to 10.
#[test]
fn the_facts_have_ends_and_transactions_under_a_checksum() {
    planned_cluster().shell(
        r#"id=$(sed -n 's/^topic_id: //p' n3/half-0/partition.metadata)
        grep -E "^topic half $id 11( |$)" kit/finish.facts
        grep -Ex 'open half 0 [0-9]+ 6 10' kit/finish.facts
        test "$(tail -n 1 kit/finish.facts)  -" = "sha256 $(sed '$d' kit/finish.facts | sha256sum)""#,
    );
}

/// Broker 6 was fenced, and has the only replica of partition 0. Broker 4 is current, and has the
/// other partition and the share state.
#[test]
fn the_plan_and_the_facts_name_lost_group_offsets() {
    let cluster = Cluster::unpack("dedicated-4.4.0");
    cluster.shell("collect 4 6; restore plan kit --lost-brokers 5");
    cluster.shell("grep -F 'hashCode()) % 2' kit/forecast.txt");
    let incomplete = || cluster.shell("sed -n 's/^incomplete //p' kit/finish.facts");
    assert_eq!(incomplete(), "__consumer_offsets 0\n");
    cluster.shell("restore plan kit --lost-brokers 5 --from-backups");
    assert_eq!(
        incomplete(),
        "__consumer_offsets 0\n__consumer_offsets 1\n__share_group_state 0\n"
    );
}

#[test]
fn verify_names_a_damaged_file_of_the_script() {
    let cluster = planned_cluster();
    for name in ["finish.sh", "finish.jar", "finish.facts"] {
        cluster.shell(&format!("restore plan kit; truncate -s -1 kit/{name}"));
        let error = &cluster.restore_json("verify kit")["error"];
        assert!(error["message"].to_string().contains(name), "{error}");
    }
}

/// A library user's file system, which forwards only the documented method.
struct Wrapper(SimulatedFilesystem);

impl Filesystem for Wrapper {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        self.0.open(path)
    }
}

#[test]
fn a_wrapper_of_a_file_system_can_plan() {
    let filesystem = Wrapper(disk_with(&STAGES[2]));
    let mut machine = Machine {
        filesystem: &filesystem,
        open_linked: &|_| unreachable!("the kit has no link"),
        entropy: &mut CountingEntropy(0),
        now_ms: 0,
        output: &mut CapturedDump::default(),
    };
    let answer = restore::run("/kit", &Step::Plan(PlanOptions::default()), &mut machine);
    assert!(answer.error.is_none(), "{}", answer.to_json());
}
