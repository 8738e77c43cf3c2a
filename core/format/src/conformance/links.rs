//! The rules for symbolic links. A path may lead through one, but a name is never followed.

use super::Rule;
use super::scratch::{TEXT, equal, fails};
use crate::filesystem::ErrorKind::{AlreadyExists, DanglingLink, NotADirectory, NotARegularFile};
use crate::filesystem::{EntryKind, Readers};

pub(super) const RULES: &[Rule] = &[
    Rule {
        method: "Filesystem::open",
        requirement: "follows a symbolic link, and refuses a dangling one",
        check: |scratch| {
            scratch.link("link", "full")?;
            let full = scratch.directory.open_directory("full")?.identity()?;
            equal(&scratch.open("link")?.directory.identity()?, &full)?;
            scratch.link("dangling", "missing")?;
            fails(scratch.open("dangling/below"), &DanglingLink)
        },
    },
    Rule {
        method: "Directory::lookup",
        requirement: "does not follow a symbolic link",
        check: |scratch| {
            scratch.link("link", "file")?;
            equal(
                &scratch.directory.lookup("link")?,
                &Some(EntryKind::SymbolicLink),
            )
        },
    },
    Rule {
        method: "Directory::open_directory",
        requirement: "does not follow a symbolic link",
        check: |scratch| {
            scratch.link("link", "full")?;
            fails(scratch.directory.open_directory("link"), &NotADirectory)
        },
    },
    Rule {
        method: "Directory::open_file",
        requirement: "does not follow a symbolic link",
        check: |scratch| {
            scratch.link("link", "file")?;
            fails(scratch.directory.open_file("link"), &NotARegularFile)
        },
    },
    Rule {
        method: "Directory::read",
        requirement: "does not follow a symbolic link",
        check: |scratch| {
            scratch.link("link", "file")?;
            fails(scratch.directory.read("link", 10), &NotARegularFile)
        },
    },
    Rule {
        method: "Directory::create_file",
        requirement: "does not write through a dangling symbolic link",
        check: |scratch| {
            scratch.link("link", "missing")?;
            fails(
                scratch
                    .directory
                    .create_file("link", b"new", Readers::Everybody),
                &AlreadyExists,
            )?;
            scratch.lacks("missing")
        },
    },
    Rule {
        method: "Directory::remove_file",
        requirement: "removes a symbolic link, and not its target",
        check: |scratch| {
            scratch.link("link", "file")?;
            scratch.directory.remove_file("link")?;
            scratch.lacks("link")?;
            scratch.has_bytes("file", TEXT)
        },
    },
];
