//! The deployments in `deploy/` pass `--strict` as they are, and fail it with one planted mistake.
//! The guides check their own files, in `cli/guides.rs`.

use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

use crate::support::findings;

const DEPLOY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy");
const COMPOSE: &str = "compose.yaml";
const KAFKA: &str = "kafka-statefulset.yaml";
const KRABKA: &str = "statefulset.yaml";
const WASM: &str = "wasm-pod.yaml";

fn check(file: &str, edit: &str) -> ScriptOutput {
    let home = KafkaHome::without_jars();
    home.write("edit.sed", edit);
    home.bash(&format!(
        "sed -f edit.sed '{DEPLOY}/{file}' >{file}; krabka-format check --strict --json {file}"
    ))
}

#[test]
fn each_example_passes_strict() {
    for file in [COMPOSE, KAFKA, KRABKA, WASM] {
        let output = check(file, "");
        assert_eq!(output.exit, 0, "{file}: {}", output.stdout);
    }
    let all = KafkaHome::without_jars().bash(&format!("krabka-format check --strict '{DEPLOY}'"));
    all.assert_output(0, "10 nodes checked: no errors found.");
}

const ADD_PROVIDER: &str = "s|    log.dirs=.*|&\\n    broker.rack=${env:ZONE}\\n    config.providers=env\\n    \
        config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider|";

/// The file, the mistake, its rule, and whether the files make it certain.
const MISTAKES: [(&str, &str, &str, bool); 16] = [
    (
        COMPOSE,
        "s|, \"data-1:[^]]*||",
        "deployment/nothing-mounted",
        false,
    ),
    (
        COMPOSE,
        "s|data/node$|&,/tmp/second|",
        "deployment/partly-on-volume",
        true,
    ),
    (
        COMPOSE,
        "s|/var/lib/kafka/data|/data|",
        "deployment/new-volume-of-root",
        true,
    ),
    (
        COMPOSE,
        "s|^  KAFKA_PROCESS_ROLES.*|&\\n  KAFKA_OPTS: -Da=b -XX:+UseBiasedLocking|",
        "container/option-gone",
        true,
    ),
    (
        COMPOSE,
        "s|--found-until \"[^\"]*\"||",
        "formatter/founding-unguarded",
        false,
    ),
    (
        COMPOSE,
        "s|\\(@kafka-.\\):9093|\\1:9095|g",
        "deployment/all-first-ports-differ",
        true,
    ),
    (
        WASM,
        "s|requests: {memory: 2Gi}|limits: {memory: 1Gi}|; s|LOG_DIR, value: /tmp/logs}|&\\n            - {name: KAFKA_HEAP_OPTS, value: -Xmx2g}|",
        "container/heap-above-limit",
        false,
    ),
    (
        WASM,
        "s|/data/node|/data|",
        "container/lost-and-found",
        false,
    ),
    (
        WASM,
        "s|/data/node|/tmp/node|; /mountPath: \\/data}/d",
        "deployment/no-persistent-volume",
        false,
    ),
    (
        WASM,
        ADD_PROVIDER,
        "container/provider-variable-missing",
        false,
    ),
    (
        KAFKA,
        "/^ *- --found-until/d",
        "formatter/founding-unguarded",
        false,
    ),
    (
        KRABKA,
        "s|0.0.0.0:9092|controller:9092|",
        "formatter/krabka-value-refused",
        true,
    ),
    (
        KRABKA,
        "s|0.0.0.0:9092|0.0.0.0:9093|",
        "formatter/krabka-port-twice",
        true,
    ),
    (
        KRABKA,
        "s|roles=controller,|roles=|",
        "formatter/krabka-roles-refused",
        true,
    ),
    (
        KRABKA,
        "/--controller-auto-join$/p",
        "formatter/krabka-flag-repeated",
        true,
    ),
    (
        KRABKA,
        "s|krabka:VERSION|krabka:1.1.5|",
        "formatter/krabka-image-too-old",
        true,
    ),
];

#[test]
fn a_planted_mistake_fails_strict() {
    for (file, edit, rule, is_error) in MISTAKES {
        let output = check(file, edit);
        let report = output.json();
        let severity = findings(&report)
            .find(|it| it["rule"] == rule)
            .map(|it| &it["severity"]);
        let expected = if is_error { "error" } else { "note" };
        assert!(
            severity.is_some_and(|it| it == expected) && output.exit != 0,
            "{edit}: {report:#}"
        );
    }
}
