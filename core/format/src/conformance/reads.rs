//! The rules for listing a directory and reading its files.

use super::Rule;
use super::scratch::{TEXT, equal, fails};
use crate::filesystem::ErrorKind::{FileTooLarge, NotARegularFile, NotFound};
use crate::filesystem::{Entry, EntryKind, fill};

pub(super) const RULES: &[Rule] = &[
    Rule {
        method: "Directory::lookup",
        requirement: "returns the kind of an entry, or `None`",
        check: |scratch| {
            equal(&scratch.directory.lookup("file")?, &Some(EntryKind::File))?;
            equal(
                &scratch.directory.lookup("empty")?,
                &Some(EntryKind::Directory),
            )?;
            equal(&scratch.directory.lookup("missing")?, &None)
        },
    },
    Rule {
        method: "Directory::list",
        requirement: "lists each entry with its kind, without `.` and `..`",
        check: |scratch| {
            let entry = |name: &str, kind| Entry {
                name: name.into(),
                kind,
            };
            let expected = [
                entry("empty", EntryKind::Directory),
                entry("file", EntryKind::File),
                entry("full", EntryKind::Directory),
            ];
            // A handle must not remember the position of an earlier listing.
            scratch.directory.list(1)?;
            let mut entries = scratch.directory.list(100)?;
            entries.sort();
            equal(&entries, &expected)
        },
    },
    Rule {
        method: "Directory::list",
        requirement: "lists at most `max_entries` entries",
        check: |scratch| equal(&scratch.directory.list(2)?.len(), &2),
    },
    Rule {
        method: "Directory::read",
        requirement: "reads a file of up to `max_bytes`, and refuses a larger one",
        check: |scratch| {
            equal(&scratch.directory.read("file", 10)?, TEXT)?;
            fails(scratch.directory.read("file", 9), &FileTooLarge)
        },
    },
    Rule {
        method: "Directory::read",
        requirement: "refuses a directory and a missing entry",
        check: |scratch| {
            fails(scratch.directory.read("empty", 10), &NotARegularFile)?;
            fails(scratch.directory.read("missing", 10), &NotFound)
        },
    },
    Rule {
        method: "Directory::open_file",
        requirement: "refuses a directory and a missing entry",
        check: |scratch| {
            fails(scratch.directory.open_file("empty"), &NotARegularFile)?;
            fails(scratch.directory.open_file("missing"), &NotFound)
        },
    },
    Rule {
        method: "ReadFile::read",
        requirement: "returns the bytes in order, and then 0",
        check: |scratch| {
            let mut file = scratch.directory.open_file("file")?;
            let mut part = [0; 6];
            equal(&fill(&mut *file, &mut part)?, &6)?;
            equal(&part, b"012345")?;
            equal(&fill(&mut *file, &mut part)?, &4)?;
            equal(&part.first_chunk(), &Some(b"6789"))
        },
    },
    Rule {
        method: "ReadFile::size",
        requirement: "stays the size of the whole file",
        check: |scratch| {
            let mut file = scratch.directory.open_file("file")?;
            fill(&mut *file, &mut [0; 3])?;
            match file.size() {
                // The size need not be known.
                u64::MAX => Ok(()),
                size => equal(&size, &10),
            }
        },
    },
    Rule {
        method: "ReadFile::skip",
        requirement: "skips bytes, at most to the end",
        check: |scratch| {
            let mut file = scratch.directory.open_file("file")?;
            let mut part = [0; 2];
            file.skip(3)?;
            fill(&mut *file, &mut part)?;
            equal(&part, b"34")?;
            file.skip(100)?;
            equal(&file.read(&mut part)?, &0)
        },
    },
];
