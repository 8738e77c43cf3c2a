//! Compares the shell interpreter of `check` with real shells. Whenever `check` claims that a
//! command starts its node with some value, or exits before that, the real shell must agree.

use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::{env, fs};

use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tools::skip_without;
use serde_json::json;

/// A shell, and an image in which `sh` is that shell.
struct Shell {
    program: &'static str,
    /// The name under which the container runs it.
    name: &'static str,
    image: &'static str,
    prefix: &'static str,
    start: &'static str,
}

const BASH: Shell = Shell {
    program: "bash",
    name: "bash",
    image: "confluentinc/cp-kafka:7.9.0",
    prefix: "KAFKA_",
    start: "/etc/confluent/docker/run",
};
const ASH: Shell = Shell {
    program: "busybox",
    name: "sh",
    image: "apache/kafka:4.3.1",
    start: "/etc/kafka/docker/run",
    ..BASH
};
const BASH_AS_SH: Shell = Shell { name: "sh", ..BASH };
const DASH: Shell = Shell {
    program: "dash",
    name: "sh",
    image: "bitnami/kafka:3.9.0",
    prefix: "KAFKA_CFG_",
    start: "/entrypoint.sh /run.sh",
};

// Placeholders for the image's start script, the variable for `num.partitions`, a child script,
// `hostname` and `/dev/null`. Each is one character, so that a mutation cannot split it.
const START: &str = "Ⓢ";
const KEY: &str = "Ⓚ";
const CHILD: &str = "Ⓒ";
const HOSTNAME: &str = "Ⓗ";
const NULL: &str = "Ⓝ";

/// Expressions that `check` must evaluate for every shell. The host name is `my-kafka-10`.
const SUPPORTED_VALUES: [&str; 31] = [
    "${HOSTNAME##*-}",
    "\"${POD#my-kafka-}\"",
    "${POD#*-}",
    "${POD%-*}",
    "${POD%%-*}",
    "${POD%-10}",
    "${NOT_SET-7}${POD:-8}",
    "${EMPTY:-$POD}",
    "${POD:?no name}",
    "$((${POD##*-} + 100))",
    "$(( N * 2 - 1 + $N ))",
    "$(($(Ⓗ | grep -o '[0-9]*$') + 1))",
    "$(expr ${POD##*-} + 1)",
    "$(expr $N + 0)",
    "$(Ⓗ | awk -F'-' '{print $NF}')",
    "`Ⓗ -s | awk -F - '{ print $3 }'`",
    "$(echo $HOSTNAME | rev | cut -d'-' -f1 | rev)",
    "$(echo \"$POD\" | cut -d - -f 3)",
    "$(Ⓗ | sed 's/.*-//')",
    "$(Ⓗ 2>Ⓝ | sed s/my-kafka-//)",
    "$(Ⓗ | sed 's/[^0-9]//g')",
    "$(Ⓗ | grep -oE \"[0-9]+$\")",
    "$(Ⓗ | tr -dc 0-9)",
    "'a'\"b\"\\c",
    "\"a\\\nb\"",
    "a#b",
    "$N",
    "\"$A\"",
    "${A}1",
    "$EMPTY",
    "3",
];

/// Expressions that only some shells accept, or that `check` does not evaluate.
const OTHER_VALUES: [&str; 12] = [
    "${POD: -1}",
    "${POD:9}",
    "${POD//[!0-9]/}",
    "${BASH_REMATCH[1]}",
    "$(expr $N+0)",
    "$((010 + 1))",
    "$NOT_SET",
    "${A:=4}",
    "$(false)",
    "$?",
    "{1,2}",
    "'a b'",
];

