//! `restore` and `quorum` on the disks of `tests/data/cold-clusters`. The suite `recovery` starts
//! the nodes too. `legacy` tests `--restore-from`.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests look at the real file system, beside the program under test"
)]

mod absent_nodes;
mod crashes;
mod finish_script;
mod forecast;
mod legacy;
mod operator_mistakes;
mod records;
mod released;
mod replica_comparison;

use krabka_format_tests::golden::unpack;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::Home;
use serde_json::Value;

/// Nodes 0 and 2 are left, and node 2 has lost its tail.
const ONE_LOST: &str = "volume-lost1-torn2-4.3.1";
const POWER_CUT: &str = "volume-lost9-torn2-4.3.1";

struct Site(Home);

impl Site {
    fn of(archive: &str) -> Self {
        let site = Self(Home::with_version("4.3.1"));
        unpack(&format!("cold-clusters/{archive}.tar.gz"), site.0.path());
        site.shell("find . -name '*index' -size +1M -exec truncate -s 0 {} +");
        site
    }

    /// Runs a script that must succeed. `collect N…` and `apply N…` use the directories `nN`.
    #[track_caller]
    fn shell(&self, script: &str) -> String {
        let ran = self.0.bash(&format!(
            r#"set -e; restore() {{ krabka-format restore "$@"; }}
            collect() {{ for n; do restore collect kit n$n; done; }}
            apply() {{ for n; do restore apply kit --node-id $n n$n; done; }}
            {script}"#
        ));
        ran.assert_output(0, "").stdout.clone()
    }

    fn ask(&self, command: &str, arguments: &str) -> Value {
        let ran = self
            .0
            .bash(&format!("krabka-format {command} {arguments} --json"));
        assert_valid(command, &ran.json());
        ran.json()
    }

    fn files(&self) -> String {
        self.shell("find n? -printf '%p %s %T@ %m\\n' | sort")
    }

    /// Asserts that a command is refused, and changes no node.
    #[track_caller]
    fn refuses(&self, arguments: &str, code: &str, words: &str) {
        let (before, answer) = (self.files(), self.ask("restore", arguments));
        assert_eq!(answer["error"]["code"], code, "{arguments}: {answer:#}");
        assert!(
            answer["error"]["message"].to_string().contains(words),
            "{answer:#}"
        );
        assert_eq!(self.files(), before, "{arguments}");
    }
}
