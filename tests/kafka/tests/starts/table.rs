//! Starts the nodes of `tests/data/starts/cases.txt`, and compares what they do with the table.

use std::process::Command;
use std::{env, fs};

use krabka_format_kafka_tests::cluster::{Client, Host, Phase, ports, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::kept_logs::{HEALTHY, KeptLogs};
use krabka_format_tests::starts::{Case, CaseDirectory, Keys, Outcome, SECRET, cases};
use serde_json::json;
use tempfile::TempDir;

/// The ports of the table.
const PORTS: [u16; 8] = [19092, 19093, 19094, 19095, 29092, 29093, 29094, 29095];

/// How long a broker or a client tries. What is recorded as a failure gets less time, and has to
/// show its cause in the log.
const PATIENT_MS: u32 = 90_000;
const IMPATIENT_MS: u32 = 8_000;

/// The JVMs of one release, and a key for TLS.
struct Judge {
    release: Release,
    host: Host,
    client: Client,
    key: String,
    certificate: String,
    directory: TempDir,
    kept: KeptLogs,
}

impl Judge {
    fn new(release: Release, kept: KeptLogs) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let store = directory.path().join("key.p12");
        let mut keytool = Command::new("keytool");
        keytool.args(["-genkeypair", "-alias", "node", "-keyalg", "EC"]);
        keytool.args(["-dname", "CN=node", "-ext", "san=ip:127.0.0.1"]);
        let made = keytool
            .args(["-storepass", SECRET, "-keystore"])
            .arg(&store);
        assert!(made.output().unwrap().status.success());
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
            kept,
        }
    }

    fn site<'a>(&self, case: &'a Case) -> CaseDirectory<'a> {
        let mut replaced = PORTS
            .map(|port| (format!(":{port}"), format!(":{}", ports::free())))
            .to_vec();
        replaced.push(("$KEY".into(), self.key.clone()));
        replaced.push(("$CERTIFICATE".into(), self.certificate.clone()));
        let site = CaseDirectory::new(case, self.release.version(), replaced);
        let store = fs::read(self.directory.path().join("key.p12")).unwrap();
        site.home.write("key.p12", store);
        let pem = format!("{}\n{}\n", self.key, self.certificate);
        site.home.write("key.pem", pem);
        site.home.write("jwks.json", r#"{"keys": []}"#);
        site
    }

    /// Returns whether all nodes become ready.
    fn start(&mut self, nodes: Vec<Keys>, patience_ms: u32) -> bool {
        for mut keys in nodes {
            let timeout = "initial.broker.registration.timeout.ms";
            keys.insert(timeout.into(), patience_ms.to_string());
            keys.insert("log.cleaner.enable".into(), "false".into());
            self.host.start(&keys);
        }
        until("the end of the start", || match self.host.phase() {
            Phase::Starting => None,
            phase => Some(phase == Phase::Ready),
        })
    }

    /// Lets a client work, and returns its error.
    fn work(
        &mut self,
        site: &CaseDirectory<'_>,
        trial: Option<&str>,
        patience_ms: u32,
    ) -> Option<String> {
        let (address, protocol) = match trial? {
            "login" => ("127.0.0.1:19094", "SASL_PLAINTEXT"),
            "handshake" => ("127.0.0.1:19094", "SSL"),
            _ => ("127.0.0.1:19092", "PLAINTEXT"),
        };
        let login = format!("$PLAIN required username=admin password={SECRET};");
        let config = json!({
            "bootstrap.servers": site.substitute(address),
            "security.protocol": protocol,
            "sasl.mechanism": "PLAIN",
            "sasl.jaas.config": site.substitute(&login),
            "ssl.truststore.type": "PEM",
            "ssl.truststore.certificates": self.certificate,
            "linger.ms": 0,
            "request.timeout.ms": patience_ms,
            "default.api.timeout.ms": patience_ms,
            "delivery.timeout.ms": patience_ms,
            "max.block.ms": patience_ms,
        });
        let refusal = self.client.call(&config, trial?, json!({})).err()?;
        Some(refusal.to_string())
    }

    /// Returns how the nodes, and `doctor` on their disk, differ from the table.
    fn differences(&mut self, case: &Case) -> Vec<String> {
        let site = self.site(case);
        let recorded = case.outcome(self.release.version());
        let mut trial = case.trial;
        if let Some(earlier) = &case.earlier {
            self.host.name_jaas_file(None);
            let is_ready = self.start(site.write(earlier), PATIENT_MS);
            assert!(is_ready, "{}: {}", case.name, self.host.log());
            assert_eq!(self.work(&site, trial.take(), PATIENT_MS), None);
            self.host.stop();
        }
        let nodes = site.write(&case.nodes);
        let mut differences: Vec<String> = site.doctor_mismatch().into_iter().collect();
        let jaas = case.jaas.map(|_| site.home.path().join("jaas.conf"));
        self.host.name_jaas_file(jaas.as_deref());
        if let Some((name, value)) = case.property {
            self.host.set_property(name, Some(&site.substitute(value)));
        }
        let (of_node, of_client) = match recorded {
            Outcome::Starts => (PATIENT_MS, PATIENT_MS),
            Outcome::StartsBut(_) => (PATIENT_MS, IMPATIENT_MS),
            Outcome::Fails(_) => (IMPATIENT_MS, PATIENT_MS),
        };
        let is_ready = self.start(nodes, of_node);
        let error = self.work(&site, trial.filter(|_| is_ready), of_client);
        let planted = if is_ready {
            vec![HEALTHY]
        } else {
            case.codes()
        };
        self.kept.keep(case.name, &planted, &self.host.log());
        let said = self.host.log() + error.as_deref().unwrap_or_default();
        self.host.stop();
        if let Some((name, _)) = case.property {
            self.host.set_property(name, None);
        }
        let agrees = match recorded {
            Outcome::Starts => is_ready && error.is_none(),
            Outcome::StartsBut(text) => error.is_some() && said.contains(text),
            Outcome::Fails(text) => !is_ready && said.contains(text),
        };
        println!(
            "{} {}: ready {is_ready}, as recorded {agrees}",
            self.release, case.name
        );
        if !agrees {
            let is_trouble = |line: &&str| line.contains("Exception") || line.contains("ERROR");
            let trouble: Vec<&str> = said.lines().filter(is_trouble).take(8).collect();
            let name = case.name;
            let trouble = trouble.join("\n");
            differences.push(format!("{name}: not {recorded:?}: {error:?}\n{trouble}"));
        }
        differences
    }
}

