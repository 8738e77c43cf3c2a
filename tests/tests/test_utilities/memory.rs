//! Tests the operations of `SimulatedFilesystem`, and its fault injection.

use krabka_format_formatter::filesystem::{
    Directory, Durability, EntryKind, ErrorKind, Fault, Filesystem as _, Operation, Readers,
};
use krabka_format_tests::memory::{CRASHED, Content, SimulatedFilesystem};

pub(crate) fn root(disk: &SimulatedFilesystem) -> Box<dyn Directory> {
    disk.open("/").unwrap().directory
}

/// Creates a file in the root directory.
pub(crate) fn create(disk: &SimulatedFilesystem, name: &str, bytes: &[u8]) -> Result<(), Fault> {
    root(disk).create_file(name, bytes, Readers::Everybody)
}

fn kind<T: std::fmt::Debug>(result: Result<T, Fault>) -> ErrorKind {
    result.unwrap_err().kind
}

#[test]
fn opens_a_directory_or_its_nearest_ancestor() {
    let disk = SimulatedFilesystem::new()
        .directory("/x/d")
        .file("/x/file", "")
        .fifo("/x/fifo")
        .link("/link", "x/d")
        .link("/absolute", "/x")
        .link("/x/up", "..")
        .working_directory("/x");
    let missing = |names: &[&str]| {
        names
            .iter()
            .map(|&name| name.to_owned())
            .collect::<Vec<_>>()
    };
    for (path, found, below) in [
        ("/", "/", missing(&[])),
        ("/x/d", "/x/d", missing(&[])),
        ("/x/d/", "/x/d/", missing(&[])),
        ("d", "d", missing(&[])),
        (".", ".", missing(&[])),
        ("..", "..", missing(&[])),
        ("", ".", missing(&[])),
        ("/link", "/link", missing(&[])),
        ("/absolute/d", "/absolute/d", missing(&[])),
        ("/x/up/x", "/x/up/x", missing(&[])),
        ("/new", "/", missing(&["new"])),
        ("/x/new//a/./b/", "/x", missing(&["new", "a", "b"])),
        ("new/a", ".", missing(&["new", "a"])),
        ("d/new", "d", missing(&["new"])),
        ("../new", "..", missing(&["new"])),
        ("/link/new", "/link", missing(&["new"])),
        // `..` after a missing component removes this component.
        ("/missing/../x/d", "/missing/../x/d", missing(&[])),
        ("/missing/../new", "/missing/..", missing(&["new"])),
        ("/link/../new", "/link/..", missing(&["new"])),
    ] {
        let opened = disk.open(path).unwrap();
        assert_eq!(
            (opened.path.as_str(), &opened.missing),
            (found, &below),
            "{path:?}"
        );
    }
    for path in ["/x/d", "d", "/link", "/absolute/d", "/x/up/x/d"] {
        let opened = disk.open(path).unwrap();
        let expected = disk.open("/x/d").unwrap().directory.identity();
        assert_eq!(opened.directory.identity(), expected, "{path}");
    }
    // `..` after a link leads to the parent of the link's target, as on every
    // POSIX system.
    let x = disk.open("/x").unwrap().directory.identity();
    for path in ["/link/..", "/link/../new", "/missing/../link/../new"] {
        let above = disk.open(path).unwrap().directory.identity();
        assert_eq!(above, x, "{path}");
    }
}

