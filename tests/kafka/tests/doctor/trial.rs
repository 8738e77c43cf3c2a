//! A real node on a recorded disk, which a test changes, diagnoses and starts step by step.

use std::thread::sleep;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::{DoctorOutput, Operator};
use krabka_format_tests::golden;

use crate::disk::{Disk, client_port};
use crate::node_runner::{NodeRunner, SETTLE_TIME};
use crate::remedy;

pub(crate) struct Trial {
    pub(crate) runner: NodeRunner,
    pub(crate) disk: Disk,
}

impl Trial {
    pub(crate) fn new(release: Release, archive: &str) -> Self {
        let trial = Self {
            runner: NodeRunner::new(release),
            disk: Disk::empty(),
        };
        golden::unpack(archive, trial.disk.path());
        trial.set("log.retention.ms", "-1");
        trial
    }

    pub(crate) fn shell(&self, command: &str) {
        golden::shell(command, self.disk.path());
    }

    pub(crate) fn set(&self, key: &str, value: &str) {
        self.shell(&format!(
            "sed -i -e '1i {key}={value}' -e '/^{key}=/d' server.properties"
        ));
    }

    pub(crate) fn operator(&self) -> Operator {
        Operator {
            config: Some("server.properties".into()),
            ..self.runner.operator(&self.disk)
        }
    }

    /// Runs the printed repairs, which must need only one round.
    pub(crate) fn run_repairs(&self) {
        let rounds = self.operator().follow_remedies();
        assert!(rounds.failures.is_empty(), "{:?}", rounds.failures);
        assert_eq!(rounds.rounds, 1);
    }

    #[track_caller]
    pub(crate) fn assert_verdict(&self, verdict: &str) -> DoctorOutput {
        let diagnosis = self.operator().run_doctor();
        assert_eq!(diagnosis.verdict(), verdict, "{diagnosis}");
        diagnosis
    }

    /// Starts the node, and returns its port for clients.
    pub(crate) fn start(&mut self) -> u16 {
        let port = client_port(&self.runner.start(&self.disk)[0]).unwrap();
        self.runner.assert_ready();
        sleep(SETTLE_TIME);
        port
    }

    pub(crate) fn start_and_stop(&mut self) {
        self.start();
        self.runner.host.stop();
    }

    /// Once the empty partitions have led, the returned disk looks like a backup, and needs consent.
    pub(crate) fn accept_old_records(&self) {
        let script = "while offer=$(krabka-format doctor -c server.properties |
            grep -m1 '^ *krabka-format repair --accept-old-records'); do $offer; done";
        remedy::run(&self.disk, script).unwrap();
    }
}
