//! The passwords that a PLAIN listener accepts. Kafka expands only a config provider's reference that
//! the provider's allow list admits. Any other text is the password itself.

use krabka_format_tests::combined_node::{DYNAMIC, ID, node};
use krabka_format_tests::storage::{KafkaHome, ScriptOutput};
use krabka_format_tests::tools::{require_sandbox, skip_unless};

const LISTENER: &str =
    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.controller.protocol=PLAIN
offsets.topic.replication.factor=1
config.providers=env,file,dir
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
";
const KEY: &str = "listener.name.controller.plain.sasl.jaas.config";
const PROGRAMS: [&str; 2] = ["krabka-format", "krabka-format --sandbox"];

fn entry(password: &str) -> String {
    format!(
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" \
         password=\"tulip-4471\" user_node=\"tulip-4471\" user_admin=\"{password}\";"
    )
}

/// Returns a node with a secret in `secrets`. `HOME` in the settings stands for its directory.
fn node_with(settings: &str) -> KafkaHome {
    let home = node(&[DYNAMIC, LISTENER, settings]);
    home.write("secrets/admin", "password=aster-9913");
    home.bash("mkdir other; ln -s secrets link; sed -i \"s#HOME#$(pwd -P)#g\" server.properties")
        .assert_output(0, "");
    home
}

fn node_accepting(password: &str, settings: &str) -> KafkaHome {
    node_with(&format!("{KEY}={}\n{settings}\n", entry(password)))
}

fn format(home: &KafkaHome, program: &str, flags: &str) -> ScriptOutput {
    home.bash(&format!(
        "export ADMIN_PASSWORD=aster-9913 UNEXPANDED='$(ADMIN_PASSWORD)'
        {program} kafka-storage format -t {ID} -c server.properties -s {flags}"
    ))
}

#[track_caller]
fn assert_refused(home: &KafkaHome, flags: &str, text: &str) {
    for program in PROGRAMS {
        let output = format(home, program, flags);
        output.assert_output(1, text);
        for secret in ["ADMIN_PASSWORD", "aster", "tulip"] {
            assert!(!output.stderr.contains(secret), "{}", output.stderr);
        }
        assert!(!home.path().join("d1").exists());
    }
}

#[track_caller]
fn assert_accepted(home: &KafkaHome, flags: &str) {
    for program in PROGRAMS {
        format(home, program, &format!("--strict --dry-run {flags}")).assert_output(0, "");
    }
}

#[test]
fn a_first_format_refuses_what_it_refuses_for_scram() {
    if skip_unless(require_sandbox()) {
        return;
    }
    for (password, text) in [
        ("${ADMIN_PASSWORD}", "unexpanded variable"),
        ("$(ADMIN_PASSWORD)", "unexpanded variable"),
        ("$ADMIN_PASSWORD", "unexpanded variable"),
        ("{{ admin_password }}", "unexpanded variable"),
        ("${env:ADMIN_PASSWORD}-${SUFFIX}", "unexpanded variable"),
        ("${env:UNEXPANDED}", "unexpanded variable"),
        ("null", "missing value"),
        ("aster\u{200b}", "zero-width space"),
    ] {
        assert_refused(&node_accepting(password, ""), "", text);
    }
}

#[test]
fn accepts_real_passwords() {
    if skip_unless(require_sandbox()) {
        return;
    }
    for password in [
        "x7$Qa9kd81mzPq",
        "pa$$word",
        "a$(b",
        "Straße-à-9",
        "${env:ADMIN_PASSWORD}",
        "${file:HOME/secrets/admin:password}",
    ] {
        assert_accepted(&node_accepting(password, ""), "");
    }
}

#[test]
fn inner_quotes_are_only_a_warning() {
    if skip_unless(require_sandbox()) {
        return;
    }
    let home = node_accepting("'aster-9913'", "");
    assert_refused(&home, "--strict", "is in quotes");
    format(&home, PROGRAMS[0], "").assert_output(0, "is in quotes");
}

#[test]
fn judges_a_login_that_a_provider_supplies_whole() {
    if skip_unless(require_sandbox()) {
        return;
    }
    let home = node_with(&format!("{KEY}=${{dir:HOME/secrets:login}}\n"));
    home.write("secrets/login", entry("${ADMIN_PASSWORD}"));
    assert_refused(&home, "", "unexpanded variable");
    home.write("secrets/login", entry("aster-9913"));
    assert_accepted(&home, "");
}

