//! Tests the bytes of the bootstrap records, in the encodings of krabka and of Kafka.

use krabka_format_formatter::internal::records::krabka::record;
use krabka_format_formatter::records::{MetadataRecord, Topic};
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};

use super::support::{
    ACL, CHECKPOINT, DYNAMIC, SALT, credentials, format, kafka_records, krabka_records,
    node_arguments, read_file, users,
};

const ACL_OF_ALICE: &str = "principal=User:alice,host=10.0.0.1,operation=Read,permission=Allow,\
    resource=Topic:team-:Prefixed";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            writes_scram_and_acl_records_like_krabka,
            writes_scram_and_acl_records_like_kafka_to_the_checkpoint,
            writes_krabkas_records_for_all_kinds_of_acls,
            a_salted_password_gives_the_same_record_as_its_password,
            a_salt_is_16_random_bytes,
            only_the_checkpoint_has_an_acl_id,
            writes_equal_acls_once,
        ]
    )
    .case_in(
        &[Form::Native],
        "only a program that uses the library can pass records",
        "writes_a_callers_records_like_krabka",
        writes_a_callers_records_like_krabka,
    )
    .case_in(
        &[Form::Native],
        "only a program that uses the library can pass records",
        "writes_a_callers_records_before_the_seeds_in_the_checkpoint",
        writes_a_callers_records_before_the_seeds_in_the_checkpoint,
    )
}

fn alice() -> String {
    format!("SCRAM-SHA-256=[name=alice,password=alice-secret,salt={SALT}]")
}

fn admin() -> String {
    format!("SCRAM-SHA-512=[name=admin,password=admin-secret,salt={SALT},iterations=8192]")
}

/// Returns the flags for the golden file with all kinds of records. The first flag is an ACL, to
/// check that the order of the flags does not change the order of the kinds of records.
fn seed_flags() -> Vec<String> {
    let alice = alice();
    let admin = admin();
    let flags = [
        "--add-acl",
        ACL,
        "-S",
        &alice,
        "--add-acl",
        ACL_OF_ALICE,
        "--add-scram",
        &admin,
    ];
    flags.map(str::to_owned).to_vec()
}

fn golden_record(name: &str) -> Vec<u8> {
    golden::bytes(&format!("krabka-1.x/records/{name}.bin"))
}

/// Compares with the golden file of the feature levels, followed by golden files of one record
/// each. No flag creates a topic or a partition, so these records are missing.
fn writes_scram_and_acl_records_like_krabka(context: &Context) {
    let seeds = seed_flags();
    format(
        context,
        &seeds.iter().map(String::as_str).collect::<Vec<_>>(),
    );
    let mut expected = golden::bytes("krabka-1.x/bootstrap-mv30.records.bin");
    for name in [
        "scram-sha256",
        "scram-sha512",
        "acl-cluster-all",
        "acl-prefixed-read",
    ] {
        let payload = golden_record(name);
        let length = u32::try_from(payload.len()).unwrap();
        expected.extend(length.to_le_bytes());
        expected.extend(payload);
    }
    assert_eq!(read_file(context, "bootstrap.records.bin"), expected);
}

