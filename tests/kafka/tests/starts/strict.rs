//! Tests that `--strict` refuses exactly the formats whose real cluster fails (INV-14), and that
//! the default refuses no cluster that works (INV-17).
//!
//! The cases cover all pairs of roles, quorum flags, voters, SASL settings, disk states and Kafka
//! versions. A cluster works if it has one leader, accepts the login, and has kept its records.
//! For the README's comparison, the test also counts the formats that Kafka's own tool refuses.

use std::collections::BTreeMap;
use std::env;
use std::time::{Duration, Instant};

use krabka_format_kafka_tests::cluster::{Client, Host, Phase, ports, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::command_line::all_codes;
use krabka_format_tests::format_cases::{Case, Cluster, HOST, LOGIN, Member, Quorum, Roles, Sasl};
use serde_json::{Value, json};
use tempfile::TempDir;

/// A cluster without a leader waits for ever. A healthy one is ready within a few seconds.
const START_TIMEOUT: Duration = Duration::from_secs(40);

/// Kafka puts the two topics into different log directories.
const TOPICS: [&str; 2] = ["orders", "payments"];

/// Why a cluster does not work.
type Failure = String;

/// The JVMs of one release.
struct Runner {
    release: Release,
    host: Host,
    client: Client,
    _directory: TempDir,
}

impl Runner {
    fn new(release: Release) -> Self {
        let directory = tempfile::tempdir().unwrap();
        Self {
            release,
            host: Host::new(release, &directory.path().join("host.log")),
            client: Client::start(release, directory.path()),
            _directory: directory,
        }
    }

    fn start(&mut self, cluster: &Cluster) -> Result<(), Failure> {
        for member in &cluster.members {
            let text = cluster.configuration(member) + "log.cleaner.enable=false\n";
            let pairs = text.lines().filter_map(|line| line.split_once('='));
            let settings: BTreeMap<String, String> = pairs
                .map(|(key, value)| (key.into(), value.into()))
                .collect();
            self.host.start(&settings);
        }
        let started = Instant::now();
        until("the end of the start", || match self.host.phase() {
            Phase::Ready => Some(Ok(())),
            Phase::Ended => Some(Err("a node exits".into())),
            Phase::Starting => {
                (started.elapsed() > START_TIMEOUT).then(|| Err("a node never gets ready".into()))
            }
        })
    }

    fn call(
        &mut self,
        cluster: &Cluster,
        broker: &Member,
        call: &str,
        members: Value,
    ) -> Result<Value, Failure> {
        let mut config = json!({"bootstrap.servers": format!("{HOST}:{}", broker.broker_port)});
        if cluster.case.sasl != Sasl::Plaintext {
            config["security.protocol"] = json!("SASL_PLAINTEXT");
            config["sasl.mechanism"] = json!("SCRAM-SHA-512");
            config["sasl.jaas.config"] = json!(LOGIN);
        }
        let answer = self.client.call(&config, call, members);
        answer.map_err(|refusal| format!("{call}: {}", refusal.error))
    }

    /// Runs the cluster once, and writes a record to each topic.
    fn first_run(&mut self, cluster: &Cluster) -> Result<(), Failure> {
        self.start(cluster)?;
        let broker = brokers(cluster).next().unwrap();
        for topic in TOPICS {
            self.call(
                cluster,
                broker,
                "createTopic",
                json!({"topic": topic, "assignment": [[broker.id]]}),
            )?;
            self.call(
                cluster,
                broker,
                "produce",
                json!({"topic": topic, "values": [topic]}),
            )?;
        }
        Ok(())
    }

    fn verify(&mut self, cluster: &Cluster) -> Result<(), Failure> {
        self.start(cluster)?;
        let mut leaders = Vec::new();
        for broker in brokers(cluster) {
            leaders
                .push(self.call(cluster, broker, "describeQuorum", json!({}))?["leader"].clone());
        }
        leaders.dedup();
        if leaders.len() != 1 {
            return Err(format!("{} leaders", leaders.len()));
        }
        let broker = brokers(cluster).next().unwrap();
        for topic in TOPICS
            .into_iter()
            .filter(|_| cluster.case.disks.have_history())
        {
            let records = self.call(
                cluster,
                broker,
                "consume",
                json!({"topic": topic, "count": 1}),
            )?;
            if records != json!([topic]) {
                return Err("records are lost".into());
            }
        }
        Ok(())
    }

    /// Runs Kafka's tool for each node on a copy of the disks, and returns whether all runs succeed.
    fn passes_kafkas_tool(&self, cluster: &Cluster) -> bool {
        let copy_disks = "shopt -s nullglob; mkdir originals; \
                          for d in [1-3][abc]; do mv $d originals; cp -a originals/$d .; done";
        cluster.home.bash(copy_disks).assert_output(0, "");
        let passes = cluster.members.iter().all(|member| {
            let line = cluster.kafka_arguments(member).replace('\'', "");
            let arguments: Vec<&str> = line.split(' ').collect();
            let output = tool::run(self.release, cluster.home.path(), tool::STORAGE, &arguments);
            output.code == Some(0)
        });
        let restore_disks = "shopt -s nullglob; rm -rf [1-3][abc]; \
                             for d in originals/*; do mv $d .; done; rmdir originals";
        cluster.home.bash(restore_disks).assert_output(0, "");
        passes
    }

    fn run_case(&mut self, case: Case) -> Result<Row, NothingToStart> {
        let mut cluster = Cluster::new(case, ports::free);
        let mut earlier_failure = None;
        let mut passes_strict = true;
        let mut passes_default = true;
        let mut passes_kafkas_tool = true;
        if case.disks.have_history() {
            // A restart is never refused, so a mistake of the first format counts there.
            passes_kafkas_tool = self.passes_kafkas_tool(&cluster);
            passes_strict = format_all(&cluster, Mode::Strict);
            passes_default = format_all(&cluster, Mode::Default);
            if !format_all(&cluster, Mode::Forced) {
                return Err(NothingToStart { passes_kafkas_tool });
            }
            earlier_failure = self.first_run(&cluster).err();
            self.stop(earlier_failure.is_none());
        }
        cluster.change_disks();
        cluster.write_flag_file();
        let passes_check = cluster.home.bash("krabka-format check cluster.nodes").exit == 0;
        passes_kafkas_tool &= self.passes_kafkas_tool(&cluster);
        passes_strict &= format_all(&cluster, Mode::Strict);
        passes_default &= format_all(&cluster, Mode::Default);
        if !format_all(&cluster, Mode::Forced) {
            return Err(NothingToStart { passes_kafkas_tool });
        }
        let failure = earlier_failure.or_else(|| self.verify(&cluster).err());
        let log = self.host.log();
        let exception = log.lines().find(|line| line.contains("Exception: "));
        if let (Some(_), Some(line)) = (&failure, exception) {
            println!("  {}", line.chars().take(200).collect::<String>());
        }
        self.host.kill();
        Ok(Row {
            case,
            passes_strict,
            passes_default,
            passes_kafkas_tool,
            passes_check,
            failure,
        })
    }

    fn stop(&mut self, is_running: bool) {
        if is_running {
            self.host.stop();
        } else {
            self.host.kill();
        }
    }
}

fn brokers(cluster: &Cluster) -> impl Iterator<Item = &Member> {
    cluster.members.iter().filter(|member| member.is_broker)
}

/// How much a format refuses. Each mode formats the nodes that the one before it has refused.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    Strict,
    Default,
    /// Accepts every warning, so that real nodes can judge a refusal.
    Forced,
}

