//! Describes a node in a container for `check --against`, and locates its directories on volumes.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::filesystem::{clean, is_below};

use super::container_spec::CheckedContainer;
use super::format::{ContainerProcess, FormatContainer};
use super::krabka::settings::{BrokerSettings, Setting as KrabkaSetting};
use crate::container::mounts::{MountedPath, Mounts, VolumeKind};
use crate::container::runtime::Security;
use crate::container::volume::{Location, Volume};
use crate::deployed::{DeployedNode, LogDirectory, Ownership, Rerun, Role, Setting, Software};

/// What a platform's reader knows about the container of a node.
pub(crate) struct Host<'a> {
    pub(crate) name: &'a Arc<str>,
    /// The line of the service or of the container.
    pub(crate) place: &'a Place,
    pub(crate) image_place: &'a Place,
    pub(crate) replicas_place: Option<&'a Place>,
    pub(crate) security: &'a Security,
    pub(crate) user: Option<u32>,
    pub(crate) has_prepared_volumes: bool,
    /// Returns the Docker volume with a key. `None` in Kubernetes.
    pub(crate) docker_volume: Option<&'a dyn Fn(&str) -> Volume>,
}

impl Host<'_> {
    /// Returns `None` unless the node's id, quorum and directories are known.
    pub(crate) fn kafka(
        &self,
        container: &CheckedContainer,
        format: Option<&FormatContainer>,
    ) -> Option<DeployedNode> {
        let review = &container.review;
        let partial = (review.partial_config.as_ref())
            .filter(|it| it.knows_endpoints && review.storage.is_some());
        let config = review.config.as_ref().or(partial.map(|it| &it.config))?;
        let mut node = DeployedNode::of_config(config.clone(), review.dialect);
        node.is_partial = review.config.is_none();
        node.rerun = container.rerun;
        node.cluster_id = container.cluster_id.as_ref().and_then(|variable| {
            let value = variable.value.as_ref()?.trim().into();
            Some(Setting {
                value,
                place: variable.place.clone(),
            })
        });
        node.initial_voters = match &container.initial_voters {
            Some(initial) => initial.voters.clone(),
            None => container.script_voters.of_node(config),
        };
        if let Some(format) = &container.format {
            let id = node.cluster_id.take();
            node.set_format(format.clone(), container.rerun);
            node.cluster_id = id;
        }
        let details = container.node_environment.container.as_ref();
        let image_volumes = details
            .and_then(|it| it.traits)
            .map_or(&[][..], |it| it.volumes);
        self.place_in_container(&mut node, &container.mounts, image_volumes, format);
        Some(node)
    }

    /// Returns `None` unless the broker's directories are known.
    pub(crate) fn krabka(
        &self,
        broker: &ContainerProcess,
        settings: &BrokerSettings,
        format: &FormatContainer,
    ) -> Option<DeployedNode> {
        let mut node = DeployedNode::of_format(format.as_node_format(), Rerun::Required)?;
        let tag = broker.image.split('@').next()?.rsplit_once(':');
        let tag = tag.map(|(_, tag)| tag).filter(|tag| tag.contains('.'));
        node.software.value = Software::Krabka(tag.and_then(|tag| tag.parse().ok()));
        let roles = settings
            .has_role("broker")
            .zip(settings.has_role("controller"));
        node.role = roles.map_or(node.role, |(broker, controller)| {
            Role::new(broker, controller)
        });
        if format.request().features().kraft_version() == 0 {
            let voters = settings
                .get(KrabkaSetting::Voters)
                .unwrap_or_default()
                .split(',');
            let ids = voters.filter_map(|voter| voter.split_once('@')?.0.trim().parse().ok());
            node.static_voters = ids.collect();
        }
        let mut paths = settings.directories()?;
        paths.dedup();
        let directory = |path: &String| LogDirectory::on_machine(path, broker.place.clone());
        node.directories = paths.iter().map(directory).collect();
        self.place_in_container(&mut node, &broker.mounts, &[], Some(format));
        Some(node)
    }

    fn place_in_container(
        &self,
        node: &mut DeployedNode,
        mounts: &Mounts,
        image_volumes: &[&str],
        format: Option<&FormatContainer>,
    ) {
        node.name = Some(Arc::clone(self.name));
        node.files = Vec::from_iter(self.place.in_file().map(|line| String::from(&*line.path)));
        node.place = self.place.clone();
        node.replicas_place = self.replicas_place.cloned();
        node.software.place = self.image_place.clone();
        node.volume_group = self.security.fs_group;
        let user_place = self
            .security
            .user
            .as_ref()
            .map_or(self.image_place, |it| &it.place);
        node.user = self.user.map(|value| Setting {
            value,
            place: user_place.clone(),
        });
        for directory in &mut node.directories {
            self.locate(directory, mounts, image_volumes);
        }
        if let Some(format) = format {
            self.add_format_container(node, format);
        }
    }

    /// The format may mount the node's directories at other paths, and may have more directories.
    fn add_format_container(&self, node: &mut DeployedNode, format: &FormatContainer) {
        let command = format.as_node_format();
        for path in format.request().log_directories() {
            let mut formatted = LogDirectory::on_machine(path, command.place.clone());
            self.locate(&mut formatted, format.mounts(), &[]);
            let mut own = node.directories.iter_mut();
            let is_same = |own: &&mut LogDirectory| {
                own.location == formatted.location && (own.location.is_some() || own.path == *path)
            };
            match own.find(is_same) {
                Some(own) => own.path.clone_from(path),
                None => node.directories.push(LogDirectory {
                    is_used: false,
                    ..formatted
                }),
            }
        }
        node.set_format(command, Rerun::Required);
    }

    fn locate(&self, directory: &mut LogDirectory, mounts: &Mounts, image_volumes: &[&str]) {
        let path = clean(&directory.path);
        let mounted = mounts.find(&path);
        // A volume of the image hides a mount further up.
        let is_innermost = |target: &&str| {
            is_below(&path, target)
                && mounted
                    .as_ref()
                    .is_none_or(|it| it.target.len() < target.len())
        };
        let image_volume = image_volumes.iter().copied().find(is_innermost);
        (directory.location, directory.ownership) = match (image_volume, &mounted) {
            (Some(target), _) => {
                let volume = self.anonymous_volume(target);
                let rest = path.strip_prefix(target).unwrap_or_default();
                (volume.map(|it| it.join(rest)), Ownership::Unchanged)
            }
            (None, Some(mounted)) => (self.location_of(mounted), self.ownership(mounted)),
            (None, None) if mounts.may_be_incomplete => {
                let volume = Volume::Described(format!("of {}", self.name));
                (Some(Location::new(volume, &path)), Ownership::Unknown)
            }
            (None, None) => (None, Ownership::Unknown),
        };
        directory.mount_place = mounted.map(|it| it.mount.place.clone());
    }

    /// Compose hands such a volume to the recreated container. Kubernetes discards it.
    fn anonymous_volume(&self, target: &str) -> Option<Location> {
        let volume = self.docker_volume?(&format!("{} at {target}", self.name));
        Some(Location::new(volume, ""))
    }

    fn location_of(&self, mounted: &MountedPath<'_>) -> Option<Location> {
        let mut location = match &mounted.mount.location {
            Some(location) => location.clone(),
            None if mounted.mount.is_persistent => {
                return Some(
                    self.anonymous_volume(mounted.target)?
                        .join(&mounted.relative_path),
                );
            }
            None => return None,
        };
        if let (Volume::OfProject(key), Some(named)) = (&location.volume, self.docker_volume) {
            location.volume = named(key);
        }
        Some(location.join(&mounted.relative_path))
    }

    fn ownership(&self, mounted: &MountedPath<'_>) -> Ownership {
        let mount = mounted.mount;
        match mount.kind {
            _ if self.has_prepared_volumes => Ownership::Adjusted,
            VolumeKind::Pvc if self.security.fs_group.is_none() => Ownership::Unchanged,
            VolumeKind::Pvc if self.security.skips_owned_volumes => Ownership::ChangedWithGroup,
            VolumeKind::Pvc => Ownership::Adjusted,
            VolumeKind::DockerVolume if mount.is_untouched || mount.location.is_none() => {
                Ownership::Unchanged
            }
            VolumeKind::DockerVolume
            | VolumeKind::HostDirectory
            | VolumeKind::EmptyDir
            | VolumeKind::ConfigFiles
            | VolumeKind::Unknown => Ownership::Unknown,
        }
    }
}
