//! The commands that answer a question, and the flags for scripts.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite changes files that a run wrote"
)]

mod advice;
mod broker;
mod check;
mod confined;
mod doctor;
mod doctor_findings;
mod elsewhere;
mod examples;
mod features;
mod founding;
mod front_door;
mod info;
mod joiners;
mod kafka_disks;
mod kafka_layout;
mod kafka_version;
mod krabka_version;
mod logs;
mod net;
mod newer_kafka;
mod one_answer;
mod pasted;
mod quorum;
mod released;
mod repair;
mod reruns;
mod restoring;
mod scripts;
mod tasks;
mod terminal;
mod used_disks;
mod warnings;

use std::process::ExitCode;

use krabka_format_tests::forms::{Form, Invocation, Run};
use krabka_format_tests::suite::{Context, Suite};

/// The cluster id that the cases share.
const CLUSTER: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

/// The tables with hundreds of states, or with large disks.
const SLOW_TABLES: [&str; 4] = ["more", "random", "used-states", "used-more"];

/// Returns the name of a case that goes through a table of recorded states. `make test SLOW=yes` runs
/// the cases whose names begin with `slow_`.
fn name_of_table(case: &str, table: &str) -> String {
    let name = format!("{case}_{}", table.replace('-', "_"));
    if SLOW_TABLES.contains(&table) {
        return format!("slow_{name}");
    }
    name
}

/// Runs a command line, in which `@/` stands for the directory of the case.
fn typed(context: &Context, line: &str) -> Run {
    invocation(context, line).run()
}

fn invocation(context: &Context, line: &str) -> Invocation {
    let words = line.split_whitespace().chain(["--codes"]);
    let words: Vec<String> = words
        .map(|word| word.replace("@/", &context.path("")))
        .collect();
    context.invocation(&words)
}

/// Returns the codes on standard error, except that of a runtime that cannot sync directories.
fn codes(run: &Run) -> Vec<&str> {
    let lines = run.stderr.lines();
    let codes = lines.filter_map(|line| Some(line.strip_suffix(']')?.rsplit_once('[')?.1));
    codes
        .filter(|code| *code != "directories-not-synced")
        .collect()
}

fn main() -> ExitCode {
    [
        advice::cases,
        broker::cases,
        check::cases,
        confined::cases,
        doctor::cases,
        doctor_findings::cases,
        quorum::cases,
        examples::cases,
        features::cases,
        founding::cases,
        front_door::cases,
        info::cases,
        joiners::cases,
        kafka_disks::cases,
        kafka_layout::cases,
        kafka_version::cases,
        krabka_version::cases,
        logs::cases,
        net::cases,
        newer_kafka::cases,
        one_answer::cases,
        pasted::cases,
        released::cases,
        repair::cases,
        reruns::cases,
        elsewhere::cases,
        restoring::cases,
        scripts::cases,
        tasks::cases,
        terminal::cases,
        used_disks::cases,
        warnings::cases,
    ]
    .into_iter()
    .fold(Suite::sampled_in(&Form::FOREIGN), |suite, cases| {
        cases(suite)
    })
    .run()
}
