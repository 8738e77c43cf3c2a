//! Simulates the pods of a `StatefulSet` in `deploy/` on this machine.
//!
//! This module does the part of Kubernetes: it inserts variables, and fills volumes. Each volume
//! becomes a directory, and each port of a pod a free port of 127.0.0.1. An address or a path that
//! the manifest does not provide causes a panic, so no process gets it.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde::Deserialize as _;
use serde_json::{Value, json};

use super::ports;
use crate::release::repository;

const NAMESPACE: &str = "default";

/// The characters that end an address or a path, in an argument or a file.
const SEPARATORS: [char; 5] = ['=', ',', '@', ' ', '\n'];

/// Returns the objects of the manifest `file` in `deploy/`.
pub fn objects(file: &str) -> Vec<Value> {
    let text = fs::read_to_string(repository().join("deploy").join(file));
    let text = text.unwrap_or_else(|error| panic!("cannot read {file}: {error}"));
    yaml_serde::Deserializer::from_str(&text)
        .map(|document| Value::deserialize(document).expect("a manifest is YAML"))
        .collect()
}

/// Returns the Secret that the commands in the manifest's first comment create.
fn create_secret(file: &str) -> Value {
    let manifest = fs::read_to_string(repository().join("deploy").join(file));
    let manifest = manifest.expect("the manifest was read before");
    let commands = manifest
        .lines()
        .filter_map(|line| line.strip_prefix("#   "));
    let kubectl = r#"kubectl() { [ "$2" != secret ] || { echo "$@"; cat; }; }"#;
    let script: Vec<&str> = [kubectl].into_iter().chain(commands).collect();
    let output = Command::new("sh")
        .args(["-ec", &script.join("\n")])
        .output();
    let output = String::from_utf8(output.expect("sh starts").stdout).expect("it is UTF-8");
    let (name, content) = output
        .strip_prefix("create secret generic ")
        .and_then(|rest| rest.split_once(" --from-file=scram=/dev/stdin\n"))
        .expect("the comment creates a Secret");
    json!({"kind": "Secret", "metadata": {"name": name}, "stringData": {"scram": content}})
}

/// A `StatefulSet`, and the other objects of its manifest.
#[derive(Debug)]
pub struct StatefulSet {
    objects: Vec<Value>,
    name: String,
    spec: Value,
    directory: PathBuf,
    /// For each pod, the local port of each port that its main container declares.
    ports: Vec<BTreeMap<String, u16>>,
    /// The value for `--found-until`, from the `ConfigMap` that the manifest's first comment
    /// creates.
    found_until: String,
    /// The value for `--replaced-nodes`, from the optional key of that `ConfigMap`.
    replaced_pod: Cell<Option<usize>>,
}

impl StatefulSet {
    /// Reads the manifest `file` in `deploy/`, and creates the volumes of its pods in `directory`.
    pub fn deploy(file: &str, directory: &Path) -> Self {
        let objects = objects(file);
        let object = objects
            .iter()
            .find(|object| object["kind"] == "StatefulSet");
        let object = object.expect("the manifest has a StatefulSet");
        let mut set = Self {
            name: text(&object["metadata"]["name"]).to_owned(),
            spec: object["spec"].clone(),
            objects,
            directory: directory.to_owned(),
            ports: Vec::new(),
            found_until: String::new(),
            replaced_pod: Cell::default(),
        };
        set.found_until = set.read_bootstrap_deadline(file);
        set.objects.push(create_secret(file));
        set.assert_pods_find_each_other();
        for _ in 0..set.spec["replicas"].as_u64().expect("a number") {
            let declared = list(&set.main()["ports"]).iter();
            let local = declared.map(|port| (port["containerPort"].to_string(), ports::free()));
            set.ports.push(local.collect());
        }
        for pod in 0..set.replicas() {
            set.create_volumes(pod);
        }
        set
    }

    /// Returns the deadline that the command in the manifest's first comment would store, by
    /// running it with `echo` in place of `kubectl`.
    fn read_bootstrap_deadline(&self, file: &str) -> String {
        let manifest = fs::read_to_string(repository().join("deploy").join(file));
        let manifest = manifest.expect("the manifest was read before");
        let mut lines = manifest.lines();
        let command = lines.find_map(|line| line.strip_prefix("#   kubectl "));
        let script = format!("echo {}", command.expect("the manifest has the command"));
        let output = Command::new("sh").args(["-c", &script]).output();
        let words = String::from_utf8(output.expect("sh starts").stdout).expect("it is UTF-8");
        let variables = list(&self.init()["env"]).iter();
        let mut sources =
            variables.filter_map(|variable| variable["valueFrom"].get("configMapKeyRef"));
        let source = sources
            .next()
            .expect("the init container reads a ConfigMap");
        let name = text(&source["name"]);
        let key = text(&source["key"]);
        let time = words.strip_prefix(&format!("create configmap {name} --from-literal={key}="));
        time.expect("the command creates that ConfigMap")
            .trim()
            .into()
    }

