//! Tests the readers of golden data.

use krabka_format_tests::golden;

#[test]
fn decodes_a_hex_dump() {
    for (name, size) in [
        ("bootstrap-checkpoint/mv21_3.9-IV0.hex.txt", 249),
        ("bootstrap-checkpoint/mv25_4.0-IV3_a.hex.txt", 309),
        ("bootstrap-checkpoint/mv29_4.2-era.hex.txt", 411),
    ] {
        let bytes = golden::hex(name);
        assert_eq!(bytes.len(), size, "{name}");
        // The file begins with a batch at offset 0, with the magic 2.
        assert_eq!(bytes[..8], [0; 8], "{name}");
        assert_eq!(bytes[16], 2, "{name}");
    }
}

#[test]
fn reads_the_same_file_as_text_and_as_bytes() {
    let name = "feature-defaults.tsv";
    assert_eq!(golden::text(name).into_bytes(), golden::bytes(name));
}

#[test]
#[should_panic(expected = "there is no golden file nothing")]
fn names_a_missing_file() {
    drop(golden::path("nothing"));
}
