//! Starts the nodes of `tests/data/starts/cases.txt`, and compares what they do with the table.

use std::process::Command;
use std::{env, fs};

use krabka_format_kafka_tests::cluster::{Client, Host, Phase, ports, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::kept_logs::{HEALTHY, SavedLogs};
use krabka_format_tests::starts::{Case, CaseDirectory, Keys, Outcome, SECRET, cases};
use serde_json::json;
use tempfile::TempDir;

/// The ports of the table.
const PORTS: [u16; 8] = [19092, 19093, 19094, 19095, 29092, 29093, 29094, 29095];

/// The timeouts of a broker or a client. An expected failure gets the short one, and has to show
/// its cause in the log.
const LONG_TIMEOUT_MS: u32 = 90_000;
const SHORT_TIMEOUT_MS: u32 = 8_000;

/// The JVMs of one release, and a key for TLS.
struct Runner {
    release: Release,
    host: Host,
    client: Client,
    key: String,
    certificate: String,
    directory: TempDir,
    logs: SavedLogs,
}

impl Runner {
    fn new(release: Release, logs: SavedLogs) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let store = directory.path().join("key.p12");
        let mut keytool = Command::new("keytool");
        keytool.args(["-genkeypair", "-alias", "node", "-keyalg", "EC"]);
        keytool.args(["-dname", "CN=node", "-ext", "san=ip:127.0.0.1"]);
        let command = keytool
            .args(["-storepass", SECRET, "-keystore"])
            .arg(&store);
        assert!(command.output().unwrap().status.success());
        let mut client = Client::start_program(release, directory.path(), "Trial");
        let pem = json!({"store": store, "password": SECRET});
        let pem = client.succeed(&json!({}), "pem", pem);
        let [key, certificate] = serde_json::from_value(pem).unwrap();
        Self {
            release,
            host: Host::new(release, &directory.path().join("host.log")),
            client,
            key,
            certificate,
            directory,
            logs,
        }
    }

    fn prepare<'a>(&self, case: &'a Case) -> CaseDirectory<'a> {
        let mut replaced = PORTS
            .map(|port| (format!(":{port}"), format!(":{}", ports::free())))
            .to_vec();
        replaced.push(("$KEY".into(), self.key.clone()));
        replaced.push(("$CERTIFICATE".into(), self.certificate.clone()));
        let directory = CaseDirectory::new(case, self.release.version(), replaced);
        let store = fs::read(self.directory.path().join("key.p12")).unwrap();
        directory.home.write("key.p12", store);
        let pem = format!("{}\n{}\n", self.key, self.certificate);
        directory.home.write("key.pem", pem);
        directory.home.write("jwks.json", r#"{"keys": []}"#);
        directory
    }

    /// Returns whether all nodes become ready.
    fn start(&mut self, nodes: Vec<Keys>, timeout_ms: u32) -> bool {
        for mut keys in nodes {
            let timeout = "initial.broker.registration.timeout.ms";
            keys.insert(timeout.into(), timeout_ms.to_string());
            keys.insert("log.cleaner.enable".into(), "false".into());
            self.host.start(&keys);
        }
        until("the end of the start", || match self.host.phase() {
            Phase::Starting => None,
            phase => Some(phase == Phase::Ready),
        })
    }

    /// Runs the client action `trial`, and returns its error.
    fn run_client(
        &mut self,
        directory: &CaseDirectory<'_>,
        trial: Option<&str>,
        timeout_ms: u32,
    ) -> Option<String> {
        let (address, protocol) = match trial? {
            "login" => ("127.0.0.1:19094", "SASL_PLAINTEXT"),
            "handshake" => ("127.0.0.1:19094", "SSL"),
            _ => ("127.0.0.1:19092", "PLAINTEXT"),
        };
        let login = format!("$PLAIN required username=admin password={SECRET};");
        let config = json!({
            "bootstrap.servers": directory.substitute(address),
            "security.protocol": protocol,
            "sasl.mechanism": "PLAIN",
            "sasl.jaas.config": directory.substitute(&login),
            "ssl.truststore.type": "PEM",
            "ssl.truststore.certificates": self.certificate,
            "linger.ms": 0,
            "request.timeout.ms": timeout_ms,
            "default.api.timeout.ms": timeout_ms,
            "delivery.timeout.ms": timeout_ms,
            "max.block.ms": timeout_ms,
        });
        let refusal = self.client.call(&config, trial?, json!({})).err()?;
        Some(refusal.to_string())
    }

    /// Returns how the nodes, and `doctor` on their disk, differ from the table.
    fn differences(&mut self, case: &Case) -> Vec<String> {
        let directory = self.prepare(case);
        let recorded = case.outcome(self.release.version());
        let mut trial = case.trial;
        if let Some(earlier) = &case.earlier {
            self.host.set_jaas_file(None);
            let is_ready = self.start(directory.write(earlier), LONG_TIMEOUT_MS);
            assert!(is_ready, "{}: {}", case.name, self.host.log());
            assert_eq!(
                self.run_client(&directory, trial.take(), LONG_TIMEOUT_MS),
                None
            );
            self.host.stop();
        }
        let nodes = directory.write(&case.nodes);
        let mut differences: Vec<String> = directory.doctor_mismatch().into_iter().collect();
        let jaas = case.jaas.map(|_| directory.home.path().join("jaas.conf"));
        self.host.set_jaas_file(jaas.as_deref());
        if let Some((name, value)) = case.property {
            self.host
                .set_property(name, Some(&directory.substitute(value)));
        }
        let (node_timeout, client_timeout) = match recorded {
            Outcome::Starts => (LONG_TIMEOUT_MS, LONG_TIMEOUT_MS),
            Outcome::StartsBut(_) => (LONG_TIMEOUT_MS, SHORT_TIMEOUT_MS),
            Outcome::Fails(_) => (SHORT_TIMEOUT_MS, LONG_TIMEOUT_MS),
        };
        let is_ready = self.start(nodes, node_timeout);
        let error = self.run_client(&directory, trial.filter(|_| is_ready), client_timeout);
        let expected_codes = if is_ready {
            vec![HEALTHY]
        } else {
            case.codes()
        };
        self.logs.keep(case.name, &expected_codes, &self.host.log());
        let output = self.host.log() + error.as_deref().unwrap_or_default();
        self.host.stop();
        if let Some((name, _)) = case.property {
            self.host.set_property(name, None);
        }
        let agrees = match recorded {
            Outcome::Starts => is_ready && error.is_none(),
            Outcome::StartsBut(text) => error.is_some() && output.contains(text),
            Outcome::Fails(text) => !is_ready && output.contains(text),
        };
        println!(
            "{} {}: ready {is_ready}, as recorded {agrees}",
            self.release, case.name
        );
        if !agrees {
            let is_error = |line: &&str| line.contains("Exception") || line.contains("ERROR");
            let errors: Vec<&str> = output.lines().filter(is_error).take(8).collect();
            let name = case.name;
            let errors = errors.join("\n");
            differences.push(format!("{name}: not {recorded:?}: {error:?}\n{errors}"));
        }
        differences
    }
}

