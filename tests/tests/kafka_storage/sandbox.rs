//! `--sandbox kafka-storage format` prints and writes what the native command does (INV-7).

use krabka_format_tests::combined_node::{DYNAMIC, ID, node};
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};
use krabka_format_tests::tools::{require_sandbox, skip_unless};
use krabka_format_tests::{command_tables, golden};

/// Makes `krabka-format kafka-storage format` in a script use the sandbox.
const IN_SANDBOX: &str = r#"krabka-format() {
    [ "$1 $2" != 'kafka-storage format' ] || set -- --sandbox "$@"
    command krabka-format "$@"
}
"#;

const VOTERS: &str = "1@localhost:9093:MvDxzVmcRsaTz33bUuRU6A";
const USER: &str = "SCRAM-SHA-512=[name=admin,password=tulip-4471,salt=c2FsdHNhbHRzYWx0c2FsdA==]";

/// Runs a script in which `F` formats with fixed ids, and then lists the files with their modes and
/// digests.
fn run(prefix: &str, script: &str) -> ScriptOutput {
    let home = node(&[DYNAMIC]);
    let mut output = home.bash(&format!(
        "{prefix}export SOURCE_DATE_EPOCH=1700000000
        F() {{ krabka-format kafka-storage format -t {ID} -I {VOTERS} \"$@\"; echo \"exit $?\"; }}
        mv server.properties p; echo '{USER}' >users; chmod 600 users
        {script}
        [ ! -d d1 ] || find d1 -printf '%m %p\\n' -type f -exec cksum {{}} \\; | sort"
    ));
    output.stderr = output.stderr.replace(home.path().to_str().unwrap(), "HOME");
    output
}

#[test]
fn output_and_files_match_the_native_run() {
    if skip_unless(require_sandbox()) {
        return;
    }
    for (script, text) in [
        ("F -c p", "exit 0"),
        ("F -c p --json --add-scram-file users", "admin"),
        ("F -c - --add-scram-file users <p", "exit 0"),
        ("F -c <(cat p) --add-scram-file - <users", "exit 0"),
        (
            "printf '%s\\n' -c p --add-scram-file users >a; F @a",
            "admin",
        ),
        (
            "chmod 644 users; F -c p --add-scram-file users --json",
            "users",
        ),
        (
            "F -c p; rm users; F -c p -g --add-scram-file users",
            "Continuing",
        ),
        ("F -c p; F -c p", "is already formatted"),
        ("F -c p; F -c p -g --override node.id=2", "exit 1"),
        ("F -c p --dry-run --add-scram-file users", "To be added"),
        ("F -c p --add-acl principal=a --json", "exit 1"),
        ("F -c absent", "NoSuchFileException"),
        ("F", "is required"),
        ("F --help", "--add-acl"),
        (
            "F -c p --strict --override num.partitions=x",
            "--strict refuses",
        ),
        ("F -c p --found-until 2026-01-31T12:00:00Z", "lacks node 1"),
        (
            "mkdir -p d1/lost+found; F -c p --strict",
            "--strict refuses",
        ),
        (
            "F -c p --override log.dirs=d1/node; F -c p",
            "refused as unsafe",
        ),
        (
            "mkdir d1; exec 9<d1; flock 9; F -c p 2>&1 | cut -c-20",
            "exit 1",
        ),
        ("F -c p --kafka-version 4.4.0 --strict", "exit 1"),
        (
            "touch libs/kafka-metadata-4.1.1.jar; KAFKA_VERSION=4.1.1 F -c p",
            "several",
        ),
        (
            "mv libs/* libs/kafka-metadata-8.1.0-ce.jar; F -c p",
            "Confluent Server",
        ),
    ] {
        let native = run("", script);
        native.assert_output(0, text);
        assert_eq!(run(IN_SANDBOX, script), native, "{script}");
    }
}

#[test]
fn the_flag_may_follow_the_command() {
    if skip_unless(require_sandbox()) {
        return;
    }
    run("", "F -c p --sandbox").assert_output(0, "exit 0");
}

#[test]
fn a_file_that_is_not_on_the_command_line_is_a_note() {
    if skip_unless(require_sandbox()) {
        return;
    }
    let store = "printf '%s\\n' listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT \
                 ssl.keystore.location=absent.p12 ssl.keystore.password=a >>p; F -c p --strict";
    run("", store).assert_output(0, "exit 1");
    run(IN_SANDBOX, store)
        .assert_output(0, "exit 0")
        .assert_output(0, "not checked: the file in ssl.keystore.location");
}

/// Left unresolved, the reference itself would become the name of the directory.
#[test]
fn a_config_provider_is_not_resolved_and_never_guessed() {
    if skip_unless(require_sandbox()) {
        return;
    }
    for (class, reference) in [
        ("EnvVar", "VALUE"),
        ("File", "values:key"),
        ("Directory", ".:value"),
    ] {
        let script = |key: &str| {
            format!(
                "export VALUE=1; echo key=1 >values; printf 1 >value
                printf '%s\\n' config.providers=x '{key}${{x:{reference}}}' \
                    config.providers.x.class=org.apache.kafka.common.config.provider.{class}ConfigProvider >>p
                F -c p --strict"
            )
        };
        run("", &script("log.dirs=d")).assert_output(0, "d1/meta.properties");
        let refused = run(IN_SANDBOX, &script("log.dirs=d"));
        refused.assert_output(0, "not checked: log.dirs");
        assert_eq!(refused.stdout, "exit 1\n");
        run(IN_SANDBOX, &script("num.partitions="))
            .assert_output(0, "not checked: num.partitions")
            .assert_output(0, "d1/meta.properties");
    }
}

#[test]
fn other_commands_and_the_environment_stay_outside() {
    if skip_unless(require_sandbox()) {
        return;
    }
    for command in [
        "format --from-environment",
        "info -c p",
        "repair --finding 1 d1",
    ] {
        node(&[DYNAMIC])
            .bash(&format!("krabka-format --sandbox kafka-storage {command}"))
            .assert_output(2, "omit --sandbox");
    }
}

/// These rows have the disks of real nodes, and everything that a format refuses by default.
#[test]
fn slow_recorded_commands_get_the_native_verdict() {
    if skip_unless(require_sandbox()) {
        return;
    }
    // The sandbox has no environment, key stores or mounts. Some rows only test it natively.
    let needs_more = [
        "--from-environment",
        "keystore",
        "strace",
        "unshare",
        "--sandbox",
    ];
    let mut rows = command_tables::rows("format");
    rows.retain(|row| {
        row.command.contains("krabka-format kafka-storage format")
            && !row.needs_root
            && !needs_more.iter().any(|word| row.command.contains(word))
    });
    assert!(rows.len() >= 50, "{}", rows.len());
    let mut failures = Vec::new();
    for row in rows {
        let [native, sandboxed] = ["", IN_SANDBOX].map(|prefix| {
            let golden = golden::path(".");
            let script = format!("{prefix}GOLDEN='{}'\n{}", golden.display(), row.command);
            let output = KafkaHome::without_jars().bash(&script);
            (output.exit, output.stderr.matches("Warning: ").count())
        });
        if sandboxed != native {
            failures.push(format!("{}: {sandboxed:?}, but {native:?}", row.name));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}
