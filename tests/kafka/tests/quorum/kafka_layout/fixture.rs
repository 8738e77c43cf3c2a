//! Formats nodes with krabka-format or with Kafka's formatter, and gives them the same users.

use krabka_format_kafka_tests::cluster::{Client, Node, Settings, tool};
use krabka_format_kafka_tests::oracle;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Context;
use serde_json::{Value, json};

use crate::login;

/// The newest release. Its clients and tools also work with nodes of the other releases.
const NEWEST: Release = Release::V4_4_0;

const CLUSTER_ID: &str = "--cluster-id=5L6g3nShT-eMCtK--X86sw";

/// Credentials with a given salt, so that both formatters write the same keys.
const USERS: [&str; 2] = [
    "--add-scram=SCRAM-SHA-512=[name=admin,salt=\"YWRtaW4=\",password=admin-secret]",
    "--add-scram=SCRAM-SHA-256=[name=alice,salt=\"YWxpY2U=\",password=alice-secret]",
];

/// The entry that lets alice use a topic. `kafka-storage` has no flag for such entries.
const ACL: &str = "--add-acl=principal=User:alice,host=*,operation=All,permission=Allow,\
                     resource=Topic:orders";

/// A directory for nodes of one release, and a client for them.
pub(super) struct Fixture {
    pub(super) context: Context,
    pub(super) client: Client,
    release: Release,
    release_version: &'static str,
}

impl Fixture {
    pub(super) fn new(release: Release, release_version: &'static str) -> Self {
        let context = Context::new(Form::Native);
        Self {
            client: Client::start(NEWEST, context.dir()),
            context,
            release,
            release_version,
        }
    }

    /// Sets the node's log directories to `names`, and formats them with krabka-format.
    #[track_caller]
    pub(super) fn format(&self, settings: &mut Settings, names: &[&str], mode: &[&str]) {
        let paths = self.set_log_dirs(settings, names);
        let log_directories = format!("--log-dir={}", paths.join(","));
        let node_id = format!("--node-id={}", settings.id());
        let release_version = format!("--release-version={}", self.release_version);
        let mut arguments = vec![
            "--kafka-version=4.4.0",
            CLUSTER_ID,
            &node_id,
            &log_directories,
        ];
        arguments.extend([release_version.as_str(), ACL]);
        arguments.extend(USERS);
        arguments.extend(mode);
        self.context.run(&arguments).assert_code(0);
    }

    /// Sets the node's log directories to `names`, and formats them with `kafka-storage` of this
    /// release.
    #[track_caller]
    pub(super) fn format_by_kafka(&self, settings: &mut Settings, names: &[&str], mode: &[&str]) {
        self.set_log_dirs(settings, names);
        let properties = settings.write();
        let config = properties.to_str().expect("temporary paths are UTF-8");
        let release_version = format!("--release-version={}", self.release_version);
        let mut arguments = vec!["format", "--config", config, CLUSTER_ID, &release_version];
        arguments.extend(USERS);
        arguments.extend(mode);
        tool::succeed(self.release, self.context.dir(), tool::STORAGE, &arguments);
    }

    fn set_log_dirs(&self, settings: &mut Settings, names: &[&str]) -> Vec<String> {
        let paths: Vec<String> = names.iter().map(|name| self.context.path(name)).collect();
        settings.set("log.dirs", &paths.join(","));
        paths
    }

    #[track_caller]
    pub(super) fn start(&self, settings: &Settings) -> Node {
        Node::start(self.release, settings).ready_with_retries()
    }

    pub(super) fn directory_id(&self, name: &str) -> String {
        self.context.meta_properties(name)["directory.id"].clone()
    }

    /// Creates a topic that alice may use, and a topic that she may not use.
    #[track_caller]
    pub(super) fn create_topics(&mut self, broker: &Settings) {
        let admin = admin(broker);
        for (topic, partitions) in [("orders", 1), ("ledger", 4)] {
            login::create_topic(&mut self.client, &admin, topic, partitions);
        }
    }

    /// Asserts that alice can write only to her own topic, and cannot log in with another password.
    #[track_caller]
    pub(super) fn assert_enforced(&mut self, broker: &Settings) {
        let alice = login::client(broker, "SCRAM-SHA-256", "alice", "alice-secret");
        let other = login::client(broker, "SCRAM-SHA-256", "alice", "another-secret");
        let mut write = |config: &Value, topic: &str| {
            let records = json!({"topic": topic, "values": ["one"]});
            let written = self.client.call(config, "produce", records);
            written.map(drop).map_err(|error| error.error)
        };
        assert_eq!(write(&alice, "orders"), Ok(()));
        let error = Err("TopicAuthorizationException".to_owned());
        assert_eq!(write(&alice, "ledger"), error);
        let error = Err("SaslAuthenticationException".to_owned());
        assert_eq!(write(&other, "orders"), error);
    }

    /// Asserts that the metadata log in `ours` begins like the metadata log in `kafka`, except for
    /// the access control entry.
    #[track_caller]
    pub(super) fn assert_same_first_records(&self, ours: &str, kafka: &str) {
        let mut ours = self.first_records(ours);
        let kafka = self.first_records(kafka);
        let is_entry = |record: &String| record.contains("\"ACCESS_CONTROL_ENTRY_RECORD\"");
        assert_eq!(ours.iter().filter(|record| is_entry(record)).count(), 1);
        ours.retain(|record| !is_entry(record));
        assert_eq!(ours, kafka, "{} at {}", self.release, self.release_version);
    }

    /// Returns the records at the beginning of a metadata log: the records of the quorum, and the
    /// first transaction. `LeaderChange` is left out, since elections differ.
    #[track_caller]
    fn first_records(&self, name: &str) -> Vec<String> {
        let log = format!("{name}/__cluster_metadata-0/00000000000000000000.log");
        let log = self.context.path(&log);
        let arguments = ["--cluster-metadata-decoder", "--files", &log].map(str::to_owned);
        let dump = oracle::run_tool(NEWEST, tool::DUMP_LOG, &arguments);
        assert_eq!(dump.exit, 0, "{dump:?}");
        let records = dump.stdout.lines().filter_map(|line| {
            let (_, record) = line.split_once(" headerKeys: [] ")?;
            (!record.starts_with("LeaderChange")).then(|| record.to_owned())
        });
        let mut records: Vec<String> = records.collect();
        let end = records
            .iter()
            .position(|record| record.contains("\"END_TRANSACTION_RECORD\""));
        let end = end.unwrap_or_else(|| panic!("no transaction ends in {}", dump.stdout));
        records.truncate(end + 1);
        records
    }
}

/// Returns the configuration of a client that may do everything.
pub(super) fn admin(broker: &Settings) -> Value {
    login::client(broker, "SCRAM-SHA-512", "admin", "admin-secret")
}
