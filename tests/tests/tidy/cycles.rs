//! Inside each crate of the core and in `wasi-cli`, neither files nor top-level folders import each
//! other in a cycle. The compiler checks this only between crates.
//!
//! An import counts for the file that defines the name, and not for one that exports it again. A
//! file may use what the `mod.rs` above it defines, since the two are one module.

use std::collections::{BTreeMap, BTreeSet};

use super::tree::{files, text};

/// The parts of a path, without `crate`.
type ModulePath = Vec<String>;

/// What the `use` lines of a file name, by the name that each gets there.
type Imports = BTreeMap<String, ModulePath>;

/// The files that each file imports.
type Graph = BTreeMap<ModulePath, BTreeSet<ModulePath>>;

/// Returns the paths of a tree such as `a::{b, c::{self, d as e}}`, each with its new name.
fn flatten(tree: &str) -> Vec<(String, ModulePath)> {
    let (mut found, mut open) = (Vec::new(), vec![Vec::new()]);
    for piece in tree.split_inclusive(['{', ',', '}']) {
        let item = piece.trim_end_matches(['{', ',', '}']).trim();
        let (item, alias) = item.split_once(" as ").unwrap_or((item, "_"));
        let mut path: ModulePath = open.last().unwrap().clone();
        let parts = item
            .split("::")
            .filter(|part| !matches!(*part, "" | "self"));
        path.extend(parts.map(String::from));
        if piece.ends_with('{') {
            open.push(path);
        } else if !item.is_empty() {
            let name = if alias == "_" {
                path.last().unwrap()
            } else {
                alias
            };
            found.push((name.to_owned(), path));
        }
        if piece.ends_with('}') {
            open.pop();
        }
    }
    found
}

/// Returns the names that a file takes, and those that it exports again.
fn imports(module: &[String], source: &str) -> (Imports, Imports) {
    let product = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let (mut taken, mut exported) = (Imports::new(), Imports::new());
    for (position, _) in product.match_indices("use ") {
        let before = product[..position].rsplit('\n').next().unwrap();
        let into = match before {
            "" => &mut taken,
            _ if before.starts_with("pub") && before.ends_with(' ') => &mut exported,
            _ => continue,
        };
        let tree = product[position + "use ".len()..]
            .split(';')
            .next()
            .unwrap();
        for (name, path) in flatten(tree) {
            into.insert(name, absolute(module, path));
        }
    }
    for path in inline_paths(product) {
        let parts = path.split("::").map(String::from).collect();
        taken.insert(path.into(), absolute(module, parts));
    }
    (taken, exported)
}

fn absolute(module: &[String], path: ModulePath) -> ModulePath {
    let mut whole = module.to_vec();
    for part in path {
        match &*part {
            "crate" => whole.clear(),
            "super" => drop(whole.pop()),
            _ => whole.push(part),
        }
    }
    whole
}

/// Returns the paths from `crate` or `super` that stand in code, and not in a `use` or a comment.
fn inline_paths(source: &str) -> impl Iterator<Item = &str> {
    let is_code = |line: &&str| {
        let line = line.trim_start();
        let is_import =
            line.starts_with("use ") || line.starts_with("pub") && line.contains(" use ");
        !line.starts_with("//") && !is_import
    };
    let words = source
        .lines()
        .filter(is_code)
        .flat_map(|line| line.split(|next: char| !next.is_alphanumeric() && !"_:".contains(next)));
    words.filter(|word| word.starts_with("crate::") || word.starts_with("super::"))
}

/// Returns the file that defines what a path names.
fn home(path: &[String], exports: &BTreeMap<ModulePath, Imports>) -> ModulePath {
    let mut lengths = (0..=path.len()).rev();
    let length = lengths.find(|end| exports.contains_key(&path[..*end]));
    let (file, rest) = path.split_at(length.unwrap());
    match rest.first().and_then(|name| exports[file].get(name)) {
        Some(origin) if origin != path => home(origin, exports),
        _ => file.to_vec(),
    }
}

fn file_graph(source_folder: &str) -> Graph {
    let (mut taken, mut exports) = (BTreeMap::new(), BTreeMap::new());
    for file in files() {
        let name = file.to_str().unwrap();
        let name = name.strip_prefix(source_folder).unwrap_or_default();
        let Some(name) = name.strip_suffix(".rs").filter(|_| !name.contains("test")) else {
            continue;
        };
        let parts = name
            .split('/')
            .filter(|part| !matches!(*part, "mod" | "lib"));
        let module: ModulePath = parts.map(String::from).collect();
        let (own, exported) = imports(&module, &text(&file));
        taken.insert(module.clone(), own);
        exports.insert(module, exported);
    }
    let mut graph = Graph::new();
    for (module, names) in taken {
        let homes = names.values().map(|path| home(path, &exports));
        let others = homes.filter(|other| !module.starts_with(other)).collect();
        graph.insert(module, others);
    }
    graph
}

/// Merges the files of each top-level folder into one node.
fn folder_graph(files: &Graph) -> Graph {
    let folder = |module: &ModulePath| module.iter().take(1).cloned().collect::<ModulePath>();
    let mut graph = Graph::new();
    for (module, imported) in files {
        let own = folder(module);
        let others = imported.iter().map(folder).filter(|other| *other != own);
        graph.entry(own.clone()).or_default().extend(others);
    }
    graph
}

/// Lists the imports that are part of a cycle.
fn cyclic_imports(graph: &Graph) -> Vec<String> {
    let mut found = Vec::new();
    for (module, imported) in graph {
        let cyclic = imported.iter().filter(|other| leads(other, module, graph));
        found.extend(cyclic.map(|other| [module.join("/"), other.join("/")].join(" imports ")));
    }
    found
}

pub(crate) fn the_core_and_the_cli_have_no_import_cycle() {
    let mut cyclic = Vec::new();
    // A graph with few imports would mean that they were not recognised.
    for (source_folder, min_imports) in [
        ("core/format/src/", 300),
        ("core/config/src/", 300),
        ("core/disks/src/", 300),
        ("core/check/src/", 300),
        ("wasi-cli/format/src/", 50),
        ("wasi-cli/src/", 200),
    ] {
        let files = file_graph(source_folder);
        let count: usize = files.values().map(BTreeSet::len).sum();
        assert!(count > min_imports, "{source_folder}: only {count} imports");
        cyclic.extend(cyclic_imports(&files));
        cyclic.extend(cyclic_imports(&folder_graph(&files)));
    }
    assert!(cyclic.is_empty(), "{cyclic:#?}");
}

/// Returns whether a chain of imports leads from one file to another.
fn leads(from: &ModulePath, to: &ModulePath, graph: &Graph) -> bool {
    let (mut seen, mut open) = (BTreeSet::new(), vec![from]);
    while let Some(module) = open.pop() {
        if seen.insert(module) {
            open.extend(&graph[module]);
        }
    }
    seen.contains(to)
}
