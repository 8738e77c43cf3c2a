//! Compares `SimulatedFilesystem` with the real file system. The same operations run on both, at
//! the same path, and all results must be equal.

use std::fs;
use std::os::unix::fs::symlink;
use std::process::Command;

use krabka_format_formatter::filesystem::{Directory, Fault, Filesystem, Readers};
use krabka_format_formatter::internal::filesystem::{clean, join};
use krabka_format_native::NativeFilesystem;
use krabka_format_tests::forms::Form;
use krabka_format_tests::memory::{Contents, SimulatedFilesystem};
use krabka_format_tests::suite::Context;

/// Creates the same directory tree on the disk and in memory.
fn create_trees() -> (Context, SimulatedFilesystem) {
    let context = Context::new(Form::Native);
    let path = |name: &str| context.path(name);
    context.write("d/file", "text");
    context.write("d/full/inside", "");
    context.create("d/empty");
    for (name, target) in LINKS {
        symlink(target, path(name)).unwrap();
    }
    let status = Command::new("mkfifo").arg(path("d/fifo")).status().unwrap();
    assert!(status.success());

    let mut memory = SimulatedFilesystem::new()
        .file(&path("d/file"), "text")
        .file(&path("d/full/inside"), "")
        .directory(&path("d/empty"))
        .fifo(&path("d/fifo"));
    for (name, target) in LINKS {
        memory = memory.link(&path(name), target);
    }
    (context, memory)
}

const LINKS: [(&str, &str); 6] = [
    ("d/dangling", "nowhere"),
    ("d/loop", "loop"),
    ("d/to-file", "file"),
    ("d/to-empty", "empty"),
    ("d/up", ".."),
    ("d/deep", "dangling/x"),
];

/// Returns the result of opening each path.
fn open_results(filesystem: &dyn Filesystem, base: &str) -> Vec<String> {
    let long = "n".repeat(256);
    let longest = "n".repeat(255);
    let long_below = format!("new/{long}");
    let below = [
        "d",
        "d/",
        "d//",
        "d/.",
        "d/empty",
        "d/empty/..",
        "d/up",
        "d/up/d",
        "d/to-empty",
        "d/to-empty/..",
        "new",
        "new/",
        "new/a/b",
        "d/new",
        "d/to-empty/new",
        "new/..",
        "new/../d",
        "new/../other/x",
        "d/to-empty/../new",
        // This leads into the shared directory of temporary files.
        "d/up/../a name that nobody uses",
        "new/../d/to-empty/../x/y",
        "d/file",
        "d/file/",
        "d/file/x",
        "d/file/..",
        "d/fifo",
        "d/fifo/x",
        "d/to-file",
        "d/to-file/x",
        "d/dangling",
        "d/dangling/x",
        "d/deep",
        "d/loop",
        "d/loop/x",
        &long,
        &longest,
        &long_below,
    ];
    let paths = below.iter().map(|name| format!("{base}/{name}"));
    let root_paths = ["/", "/..", "//"].map(str::to_owned);
    paths
        .chain(root_paths)
        .map(|path| match filesystem.open(&path) {
            // Each file system may spell the found path in its own way.
            Ok(opened) => {
                let found = clean(&opened.path);
                let above = opened.above.len();
                format!("{path}: {found} {:?} {above}", opened.missing)
            }
            Err(fault) => format!("{path}: {fault:?}"),
        })
        .collect()
}

