//! `restore verify`: checks that every node has applied the current plan.
//!
//! A node that starts on its old metadata could form a quorum or lead with stale data. The operator
//! is therefore told to start the cluster only when each node has a receipt or may be absent.
//! Only the kit is read.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::shown::{Shown, counted, joined};

use super::answer::{Answer, restore_command};
use super::checksums::content_id;
use super::error::KitError;
use super::schema::Plan;
use super::store::{DELETE_RECORDS, FACTS, JAR, Kit, SCRIPT, verify_file};
use super::{absent_nodes, format_nodes};
use crate::remedy::command_with;
use crate::repair::Machine;

/// The number of unavailable topics that the text names. The JSON lists all.
const MAX_SHOWN_TOPICS: usize = 20;

pub(super) fn run(
    path: &str,
    absent: &BTreeSet<i32>,
    machine: &Machine<'_>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    let kit = Kit::open(path, machine)?;
    let plan = kit.plan()?;
    verify_file(&kit.folder, SCRIPT, &plan.script, u64::MAX)?;
    for (name, checksum) in [(JAR, &plan.jar), (FACTS, &plan.facts)] {
        if let Some(checksum) = checksum {
            verify_file(&kit.folder, name, checksum, u64::MAX)?;
        }
    }
    let id = content_id(&plan);
    answer.plan_id = Some(id.clone());
    answer.awaited_nodes = kit.nodes_without_receipt(&plan)?;
    absent_nodes::check(&plan, absent)?;
    require_receipts(path, &plan, absent, answer)?;
    if absent.is_empty() {
        answer.add_summary(format!(
            "Every node has a receipt for plan {id}, valid for its next start only."
        ));
    } else {
        answer.add_summary(format!(
            "Every node except {} has a receipt for plan {id}, valid for its next start only.",
            format_nodes(absent.iter().copied())
        ));
        answer.absent_nodes.extend(absent);
        answer.unavailable_partitions = absent_nodes::unavailable_partitions(&plan, absent);
        describe_unavailable(answer);
    }
    let has_probable_starts = plan.has_probable_starts;
    add_start_steps(path, plan, absent, answer);
    if has_probable_starts {
        add_deletion_step(path, answer);
    }
    Ok(())
}

fn require_receipts(
    path: &str,
    plan: &Plan,
    absent: &BTreeSet<i32>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    let awaited: BTreeSet<i32> = answer.awaited_nodes.iter().copied().collect();
    if awaited.is_subset(absent) {
        return Ok(());
    }
    let missing = format_nodes(awaited.difference(absent).copied());
    answer.add_next_step(
        format!("Apply the plan on {missing}, and copy the kit back from there:"),
        restore_command("apply", path),
    );
    let could_be_absent = &awaited | absent;
    if absent_nodes::check(plan, &could_be_absent).is_ok() {
        answer.add_next_step(
            format!("Or, to start the cluster before replacing {missing}:"),
            command_with(
                "krabka-format restore verify",
                path,
                &absent_flag(&could_be_absent),
            ),
        );
    }
    Err(KitError::ReceiptsMissing(missing))
}

fn describe_unavailable(answer: &mut Answer) {
    let topics = &answer.unavailable_partitions;
    let mut names: Vec<String> = topics
        .iter()
        .take(MAX_SHOWN_TOPICS)
        .map(|(topic, partitions)| format!("{} ({})", Shown(topic), partitions.len()))
        .collect();
    if topics.len() > MAX_SHOWN_TOPICS {
        names.push(format!(
            "{} more topics",
            topics.len().saturating_sub(MAX_SHOWN_TOPICS)
        ));
    }
    let text = match topics.values().map(Vec::len).sum::<usize>() {
        0 => "No partition needs an absent node as its leader.".into(),
        count => format!(
            "Unavailable until the absent nodes start: {}, in {}. --json lists each partition.",
            counted(count, "partition", "partitions"),
            joined(names)
        ),
    };
    answer.add_summary(text);
    answer.add_summary(
        "A partition with fewer running replicas than min.insync.replicas rejects writes with \
         acks=all. Groups and transactions stall if their internal partition cannot be written.",
    );
}

fn add_start_steps(path: &str, plan: Plan, absent: &BTreeSet<i32>, answer: &mut Answer) {
    if let Some(text) = plan.configuration {
        answer.add_next_step(text, None);
    }
    if plan.clients_wait {
        let text = "Stop all clients, or block their access to the brokers, until the script \
                    says that they may run. Partitions may have lost records, and consumers \
                    would skip new ones.";
        answer.add_next_step(text, None);
    }
    let starting = format_nodes(
        plan.node_plans
            .into_keys()
            .filter(|id| !absent.contains(id)),
    );
    let finish = |flags: &str| {
        command_with(
            "sh",
            &join(path, SCRIPT),
            &format!("--bootstrap-server HOST:PORT {flags}"),
        )
    };
    if absent.is_empty() {
        answer.add_next_step(
            format!("Start {starting}, in any order. Then run this until it exits with 0:"),
            finish(""),
        );
        return;
    }
    answer.add_next_step(
        format!(
            "Start {starting}, in any order. Then run this, which exits with 3 while work is left \
             for absent nodes:"
        ),
        finish(&absent_flag(absent)),
    );
    answer.add_next_step(
        "Keep this kit. Before an absent node first starts, apply the plan on its empty \
         directories instead of formatting them. The other nodes can keep running:",
        restore_command("apply", path),
    );
    answer.add_next_step("Once all nodes run, finish the restore:", finish(""));
}

/// This step follows `finish.sh`. Kafka deletes only below the high watermark, which may lag until
/// the replicas are in sync.
fn add_deletion_step(path: &str, answer: &mut Answer) {
    let text = format!(
        "Deleted records may be back in the partitions that {DELETE_RECORDS} lists. Keep a \
         partition in that file only if you know that its records below the offset were deleted, \
         because this step cannot be undone. Then delete the records again, before consumers \
         start and before you remove the kit:"
    );
    let command = command_with(
        "kafka-delete-records.sh --bootstrap-server HOST:PORT --offset-json-file",
        &join(path, DELETE_RECORDS),
        "",
    );
    answer.add_next_step(text, command);
}

fn absent_flag(nodes: &BTreeSet<i32>) -> String {
    let ids: Vec<String> = nodes.iter().map(i32::to_string).collect();
    format!("--absent-nodes {}", ids.join(","))
}