#[test]
fn refuses_to_open_anything_but_a_directory() {
    let long = format!("/x/{}", "n".repeat(256));
    let longest = format!("/x/{}", "n".repeat(255));
    let disk = SimulatedFilesystem::new()
        .file("/x/file", "")
        .fifo("/x/fifo")
        .link("/dangling", "nowhere")
        .link("/loop", "loop")
        .link("/to-file", "x/file")
        .directory("/secret/d")
        .denied("/secret");
    for (path, expected) in [
        ("/x/file", ErrorKind::NotADirectory),
        ("/x/file/d", ErrorKind::NotADirectory),
        ("/x/fifo", ErrorKind::NotADirectory),
        ("/to-file", ErrorKind::NotADirectory),
        ("/dangling", ErrorKind::DanglingLink),
        ("/dangling/d", ErrorKind::DanglingLink),
        ("/loop", ErrorKind::TooManyLinks),
        ("/secret/d", ErrorKind::PermissionDenied),
        ("/secret/new", ErrorKind::PermissionDenied),
        (long.as_str(), ErrorKind::NameTooLong),
    ] {
        let fault = disk.open(path).unwrap_err();
        assert_eq!(fault, Fault::new(Operation::Open, expected), "{path}");
    }
    assert_eq!(disk.open(&longest).unwrap().missing, [&longest[3..]]);
    // The directory itself can be opened, but not read.
    let secret = disk.open("/secret").unwrap().directory;
    assert_eq!(kind(secret.list(9)), ErrorKind::PermissionDenied);
    assert_eq!(kind(secret.lookup("d")), ErrorKind::PermissionDenied);
    assert_eq!(
        kind(secret.create_file("f", b"", Readers::Everybody)),
        ErrorKind::PermissionDenied
    );
    assert!(secret.identity().is_ok());
}

#[test]
fn lists_every_directory_above_up_to_the_root() {
    let disk = SimulatedFilesystem::new()
        .directory("/a/b/c")
        .directory("/mount")
        .device("/mount", 7)
        .directory("/mount/d");
    let identity = |path: &str| disk.open(path).unwrap().directory.identity().unwrap();
    let opened = disk.open("/a/b/c/new").unwrap();
    assert_eq!(opened.above, ["/a/b", "/a", "/"].map(identity));
    assert_eq!(disk.open("/").unwrap().above, []);
    assert_eq!(identity("/a").device, 1);
    assert_eq!(identity("/mount/d").device, 7);
}

#[test]
fn looks_up_entries_without_following_links() {
    let disk = SimulatedFilesystem::new()
        .file("/file", "text")
        .directory("/directory")
        .link("/link", "file")
        .fifo("/fifo");
    let root = root(&disk);
    for (name, kind) in [
        ("file", Some(EntryKind::File)),
        ("directory", Some(EntryKind::Directory)),
        ("link", Some(EntryKind::SymbolicLink)),
        ("fifo", Some(EntryKind::Other)),
        ("nothing", None),
    ] {
        assert_eq!(root.lookup(name), Ok(kind), "{name}");
    }
    let mut names: Vec<String> = root.list(9).unwrap().into_iter().map(|e| e.name).collect();
    assert!(
        !names.is_sorted(),
        "a sorted list would hide code that depends on the order"
    );
    names.sort();
    assert_eq!(names, ["directory", "fifo", "file", "link"]);
    assert_eq!(root.list(2).unwrap().len(), 2);

    for name in ["file", "link", "fifo"] {
        assert_eq!(
            kind(root.open_directory(name)),
            ErrorKind::NotADirectory,
            "{name}"
        );
    }
    assert_eq!(kind(root.open_directory("nothing")), ErrorKind::NotFound);

    assert_eq!(root.read("file", 4).unwrap(), b"text");
    assert_eq!(kind(root.read("file", 3)), ErrorKind::FileTooLarge);
    for name in ["directory", "link", "fifo"] {
        assert_eq!(
            kind(root.read(name, 9)),
            ErrorKind::NotARegularFile,
            "{name}"
        );
        assert_eq!(
            kind(root.sync_file(name)),
            ErrorKind::NotARegularFile,
            "{name}"
        );
    }
}

#[test]
fn creates_nothing_over_an_existing_entry() {
    let disk = SimulatedFilesystem::new()
        .file("/file", "text")
        .link("/link", "nowhere");
    let root = root(&disk);
    let before = disk.snapshot();
    for name in ["file", "link"] {
        let expected = Fault::new(Operation::Create, ErrorKind::AlreadyExists);
        assert_eq!(
            root.create_file(name, b"new", Readers::Everybody)
                .unwrap_err(),
            expected,
            "{name}"
        );
        assert_eq!(root.create_directory(name).unwrap_err(), expected, "{name}");
    }
    let long = "n".repeat(256);
    assert_eq!(
        kind(root.create_file(&long, b"", Readers::Everybody)),
        ErrorKind::NameTooLong
    );
    assert_eq!(disk.snapshot(), before);
}

