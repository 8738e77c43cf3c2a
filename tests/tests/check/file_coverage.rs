//! Tests that `check .` either checks each file that defines a node or lists it as unchecked, and
//! that it never bases an error on a guess.

use std::collections::BTreeSet;

use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

use crate::repository::{INVALID_LINE, check, compose, manifests, properties};
use crate::support::is_error;

/// A file that a generated repository may have.
struct Sample {
    name: &'static str,
    text: String,
}

fn sample(name: &'static str, text: impl Into<String>) -> Sample {
    Sample {
        name,
        text: text.into(),
    }
}

/// Each file has a whole cluster, so no other file can correct it.
fn files_with_nodes(more_keys: &str) -> Vec<Sample> {
    let keys = properties(1, 1, "k") + more_keys;
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: own}\nspec:\n  containers:\n  - name: a\n    image: acme/kafka-broker:1\n";
    vec![
        sample("server.properties", &keys),
        sample("fragment.properties", keys.replace("node.id=1\n", "")),
        sample("roleless.properties", "node.id=7\nlog.dirs=/srv/kafka\n"),
        sample(
            "legacy.properties",
            "zookeeper.connect=z:2181\nlog.dirs=/d\n",
        ),
        sample("server.properties.j2", "process.roles={{ roles }}\n"),
        sample("compose.yaml", compose(more_keys)),
        sample("bus.yaml", manifests("bus", 2, more_keys).join("---\n")),
        sample(
            "bus-copy.yaml",
            manifests("bus", 2, more_keys).join("---\n"),
        ),
        sample("pod.yaml", pod),
        sample(
            "template.yaml",
            pod.replace("{name: own}", "\n  {{- include \"a\" . }}\n  name: b"),
        ),
        sample("image.yaml", "image:\n  repository: bitnamilegacy/kafka\n"),
        sample("kafka-values.yaml", "controller:\n  replicaCount: 3\n"),
        sample("umbrella.yaml", "kafka:\n  kraft:\n    enabled: true\n"),
        sample(
            "operator.yaml",
            "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: a}\n",
        ),
        sample(
            "release.yaml",
            "apiVersion: v2\nkind: HelmRelease\nmetadata: {name: events}\nspec: {chart: {spec: {chart: kafka}}}\n",
        ),
    ]
}

fn compose_siblings(more_keys: &str) -> Vec<Sample> {
    vec![
        sample("compose.yaml", compose(more_keys)),
        sample("compose.prod.yaml", compose(more_keys)),
        sample("compose-kraft.yaml", compose(more_keys)),
        sample(
            "compose-plain.yaml",
            "services: {k1: {image: 'apache/kafka:4.1.1'}}",
        ),
        sample(
            "compose.own.yaml",
            "services: {k1: {image: 'acme/kafka:1'}}",
        ),
    ]
}

fn files_without_nodes() -> Vec<Sample> {
    vec![
        sample(
            "verify.yml",
            "- hosts: all\n  tasks:\n  - command: grep process.roles=broker /etc/kafka/a\n",
        ),
        sample(
            "shop/Chart.yaml",
            "name: shop\ndescription: Reads from Kafka\n",
        ),
        sample("ui/Chart.yaml", "name: kafka-ui\n"),
        sample(
            "values.yaml",
            "image:\n  repository: acme/kafka-ui\nkafka:\n  broker:\n    host: k\n",
        ),
        sample("client.properties", "bootstrap.servers=kafka:9092\n"),
        sample("kustomization.yaml", "resources: [bus.yaml]\n"),
    ]
}

/// Adds files one by one. `assert_step` gets the paths with nodes, and the results before and after.
fn grow_repositories(
    samples: fn(&str) -> Vec<Sample>,
    mut assert_step: impl FnMut(&[String], &Value, &Value),
) {
    let mut random = Random::new(85);
    for _ in 0..12 {
        let home = KafkaHome::without_jars();
        let mut with_nodes = Vec::new();
        let mut before = Value::Null;
        for _ in 0..10 {
            let has_node = random.below(4) > 0;
            let choices = if has_node {
                samples(random.pick(&["", INVALID_LINE]))
            } else {
                files_without_nodes()
            };
            let file = &choices[random.below(choices.len() as u64)];
            let path = [random.pick(&["", "", "dev/"]), file.name].concat();
            if home.path().join(&path).exists() {
                continue;
            }
            home.write(&path, &file.text);
            with_nodes.extend(has_node.then_some(path));
            let after = check(&home, ".");
            assert_step(&with_nodes, &before, &after);
            before = after;
        }
    }
}

