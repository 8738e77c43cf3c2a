//! Each error of `check` about krabka is proven by its real programs, and each control starts.

use std::fs;
use std::process::Command as Process;

use krabka_format_formatter::internal::flags::{Command, Flag};
use krabka_format_tests::command_line::{CLUSTER, run_line};
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::json;

use crate::broker::{Broker, Start, formatter_program};

trials!(
    a_broker_starts_unless_check_has_an_error,
    the_table_has_the_flags_of_krabkas_formatter,
    krabkas_formatter_refuses_what_check_predicts,
);

/// Returns the rules of the errors in a pod with krabka's own formatter. `@` is its volume.
fn errors(context: &Context, format: &str, broker: &str, toml: &str) -> Vec<String> {
    let locate = |text: &str| text.replace("@/", "/data/").replace("localhost", "k-0.k");
    let words = |line: &str| Vec::from_iter(locate(line).split(' ').map(String::from));
    let mounts = json!([{"name": "data", "mountPath": "/data"}, {"name": "c", "mountPath": "/c"}]);
    let objects = [
        json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"},
            "data": {"b.toml": locate(toml)}}),
        json!({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "k"}, "spec": {
            "serviceName": "k",
            "selector": {"matchLabels": {"app": "k"}},
            "volumeClaimTemplates": [{"metadata": {"name": "data"}}],
            "template": {"metadata": {"labels": {"app": "k"}}, "spec": {
                "volumes": [{"name": "c", "configMap": {"name": "c"}}],
                "initContainers": [{"name": "f", "image": "krabka-broker:1.2.0", "volumeMounts": mounts,
                    "command": ["/usr/bin/krabka-format"], "args": words(format)}],
                "containers": [{"name": "b", "image": "krabka-broker:1.2.0", "volumeMounts": mounts,
                    "args": words(&broker.replace("file=", "file=/c/"))}],
            }},
        }}),
        json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "k"},
            "spec": {"clusterIP": "None", "selector": {"app": "k"}, "publishNotReadyAddresses": true}}),
    ];
    context.write("k.json", objects.map(|it| format!("{it}\n")).concat());
    let report: serde_json::Value =
        serde_json::from_str(&run_line(context, "check --json @/k.json").stdout).unwrap();
    let findings = report["findings"].as_array().unwrap().iter();
    let errors = findings.filter(|finding| finding["severity"] == "error");
    let name = |error: &serde_json::Value| {
        error
            .get("rule")
            .unwrap_or(&error["code"])
            .as_str()
            .unwrap()
            .into()
    };
    errors.map(name).collect()
}

fn format_line(flags: &str) -> String {
    format!("--ignore-formatted --node-id=7 --cluster-id={CLUSTER} {flags}")
}

fn formats(context: &Context, line: &str) -> bool {
    let mut process = Process::new(formatter_program());
    process.args(line.replace("@/", "").split(' '));
    process
        .current_dir(context.dir())
        .output()
        .unwrap()
        .status
        .success()
}