#[test]
fn replaces_only_a_file_by_a_rename() {
    let disk = SimulatedFilesystem::new()
        .file("/a", "a")
        .file("/b", "b")
        .directory("/d");
    let root = root(&disk);
    assert_eq!(
        kind(root.rename_replacing("nothing", "a")),
        ErrorKind::NotFound
    );
    assert_eq!(
        kind(root.rename_replacing("a", "d")),
        ErrorKind::IsADirectory
    );
    assert_eq!(
        kind(root.rename_replacing("d", "a")),
        ErrorKind::NotADirectory
    );
    root.rename_replacing("a", "b").unwrap();
    assert_eq!(disk.bytes("/b").unwrap(), b"a");
    assert_eq!(disk.bytes("/a"), None);
}

#[test]
fn never_removes_recursively() {
    let disk = SimulatedFilesystem::new()
        .file("/d/f", "")
        .link("/link", "d");
    let root = root(&disk);
    assert_eq!(kind(root.remove_file("d")), ErrorKind::IsADirectory);
    assert_eq!(
        kind(root.remove_directory("d")),
        ErrorKind::DirectoryNotEmpty
    );
    assert_eq!(
        kind(root.remove_directory("link")),
        ErrorKind::NotADirectory
    );
    assert_eq!(kind(root.remove_file("nothing")), ErrorKind::NotFound);
    let inside = root.open_directory("d").unwrap();
    inside.remove_file("f").unwrap();
    root.remove_directory("d").unwrap();
    root.remove_file("link").unwrap();
    assert_eq!(disk.contents().into_keys().collect::<Vec<_>>(), ["/"]);
    // A handle on a removed directory can't create anything.
    assert_eq!(
        kind(inside.create_file("f", b"", Readers::Everybody)),
        ErrorKind::NotFound
    );
}

#[test]
fn refuses_every_change_in_an_unchangeable_directory() {
    let disk = SimulatedFilesystem::new()
        .file("/d/f", "text")
        .directory("/d/e")
        .unchangeable("/d", ErrorKind::ReadOnly);
    let before = disk.snapshot();
    let d = disk.open("/d").unwrap().directory;
    assert_eq!(
        kind(d.create_file("new", b"", Readers::Everybody)),
        ErrorKind::ReadOnly
    );
    assert_eq!(kind(d.create_directory("new")), ErrorKind::ReadOnly);
    assert_eq!(kind(d.rename_replacing("f", "g")), ErrorKind::ReadOnly);
    assert_eq!(kind(d.remove_file("f")), ErrorKind::ReadOnly);
    assert_eq!(kind(d.remove_directory("e")), ErrorKind::ReadOnly);
    assert_eq!(d.read("f", 9).unwrap(), b"text");
    assert_eq!(disk.snapshot(), before);
}

#[test]
fn shows_a_rewrite_with_the_same_bytes_in_a_snapshot() {
    let disk = SimulatedFilesystem::new()
        .file("/d/f", "text")
        .file("/other", "");
    let d = disk.open("/d").unwrap().directory;
    let before = disk.snapshot();
    d.read("f", 9).unwrap();
    d.list(9).unwrap();
    d.sync_file("f").unwrap();
    d.sync().unwrap();
    assert_eq!(
        disk.snapshot(),
        before,
        "looking and syncing change nothing"
    );

    d.remove_file("f").unwrap();
    d.create_file("f", b"text", Readers::Everybody).unwrap();
    let after = disk.snapshot();
    assert_eq!(disk.contents()["/d/f"], Content::File(b"text".to_vec()));
    let changed: Vec<&str> = after
        .iter()
        .filter(|(path, node)| before.get(*path) != Some(*node))
        .map(|(path, _)| path.as_str())
        .collect();
    assert_eq!(changed, ["/d", "/d/f"]);
}

/// Runs several operations. The tests compare their steps, and make each step fail.
fn run_operations(disk: &SimulatedFilesystem) -> Result<(), Fault> {
    let root = disk.open("/").unwrap().directory;
    root.create_directory("d")?;
    let d = root.open_directory("d")?;
    d.create_file("tmp", b"0123456789", Readers::Everybody)?;
    d.sync_file("tmp")?;
    d.rename_replacing("tmp", "file")?;
    d.sync()?;
    d.remove_file("file")?;
    root.remove_directory("d")?;
    Ok(())
}

