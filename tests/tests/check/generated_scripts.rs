//! Runs generated scripts in real shells, with a stub that records each format and tries it.
//!
//! `check` may report an error only if no format succeeds, and must fail `--strict` if one fails.

use std::os::unix::fs::PermissionsExt as _;
use std::{env, fs};

use krabka_format_tests::forms::binary;
use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tools::skip_without;

const ID: &str = "q7RbTzKxQ1e8mWc2VdYh5A";

/// `§` stands for a statement, `¤` for a format command, and `¶` for its last arguments.
const STATEMENTS: [&str; 24] = [
    "¤",
    "¤ 2>&1 | cat >/dev/null",
    "¤ || ¤",
    "sudo -u kafka ¤",
    "gosu kafka env A=b ¤",
    "OUT=$(¤)",
    "run ¤",
    "first() { ¤; }; first",
    "later() {\n  local MODE=¶\n  ¤\n}\nlater",
    "for n in 1 2; do ¤; done",
    "for MODE in ¶ ¶; do ¤; done",
    "until ¤; do break; done",
    "if [ \"$CHOICE\" = a ]; then\n§\nelse\n§\nfi",
    "if [ \"$MODE\" = --standalone ]; then\n§\nfi",
    "case $CHOICE in\n  a|c) §\n  ;;\n  *) §\n  ;;\nesac",
    "{ §\n}",
    "( MODE=¶ )\n§",
    "MODE=¶\n§",
    "[ \"$CHOICE\" = a ] && MODE=¶\n§",
    ". ./mode.env\n§",
    "set -- ¶\nkafka-storage.sh format -c node.properties -t $ID \"$@\"",
    "CMD=\"kafka-storage.sh format -c node.properties -t $ID ¶\"\n$CMD",
    "sh -c \"kafka-storage.sh format -c node.properties -t $ID ¶\"",
    "echo kafka-storage.sh format -c node.properties ¶\ncat <<END\nkafka-storage.sh format ¶\nEND\n§",
];

const BASH_STATEMENTS: [&str; 4] = [
    "cmd=(kafka-storage.sh format -t \"$ID\")\ncmd+=(-c node.properties ¶)\n\"${cmd[@]}\"",
    "function second {\n  §\n}\nsecond",
    "if [[ -n $MODE && $CHOICE == a ]]; then §\nfi",
    "for ((n = 0; n < 1; n++)); do ¤; done",
];

const COMMANDS: [&str; 6] = [
    "kafka-storage.sh format -c node.properties -t $ID ¶",
    "kafka-storage.sh format -t \"$(kafka-storage.sh random-uuid)\" \\\n  --config=node.properties ¶",
    "\"$TOOL\" format -c \"$(dirname \"$0\")/node.properties\" -t \"${ID}\" $MODE",
    "bash ./bin/kafka-storage.sh format -c node.properties -t $ID ${MODE:+${MODE}}",
    "kafka-storage.sh format -c node.properties -t $ID ${EMPTY:-¶}",
    "kafka-storage.sh format -c node.properties -t $ID $FROM_OUTSIDE",
];

/// Kafka refuses the last two for a controller without static voters.
const MODES: [&str; 5] = [
    "--standalone",
    "-s",
    "-N",
    "--ignore-formatted",
    "--standalon3",
];

fn fill(random: &mut Random, mut text: String, is_bash: bool) -> String {
    for depth in 0.. {
        let (mark, choices): (char, &[&str]) = if text.contains('§') {
            let is_special = is_bash && random.below(4) == 0;
            let all: &[&str] = if is_special {
                &BASH_STATEMENTS
            } else {
                &STATEMENTS
            };
            ('§', if depth < 3 { all } else { &STATEMENTS[..7] })
        } else if text.contains('¤') {
            ('¤', &COMMANDS)
        } else if text.contains('¶') {
            ('¶', &MODES)
        } else {
            break;
        };
        text = text.replacen(mark, random.pick(choices), 1);
    }
    text
}

/// Returns a directory with a node, the stub, and the wrappers that a test may not run for real.
fn prepare() -> KafkaHome {
    let home = KafkaHome::without_jars();
    let (program, directory) = (binary().display().to_string(), home.path().display());
    let stub = format!(
        "[ $1 = format ] || exec '{program}' random-uuid
         '{program}' kafka-storage --kafka-version 4.3.1 \"$@\" --dry-run >/dev/null 2>&1
         status=$?; echo \"$status $*\" >>'{directory}/formats'; exit $status"
    );
    for (name, text) in [
        ("kafka-storage.sh", &*stub),
        ("sudo", "shift 2; exec \"$@\""),
        ("gosu", "shift; exec \"$@\""),
    ] {
        let path = format!("d/bin/{name}");
        home.write(&path, format!("#!/bin/sh\n{text}\n"));
        fs::set_permissions(home.path().join(path), fs::Permissions::from_mode(0o755)).unwrap();
    }
    home.write(
        "d/node.properties",
        format!(
            "process.roles=controller\nnode.id=1\nlisteners=CONTROLLER://c1:9093\n\
             controller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=c1:9093\n\
             log.dirs={directory}/data\n"
        ),
    );
    home
}

/// `KRABKA_FORMAT_SCRIPTS` sets the number of scripts.
fn compare(shell: &str, seed: u64) {
    if skip_without(&[shell]) {
        return;
    }
    let home = prepare();
    let mut random = Random::new(seed);
    let count = env::var("KRABKA_FORMAT_SCRIPTS").map_or(60, |count| count.parse().unwrap());
    let (mut errors, mut passes) = (0, 0);
    for _ in 0..count {
        let header = format!(
            "#!/bin/{shell}\nID={ID} EMPTY= MODE=¶\nTOOL=kafka-storage.sh\nrun() {{ \"$@\"; }}\n§\n"
        );
        let script = fill(&mut random, header, shell == "bash");
        home.write("d/start.sh", &script);
        home.write("d/mode.env", format!("MODE={}\n", random.pick(&MODES)));
        home.write("formats", "");
        home.bash(&format!(
            "cd d; export PATH=$PWD/bin:$PATH
             CHOICE=a FROM_OUTSIDE=-s {shell} ./start.sh; CHOICE=b FROM_OUTSIDE=-Z {shell} ./start.sh"
        ));
        let formats = fs::read_to_string(home.path().join("formats")).unwrap();
        let has_success = formats.lines().any(|line| line.starts_with("0 "));
        let has_failure = formats.lines().any(|line| !line.starts_with("0 "));
        let checked = home.bash(
            "krabka-format check --strict --kafka-version 4.3.1 --ignore temporary-log-directory \
             --exclude bin --json d",
        );
        let is_error = checked.stdout.contains("\"severity\":\"error\"");
        let report = format!(
            "{script}\n--- formats\n{formats}--- check\n{}",
            checked.stdout
        );
        assert!(
            !is_error || has_failure && !has_success,
            "a false error:\n{report}"
        );
        assert!(
            checked.exit != 0 || !has_failure,
            "a missed failure:\n{report}"
        );
        errors += usize::from(is_error);
        passes += usize::from(checked.exit == 0);
    }
    assert!(
        errors > count / 10 && passes > count / 10,
        "only {errors} errors and {passes} passes"
    );
}

#[test]
fn agrees_with_the_formats_that_bash_runs() {
    compare("bash", 1);
}

#[test]
fn agrees_with_the_formats_that_dash_runs() {
    compare("dash", 2);
}