    /// Returns the generated password of the first user.
    pub fn password(&self) -> &str {
        let secret = self.objects.last().expect("the Secret was added last");
        let credential = text(&secret["stringData"]["scram"]).split_once("password=");
        let (_, password) = credential.expect("the credential has a password");
        password.trim_end_matches([']', '\n'])
    }

    /// Moves the `--found-until` deadline into the past.
    pub fn expire_bootstrap_deadline(&mut self) {
        self.found_until = "2020-01-01T00:00:00Z".into();
    }

    /// Sets or clears the pod that may start on an empty volume.
    pub fn set_replaced_pod(&self, pod: Option<usize>) {
        self.replaced_pod.set(pod);
    }

    /// Returns the number of pods.
    pub fn replicas(&self) -> usize {
        self.ports.len()
    }

    /// Returns the template of the pods.
    pub fn template(&self) -> &Value {
        &self.spec["template"]
    }

    /// Returns the init container.
    pub fn init(&self) -> &Value {
        &self.spec["template"]["spec"]["initContainers"][0]
    }

    /// Returns the main container.
    pub fn main(&self) -> &Value {
        &self.spec["template"]["spec"]["containers"][0]
    }

    /// Returns the arguments of a container in the pod with the ordinal `pod`.
    pub fn arguments(&self, pod: usize, container: &Value) -> Vec<String> {
        list(&container["args"])
            .iter()
            .map(|argument| self.expand(pod, container, text(argument)))
            .map(|argument| self.localize(pod, container, &argument))
            .collect()
    }

    /// Returns the arguments for a real container. It has the volumes at their own paths, so only
    /// the addresses are replaced.
    pub fn arguments_in_container(&self, pod: usize, container: &Value) -> Vec<String> {
        list(&container["args"])
            .iter()
            .map(|argument| self.expand(pod, container, text(argument)))
            .map(|argument| self.replace(pod, &argument, str::to_owned))
            .collect()
    }

    /// Returns the arguments for a pod that has a network of its own, so only the paths are replaced.
    pub fn arguments_in_network(&self, pod: usize, container: &Value) -> Vec<String> {
        let localize = |argument: String| match argument.split_once("=/") {
            Some((flag, path)) => {
                format!(
                    "{flag}={}",
                    self.local_path(pod, container, &format!("/{path}"))
                )
            }
            None => argument,
        };
        let arguments = list(&container["args"]).iter();
        arguments
            .map(|argument| localize(self.expand(pod, container, text(argument))))
            .collect()
    }

    /// Returns the variables of a container, each as `NAME=VALUE`.
    pub fn variables(&self, pod: usize, container: &Value) -> Vec<String> {
        let names = list(&container["env"]).iter();
        names
            .map(|variable| text(&variable["name"]))
            .map(|name| self.expand(pod, container, &format!("{name}=$({name})")))
            .collect()
    }

    /// Returns the local address of a pod's port.
    pub fn address(&self, pod: usize, port: &str) -> String {
        let local = self.ports[pod].get(port);
        let local = local.unwrap_or_else(|| panic!("the container has no port {port}"));
        format!("127.0.0.1:{local}")
    }

    /// Returns the directory of a pod's volume.
    pub fn volume(&self, pod: usize, name: &str) -> PathBuf {
        self.directory.join(self.pod_name(pod)).join(name)
    }

    /// Replaces each address and each absolute path in `input` by the local one.
    pub fn localize(&self, pod: usize, container: &Value, input: &str) -> String {
        self.replace(pod, input, |path| self.local_path(pod, container, path))
    }

    fn replace(&self, pod: usize, input: &str, new_path: impl Fn(&str) -> String) -> String {
        let mut local = String::new();
        for piece in input.split_inclusive(SEPARATORS) {
            let word = piece.trim_end_matches(SEPARATORS);
            if word == self.found_until {
                local.push_str(word);
            } else if word.starts_with('/') {
                local.push_str(&new_path(word));
            } else {
                local.push_str(self.local_address(pod, word).as_deref().unwrap_or(word));
            }
            local.push_str(&piece[word.len()..]);
        }
        local
    }

    /// A voter becomes ready only after it has reached another voter. So pods have to start, and
    /// to get their host names, before any pod is ready.
    fn assert_pods_find_each_other(&self) {
        assert_eq!(self.spec["podManagementPolicy"], "Parallel");
        let service = &self.object("Service", &self.spec["serviceName"])["spec"];
        assert_eq!(service["clusterIP"], "None");
        assert_eq!(service["publishNotReadyAddresses"], true);
        assert_eq!(
            service["selector"],
            self.spec["template"]["metadata"]["labels"]
        );
    }

    fn object(&self, kind: &str, name: &Value) -> &Value {
        let is_match =
            |object: &&Value| object["kind"] == kind && object["metadata"]["name"] == *name;
        let object = self.objects.iter().find(is_match);
        object.unwrap_or_else(|| panic!("the manifest has no {kind} {name}"))
    }

