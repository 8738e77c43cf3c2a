//! Unpacks a container image from `dist/`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use krabka_format_kafka_tests::cluster::manifest::{list, text};
use krabka_format_kafka_tests::release::repository;
use serde_json::Value;

/// An unpacked image.
pub(crate) struct Image {
    /// The root file system.
    pub(crate) root: PathBuf,
    /// The object `config` of the image's configuration.
    config: Value,
}

impl Image {
    /// Unpacks the image that a manifest calls `name`, below `directory`. For example,
    /// `krabka-format-init:X` is `krabka-format-X-init-image.tar`.
    pub(crate) fn unpack(name: &str, directory: &Path) -> Self {
        let version = env!("CARGO_PKG_VERSION");
        let kind = name.strip_prefix("krabka-format");
        let kind = kind.and_then(|rest| rest.strip_suffix(&format!(":{version}")));
        let kind = kind.expect("it is an image of this project, in this version");
        let archive = repository().join(format!("dist/krabka-format-{version}{kind}-image.tar"));
        let blobs = directory.join("blobs");
        succeed(
            Command::new("skopeo")
                .args(["--insecure-policy", "copy", "--quiet"])
                .arg(format!("oci-archive:{}", archive.display()))
                .arg(format!("dir:{}", blobs.display())),
        );
        let blob = |descriptor: &Value| {
            blobs.join(text(&descriptor["digest"]).trim_start_matches("sha256:"))
        };
        let manifest = read_json(&blobs.join("manifest.json"));
        let root = directory.join("root");
        succeed(Command::new("mkdir").arg("--mode=755").arg(&root));
        for layer in list(&manifest["layers"]) {
            let mut tar = Command::new("tar");
            succeed(tar.arg("-xzf").arg(blob(layer)).arg("-C").arg(&root));
        }
        let config = read_json(&blob(&manifest["config"]))["config"].take();
        Self { root, config }
    }

    pub(crate) fn entry_point(&self) -> Vec<String> {
        self.texts("Entrypoint")
    }

    /// Returns the variables, each as `NAME=VALUE`.
    pub(crate) fn variables(&self) -> Vec<String> {
        self.texts("Env")
    }

    fn texts(&self, key: &str) -> Vec<String> {
        let values = self.config.get(key).map_or_default(list);
        values.iter().map(|value| text(value).to_owned()).collect()
    }
}

fn read_json(path: &Path) -> Value {
    serde_json::from_slice(&fs::read(path).expect("skopeo wrote it")).expect("it is JSON")
}

#[track_caller]
pub(crate) fn succeed(command: &mut Command) {
    let output = command.output().expect("the program is installed");
    assert!(output.status.success(), "{command:?}: {output:?}");
}