/// Checks the values of the data batch. The expected bytes follow Kafka's
/// `UserScramCredentialRecord.json` (API key 11) and `AccessControlEntryRecord.json` (API key 18).
/// Both records are flexible from version 0 on.
fn writes_scram_and_acl_records_like_kafka_to_the_checkpoint(context: &Context) {
    let seeds = seed_flags();
    let seeds = seeds.iter().map(String::as_str);
    format(context, &seeds.chain(DYNAMIC).collect::<Vec<_>>());
    let checkpoint = read_file(context, CHECKPOINT);
    let offset_of = |part: &[u8]| {
        let mut windows = checkpoint.windows(part.len());
        windows.position(|window| window == part)
    };
    // The golden records of krabka have the same keys: the stored key at byte 53, and the server
    // key after the stored key and an 8-byte length.
    let golden = [golden_record("scram-sha256"), golden_record("scram-sha512")];
    let key = |from: &[u8], at: usize, length: usize| from[at..at + length].to_vec();
    let scram = [
        [
            b"\x01\x0b\x00\x06alice\x01\x11".to_vec(),
            (0..16).collect(),
            vec![33],
            key(&golden[0], 53, 32),
            vec![33],
            key(&golden[0], 93, 32),
            b"\x00\x00\x10\x00\x00".to_vec(),
        ]
        .concat(),
        [
            b"\x01\x0b\x00\x06admin\x02\x11".to_vec(),
            (0..16).collect(),
            vec![65],
            key(&golden[1], 53, 64),
            vec![65],
            key(&golden[1], 125, 64),
            b"\x00\x00\x20\x00\x00".to_vec(),
        ]
        .concat(),
    ];
    // The codes are: Cluster 4, Topic 2; Literal 3, Prefixed 4; All 2, Read 3; Allow 3. A random id
    // of 16 bytes comes before the resource type.
    let acl = [
        &b"\x04\x0ekafka-cluster\x03\x0bUser:admin\x02*\x02\x03\x00"[..],
        b"\x02\x06team-\x04\x0bUser:alice\x0910.0.0.1\x03\x03\x00",
    ];
    let offsets = [&scram[0][..], &scram[1], acl[0], acl[1]].map(|part| {
        let shown = part.escape_ascii();
        offset_of(part).unwrap_or_else(|| panic!("no {shown}"))
    });
    assert!(offsets.is_sorted(), "{offsets:?}");
    for start in &offsets[2..] {
        let header = &checkpoint[start - 19..start - 16];
        assert_eq!(header, b"\x01\x12\x00");
    }
}

/// Compares with golden files of one record each. Each row also has the
/// specification that creates the record.
fn writes_krabkas_records_for_all_kinds_of_acls(context: &Context) {
    let acl_of = |operation: &str, permission: &str, resource: &str| {
        format!(
            "principal=User:u,host=*,operation={operation},permission={permission},resource={resource}"
        )
    };
    let rows = [
        ("acl-cluster-all", ACL.to_owned()),
        ("acl-prefixed-read", ACL_OF_ALICE.to_owned()),
        ("acl-op-All", acl_of("All", "Allow", "Topic:t")),
        ("acl-op-Read", acl_of("Read", "Allow", "Topic:t:Literal")),
        (
            "acl-op-IdempotentWrite",
            acl_of("IdempotentWrite", "Allow", "Topic:t"),
        ),
        ("acl-resource-Group", acl_of("All", "Deny", "Group:n")),
    ];
    let flags: Vec<&str> = rows
        .iter()
        .flat_map(|(_, specification)| ["--add-acl", specification])
        .collect();
    format(context, &flags);
    let records = krabka_records(context);
    let (_, entries) = records.split_at(records.len() - rows.len());
    for ((name, _), entry) in rows.iter().zip(entries) {
        let encoded = record::encode(entry).unwrap();
        assert_eq!(encoded, golden_record(name), "{name}");
    }
}

/// Checks a salted password, which needs no password. The value for alice comes from Python's
/// `hashlib.pbkdf2_hmac("sha256", b"alice-secret", bytes(range(16)), 4096)`.
fn a_salted_password_gives_the_same_record_as_its_password(context: &Context) {
    let specification =
        format!("SCRAM-SHA-256=[name=alice,saltedpassword={SALTED_PASSWORD},salt={SALT}]");
    format(context, &["--add-scram", &specification]);
    let last = krabka_records(context).pop().expect("there are records");
    assert_eq!(
        record::encode(&last).unwrap(),
        golden_record("scram-sha256")
    );
}

const SALTED_PASSWORD: &str = "5sX7voImpQTUKZt1OrDfQMP9xNCdNcDaYgI0cBo6IiI=";

fn a_salt_is_16_random_bytes(context: &Context) {
    let specification = "SCRAM-SHA-256=[name=a,password=p]";
    let salts: Vec<Vec<u8>> = (0..2)
        .flat_map(|_| {
            let context = Context::new(context.form());
            let twice = ["-S", specification, "-S", specification];
            format(&context, &[&twice[..], &DYNAMIC].concat());
            let written = credentials(krabka_records(&context));
            assert_eq!(
                written,
                credentials(kafka_records(&context)),
                "one salt for both files"
            );
            written
        })
        .map(|credential| credential.salt)
        .collect();
    assert_eq!(salts.len(), 4);
    for (index, salt) in salts.iter().enumerate() {
        assert_eq!(salt.len(), 16);
        assert!(!salts[..index].contains(salt), "{salts:?}");
    }
}