fn items<'a>(report: &'a Value, key: &str) -> impl Iterator<Item = &'a Value> {
    report[key].as_array().into_iter().flatten()
}

fn errors(report: &Value) -> BTreeSet<String> {
    items(report, "findings")
        .filter(|finding| is_error(finding))
        .map(|finding| {
            format!(
                "{}:{} {}",
                finding["file"], finding["line"], finding["rule"]
            )
        })
        .collect()
}

fn unchecked_files(report: &Value) -> Vec<&str> {
    let unchecked = items(report, "findings").filter(|finding| finding["code"] == "not-checked");
    unchecked
        .map(|finding| finding["file"].as_str().unwrap())
        .collect()
}

fn assert_checked_or_listed(samples: fn(&str) -> Vec<Sample>) {
    let mut covered = BTreeSet::new();
    grow_repositories(samples, |paths, _, report| {
        for path in paths {
            let is_cluster = items(report, "clusters").any(|cluster| cluster["name"] == **path);
            let is_listed = items(report, "findings").any(|finding| finding["file"] == **path);
            assert!(is_cluster || is_listed, "{path} of {paths:?}: {report}");
            covered.insert(path.replace("dev/", ""));
        }
    });
    assert_eq!(covered.len(), samples("").len(), "{covered:?}");
}

fn assert_errors_stay(samples: fn(&str) -> Vec<Sample>) {
    let mut compared = 0;
    grow_repositories(samples, |paths, before, after| {
        assert!(
            errors(before).is_subset(&errors(after)),
            "{paths:?}\n{before}\n{after}"
        );
        compared += errors(before).len();
    });
    assert!(compared > 20, "{compared}");
}

#[test]
fn each_file_with_a_node_is_checked_or_listed() {
    assert_checked_or_listed(files_with_nodes);
}

#[test]
fn each_compose_sibling_is_checked_or_listed() {
    assert_checked_or_listed(compose_siblings);
}

#[test]
fn adding_a_file_removes_no_error() {
    assert_errors_stay(files_with_nodes);
}

#[test]
fn adding_a_compose_sibling_removes_no_error() {
    assert_errors_stay(compose_siblings);
}

#[test]
fn playbooks_and_client_charts_are_not_clusters() {
    let home = KafkaHome::without_jars();
    home.write("shop/compose.yaml", compose(""));
    for file in files_without_nodes() {
        home.write(file.name, file.text);
    }
    assert_eq!(check(&home, "--strict .")["exitCode"], 0);
    home.write(
        "shop/Chart.yaml",
        "name: shop\ndependencies:\n- name: kafka\n",
    );
    assert_eq!(unchecked_files(&check(&home, ".")), ["shop"]);
}

#[test]
fn a_missing_key_is_an_error_in_any_file() {
    let home = KafkaHome::without_jars();
    for key in [
        "node.id",
        "process.roles",
        "controller.listener.names",
        "controller.quorum.voters",
        "listeners",
    ] {
        let keys = properties(1, 1, "k").replace(&format!("{key}="), "#");
        home.write("a.properties", &keys);
        assert_eq!(check(&home, ".")["exitCode"], 2, "{key}");
        assert_eq!(check(&home, "a.properties")["exitCode"], 2, "{key}");
    }
}

#[test]
fn a_wrong_value_in_a_discovered_file_stays_an_error() {
    let home = KafkaHome::without_jars();
    for invalid_line in [
        "node.id=2",
        "controller.listener.names=OTHER",
        "advertised.listeners=PLAINTEXT://0.0.0.0:9092",
        "inter.broker.listener.name=OTHER\nadvertised.listeners=PLAINTEXT://k1:9092",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nsuper.users=admin",
    ] {
        home.write("a.properties", properties(1, 1, "k") + invalid_line);
        assert_eq!(check(&home, ".")["exitCode"], 2, "{invalid_line}");
    }
}

#[test]
fn an_unchecked_service_hides_no_error_in_its_mounted_file() {
    let home = KafkaHome::without_jars();
    home.write("server.properties", properties(1, 1, "k") + INVALID_LINE);
    for image in ["${IMAGE}", "acme/kafka:1", "apache/kafka:4.1.1"] {
        let volume = "./server.properties:/mnt/shared/config/server.properties";
        home.write(
            "compose.yaml",
            format!("services: {{k1: {{image: '{image}', volumes: ['{volume}']}}}}"),
        );
        home.bash("krabka-format check .")
            .assert_output(2, "num.partitions");
    }
}

