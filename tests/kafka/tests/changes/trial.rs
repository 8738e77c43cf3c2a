//! Applies edits to one cluster, and compares the verdict of `check` with what the nodes do.

use std::env;
use std::process::Command;

use krabka_format_tests::forms::binary;
use krabka_format_tests::random::Random;
use serde_json::{Value, json};

use crate::deployment::{Deployment, Software, USER};
use crate::edits::{ADD_LISTENER, Edit, NEW_PASSWORD, Step, TUNINGS};
use crate::running::{Machine, Order};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Passes,
    Warning,
    Error,
}

#[expect(
    clippy::needless_pass_by_value,
    reason = "each test builds its deployment in place"
)]
pub(crate) fn run(old: Deployment, edits: &[Edit]) {
    let seed = env::var("KRABKA_FORMAT_SEED").map_or(161, |seed| seed.parse().unwrap());
    let mut random = Random::new(seed);
    let machine = &mut Machine::new();
    machine.found(&old);
    let mut wrong = Vec::new();
    for edit in edits {
        let mut new = old.clone();
        new.tuning.push(TUNINGS[random.below(TUNINGS.len() as u64)]);
        (edit.change)(&mut new, random.below(old.nodes.len() as u64));
        let (verdict, rules) = judge(machine, &old, &new);
        let outcome = restart(machine, &old, &new);
        let step = edit
            .step
            .filter(|_| outcome.is_err() && old.software != Software::Krabka);
        let after_step = step.map(|step| follow(step, machine, &old, &new));
        let row = format!(
            "{:?}, {} {:?} | {} | {verdict:?} {rules:?} | {outcome:?} | after the step: {after_step:?}",
            old.software,
            old.nodes.len(),
            old.quorum,
            edit.name
        );
        println!("{row}");
        let is_right = match verdict {
            Verdict::Passes => outcome.is_ok(),
            Verdict::Warning => true,
            Verdict::Error => outcome.is_err(),
        };
        if !is_right || matches!(after_step, Some(Err(_))) {
            wrong.push(row);
        }
    }
    assert!(wrong.is_empty(), "seed {seed}:\n{}", wrong.join("\n"));
}

/// Returns what `--against` adds to a plain check, which has notes on the loopback addresses.
fn judge(machine: &Machine, old: &Deployment, new: &Deployment) -> (Verdict, Vec<String>) {
    old.write(&machine.path("old"), &machine.path("disks"));
    new.write(&machine.path("new"), &machine.path("disks"));
    let mut command = Command::new(binary());
    command.args(["check", "--json", "--against", "old", "new"]);
    let output = command.current_dir(machine.path("")).output().unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(report["comparedNodes"], old.nodes.len(), "{report}");
    let mut verdict = Verdict::Passes;
    let mut rules = Vec::new();
    for finding in report["findings"].as_array().unwrap() {
        let is_error = finding["severity"] == "error";
        let rule = finding["rule"]
            .as_str()
            .and_then(|it| it.strip_prefix("changes/"));
        assert!(
            rule.is_some() || !is_error,
            "the new version is invalid by itself: {finding}"
        );
        if rule.is_some() && verdict != Verdict::Error {
            verdict = if is_error {
                Verdict::Error
            } else {
                Verdict::Warning
            };
        }
        rules.extend(rule.map(String::from));
    }
    rules.dedup();
    (verdict, rules)
}

/// Returns the failure in the first order that has one.
fn restart(machine: &mut Machine, old: &Deployment, new: &Deployment) -> Result<(), String> {
    let has_new_nodes = new.nodes.len() > old.nodes.len();
    let mut orders = [Order::Together]
        .into_iter()
        .chain(has_new_nodes.then_some(Order::NewNodesFirst));
    orders.try_for_each(|order| {
        machine.reset_disks();
        machine
            .deploy((old, new), order, |_| ())
            .map_err(|failure| format!("{order:?}: {failure}"))
    })
}

/// Follows the advice of a finding, and then deploys the edit.
fn follow(
    step: Step,
    machine: &mut Machine,
    old: &Deployment,
    new: &Deployment,
) -> Result<(), String> {
    machine.reset_disks();
    let (call, members) = match step {
        Step::SetPassword => (
            "upsertScram",
            json!({"user": USER, "mechanism": "SCRAM-SHA-256", "password": NEW_PASSWORD}),
        ),
        Step::RaiseKraftVersion => (
            "updateFeature",
            json!({"feature": "kraft.version", "level": 1, "type": "UPGRADE"}),
        ),
        Step::AddListenerFirst => return rename_in_steps(machine, old),
    };
    machine.deploy((old, old), Order::Together, |machine| {
        drop(machine.call(old, call, members));
    })?;
    machine.deploy((old, new), Order::Together, |_| ())
}

/// Each step has to pass `check`, and to work.
fn rename_in_steps(machine: &mut Machine, old: &Deployment) -> Result<(), String> {
    let mut added = old.clone();
    (ADD_LISTENER.change)(&mut added, 0);
    let mut preferred = added.clone();
    preferred.listener_names.reverse();
    for (before, after) in [(old, &added), (&added, &preferred)] {
        if let (Verdict::Error, rules) = judge(machine, before, after) {
            return Err(format!("check refuses a step: {rules:?}"));
        }
        machine.deploy((before, after), Order::Together, |_| ())?;
    }
    Ok(())
}