fn only_the_checkpoint_has_an_acl_id(context: &Context) {
    let two = ["--add-acl", ACL, "--add-acl", ACL_OF_ALICE];
    format(context, &[&two[..], &DYNAMIC].concat());
    let ids = |records: Vec<MetadataRecord>| -> Vec<String> {
        let id = |record| match record {
            MetadataRecord::AccessControlEntry(entry) => Some(entry.id.to_string()),
            _ => None,
        };
        records.into_iter().filter_map(id).collect()
    };
    let generated = ids(kafka_records(context));
    assert_eq!(generated.len(), 2);
    assert_ne!(generated[0], generated[1]);
    let zero = "AAAAAAAAAAAAAAAAAAAAAA";
    assert!(!generated.iter().any(|id| id == zero), "{generated:?}");
    assert_eq!(ids(krabka_records(context)), [zero, zero]);
}

/// Kafka never records two equal entries (`AclControlManager.createAcls`), and its authorizer
/// cannot load them.
fn writes_equal_acls_once(context: &Context) {
    let spelled_out = format!("{ACL}:Literal");
    let three = [
        "--add-acl",
        ACL,
        "--add-acl",
        &spelled_out,
        "--add-acl",
        ACL_OF_ALICE,
    ];
    format(context, &[&three[..], &DYNAMIC].concat());
    for records in [krabka_records(context), kafka_records(context)] {
        let principals: Vec<String> = records
            .into_iter()
            .filter_map(|record| match record {
                MetadataRecord::AccessControlEntry(entry) => Some(entry.principal),
                _ => None,
            })
            .collect();
        assert_eq!(principals, ["User:admin", "User:alice"]);
    }
}

/// Returns a restored topic and its partition, as krabka wrote them.
fn restored_records() -> Vec<MetadataRecord> {
    let read = |name| record::decode(&golden_record(name)).expect("a record");
    vec![read("topic"), read("partition")]
}

fn format_with_library(context: &Context, arguments: &[&str]) {
    let mut line = node_arguments(context, &[]);
    line.extend(seed_flags());
    line.extend(arguments.iter().map(|&argument| argument.to_owned()));
    let arguments = std::iter::once("krabka-restore".to_owned()).chain(line);
    let outcome = krabka_format::run_from_args_with_records(arguments, restored_records());
    assert_eq!(outcome.exit_code.number(), 0, "{outcome:?}");
}

/// Compares byte for byte with the golden files that have all kinds of records.
fn writes_a_callers_records_like_krabka(context: &Context) {
    format_with_library(context, &[]);
    for (file, golden) in [
        (
            "bootstrap.records.bin",
            "krabka-1.x/bootstrap-mv30-full.records.bin",
        ),
        ("bootstrap.json", "krabka-1.x/bootstrap-mv30-full.json"),
    ] {
        assert_eq!(read_file(context, file), golden::bytes(golden), "{file}");
    }
}

fn writes_a_callers_records_before_the_seeds_in_the_checkpoint(context: &Context) {
    format_with_library(context, &DYNAMIC);
    let records = kafka_records(context);
    let kinds: Vec<&str> = records
        .iter()
        .map(|record| match record {
            MetadataRecord::FeatureLevel(_) => "feature",
            MetadataRecord::Topic(Topic { name, .. }) if name == "restored-orders" => "topic",
            MetadataRecord::Partition(_) => "partition",
            MetadataRecord::ScramCredential(_) => "scram",
            MetadataRecord::AccessControlEntry(_) => "acl",
            _ => "another",
        })
        .skip_while(|kind| *kind == "feature")
        .collect();
    assert_eq!(
        kinds,
        ["topic", "partition", "scram", "scram", "acl", "acl"]
    );
    assert_eq!(users(records), ["alice", "admin"]);
}
