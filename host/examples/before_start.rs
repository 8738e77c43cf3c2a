//! What a supervisor does before each start of a node: it formats new disks, and starts no node that
//! would fail or lose records. The node is krabka, with a static quorum.
//!
//! ```text
//! cargo run --example before_start -- CLUSTER_ID NODE_ID LOG_DIR...
//! ```
#![expect(clippy::print_stdout, reason = "it is a program")]

use std::error::Error;
use std::process::ExitCode;

use krabka_format::doctor::{Question, Verdict};
use krabka_format::{GivenClusterId, NodeId, RunOptions, Settings, doctor, format};

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let usage = "usage: before_start CLUSTER_ID NODE_ID LOG_DIR...";
    let cluster_id: GivenClusterId = arguments.next().ok_or(usage)?.parse()?;
    let node_id = NodeId::new(arguments.next().ok_or(usage)?.parse()?)?;

    let mut question = Question::default();
    question.paths = arguments.collect();
    question.node_id = Some(node_id.get());
    question.cluster_id = Some(cluster_id.text.clone());
    let mut answer = doctor(&question);

    // A node that has lost its `meta.properties` fails too, but needs more than a format.
    if answer.exit_code == krabka_format::ExitCode::NotFormatted {
        let mut settings = Settings::new(question.paths.clone(), node_id);
        settings.cluster_id = Some(cluster_id);
        format(&settings.check()?, &RunOptions::default())?;
        println!("formatted");
        answer = doctor(&question);
    }

    println!("{}", answer.verdict.name());
    for finding in &answer.findings {
        println!("{}: {}", finding.code, finding.message);
    }
    Ok(match answer.verdict {
        Verdict::Starts => ExitCode::SUCCESS,
        _ => ExitCode::from(answer.exit_code.number()),
    })
}
