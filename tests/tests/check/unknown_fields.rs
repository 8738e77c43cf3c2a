//! Tests that `check --strict` never passes a field, variable or command that it does not know
//! (INV-12).

use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;
use serde_json::{Value, json};

/// The maps whose keys the author chooses, or that the documentation calls harmless as a whole.
const FREE_FORM_MAPS: [&str; 7] = [
    "metadata",
    "selector",
    "ports",
    "healthcheck",
    "logging",
    "tcpSocket",
    "fieldRef",
];

/// The exit code of a check that finds no error, but fails `--strict`.
const STRICT_FAILED: i64 = 4;

fn variables() -> Value {
    json!({
        "KAFKA_NODE_ID": "1",
        "KAFKA_PROCESS_ROLES": "broker,controller",
        "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
        "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://localhost:9092",
        "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
        "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9093",
        "KAFKA_LOG_DIRS": "/var/lib/kafka/data/node",
        "KAFKA_HEAP_OPTS": "-Xmx512m",
    })
}

fn compose() -> Value {
    json!({
        "services": {"bus": {
            "image": "apache/kafka:4.3.1",
            "environment": variables(),
            "command": ["bash", "-c", "true; exec /etc/kafka/docker/run"],
            "volumes": [{"type": "volume", "source": "data", "target": "/var/lib/kafka/data", "volume": {}}],
            "deploy": {"resources": {"limits": {"memory": "1g"}}},
            "logging": {"driver": "local"},
            "ports": ["9092:9092"],
        }},
        "volumes": {"data": {}},
    })
}

fn manifest() -> Value {
    let variables = variables();
    let pairs = variables.as_object().unwrap().iter();
    let mut env: Vec<Value> = pairs
        .map(|(name, value)| json!({"name": name, "value": value}))
        .collect();
    env.push(
        json!({"name": "POD_NAME", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}),
    );
    json!({
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": {"name": "bus"},
        "spec": {
            "selector": {"matchLabels": {"app": "bus"}},
            "template": {
                "metadata": {"labels": {"app": "bus"}},
                "spec": {
                    "securityContext": {"fsGroup": 1000},
                    "volumes": [{"name": "scratch", "emptyDir": {}}],
                    "containers": [{
                        "name": "bus",
                        "image": "apache/kafka:4.3.1",
                        "command": ["bash", "-c", "true; exec /etc/kafka/docker/run"],
                        "env": env,
                        "lifecycle": {},
                        "readinessProbe": {"tcpSocket": {"port": 9092}},
                        "resources": {"limits": {"memory": "1Gi"}},
                        "securityContext": {"runAsUser": 1000},
                        "volumeMounts": [{"name": "data", "mountPath": "/var/lib/kafka/data"}],
                    }],
                },
            },
            "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"]}}],
        },
    })
}

/// Returns the exit code of `--strict`.
fn strict_exit(home: &KafkaHome, name: &str, document: &Value) -> i64 {
    home.write(name, serde_json::to_string_pretty(document).unwrap());
    let check = "krabka-format check --strict --ignore too-few-brokers";
    home.bash(&format!("{check} {name}")).exit
}

/// Collects the JSON pointer of each map in a value.
fn collect_map_pointers(value: &Value, pointer: &str, into: &mut Vec<String>) {
    if let Some(map) = value.as_object() {
        into.push(pointer.into());
        for (key, inner) in map
            .iter()
            .filter(|(key, _)| !FREE_FORM_MAPS.contains(&key.as_str()))
        {
            collect_map_pointers(inner, &format!("{pointer}/{key}"), into);
        }
    }
    for (index, inner) in value.as_array().into_iter().flatten().enumerate() {
        collect_map_pointers(inner, &format!("{pointer}/{index}"), into);
    }
}

fn random_word(random: &mut Random) -> String {
    (0..12)
        .map(|_| char::from(b"abcdefghijklmnopqrstuvwxyz"[random.below(26)]))
        .collect()
}

#[test]
fn an_unknown_field_fails_strict() {
    let home = KafkaHome::without_jars();
    let mut random = Random::new(12);
    for (name, valid) in [("compose.yaml", compose()), ("bus.json", manifest())] {
        assert_eq!(strict_exit(&home, name, &valid), 0, "{name}");
        let mut pointers = Vec::new();
        collect_map_pointers(&valid, "", &mut pointers);
        // A new key of these two names a service or a volume.
        pointers.retain(|pointer| pointer != "/services" && pointer != "/volumes");
        assert!(pointers.len() > 8, "{pointers:?}");
        for pointer in pointers {
            let mut changed = valid.clone();
            changed.pointer_mut(&pointer).unwrap()[random_word(&mut random)] = json!("1");
            let exit = strict_exit(&home, name, &changed);
            assert_eq!(exit, STRICT_FAILED, "{name} {pointer}");
        }
    }
}

#[test]
fn an_unknown_variable_option_or_command_fails_strict() {
    let home = KafkaHome::without_jars();
    let mut random = Random::new(12);
    for image in ["apache/kafka:4.3.1", "confluentinc/cp-kafka:7.9.0"] {
        let mut valid = compose();
        let service = &mut valid["services"]["bus"];
        service["image"] = json!(image);
        service["environment"]["CLUSTER_ID"] = json!("AQIDBAUGBwgJCgsMDQ4PEA");
        service.as_object_mut().unwrap().remove("command");
        assert_eq!(strict_exit(&home, "compose.yaml", &valid), 0, "{image}");
        let new = random_word(&mut random);
        let upper = new.to_uppercase();
        let variables = [
            (upper.clone(), "1".into()),
            (format!("KAFKA_{upper}"), "1".into()),
            (format!("KAFKA_CFG_{upper}"), "1".into()),
            (format!("KAFKA_LISTENER_NAME_PLAINTEXT_{upper}"), "1".into()),
            ("KAFKA_OPTS".into(), format!("-{new}")),
            ("KAFKA_OPTS".into(), format!("-D{new}=1")),
            ("KAFKA_HEAP_OPTS".into(), format!("-Xmx1g -XX:+{new}")),
            ("JAVA_TOOL_OPTIONS".into(), format!("-X{new}")),
            ("LD_PRELOAD".into(), format!("/{new}.so")),
            ("PATH".into(), format!("/{new}")),
        ];
        for (name, value) in variables {
            let mut changed = valid.clone();
            changed["services"]["bus"]["environment"][&name] = json!(value);
            let exit = strict_exit(&home, "compose.yaml", &changed);
            assert_eq!(exit, STRICT_FAILED, "{name}={value}");
        }
    }
    for (name, valid) in [("compose.yaml", compose()), ("bus.json", manifest())] {
        let text = valid
            .to_string()
            .replace("true;", &format!("{};", random_word(&mut random)));
        let exit = strict_exit(&home, name, &serde_json::from_str(&text).unwrap());
        assert_eq!(exit, STRICT_FAILED, "{name}");
    }
}
