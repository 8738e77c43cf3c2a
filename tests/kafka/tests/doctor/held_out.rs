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
    /// The node is not well, and the findings say so, and where its records are.
    Named,
    /// The node is not well, and the findings lack one of these.
    Missed,
    Harmed,
}

fn untreated(one: &Recovery) -> Verdict {
    one.before
        .as_ref()
        .expect("the table has no counts")
        .verdict()
}

fn score(one: &Recovery) -> Score {
    let is_lost = one
        .judgement
        .faults
        .iter()
        .any(|fault| fault.property == Property::ServedOrNamed);
    match (untreated(one), one.after.verdict()) {
        _ if !one.harms().is_empty() => Score::Harmed,
        (Verdict::Starts, Verdict::Starts) => Score::Healthy,
        // No consumer reads Kafka's own topics, so the model answers for them.
        (_, Verdict::Starts) if one.judgement.after.serves_all() => {
            if one.judgement.used_flag {
                Score::CuredWithTheFlag
            } else {
                Score::Cured
            }
        }
        _ if is_lost || one.is_silent() => Score::Missed,
        _ => Score::Named,
    }
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn no_remedy_does_harm() {
    let all = Recovery::all(Row::selected(Row::all("unseen")), Moment::AtOnce);
    let mut right = 0;
    let mut scores = BTreeMap::<Score, usize>::new();
    for one in &all {
        let is_right =
            Verdict::parse(one.judgement.followed.first.verdict()) == Some(untreated(one));
        right += usize::from(is_right);
        *scores.entry(score(one)).or_default() += 1;
        let verdict = if is_right { "right" } else { "wrong" };
        println!(
            "{}: verdict {verdict}, {:?}",
            one.row.accident.name,
            score(one)
        );
        let others = one
            .judgement
            .faults
            .iter()
            .filter(|fault| !fault.property.violation_is_harmful());
        for fault in others.map(ToString::to_string).chain(one.harms()) {
            println!("    {fault}");
        }
    }
    println!("{right} of {} verdicts are right; {scores:?}", all.len());
    assert!(!scores.contains_key(&Score::Harmed));
}
