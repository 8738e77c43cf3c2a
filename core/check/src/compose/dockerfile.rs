//! Reads the Dockerfile of a service with `build`, if its last stage is based on a known Kafka
//! image.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::filesystem::join;

use super::interpolation::Interpolation;
use super::runtime::set_user;
use super::service::{ScopedValue, Service};
use crate::container::files::{FileCache, resolve};
use crate::container::mounts::{Mount, MountSource, VolumeKind};
use crate::container::reference::KafkaImage;
use crate::container::runtime::{Located, Security};
use crate::container::text::{Assignment, PartialText, Variables};

declare_rules! {
    fn instruction_not_checked(name: &str) {
        name: "container/instruction-not-judged",
        code: NotChecked,
        check: Note,
        message: "not checked: the effect of this {name} on the image.",
        advice: "Verify that a node starts from the built image, then accept the note.",
    }
}

/// The instructions that only describe an image.
const HARMLESS: [&str; 5] = ["EXPOSE", "HEALTHCHECK", "LABEL", "MAINTAINER", "STOPSIGNAL"];

/// The changes that the last stage of a Dockerfile makes to its base image.
#[derive(Default)]
pub(super) struct BuiltImage {
    pub(super) base: Option<KafkaImage>,
    pub(super) variables: Variables,
    pub(super) security: Security,
    pub(super) entrypoint: Option<Located<Vec<String>>>,
    pub(super) command: Option<Located<Vec<String>>>,
    /// The copied files by their paths in the image.
    pub(super) copies: Vec<(String, Mount)>,
    /// The notes for unsupported instructions, which may change any file of the image.
    pub(super) not_checked_notes: Vec<Diagnostic>,
    /// True if an unsupported instruction may change the start scripts or the configuration.
    pub(super) may_change_script: bool,
}

/// The services that build an image, by its name. Other services of the project may run that image.
pub(super) struct Builders<'a>(BTreeMap<String, Option<&'a Service>>);

impl<'a> Builders<'a> {
    pub(super) fn new(services: &[&'a Service], files: &FileCache<'_>) -> Self {
        let mut builders = BTreeMap::new();
        for service in services {
            let image = service.last("image").and_then(|image| image.known(files));
            if let Some((image, build)) = image.zip(service.last("build")) {
                // With several definitions of one image, any of them may win.
                let is_other = |other: &mut &Service| {
                    other
                        .last("build")
                        .is_none_or(|it| it.yaml.place != build.yaml.place)
                };
                let builder = builders.entry(image.trim_suffix(":latest").into());
                builder.or_insert(Some(*service)).take_if(is_other);
            }
        }
        Self(builders)
    }

    /// Returns the service whose `build` makes the image of `service`.
    pub(super) fn of(
        &self,
        service: &'a Service,
        image: Option<&PartialText>,
    ) -> Option<&'a Service> {
        if service.last("build").is_some() {
            return Some(service);
        }
        *self.0.get(image?.text.trim_suffix(":latest"))?
    }
}

/// Returns `None` if the Dockerfile cannot be read, or has no known base.
pub(super) fn read(service: &Service, files: &mut FileCache<'_>) -> Option<BuiltImage> {
    let sections = service.merged("build");
    let build = sections.last()?;
    let field = |key| service.last_at(&["build", key]);
    // The short form of a section is its context.
    let context = sections.iter().rev().find_map(|section| {
        if section.yaml.is_map() {
            section.get("context")
        } else {
            Some(section.clone())
        }
    });
    let context = match context {
        Some(context) => context.path(files).ok()?,
        None => build.scope.resolve("."),
    };
    // Build targets, inline Dockerfiles and additional contexts are not supported.
    if ["target", "dockerfile_inline", "additional_contexts"]
        .iter()
        .any(|key| field(*key).is_some())
    {
        return None;
    }
    let name = match field("dockerfile") {
        Some(name) => name.known(files)?,
        None => "Dockerfile".into(),
    };
    let file = files
        .read(&resolve(&context, &name), &build.yaml.place)
        .ok()?;
    files
        .budget
        .charge(file.text.len(), &build.yaml.place)
        .ok()?;
    let mut reader = DockerfileReader {
        built: BuiltImage::default(),
        arguments: Variables::new(),
        sections: &sections,
        context: &context,
        files,
    };
    let mut instruction = String::new();
    let mut first_line = 0;
    for (number, line) in (1..).zip(file.text.lines()) {
        // The indentation of a continuation line may be all that separates two words.
        let line = line.trim_end();
        if line.is_empty() || line.trim_start().starts_with('#') {
            continue;
        }
        if instruction.is_empty() {
            first_line = number;
        }
        instruction.push_str(line.trim_suffix('\\'));
        if !line.ends_with('\\') {
            reader.add(
                core::mem::take(&mut instruction).trim_start(),
                &file.line(first_line),
            );
        }
    }
    reader.built.base.is_some().then_some(reader.built)
}

struct DockerfileReader<'a, 'f> {
    built: BuiltImage,
    /// The values of `ARG`.
    arguments: Variables,
    /// The `build` of each definition of the service.
    sections: &'a [ScopedValue],
    context: &'a str,
    files: &'a FileCache<'f>,
}