/// Returns the voter's port, the broker's flags, its file, and the rule that it breaks.
fn brokers() -> Vec<(u16, String, String, &'static str)> {
    let valid = "broker_id = 7\nlog_dir = \"@/a\"\n";
    let other = "broker_id = 8\nlog_dir = \"@/b\"\n";
    let with = |line: &str| format!("{valid}{line}\n");
    let file = "--config-file=b.toml";
    let of_file = |toml: String, rule| (9093, file.to_owned(), toml, rule);
    let of_flags =
        |port, flags, toml: &str, rule| (port, format!("{file} {flags}"), toml.into(), rule);
    let (refused, beside) = ("krabka-config-refused", "krabka-flag-beside-config");
    let unformatted = "directory-not-formatted";
    vec![
        of_file(valid.into(), ""),
        // A flag outranks the file, unless it has its default value.
        of_flags(9093, "--broker-id=7 --log-dir=@/a", other, ""),
        of_flags(9093, "--broker-id=1 --log-dir=./krabka-data", valid, ""),
        of_flags(9094, "--controller-listen-addr=0.0.0.0:9094", valid, ""),
        of_file(valid.replace('7', "8"), "other-node-id"),
        of_file(valid.replace("/a", "/b"), unformatted),
        of_file(with("metadata_log_dir = \"@/m\""), unformatted),
        of_file(with("rack = a"), refused),
        of_file(valid.replace('7', "\"7\""), refused),
        of_file(with("extra_log_dirs = \"@/x\""), refused),
        (
            9093,
            "--config-file=c.toml".into(),
            valid.into(),
            "krabka-config-missing",
        ),
        of_flags(9093, "--listen-addr=0.0.0.0:9092", valid, beside),
        of_flags(9093, "--advertised-listener=localhost:9092", valid, beside),
        (9094, file.into(), valid.into(), "krabka-voter-port"),
    ]
}

/// Returns more rows for [`brokers`], about the values of flags and their combinations.
fn brokers_with_flags() -> Vec<(u16, String, String, &'static str)> {
    let of_flags = |(flags, rule)| {
        (
            9093,
            format!("--broker-id=7 --log-dir=@/a {flags}"),
            String::new(),
            rule,
        )
    };
    let value = "krabka-value-refused";
    let (roles, twice) = ("krabka-roles-refused", "krabka-port-twice");
    let flags = [
        (
            "--listen-addr=127.0.0.1:9092 --process-roles Controller BROKER --controller-auto-join",
            "",
        ),
        (
            "--process-roles=controller --process-roles=broker --readiness-max-metadata-lag=5",
            "",
        ),
        (
            "--process-roles=controller --listen-addr=127.0.0.1:9093",
            "",
        ),
        (
            "--listen-addr=127.0.0.2:9093 --controller-listen-addr=127.0.0.1:9093",
            "",
        ),
        ("--listen-addr=localhost:9092", value),
        ("--controller-listen-addr=:9093", value),
        ("--process-roles=controller,brokers", value),
        ("--controller-auto-join=true", value),
        ("--controller-quorum-voters=localhost:9093", value),
        ("--controller-bootstrap-servers=localhost", value),
        ("--readiness-max-metadata-lag=1s", value),
        ("--log-dir=@/a", "krabka-flag-repeated"),
        ("--listen-addr=127.0.0.1:9093", twice),
        ("--process-roles=witness,controller", roles),
        ("--process-roles=broker", roles),
        (
            "--process-roles=broker --controller-quorum-voters=7@localhost:9093",
            roles,
        ),
    ];
    flags.map(of_flags).into()
}

/// Like [`brokers_with_flags`], for the keys of the TOML file.
fn brokers_with_keys() -> Vec<(u16, String, String, &'static str)> {
    let of_file = |(lines, rule): (String, _)| {
        let toml = format!("broker_id = 7\nlog_dir = \"@/a\"\n{lines}\n");
        (9093, "--config-file=b.toml".to_owned(), toml, rule)
    };
    let listener = |name: &str, address: &str, protocol: &str| {
        format!(
            "[[listeners]]\nname = \"{name}\"\nbind_addr = \"{address}\"\nadvertised = \"localhost:9092\"\nprotocol = \"{protocol}\"\n"
        )
    };
    let plain = |address| listener("PLAINTEXT", address, "Plaintext");
    let main = listener("MAIN", "127.0.0.1:9092", "Plaintext");
    let refused = "krabka-config-refused";
    let (roles, twice) = ("krabka-roles-refused", "krabka-port-twice");
    let files = [
        (
            format!(
                "# ${{RACK}}\nrack = \"${{RACK}}\"\n{}",
                plain("127.0.0.1:9092")
            ),
            "",
        ),
        (format!("inter_broker_listener_name = \"MAIN\"\n{main}"), ""),
        (main.clone(), "krabka-listener-missing"),
        (
            "inter_broker_listener_name = \"MAIN\"".into(),
            "krabka-listener-missing",
        ),
        (plain("127.0.0.1:9093"), twice),
        (plain("127.0.0.1:9092") + &main, twice),
        (plain("localhost:9092"), refused),
        (
            listener("PLAINTEXT", "127.0.0.1:9092", "PLAINTEXT"),
            refused,
        ),
        ("[[listeners]]\nname = \"PLAINTEXT\"".into(), refused),
        ("auto_join = \"true\"".into(), refused),
        ("rack = 1".into(), refused),
        (
            "controller_quorum_voters = [\"7@localhost\"]".into(),
            refused,
        ),
        ("bootstrap_servers = [\"localhost\"]".into(), refused),
        ("[process]\nroles = [\"brokers\"]".into(), refused),
        ("[process]\nrole = [\"broker\"]".into(), refused),
        (
            plain("127.0.0.1:9092") + "[process]\nroles = [\"controller\"]",
            roles,
        ),
    ];
    files.map(of_file).into()
}