/// `¤` stands for a value.
const COMMANDS: [&str; 35] = [
    "A=¤",
    "A=¤ N=¤",
    "export A=¤",
    "export A",
    "export A=¤ Ⓚ=x$A",
    "Ⓚ=x¤",
    "export Ⓚ=x¤",
    "export Ⓚ=\"x$A\"",
    "unset A",
    "unset Ⓚ",
    "set -e",
    "set -eux",
    "set -euo pipefail",
    "true",
    "false",
    ": ¤",
    "echo ¤ >&2",
    "echo \"it's\" >Ⓝ # fi",
    "exit 64",
    "test -n \"$A\"",
    "[ ! -d /nowhere ]",
    "exit 1",
    "[ ¤ = ¤ ]",
    "[ -z \"$A\" ]",
    "[ -n $A ]",
    "[ \"$N\" != 0 ]",
    "[ $N -eq 0 ]",
    "[[ $POD == my-kafka-10 ]]",
    "[[ $POD =~ -([0-9]+)$ ]]",
    "[[ $(Ⓗ) =~ ^kafka-([0-9]+)$ ]]",
    "Ⓒ",
    "A=¤ sh Ⓒ",
    ". Ⓒ",
    "exec Ⓒ",
    "bash -ec 'Ⓚ=x${A-none}; false'",
];

const START_COMMANDS: [&str; 8] = [
    "exec Ⓢ",
    "Ⓢ",
    "Ⓚ=x$A Ⓢ",
    "A=¤ Ⓚ=x$A exec Ⓢ",
    "export Ⓚ=x$A; exec Ⓢ",
    "export Ⓚ=x¤ && exec Ⓢ 2>&1",
    "exec env Ⓚ=x¤ Ⓢ",
    "sh -c 'export Ⓚ=x${A-none}; exec Ⓢ'",
];

const MUTATION_TOKENS: [&str; 28] = [
    " ", "\n", ";", "&", "|", "&&", "(", ")", "{ ", " }", "}", "'", "\"", "`", "\\", "\\\n", "$",
    "#", "!", "! ", "=", "*", "-", "0", " fi", "if ", "exec ", "\r",
];

fn fill_values(random: &mut Random, template: &str) -> String {
    let mut text = template.to_owned();
    while text.contains('¤') {
        let values: &[&str] = if random.below(8) == 0 {
            &OTHER_VALUES
        } else {
            &SUPPORTED_VALUES
        };
        text = text.replacen('¤', random.pick(values), 1);
    }
    text
}

/// Generates a command. `§` stands for a nested command.
fn random_command(random: &mut Random, depth: usize) -> String {
    let template = match random.below(if depth < 2 { 16 } else { 8 }) {
        0 => random.pick(&START_COMMANDS),
        1..8 => random.pick(&COMMANDS),
        8..11 => random.pick(&COMMANDS[..12]),
        _ => random.pick(&[
            "§ && §",
            "§ ||\n§",
            "! §",
            "{ §; §; }",
            "if §; then §; fi",
            "if §\nthen\n§\nelif §; then §; else §\nfi",
        ]),
    };
    let mut text = fill_values(random, template);
    while text.contains('§') {
        text = text.replacen('§', &random_command(random, depth + 1), 1);
    }
    text
}

fn random_script(random: &mut Random) -> String {
    let line =
        |random: &mut Random| random_command(random, 0) + random.pick(&["\n", "; ", " && \\\n"]);
    (0..=random.below(3)).map(|_| line(random)).collect()
}

fn mutate(random: &mut Random, script: &str) -> String {
    let mut letters: Vec<char> = script.chars().collect();
    let at = random.below(letters.len().try_into().unwrap());
    if random.below(3) == 0 {
        letters.remove(at);
    } else {
        letters.splice(at..at, random.pick(&MUTATION_TOKENS).chars());
    }
    letters.into_iter().collect()
}

/// The result of a container command.
#[derive(Debug, PartialEq, Eq)]
enum Outcome {
    Exits,
    /// The node starts with this `num.partitions`. The leading `x` makes the value invalid, so that
    /// `check` quotes it. `None` stands for any value that a message may not quote exactly.
    Starts(Option<String>),
    StartsWithEscape,
}

fn started_with(value: &str) -> Outcome {
    if value.contains('\\') {
        return Outcome::StartsWithEscape;
    }
    // Kafka trims each value.
    let value = value.trim();
    // `check` masks what follows a `#`. The sign itself shows that the shell saw no comment there.
    let value = value.split_inclusive('#').next().unwrap_or_default();
    let is_plain = |next: char| next.is_ascii_alphanumeric() || "#-".contains(next);
    Outcome::Starts((value.starts_with('x') && value.chars().all(is_plain)).then(|| value.into()))
}

