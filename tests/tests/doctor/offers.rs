//! Tests which repair `doctor` offers for each accident in `tests/data/misplaced/cases.tsv`.
//!
//! The answers are model-labelled, from INV-11, INV-13 and the evidence that
//! `docs/internals/misplaced-records.md` requires. The column `expected` lists claims, separated by
//! `;`. A claim that begins with `!` must be false.
//!
//! | claim | holds if |
//! |---|---|
//! | `CODE CONSEQUENCE OFFER` | a finding matches; `*` matches anything |
//! | `says TEXT` | the output has this text |
//!
//! An offer is `plain`, `consent` for `--accept-old-records`, `loss` for `--accept-loss`, or `none`.
//! The script in the column `after` must succeed once the offered repair has run.

use krabka_format_tests::doctor::{findings, json};
use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden::{self, shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

use crate::misplaced_records::run_command;

/// The functions of the table's scripts. `was` has the disks from before the accident.
const FUNCTIONS: &str = r#"
offset() { printf %020d "$1"; }
recreate() { mkdir "$1"; cp "was/$1/partition.metadata" "$1"; : > "$1/$(offset 0).log"; }
same() { test "$(cksum "$1"/*.log)" = "$(cd was; cksum "$1"/*.log)"; }
gone() { test ! -e "$1"; }
"#;

struct Accident {
    archive: String,
    script: String,
    expected: String,
    after: Option<String>,
}

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for row in golden::text("misplaced/cases.tsv").lines().skip(1) {
        let [name, archive, script, expected, after] = row.split('\t').collect::<Vec<_>>()[..]
        else {
            panic!("{row}");
        };
        let accident = Accident {
            archive: archive.into(),
            script: script.into(),
            expected: expected.into(),
            after: (after != "-").then(|| after.into()),
        };
        let requirement = if script.contains("chown") {
            require_root("only root can change owners")
        } else {
            Ok(())
        };
        suite = suite.case_requiring(
            &requirement,
            &[Form::Native],
            "only this form repairs",
            &name.replace('-', "_"),
            move |context| accident.check(context),
        );
    }
    suite
}

impl Accident {
    fn check(&self, context: &Context) {
        let run = |script: &str| shell(&format!("{FUNCTIONS}{script}"), context.dir());
        unpack(&self.archive, context.dir());
        run(&format!("mkdir was; cp -a d1 d2 was; {}", self.script));
        let answer = if self.script.contains("server.properties") {
            json(context, &["-c", "server.properties"])
        } else {
            json(context, &["d1", "d2"])
        };
        for claim in self.expected.split("; ") {
            let positive = claim.trim_start_matches('!');
            let is_expected = positive == claim;
            assert_eq!(holds(positive, &answer), is_expected, "{claim}: {answer:#}");
        }
        if let Some(after) = &self.after {
            run_command(context, offered_command(&answer));
            run(after);
        }
    }
}

fn holds(claim: &str, answer: &Value) -> bool {
    if let Some(text) = claim.strip_prefix("says ") {
        return answer.to_string().contains(text);
    }
    let pattern: Vec<&str> = claim.split(' ').collect();
    assert_eq!(pattern.len(), 3, "{claim}");
    findings(answer).iter().any(|finding| {
        let text = |name: &str| finding[name].as_str().unwrap();
        let actual = [text("code"), text("consequence"), offer(finding)];
        let mut pairs = pattern.iter().zip(actual);
        pairs.all(|(wanted, actual)| *wanted == "*" || *wanted == actual)
    })
}

fn offer(finding: &Value) -> &'static str {
    let offers = [
        ("command", "plain"),
        ("oldRecordsCommand", "consent"),
        ("lossCommand", "loss"),
    ];
    let found = offers.iter().find(|(field, _)| finding[field].is_string());
    found.map_or("none", |(_, offer)| offer)
}

/// Returns the command for all plain repairs, or else the first one that needs consent.
fn offered_command(answer: &Value) -> &Value {
    let with = |field| findings(answer).iter().map(move |finding| &finding[field]);
    let mut commands = [&answer["command"]]
        .into_iter()
        .chain(with("command"))
        .chain(with("oldRecordsCommand"));
    commands.find(|command| command.is_string()).unwrap()
}
