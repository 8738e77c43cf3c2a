//! Lists and reads the repository's files, and checks that only the renderers print messages.

use std::fs;
use std::path::{Path, PathBuf};

use super::repository;

const UNTRACKED_DIRECTORIES: [&str; 3] = [".git", "dist", "target"];

/// Returns every file, by its path below the repository.
pub(crate) fn files() -> Vec<PathBuf> {
    let mut files = Vec::new();
    collect_files(&repository(), &mut files);
    assert!(files.len() > 100, "too few files: {}", files.len());
    files.sort();
    files
}

fn collect_files(directory: &Path, files: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(directory).unwrap() {
        let entry = entry.expect("an entry is read");
        let path = entry.path();
        let kind = entry.file_type().unwrap();
        if kind.is_dir()
            && !UNTRACKED_DIRECTORIES
                .iter()
                .any(|name| entry.file_name() == *name)
        {
            collect_files(&path, files);
        } else if kind.is_file() {
            let relative = path.strip_prefix(repository()).unwrap();
            files.push(relative.to_owned());
        }
    }
}

/// Returns the text of a file, with invalid UTF-8 replaced.
pub(crate) fn text(file: &Path) -> String {
    let bytes = fs::read(repository().join(file)).unwrap();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Returns every Markdown file, with its text.
pub(crate) fn documents() -> Vec<(PathBuf, String)> {
    let files = files().into_iter();
    let documents =
        files.filter(|file| file.extension().is_some_and(|extension| extension == "md"));
    documents.map(|file| (file.clone(), text(&file))).collect()
}

/// The only files that may create or print notes and errors.
const RENDERERS: [&str; 2] = ["wasi-cli/format/src/render", "wasi-cli/src/render"];

/// Checks that only the renderers create or print notes and errors.
pub(crate) fn only_the_renderers_create_lines() {
    let mut found = Vec::new();
    for file in files() {
        let is_product = ["core", "wasi-cli", "host"]
            .iter()
            .any(|directory| file.starts_with(directory));
        let is_exempt =
            |part: &str| part.contains("test") || part.starts_with("build") || part == "examples";
        let is_test = file
            .components()
            .any(|part| is_exempt(&part.as_os_str().to_string_lossy()));
        let is_renderer = RENDERERS.iter().any(|path| file.starts_with(path));
        if !is_product
            || is_test
            || is_renderer
            || file.extension().is_none_or(|extension| extension != "rs")
        {
            continue;
        }
        for (number, line) in text(&file).lines().enumerate() {
            let is_comment = line.trim_start().starts_with("//") || line.contains("_prefix(");
            let creates_message = ["\"Note: ", "\"error: ", "println!("]
                .iter()
                .any(|pattern| line.contains(pattern));
            if creates_message && !is_comment {
                found.push(format!("{}:{}: {line}", file.display(), number + 1));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
