//! Counts the outcomes of many accidents, and prints each failure as a script that reproduces it.

use std::collections::BTreeMap;

use krabka_format_tests::accidents::{Accident, Property, RemedyOutcome, Violation};

#[derive(Debug, Default)]
pub(crate) struct Tally {
    all: usize,
    /// The accidents that take batches out of service, and leave all of them on the disks.
    recoverable: usize,
    recovered: usize,
    /// The accidents that are recovered only with `--accept-old-records`.
    with_flag: Vec<String>,
    harmed: usize,
    /// The number of accidents, by the rounds of commands that they took.
    rounds: BTreeMap<usize, usize>,
    violations: BTreeMap<Property, usize>,
    failed: Vec<String>,
}

impl Tally {
    /// Prints a failure at once. All but its commands are comments, so that it can be pasted.
    pub(crate) fn add(&mut self, accident: &Accident, outcome: &RemedyOutcome) {
        let RemedyOutcome {
            before,
            after,
            remedies: followed,
            violations: faults,
            accepted_old_records,
        } = outcome;
        let is_recoverable = before.has_all_batches() && !before.serves_all();
        self.all += 1;
        self.recoverable += usize::from(is_recoverable);
        self.recovered += usize::from(is_recoverable && outcome.is_recovered());
        if *accepted_old_records && outcome.is_recovered() {
            self.with_flag.push(accident.name.clone());
        }
        let is_harmful = |fault: &Violation| fault.property.violation_is_harmful();
        self.harmed += usize::from(faults.iter().any(is_harmful));
        *self.rounds.entry(followed.rounds).or_default() += 1;
        if faults.is_empty() {
            if is_recoverable && !outcome.is_recovered() && std::env::var_os("UNCURED").is_some() {
                println!("\n{accident}# only named: {}", followed.last);
            }
            return;
        }
        let mut lines = vec![
            format!("at first: {}", followed.first),
            format!("after {} rounds: {}", followed.rounds, followed.last),
        ];
        let fatal = after.prediction.fatal_entry.iter();
        lines.extend(fatal.map(|path| format!("{path} stops the node")));
        for fault in faults {
            *self.violations.entry(fault.property).or_default() += 1;
            lines.push(fault.to_string());
        }
        println!("\n{accident}# {}", lines.join("\n# "));
        self.failed.push(accident.name.clone());
    }

    pub(crate) fn finish(self, title: &str) {
        let Self {
            all,
            recoverable,
            recovered,
            with_flag,
            harmed,
            rounds,
            violations: faults,
            failed,
        } = self;
        println!(
            "\n{all} {title}: {} failed, {harmed} harmed; fully cured: {recovered} of the \
             {recoverable} sick disks that have all records; by rounds: {rounds:?}; \
             violations: {faults:?}",
            failed.len()
        );
        println!("{} cured with the flag: {with_flag:?}", with_flag.len());
        assert!(failed.is_empty(), "{}", failed.join(" "));
    }
}