#[test]
fn logs_operations_and_steps_in_order() {
    let disk = SimulatedFilesystem::new();
    run_operations(&disk).unwrap();
    assert_eq!(
        disk.operations(),
        [
            "create_directory /d",
            "create_file /d/tmp 10",
            "sync_file /d/tmp",
            "rename /d/tmp /d/file",
            "sync /d",
            "remove_file /d/file",
            "remove_directory /d",
        ]
    );
    assert_eq!(
        disk.steps(),
        [
            "create_directory /d",
            "create /d/tmp",
            "write /d/tmp 10",
            "sync /d/tmp",
            "sync_file /d/tmp",
            "rename /d/tmp /d/file",
            "sync /d",
            "remove_file /d/file",
            "remove_directory /d",
        ]
    );
}

#[test]
fn fails_any_step_before_it_does_anything() {
    let complete = SimulatedFilesystem::new();
    run_operations(&complete).unwrap();
    for step in 0..complete.steps().len() {
        let failed = SimulatedFilesystem::new();
        failed.fail_at(step, ErrorKind::NoSpace);
        assert_eq!(
            run_operations(&failed).unwrap_err().kind,
            ErrorKind::NoSpace,
            "{step}"
        );
        assert_eq!(failed.steps(), complete.steps()[..=step], "{step}");

        let crashed = SimulatedFilesystem::new();
        crashed.crash_at(step);
        let expected = ErrorKind::Other(CRASHED.to_owned());
        assert_eq!(
            run_operations(&crashed).unwrap_err().kind,
            expected,
            "{step}"
        );
        assert_eq!(crashed.contents(), failed.contents(), "{step}");
    }
    let beyond = SimulatedFilesystem::new();
    beyond.fail_at(complete.steps().len(), ErrorKind::NoSpace);
    run_operations(&beyond).unwrap();
}

#[test]
fn names_the_failed_part_of_creating_a_file() {
    for (step, operation, content) in [
        (0, Operation::Create, None),
        (1, Operation::Write, Some(&b""[..])),
        (2, Operation::Sync, Some(&b"0123456789"[..])),
    ] {
        let disk = SimulatedFilesystem::new();
        disk.fail_at(step, ErrorKind::InputOutput);
        let fault = create(&disk, "f", b"0123456789").unwrap_err();
        assert_eq!(fault, Fault::new(operation, ErrorKind::InputOutput));
        assert_eq!(disk.bytes("/f").as_deref(), content, "{step}");
    }
}

#[test]
fn fails_a_write_halfway() {
    let disk = SimulatedFilesystem::new();
    disk.fail_halfway_at(1, ErrorKind::NoSpace);
    let fault = create(&disk, "f", b"0123456789").unwrap_err();
    assert_eq!(fault, Fault::new(Operation::Write, ErrorKind::NoSpace));
    assert_eq!(disk.bytes("/f").unwrap(), b"01234");
    // Only that step fails, and later ones succeed.
    root(&disk).remove_file("f").unwrap();
    create(&disk, "f", b"0123456789").unwrap();
}

#[test]
fn fails_every_call_after_a_crash() {
    let disk = SimulatedFilesystem::new().file("/f", "");
    let root = root(&disk);
    disk.crash_at(0);
    let crashed = ErrorKind::Other(CRASHED.to_owned());
    assert_eq!(kind(root.sync()), crashed);
    assert_eq!(kind(root.remove_file("f")), crashed);
    assert_eq!(kind(root.read("f", 9)), crashed);
    assert_eq!(kind(disk.open("/")), crashed);
    assert_eq!(disk.steps(), ["sync /"]);
}

#[test]
fn reports_a_platform_without_directory_sync() {
    let disk = SimulatedFilesystem::new().without_directory_sync();
    assert_eq!(root(&disk).sync(), Ok(Durability::BestEffort));
    assert_eq!(
        root(&SimulatedFilesystem::new()).sync(),
        Ok(Durability::Durable)
    );
}
