//! The first pod of a manifest, with its init container in crun.
//!
//! This module does the part of the kubelet: it turns the manifest and the image into an OCI
//! bundle.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use krabka_format_kafka_tests::cluster::manifest::{StatefulSet, list, text};
use krabka_format_kafka_tests::release::repository;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::image::{Image, succeed};

/// The ordinal of the pod.
pub(crate) const FIRST: usize = 0;

pub(crate) struct Pod {
    pub(crate) set: StatefulSet,
    /// The variables of the image, and those of the manifest.
    pub(crate) variables: Vec<String>,
    image: Image,
    /// Holds the image and the volumes.
    bundle: TempDir,
}

/// The result of an init container.
#[derive(Debug)]
pub(crate) struct InitOutput {
    /// The exit code of crun, from which Kubernetes decides whether the pod starts.
    pub(crate) code: i32,
    /// Both streams, as in `kubectl logs`.
    pub(crate) log: String,
}

impl Pod {
    /// Creates the pod of the manifest `file`. `image` replaces the image of its init container.
    pub(crate) fn new(file: &str, image: Option<&str>) -> Self {
        let bundle = tempfile::tempdir().expect("there is room for a directory");
        let set = StatefulSet::deploy(file, bundle.path());
        let name = image.unwrap_or_else(|| text(&set.init()["image"]));
        let image = Image::unpack(name, bundle.path());
        let pod = Self {
            variables: [image.variables(), set.variables(FIRST, set.init())].concat(),
            set,
            image,
            bundle,
        };
        pod.apply_fs_group();
        pod
    }

    /// Returns the log directory, on this machine.
    pub(crate) fn log_directory(&self) -> PathBuf {
        self.set.volume(FIRST, "data").join("node")
    }

    /// Returns the `securityContext` of the pod.
    pub(crate) fn security(&self) -> &Value {
        &self.set.template()["spec"]["securityContext"]
    }

    /// Runs the init container. Asserts that it stays within its memory limit.
    pub(crate) fn init(&self) -> InitOutput {
        let bundle = self.bundle.path();
        fs::write(bundle.join("config.json"), self.config().to_string()).expect("it is written");
        let peak = bundle.join("peak");
        let output = Command::new("time")
            .args(["--quiet", "--format=%M", "--output"])
            .arg(&peak)
            .arg(repository().join("packaging/run-in-crun"))
            .arg(bundle)
            .output()
            .expect("GNU time is installed");
        self.assert_within_limit(&fs::read_to_string(peak).expect("time wrote it"));
        InitOutput {
            code: output.status.code().expect("time exits"),
            log: String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
        }
    }

    /// Compares the resident size with the limit, since the container has no control group here.
    fn assert_within_limit(&self, measured: &str) {
        let limit = text(&self.set.init()["resources"]["limits"]["memory"]);
        let limit_mib = limit.strip_suffix("Mi").and_then(|mib| mib.parse().ok());
        let limit_mib: u64 = limit_mib.expect("the limit is in MiB");
        let peak_mib = measured.trim().parse::<u64>().expect("KiB").div_ceil(1024);
        println!("the init container used {peak_mib} of {limit_mib} MiB");
        assert!(peak_mib <= limit_mib);
    }

    /// Gives the volumes to the group of the pod.
    fn apply_fs_group(&self) {
        for mount in list(&self.set.init()["volumeMounts"]) {
            let volume = self.set.volume(FIRST, text(&mount["name"]));
            let group = self.security()["fsGroup"].to_string();
            succeed(Command::new("chgrp").args(["-R", &group]).arg(&volume));
            succeed(Command::new("chmod").arg("g+rwxs").arg(&volume));
        }
    }

    fn config(&self) -> Value {
        let init = self.set.init();
        let security = self.security();
        let restrictions = &init["securityContext"];
        assert_eq!(restrictions["capabilities"], json!({"drop": ["ALL"]}));
        assert_eq!(init.get("command"), None);
        let arguments = self.set.arguments_in_container(FIRST, init);
        let command = [self.image.entry_point(), arguments].concat();
        let annotations = self.set.template()["metadata"].get("annotations");
        let namespaces = ["ipc", "mount", "network", "pid", "uts"];
        json!({
            "ociVersion": "1.0.2",
            "annotations": annotations.unwrap_or(&json!({})),
            "root": {
                "path": self.relative(&self.image.root),
                "readonly": restrictions["readOnlyRootFilesystem"] == true,
            },
            "process": {
                "args": command,
                "env": self.variables,
                "cwd": "/",
                "user": {
                    "uid": security["runAsUser"],
                    "gid": security.get("runAsGroup").unwrap_or(&json!(0)),
                    "additionalGids": [security["fsGroup"]],
                },
                "capabilities": {},
                "noNewPrivileges": restrictions["allowPrivilegeEscalation"] == false,
            },
            "mounts": self.mounts(),
            "linux": {"namespaces": namespaces.map(|kind| json!({"type": kind}))},
        })
    }

    fn mounts(&self) -> Vec<Value> {
        let mut mounts = vec![
            json!({"destination": "/proc", "type": "proc", "source": "proc"}),
            json!({"destination": "/dev", "type": "tmpfs", "source": "tmpfs", "options": ["mode=755"]}),
        ];
        for mount in list(&self.set.init()["volumeMounts"]) {
            let volume = self.set.volume(FIRST, text(&mount["name"]));
            mounts.push(json!({
                "destination": mount["mountPath"],
                "type": "bind",
                "source": self.relative(&volume),
                "options": ["bind", if mount["readOnly"] == true { "ro" } else { "rw" }],
            }));
        }
        mounts
    }

    fn relative<'a>(&self, path: &'a Path) -> &'a Path {
        let relative = path.strip_prefix(self.bundle.path());
        relative.expect("it is in the bundle")
    }
}