/// Formats each node, and returns whether all commands have succeeded.
fn format_all(cluster: &Cluster, mode: Mode) -> bool {
    let accepted = match mode {
        Mode::Strict | Mode::Default => String::new(),
        Mode::Forced => all_codes(),
    };
    let run = |member| {
        let command = cluster.format_command(member, mode == Mode::Strict);
        cluster
            .home
            .bash(&format!("KRABKA_FORMAT_IGNORE={accepted} {command}"))
    };
    cluster
        .members
        .iter()
        .map(run)
        .filter(|output| output.exit != 0)
        .count()
        == 0
}

/// A case whose format is invalid, so that no consent helps.
struct NothingToStart {
    passes_kafkas_tool: bool,
}

#[derive(Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is the answer of one judge"
)]
struct Row {
    case: Case,
    passes_strict: bool,
    passes_default: bool,
    passes_kafkas_tool: bool,
    /// Whether `check` accepts the commands of all nodes together.
    passes_check: bool,
    failure: Option<Failure>,
}

impl Row {
    fn is_missed(&self) -> bool {
        self.passes_strict && self.failure.is_some()
    }

    /// Returns whether each node's format would be valid in some other cluster.
    /// docs/reference/format.md states these limits.
    fn needs_other_nodes(&self) -> bool {
        let Case {
            roles,
            quorum,
            sasl,
            ..
        } = self.case;
        let lacks_brokers_user = matches!(
            sasl,
            Sasl::NoUser | Sasl::OtherMechanism | Sasl::OtherPassword
        );
        match roles {
            Roles::OneCombined => false,
            Roles::ControllerAndBroker => lacks_brokers_user,
            Roles::ThreeCombined => {
                matches!(quorum, Quorum::AllStandalone | Quorum::AllJoin)
            }
        }
    }

