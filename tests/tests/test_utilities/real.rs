//! The file system in memory, compared with the real one. The same script runs
//! on both, at the same path, and all results must be equal.

use std::fs;
use std::os::unix::fs::symlink;
use std::process::Command;

use krabka_format_core::filesystem::{Directory, Fault, Filesystem, Readers, clean, join};
use krabka_format_native::NativeFilesystem;
use krabka_format_tests::forms::Form;
use krabka_format_tests::memory::{Contents, SimulatedFilesystem};
use krabka_format_tests::suite::Context;

/// Creates the same directory tree on the disk and in memory.
fn both() -> (Context, SimulatedFilesystem) {
    let context = Context::new(Form::Native);
    let path = |name: &str| context.path(name);
    context.write("d/file", "text");
    context.write("d/full/inside", "");
    context.create("d/empty");
    for (name, target) in LINKS {
        symlink(target, path(name)).unwrap();
    }
    let made = Command::new("mkfifo").arg(path("d/fifo")).status().unwrap();
    assert!(made.success());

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
fn opened(filesystem: &dyn Filesystem, base: &str) -> Vec<String> {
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
    let apart = ["/", "/..", "//"].map(str::to_owned);
    paths
        .chain(apart)
        .map(|path| match filesystem.open(&path) {
            // Each file system may spell the found path in its own way.
            Ok(opened) => {
                let (found, above) = (clean(&opened.path), opened.above.len());
                format!("{path}: {found} {:?} {above}", opened.missing)
            }
            Err(fault) => format!("{path}: {fault:?}"),
        })
        .collect()
}

/// Returns the result of each operation. The operations that fail come before
/// the operations that change the directory.
fn answers(filesystem: &dyn Filesystem, base: &str) -> Vec<String> {
    let d = filesystem.open(&join(base, "d")).unwrap().directory;
    let names = [
        "file", "full", "empty", "fifo", "dangling", "loop", "to-file", "to-empty", "nothing",
    ];
    let long = "n".repeat(256);
    let mut said = Vec::new();
    let mut say = |what: String, answer: String| said.push(format!("{what}: {answer}"));

    for name in names {
        say(format!("lookup {name}"), shown(&d.lookup(name)));
        say(format!("read {name}"), shown(&d.read(name, 4)));
        say(
            format!("open {name}"),
            shown(&d.open_directory(name).map(|_| ())),
        );
        say(format!("sync_file {name}"), shown(&d.sync_file(name)));
        if name != "nothing" {
            say(
                format!("create {name}"),
                shown(&d.create_file(name, b"", Readers::Everybody)),
            );
            say(format!("mkdir {name}"), shown(&d.create_directory(name)));
        }
    }
    say("read too much".to_owned(), shown(&d.read("file", 3)));
    say(
        "create long".to_owned(),
        shown(&d.create_file(&long, b"", Readers::Everybody)),
    );
    say("mkdir long".to_owned(), shown(&d.create_directory(&long)));
    for (from, to) in [
        ("nothing", "new"),
        ("file", "full"),
        ("file", "empty"),
        ("empty", "file"),
        ("file", "file"),
    ] {
        say(
            format!("rename {from} {to}"),
            shown(&d.rename_replacing(from, to)),
        );
    }
    for name in ["full", "nothing"] {
        say(format!("remove {name}"), shown(&d.remove_file(name)));
        say(format!("rmdir {name}"), shown(&d.remove_directory(name)));
    }
    for name in ["file", "to-empty"] {
        say(format!("rmdir {name}"), shown(&d.remove_directory(name)));
    }

    said.extend(answers_to_changes(&*d));
    said
}

/// Returns the results of the operations that change the directory.
fn answers_to_changes(d: &dyn Directory) -> Vec<String> {
    let mut said = Vec::new();
    let mut say = |what: &str, answer: String| said.push(format!("{what}: {answer}"));
    let created = d.create_file("tmp", b"new", Readers::Everybody);
    say("create", shown(&created));
    say("mkdir", shown(&d.create_directory("made")));
    say("rename", shown(&d.rename_replacing("tmp", "file")));
    say(
        "rename link",
        shown(&d.rename_replacing("dangling", "moved")),
    );
    say("rename dir", shown(&d.rename_replacing("made", "renamed")));
    say("remove link", shown(&d.remove_file("to-file")));
    say("remove fifo", shown(&d.remove_file("fifo")));
    say("sync", shown(&d.sync()));
    let empty = d.open_directory("empty").unwrap();
    say("rmdir", shown(&d.remove_directory("empty")));
    say(
        "in a removed directory",
        shown(&empty.create_file("f", b"", Readers::Everybody)),
    );
    let mut list = d.list(99).unwrap();
    list.sort();
    say("list", format!("{list:?}"));
    said
}

fn shown<T: std::fmt::Debug>(answer: &Result<T, Fault>) -> String {
    match answer {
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
    let (context, memory) = both();
    let base = context.path("");
    let base = base.trim_end_matches('/');
    assert_same(&opened(&NativeFilesystem, base), &opened(&memory, base));
}

#[test]
fn gives_the_same_results_and_leaves_the_same_tree() {
    let (context, memory) = both();
    let base = context.path("");
    let base = base.trim_end_matches('/');
    assert_same(&answers(&NativeFilesystem, base), &answers(&memory, base));

    let left: Contents = memory
        .contents()
        .into_iter()
        .filter_map(|(path, content)| {
            let below = path.strip_prefix(base)?.trim_start_matches('/');
            Some((
                if below.is_empty() {
                    ".".to_owned()
                } else {
                    below.to_owned()
                },
                content,
            ))
        })
        .collect();
    assert_eq!(context.tree().contents(), left);
    assert!(fs::exists(context.path("d/renamed")).unwrap());
}