fn assert_as_recorded(table: &str, release: Release, is_chosen: impl Fn(&str) -> bool) {
    let mut chosen = cases();
    chosen.retain(|case| is_chosen(case.name));
    assert!(!chosen.is_empty());
    let mut judge = Judge::new(release, KeptLogs::new(&format!("{table}-{release}")));
    let differences = chosen.iter().flat_map(|case| judge.differences(case));
    let count = differences.inspect(|text| println!("{text}")).count();
    assert_eq!(count, 0, "{release} differs from the table");
    judge.kept.score().assert_acceptable();
}

fn is_asked_for(name: &str) -> bool {
    let names = env::var("KRABKA_FORMAT_CASES").unwrap_or_default();
    names.split(',').any(|start| name.starts_with(start))
}

#[test]
fn a_sample_does_what_is_recorded() {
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
fn all_do_what_is_recorded_on_3_9() {
    assert_as_recorded("starts", Release::V3_9_1, is_asked_for);
}

#[test]
#[ignore = "starts about a hundred nodes: make test-nodes SUITE=starts"]
fn all_do_what_is_recorded_on_4_4() {
    assert_as_recorded("starts", Release::V4_4_0, is_asked_for);
}

#[test]
#[ignore = "needs older releases: make test-nodes SUITE=starts"]
fn only_releases_before_3_7_demand_more_in_sync_replicas_than_there_are() {
    for release in [Release::V3_6_2, Release::V3_7_2] {
        assert_as_recorded("starts", release, |name| name == "transactions-two-in-sync");
    }
}
