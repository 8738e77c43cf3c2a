//! `check` gives the answer of the real format command in a flag file, in an init container and in a
//! container's shell command.
//!
//! The commands are generated from the table of flags: each flag is misspelt, repeated, left without
//! its value, and given mistaken values. The real command, on empty directories, is the oracle.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command as Process;
use std::{fs, thread};

use krabka_format_formatter::internal::flags::{Command, Flag};
use krabka_format_tests::forms::binary;
use serde_json::{Value, json};

use crate::support::{findings, is_error};

const VOTER: &str = "1@k-0:9093:SPfoghk9RJamCLcGKBD8tw";

const CONFIG: &str = "process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://k-0:9092,CONTROLLER://k-0:9093
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=k-0:9093
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
log.dirs=DATA/a
";

/// Each line overrides a key of [`CONFIG`].
const CONFIG_MISTAKES: [&str; 12] = [
    "node.id=-1",
    "process.roles=broker",
    "process.roles=contoller",
    "controller.quorum.voters=1@k-0:9093",
    "controller.listener.names=OTHER",
    "listeners=PLAINTEXT://:9092,CONTROLLER://:9092",
    "log.dirs=DATA/a,DATA/a/b",
    "log.dirs=DATA/a # disk",
    "log.dir=DATA/b\nlog.dirss=DATA/c",
    "num.partitions=many",
    "authorizer.class.nam=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
];

const ANY_VALUE: [&str; 6] = ["", "x", "0", "\"1\"", "1 --strict", "%NAME%"];

fn mistaken_values(flag: Flag) -> Vec<String> {
    let acl = "principal=User:a,host=*,operation=Read,permission=Allow,resource=Topic:t";
    let with = |text: &str, pairs: &[(&str, &str)]| -> Vec<String> {
        let changed = pairs.iter().map(|(old, new)| text.replace(old, new));
        changed.chain([text.to_owned()]).collect()
    };
    let listed = |values: &[&str]| values.iter().map(|it| (*it).to_owned()).collect();
    match flag {
        Flag::KafkaVersion => listed(&["2.8", "3.4.0", "3.9.1", "4.0.0", "9.9.9"]),
        Flag::Release => listed(&["3.3", "3.4", "3.9", "4.3-IV9", "9.9", "4.3,4.2"]),
        Flag::Feature => listed(&[
            "kraft.version=0",
            "metadata.version=99",
            "a=1",
            "group.version=9",
        ]),
        Flag::LogDir | Flag::MetadataLogDir => listed(&["DATA/a/b", "DATA/b;DATA/c", "DATA/{{d}}"]),
        Flag::NodeId => listed(&["-1", "2", "2147483648"]),
        Flag::ClusterId | Flag::DirectoryId => {
            listed(&["AAAAAAAAAAAAAAAAAAAAAA", "{{id}}", "o9A8yH6hS-mOaWkZ9w1C9Q"])
        }
        Flag::InitialControllers => with(
            VOTER,
            &[
                ("1@", ""),
                ("9093", "99999"),
                ("9093", "9094"),
                ("k-0", "0.0.0.0"),
                ("SPfoghk9RJamCLcGKBD8tw", "AAAAAAAAAAAAAAAAAAAAAA"),
                ("8tw", &format!("8tw,{VOTER}")),
            ],
        ),
        Flag::FoundUntil => listed(&["2099-01-01T00:00:00Z", "2099-01-01"]),
        Flag::ReplacedNodes => listed(&["1", "2", "1@soon"]),
        Flag::ControllerListener => listed(&["k-0", "CONTROLLER://k-0:9093", "0.0.0.0:9093"]),
        Flag::AddScram => with(
            "SCRAM-SHA-256=[name=a,password=b]",
            &[
                (",password=b", ""),
                ("256", "1"),
                ("=b", "="),
                ("=b", "={{password}}"),
                ("=b", "=b,iterations=1"),
                ("=b", "=b,iterations=99999"),
                ("=a", "=a;b"),
                ("]", ""),
            ],
        ),
        Flag::AddAcl => with(
            acl,
            &[
                ("User:", ""),
                ("User", "user"),
                ("Read", "Reed"),
                (":t", ":t;u"),
                ("*", "h"),
            ],
        ),
        Flag::Ignore => listed(&["unexpanded-variable", "unexpanded"]),
        _ => Vec::new(),
    }
}

/// A command after its program, and the mistake in its configuration.
#[derive(Debug, Clone)]
struct Case {
    is_drop_in: bool,
    flags: Vec<Vec<String>>,
    mistake: &'static str,
}

