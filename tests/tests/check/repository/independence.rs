//! Tests that a verdict does not depend on unrelated files.

use std::collections::BTreeSet;

use krabka_format_tests::random::Random;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

use super::{INVALID_LINE, check, compose, manifests, properties};

/// Writes a valid or invalid cluster of a random kind, whose paths begin with `prefix`. Its hosts
/// and objects are named after `name`.
fn write_cluster(home: &KafkaHome, prefix: &str, name: &str, nodes: usize, random: &mut Random) {
    let more_keys = random.pick(&["", "", INVALID_LINE]);
    match random.below(4) {
        0 => {
            for id in 1..=nodes {
                let keys = properties(id, 2, name) + more_keys;
                home.write(&format!("{prefix}{id}.properties"), keys);
            }
        }
        1 => home.write(&format!("{prefix}compose.yaml"), compose(more_keys)),
        2 => {
            let objects = manifests(name, nodes, more_keys);
            home.write(&format!("{prefix}all.yaml"), objects.join("---\n"));
        }
        _ => {
            let objects = manifests(name, nodes, more_keys);
            for (number, object) in objects.iter().enumerate().skip(random.below(3)) {
                home.write(&format!("{prefix}{number}.yaml"), object);
            }
        }
    }
}

/// Returns the clusters of the `own-` files, with their findings inlined, and the exit code.
fn own_clusters(home: &KafkaHome) -> (Vec<Value>, Value) {
    let report = check(home, ".");
    let mut clusters = report["clusters"].as_array().unwrap().clone();
    clusters.retain(|cluster| cluster["name"].as_str().unwrap().contains("own-"));
    for cluster in &mut clusters {
        for finding in cluster["findings"].as_array_mut().unwrap() {
            let index = usize::try_from(finding.as_u64().unwrap()).unwrap();
            *finding = report["findings"][index].clone();
        }
    }
    (clusters, report["exitCode"].clone())
}

#[test]
fn an_unrelated_file_or_cluster_changes_no_verdict() {
    let unrelated = [
        [
            "x.yaml",
            "apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: web}\n",
        ],
        ["x.yaml", "apiVersion: v1\nkind: Pod\nmetadata:\n name: [\n"],
        [
            "x.yaml",
            "apiVersion: v1\nkind: Pod\nmetadata: {name: ui, namespace: web}\nspec:\n  containers:\n  - {name: ui, image: ui, env: [{name: KAFKA, value: 'own-nodes:9092'}]}\n",
        ],
        [
            "x.yaml",
            "apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .name }}-kafka-client\n",
        ],
        ["x.json", "{\"dependencies\": {\"kafkajs\": \"2\"}}"],
        ["x.properties", "bootstrap.servers=kafka:9092\nnode.id=1\n"],
        ["compose.web.yaml", "services: {web: {ports: [80]}}"],
        ["web/Chart.yaml", "name: web\n"],
        [
            "web/kustomization.yaml",
            "apiVersion: v1\nkind: Kustomization\npatches: []\n",
        ],
    ];
    let mut random = Random::new(67);
    let mut seen = BTreeSet::new();

    for round in 0..40 {
        let home = KafkaHome::without_jars();
        write_cluster(&home, "m/dev/own-", "own", 1 + random.below(2), &mut random);
        let expected = own_clusters(&home);
        assert_eq!(expected.0.len(), 1, "round {round}");
        seen.insert(expected.0[0]["verdict"].to_string());
        for number in 0..3 {
            let [name, text] = unrelated[random.below(unrelated.len() as u64)];
            let directory = random.pick(&["", "m/", "m/dev/", "z/"]);
            home.write(&format!("{directory}{number}{name}"), text);
        }
        assert_eq!(own_clusters(&home), expected, "round {round}, with files");
        for number in 0..2 {
            let directory = random.pick(&["", "a/", "m/", "m/dev/", "m/dev/below/"]);
            let name = format!("other{number}x");
            write_cluster(
                &home,
                &format!("{directory}{name}-"),
                &name,
                1 + random.below(2),
                &mut random,
            );
        }
        // Another environment reuses the names. It has both voters, or else it could be mistaken
        // for a part of the first cluster.
        write_cluster(&home, "m/prod/twin-", "own", 2, &mut random);
        assert_eq!(
            own_clusters(&home).0,
            expected.0,
            "round {round}, with clusters"
        );
    }
    assert!(seen.len() >= 2, "{seen:?}");
}
