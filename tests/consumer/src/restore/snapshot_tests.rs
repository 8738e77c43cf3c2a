//! A restore from a metadata snapshot, which also has feature levels, configurations and quotas.

use std::fs;

use krabka_format::records::{ClientQuota, FeatureLevel, QuotaEntity, TopicConfig};
use krabka_format::{
    ExitCode, MetadataRecord, NodeId, Outcome, Request, RunOptions, Seed, Settings, Stream, format,
    run_from_args, run_from_args_with_records,
};
use tempfile::TempDir;

use super::records;
use super::tests::{LAYOUTS, back_up, format_with, state, text, topics};

fn level(name: &str, level: i16) -> MetadataRecord {
    let name = format!("{name}.version");
    MetadataRecord::FeatureLevel(FeatureLevel { name, level })
}

fn config(topic: &str, settings: &[(&str, &str)]) -> MetadataRecord {
    MetadataRecord::TopicConfig(TopicConfig::new(topic, settings.iter().copied()))
}

fn quota(user: &str, value: Option<f64>) -> MetadataRecord {
    let entity = vec![QuotaEntity::new("user", Some(user))];
    MetadataRecord::ClientQuota(ClientQuota::new(entity, "producer_byte_rate", value))
}

fn run(folder: &TempDir, flags: &[&str], records: Vec<MetadataRecord>) -> Outcome {
    let fixed = [
        "restore-tool",
        "--node-id=1",
        "--log-dir",
        &text(folder.path()),
    ];
    run_from_args_with_records([&fixed, flags].concat(), records)
}

#[test]
fn restores_configurations_quotas_and_the_epoch_in_each_layout() {
    let replaced = vec![
        config("orders", &[("segment.ms", "9")]),
        config("invoices", &[("segment.ms", "9")]),
        config("invoices", &[]),
    ];
    let kept = vec![
        MetadataRecord::FeaturesEpoch(7),
        config("orders", &[("retention.ms", "-1"), ("flush.ms", "5")]),
        quota("alice", Some(1024.0)),
        quota("bob", None),
    ];
    let given = [records(&topics()), replaced, kept.clone()].concat();
    for (flags, file) in LAYOUTS {
        let folder = TempDir::new().unwrap();
        format_with(folder.path(), flags, given.clone());
        let backup = back_up(folder.path(), file);
        assert!(backup.ends_with(&kept), "{backup:?}");
        let state = state(folder.path()).concat();
        let shown = ["retention.ms", "flush.ms", "alice", "segment.ms"];
        let shown = shown.map(|part| state.contains(part));
        assert_eq!(shown, [true, true, true, false], "{state}");
        for command in [&["tool", "dump", "--verify"][..], &["tool", "info"]] {
            let outcome = run_from_args([command, &[&text(folder.path())]].concat());
            assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
        }
        let again = |records| format_with(folder.path(), &[flags, &["-g"]].concat(), records);
        assert_eq!(again(given.clone()), [""; 0], "{file}");
        assert_eq!(again(backup), [""; 0], "{file}");
        for other in [config("orders", &[("flush.ms", "5")]), level("group", 0)] {
            let notes = again([given.clone(), vec![other]].concat());
            assert_eq!(notes.len(), 1, "{file} {notes:?}");
        }
    }
}

#[test]
fn feature_levels_replace_the_defaults() {
    let given = vec![
        level("metadata", 30),
        level("metadata", 25),
        level("group", 0),
        level("krabka", 1),
        level("unknown", 0),
    ];
    // transaction.version has no record, and its default for 4.0-IV3 is 2.
    let expected = [
        level("metadata", 25),
        level("transaction", 2),
        level("krabka", 1),
    ];
    for flags in [&[][..], &["-r4.0"], &["--feature=group.version=0"]] {
        let folder = TempDir::new().unwrap();
        let outcome = run(&folder, flags, given.clone());
        assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
        assert_eq!(back_up(folder.path(), "bootstrap.records.bin"), expected);
    }
}

#[test]
fn a_second_seed_drops_the_levels_of_the_first() {
    let folder = TempDir::new().unwrap();
    let settings = Settings::new([text(folder.path())], NodeId::new(1).unwrap());
    let version = |request: &Request| {
        let report = format(request, &RunOptions::default().with_dry_run(true));
        report.unwrap().metadata_version
    };
    let plain = settings.check().unwrap();
    let seed = Seed::default().with_records([level("metadata", 21)]);
    let first = plain.clone().with_seed(seed).unwrap();
    assert_eq!(version(&first).name(), "3.9-IV0");
    let second = first.with_seed(Seed::default()).unwrap();
    assert_eq!(version(&second), version(&plain));
}

#[test]
fn refuses_records_that_contradict_a_flag_or_are_invalid() {
    let scram = "--add-scram=SCRAM-SHA-256=[name=a,password=b]";
    let invalid = "Correct the feature levels";
    for (flags, record, part) in [
        (&["-r4.3"][..], level("metadata", 25), "sets it to 30"),
        (
            &["--feature=group.version=1"],
            level("group", 0),
            "sets it to 1",
        ),
        (&["-N"], level("kraft", 0), "sets it to 1"),
        (&[], level("metadata", 0), invalid),
        (&[], level("metadata", 34), invalid),
        (&[], level("group", 9), invalid),
        (
            &["--kafka-version=4.4.0", "-r4.3"],
            level("krabka", 1),
            invalid,
        ),
        (&[scram], level("metadata", 7), "SCRAM"),
        (&[], config("absent", &[("a", "b")]), "topic absent"),
        (&[], quota(&"u".repeat(32768), None), "too long"),
    ] {
        let folder = TempDir::new().unwrap();
        let outcome = run(&folder, flags, vec![record]);
        assert_ne!(outcome.exit_code, ExitCode::Success, "{part}");
        let message: String = outcome.lines_of(Stream::Stderr).collect();
        assert!(message.contains(part), "{message}");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
    }
}
