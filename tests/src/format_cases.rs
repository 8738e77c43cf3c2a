//! Generates small clusters that are formatted correctly or with typical mistakes.
//!
//! They test that `--strict` refuses a format whose node would fail (INV-14). A [`Case`] has no
//! expected result: the tests get that from `doctor`, `check` or real nodes.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use crate::combined_node::ID;
use crate::storage::KafkaHome;

/// The address of all listeners. It differs from `localhost`, so a voter there is unreachable.
pub const HOST: &str = "127.0.0.2";

/// The login of the brokers and the clients.
pub const LOGIN: &str = "org.apache.kafka.common.security.scram.ScramLoginModule required \
                         username=\"admin\" password=\"s3cret-one\";";

const DIRECTORY_IDS: [&str; 3] = [
    "hV1n8sJ2R0eK4pL6tC9zXg",
    "b7Qe2mT4SxW1y8Kc3NfUdw",
    "pN5r0aG7TZm2Vh9Ls4EjBQ",
];

/// Declares one dimension of the test matrix. The values after the semicolon are mistakes.
macro_rules! factor {
    ($(#[$doc:meta])* $name:ident { $($usual:ident),+; $($mistake:ident),* }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        #[allow(missing_docs, reason = "the names are the table's labels")]
        pub enum $name { $($usual,)+ $($mistake,)* }

        impl $name {
            const ALL: &[Self] = &[$(Self::$usual,)+ $(Self::$mistake,)*];

            fn is_mistake(self) -> bool {
                ![$(Self::$usual),+].contains(&self)
            }
        }
    };
}

factor! {
    /// The nodes of the cluster.
    Roles { OneCombined, ControllerAndBroker, ThreeCombined; }
}

factor! {
    /// The quorum in the configuration, and the quorum flags of the controllers.
    Quorum {
        Static, FirstStandalone, InitialControllers;
        StaticWithStandalone, StaticWithVoters, StaticWithJoin, DynamicWithoutFlag, AllStandalone, AllJoin
    }
}

factor! {
    /// The value of `--initial-controllers`.
    Voters { Right; BrokerPort, ShiftedIds, OneDirectoryId, OwnAtLocalhost }
}

factor! {
    /// The credential of the format, for brokers that enable only SCRAM-SHA-512.
    Sasl { Plaintext, Scram; NoUser, OtherMechanism, OtherPassword, QuotedPassword }
}

factor! {
    /// The state of the log directories before the format.
    Disks { Empty, HasRun, AddedDisk; LostAndFound, UnmountedDisk, MetadataLost }
}

impl Disks {
    /// Returns whether the cluster has run on these disks.
    pub const fn have_history(self) -> bool {
        !matches!(self, Self::Empty | Self::LostAndFound)
    }
}

/// One value of each factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "each field has the name of its type")]
pub struct Case {
    pub kafka: &'static str,
    pub roles: Roles,
    pub quorum: Quorum,
    pub voters: Voters,
    pub sasl: Sasl,
    pub disks: Disks,
}

impl Case {
    /// Returns every combination for these Kafka versions.
    pub fn all(versions: &[&'static str]) -> Vec<Self> {
        let mut cases = Vec::new();
        for &kafka in versions {
            for &roles in Roles::ALL {
                for &quorum in Quorum::ALL {
                    for &voters in Voters::ALL {
                        for &sasl in Sasl::ALL {
                            cases.extend(Disks::ALL.iter().map(|&disks| Self {
                                kafka,
                                roles,
                                quorum,
                                voters,
                                sasl,
                                disks,
                            }));
                        }
                    }
                }
            }
        }
        cases.retain(|case| case.has_voter_list() || case.voters == Voters::Right);
        cases
    }

    /// Returns a small set of cases that covers every pair of values. No case has two mistakes,
    /// since the first would hide the second.
    pub fn pairwise(versions: &[&'static str]) -> Vec<Self> {
        let mut candidates = Self::all(versions);
        candidates.retain(|case| case.mistakes() <= 1);
        let candidates: Vec<_> = candidates.iter().map(|case| (case, case.pairs())).collect();
        let mut uncovered: BTreeSet<&String> =
            candidates.iter().flat_map(|(_, pairs)| pairs).collect();
        let mut chosen = Vec::new();
        while !uncovered.is_empty() {
            let gain =
                |pairs: &[String]| pairs.iter().filter(|pair| uncovered.contains(pair)).count();
            let best = candidates.iter().max_by_key(|(_, pairs)| gain(pairs));
            let (case, pairs) = best.expect("a pair has a case");
            uncovered.retain(|pair| !pairs.contains(pair));
            chosen.push(**case);
        }
        chosen.sort_by_key(Self::labels);
        chosen
    }

    /// Counts the values that are meant as mistakes.
    pub fn mistakes(&self) -> usize {
        let by_factor = [
            self.quorum.is_mistake(),
            self.voters.is_mistake(),
            self.sasl.is_mistake(),
            self.disks.is_mistake(),
            self.roles.is_mistake(),
        ];
        by_factor
            .into_iter()
            .filter(|&is_mistake| is_mistake)
            .count()
    }

    /// Returns the name of each value.
    pub fn labels(&self) -> [String; 6] {
        [
            self.kafka.into(),
            format!("{:?}", self.roles),
            format!("{:?}", self.quorum),
            format!("{:?}", self.voters),
            format!("{:?}", self.sasl),
            format!("{:?}", self.disks),
        ]
    }

    fn pairs(&self) -> Vec<String> {
        let labels = self.labels();
        let mut pairs = Vec::new();
        for (index, first) in labels.iter().enumerate() {
            pairs.extend(
                labels[..index]
                    .iter()
                    .map(|second| format!("{first} {second}")),
            );
        }
        pairs
    }

    const fn has_voter_list(&self) -> bool {
        matches!(
            self.quorum,
            Quorum::InitialControllers | Quorum::StaticWithVoters
        )
    }

    const fn is_static(&self) -> bool {
        matches!(
            self.quorum,
            Quorum::Static
                | Quorum::StaticWithStandalone
                | Quorum::StaticWithVoters
                | Quorum::StaticWithJoin
        )
    }
}

/// A node of a [`Cluster`].
#[derive(Debug, Clone, Copy)]
#[allow(missing_docs, reason = "the names are Kafka's")]
pub struct Member {
    pub id: usize,
    pub is_broker: bool,
    pub is_controller: bool,
    pub broker_port: u16,
    pub controller_port: u16,
}

impl Member {
    /// Returns the name of the node's configuration file.
    pub fn file(&self) -> String {
        format!("node-{}.properties", self.id)
    }
}

/// The files of a case, in a temporary directory.
#[derive(Debug)]
pub struct Cluster {
    /// The case.
    pub case: Case,
    /// The mock Kafka installation in which the commands run.
    pub home: KafkaHome,
    /// The nodes, in the order of their ids.
    pub members: Vec<Member>,
    has_added_disk: bool,
}

impl Cluster {
    /// Writes the configurations of a case.
    pub fn new(case: Case, mut next_port: impl FnMut() -> u16) -> Self {
        let roles: &[&str] = match case.roles {
            Roles::OneCombined => &["broker,controller"],
            Roles::ControllerAndBroker => &["controller", "broker"],
            Roles::ThreeCombined => &["broker,controller"; 3],
        };
        let members = (1..).zip(roles).map(|(id, roles)| Member {
            id,
            is_broker: roles.contains("broker"),
            is_controller: roles.contains("controller"),
            broker_port: next_port(),
            controller_port: next_port(),
        });
        let cluster = Self {
            case,
            home: KafkaHome::with_version(case.kafka),
            members: members.collect(),
            has_added_disk: false,
        };
        cluster.write_configurations();
        cluster
    }

    /// Returns the path of a node's log directory `a`, `b` or `c`.
    pub fn directory(&self, member: &Member, name: &str) -> PathBuf {
        self.home.path().join(format!("{}{name}", member.id))
    }

    /// Returns the `server.properties` of a node.
    pub fn configuration(&self, member: &Member) -> String {
        let mut roles = Vec::new();
        let mut listeners = Vec::new();
        if member.is_broker {
            roles.push("broker");
            listeners.push(format!("CLIENT://{HOST}:{}", member.broker_port));
        }
        if member.is_controller {
            roles.push("controller");
            listeners.push(format!("CONTROLLER://{HOST}:{}", member.controller_port));
        }
        let names = if self.has_added_disk {
            &["a", "b", "c"][..]
        } else {
            &["a", "b"]
        };
        let directories = names
            .iter()
            .map(|name| self.directory(member, name).display().to_string());
        let mut lines = vec![
            format!("process.roles={}", roles.join(",")),
            format!("node.id={}", member.id),
            format!("listeners={}", listeners.join(",")),
            format!("log.dirs={}", directories.collect::<Vec<_>>().join(",")),
            "controller.listener.names=CONTROLLER".into(),
            self.quorum_setting(),
        ];
        if member.is_broker {
            lines.extend(self.broker_settings());
        }
        lines.join("\n") + "\n"
    }

    /// Returns the arguments of a node's format that Kafka's own tool takes too, quoted for bash.
    pub fn kafka_arguments(&self, member: &Member) -> String {
        let mut words = vec![format!("format -g -t {ID} -c {}", member.file())];
        words.extend(self.quorum_flag(member));
        words.extend(self.credential().filter(|_| self.is_first_voter(member)));
        words.join(" ")
    }

    /// Returns the format command of a node, for bash and for a `.nodes` file.
    pub fn format_command(&self, member: &Member, is_strict: bool) -> String {
        let mut words = vec![
            format!("kafka-storage {}", self.kafka_arguments(member)),
            format!("--kafka-version {}", self.case.kafka),
        ];
        words.extend(is_strict.then(|| "--strict".into()));
        words.join(" ")
    }

    /// Writes the strict format commands of all nodes to `cluster.nodes`.
    pub fn write_flag_file(&self) {
        let lines = self
            .members
            .iter()
            .map(|member| self.format_command(member, true) + "\n");
        self.home.write("cluster.nodes", lines.collect::<String>());
    }

    /// Puts the disks into the state of the case. If [`Disks::have_history`], the caller must have
    /// run the nodes first.
    pub fn change_disks(&mut self) {
        for member in &self.members {
            let first = self.directory(member, "a");
            let second = self.directory(member, "b");
            match self.case.disks {
                Disks::Empty | Disks::HasRun => {}
                Disks::AddedDisk => self.has_added_disk = true,
                Disks::LostAndFound => {
                    fs::create_dir_all(second.join("lost+found")).expect("a new directory");
                }
                Disks::UnmountedDisk => fs::remove_dir_all(second).expect("a formatted directory"),
                Disks::MetadataLost => {
                    let command = format!(
                        "rm -rf {0}/__cluster_metadata-0 {0}/meta.properties {1}/meta.properties",
                        first.display(),
                        second.display()
                    );
                    self.home.bash(&command).assert_output(0, "");
                }
            }
        }
        self.write_configurations();
    }

    fn write_configurations(&self) {
        for member in &self.members {
            self.home.write(&member.file(), self.configuration(member));
        }
    }

    fn controllers(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| member.is_controller)
    }

    fn quorum_setting(&self) -> String {
        let is_static = self.case.is_static();
        let entry = |member: &Member| {
            let id = if is_static {
                format!("{}@", member.id)
            } else {
                String::new()
            };
            format!("{id}{HOST}:{}", member.controller_port)
        };
        let entries: Vec<String> = self.controllers().map(entry).collect();
        let key = if is_static {
            "voters"
        } else {
            "bootstrap.servers"
        };
        format!("controller.quorum.{key}={}", entries.join(","))
    }

    fn broker_settings(&self) -> Vec<String> {
        let mut lines = vec![
            "inter.broker.listener.name=CLIENT".into(),
            "offsets.topic.replication.factor=1".into(),
        ];
        if self.case.sasl == Sasl::Plaintext {
            lines.push(
                "listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT".into(),
            );
            return lines;
        }
        lines.extend([
            "listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT".into(),
            "sasl.enabled.mechanisms=SCRAM-SHA-512".into(),
            "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512".into(),
            format!("listener.name.client.scram-sha-512.sasl.jaas.config={LOGIN}"),
        ]);
        lines
    }

    fn is_first_voter(&self, member: &Member) -> bool {
        member.is_controller && (self.case.quorum != Quorum::FirstStandalone || member.id == 1)
    }

    fn quorum_flag(&self, member: &Member) -> Option<String> {
        let join = || "--no-initial-controllers".into();
        if !self.is_first_voter(member) {
            return (!self.case.is_static()).then(join);
        }
        match self.case.quorum {
            Quorum::Static | Quorum::DynamicWithoutFlag => None,
            Quorum::FirstStandalone | Quorum::AllStandalone | Quorum::StaticWithStandalone => {
                Some("--standalone".into())
            }
            Quorum::AllJoin | Quorum::StaticWithJoin => Some(join()),
            Quorum::InitialControllers | Quorum::StaticWithVoters => {
                let entries: Vec<String> = self
                    .controllers()
                    .map(|voter| self.voter(voter, member))
                    .collect();
                Some(format!("--initial-controllers {}", entries.join(",")))
            }
        }
    }

    /// Returns the entry for `voter` in the `--initial-controllers` of `node`.
    fn voter(&self, voter: &Member, node: &Member) -> String {
        let mut id = voter.id;
        let mut host = HOST;
        let mut port = voter.controller_port;
        let mut directory_id = DIRECTORY_IDS[voter.id - 1];
        match self.case.voters {
            Voters::BrokerPort => port = voter.broker_port,
            Voters::ShiftedIds => id += 1,
            Voters::OneDirectoryId => directory_id = DIRECTORY_IDS[0],
            Voters::OwnAtLocalhost if voter.id == node.id => host = "localhost",
            Voters::Right | Voters::OwnAtLocalhost => {}
        }
        format!("{id}@{host}:{port}:{directory_id}")
    }

    fn credential(&self) -> Option<String> {
        let credential = match self.case.sasl {
            Sasl::Plaintext | Sasl::NoUser => return None,
            Sasl::Scram => "SCRAM-SHA-512=[name=admin,password=s3cret-one]",
            Sasl::OtherMechanism => "SCRAM-SHA-256=[name=admin,password=s3cret-one]",
            Sasl::OtherPassword => "SCRAM-SHA-512=[name=admin,password=s3cret-two]",
            Sasl::QuotedPassword => "SCRAM-SHA-512=[name=admin,password=“s3cret-one”]",
        };
        Some(format!("--add-scram '{credential}'"))
    }
}