#[test]
fn another_callback_handler_may_expand_a_password() {
    let handler =
        "listener.name.controller.plain.sasl.server.callback.handler.class=org.example.Own";
    let home = node_accepting("${ADMIN_PASSWORD}", handler);
    format(&home, PROGRAMS[0], "").assert_output(0, "Formatting");
}

#[test]
fn a_restart_goes_on_and_doctor_reports_the_password() {
    if skip_unless(require_sandbox()) {
        return;
    }
    let home = node_accepting("${ADMIN_PASSWORD}", "");
    format(&home, PROGRAMS[0], "--ignore unexpanded-variable").assert_output(0, "Formatting");
    for program in PROGRAMS {
        format(&home, program, "-g --strict").assert_output(0, "already formatted");
    }
    let doctor = home.bash("krabka-format doctor --json -c server.properties");
    assert_eq!(doctor.json()["verdict"], "degraded");
    assert!(!doctor.stdout.contains("ADMIN_PASSWORD"));
}

#[test]
fn a_variable_that_the_pattern_excludes_has_no_value() {
    if skip_unless(require_sandbox()) {
        return;
    }
    let with_pattern = |pattern| {
        let limit = format!("config.providers.env.param.allowlist.pattern={pattern}");
        node_accepting("${env:ADMIN_PASSWORD}", &limit)
    };
    for pattern in ["^KAFKA_.*", "ADMIN_", "ADMIN_.* "] {
        assert_refused(&with_pattern(pattern), "", "has no value");
    }
    // The last pattern admits the name too, but only Java can tell.
    for pattern in ["KAFKA_.*|ADMIN_.*", "(?i)admin_password", "(?!KAFKA_).*"] {
        assert_accepted(&with_pattern(pattern), "");
    }
}

/// Kafka 3.8 has added `allowed.paths`, and 4.3.2 resolves its links.
#[test]
fn a_file_outside_the_allowed_paths_has_no_value() {
    if skip_unless(require_sandbox()) {
        return;
    }
    for (provider, reference) in [
        ("file", "${file:HOME/secrets/admin:password}"),
        ("dir", "${dir:HOME/secrets:admin}"),
    ] {
        for (allowed, version, is_admitted) in [
            ("HOME/other", "4.3.1", false),
            ("HOME/other", "4.4.0", false),
            ("HOME/other,HOME/secrets", "4.3.1", true),
            ("HOME/link", "4.3.1", false),
            ("HOME/link", "4.4.0", true),
        ] {
            let limit = format!("config.providers.{provider}.param.allowed.paths={allowed}");
            let home = node_accepting(reference, &limit);
            home.bash("rm -r libs").assert_output(0, "");
            let flags = format!("--kafka-version {version}");
            if is_admitted {
                assert_accepted(&home, &flags);
            } else {
                assert_refused(&home, &flags, "has no value");
            }
        }
    }
}

#[test]
fn each_provider_ignores_the_allow_list_of_the_other_kind() {
    if skip_unless(require_sandbox()) {
        return;
    }
    let limits = "config.providers.env.param.allowed.paths=HOME/other
                  config.providers.file.param.allowlist.pattern=NONE";
    let password = "${env:ADMIN_PASSWORD}${file:HOME/secrets/admin:password}";
    assert_accepted(&node_accepting(password, limits), "");
}

/// Compose replaces `${NAME}`, and turns `$${NAME}` into that text.
#[test]
fn check_reports_only_a_variable_that_nothing_expands() {
    for (password, command, is_reported) in [
        ("$${ADMIN_PASSWORD}", "", true),
        ("${ADMIN_PASSWORD}", "", false),
        ("${UNSET_PASSWORD}", "", false),
        ("$${ADMIN_PASSWORD}", "command: /expand-and-run.sh", false),
    ] {
        let home = KafkaHome::without_jars();
        home.write(".env", "ADMIN_PASSWORD=aster-9913\n");
        let login = entry(password);
        let compose = format!(
            "services:
  kafka:
    image: apache/kafka:4.3.1
    {command}
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: controller
      KAFKA_LISTENERS: CONTROLLER://:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
      KAFKA_SASL_MECHANISM_CONTROLLER_PROTOCOL: PLAIN
      KAFKA_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG: {login}
"
        );
        home.write("compose.yaml", compose);
        let report = home.bash("krabka-format check --json compose.yaml").stdout;
        let has_finding = report.contains("security/variable-as-password");
        assert_eq!(has_finding, is_reported, "{password} {command}: {report}");
    }
}
