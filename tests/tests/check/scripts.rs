//! Tests the format commands in scripts, and those with words that a shell leaves unknown.

use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

const CONFIG: &str = "process.roles=controller
node.id=1
listeners=CONTROLLER://c1:9093
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=c1:9093
log.dirs=/data/node
";

const DROP_IN: &str = "krabka-format kafka-storage format -c server.properties";
const ID: &str = "q7RbTzKxQ1e8mWc2VdYh5A";

/// Checks a directory with a valid node and this start script.
fn check(script: &str) -> ScriptOutput {
    let home = KafkaHome::without_jars();
    home.write("d/server.properties", CONFIG);
    home.write("d/start.sh", format!("#!/bin/sh\nset -eu\n{script}\n"));
    home.bash("krabka-format check --strict --kafka-version 4.3.1 d 2>&1")
}

#[test]
fn a_valid_script_passes() {
    for script in [
        format!("cd \"$(dirname \"$0\")\"\n{DROP_IN} -t {ID} \\\n  -s 2>&1 >/dev/null\nexec kafka-server-start.sh server.properties"),
        format!("if ! sudo {DROP_IN} -gst {ID} --add-scram-file - <users; then exit 1; fi"),
        format!("echo {DROP_IN} --wrong; cat <<E\n{DROP_IN} --wrong\nE\n# {DROP_IN} --wrong"),
        "krabka-format check .; id=$(kafka-storage.sh random-uuid); krabka-format --help; krabka-format \"$@\"".into(),
    ] {
        check(&script).assert_output(0, "1 node checked: no errors");
    }
}

#[test]
fn an_unknown_word_is_a_gap() {
    for script in [
        format!("{DROP_IN} -t \"$ID\" -s"),
        format!("{DROP_IN} \"$@\""),
        format!("{DROP_IN} -t {ID} -I `voters` --release-version=$RELEASE"),
        format!("{DROP_IN} -t {{{{ id }}}} -s"),
        "krabka-format --log-dir \"$A\" --log-dir \"$B\" $NODE_FLAG 1 --standalone".into(),
        // The script may change the file, and a broker needs no quorum flag.
        format!("sed -i s/=controller/=broker/ server.properties\n{DROP_IN} -t {ID}"),
        format!("cd /etc/kafka\n{DROP_IN} -t {ID} --found-until 2099-01-01T00:00:00Z"),
        // Only this program is known to refuse an empty password.
        format!(
            "kafka-storage.sh format -c server.properties -t {ID} -s -S 'SCRAM-SHA-256=[name=a,password=]'"
        ),
    ] {
        check(&script).assert_output(4, "not checked: ");
    }
}

#[test]
fn an_unknown_word_hides_no_error_in_the_known_ones() {
    let no_password = "-S 'SCRAM-SHA-256=[name=a]'";
    for (script, exit_code, text) in [
        (
            format!("{DROP_IN} -t {ID}"),
            2,
            "start.sh:3: Because controller.quorum.voters",
        ),
        (
            format!("{DROP_IN} -t \"$ID\" -s --found-untill \"$T\""),
            2,
            "--found-untill",
        ),
        (
            format!("{DROP_IN} \"$@\" {no_password}"),
            2,
            "You must supply",
        ),
        (
            format!(
                "case $1 in\n  a) \"$HOME/bin/kafka-storage.sh\" format -c \"$C\" -t $ID {no_password} ;;\nesac"
            ),
            2,
            "start.sh:4: ",
        ),
        (format!("{DROP_IN} -t \"$ID\" -s -r 9.9"), 5, "9.9"),
        (
            format!("{DROP_IN} -t \"$ID\" -s -S 'SCRAM-SHA-256=[name=a,password=${{P}}]'"),
            3,
            "unexpanded-variable",
        ),
        (
            "krabka-format --log-dir \"$D\" --node-id \"$N\" -I 1@c1".into(),
            4,
            "No colon",
        ),
    ] {
        check(&script)
            .assert_output(exit_code, text)
            .assert_output(exit_code, "1 error");
    }
}