impl DockerfileReader<'_, '_> {
    fn add(&mut self, instruction: &str, place: &Place) {
        let (name, rest) = instruction
            .split_once([' ', '\t'])
            .unwrap_or((instruction, ""));
        let name = name.to_ascii_uppercase();
        if HARMLESS.contains(&&*name) || self.apply(&name, rest.trim(), place).is_some() {
            return;
        }
        let is_known = matches!(&*name, "RUN" | "COPY" | "ADD" | "WORKDIR");
        self.built.may_change_script |= !is_known
            || ["/docker", "/scripts", ".properties"]
                .iter()
                .any(|part| rest.contains(part));
        let not_checked = instruction_not_checked(if is_known { &name } else { "instruction" });
        self.built.not_checked_notes.push(not_checked.at(place));
    }

    /// Applies an instruction. Returns `None` if it is not supported.
    fn apply(&mut self, name: &str, rest: &str, place: &Place) -> Option<()> {
        match name {
            "FROM" => {
                let image = rest
                    .split_ascii_whitespace()
                    .find(|word| !word.starts_with("--"));
                let image = image.and_then(|image| self.expand(image, place));
                self.built = BuiltImage {
                    base: image.and_then(|image| KafkaImage::parse(&image.text)),
                    ..BuiltImage::default()
                };
            }
            "ARG" => self.add_argument(rest, place)?,
            "ENV" => self.add_variables(rest, place)?,
            "USER" => {
                let user = self.expand(rest, place)?;
                set_user(&mut self.built.security, user.known(), place);
            }
            "CMD" => self.built.command = Some(parse_command(rest, place)),
            "ENTRYPOINT" => self.built.entrypoint = Some(parse_command(rest, place)),
            "COPY" => self.add_copy(rest, place)?,
            _ => return None,
        }
        Some(())
    }

    /// Replaces the variables and the arguments in a word.
    fn expand(&self, word: &str, place: &Place) -> Option<PartialText> {
        let lookup = |name: &str| {
            let assignment = self
                .built
                .variables
                .get(name)
                .or(self.arguments.get(name))?;
            Some(assignment.value.clone())
        };
        let interpolation = Interpolation {
            lookup: &lookup,
            budget: &self.files.budget,
            place,
        };
        interpolation.apply(word).ok()
    }

    /// Applies `ARG`. A value in `build.args` overrides the default.
    fn add_argument(&mut self, rest: &str, place: &Place) -> Option<()> {
        let [word] = &shlex::split(rest)?[..] else {
            return None;
        };
        let (name, default) = word.split_once('=').unwrap_or((word, ""));
        let given = self.sections.iter().rev().find_map(|build| {
            let all = build.get("args")?;
            if let Some(value) = all.get(name) {
                return value.text(self.files).ok();
            }
            let mut items = all
                .one_or_more()
                .filter_map(|item| item.text(self.files).ok());
            items.find_map(|item| {
                Some(item.derive(item.text.strip_prefix(name)?.strip_prefix('=')?))
            })
        });
        // `ARG NAME` without a value keeps the earlier value.
        if given.is_some() || word.contains('=') {
            let value = given.or_else(|| self.expand(default, place))?;
            let place = place.clone();
            self.arguments
                .insert(name.into(), Assignment { place, value });
        }
        Some(())
    }

    /// Reads `NAME=VALUE…`, or `NAME VALUE`.
    fn add_variables(&mut self, rest: &str, place: &Place) -> Option<()> {
        // Single quotes and backslashes suppress expansion, but `shlex` would remove them.
        if rest.contains('$') && rest.contains(['\'', '\\']) {
            return None;
        }
        let mut pairs = shlex::split(rest)?;
        if let [name, value @ ..] = &pairs[..]
            && !name.contains('=')
        {
            pairs = Vec::from([[name, "=", &value.join(" ")].concat()]);
        }
        for pair in &pairs {
            let (name, value) = pair.split_once('=')?;
            let value = self.expand(value, place)?;
            let place = place.clone();
            self.built
                .variables
                .insert(name.into(), Assignment { place, value });
        }
        Some(())
    }

    /// Reads `COPY SOURCE TARGET` for one file or directory of the context.
    fn add_copy(&mut self, rest: &str, place: &Place) -> Option<()> {
        let is_permission_flag =
            |word: &&str| word.starts_with("--chown=") || word.starts_with("--chmod=");
        let words: Vec<&str> = rest
            .split_ascii_whitespace()
            .skip_while(is_permission_flag)
            .collect();
        let [source, target] = words[..] else {
            return None;
        };
        if !target.starts_with('/')
            || source.starts_with('-')
            || rest.contains(['$', '*', '?', '['])
        {
            return None;
        }
        let name = source.rsplit('/').next().unwrap_or(source);
        // Directories are unsupported: `COPY` merges them, whereas the mount that models it hides.
        if !name.contains('.') || name == "." {
            return None;
        }
        let target = if target.ends_with('/') {
            join(target, name)
        } else {
            target.into()
        };
        let mut copy = Mount::new(place, VolumeKind::Unknown);
        copy.source = MountSource::Path(resolve(self.context, source.trim_start_matches('/')));
        self.built.copies.push((target, copy));
        Some(())
    }
}

/// Reads a command: a list in JSON, or else a line for the shell.
fn parse_command(text: &str, place: &Place) -> Located<Vec<String>> {
    let in_shell = |_| ["/bin/sh", "-c", text].map(String::from).into();
    Located {
        value: serde_json::from_str(text).unwrap_or_else(in_shell),
        place: place.clone(),
    }
}