    fn is_refused_wrongly(&self) -> bool {
        !(self.passes_strict && self.passes_default) && self.failure.is_none()
    }
}

fn print_kafkas_refusals(rows: &[Row], not_started: &[NothingToStart]) {
    let refused = || rows.iter().filter(|row| !row.passes_kafkas_tool);
    let failing = refused().filter(|row| row.failure.is_some()).count();
    let working = refused().count() - failing;
    let others = not_started.iter().filter(|case| !case.passes_kafkas_tool);
    println!(
        "Kafka's tool refuses {failing} of the clusters that fail, {working} of those that work, \
         and {} of the {} that are invalid",
        others.count(),
        not_started.len()
    );
}

#[test]
#[ignore = "starts about fifty clusters: make test-nodes SUITE=starts"]
fn strict_refuses_the_formats_whose_cluster_fails_and_no_others() {
    let filter = env::var("KRABKA_FORMAT_CASES").unwrap_or_default();
    let mut cases = Case::pairwise(&Release::FETCHED.map(Release::version));
    cases.retain(|case| {
        filter
            .split(',')
            .any(|word| case.labels().join(" ").contains(word))
    });
    let mut rows = Vec::new();
    let mut not_started = Vec::new();
    for release in Release::FETCHED {
        let mut runner = Runner::new(release);
        for case in cases.iter().filter(|case| case.kafka == release.version()) {
            let name = case.labels().join(" ");
            let row = match runner.run_case(*case) {
                Ok(row) => row,
                Err(refused) => {
                    let passes = refused.passes_kafkas_tool;
                    println!("{name}: invalid, Kafka's tool passes {passes}");
                    not_started.push(refused);
                    continue;
                }
            };
            let result = row.failure.as_deref().unwrap_or("works");
            println!(
                "{name}: strict passes {}, default passes {}, check passes {}, {result}",
                row.passes_strict, row.passes_default, row.passes_check
            );
            rows.push(row);
        }
    }
    let failing = rows.iter().filter(|row| row.failure.is_some()).count();
    let missed: Vec<&Row> = rows.iter().filter(|row| row.is_missed()).collect();
    let refused: Vec<&Row> = rows.iter().filter(|row| row.is_refused_wrongly()).collect();
    println!(
        "--strict passes {} of {failing} clusters that fail, and refuses {} of {} that work",
        missed.len(),
        refused.len(),
        rows.len() - failing
    );
    let by_default = rows.iter().filter(|row| !row.passes_default);
    let caught = by_default.filter(|row| row.failure.is_some()).count();
    println!("The default refuses {caught} of the {failing} clusters that fail");
    print_kafkas_refusals(&rows, &not_started);
    let mut wrong = refused;
    wrong.extend(missed.into_iter().filter(|row| !row.needs_other_nodes()));
    assert!(wrong.is_empty(), "{wrong:#?}");
}
