//! The layers of the core, as docs/ARCHITECTURE.md lists them.

use std::collections::BTreeMap;
use std::path::Path;

use super::tree::{files, text};

/// Returns the row of each module in the table. The highest layer comes first.
fn rows() -> BTreeMap<String, usize> {
    let document = text(Path::new("docs/ARCHITECTURE.md"));
    let (_, section) = document.split_once("## Layers of the core").unwrap();
    let (section, _) = section.split_once("\n## ").unwrap();
    let table = section.lines().filter(|line| line.starts_with('|'));
    let mut rows = BTreeMap::new();
    for (row, line) in table.enumerate() {
        for name in line.split('`').skip(1).step_by(2) {
            rows.insert(name.trim_end_matches(".rs").to_owned(), row);
        }
    }
    rows
}

/// Lists the words in the paths that begin with `crate::`. Of a path, only the first part can be a
/// module of the root.
fn imports(source: &str) -> Vec<String> {
    let (product, _) = source
        .split_once("#[cfg(test)]\nmod tests")
        .unwrap_or((source, ""));
    let code = product
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    let code: String = code.collect();
    let first_part = |path: &str| {
        let mut words = path
            .trim_start()
            .split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        words.next().unwrap().to_owned()
    };
    let mut names = Vec::new();
    for path in code.split("crate::").skip(1) {
        match path
            .strip_prefix('{')
            .and_then(|group| group.split_once('}'))
        {
            Some((group, _)) => names.extend(group.split(',').map(first_part)),
            None => names.push(first_part(path)),
        }
    }
    names
}

pub(crate) fn hold() {
    let (rows, mut faults, mut count) = (rows(), Vec::new(), 0);
    for file in files() {
        let Ok(below) = file.strip_prefix("core/src") else {
            continue;
        };
        let below = below.to_str().unwrap();
        let Some(path) = below.strip_suffix(".rs") else {
            continue;
        };
        if path == "lib" || path.contains("test") {
            continue;
        }
        let module = path.split('/').next().unwrap();
        let Some(own) = rows.get(module) else {
            faults.push(format!("{below}: the table lacks {module}"));
            continue;
        };
        for name in imports(&text(&file)) {
            count += 1;
            if rows.get(&name).is_some_and(|row| row < own) {
                faults.push(format!("{below} imports {name}"));
            }
        }
    }
    assert!(count > 500, "only {count} imports were found");
    assert!(faults.is_empty(), "{faults:#?}");
}
