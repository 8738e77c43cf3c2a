//! Compares our `kafka-storage` with the recorded output of Kafka's in `tests/data/kafka-storage`.

use std::fs;

use krabka_format_tests::golden;
use krabka_format_tests::storage::{KafkaHome, ScriptOutput, without_random_values};
use sha2::{Digest as _, Sha256};

/// The cases in which this program differs on purpose, with its exit code and message.
/// docs/reference/kafka-compatibility.md has the reasons.
const INTENDED_DIFFERENCES: [(&str, i64, &str); 3] = [
    ("16", 1, "a variable that no config provider has expanded"),
    ("24", 0, "Formatting metadata directory"),
    ("44", 0, "Formatting metadata directory"),
];

/// Returns the part of a recording that follows the line which begins with `heading`.
fn section<'a>(recorded: &'a str, heading: &str) -> &'a str {
    let (_, rest) = recorded.split_once(heading).unwrap();
    let rest = &rest[rest.find('\n').unwrap()..];
    &rest[1..=rest.find("\n--- ").unwrap_or(rest.len() - 1)]
}

fn assert_matches_recording(home: &KafkaHome, output: &ScriptOutput, recorded: &str, case: &str) {
    assert!(
        recorded.starts_with(&format!("exit: {}\n", output.exit)),
        "{case}: {output:#?}"
    );
    // The help is this program's own text.
    let before_help = |text: &str| without_random_values(text.split("usage: ").next().unwrap());
    assert_eq!(
        before_help(&output.stdout),
        before_help(section(recorded, "--- stdout")),
        "{case}"
    );
    let is_message =
        |line: &&str| !line.starts_with(['\t', ' ', '[']) && !line.starts_with("usage: ");
    for line in section(recorded, "--- stderr").lines().filter(is_message) {
        let message = line
            .split_once("Exception: ")
            .map_or(line, |(_, rest)| rest);
        assert!(
            output.stderr.contains(message),
            "{case}: {message}: {output:#?}"
        );
    }
    let rows = section(recorded, "--- tree").lines();
    let meta_files: Vec<&str> = rows
        .filter(|row| row.ends_with("/meta.properties"))
        .collect();
    let found = home.bash("find . -name meta.properties").stdout;
    assert_eq!(found.lines().count(), meta_files.len(), "{case}");
    for row in meta_files {
        let [_, size, hash, path] = row.splitn(4, ' ').collect::<Vec<_>>()[..] else {
            panic!("{row}")
        };
        let text = fs::read_to_string(home.path().join(path)).unwrap();
        assert_eq!(text.len().to_string(), size, "{case}");
        // Java 17 wrote the keys in this order.
        let line = |key| text.lines().find(|line| line.starts_with(key)).unwrap();
        let lines = ["#", "node.id", "version", "cluster.id"]
            .map(line)
            .join("\n")
            + "\n";
        let digits = Sha256::digest(lines)
            .into_iter()
            .map(|byte| format!("{byte:02x}"));
        assert_eq!(digits.collect::<Vec<_>>().concat(), hash, "{case}");
    }
}

#[test]
fn matches_the_recorded_output_of_kafka_4_3_and_4_4() {
    let entries = fs::read_dir(golden::path("kafka-storage")).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let cases: Vec<String> = names
        .filter_map(|name| Some(name.strip_suffix(".cmd")?.to_owned()))
        .collect();
    assert_eq!(cases.len(), 26);
    for (case, version) in cases
        .iter()
        .flat_map(|case| [(case, "4.3.1"), (case, "4.4.0")])
    {
        let file = |end: &str| format!("kafka-storage/{case}.{end}");
        let home = KafkaHome::with_version(version);
        home.write("server.properties", golden::bytes(&file("properties")));
        let mut output = home.bash(&format!("KS=kafka-storage\n{}", golden::text(&file("cmd"))));
        output.stdout = output
            .stdout
            .replace(home.path().to_str().unwrap(), "<cwd>");
        if let Some((_, exit, text)) = INTENDED_DIFFERENCES
            .iter()
            .find(|row| case.starts_with(row.0))
        {
            output.assert_output(*exit, text);
            continue;
        }
        let recorded = golden::text(&file(&(version.replace('.', "") + ".txt")));
        assert_matches_recording(&home, &output, &recorded, &format!("{case} of {version}"));
    }
}
