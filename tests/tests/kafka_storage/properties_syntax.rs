//! Tests common mistakes in `server.properties`, such as quotes, trailing comments and encodings.
//! The expected directory names follow from the rules of `java.util.Properties`.

use krabka_format_tests::combined_node::{COMBINED, DYNAMIC, FORMAT, STATIC, node};
use krabka_format_tests::storage::KafkaHome;

#[test]
fn misreads_a_path_as_kafka_does_only_with_consent() {
    for (line, directory, note) in [
        ("log.dirs=\"data\"", "\"data\"", "quotation marks"),
        ("log.dirs=data # fast", "data # fast", "a trailing comment"),
        (r"log.dirs=C:\kafka\data", "C:kafkadata", "Windows"),
        ("log.dirs=dé", "dÃ©", "ISO-8859-1"),
    ] {
        let home = node(&[STATIC, line]);
        home.bash(&format!("{FORMAT} --dry-run"))
            .assert_output(1, note);
        home.bash(&format!("{FORMAT} --ignore value-as-typed,pasted-text"))
            .assert_output(0, note)
            .assert_output(0, "server.properties:7:");
        assert!(
            home.path().join(directory).join("meta.properties").exists(),
            "{line}"
        );
    }
}

#[test]
fn names_the_cause_of_an_error() {
    let text = [COMBINED, STATIC].concat();
    let utf16 = text.encode_utf16().flat_map(u16::to_le_bytes);
    for (bytes, cause) in [
        (format!("\u{feff}{text}").into_bytes(), "byte order mark"),
        ([0xff, 0xfe].into_iter().chain(utf16).collect(), "UTF-16"),
        (
            format!("{text}node.id=1 # first").into_bytes(),
            "a trailing comment",
        ),
        (format!("{text}node.id='1'").into_bytes(), "quotation marks"),
        (
            format!(r"{text}log.dirs=C:\users").into_bytes(),
            "In line 7",
        ),
        (text.repeat(10_000).into_bytes(), "longer than 1 MiB"),
    ] {
        let home = node(&[]);
        home.write("server.properties", bytes);
        home.bash(FORMAT).assert_output(1, cause);
        assert!(!home.path().join("d1").exists(), "{cause}");
    }
}

#[test]
fn accepts_any_line_ending_and_a_byte_order_mark_before_a_comment() {
    for end in ["\r\n", "\r", " \n"] {
        let home = node(&[]);
        let text = format!("\u{feff}# a node\n{COMBINED}{STATIC}");
        home.write("server.properties", text.replace('\n', end));
        home.bash(FORMAT)
            .assert_output(0, "Formatting metadata directory d1 with");
    }
}

#[test]
fn a_first_format_lists_all_missing_flags() {
    let home = KafkaHome::without_jars();
    home.write("server.properties", [COMBINED, DYNAMIC].concat());
    let needs = [
        "--config FILE",
        "--cluster-id ID",
        "--kafka-version VERSION",
        "--standalone,",
    ];
    let flags = [
        "-c server.properties",
        "-t my-cluster",
        "--kafka-version 4.3.1",
    ];
    for count in 0..3 {
        let output = home.bash(&format!(
            "kafka-storage format {}",
            flags[..count].join(" ")
        ));
        let listed = output
            .stderr
            .lines()
            .filter(|line| line.starts_with("  --"));
        assert_eq!(listed.count(), needs.len() - count, "{}", output.stderr);
        for need in &needs[count..] {
            output.assert_output(1, need);
        }
    }
    let all = flags.join(" ");
    let complete = home.bash(&format!("kafka-storage format {all} --standalone"));
    complete.assert_output(0, "Formatting");
}
