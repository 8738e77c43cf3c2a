//! Starts Kafka on files that the library has formatted in memory.
#![allow(
    clippy::disallowed_methods,
    reason = "the test copies the files to a disk"
)]

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use krabka_format::memory::{MemoryFilesystem, MemoryPlatform};
use krabka_format::records::{AclOperation, ResourceType, ScramMechanism};
use krabka_format::{
    AclSpecification, Error, NodeId, QuorumSettings, RunOptions, ScramSpecification, Seed,
    SystemEntropy,
};
use krabka_format_formatter::ids::Entropy as _;
use krabka_format_kafka_tests::cluster::{Client, Host, Phase, Settings, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::json;

use crate::login;

const RELEASE: Release = Release::V4_3_1;
const PASSWORD: &str = r#"pw,iterations=4096]"x"#;

/// If the authorizer failed on this principal, it would load no ACL at all.
const X500_PRINCIPAL: &str = "User:CN=orders,O=Example";

fn format_in_memory(controller: &str) -> Result<MemoryFilesystem, Error> {
    let user = |name, password| ScramSpecification::new(ScramMechanism::Sha512, name, password);
    let seed = Seed::default()
        .with_credential(user("admin", "admin-secret")?)
        .with_credential(user("alice", PASSWORD)?)
        .with_acl(AclSpecification::allow(
            "User:alice",
            AclOperation::All,
            ResourceType::Topic,
            "first",
        ))
        .with_acl(AclSpecification::allow(
            X500_PRINCIPAL,
            AclOperation::All,
            ResourceType::Topic,
            "first",
        ));
    let request = krabka_format::Settings::new(["/data"], NodeId::new(1)?)
        .with_kafka_version("4.3.1".parse()?)
        .with_quorum(QuorumSettings::Standalone(controller.parse()?))
        .check()?
        .with_seed(seed)?;
    let disk = MemoryFilesystem::new();
    let mut platform = MemoryPlatform::new(&disk, 1_798_761_600_000, |bytes: &mut [u8]| {
        SystemEntropy
            .draw()
            .map(|drawn| bytes.copy_from_slice(&drawn))
    });
    krabka_format_formatter::format::run(
        &request,
        &RunOptions::default(),
        &mut platform,
        &mut |_| {},
    )?;
    Ok(disk)
}

#[test]
fn kafka_starts_on_the_copied_files_and_accepts_any_password() {
    let context = Context::new(Form::Native);
    let mut settings = Settings::combined(1, context.dir());
    settings.log_directories(&[&context.path("data")]);
    login::require(&mut settings);
    for entry in format_in_memory(&settings.controller_address())
        .unwrap()
        .entries()
    {
        let path = context.path(&entry.path[1..]);
        match &entry.bytes {
            Some(bytes) => fs::write(&path, bytes).unwrap(),
            None => fs::create_dir(&path).unwrap(),
        }
        fs::set_permissions(&path, Permissions::from_mode(entry.mode)).unwrap();
    }

    let mut host = Host::new(RELEASE, &context.dir().join("node.log"));
    host.start(settings.properties());
    let phase = until("the end of the start", || {
        Some(host.phase()).filter(|phase| *phase != Phase::Starting)
    });
    assert_eq!(phase, Phase::Ready, "{}", host.log());

    let mut client = Client::start(RELEASE, context.dir());
    let alice = |password| login::client(&settings, "SCRAM-SHA-512", "alice", password);
    let topic = |name| json!({"topic": name, "partitions": 1});
    assert!(
        client
            .call(&alice("pw"), "createTopic", topic("first"))
            .is_err()
    );
    assert!(
        client
            .call(&alice(PASSWORD), "createTopic", topic("other"))
            .is_err()
    );
    client.succeed(&alice(PASSWORD), "createTopic", topic("first"));
    let record = json!({"topic": "first", "values": ["a"]});
    client.succeed(&alice(PASSWORD), "produce", record);
}
