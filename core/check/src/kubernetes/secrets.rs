//! Keeps the values of Secrets out of the result.
//!
//! A value reaches a node in many ways, and scripts and rules change it on its way. So nothing follows
//! it. The manifests are checked a second time, with each letter and digit of each Secret changed. What
//! both results say alike has nothing of a Secret. All else loses what it quotes.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use zeroize::Zeroizing;

use super::objects::{KubernetesObject, ObjectKind};
use super::variables::Datum;
use crate::container::yaml::Yaml;
use crate::report::result::{Checked, Finding};

/// Returns the objects with other values in their Secrets, or `None` if they have no Secret.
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
    let datum = Datum {
        key,
        yaml,
        is_encoded,
    };
    // No rule reads a value that is no text, such as a key store.
    let Some(text) = yaml.text().and(datum.text()) else {
        return yaml.clone();
    };
    // The signs stay, so that an id or a list is still one, and its node is still compared with others.
    let keeps_signs = text.contains(char::is_alphanumeric);
    let other = text
        .chars()
        .map(|letter| other_character(letter, keeps_signs));
    let other = Zeroizing::new(other.collect::<String>());
    yaml.with_text(if is_encoded {
        Zeroizing::new(STANDARD.encode(&*other))
    } else {
        other
    })
}

fn other_character(character: char, keeps_signs: bool) -> char {
    match character {
        'z' => 'a',
        'Z' => 'A',
        '9' => '0',
        'a'..='y' | 'A'..='Y' | '0'..='8' => (character..='z').nth(1).unwrap_or('x'),
        _ if keeps_signs && character.is_ascii() => character,
        _ => 'x',
    }
}

/// Hides all that the result with the decoys does not say too.
pub(super) fn hide(checked: &mut Checked, with_decoys: &Checked) {
    fn wording(finding: &Finding) -> (Option<&str>, usize, &str) {
        (finding.file.as_deref(), finding.line, &finding.message)
    }
    let public: BTreeSet<_> = with_decoys.findings.iter().map(wording).collect();
    for finding in &mut checked.findings {
        if !public.contains(&wording(finding)) {
            finding.hide_values();
        }
    }
    let (phrases, public) = (&mut checked.not_checked, &with_decoys.not_checked);
    let (count, public) = (phrases.len(), BTreeSet::from_iter(public));
    phrases.retain(|phrase| public.contains(phrase));
    if phrases.len() < count {
        phrases.push("values that depend on a Secret".into());
    }
}
