//! Finds the names that Docker gives the volumes of a project.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::project::Project;
use super::runtime;
use super::service::Service;
use crate::container::files::FileCache;
use crate::container::text::PartialText;
use crate::container::volume::Volume;
use crate::deployment::cross_node::display_name;
use crate::deployment::versioned::Host;

#[derive(Default)]
pub(super) struct VolumeNames {
    /// `None` if Compose takes the name from the project's folder.
    project: Option<PartialText>,
    /// The volumes that have a name of their own, by their keys.
    named: BTreeMap<String, Volume>,
}

impl VolumeNames {
    pub(super) fn read(project: &Project, files: &FileCache<'_>) -> Self {
        let documents = project.documents.iter();
        let from_variable = (project.documents.first())
            .and_then(|first| first.scope.dotenv_variable("COMPOSE_PROJECT_NAME"));
        let written = documents.rev().find_map(|document| document.get("name"));
        let mut named = BTreeMap::new();
        for (key, definitions) in project.section("volumes") {
            let field = |name| definitions.iter().rev().find_map(|it| it.get(name));
            let external = field("external");
            let name = field("name").or_else(|| external.as_ref()?.get("name"));
            let volume = match name {
                Some(name) => name.known(files).map_or_else(
                    || Volume::Described(name.yaml.text().unwrap_or_default().into()),
                    Volume::Docker,
                ),
                None if external.is_some_and(|it| it.boolean(files) != Some(false)) => {
                    Volume::Docker(key.into())
                }
                None => continue,
            };
            named.insert(key.into(), volume);
        }
        Self {
            project: from_variable.or_else(|| written?.text(files).ok()),
            named,
        }
    }

    /// Calls `describe` with the facts about a service that runs as `user`.
    pub(super) fn with_host<T>(
        &self,
        service: &Service,
        user: Option<u32>,
        files: &FileCache<'_>,
        describe: impl FnOnce(&Host<'_>) -> T,
    ) -> T {
        let image = service.last("image");
        describe(&Host {
            name: &display_name(&service.name),
            place: &service.place,
            image_place: image.as_ref().map_or(&service.place, |it| &it.yaml.place),
            replicas_place: None,
            security: &runtime::read(service, false, files, &mut Vec::new()).security,
            user,
            has_prepared_volumes: false,
            docker_volume: Some(&|key| self.of_key(key)),
        })
    }

    fn of_key(&self, key: &str) -> Volume {
        let project = self.project.as_ref().and_then(PartialText::known);
        match (self.named.get(key), project.filter(|name| !name.is_empty())) {
            (Some(volume), _) => volume.clone(),
            (None, Some(project)) => Volume::Docker(format!("{project}_{key}")),
            (None, None) => Volume::OfProject(key.into()),
        }
    }
}