fn a_broker_starts_unless_check_has_an_error() {
    for (port, broker, toml, rule) in
        [brokers(), brokers_with_flags(), brokers_with_keys()].concat()
    {
        let context = Context::new(Form::Native);
        let format = format_line(&format!(
            "--log-dir=@/a --standalone --controller-listener=localhost:{port}"
        ));
        let expected = Vec::from_iter((!rule.is_empty()).then(|| format!("formatter/{rule}")));
        assert_eq!(
            errors(&context, &format, &broker, &toml),
            expected,
            "{broker}\n{toml}"
        );
        assert!(formats(&context, &format));
        fs::write(context.dir().join("b.toml"), toml.replace("@/", "")).unwrap();
        let start =
            Broker::with_flags(context.dir(), "7", &broker.replace("@/", "")).wait_for_start();
        println!("{start:?} {rule}");
        assert_eq!(start == Start::Ready, rule.is_empty(), "{broker}\n{toml}");
    }
}

fn the_table_has_the_flags_of_krabkas_formatter() {
    let help = Process::new(formatter_program()).arg("--help").output();
    let help = String::from_utf8(help.unwrap().stdout).unwrap();
    let headings = help
        .lines()
        .filter(|line| line.starts_with("  -") || line.starts_with("      --"));
    let flags = headings.filter_map(|line| line.split(' ').find(|word| word.starts_with("--")));
    let mut real = Vec::from_iter(flags);
    let mut listed = Vec::from_iter(Command::KrabkaOwnFormat.flags().map(Flag::long));
    real.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, real);
}

fn krabkas_formatter_refuses_what_check_predicts() {
    let scram = |fields: &str| format!("--add-scram=SCRAM-SHA-256=[name=a{fields}]");
    for (flags, is_error) in [
        ("--release-version=4.4", false),
        ("--feature=share.version=2", false),
        (&scram(",password=b,iterations=20000"), false),
        (&scram(",password="), false),
        (&scram(",password=b,iterations=1"), true),
        (&scram(",password=b,a=b"), true),
        (&scram(",password=b,salt=!"), true),
        (&scram(""), true),
        ("--add-acl=principal=User:a", true),
        ("--initial-controllers=7@localhost", true),
        ("--release-version=9.9", true),
        ("--feature=a=1", true),
        ("--standalone", true),
        ("--found-until=2099-01-01T00:00:00Z", true),
        ("--strict", true),
        ("-r 4.3", true),
    ] {
        let context = Context::new(Form::Native);
        let format = format_line(&format!("--log-dir=@/a {flags}"));
        let errors = errors(&context, &format, "--broker-id=7 --log-dir=@/a", "");
        assert_eq!(!errors.is_empty(), is_error, "{flags}: {errors:?}");
        assert_eq!(formats(&context, &format), !is_error, "{flags}");
    }
}
