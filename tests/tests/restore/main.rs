//! `restore` and `quorum` on the disks of `tests/data/cold-clusters`. The suite `recovery` starts
//! the nodes too.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests look at the real file system, beside the program under test"
)]

mod absent_nodes;
mod crashes;
mod deleted_records;
mod finish_script;
mod forecast;
mod left_by_restore_from;
mod namesakes;
mod operator_mistakes;
mod records;
mod released;
mod replica_comparison;
mod salvage;
mod settings;

use krabka_format_tests::golden::unpack;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;
use serde_json::Value;

/// Nodes 0 and 2 are left, and node 2 has lost its tail.
const ONE_LOST: &str = "volume-lost1-torn2-4.3.1";
/// All three nodes are left, and node 2 has lost its tail.
const POWER_CUT: &str = "volume-lost9-torn2-4.3.1";

/// A temporary directory with the disks of a stopped cluster. Node N has the directory `nN`.
struct Cluster(KafkaHome);

impl Cluster {
    fn unpack(archive: &str) -> Self {
        Self::unpack_from("cold-clusters", archive)
    }

    fn unpack_from(folder: &str, archive: &str) -> Self {
        let cluster = Self(KafkaHome::with_version("4.3.1"));
        unpack(&format!("{folder}/{archive}.tar.gz"), cluster.0.path());
        cluster.shell("find . -name '*index' -size +1M -exec truncate -s 0 {} +");
        cluster
    }

    /// Runs a script that must succeed. `collect N…` and `apply N…` use the directories `nN`.
    #[track_caller]
    fn shell(&self, script: &str) -> String {
        let output = self.0.bash(&format!(
            r#"set -e; restore() {{ krabka-format restore "$@"; }}
            collect() {{ for n; do restore collect kit n$n; done; }}
            plan_with_old_records() {{
                restore plan kit $(restore plan kit 2>&1 | grep -o -e '--accept-old-records=.*' | cut -d' ' -f1) "$@"
            }}
            apply() {{ for n; do restore apply kit --node-id $n n$n; done; }}
            {script}"#
        ));
        output.assert_output(0, "").stdout.clone()
    }

    fn run_json(&self, command: &str, arguments: &str) -> Value {
        let line = format!("krabka-format {command} {arguments} --json");
        let answer = self.0.bash(&line).json();
        assert_valid(command, &answer);
        answer
    }

    fn restore_json(&self, arguments: &str) -> Value {
        self.run_json("restore", arguments)
    }

    /// Returns the output of `dump --state` for a node.
    fn state(&self, node: &str) -> Value {
        let command = format!("krabka-format dump --state --json {node}");
        self.0.bash(&command).json()
    }

    /// Lists the files of all nodes, with size, time and mode.
    fn files(&self) -> String {
        self.shell("find n? -printf '%p %s %T@ %m\\n' | sort")
    }

    /// Asserts that a command is refused, and changes no node.
    #[track_caller]
    fn assert_refused(&self, arguments: &str, code: &str, words: &str) {
        let before = self.files();
        let answer = self.restore_json(arguments);
        assert_eq!(answer["error"]["code"], code, "{arguments}: {answer:#}");
        assert!(
            answer["error"]["message"].to_string().contains(words),
            "{answer:#}"
        );
        assert_eq!(self.files(), before, "{arguments}");
    }
}
