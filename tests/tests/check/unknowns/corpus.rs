//! Loads the deployments of the test data, and checks them in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, OnceLock};

use krabka_format_tests::golden;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;
use serde_json::Value;

use crate::rules::OUTPUT_HEADING;
use crate::support::{findings, is_error};

/// The directories of `tests/data` that have one subdirectory per case.
const TABLES: [&str; 5] = [
    "check",
    "commands/check/files",
    "deployments",
    "first-starts",
    "repositories",
];

pub(super) struct Case {
    pub(super) name: String,
    pub(super) deployment: Deployment,
    errors: OnceLock<BTreeSet<String>>,
}

impl Case {
    /// Returns the rules that the unchanged deployment violates.
    pub(super) fn errors(&self) -> &BTreeSet<String> {
        self.errors.get_or_init(|| self.deployment.errors())
    }
}

#[derive(Clone, Default)]
pub(super) struct Deployment {
    /// The documents of each YAML file.
    pub(super) documents: BTreeMap<String, Vec<Value>>,
    other_files: BTreeMap<String, String>,
}

pub(super) static CASES: LazyLock<Vec<Case>> = LazyLock::new(|| {
    let rule_inputs = entries(&golden::path("rules")).flat_map(|category| entries(&category));
    let directories = TABLES
        .into_iter()
        .flat_map(|table| entries(&golden::path(table)));
    let paths = rule_inputs.chain(directories.filter(|path| path.is_dir()));
    paths.filter_map(|path| load(&path)).collect()
});

fn entries(directory: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(directory).into_iter().flatten();
    // The order selects the sample.
    let paths: BTreeSet<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.into_iter()
}

fn load(path: &Path) -> Option<Case> {
    let mut deployment = Deployment::default();
    if path.is_dir() {
        deployment.add_directory(path, path);
    } else {
        let text = fs::read_to_string(path).ok()?;
        for file in text.split(OUTPUT_HEADING).next()?.split("\n==> ").skip(1) {
            let (name, content) = file.split_once('\n')?;
            deployment.add_file(name, content);
        }
    }
    let name = path.strip_prefix(golden::path("")).unwrap();
    (!deployment.documents.is_empty()).then(|| Case {
        name: name.display().to_string(),
        errors: OnceLock::new(),
        deployment,
    })
}

fn parse_document(text: &str) -> Option<Value> {
    let mut document: yaml_serde::Value = yaml_serde::from_str(text).ok()?;
    document.apply_merge().ok()?;
    // JSON cannot hold Compose's tags, so a file with a tag stays as it is.
    yaml_serde::from_value(document).ok()
}

impl Deployment {
    fn add_directory(&mut self, root: &Path, directory: &Path) {
        for path in entries(directory) {
            match fs::read_to_string(&path) {
                Ok(text) => {
                    self.add_file(path.strip_prefix(root).unwrap().to_str().unwrap(), &text);
                }
                Err(_) => self.add_directory(root, &path),
            }
        }
    }

    fn add_file(&mut self, name: &str, text: &str) {
        if matches!(name.rsplit('.').next(), Some("yaml" | "yml"))
            && let Some(documents) = text.split("\n---\n").map(parse_document).collect()
        {
            self.documents.insert(name.into(), documents);
        } else {
            self.other_files.insert(name.into(), text.into());
        }
    }

    /// Runs `check`, and returns the rule of each error.
    pub(super) fn errors(&self) -> BTreeSet<String> {
        let mut files = self.other_files.clone();
        for (name, documents) in &self.documents {
            let texts = documents
                .iter()
                .map(|document| yaml_serde::to_string(document).unwrap());
            files.insert(name.clone(), texts.collect::<Vec<_>>().join("---\n"));
        }
        let mut platform = SimulatedPlatform::new(&SimulatedFilesystem::new());
        for (name, text) in files {
            platform = platform.input(&name, text);
        }
        let mut arguments = vec!["check", "--json"];
        arguments.extend(self.documents.keys().map(String::as_str));
        platform.run(&arguments);
        let report: Value = serde_json::from_str(&platform.stdout.concat()).unwrap();
        let errors = findings(&report).filter(|finding| is_error(finding));
        errors
            .filter_map(|error| error["rule"].as_str().map(String::from))
            .collect()
    }
}
