//! Counts the kept and the resurrected records that real nodes serve for `tests/data/backups`.
//!
//! `ACCIDENTS='aged- root-'` chooses the rows whose names begin so.

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::{BackupCase, ExpectedRecovery};

use crate::node_runner::NodeRunner;
use crate::recovery::Scene;
use crate::served_records::Census;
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
    used_flag: bool,
    is_harmed: bool,
    /// The differences from the right answer.
    faults: Vec<String>,
}

impl Score {
    fn of(judge: &mut NodeRunner, case: &BackupCase) -> Self {
        let row = &case.row;
        let scene = Scene::of(judge, row);
        let operator = case.operator(judge.operator(&scene.disk));
        let mut score = Self {
            faults: case.check_diagnosis(&operator.run_doctor()),
            ..Self::default()
        };
        if case.expected == ExpectedRecovery::Untouched {
            println!(
                "{}: no remedy to try, so no node was started; {:?}",
                row.accident.name, score.faults
            );
            return score;
        }
        let judgement = case.run_remedies(&operator);
        score.faults.extend(case.check_recovery(&judgement));
        let after = scene.census(judge, row);
        score.served = after.served.len();
        score.missing = after.missing.len();
        score.used_flag = judgement.used_flag;
        let has_extra = !after.extra().is_empty();
        // Only an imperfect result raises the question whether the remedies are to blame.
        if judgement.followed.rounds == 0 {
            score.compare_with_table(case, &after);
        } else if case.records.as_deref() == Some("fails") {
            score.resurrected = after.extra().len();
        } else if has_extra || score.missing > 0 {
            let before = Scene::of(judge, row).census(judge, row);
            score.compare_with_table(case, &before);
            score.lost = before.served.difference(&after.served).count();
            score.resurrected = after.extra().difference(&before.extra()).count();
        }
        // The consumer compares offsets. The model also sees a foreign record at a known offset.
        score.is_harmed = score.lost > 0
            || score.resurrected > 0 && !score.used_flag
            || judgement
                .faults
                .iter()
                .any(|fault| fault.property.violation_is_harmful());
        let may_have_extra = score.used_flag && case.expected != ExpectedRecovery::Consent;
        if case.expected != ExpectedRecovery::Partial
            && (score.missing > 0 || has_extra && !may_have_extra)
        {
            score.faults.push(format!("the node {after}"));
        }
        println!(
            "{} ({:?}): {}; {score:?}",
            row.accident.name,
            case.expected,
            figures(&after)
        );
        score
    }

    fn compare_with_table(&mut self, case: &BackupCase, untreated: &Census) {
        let measured = figures(untreated);
        if let Some(recorded) = &case.records
            && *recorded != measured
        {
            self.faults
                .push(format!("the table has {recorded}, the node {measured}"));
        }
    }

    fn is_right(&self) -> bool {
        !self.is_harmed && self.faults.is_empty()
    }
}

/// Words a census as the tables do.
fn figures(census: &Census) -> String {
    match census.stop {
        Some(_) => "fails".into(),
        None => format!("{}+{}", census.served.len(), census.extra().len()),
    }
}

fn scores(table: &str) -> Vec<Score> {
    let mut cases = BackupCase::selected(table);
    // A judge stays the other user, so the rows of root come last.
    cases.sort_by_key(|case| case.row.needs_root());
    let all = workers::each(Release::V4_3_1, &cases, |judge, case| {
        if case.row.needs_root() {
            judge.become_user();
        }
        Score::of(judge, case)
    });
    let sum = |number: fn(&Score) -> usize| all.iter().map(number).sum::<usize>();
    println!(
        "{} cases: {} right, {} with the flag, {} harmed; records: {} served, {} missing, \
         {} lost by a remedy, {} resurrected without the flag and {} with it",
        all.len(),
        sum(|score| score.is_right().into()),
        sum(|score| score.used_flag.into()),
        sum(|score| score.is_harmed.into()),
        sum(|score| score.served),
        sum(|score| score.missing),
        sum(|score| score.lost),
        sum(|score| if score.used_flag {
            0
        } else {
            score.resurrected
        }),
        sum(|score| if score.used_flag {
            score.resurrected
        } else {
            0
        }),
    );
    all
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn measured_cases_have_their_answers() {
    assert!(scores("states").iter().all(Score::is_right));
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn unseen_cases_are_not_harmed() {
    assert!(!scores("unseen").iter().any(|score| score.is_harmed));
}