impl Case {
    fn valid(is_drop_in: bool, is_strict: bool) -> Self {
        let own = if is_drop_in {
            "--config DATA/../etc/server.properties"
        } else {
            "--log-dir DATA/a,--node-id 1,--controller-listener k-0:9093"
        };
        let strict = if is_strict { ",--strict" } else { "" };
        let all = format!(
            "--kafka-version 4.3.1,--cluster-id q7RbTzKxQ1e8mWc2VdYh5A,--standalone,-g,{own}{strict}"
        );
        let flags = all
            .split(',')
            .map(|flag| flag.split(' ').map(Into::into).collect());
        Self {
            is_drop_in,
            flags: flags.collect(),
            mistake: "",
        }
    }

    fn without(&self, flag: Flag) -> Self {
        let mut case = self.clone();
        let is_replaced =
            |name: &str| name == flag.long() || flag.is_quorum_mode() && name == "--standalone";
        case.flags.retain(|words| !is_replaced(&words[0]));
        case
    }

    fn plus(&self, words: &[&str]) -> Self {
        let mut case = self.clone();
        case.flags
            .push(words.iter().map(|it| (*it).to_owned()).collect());
        case
    }
}

fn cases() -> Vec<Case> {
    // The values of these name files or variables, and the others change only the output.
    let is_varied = |flag: &Flag| {
        use Flag::{
            AddScramFile, Codes, Config, FromEnvironment, Help, Json, Override, Sandbox, Version,
        };
        !matches!(
            flag,
            AddScramFile
                | Codes
                | Config
                | FromEnvironment
                | Help
                | Json
                | Override
                | Sandbox
                | Version
        )
    };
    let mut cases = Vec::new();
    for (is_drop_in, command) in [(false, Command::Format), (true, Command::DropInFormat)] {
        let [valid, strict] = [false, true].map(|is_strict| Case::valid(is_drop_in, is_strict));
        for flag in command.flags().filter(is_varied) {
            let name = flag.long();
            // Without the flag, the real command looks for an installed Kafka, and a container has one.
            if !is_drop_in || flag != Flag::KafkaVersion {
                cases.push(valid.without(flag));
            }
            cases.extend(
                [&[name][..], &[&format!("{name}x")], &[name, name]].map(|it| valid.plus(it)),
            );
            if flag.takes_value() {
                let with = |base: &Case, value: &str| base.without(flag).plus(&[name, value]);
                let is_path = matches!(flag, Flag::LogDir | Flag::MetadataLogDir);
                cases.extend(
                    ANY_VALUE
                        .iter()
                        .filter(|_| !is_path)
                        .map(|value| with(&valid, value)),
                );
                for value in mistaken_values(flag) {
                    cases.extend([with(&valid, &value), with(&strict, &value)]);
                }
            } else {
                cases.extend([&valid, &strict].map(|base| base.without(flag).plus(&[name])));
            }
        }
        for mistake in CONFIG_MISTAKES.into_iter().filter(|_| is_drop_in) {
            cases.extend([&valid, &strict].map(|base| Case {
                mistake,
                ..base.clone()
            }));
        }
    }
    cases
}

fn run(directory: &Path, arguments: &[String]) -> Value {
    let mut process = Process::new(binary());
    let output = process
        .env_clear()
        .current_dir(directory)
        .args(arguments)
        .output()
        .unwrap();
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{arguments:?}: {output:?}"))
}

/// Returns a pod whose node has `config`, with this init container and this script.
fn pod(root: &str, config: &str, init_containers: &Value, script: &str) -> String {
    let mounts = json!([
        {"name": "data", "mountPath": format!("{root}/data")},
        {"name": "config", "mountPath": format!("{root}/etc")},
        {"name": "tools", "mountPath": "/tools"},
    ]);
    let start = format!("exec /opt/kafka/bin/kafka-server-start.sh {root}/etc/server.properties");
    let mut init_containers = init_containers.clone();
    for container in init_containers.as_array_mut().unwrap() {
        container["volumeMounts"] = mounts.clone();
    }
    let objects = [
        json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "config"},
            "data": {"server.properties": config}}),
        json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "k-0"}, "spec": {
            "initContainers": init_containers,
            "containers": [{"name": "kafka", "image": "apache/kafka:4.3.1", "volumeMounts": mounts,
                "command": ["bash", "-c", format!("{script}{start}")]}],
            "volumes": [
                {"name": "data", "persistentVolumeClaim": {"claimName": "data"}},
                {"name": "tools", "persistentVolumeClaim": {"claimName": "tools"}},
                {"name": "config", "configMap": {"name": "config"}},
            ],
        }}),
    ];
    objects.map(|object| format!("{object}\n")).concat()
}

