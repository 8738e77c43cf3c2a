//! Counts the kept and the resurrected records that real nodes serve for `tests/data/backups`.
//!
//! `ACCIDENTS='aged- root-'` chooses the rows with these name prefixes.

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::{BackupCase, ExpectedRecovery};

use crate::node_runner::NodeRunner;
use crate::recovery::DamagedDisk;
use crate::served_records::ServedRecords;
use crate::workers;

/// The result of a case. The numbers count records.
#[derive(Debug, Default)]
struct Score {
    served: usize,
    missing: usize,
    /// Served without the remedies, and not with them.
    lost: usize,
    /// Old or foreign, and served only with the remedies.
    resurrected: usize,
    accepted_old_records: bool,
    is_harmed: bool,
    /// The differences from the expected result.
    violations: Vec<String>,
}

impl Score {
    fn measure(runner: &mut NodeRunner, case: &BackupCase) -> Self {
        let row = &case.row;
        let damaged = DamagedDisk::new(runner, row);
        let operator = case.operator(runner.operator(&damaged.disk));
        let mut score = Self {
            violations: case.check_diagnosis(&operator.run_doctor()),
            ..Self::default()
        };
        if case.expected == ExpectedRecovery::Untouched {
            println!(
                "{}: no remedy to try, so no node was started; {:?}",
                row.accident.name, score.violations
            );
            return score;
        }
        let outcome = case.run_remedies(&operator);
        score.violations.extend(case.check_recovery(&outcome));
        let after = damaged.read_records(runner, row);
        score.served = after.served.len();
        score.missing = after.missing.len();
        score.accepted_old_records = outcome.accepted_old_records;
        let has_extra = !after.extra().is_empty();
        // Only an imperfect result raises the question whether the remedies are to blame.
        if outcome.remedies.rounds == 0 {
            score.compare_with_table(case, &after);
        } else if case.records.as_deref() == Some("fails") {
            score.resurrected = after.extra().len();
        } else if has_extra || score.missing > 0 {
            let before = DamagedDisk::new(runner, row).read_records(runner, row);
            score.compare_with_table(case, &before);
            score.lost = before.served.difference(&after.served).count();
            score.resurrected = after.extra().difference(&before.extra()).count();
        }
        // The consumer compares offsets. The model also sees a foreign record at a known offset.
        score.is_harmed = score.lost > 0
            || score.resurrected > 0 && !score.accepted_old_records
            || outcome
                .violations
                .iter()
                .any(|fault| fault.property.violation_is_harmful());
        let may_have_extra =
            score.accepted_old_records && case.expected != ExpectedRecovery::Consent;
        if case.expected != ExpectedRecovery::Partial
            && (score.missing > 0 || has_extra && !may_have_extra)
        {
            score.violations.push(format!("the node {after}"));
        }
        println!(
            "{} ({:?}): {}; {score:?}",
            row.accident.name,
            case.expected,
            table_cell(&after)
        );
        score
    }

    fn compare_with_table(&mut self, case: &BackupCase, unrepaired: &ServedRecords) {
        let measured = table_cell(unrepaired);
        if let Some(recorded) = &case.records
            && *recorded != measured
        {
            self.violations
                .push(format!("the table has {recorded}, the node {measured}"));
        }
    }

    fn is_correct(&self) -> bool {
        !self.is_harmed && self.violations.is_empty()
    }
}

/// Formats the counts as the tables do: `fails`, or `SERVED+EXTRA`.
fn table_cell(records: &ServedRecords) -> String {
    match records.stop {
        Some(_) => "fails".into(),
        None => format!("{}+{}", records.served.len(), records.extra().len()),
    }
}

fn scores(table: &str) -> Vec<Score> {
    let mut cases = BackupCase::selected(table);
    // A runner cannot switch back to root, so the rows that change its user come last.
    cases.sort_by_key(|case| case.row.needs_root());
    let all = workers::map(Release::V4_3_1, &cases, |runner, case| {
        if case.row.needs_root() {
            runner.become_user();
        }
        Score::measure(runner, case)
    });
    let sum = |number: fn(&Score) -> usize| all.iter().map(number).sum::<usize>();
    println!(
        "{} cases: {} right, {} with the flag, {} harmed; records: {} served, {} missing, \
         {} lost by a remedy, {} resurrected without the flag and {} with it",
        all.len(),
        sum(|score| score.is_correct().into()),
        sum(|score| score.accepted_old_records.into()),
        sum(|score| score.is_harmed.into()),
        sum(|score| score.served),
        sum(|score| score.missing),
        sum(|score| score.lost),
        sum(|score| if score.accepted_old_records {
            0
        } else {
            score.resurrected
        }),
        sum(|score| if score.accepted_old_records {
            score.resurrected
        } else {
            0
        }),
    );
    all
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn measured_cases_recover_as_expected() {
    assert!(scores("states").iter().all(Score::is_correct));
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn unseen_cases_are_not_harmed() {
    assert!(!scores("unseen").iter().any(|score| score.is_harmed));
}