    fn pod_name(&self, pod: usize) -> String {
        format!("{}-{pod}", self.name)
    }

    fn create_volumes(&self, pod: usize) {
        for claim in list(&self.spec["volumeClaimTemplates"]) {
            let root = self.volume(pod, text(&claim["metadata"]["name"]));
            fs::create_dir_all(root.join("lost+found")).expect("a directory is made");
        }
        let volumes = list(&self.spec["template"]["spec"]["volumes"]);
        let root = |volume: &Value| self.volume(pod, text(&volume["name"]));
        for volume in volumes {
            fs::create_dir_all(root(volume)).expect("a directory is made");
        }
        for volume in volumes {
            if let Some(secret) = volume.get("secret") {
                // Kubernetes reads 0440 as octal, like YAML 1.1. This parser keeps the text.
                let mode = u32::from_str_radix(text(&secret["defaultMode"]), 8).expect("a mode");
                let secret = self.object("Secret", &secret["secretName"]);
                for (name, content) in secret["stringData"].as_object().expect("files") {
                    let path = root(volume).join(name);
                    fs::write(&path, text(content)).expect("a file is written");
                    fs::set_permissions(path, Permissions::from_mode(mode)).expect("it is ours");
                }
            } else if let Some(map) = volume.get("configMap") {
                let map = self.object("ConfigMap", &map["name"]);
                for (name, content) in map["data"].as_object().expect("files") {
                    let content = self.localize(pod, self.main(), text(content));
                    fs::write(root(volume).join(name), content).expect("a file is written");
                }
            }
        }
    }

    /// Inserts the container's variables for each `$(NAME)`.
    fn expand(&self, pod: usize, container: &Value, argument: &str) -> String {
        let mut argument = argument.to_owned();
        for variable in list(&container["env"]) {
            let is_optional = variable["valueFrom"]["configMapKeyRef"]["optional"] == true;
            let value = match variable["valueFrom"]["fieldRef"]["fieldPath"].as_str() {
                None if is_optional => match self.replaced_pod.get() {
                    Some(pod) => pod.to_string(),
                    // Kubernetes leaves the reference to a variable that is not set.
                    None if argument.contains("$(REPLACED)") => return argument,
                    None => continue,
                },
                None if variable["valueFrom"].is_object() => self.found_until.clone(),
                None => text(&variable["value"]).to_owned(),
                Some("metadata.name") => self.pod_name(pod),
                Some("metadata.namespace") => NAMESPACE.to_owned(),
                Some("metadata.labels['apps.kubernetes.io/pod-index']") => pod.to_string(),
                Some(other) => panic!("unknown field {other}"),
            };
            argument = argument.replace(&format!("$({})", text(&variable["name"])), &value);
        }
        assert!(!argument.contains("$("), "unknown variable in {argument}");
        argument
    }

    fn local_path(&self, pod: usize, container: &Value, path: &str) -> String {
        let local = list(&container["volumeMounts"]).iter().find_map(|mount| {
            let below = Path::new(path)
                .strip_prefix(text(&mount["mountPath"]))
                .ok()?;
            let root = self.volume(pod, text(&mount["name"]));
            root.exists().then(|| root.join(below))
        });
        let local = local.unwrap_or_else(|| panic!("{path} is on no volume"));
        local
            .to_str()
            .expect("temporary paths are UTF-8")
            .to_owned()
    }

    /// Replaces the host and the port in `[LISTENER://]HOST:PORT[:DIRECTORY_ID]`. Returns `None` if
    /// `word` has no port.
    fn local_address(&self, pod: usize, word: &str) -> Option<String> {
        let (listener, address) = word.split_at(word.find("://").map_or(0, |at| at + 3));
        let parts: Vec<&str> = address.split(':').collect();
        let port = (1..parts.len()).find(|&at| parts[at].parse::<u16>().is_ok())?;
        let owner = self.resolve(pod, &parts[..port].join(":"));
        let local = format!("{listener}{}", self.address(owner, parts[port]));
        Some([&[local.as_str()], &parts[port + 1..]].concat().join(":"))
    }

    /// Returns the pod that `host` means inside the pod `from_pod`.
    fn resolve(&self, from_pod: usize, host: &str) -> usize {
        if matches!(host, "" | "0.0.0.0") {
            return from_pod;
        }
        let service = text(&self.spec["serviceName"]);
        let short = host
            .strip_suffix(&format!(".{NAMESPACE}.svc"))
            .unwrap_or(host);
        (0..self.replicas())
            .find(|&pod| short == format!("{}.{service}", self.pod_name(pod)))
            .unwrap_or_else(|| panic!("{host} is the name of no pod"))
    }
}

/// Returns a manifest value that must be a string.
#[track_caller]
pub fn text(value: &Value) -> &str {
    value.as_str().expect("the manifest has a text here")
}

/// Returns a manifest value that must be a list.
#[track_caller]
pub fn list(value: &Value) -> &[Value] {
    value.as_array().expect("the manifest has a list here")
}
