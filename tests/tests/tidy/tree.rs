//! Lists and reads the repository's files, and checks that only the renderers print messages.

use std::fs;
use std::path::{Path, PathBuf};

use super::repository;

/// Folders that are not part of the repository.
const MADE: [&str; 3] = [".git", "dist", "target"];

/// Returns every file, by its path below the repository.
pub(crate) fn files() -> Vec<PathBuf> {
    let mut files = Vec::new();
    add(&repository(), &mut files);
    assert!(files.len() > 100, "too few files: {}", files.len());
    files.sort();
    files
}

fn add(folder: &Path, files: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("a folder is listed") {
        let entry = entry.expect("an entry is read");
        let (path, kind) = (entry.path(), entry.file_type().expect("it has a kind"));
        if kind.is_dir() && !MADE.iter().any(|made| entry.file_name() == *made) {
            add(&path, files);
        } else if kind.is_file() {
            let below = path.strip_prefix(repository()).expect("it lies in it");
            files.push(below.to_owned());
        }
    }
}

/// Returns the text of a file, with invalid UTF-8 replaced.
pub(crate) fn text(file: &Path) -> String {
    let bytes = fs::read(repository().join(file)).expect("a file is read");
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Returns every Markdown file, with its text.
pub(crate) fn documents() -> Vec<(PathBuf, String)> {
    let files = files().into_iter();
    let documents = files.filter(|file| file.extension().is_some_and(|end| end == "md"));
    documents.map(|file| (file.clone(), text(&file))).collect()
}

/// The only files that may create or print notes and errors.
const RENDERERS: [&str; 2] = ["wasi-cli/src/render", "wasi-cli/src/console.rs"];

/// Checks that only the renderers create or print notes and errors.
pub(crate) fn lines() {
    let mut found = Vec::new();
    for file in files() {
        let is_product = ["core", "wasi-cli/src", "host"]
            .iter()
            .any(|folder| file.starts_with(folder));
        let is_apart =
            |part: &str| part.contains("test") || part.starts_with("build") || part == "examples";
        let is_test = file
            .components()
            .any(|part| is_apart(&part.as_os_str().to_string_lossy()));
        let is_renderer = RENDERERS.iter().any(|path| file.starts_with(path));
        if !is_product || is_test || is_renderer || file.extension().is_none_or(|end| end != "rs") {
            continue;
        }
        for (number, line) in text(&file).lines().enumerate() {
            let is_comment = line.trim_start().starts_with("//") || line.contains("strip_prefix");
            let makes_one = ["\"Note: ", "\"error: ", "println!("]
                .iter()
                .any(|beginning| line.contains(beginning));
            if makes_one && !is_comment {
                found.push(format!("{}:{}: {line}", file.display(), number + 1));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
