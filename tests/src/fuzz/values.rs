//! Fuzzes the parsers of flag values: ids, voters, features, SCRAM credentials and ACLs.

use krabka_format_config::text::TextFile;
use krabka_format_disks::dump::GivenTime;
use krabka_format_formatter::features::{Feature, KrabkaRelease, MetadataVersion, TargetKafka};
use krabka_format_formatter::ids::{DirectoryId, GivenClusterId, Uuid};
use krabka_format_formatter::internal::features::{
    FeatureSettings, QuorumKind, parse_feature_argument, resolve,
};
use krabka_format_formatter::internal::seed::parse_scram_file;
use krabka_format_formatter::internal::voters::{parse_initial_controllers, recorded_host};
use krabka_format_formatter::seed::{AclSpecification, ScramSpecification};
use krabka_format_formatter::voters::{ControllerListener, ListenerName};

use super::assert_printable;
use super::script::FuzzInput;
use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;
use crate::text_encodings;

/// Checks that an id has one canonical spelling, which is parsed as the same id.
pub(super) fn ids(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    match Uuid::parse(&text) {
        Ok(id) => {
            let canonical = id.to_string();
            assert_eq!(canonical.len(), 22, "{canonical}");
            assert_eq!(Uuid::parse(&canonical), Ok(id));
            assert!(text.starts_with(&canonical[..21]), "{text} {canonical}");
        }
        Err(error) => assert_printable(&error.to_string()),
    }
    match GivenClusterId::parse(&text) {
        Ok(given) => {
            let canonical = given.id.to_string();
            let reparsed = GivenClusterId::parse(&canonical).expect("canonical");
            assert_eq!(reparsed.id, given.id);
            assert!(reparsed.is_canonical());
            assert_eq!(given.is_canonical(), canonical == text);
        }
        Err(error) => {
            assert!(Uuid::parse(&text).is_err(), "{text:?}");
            assert_printable(&error.to_string());
        }
    }
    match DirectoryId::parse_given(&text) {
        Ok(id) => assert!(!id.is_reserved()),
        Err(error) => assert_printable(&error.to_string()),
    }
}

/// Checks that a voter set in Kafka's form survives a round trip. Like Kafka,
/// the parser accepts any text between brackets as the host.
pub(super) fn voters(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let listener = ListenerName::default();
    match parse_initial_controllers(&text, &listener) {
        Ok(voters) => {
            let written: Vec<String> = voters
                .iter()
                .map(|voter| {
                    let id = voter.node_id;
                    let endpoint = &voter.endpoint;
                    let host = &endpoint.host;
                    let port = endpoint.port;
                    let directory = &voter.directory_id;
                    if host.contains(':') || host.starts_with('[') {
                        format!("{id}@[{host}]:{port}:{directory}")
                    } else {
                        format!("{id}@{host}:{port}:{directory}")
                    }
                })
                .collect();
            let reparsed = parse_initial_controllers(&written.join(","), &listener);
            assert_eq!(reparsed.as_ref(), Ok(&voters), "{written:?}");
        }
        Err(error) => assert_printable(&error.to_string()),
    }
    match ControllerListener::parse(&text) {
        Ok(listener) => assert_ne!(listener.port(), 0),
        Err(error) => assert_printable(&error.to_string()),
    }
    if let Err(error) = ListenerName::parse(&text) {
        assert_printable(&error.to_string());
    }
    let host = recorded_host(&text);
    assert_eq!(recorded_host(&host), host, "{text:?}");
}

/// Checks that all resolved feature levels are supported, and that the metadata version is known.
pub(super) fn features(bytes: &[u8]) {
    check_version(&String::from_utf8_lossy(bytes));
    let mut input = FuzzInput::new(bytes);
    let mut settings = FeatureSettings {
        unstable: input.flag(),
        ..FeatureSettings::default()
    };
    let quorum = *input.choice(&[QuorumKind::Static, QuorumKind::Dynamic]);
    if input.flag() {
        settings.release = Some(input.text());
    }
    while !input.is_exhausted() {
        match parse_feature_argument(&input.text()) {
            Ok(feature) => settings.features.push(feature),
            Err(error) => assert_printable(&error.to_string()),
        }
    }
    match resolve(&settings, quorum) {
        Ok(levels) => {
            let version = levels.metadata_version().feature_level();
            assert!(MetadataVersion::from_feature_level(version).is_some());
            for (feature, level) in levels.all() {
                assert!(feature.levels(settings.unstable).contains(&level));
                assert_eq!(Feature::from_name(feature.name()), Some(feature));
            }
        }
        Err(error) => assert_printable(&error.to_string()),
    }
}

/// Checks that no text before a flag or a second version hides them, and that the commit
/// that Kafka's tools print does not change a version.
fn check_version(text: &str) {
    for rest in [" --dry-run", ",3.9.1"] {
        for version in [format!("{text}{rest}"), format!("4.3.1-{text}{rest}")] {
            assert!(version.parse::<TargetKafka>().is_err(), "{version}");
            assert!(version.parse::<KrabkaRelease>().is_err(), "{version}");
        }
    }
    let printed = format!("{text} (Commit:2e1947d240607d53)");
    assert_eq!(printed.parse::<TargetKafka>(), text.parse(), "{text}");
}

/// Checks that messages about credentials and access control entries have no
/// control characters. Also gives the bytes to the other parsers of typed text.
pub(super) fn seeds(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    check_joined(&text);
    check_encodings(&text);
    check_flag_file(bytes);
    if let Some(note) = GivenTime::until(&text).and_then(GivenTime::note) {
        assert_printable(&note.message);
    }
    if let Err(error) = ScramSpecification::parse(&text) {
        assert_printable(&error.to_string());
    }
    if let Err(error) = parse_scram_file(bytes) {
        assert_printable(&error.to_string());
    }
    if let Err(error) = AclSpecification::parse(&text) {
        assert_printable(&error.to_string());
    }
}

/// Checks that two specifications are never taken for one, unless quotes join them.
fn check_joined(text: &str) {
    let twice = format!("{text} {text}");
    if ScramSpecification::parse(text).is_ok() && !text.contains('"') {
        assert!(ScramSpecification::parse(&twice).is_err(), "{twice:?}");
    }
    if AclSpecification::parse(text).is_ok() {
        assert!(AclSpecification::parse(&twice).is_err(), "{twice:?}");
    }
}

/// Checks that a text has the same lines, however it is saved.
fn check_encodings(text: &str) {
    let text = format!("# {}", text.replace(['\r', '\u{feff}'], ""));
    for bytes in text_encodings::in_all_encodings(&text) {
        let file = TextFile::decode(&bytes).expect("it is well-formed");
        let lines = (1..).zip(text.split('\n').map(str::as_bytes));
        assert!(file.lines().eq(lines), "{bytes:?}");
    }
}

/// Checks that `check` handles any file of format flags, and explains a refusal.
fn check_flag_file(bytes: &[u8]) {
    let mut platform = SimulatedPlatform::new(&SimulatedFilesystem::new()).input("nodes", bytes);
    let code = platform.run(&["check", "nodes"]);
    assert!(code == 0 || !platform.stderr.is_empty(), "{code}");
    for line in &platform.stderr {
        assert_printable(line);
    }
}