/// Returns the result of each operation. The operations that fail come before
/// the operations that change the directory.
fn operation_results(filesystem: &dyn Filesystem, base: &str) -> Vec<String> {
    let d = filesystem.open(&join(base, "d")).unwrap().directory;
    let names = [
        "file", "full", "empty", "fifo", "dangling", "loop", "to-file", "to-empty", "nothing",
    ];
    let long = "n".repeat(256);
    let mut results = Vec::new();
    let mut record =
        |operation: String, result: String| results.push(format!("{operation}: {result}"));

    for name in names {
        record(format!("lookup {name}"), describe(&d.lookup(name)));
        record(format!("read {name}"), describe(&d.read(name, 4)));
        record(
            format!("open {name}"),
            describe(&d.open_directory(name).map(|_| ())),
        );
        record(format!("sync_file {name}"), describe(&d.sync_file(name)));
        if name != "nothing" {
            record(
                format!("create {name}"),
                describe(&d.create_file(name, b"", Readers::Everybody)),
            );
            record(format!("mkdir {name}"), describe(&d.create_directory(name)));
        }
    }
    record("read too much".to_owned(), describe(&d.read("file", 3)));
    record(
        "create long".to_owned(),
        describe(&d.create_file(&long, b"", Readers::Everybody)),
    );
    record(
        "mkdir long".to_owned(),
        describe(&d.create_directory(&long)),
    );
    for (from, to) in [
        ("nothing", "new"),
        ("file", "full"),
        ("file", "empty"),
        ("empty", "file"),
        ("file", "file"),
    ] {
        record(
            format!("rename {from} {to}"),
            describe(&d.rename_replacing(from, to)),
        );
    }
    for name in ["full", "nothing"] {
        record(format!("remove {name}"), describe(&d.remove_file(name)));
        record(format!("rmdir {name}"), describe(&d.remove_directory(name)));
    }
    for name in ["file", "to-empty"] {
        record(format!("rmdir {name}"), describe(&d.remove_directory(name)));
    }

    results.extend(mutation_results(&*d));
    results
}

/// Returns the results of the operations that change the directory.
fn mutation_results(d: &dyn Directory) -> Vec<String> {
    let mut results = Vec::new();
    let mut record =
        |operation: &str, result: String| results.push(format!("{operation}: {result}"));
    let created = d.create_file("tmp", b"new", Readers::Everybody);
    record("create", describe(&created));
    record("mkdir", describe(&d.create_directory("made")));
    record("rename", describe(&d.rename_replacing("tmp", "file")));
    record(
        "rename link",
        describe(&d.rename_replacing("dangling", "moved")),
    );
    record(
        "rename dir",
        describe(&d.rename_replacing("made", "renamed")),
    );
    record("remove link", describe(&d.remove_file("to-file")));
    record("remove fifo", describe(&d.remove_file("fifo")));
    record("sync", describe(&d.sync()));
    let empty = d.open_directory("empty").unwrap();
    record("rmdir", describe(&d.remove_directory("empty")));
    record(
        "in a removed directory",
        describe(&empty.create_file("f", b"", Readers::Everybody)),
    );
    let mut list = d.list(99).unwrap();
    list.sort();
    record("list", format!("{list:?}"));
    results
}

fn describe<T: std::fmt::Debug>(result: &Result<T, Fault>) -> String {
    match result {
        Ok(value) => format!("{value:?}"),
        Err(fault) => format!("{:?}", fault.kind),
    }
}

#[track_caller]
fn assert_same(real: &[String], memory: &[String]) {
    let differing: Vec<String> = real
        .iter()
        .zip(memory)
        .filter(|(real, memory)| real != memory)
        .map(|(real, memory)| format!("real   {real}\nmemory {memory}\n"))
        .collect();
    assert!(differing.is_empty(), "\n{}", differing.join("\n"));
    assert_eq!(real.len(), memory.len());
}

#[test]
fn opens_every_path_with_the_same_result() {
    let (context, memory) = create_trees();
    let base = context.path("");
    let base = base.trim_end_matches('/');
    assert_same(
        &open_results(&NativeFilesystem, base),
        &open_results(&memory, base),
    );
}

#[test]
fn gives_the_same_results_and_leaves_the_same_tree() {
    let (context, memory) = create_trees();
    let base = context.path("");
    let base = base.trim_end_matches('/');
    assert_same(
        &operation_results(&NativeFilesystem, base),
        &operation_results(&memory, base),
    );

    let simulated: Contents = memory
        .contents()
        .into_iter()
        .filter_map(|(path, content)| {
            let below = path.strip_prefix(base)?.trim_start_matches('/');
            let relative = if below.is_empty() { "." } else { below };
            Some((relative.to_owned(), content))
        })
        .collect();
    assert_eq!(context.tree().contents(), simulated);
    assert!(fs::exists(context.path("d/renamed")).unwrap());
}
