//! The rules for opening, identifying, syncing and locking a directory.

use super::Rule;
use super::scratch::{Stop, equal, fails, require};
use crate::filesystem::ErrorKind::{Busy, NotADirectory, NotFound};
use crate::filesystem::{Lock, clean};

pub(super) const RULES: &[Rule] = &[
    Rule {
        method: "Filesystem::open",
        requirement: "opens an existing directory",
        check: |scratch| {
            let opened = scratch.open("full")?;
            require(opened.missing.is_empty(), "it reports missing components")?;
            require(
                opened.directory.lookup("inner")?.is_some(),
                "it opens another directory",
            )
        },
    },
    Rule {
        method: "Filesystem::open",
        requirement: "opens the nearest existing ancestor, and creates nothing",
        check: |scratch| {
            let opened = scratch.open("new/deeper")?;
            equal(&opened.missing, &["new", "deeper"])?;
            equal(&clean(&opened.path), &clean(&scratch.path))?;
            equal(
                &opened.directory.identity()?,
                &scratch.directory.identity()?,
            )?;
            scratch.lacks("new")
        },
    },
    Rule {
        method: "Filesystem::open",
        requirement: "resolves `.`, `..` and repeated slashes",
        check: |scratch| {
            let expected = scratch.directory.open_directory("full")?.identity()?;
            for path in ["./full//", "empty/../full", "missing/../full"] {
                let opened = scratch.open(path)?;
                require(opened.missing.is_empty(), "it reports missing components")?;
                equal(&opened.directory.identity()?, &expected)?;
            }
            Ok(())
        },
    },
    Rule {
        method: "Filesystem::open",
        requirement: "refuses a path that leads to or through a file",
        check: |scratch| {
            fails(scratch.open("file"), &NotADirectory)?;
            fails(scratch.open("file/below"), &NotADirectory)
        },
    },
    Rule {
        method: "Filesystem::open",
        requirement: "identifies the ancestors, nearest first",
        check: |scratch| {
            let above = scratch.open("full")?.above;
            equal(&above.first(), &Some(&scratch.directory.identity()?))
        },
    },
    Rule {
        method: "Directory::identity",
        requirement: "is the same for one directory, and differs between two",
        check: |scratch| {
            let empty = scratch.directory.open_directory("empty")?.identity()?;
            equal(&scratch.open("empty")?.directory.identity()?, &empty)?;
            let full = scratch.directory.open_directory("full")?.identity()?;
            require(empty != full, "two directories have one identity")
        },
    },
    Rule {
        method: "Directory::open_directory",
        requirement: "refuses a file and a missing entry",
        check: |scratch| {
            fails(scratch.directory.open_directory("file"), &NotADirectory)?;
            fails(scratch.directory.open_directory("missing"), &NotFound)
        },
    },
    Rule {
        method: "Directory::open_parent",
        requirement: "opens the parent",
        check: |scratch| {
            let parent = scratch.open("full")?.directory.open_parent();
            let parent = parent.ok_or(Stop::Unsupported("the platform cannot reach a parent"))?;
            equal(&parent.identity()?, &scratch.directory.identity()?)
        },
    },
    Rule {
        method: "Directory::sync",
        requirement: "succeeds, if only as `BestEffort`",
        check: |scratch| {
            scratch.directory.sync()?;
            Ok(())
        },
    },
    Rule {
        method: "Directory::sync_parent",
        requirement: "succeeds, if only as `BestEffort`",
        check: |scratch| {
            scratch.open("full")?.directory.sync_parent()?;
            Ok(())
        },
    },
    Rule {
        method: "Directory::room",
        requirement: "succeeds in a writable directory",
        check: |scratch| {
            scratch.directory.room()?;
            Ok(())
        },
    },
    Rule {
        method: "Directory::lock",
        requirement: "excludes other handles until its handle is dropped",
        check: |scratch| {
            let first = scratch.open("empty")?.directory;
            let second = scratch.open("empty")?.directory;
            if first.lock()? == Lock::Unsupported {
                return Err(Stop::Unsupported("the platform has no locks"));
            }
            equal(&first.lock()?, &Lock::Held)?;
            fails(second.lock(), &Busy)?;
            require(first.list(1)?.is_empty(), "the lock has created an entry")?;
            drop(first);
            equal(&second.lock()?, &Lock::Held)
        },
    },
    Rule {
        method: "Directory::locked_by",
        requirement: "finds no holder of a free lock",
        check: |scratch| equal(&scratch.directory.locked_by(), &None),
    },
    Rule {
        method: "Directory::file_locked_by",
        requirement: "finds no holder of a free or missing file",
        check: |scratch| {
            equal(&scratch.directory.file_locked_by("file"), &None)?;
            equal(&scratch.directory.file_locked_by("missing"), &None)
        },
    },
];
