//! The rules for creating, renaming and removing entries.

use alloc::vec::Vec;

use super::Rule;
use super::scratch::{TEXT, equal, fails};
use crate::filesystem::ErrorKind::{
    AlreadyExists, DirectoryNotEmpty, InputOutput, IsADirectory, NotADirectory, NotARegularFile,
    NotFound,
};
use crate::filesystem::Readers::{Everybody, Owner};

/// More than one block of a copy, and more than one write of most platforms.
const LARGE_FILE_BYTES: usize = 300_000;

fn large_file() -> Vec<u8> {
    (0..=250).cycle().take(LARGE_FILE_BYTES).collect()
}

pub(super) const RULES: &[Rule] = &[
    Rule {
        method: "Directory::create_directory",
        requirement: "refuses a name that exists",
        check: |scratch| {
            fails(scratch.directory.create_directory("empty"), &AlreadyExists)?;
            fails(scratch.directory.create_directory("file"), &AlreadyExists)
        },
    },
    Rule {
        method: "Directory::create_file",
        requirement: "writes all bytes",
        check: |scratch| {
            let bytes = large_file();
            scratch.directory.create_file("large", &bytes, Owner)?;
            scratch.has_bytes("large", &bytes)
        },
    },
    Rule {
        method: "Directory::create_file",
        requirement: "never opens an existing entry",
        check: |scratch| {
            fails(
                scratch.directory.create_file("file", b"new", Everybody),
                &AlreadyExists,
            )?;
            fails(
                scratch.directory.create_file("empty", b"new", Everybody),
                &AlreadyExists,
            )?;
            scratch.has_bytes("file", TEXT)
        },
    },
    Rule {
        method: "Directory::copy_file",
        requirement: "copies exactly `size` bytes, and fails if the source ends early",
        check: |scratch| {
            let bytes = large_file();
            let size = u64::try_from(bytes.len()).unwrap_or_default();
            scratch
                .directory
                .copy_file("copy", &mut &*[&bytes, TEXT].concat(), size, Everybody)?;
            scratch.has_bytes("copy", &bytes)?;
            fails(
                scratch
                    .directory
                    .copy_file("short", &mut &*bytes, u64::MAX, Everybody),
                &InputOutput,
            )
        },
    },
    Rule {
        method: "Directory::rename_replacing",
        requirement: "replaces a file",
        check: |scratch| {
            scratch.directory.create_file("new", b"new", Everybody)?;
            scratch.directory.rename_replacing("new", "file")?;
            scratch.has_bytes("file", b"new")?;
            scratch.lacks("new")
        },
    },
    Rule {
        method: "Directory::rename_replacing",
        requirement: "refuses a missing entry, and a directory as the target of a file",
        check: |scratch| {
            fails(
                scratch.directory.rename_replacing("missing", "file"),
                &NotFound,
            )?;
            fails(
                scratch.directory.rename_replacing("file", "empty"),
                &IsADirectory,
            )?;
            scratch.has_bytes("file", TEXT)
        },
    },
    Rule {
        method: "Directory::rename_exclusively",
        requirement: "renames a file to a free name",
        check: |scratch| {
            scratch.directory.rename_exclusively("file", "new")?;
            scratch.has_bytes("new", TEXT)?;
            scratch.lacks("file")
        },
    },
    Rule {
        method: "Directory::rename_exclusively",
        requirement: "never replaces an entry",
        check: |scratch| {
            scratch.directory.create_file("new", b"new", Everybody)?;
            fails(
                scratch.directory.rename_exclusively("new", "file"),
                &AlreadyExists,
            )?;
            scratch.has_bytes("new", b"new")?;
            scratch.has_bytes("file", TEXT)
        },
    },
    Rule {
        method: "Directory::remove_file",
        requirement: "removes a file, but no directory",
        check: |scratch| {
            scratch.directory.remove_file("file")?;
            scratch.lacks("file")?;
            fails(scratch.directory.remove_file("file"), &NotFound)?;
            fails(scratch.directory.remove_file("empty"), &IsADirectory)
        },
    },
    Rule {
        method: "Directory::remove_directory",
        requirement: "removes an empty directory, and nothing else",
        check: |scratch| {
            scratch.directory.remove_directory("empty")?;
            scratch.lacks("empty")?;
            fails(scratch.directory.remove_directory("empty"), &NotFound)?;
            fails(scratch.directory.remove_directory("file"), &NotADirectory)?;
            fails(
                scratch.directory.remove_directory("full"),
                &DirectoryNotEmpty,
            )?;
            equal(
                &scratch.directory.open_directory("full")?.list(2)?.len(),
                &1,
            )
        },
    },
    Rule {
        method: "Directory::sync_file",
        requirement: "syncs only an existing file, and leaves its bytes",
        check: |scratch| {
            scratch.directory.sync_file("file")?;
            scratch.has_bytes("file", TEXT)?;
            fails(scratch.directory.sync_file("missing"), &NotFound)?;
            fails(scratch.directory.sync_file("empty"), &NotARegularFile)
        },
    },
];
