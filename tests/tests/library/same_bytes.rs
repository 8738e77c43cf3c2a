//! The library in memory and the native program write the same bytes, and refuse the same settings.
//!
//! The library gets typed values, and the program gets their text.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format::features::Feature;
use krabka_format::ids::Uuid;
use krabka_format::memory::{MemoryFilesystem, MemoryPlatform};
use krabka_format::records::{
    AclOperation, MetadataRecord, PatternType, ResourceType, ScramMechanism,
};
use krabka_format::{
    AclSpecification, ControllerListener, DirectoryId, Error, InitialController, MetaProperties,
    NodeId, QuorumSettings, RunOptions, ScramSpecification, Seed, Settings,
};
use krabka_format_formatter::format::run;
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::records::kafka::Snapshot;
use krabka_format_tests::forms::Form;
use krabka_format_tests::random::Random;
use krabka_format_tests::suite::Context;
use krabka_format_tests::tree::Tree;

const CASES_PER_VERSION: usize = 24;
const SECONDS: i64 = 1_798_761_600;

/// One format, for both interfaces.
struct Case {
    settings: Settings,
    seed: Seed,
    flags: Vec<String>,
}

fn random_id(random: &mut Random) -> DirectoryId {
    DirectoryId(Uuid::from_bytes(random.bytes()))
}

impl Case {
    fn generate(version: Option<&str>, random: &mut Random) -> Self {
        let paths = random.pick(&["a", "a", "a,b/c"]);
        let cluster_id = match random.below(6) {
            0 => "my-cluster".to_owned(),
            _ => random_id(random).to_string(),
        };
        let given = krabka_format::GivenClusterId::parse_for_kafka(&cluster_id).unwrap();
        let mut case = Self {
            settings: Settings::new(paths.split(','), NodeId::new(1).unwrap())
                .with_cluster_id(given),
            seed: Seed::default(),
            flags: vec![
                format!("--log-dir={paths}"),
                "--node-id=1".into(),
                format!("--cluster-id={cluster_id}"),
            ],
        };
        if let Some(version) = version {
            case.settings = case.settings.with_kafka_version(version.parse().unwrap());
            case.flags.push(format!("--kafka-version={version}"));
        }
        case.with_features(random)
            .with_quorum(random)
            .with_users(random)
    }

    fn with_features(mut self, random: &mut Random) -> Self {
        match random.below(8) {
            0 | 1 => {
                let release = random.pick(&["3.3", "3.6", "3.8", "4.0", "4.3"]);
                self.settings = self.settings.with_release(release);
                self.flags.push(format!("--release-version={release}"));
            }
            2 => {
                self.settings = self.settings.with_feature(Feature::TransactionVersion, 1);
                self.flags.push("--feature=transaction.version=1".into());
            }
            3 => {
                self.settings = self.settings.with_unstable_features(true);
                self.flags.push("--unstable-feature-versions-enable".into());
            }
            _ => {}
        }
        if random.below(4) == 0 {
            self.settings = self.settings.with_ignore_formatted(true);
            self.flags.push("--ignore-formatted".into());
        }
        self
    }

    fn with_quorum(mut self, random: &mut Random) -> Self {
        let host = random.pick(&["controller", "10.0.0.1", "::1"]);
        let spelled = host.replace("::1", "[::1]");
        let own_id = random_id(random);
        self.settings = self.settings.with_directory_id(own_id);
        self.flags.push(format!("--directory-id={own_id}"));
        let quorum = match random.below(6) {
            0 => {
                self.flags.extend([
                    "--standalone".into(),
                    format!("--controller-listener={spelled}:9093"),
                ]);
                QuorumSettings::Standalone(ControllerListener::new(host, 9093).unwrap())
            }
            1 => {
                let mut list = "--initial-controllers=".to_owned();
                let mut voters = Vec::new();
                for (node, id) in [(2_u16, random_id(random)), (1, own_id)] {
                    write!(list, "{node}@{spelled}:{}:{id},", 9092 + node).unwrap();
                    voters.push(InitialController::new(
                        NodeId::new(node.into()).unwrap(),
                        host,
                        9092 + node,
                        id,
                    ));
                }
                self.flags
                    .extend([list, "--controller-listener-name=quorum".into()]);
                self.settings = self
                    .settings
                    .with_controller_listener_name("quorum".parse().unwrap());
                QuorumSettings::Voters(voters)
            }
            2 => {
                self.flags.push("--no-initial-controllers".into());
                QuorumSettings::NoInitialControllers
            }
            _ => QuorumSettings::Static,
        };
        self.settings = self.settings.with_quorum(quorum);
        self
    }

