//! Builds the `ConfigMap`s of a kustomization's `configMapGenerator`, so that a pod is checked with them.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::Sources;
use krabka_format_formatter::internal::diagnostics::Place;
use zeroize::Zeroizing;

use super::file::ManifestFile;
use crate::container::files::{FileCache, resolve, split_path};
use crate::container::yaml::Yaml;
use crate::discovery::keywords::has_node_keywords;
use crate::kubernetes::is_kustomization;

/// Adds the generated objects to a file. Returns the paths of the files that they have read.
pub(super) fn add_config_maps(file: &mut ManifestFile, sources: &dyn Sources) -> Vec<String> {
    let Ok(documents) = &mut file.documents else {
        return Vec::new();
    };
    let mut generator = Generator {
        folder: split_path(&file.path).0,
        files: FileCache::new(sources),
        read: Vec::new(),
        has_node_keywords: false,
    };
    let kustomizations = documents.iter().filter(|yaml| is_kustomization(yaml));
    let entries = kustomizations.flat_map(|yaml| yaml.items_at(&["configMapGenerator"]));
    // A `behavior` changes the object of a base, which is reported as not checked.
    let new = entries.filter(|entry| entry.get("behavior").is_none());
    let generated: Vec<Yaml> = new
        .filter_map(|entry| generator.config_map(entry))
        .collect();
    documents.extend(generated);
    file.has_node_keywords |= generator.has_node_keywords;
    generator.read
}

struct Generator<'a> {
    folder: &'a str,
    files: FileCache<'a>,
    read: Vec<String>,
    has_node_keywords: bool,
}

impl Generator<'_> {
    /// Returns `None` if a file cannot be read. The object then counts as missing.
    fn config_map(&mut self, entry: &Yaml) -> Option<Yaml> {
        let mut data = Vec::new();
        for item in entry.items_at(&["literals"]) {
            let (key, value) = item.text()?.split_once('=')?;
            let unquoted = value
                .strip_circumfix('"', '"')
                .or(value.strip_circumfix('\'', '\''));
            data.push((key.into(), item.with_plain_text(unquoted.unwrap_or(value))));
        }
        for item in entry.items_at(&["envs"]) {
            let (path, text) = self.read_file(item.text()?, item)?;
            let lines = text.lines().map(str::trim_start).zip(1..);
            for (line, number) in
                lines.filter(|(line, _)| !line.is_empty() && !line.starts_with('#'))
            {
                let (key, value) = line.split_once('=').unwrap_or((line, ""));
                data.push((
                    key.into(),
                    text_at(item, value, Place::line(&*path, number)),
                ));
            }
        }
        for item in entry.items_at(&["files"]) {
            let source = item.text()?;
            let (key, path) = source
                .split_once('=')
                .unwrap_or((split_path(source).1, source));
            let (path, text) = self.read_file(path, item)?;
            let mut value = text_at(item, &text, Place::line(path, 1));
            value.first_line = Some(1);
            data.push((String::from(key), value));
        }
        let names = ["name", "namespace"].into_iter();
        let metadata = names.filter_map(|key| Some((key, entry.get(key)?.clone())));
        Some(entry.with_pairs([
            ("apiVersion", entry.with_plain_text("v1")),
            ("kind", entry.with_plain_text("ConfigMap")),
            ("metadata", entry.with_pairs(metadata)),
            ("data", entry.with_pairs(data)),
        ]))
    }

    fn read_file(&mut self, name: &str, item: &Yaml) -> Option<(String, Zeroizing<String>)> {
        let path = resolve(self.folder, name);
        let text = self.files.read(&path, &item.place).ok()?.text.clone();
        self.has_node_keywords |= has_node_keywords(text.as_bytes());
        self.read.push(path.clone());
        Some((path, text))
    }
}

fn text_at(item: &Yaml, text: &str, place: Place) -> Yaml {
    let mut value = item.with_plain_text(text);
    value.place = place;
    value
}