#[test]
fn a_fragment_stands_only_for_the_voter_with_its_id() {
    let home = KafkaHome::without_jars();
    for id in 1..=2 {
        home.write(&format!("{id}.properties"), properties(id, 3, "k"));
    }
    for (id, count) in [(3, 1), (7, 2)] {
        home.write(
            "a.properties",
            format!("process.roles=controller\nnode.id={id}\n"),
        );
        assert_eq!(errors(&check(&home, ".")).len(), count, "{id}");
    }
}

#[test]
fn lists_links_that_are_not_followed() {
    let home = KafkaHome::without_jars();
    home.write("r/a/compose.yaml", compose(""));
    home.write("outside/compose.yaml", compose(INVALID_LINE));
    home.bash(
        "cd r; ln -s a inside; ln -s . self; ln -s a/compose.yaml file; ln -s gone README; \
        ln -s ../outside out; ln -s gone broken.yaml; ln -s loop.yaml loop.yaml",
    )
    .assert_output(0, "");
    assert_eq!(
        unchecked_files(&check(&home, "r")),
        ["r/broken.yaml", "r/loop.yaml", "r/out"]
    );
}

#[test]
fn counts_the_paths_that_gitignore_excludes() {
    let home = KafkaHome::without_jars();
    for path in [
        "compose.yaml",
        "local.yaml",
        "out/a.yaml",
        "out/b.yaml",
        "a.log",
    ] {
        home.write(path, compose(""));
    }
    home.write(".gitignore", "local.yaml\nout/\n*.log\n");
    assert_eq!(check(&home, ".")["gitignoredPaths"], 2);
    assert_eq!(check(&home, "--exclude out .")["gitignoredPaths"], 1);
}

#[test]
fn lists_a_manifest_that_the_kustomization_leaves_out() {
    let home = KafkaHome::without_jars();
    let [service, map, pods] = manifests("bus", 2, "");
    home.write("net/service.yaml", service);
    home.write("net/kustomization.yaml", "resources: [service.yaml]");
    home.write("map.yaml", map);
    home.write("pods.yaml", pods);
    for (resources, expected) in [
        ("net, map.yaml", ""),
        ("net", "map.yaml"),
        ("map.yaml", "net/service.yaml"),
    ] {
        home.write(
            "kustomization.yaml",
            format!("resources: [pods.yaml, {resources}]"),
        );
        assert_eq!(unchecked_files(&check(&home, ".")).concat(), expected);
    }
}

#[test]
fn a_patch_fails_strict_only_if_it_may_change_the_cluster() {
    let home = KafkaHome::without_jars();
    home.write("all.yaml", manifests("bus", 2, "").join("---\n"));
    for name in ["bus", "shop"] {
        let patch = format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: {name}}}\nspec: {{replicas: 1}}\n"
        );
        home.write(&format!("{name}.yaml"), patch);
    }
    for (patch, exit) in [
        ("path: shop.yaml", 0),
        ("path: bus.yaml", 4),
        ("path: missing.yaml", 4),
        ("path: shop.yaml, target: {kind: Ingress}", 0),
        ("path: shop.yaml, target: {kind: StatefulSet}", 4),
        ("path: shop.yaml, target: {name: 'b.*'}", 4),
        ("patch: '{kind: Service, metadata: {name: shop}}'", 0),
        ("patch: '{kind: Service, metadata: {name: bus-nodes}}'", 4),
    ] {
        home.write(
            "kustomization.yaml",
            format!("resources: [all.yaml]\npatches: [{{{patch}}}]"),
        );
        let report = check(&home, "--strict .");
        assert_eq!(report["exitCode"], exit, "{patch}: {report}");
    }
}

#[test]
fn a_value_that_only_kafka_3_accepts_needs_the_version() {
    let home = KafkaHome::without_jars();
    for line in [
        "log.segment.bytes=4000",
        "sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler",
    ] {
        home.write("a.properties", properties(1, 1, "k") + line);
        for (arguments, exit) in [(".", 4), ("--strict --kafka-version 3.9.1 .", 0)] {
            assert_eq!(
                check(&home, arguments)["exitCode"],
                exit,
                "{line} {arguments}"
            );
        }
    }
}
