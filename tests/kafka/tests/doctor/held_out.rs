//! Scores `doctor` on held-out accidents, which were written down before it was run on them.

use std::collections::BTreeMap;

use krabka_format_tests::accidents::{Property, Row};

use crate::recovery::{Moment, Recovery};
use crate::table::Verdict;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Score {
    /// The node needed no remedy.
    Healthy,
    Cured,
    CuredWithTheFlag,
    /// The node is unhealthy. The findings report that, and locate its records.
    Named,
    /// The node is unhealthy, and the findings lack one of these.
    Missed,
    Harmed,
}

fn unrepaired_verdict(trial: &Recovery) -> Verdict {
    trial
        .before
        .as_ref()
        .expect("the table has no counts")
        .verdict()
}

fn score(trial: &Recovery) -> Score {
    let is_lost = trial
        .outcome
        .violations
        .iter()
        .any(|fault| fault.property == Property::ServedOrReported);
    match (unrepaired_verdict(trial), trial.after.verdict()) {
        _ if !trial.harms().is_empty() => Score::Harmed,
        (Verdict::Starts, Verdict::Starts) => Score::Healthy,
        // No consumer reads Kafka's own topics, so the model checks them.
        (_, Verdict::Starts) if trial.outcome.after.serves_all() => {
            if trial.outcome.accepted_old_records {
                Score::CuredWithTheFlag
            } else {
                Score::Cured
            }
        }
        _ if is_lost || trial.is_undetected() => Score::Missed,
        _ => Score::Named,
    }
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn no_remedy_does_harm() {
    let all = Recovery::run_all(Row::selected(Row::all("unseen")), Moment::AtOnce);
    let mut correct = 0;
    let mut scores = BTreeMap::<Score, usize>::new();
    for trial in &all {
        let is_correct = Verdict::parse(trial.outcome.remedies.first.verdict())
            == Some(unrepaired_verdict(trial));
        correct += usize::from(is_correct);
        *scores.entry(score(trial)).or_default() += 1;
        let verdict = if is_correct { "right" } else { "wrong" };
        println!(
            "{}: verdict {verdict}, {:?}",
            trial.row.accident.name,
            score(trial)
        );
        let others = trial
            .outcome
            .violations
            .iter()
            .filter(|fault| !fault.property.violation_is_harmful());
        for fault in others.map(ToString::to_string).chain(trial.harms()) {
            println!("    {fault}");
        }
    }
    println!("{correct} of {} verdicts are right; {scores:?}", all.len());
    assert!(!scores.contains_key(&Score::Harmed));
}