fn assert_as_recorded(table: &str, release: Release, is_chosen: impl Fn(&str) -> bool) {
    let mut chosen = cases();
    chosen.retain(|case| is_chosen(case.name));
    assert!(!chosen.is_empty());
    let mut runner = Runner::new(release, SavedLogs::new(&format!("{table}-{release}")));
    let differences = chosen.iter().flat_map(|case| runner.differences(case));
    let count = differences.inspect(|text| println!("{text}")).count();
    assert_eq!(count, 0, "{release} differs from the table");
    runner.logs.score().assert_acceptable();
}

fn is_selected(name: &str) -> bool {
    let names = env::var("KRABKA_FORMAT_CASES").unwrap_or_default();
    names.split(',').any(|start| name.starts_with(start))
}

#[test]
fn sample_cases_match_the_table() {
    let sample = [
        "sasl-file",
        "sasl-without-semicolon",
        "tls-key-absent",
        "authorizer-sasl",
    ];
    assert_as_recorded("sample", Release::V4_4_0, |name| sample.contains(&name));
}

#[test]
#[ignore = "starts about a hundred nodes: make test-nodes SUITE=starts"]
fn all_cases_match_the_table_on_3_9() {
    assert_as_recorded("starts", Release::V3_9_1, is_selected);
}

#[test]
#[ignore = "starts about a hundred nodes: make test-nodes SUITE=starts"]
fn all_cases_match_the_table_on_4_4() {
    assert_as_recorded("starts", Release::V4_4_0, is_selected);
}

#[test]
#[ignore = "needs older releases: make test-nodes SUITE=starts"]
fn only_releases_before_3_7_demand_more_in_sync_replicas_than_there_are() {
    for release in [Release::V3_6_2, Release::V3_7_2] {
        assert_as_recorded("starts", release, |name| name == "transactions-two-in-sync");
    }
}
