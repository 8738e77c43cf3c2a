//! The check of one compose file, from its bytes to the findings.

use alloc::format;
use alloc::vec::Vec;

use super::placement::Networks;
use super::project::Project;
use super::recognition;
use super::service::Service;
use crate::check::Checked;
use crate::config::cluster::Cluster;
use crate::config::deployment::files::{Files, split_path};
use crate::config::deployment::judge::{Candidate, Deployment, finish, shown_name};
use crate::config::deployment::network::{HOST_MACHINE, Placement};
use crate::config::dialect::Dialect;
use crate::config::providers::Sources;
use crate::problems::configuration::compose as problem;
use crate::rules::configuration::ConfigFinding;

/// Returns whether a file is YAML by its name, or has a line that only a compose file has.
pub fn is_compose_file(path: &str, bytes: &[u8]) -> bool {
    let ending = path.rsplit_once('.').map_or("", |(_, ending)| ending);
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    let mut lines = bytes.split(|byte| *byte == b'\n');
    matches!(&*ending.to_ascii_lowercase(), "yaml" | "yml")
        || lines.any(|line| matches!(line.trim_ascii_end(), b"services:" | b"  \"services\": {"))
}

/// Checks the Kafka services of a compose file. `dialect` is for images whose tag names no release.
pub fn check_compose_file(
    path: &str,
    bytes: &[u8],
    dialect: Dialect,
    sources: &dyn Sources,
) -> Checked {
    check(path, bytes, dialect, &mut Files::new(sources)).unwrap_or_else(|found| {
        let mut cluster = Cluster::default();
        cluster.add_found(&found);
        finish(cluster)
    })
}

fn check(
    path: &str,
    bytes: &[u8],
    dialect: Dialect,
    files: &mut Files<'_>,
) -> Result<Checked, ConfigFinding> {
    let file = files.add(path, bytes)?;
    let project = Project::load(&file, files)?;
    if split_path(path).1.contains(".override.") {
        return Err(ConfigFinding::new(&file.whole(), problem::override_file()).without_node());
    }
    let mut services: Vec<&Service> = project.services.values().collect();
    services.sort_by_key(|service| (files.position(&service.place), &service.place));
    let mut reading = Reading {
        dialect,
        is_fragment: services.iter().any(|service| !service.can_run()),
        networks: Networks::default(),
        deployment: Deployment::default(),
        has_candidate: false,
    };
    let mut notes = project.notes.iter().chain(&project.findings);
    // Another file may add services and networks.
    let is_part = reading.is_fragment || notes.any(|found| found.code().is_note());
    reading.networks.has_other_names = project.has_external_network || is_part;
    for note in &project.notes {
        reading.deployment.add_unread(note);
    }
    for found in &project.findings {
        reading.deployment.cluster.add_found(found);
    }
    for service in services {
        reading.add(service, files);
        // A limit holds for the whole file, whichever service reaches it.
        files.expansion.add(0, &service.place)?;
    }
    if !reading.has_candidate {
        let note = ConfigFinding::new(&file.whole(), problem::no_node()).without_node();
        reading.deployment.add_unread(&note);
    }
    Ok(reading.deployment.check(&reading.networks))
}

/// The services that have been read so far.
struct Reading {
    /// The rules for an image whose tag names no release.
    dialect: Dialect,
    /// True if Compose takes the file only together with another.
    is_fragment: bool,
    networks: Networks,
    deployment: Deployment,
    has_candidate: bool,
}

impl Reading {
    fn add(&mut self, service: &Service, files: &mut Files<'_>) {
        let number = self.networks.add(service, files);
        let Some(attached) = self.networks.service(number) else {
            return;
        };
        // The replicas of a service are all alike, so two show all that more would.
        for replica in 0..attached.replicas.unwrap_or(1).min(2) {
            let machine = if replica == 0 || &*attached.machine == HOST_MACHINE {
                attached.machine.clone()
            } else {
                format!("{}#{replica}", attached.machine).into()
            };
            let instance = recognition::instance(service, &attached.host, self.is_fragment, files);
            let reviewed = instance.and_then(|instance| match instance {
                Some(instance) => instance.review(&machine, self.dialect, files),
                None => Ok(None),
            });
            let Some(reviewed) = reviewed.transpose() else {
                return;
            };
            self.has_candidate = true;
            self.deployment.add(Candidate {
                name: shown_name(&service.name),
                workload: service.name.as_str().into(),
                placement: Placement {
                    number,
                    replica,
                    machine,
                    profiles: attached.profiles.clone(),
                    is_counted: attached.replicas == Some(1),
                },
                reviewed,
                first_voters: None,
            });
        }
    }
}