struct Harness {
    home: KafkaHome,
    shell: &'static Shell,
}

impl Harness {
    /// Fills the directory `real` with the shell, the text filters, and stubs for the start script
    /// and `hostname`. Scripts get no other `PATH`.
    fn new(shell: &'static Shell) -> Self {
        let harness = Self {
            home: KafkaHome::without_jars(),
            shell,
        };
        let key = harness.key();
        harness.write_program(
            "real/start",
            &format!("#!/bin/sh\nprintf '%s\\0' \"${key}\" >>started"),
        );
        harness.write_program("real/host", "#!/bin/sh\necho my-kafka-10");
        let filters = [
            "awk", "cut", "env", "expr", "grep", "rev", "sed", "tr", "false", "true", "echo",
        ];
        let is_busybox = shell.program == "busybox";
        let with_program = |name| [name, if is_busybox { "busybox" } else { name }];
        for [name, program] in filters
            .map(with_program)
            .into_iter()
            .chain([["sh", shell.program], ["bash", "bash"]])
        {
            let found = harness.home.bash(&format!("type -P {program}"));
            assert_eq!(found.exit, 0, "install {program}");
            symlink(
                found.stdout.trim(),
                harness.home.path().join("real").join(name),
            )
            .unwrap();
        }
        harness
    }

    fn key(&self) -> String {
        format!("{}NUM_PARTITIONS", self.shell.prefix)
    }

    fn write_program(&self, name: &str, text: &str) {
        self.home.write(name, text);
        fs::set_permissions(
            self.home.path().join(name),
            fs::Permissions::from_mode(0o755),
        )
        .unwrap();
    }

    fn expand(&self, script: &str, [start, child, hostname]: [&str; 3]) -> String {
        let script = script
            .replace(START, start)
            .replace(CHILD, child)
            .replace(HOSTNAME, hostname);
        script.replace(KEY, &self.key()).replace(NULL, "/dev/null")
    }

    /// Returns the outcome that `check` predicts, or `None` if it cannot analyse the script.
    fn predicted(&self, script: &str, child: &str) -> Option<Outcome> {
        let shell = self.shell;
        let names = [self.shell.start, "/child.sh", "hostname"];
        let keys = [
            "NODE_ID=1",
            "PROCESS_ROLES=broker,controller",
            "LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093",
            "ADVERTISED_LISTENERS=PLAINTEXT://node:9092",
            "CONTROLLER_LISTENER_NAMES=CONTROLLER",
            "CONTROLLER_QUORUM_VOTERS=1@localhost:9093",
            "NUM_PARTITIONS=x",
        ];
        let mut environment = keys.map(|key| format!("{}{key}", shell.prefix)).to_vec();
        environment.extend(
            [
                "POD=my-kafka-10",
                "N=0",
                "EMPTY=",
                "CLUSTER_ID=4L6g3nShT-eMCtK--X86sw",
            ]
            .map(String::from),
        );
        let service = json!({
            "image": shell.image,
            "hostname": "my-kafka-10",
            "entrypoint": [shell.name, "-c", self.expand(script, names).replace('$', "$$")],
            "environment": environment,
            "volumes": ["./child.sh:/child.sh"],
        });
        self.home
            .write("compose.yaml", format!("services:\n  node: {service}\n"));
        self.home.write(
            "child.sh",
            format!("#!/bin/sh\n{}", self.expand(child, names)),
        );
        let output = self.home.bash("krabka-format check compose.yaml");
        let printed = output.stdout + &output.stderr;
        let is_unchecked = |line: &str| {
            line.contains("[not-checked]")
                && (line.contains("command") || line.contains("num.partitions"))
        };
        let value = printed
            .split_once("value ")
            .and_then(|(_, after)| after.split_once(" for configuration num.partitions"));
        match value {
            _ if printed.lines().any(is_unchecked)
                || printed.contains("which this image lacks") =>
            {
                None
            }
            _ if printed.contains("[command-fails]") => Some(Outcome::Exits),
            Some((value, _)) => Some(started_with(&value.replace('\\', "?"))),
            // A mutation may change another key, whose error comes first.
            None => (output.exit == 0 && !printed.contains("[not-checked]"))
                .then_some(Outcome::Starts(None)),
        }
    }