    fn with_users(mut self, random: &mut Random) -> Self {
        if random.below(3) == 0 {
            let password = random.pick(&["secret", "a,b=c]", " é\"\\ "]);
            let quoted = password.replace('\\', "\\\\").replace('"', "\\\"");
            let user = ScramSpecification::new(ScramMechanism::Sha256, "alice", password).unwrap();
            self.seed = self
                .seed
                .with_credential(user.with_salt(b"salt").with_iterations(4097).unwrap());
            self.flags.push(format!("--add-scram=SCRAM-SHA-256=[name=alice,password=\"{quoted}\",salt=c2FsdA==,iterations=4097]"));
        }
        if random.below(3) == 0 {
            let acl =
                AclSpecification::deny("User:bob", AclOperation::Write, ResourceType::Topic, "a.");
            self.seed = self.seed.with_acl(
                acl.with_pattern(PatternType::Prefixed)
                    .with_host("10.0.0.7"),
            );
            self.flags.push("--add-acl=principal=User:bob,host=10.0.0.7,operation=Write,permission=Deny,resource=Topic:a.:Prefixed".into());
        }
        self
    }

    /// Formats in memory, with the ids that the program has generated as the random bytes.
    fn format(self, generated: Vec<Uuid>) -> Result<MemoryFilesystem, Error> {
        let request = self.settings.check()?.with_seed(self.seed)?;
        let disk = MemoryFilesystem::new();
        // krabka's bootstrap records omit the id of an ACL, so any id serves for it.
        let mut ids = generated.into_iter().chain([Uuid::from_bytes([7; 16])]);
        let mut platform = MemoryPlatform::new(&disk, SECONDS * 1000, |bytes: &mut [u8]| {
            bytes.copy_from_slice(ids.next().ok_or("too many draws")?.as_bytes());
            Ok::<(), &str>(())
        });
        run(&request, &RunOptions::default(), &mut platform, &mut |_| {})?;
        Ok(disk)
    }
}

/// Returns the id of the data directory and the id of the ACL, in the order of their generation.
fn generated_ids(tree: &Tree) -> Vec<Uuid> {
    let mut ids = Vec::new();
    if let Some(bytes) = tree.bytes("b/c/meta.properties") {
        ids.push(
            MetaProperties::parse_for_kafka(bytes)
                .unwrap()
                .directory_id()
                .unwrap()
                .0,
        );
    }
    for path in tree
        .paths()
        .into_iter()
        .filter(|path| path.ends_with(".checkpoint"))
    {
        let snapshot = Snapshot::decode(tree.bytes(path).unwrap()).unwrap();
        for record in snapshot.into_metadata_records() {
            if let MetadataRecord::AccessControlEntry(entry) = record {
                ids.push(entry.id);
            }
        }
    }
    ids
}

/// Asserts that the library and the program agree. Returns whether both formatted the node.
fn assert_same_outcome(case: Case) -> bool {
    let context = Context::new(Form::Native);
    let flags = case.flags.clone();
    let program = context.invocation(&flags).variable("KRABKA_VERSION", "");
    let program = program.at(SECONDS).run();
    let tree = context.tree();
    let disk = match case.format(generated_ids(&tree)) {
        Ok(disk) => disk,
        Err(error) => {
            program.assert_code(error.code().unwrap().exit_code().number().into());
            return false;
        }
    };
    program.assert_code(0);
    let on_disk = tree.paths().into_iter().filter(|path| *path != ".");
    let on_disk: BTreeMap<&str, Option<&[u8]>> =
        on_disk.map(|path| (path, tree.bytes(path))).collect();
    let entries = disk.entries();
    let in_memory = entries
        .iter()
        .map(|entry| (&entry.path[1..], entry.bytes.as_deref()));
    assert_eq!(in_memory.collect::<BTreeMap<_, _>>(), on_disk, "{flags:?}");
    for entry in &entries {
        // The umask may only remove permissions.
        assert_eq!(
            tree.mode(&entry.path[1..]).unwrap() & !entry.mode & 0o777,
            0,
            "{flags:?}"
        );
    }
    true
}

#[test]
fn library_matches_program_for_krabka_and_every_known_kafka() {
    let releases = KafkaRelease::all().map(KafkaRelease::name);
    let versions = releases
        .chain(["3.9.1", "4.1.1", "7.9.0", "99.0"])
        .map(Some);
    let mut random = Random::new(108);
    let mut refusals = 0;
    for version in versions.chain([None]) {
        let cases = (0..CASES_PER_VERSION).map(|_| Case::generate(version, &mut random));
        let formatted = cases
            .map(assert_same_outcome)
            .filter(|is_formatted| *is_formatted)
            .count();
        assert!(formatted > 0, "no case was formatted for {version:?}");
        refusals += CASES_PER_VERSION - formatted;
    }
    assert!(refusals > 0);
}
