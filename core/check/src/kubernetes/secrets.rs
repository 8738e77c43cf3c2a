//! Keeps the values of Secrets out of the result.
//!
//! Scripts and rules transform a value in too many ways to track it. Instead, the manifests are
//! checked a second time with *decoys*: every letter and digit of every Secret is changed. A
//! message that is identical in both runs reveals no Secret. Every other message has its values
//! redacted.

use alloc::collections::BTreeMap;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use zeroize::Zeroizing;

use super::objects::{KubernetesObject, ObjectKind};
use super::variables::DataEntry;
use crate::container::yaml::Yaml;
use crate::deployed::{DeployedNode, DeployedNodes};
use crate::report::finding::Finding;
use crate::report::result::Checked;

/// Returns the objects with decoy values in their Secrets, or `None` if there is no Secret.
pub(super) fn with_decoys(objects: &[KubernetesObject]) -> Option<Vec<KubernetesObject>> {
    if objects
        .iter()
        .all(|object| object.kind != ObjectKind::Secret)
    {
        return None;
    }
    let mut copies = objects.to_vec();
    for secret in copies
        .iter_mut()
        .filter(|copy| copy.kind == ObjectKind::Secret)
    {
        secret.yaml = secret.yaml.with_values(&|key, map| match key {
            "data" => map.with_values(&|key, yaml| decoy(key, yaml, true)),
            "stringData" => map.with_values(&|key, yaml| decoy(key, yaml, false)),
            _ => map.clone(),
        });
    }
    Some(copies)
}

fn decoy(key: &str, yaml: &Yaml, is_encoded: bool) -> Yaml {
    let entry = DataEntry {
        key,
        yaml,
        is_encoded,
    };
    // No rule reads a binary value, such as a keystore.
    let Some(text) = yaml.text().and(entry.text()) else {
        return yaml.clone();
    };
    // Keep punctuation, so that ids and lists stay well-formed and the same rules still run.
    let keeps_punctuation = text.contains(char::is_alphanumeric);
    let scrambled = text
        .chars()
        .map(|letter| decoy_character(letter, keeps_punctuation));
    let scrambled = Zeroizing::new(scrambled.collect::<String>());
    yaml.with_text(if is_encoded {
        Zeroizing::new(STANDARD.encode(&*scrambled))
    } else {
        scrambled
    })
}

fn decoy_character(character: char, keeps_punctuation: bool) -> char {
    match character {
        'z' => 'a',
        'Z' => 'A',
        '9' => '0',
        'a'..='y' | 'A'..='Y' | '0'..='8' => (character..='z').nth(1).unwrap_or('x'),
        _ if keeps_punctuation && character.is_ascii() => character,
        _ => 'x',
    }
}

/// Marks the nodes whose facts differ with decoys, so that `check --against` does not quote them.
fn mark_secret_facts(deployed: &mut DeployedNodes, with_decoys: &DeployedNodes) {
    let key = |node: &DeployedNode| (node.place.clone(), node.name.clone());
    let decoys = with_decoys.clusters.iter().flatten();
    let decoys: BTreeMap<_, _> = decoys.map(|node| (key(node), node)).collect();
    for node in deployed.nodes_mut() {
        let decoy = decoys.get(&key(node));
        let id = |node: &DeployedNode| node.cluster_id.as_ref().map(|id| id.value.clone());
        node.has_secret_cluster_id = decoy.is_none_or(|decoy| id(decoy) != id(node));
        node.has_secret_values = decoy.is_none_or(|decoy| !decoy.has_same_quoted_facts(node));
    }
}

/// Redacts every message that does not also appear in the result with decoys.
pub(super) fn redact(checked: &mut Checked, with_decoys: &Checked) {
    fn wording(finding: &Finding) -> (Option<&str>, usize, &str) {
        (finding.file.as_deref(), finding.line, &finding.message)
    }
    let public: BTreeSet<_> = with_decoys.findings.iter().map(wording).collect();
    for finding in &mut checked.findings {
        if !public.contains(&wording(finding)) {
            finding.hide_values();
        }
    }
    mark_secret_facts(&mut checked.deployed, &with_decoys.deployed);
    let phrases = &mut checked.not_checked;
    let count = phrases.len();
    let public = BTreeSet::from_iter(&with_decoys.not_checked);
    phrases.retain(|phrase| public.contains(phrase));
    if phrases.len() < count {
        phrases.push("values that depend on a Secret".into());
    }
}
