//! Tests the constructors of values, especially with inputs that the text syntax cannot express.

use krabka_format::memory::MemoryFilesystem;
use krabka_format::records::{AclOperation, ResourceType, ScramMechanism};
use krabka_format::{
    AclSpecification, Code, ControllerListener, InitialController, NodeId, QuorumSettings,
    RunOptions, ScramSpecification, Seed, SystemEntropy, TargetKafka,
};
use krabka_format_formatter::format::run;
use krabka_format_formatter::internal::features::InvalidKafkaVersion;
use krabka_format_formatter::internal::seed::ScramError;

use base64::prelude::{BASE64_STANDARD, Engine as _};

use crate::IDS;
use crate::memory::{kafka_node, platform};

const SHA_256: ScramMechanism = ScramMechanism::Sha256;

/// The inputs are those of RFC 7677, section 3. Python's `hashlib` computed the two keys.
#[test]
fn derives_the_stored_key_of_rfc_7677() {
    let salt = BASE64_STANDARD.decode("W22ZaJ0SNY7soEsUEjb6gQ==").unwrap();
    let salted = BASE64_STANDARD
        .decode("xKSVEDI6tPlSysH6mUQZOeeOp01r6B3fcJbodRPcYV0=")
        .unwrap();
    for user in [
        ScramSpecification::new(SHA_256, "user", "pencil")
            .unwrap()
            .with_salt(&salt),
        ScramSpecification::from_salted_password(SHA_256, "user", &salted, &salt, 4096).unwrap(),
    ] {
        let credential = user.credential(&mut SystemEntropy).unwrap();
        assert_eq!(
            BASE64_STANDARD.encode(&credential.stored_key),
            "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY="
        );
    }
}

#[test]
fn keeps_a_password_that_looks_like_further_keys() {
    let password = "pw,iterations=8192";
    let user = ScramSpecification::new(SHA_256, "alice", password).unwrap();
    let credential = user.credential(&mut SystemEntropy).unwrap();
    assert_eq!(credential.iterations, 4096);
    assert_eq!(credential.accepts_password(password), Some(true));
    assert_eq!(credential.accepts_password("pw"), Some(false));
}

#[test]
fn refuses_a_credential_that_kafka_cannot_use() {
    let mechanism = SHA_256;
    let new = |user, password| ScramSpecification::new(mechanism, user, password);
    assert_eq!(new("a", ""), Err(ScramError::EmptyPassword));
    assert_eq!(new("a\n", "p"), Err(ScramError::ControlCharacterInName));
    let iterate = |count| new("a", "p").unwrap().with_iterations(count).map(drop);
    assert_eq!(
        iterate(4095),
        Err(ScramError::TooFewIterations { mechanism })
    );
    assert_eq!((iterate(4096), iterate(16_384)), (Ok(()), Ok(())));
    for count in [16_385, u32::MAX] {
        assert_eq!(
            iterate(count),
            Err(ScramError::TooManyIterations { mechanism })
        );
    }
}

#[test]
fn a_strict_format_accepts_an_x500_principal_and_a_name_with_colons() {
    let principal = "User:CN=orders, OU=shop,O=Example";
    let acl = AclSpecification::allow(principal, AclOperation::Read, ResourceType::Group, "a:b");
    let entry = acl.entry(&mut SystemEntropy).unwrap();
    assert_eq!((&*entry.resource_name, &*entry.host), ("a:b", "*"));

    let settings = kafka_node("/data").with_cluster_id("5kuNIq8wTbqqiQcdh3DMsg".parse().unwrap());
    let request = settings
        .check()
        .unwrap()
        .with_seed(Seed::default().with_acl(acl));
    let options = RunOptions::default().with_strict(true);
    let mut platform = platform(&MemoryFilesystem::new());
    let report = run(&request.unwrap(), &options, &mut platform, &mut |_| {}).unwrap();
    assert_eq!(report.seeded.access_control_entries, [principal]);
}

#[test]
fn refuses_an_empty_voter_set_and_a_repeated_voter() {
    let voter =
        |id: &str| InitialController::new(NodeId::new(1).unwrap(), "c", 9093, id.parse().unwrap());
    for (voters, code) in [
        (Vec::new(), Code::NoVoters),
        (IDS.map(voter).into(), Code::RepeatedVoter),
    ] {
        let settings = kafka_node("/data").with_quorum(QuorumSettings::Voters(voters));
        assert_eq!(settings.check().unwrap_err().code(), Some(code));
    }
}

#[test]
fn a_listener_accepts_bare_ipv6_and_refuses_an_invalid_host_or_port() {
    for host in ["::1", "[::1]"] {
        assert_eq!(ControllerListener::new(host, 9093).unwrap().host(), "::1");
    }
    for (host, port) in [("host:1", 9093), ("host", 0), ("a b", 9093)] {
        assert!(
            ControllerListener::new(host, port).is_err(),
            "{host} {port}"
        );
    }
}

#[test]
fn a_kafka_version_has_the_same_effect_in_any_order() {
    let version: TargetKafka = "4.3.1".parse().unwrap();
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().to_str().unwrap();
    let node = || krabka_format::Settings::new([path], NodeId::new(1).unwrap());
    let first = node()
        .with_kafka_version(version)
        .with_unstable_features(true);
    let last = node()
        .with_unstable_features(true)
        .with_kafka_version(version);
    let features = |settings: krabka_format::Settings| {
        let options = RunOptions::default().with_dry_run(true);
        krabka_format::format(&settings.check().unwrap(), &options)
            .unwrap()
            .features
    };
    assert_eq!(features(first), features(last));
    assert_eq!(
        "3.2.1".parse::<TargetKafka>(),
        Err(InvalidKafkaVersion::TooOld)
    );
    assert_eq!(
        "latest".parse::<TargetKafka>(),
        Err(InvalidKafkaVersion::Unknown)
    );
}

#[test]
fn a_strict_format_accepts_an_old_release_if_the_running_version_is_named() {
    let settings = kafka_node("/data").with_cluster_id("5kuNIq8wTbqqiQcdh3DMsg".parse().unwrap());
    let request = settings.with_release("3.8").check().unwrap();
    let options = RunOptions::default().with_strict(true);
    let mut platform = platform(&MemoryFilesystem::new());
    let report = run(&request, &options, &mut platform, &mut |_| {}).unwrap();
    assert_eq!(report.metadata_version.name(), "3.8-IV0");
}
