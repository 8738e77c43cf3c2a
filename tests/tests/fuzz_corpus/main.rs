//! Replays the corpus of each fuzz target, as it is and with small changes.
#![allow(
    clippy::disallowed_methods,
    reason = "the corpus is read from the real file system"
)]

use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};
use std::{fs, thread};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use krabka_format_tests::fuzz::{TARGETS, Target};

/// The seeds of the changed copies that are tried for each file of the corpus.
const FIRST_SEEDS: Range<u64> = 0..8;
const MORE_SEEDS: Range<u64> = 8..40;

/// The file with the inputs that the fuzzer found, one per line.
const FOUND_INPUTS: &str = "found.base64";

fn fuzz_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz")
}

fn corpus(target: Target) -> Vec<(PathBuf, Vec<u8>)> {
    let directory = fuzz_dir().join("corpus").join(target.name);
    let mut paths: Vec<PathBuf> = fs::read_dir(&directory)
        .unwrap_or_else(|error| panic!("{}: {error}", directory.display()))
        .map(|entry| entry.unwrap().path())
        .collect();
    paths.sort();
    paths.into_iter().flat_map(inputs).collect()
}

/// Returns the inputs of a corpus file: its content, or each line of [`FOUND_INPUTS`].
fn inputs(path: PathBuf) -> Vec<(PathBuf, Vec<u8>)> {
    let bytes = fs::read(&path).unwrap();
    if !path.ends_with(FOUND_INPUTS) {
        return vec![(path, bytes)];
    }
    let lines = str::from_utf8(&bytes).unwrap().lines().zip(1..);
    let input = |(line, number)| {
        (
            path.join(format!("line {number}")),
            BASE64_STANDARD.decode(line).unwrap(),
        )
    };
    lines.map(input).collect()
}

fn assert_passes(target: Target, bytes: &[u8], name: &str) {
    let result = catch_unwind(|| (target.check)(bytes));
    assert!(
        result.is_ok(),
        "{} fails for {name}: {}",
        target.name,
        bytes.escape_ascii()
    );
}

#[test]
fn replays_the_corpus_of_every_target() {
    for target in TARGETS {
        let corpus = corpus(target);
        assert!(!corpus.is_empty(), "{} has no corpus", target.name);
        for (path, bytes) in corpus {
            assert_passes(target, &bytes, &path.display().to_string());
        }
    }
}

#[test]
fn slow_replays_changed_copies_of_the_corpus() {
    replay_in_every_target(&FIRST_SEEDS);
}

#[test]
#[ignore = "make check-release PART=cases runs it"]
fn slow_replays_more_changed_copies_of_the_corpus() {
    replay_in_every_target(&MORE_SEEDS);
}

fn replay_in_every_target(seeds: &Range<u64>) {
    thread::scope(|scope| {
        for target in TARGETS {
            scope.spawn(move || replay_changed_copies(target, seeds));
        }
    });
}

fn replay_changed_copies(target: Target, seeds: &Range<u64>) {
    for (path, bytes) in corpus(target) {
        for seed in seeds.clone() {
            let name = format!("{} changed by {seed}", path.display());
            assert_passes(target, &mutate(&bytes, seed), &name);
        }
    }
}

/// Returns the bytes with up to four changes, which the seed chooses. A byte is
/// removed, added or changed, or the end is cut off.
fn mutate(bytes: &[u8], seed: u64) -> Vec<u8> {
    // An xorshift64 generator. The constants spread small seeds over all bits.
    let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ 0x5851_f42d_4c95_7f2d;
    let mut draw = |below: usize| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        usize::try_from(state >> 1).expect("64 bits") % below.max(1)
    };
    let mut bytes = bytes.to_vec();
    for _ in 0..=draw(4) {
        let at = draw(bytes.len());
        match draw(4) {
            0 if !bytes.is_empty() => drop(bytes.remove(at)),
            1 => bytes.insert(at, u8::try_from(draw(256)).expect("a byte")),
            2 => bytes.truncate(at),
            _ if !bytes.is_empty() => bytes[at] ^= 1 << draw(8),
            _ => {}
        }
    }
    bytes
}

#[test]
fn has_a_program_for_every_target() {
    let names: BTreeSet<String> = TARGETS.map(|target| target.name.to_owned()).into();
    let programs = fs::read_dir(fuzz_dir().join("targets"))
        .expect("there are programs")
        .map(|entry| entry.unwrap().path())
        .map(|path| {
            path.file_stem()
                .expect("a name")
                .to_string_lossy()
                .into_owned()
        });
    assert_eq!(programs.collect::<BTreeSet<String>>(), names);
    let manifest = fs::read_to_string(fuzz_dir().join("Cargo.toml")).unwrap();
    for name in names {
        assert!(manifest.contains(&format!("name = \"{name}\"")), "{name}");
    }
}
