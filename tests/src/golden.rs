//! Golden data: bytes made by other tools, in `tests/data`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::forms::is_root;

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data");

/// Returns the path of the golden file or directory `name`, such as
/// `kafka-4.4-trunk/standalone/d1/meta.properties`.
pub fn path(name: &str) -> PathBuf {
    let path = Path::new(DATA).join(name);
    assert!(path.exists(), "there is no golden file {name}");
    path
}

/// Returns whether there is a golden file `name`.
pub fn exists(name: &str) -> bool {
    Path::new(DATA).join(name).exists()
}

/// Returns the bytes of the golden file `name`.
pub fn bytes(name: &str) -> Vec<u8> {
    let path = path(name);
    fs::read(&path).unwrap_or_else(|error| panic!("cannot read {}: {error}", path.display()))
}

/// Returns the text of the golden file `name`, which is UTF-8.
pub fn text(name: &str) -> String {
    String::from_utf8(bytes(name)).unwrap_or_else(|error| panic!("{name} is not UTF-8: {error}"))
}

/// Unpacks the golden archive `name` into a directory.
pub fn unpack(name: &str, into: &Path) {
    let mut tar = Command::new("tar");
    tar.args(["--no-same-owner", "-xzf"]).arg(path(name));
    let status = tar.current_dir(into).status().expect("tar starts");
    assert!(status.success(), "cannot unpack {name}");
    // Kafka makes its snapshots read-only, but the recorded commands that damage them ran as root.
    if !is_root() {
        shell(
            "find . -type f -name '*.checkpoint*' -exec chmod u+w {} +",
            into,
        );
    }
}

/// Unpacks `d1` and `d2`, the log directories of a real node of Kafka 4.3.1, and changes them as
/// the row `state` of `node-states/states.tsv` says.
pub fn node_state(state: &str, into: &Path) {
    unpack("node-states/base.tar.gz", into);
    let table = text("node-states/states.tsv");
    let mut rows = table.lines().map(|row| row.split('\t').collect::<Vec<_>>());
    let row = rows.find(|row| row[0] == state).expect(state);
    shell(row[1], into);
}

/// Runs a shell command in a directory, and asserts that it succeeds.
pub fn shell(command: &str, directory: &Path) {
    let status = Command::new("sh")
        .args(["-ec", command])
        .current_dir(directory)
        .status();
    assert!(status.expect("sh starts").success(), "{command}");
}

/// Decodes the golden file `name`, a hex dump like those of `xxd`: `offset: hex
/// digits  text`. Comments start with `#`.
pub fn hex(name: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    for line in text(name).lines().filter(|line| !line.starts_with('#')) {
        let (offset, rest) = line
            .split_once(": ")
            .unwrap_or_else(|| panic!("{name}: no offset in {line:?}"));
        let offset = usize::from_str_radix(offset, 16);
        assert_eq!(offset, Ok(bytes.len()), "{name}: a gap before {line:?}");
        let digits = rest.split("  ").next().unwrap_or_default();
        bytes.extend(decode_hex(&digits.replace(' ', "")));
    }
    bytes
}

fn decode_hex(digits: &str) -> Vec<u8> {
    digits
        .as_bytes()
        .chunks(2)
        .map(|pair| {
            let pair = std::str::from_utf8(pair).expect("hex digits are ASCII");
            u8::from_str_radix(pair, 16).unwrap_or_else(|_| panic!("{pair:?} is not a byte"))
        })
        .collect()
}

/// Adds a `VotersRecord` without voters to the first batch of the zero checkpoint that Kafka 4.4
/// writes for `--no-initial-controllers`.
pub fn with_empty_voters(file: &[u8]) -> Vec<u8> {
    // 14 bytes at offset 2: a key of type 6, and a value of version 0 with an empty array.
    const RECORD: [u8; 15] = [28, 0, 0, 4, 8, 0, 0, 0, 6, 8, 0, 0, 1, 0, 0];
    let read_big_endian = |bytes: &[u8]| {
        bytes
            .iter()
            .fold(0, |sum, byte| sum << 8 | usize::from(*byte))
    };
    let (first, rest) = file.split_at(12 + read_big_endian(&file[8..12]));
    let mut file = [first, &RECORD].concat();
    // Update the batch header: its length, last offset delta and record count.
    for (last_byte, increment) in [(11, 15), (26, 1), (60, 1)] {
        file[last_byte] += increment;
    }
    let crc = crc32c::crc32c(&file[21..]).to_be_bytes();
    file[17..21].copy_from_slice(&crc);
    let mut start = file.len();
    file.extend(rest);
    // The new record shifts the base offset of each later batch by one.
    while start < file.len() {
        file[start + 7] += 1;
        start += 12 + read_big_endian(&file[start + 8..start + 12]);
    }
    file
}
