//! The packages that the workspace is built from, as cargo resolves them.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::process::Command;

use serde_json::Value;

use super::repository;

/// The resolved packages.
pub(crate) struct Packages {
    by_id: BTreeMap<String, Package>,
}

/// A package and its dependencies.
pub(crate) struct Package {
    pub(crate) name: String,
    /// The source, or `None` for a package of the workspace.
    pub(crate) source: Option<String>,
    manifest: String,
    dependencies: Vec<Dependency>,
}

struct Dependency {
    id: String,
    /// True if the package is needed outside of tests too.
    is_shipped: bool,
}

impl Packages {
    /// Asks cargo for every package of a build for `platform`, or for any
    /// platform if it is `None`.
    pub(crate) fn resolved(platform: Option<&str>) -> Self {
        let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
        let mut command = Command::new(cargo);
        command
            .args(["metadata", "--format-version", "1", "--locked"])
            .current_dir(repository());
        if let Some(platform) = platform {
            command.args(["--filter-platform", platform]);
        }
        let output = command.output().expect("cargo starts");
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "cargo metadata: {stderr}");
        let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
        Self::from_json(&metadata)
    }

    fn from_json(metadata: &Value) -> Self {
        let resolved = array(&metadata["resolve"]["nodes"]).map(|node| {
            let dependencies = array(&node["deps"]).map(Dependency::from_json).collect();
            (text(&node["id"]), dependencies)
        });
        let mut resolved: BTreeMap<String, Vec<Dependency>> = resolved.collect();
        let packages = array(&metadata["packages"]).filter_map(|package| {
            let id = text(&package["id"]);
            let dependencies = resolved.remove(&id)?;
            Some((id, Package::from_json(package, dependencies)))
        });
        let by_id: BTreeMap<String, Package> = packages.collect();
        assert!(by_id.len() > 50, "too few packages: {}", by_id.len());
        Self { by_id }
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &Package> {
        self.by_id.values()
    }

    /// Returns the names of the packages that depend on `name` directly.
    pub(crate) fn dependents(&self, name: &str) -> BTreeSet<&str> {
        let depends = |package: &&Package| {
            let ids = package.dependencies.iter().map(|dependency| &dependency.id);
            ids.filter_map(|id| self.by_id.get(id))
                .any(|other| other.name == name)
        };
        self.all()
            .filter(depends)
            .map(|package| &*package.name)
            .collect()
    }

    /// Returns the package `name` and all packages that it is built from,
    /// without packages that only tests need.
    pub(crate) fn dependency_tree(&self, name: &str) -> BTreeSet<&str> {
        let has_name = |(_, package): &(&String, &Package)| package.name == name;
        let (first, _) = self.by_id.iter().find(has_name).unwrap();
        let mut seen = BTreeSet::from([first]);
        let mut pending = vec![first];
        while let Some(package) = pending.pop().and_then(|id| self.by_id.get(id)) {
            for dependency in package.dependencies.iter().filter(|entry| entry.is_shipped) {
                if seen.insert(&dependency.id) {
                    pending.push(&dependency.id);
                }
            }
        }
        let packages = seen.into_iter().filter_map(|id| self.by_id.get(id));
        packages.map(|package| &*package.name).collect()
    }
}

impl Package {
    fn from_json(package: &Value, dependencies: Vec<Dependency>) -> Self {
        Self {
            name: text(&package["name"]),
            source: package["source"].as_str().map(str::to_owned),
            manifest: text(&package["manifest_path"]),
            dependencies,
        }
    }

    /// Returns whether it is a package of this repository.
    pub(crate) fn is_in_workspace(&self) -> bool {
        self.source.is_none() && std::path::Path::new(&self.manifest).starts_with(repository())
    }
}

impl Dependency {
    fn from_json(dependency: &Value) -> Self {
        let kinds: Vec<&Value> = array(&dependency["dep_kinds"]).collect();
        Self {
            id: text(&dependency["pkg"]),
            is_shipped: kinds.iter().any(|kind| kind["kind"] != "dev"),
        }
    }
}

fn array(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().expect("an array").iter()
}

fn text(value: &Value) -> String {
    value.as_str().expect("a text").to_owned()
}
