//! Tests that all commands treat a Kafka version newer than the known ones alike. It is not a usage
//! error, no verdict claims to have checked it, and only a node that bootstraps a cluster is
//! refused.

use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_tests::deadline;
use krabka_format_tests::golden::unpack;
use krabka_format_tests::storage::KafkaHome;

/// Each row has an exit code, expected text and a command. The variables hold flags: `$K` for the
/// newer Kafka, `$R` for the newest known metadata.version, `$T` for the cluster id, `$FOUNDER` to
/// bootstrap a quorum, and `$NEW` and `$DROP_IN` for an unformatted node. `$PAST` and `$FUTURE` are
/// deadlines.
const COMMANDS: &str = "\
0|not checked: the rules that depend|krabka-format check server.properties $K
4|not checked: the rules that depend|krabka-format check --strict server.properties $K
4|not checked: the rules that depend|kafka-storage check --strict server.properties $K
4|newer than the known ones|krabka-format check --strict compose.yaml
4|newer than the known ones|krabka-format check --strict flags.nodes
4|newer than the known ones|krabka-format check --strict drop-in.nodes $K
4|[unknown-release]|krabka-format doctor d1 d2 $K
4|[unknown-release]|krabka-format doctor -c server.properties $K
4|[unknown-release]|kafka-storage doctor -c server.properties $K
4|unknown|krabka-format doctor server.log $K
3|99a00af3|krabka-format repair --finding 99a00af3 d1 d2 $K
3|99a00af3|krabka-format repair --finding 99a00af3 -c server.properties $K
0|Found log directories|krabka-format info -c server.properties $K
0|Found log directories|kafka-storage info -c server.properties $K
0|Collected node 1|krabka-format restore collect kit -c server.properties $K
0|1@127.0.0.1:|krabka-format initial-controllers server.properties $K
5|[unknown-release]|krabka-format version-mapping $K
1|[unknown-release]|kafka-storage version-mapping $K
0|metadata.version=30|krabka-format version-mapping -r 4.3 $K
0|metadata.version=30|kafka-storage version-mapping -r 4.3 $K
0|no dependencies|krabka-format feature-dependencies -f share.version=1 $K
0|no dependencies|kafka-storage feature-dependencies -f share.version=1 $K
0|already formatted|krabka-format $K $T --node-id 1 --log-dir d1,d2 -g $FOUNDER
0|already formatted|kafka-storage format $K $T -c server.properties -g -s
0|[newer-format]|krabka-format $NEW -N
0|[newer-format]|krabka-format $NEW -I 2@c2:9093:hV1n8sJ2R0eK4pL6tC9zXg
0|[newer-format]|krabka-format $NEW $FOUNDER --found-until $PAST --replaced-nodes 1
5|--release-version NEWEST|krabka-format $NEW $FOUNDER
5|--release-version NEWEST|krabka-format $NEW
5|--release-version NEWEST|krabka-format $NEW $FOUNDER -g
5|--release-version NEWEST|krabka-format $NEW $FOUNDER --found-until $FUTURE
0|Formatted 1|krabka-format $NEW $FOUNDER $R
0|[newer-format]|kafka-storage format $DROP_IN -N
0|[newer-format]|kafka-storage format $DROP_IN -s --found-until $PAST --replaced-nodes 1
0|[newer-format]|kafka-storage format $K $T --strict -c broker.properties
1|--release-version NEWEST|kafka-storage format $DROP_IN -s
1|--release-version NEWEST|kafka-storage format $DROP_IN -s -g
0|Formatting|kafka-storage format $DROP_IN -s $R";

const BROKER: &str = "process.roles=broker
node.id=4
listeners=PLAINTEXT://:9092
controller.listener.names=CONTROLLER
controller.quorum.voters=1@c1:9093
log.dirs=new
";

#[test]
fn every_command_treats_a_newer_version_alike() {
    let newest = KafkaRelease::LATEST;
    let (major, minor) = newest.numbers();
    let newer = format!("{major}.{}.0", minor + 1);
    let variables = format!(
        "K='--kafka-version {newer}'; R='-r {}'; T='-t gTBb85_WRXu6oQgq-brTQw'
        NEW=\"$K $T --strict --node-id 1 --log-dir new\"; FOUNDER='-s --controller-listener c1:9093'
        DROP_IN=\"$K $T --strict -c server.properties --override log.dirs=new \
                 --override controller.quorum.bootstrap.servers=c2:9093\"
        echo \"$NEW $FOUNDER $R\" >flags.nodes
        echo \"kafka-storage format $T -c server.properties -s $R\" >drop-in.nodes
        PAST={}; FUTURE={}
        rm -rf new",
        newest.name(),
        deadline::past(),
        deadline::future()
    );
    let home = KafkaHome::without_jars();
    unpack("node-states/base.tar.gz", home.path());
    home.write("broker.properties", BROKER);
    home.write("server.log", "");
    home.write(
        "compose.yaml",
        format!("services:\n  kafka:\n    image: apache/kafka:{newer}\n"),
    );
    for row in COMMANDS.lines() {
        let [exit, message, command] = row.split('|').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let output = home.bash(&format!("{variables}\n{command} --codes"));
        let message = message.replace("NEWEST", newest.name());
        let printed = format!("{}{}", output.stdout, output.stderr);
        assert!(
            output.exit.to_string() == exit && printed.contains(&message),
            "{row}: {output:#?}"
        );
    }
}
