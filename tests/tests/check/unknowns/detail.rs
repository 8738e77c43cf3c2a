//! Adds one detail to every node of a Compose project or of a set of manifests.

use serde_json::{Value, json};

use super::corpus::Deployment;

#[derive(Debug, Clone, Copy)]
pub(super) enum Detail {
    Label,
    Variable {
        name: &'static str,
        value: &'static str,
    },
    /// A tmpfs or an `emptyDir` at this path.
    EmptyMount(&'static str),
    /// A directory with unknown files at this path.
    UnreadMount(&'static str),
    /// An `env_file` or an `envFrom` object that is not among the files.
    UnreadVariables,
    /// A bash script. `START` stands for the image's start script, and `STEPS` for its parts.
    Command(&'static str),
}

struct Image {
    names: &'static [&'static str],
    start: &'static str,
    steps: &'static str,
}

const IMAGES: [Image; 3] = [
    Image {
        names: &["apache/kafka", "apache/kafka-native"],
        start: "/etc/kafka/docker/run",
        steps: ". /etc/kafka/docker/configureDefaults; . /etc/kafka/docker/configure; \
                . /etc/kafka/docker/launch",
    },
    Image {
        names: &["confluentinc/cp-kafka", "confluentinc/cp-server"],
        start: "/etc/confluent/docker/run",
        steps: "/etc/confluent/docker/configure && /etc/confluent/docker/ensure && \
                exec /etc/confluent/docker/launch",
    },
    Image {
        names: &["bitnami/kafka", "bitnamilegacy/kafka"],
        start: "/entrypoint.sh /run.sh",
        steps: "/opt/bitnami/scripts/kafka/setup.sh && /opt/bitnami/scripts/kafka/run.sh",
    },
];

fn image_of(container: &Value) -> Option<&'static Image> {
    let name = container["image"].as_str()?.split(':').next()?;
    IMAGES
        .iter()
        .find(|image| image.names.iter().any(|known| name.ends_with(known)))
}

/// Inserts a first item, so that the existing items take precedence.
fn prepend(list: &mut Value, item: Value) -> Option<()> {
    if list.is_null() {
        *list = json!([]);
    }
    list.as_array_mut()?.insert(0, item);
    Some(())
}

impl Detail {
    /// Returns the changed deployment, or `None` if the detail would replace something.
    pub(super) fn add_to(self, deployment: &Deployment) -> Option<Deployment> {
        let mut changed = deployment.clone();
        for document in changed.documents.values_mut().flatten() {
            if let Some(Value::Object(services)) = document.get_mut("services") {
                for service in services
                    .values_mut()
                    .filter(|service| image_of(service).is_some())
                {
                    self.add_to_service(service)?;
                }
            } else if let Some(template) = document.pointer_mut("/spec/template") {
                self.add_to_pod(template)?;
            } else if document["kind"] == "Pod" {
                self.add_to_pod(document)?;
            }
        }
        (changed.documents != deployment.documents).then_some(changed)
    }

    fn fits(self, container: &Value) -> bool {
        match self {
            Self::Label | Self::UnreadVariables => true,
            // The first key among the variables turns off the defaults of Apache's image.
            Self::Variable { name, .. }
                if name.starts_with("KAFKA_")
                    && !container.to_string().contains("_PROCESS_ROLES") =>
            {
                false
            }
            Self::Variable { name: text, .. }
            | Self::EmptyMount(text)
            | Self::UnreadMount(text) => !container.to_string().contains(text),
            Self::Command(_) => ["entrypoint", "command", "args"]
                .iter()
                .all(|key| container[key].is_null()),
        }
    }

    fn add_to_service(self, service: &mut Value) -> Option<()> {
        self.fits(service).then_some(())?;
        match self {
            Self::Label => service["labels"] = json!({"libs": "eu-cp1"}),
            Self::Variable { name, value } => match &mut service["environment"] {
                Value::Object(variables) => drop(variables.insert(name.into(), value.into())),
                Value::Array(variables) => variables.push(format!("{name}={value}").into()),
                _ => return None,
            },
            Self::EmptyMount(path) => prepend(&mut service["tmpfs"], path.into())?,
            Self::UnreadMount(path) => prepend(
                &mut service["volumes"],
                format!("/srv/detail:{path}").into(),
            )?,
            Self::UnreadVariables => prepend(&mut service["env_file"], "detail.env".into())?,
            Self::Command(script) => service["entrypoint"] = command(script, image_of(service)?),
        }
        Some(())
    }

    fn add_to_pod(self, pod: &mut Value) -> Option<()> {
        let containers = pod.pointer_mut("/spec/containers")?.as_array_mut()?;
        let mut has_node = false;
        for container in containers
            .iter_mut()
            .filter(|container| image_of(container).is_some())
        {
            self.add_to_container(container)?;
            has_node = true;
        }
        let volume = match self {
            _ if !has_node => return Some(()),
            Self::Label => {
                pod["metadata"]["labels"]["libs"] = "eu-cp1".into();
                return Some(());
            }
            Self::EmptyMount(_) => json!({"name": "detail", "emptyDir": {}}),
            Self::UnreadMount(_) => json!({"name": "detail", "configMap": {"name": "detail"}}),
            Self::Variable { .. } | Self::UnreadVariables | Self::Command(_) => return Some(()),
        };
        prepend(&mut pod["spec"]["volumes"], volume)
    }

    fn add_to_container(self, container: &mut Value) -> Option<()> {
        self.fits(container).then_some(())?;
        match self {
            Self::Label => {}
            Self::Variable { name, value } => prepend(
                container.get_mut("env")?,
                json!({"name": name, "value": value}),
            )?,
            Self::EmptyMount(path) | Self::UnreadMount(path) => prepend(
                &mut container["volumeMounts"],
                json!({"name": "detail", "mountPath": path}),
            )?,
            Self::UnreadVariables => prepend(
                &mut container["envFrom"],
                json!({"secretRef": {"name": "detail"}}),
            )?,
            Self::Command(script) => container["command"] = command(script, image_of(container)?),
        }
        Some(())
    }
}

fn command(script: &str, image: &Image) -> Value {
    let script = script
        .replace("START", image.start)
        .replace("STEPS", image.steps);
    json!(["bash", "-c", script.replace('$', "$$")])
}