    fn actual(&self, script: &str, child: &str) -> Outcome {
        let directory = self.home.path().display();
        let names = ["start", &format!("{directory}/real/child"), "host"];
        self.write_program(
            "real/child",
            &format!("#!{directory}/real/sh\n{}", self.expand(child, names)),
        );
        self.home.write("script", self.expand(script, names));
        self.home.write("started", "");
        let name = self.shell.name;
        let key = self.key();
        self.home.bash(&format!(
            "IFS= read -rd '' script <script
             env -i PATH=$PWD/real HOSTNAME=my-kafka-10 POD=my-kafka-10 N=0 EMPTY= {key}=x {name} -c \"$script\""
        ));
        let started = fs::read_to_string(self.home.path().join("started")).unwrap();
        started
            .split_once('\0')
            .map_or(Outcome::Exits, |(value, _)| started_with(value))
    }

    /// Asserts that the shell agrees with `check`. Returns false if `check` predicts nothing.
    fn compare(&self, script: &str, child: &str) -> bool {
        let Some(predicted) = self.predicted(script, child) else {
            return false;
        };
        let actual = self.actual(script, child);
        let program = self.shell.program;
        // Java's reader of properties changes a value with a backslash.
        let has_escape = actual == Outcome::StartsWithEscape && predicted != Outcome::Exits;
        let actual = if has_escape { &predicted } else { &actual };
        assert_eq!(&predicted, actual, "{program}:\n{script}\nchild:\n{child}");
        true
    }
}

/// Compares random scripts and their mutants. `KRABKA_FORMAT_SCRIPTS` sets their number.
fn compare_generated(shell: &'static Shell, seed: u64) {
    if skip_without(&[shell.program, "rev"]) {
        return;
    }
    let harness = Harness::new(shell);
    let mut random = Random::new(seed);
    for value in SUPPORTED_VALUES {
        let script = format!("A=1\nexport Ⓚ=x{value}\nexec Ⓢ");
        assert!(harness.compare(&script, ""), "not evaluated: {value}");
    }
    let count = env::var("KRABKA_FORMAT_SCRIPTS").map_or(80, |count| count.parse().unwrap());
    let mut originals_compared = 0;
    let mut mutants_compared = 0;
    for _ in 0..count {
        let start = random.pick(&START_COMMANDS);
        let script = format!(
            "A=5\n{}{}",
            random_script(&mut random),
            fill_values(&mut random, start)
        );
        let child = random_script(&mut random).replace(CHILD, "true") + "true\n";
        originals_compared += usize::from(harness.compare(&script, &child));
        mutants_compared += usize::from(harness.compare(&mutate(&mut random, &script), &child));
    }
    assert!(
        originals_compared > count / 3 && mutants_compared > count / 8,
        "too few predictions"
    );
}

#[test]
fn agrees_with_each_shell_on_a_regex_match() {
    if skip_without(&[ASH.program, DASH.program, "rev"]) {
        return;
    }
    let script = "[[ $(Ⓗ) =~ -([0-9]+)$ ]] || exit 1\nexport Ⓚ=x${BASH_REMATCH[1]}\nexec Ⓢ";
    for shell in [&BASH, &BASH_AS_SH, &ASH, &DASH] {
        assert!(Harness::new(shell).compare(script, ""), "{}", shell.program);
    }
}

#[test]
fn agrees_with_bash() {
    compare_generated(&BASH, 1);
}

#[test]
fn slow_agrees_with_bash_under_the_name_sh() {
    compare_generated(&BASH_AS_SH, 2);
}

#[test]
fn slow_agrees_with_the_shell_of_busybox() {
    compare_generated(&ASH, 3);
}

#[test]
fn slow_agrees_with_dash() {
    compare_generated(&DASH, 4);
}
