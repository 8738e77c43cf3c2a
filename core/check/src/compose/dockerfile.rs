//! The image that `build` makes, if its Dockerfile begins with a known one.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::filesystem::join;

use super::interpolation::Interpolation;
use super::runtime::set_user;
use super::service::{ScopedValue, Service};
use crate::container::files::{FileCache, resolve};
use crate::container::mounts::{Backing, Mount, MountSource};
use crate::container::reference::Reference;
use crate::container::runtime::{Security, Stated};
use crate::container::text::{Assigned, Text, Variables};
use crate::rule::declare_rules;

declare_rules! {
    fn instruction_not_judged(name: &str) {
        name: "container/instruction-not-judged",
        code: NotChecked,
        severity: Note,
        message: "not checked: the effect of this {name} on the image.",
        advice: "Verify that a node starts from the built image, then accept the note.",
    }
}

/// The instructions that only describe an image.
const HARMLESS: [&str; 5] = ["EXPOSE", "HEALTHCHECK", "LABEL", "MAINTAINER", "STOPSIGNAL"];

/// What the last stage of a Dockerfile adds to its base.
#[derive(Default)]
pub(super) struct Built {
    pub(super) base: Option<Reference>,
    pub(super) variables: Variables,
    pub(super) security: Security,
    pub(super) entrypoint: Option<Stated<Vec<String>>>,
    pub(super) command: Option<Stated<Vec<String>>>,
    /// The copied files by their paths in the image.
    pub(super) copies: Vec<(String, Mount)>,
    /// The instructions that may change any file of the image.
    pub(super) gaps: Vec<ConfigFinding>,
    /// True if one of them names the start scripts or their keys.
    pub(super) may_change_script: bool,
}

/// Returns `None` if the Dockerfile cannot be read, or has no known base.
pub(super) fn read(service: &Service, files: &mut FileCache<'_>) -> Option<Built> {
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
    // Another stage than the last, or further contexts, are not followed.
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
        .expansion
        .add(file.text.len(), &build.yaml.place)
        .ok()?;
    let mut reader = DockerfileReader {
        built: Built::default(),
        arguments: Variables::new(),
        sections: &sections,
        context: &context,
        files,
    };
    let (mut instruction, mut first) = (String::new(), 0);
    for (number, line) in (1..).zip(file.text.lines()) {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        if instruction.is_empty() {
            first = number;
        }
        instruction.push_str(line.strip_suffix('\\').unwrap_or(line));
        if !line.ends_with('\\') {
            reader.add(&core::mem::take(&mut instruction), &file.line(first));
        }
    }
    reader.built.base.is_some().then_some(reader.built)
}

struct DockerfileReader<'a, 'f> {
    built: Built,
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
        if HARMLESS.contains(&&*name) || self.follow(&name, rest.trim(), place).is_some() {
            return;
        }
        let is_known = matches!(&*name, "RUN" | "COPY" | "ADD" | "WORKDIR");
        self.built.may_change_script |= !is_known
            || ["/docker", "/scripts", ".properties"]
                .iter()
                .any(|part| rest.contains(part));
        let gap = instruction_not_judged(if is_known { &name } else { "instruction" });
        self.built.gaps.push(ConfigFinding::new(place, gap));
    }

    /// Returns `None` for an instruction that is not followed.
    fn follow(&mut self, name: &str, rest: &str, place: &Place) -> Option<()> {
        match name {
            "FROM" => {
                let image = rest
                    .split_ascii_whitespace()
                    .find(|word| !word.starts_with("--"));
                let image = image.and_then(|image| self.text(image, place));
                self.built = Built {
                    base: image.and_then(|image| Reference::parse(&image.text)),
                    ..Built::default()
                };
            }
            "ARG" => self.add_argument(rest, place)?,
            "ENV" => self.add_variables(rest, place)?,
            "USER" => {
                let user = self.text(rest, place)?;
                set_user(&mut self.built.security, user.known(), place);
            }
            "CMD" => self.built.command = Some(words(rest, place)),
            "ENTRYPOINT" => self.built.entrypoint = Some(words(rest, place)),
            "COPY" => self.add_copy(rest, place)?,
            _ => return None,
        }
        Some(())
    }

    /// Replaces the variables and the arguments in a word.
    fn text(&self, word: &str, place: &Place) -> Option<Text> {
        let lookup = |name: &str| {
            let assigned = self
                .built
                .variables
                .get(name)
                .or(self.arguments.get(name))?;
            Some(assigned.value.clone())
        };
        let interpolation = Interpolation {
            lookup: &lookup,
            expansion: &self.files.expansion,
            place,
        };
        interpolation.apply(word).ok()
    }

    /// A value in the `args` of `build` counts before the default.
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
            items.find_map(|item| Some(item.part(item.text.strip_prefix(name)?.strip_prefix('=')?)))
        });
        // A stage takes an earlier argument by its name alone.
        if given.is_some() || word.contains('=') {
            let (value, place) = (given.or_else(|| self.text(default, place))?, place.clone());
            self.arguments
                .insert(name.into(), Assigned { place, value });
        }
        Some(())
    }

    /// Reads `NAME=VALUE…`, or `NAME VALUE`.
    fn add_variables(&mut self, rest: &str, place: &Place) -> Option<()> {
        // Docker replaces no variable behind these, but the words no longer show them.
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
            let (value, place) = (self.text(value, place)?, place.clone());
            self.built
                .variables
                .insert(name.into(), Assigned { place, value });
        }
        Some(())
    }

    /// Reads `COPY SOURCE TARGET` for one file or directory of the context.
    fn add_copy(&mut self, rest: &str, place: &Place) -> Option<()> {
        let is_of_owner =
            |word: &&str| word.starts_with("--chown=") || word.starts_with("--chmod=");
        let words: Vec<&str> = rest
            .split_ascii_whitespace()
            .skip_while(is_of_owner)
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
        // A directory is merged with that of the image, which a mount would hide.
        if !name.contains('.') || name == "." {
            return None;
        }
        let target = if target.ends_with('/') {
            join(target, name)
        } else {
            target.into()
        };
        let mut copy = Mount::at(place, Backing::NotKnown);
        copy.source = MountSource::Path(resolve(self.context, source.trim_start_matches('/')));
        self.built.copies.push((target, copy));
        Some(())
    }
}

/// Reads a command: a list in JSON, or else a line for the shell.
fn words(text: &str, place: &Place) -> Stated<Vec<String>> {
    let in_shell = |_| ["/bin/sh", "-c", text].map(String::from).into();
    Stated {
        value: serde_json::from_str(text).unwrap_or_else(in_shell),
        place: place.clone(),
    }
}