/// The real command's answer, and the codes of the errors of `check` in each place.
struct Answers {
    /// The code of the refusal, then those of the warnings. Empty if the format succeeds.
    real: Vec<String>,
    checked: [(&'static str, Vec<String>); 3],
}

fn answers(case: &Case) -> Answers {
    let home = tempfile::tempdir().unwrap();
    let root = home.path().to_str().unwrap();
    let locate = |text: &str| {
        text.replace("DATA/..", root)
            .replace("DATA", &format!("{root}/data"))
    };
    let config = locate(&format!("{CONFIG}{}\n", case.mistake));
    fs::create_dir(home.path().join("etc")).unwrap();
    fs::write(home.path().join("etc/server.properties"), &config).unwrap();
    let subcommand = ["kafka-storage", "format"]
        .into_iter()
        .filter(|_| case.is_drop_in);
    let flags = ["--json"]
        .into_iter()
        .chain(case.flags.iter().flatten().map(String::as_str));
    let words: Vec<String> = subcommand.chain(flags).map(locate).collect();
    let line = shlex::try_join(words.iter().map(String::as_str)).unwrap();

    let init = json!([{"name": "format", "image": "krabka-format", "args": words}]);
    let program = if case.is_drop_in {
        "/tools/"
    } else {
        "/tools/krabka-format "
    };
    let files = [
        ("flag file", "a.nodes", format!("krabka-format {line}\n")),
        ("init container", "init.json", pod(root, &config, &init, "")),
        (
            "shell command",
            "shell.json",
            pod(root, &config, &json!([]), &format!("{program}{line} && ")),
        ),
    ];
    let code = |value: &Value| value["code"].as_str().unwrap().to_owned();
    let checked = files.map(|(place, name, text)| {
        fs::write(home.path().join(name), text).unwrap();
        let report = run(home.path(), &["check", "--json", name].map(Into::into));
        let errors = findings(&report).filter(|finding| is_error(finding));
        let named = errors.map(|error| match error["rule"].as_str() {
            // These rules word a usage error of the format for a container.
            Some("deployment/format-without-voters" | "deployment/format-flag-misspelt") => {
                "usage".into()
            }
            _ => code(error),
        });
        (place, named.collect())
    });
    let report = run(home.path(), &words);
    let mut real = Vec::new();
    if let Some(error) = report.get("error").filter(|error| !error.is_null()) {
        real.push(code(error));
        let notes = report["notes"].as_array().into_iter().flatten();
        real.extend(notes.filter(|note| note["warning"] == true).map(code));
    }
    Answers { real, checked }
}

#[test]
fn slow_check_gives_the_answer_of_the_real_command_in_each_place() {
    let cases = cases();
    let answers: Vec<Answers> = thread::scope(|scope| {
        let halves = cases.chunks(cases.len().div_ceil(2));
        let workers: Vec<_> = halves
            .map(|half| scope.spawn(|| half.iter().map(answers).collect::<Vec<_>>()))
            .collect();
        workers
            .into_iter()
            .flat_map(|worker| worker.join().unwrap())
            .collect()
    });
    let refusals: BTreeSet<&String> = answers.iter().filter_map(|it| it.real.first()).collect();
    let accepted = answers.iter().filter(|it| it.real.is_empty()).count();
    assert!(
        refusals.len() >= 15 && accepted >= 80,
        "{refusals:?}, {accepted} accepted"
    );
    let mut wrong = Vec::new();
    for (case, Answers { real, checked }) in cases.iter().zip(&answers) {
        for (place, errors) in checked {
            // A valid format may still contradict its node or its cluster, which has other codes.
            let agrees = match &real[..] {
                // The format does not need this value, but the node would not start with it.
                [] if case.mistake == "num.partitions=many" => {
                    errors.contains(&"server-properties".into())
                }
                [] => !errors.iter().any(|code| refusals.contains(code)),
                codes => errors.iter().any(|code| codes.contains(code)),
            };
            if !agrees {
                let words = case.flags.concat().join(" ");
                wrong.push(format!(
                    "{place}: {errors:?}, really {real:?}: {words} {:?}",
                    case.mistake
                ));
            }
        }
    }
    assert!(
        wrong.is_empty(),
        "{} of {} differ:\n{}",
        wrong.len(),
        cases.len() * 3,
        wrong.join("\n")
    );
}
