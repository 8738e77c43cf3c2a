//! `restore verify`: checks that every node has applied the current plan.
//!
//! A node that starts on its old metadata could form a quorum or lead with stale data. The operator
//! is therefore told to start the cluster only when all receipts are present. Only the kit is read.

use alloc::format;

use krabka_format_formatter::filesystem::join;

use super::answer::{Answer, restore_command};
use super::checksums::content_id;
use super::error::KitError;
use super::format_nodes;
use super::store::{Kit, SCRIPT, verify_file};
use crate::remedy::command_with;
use crate::repair::Machine;

pub(super) fn run(path: &str, machine: &Machine<'_>, answer: &mut Answer) -> Result<(), KitError> {
    let kit = Kit::open(path, machine)?;
    let plan = kit.plan()?;
    verify_file(&kit.folder, SCRIPT, &plan.script, u64::MAX)?;
    let id = content_id(&plan);
    answer.plan_id = Some(id.clone());
    answer.awaited_nodes = kit.nodes_without_receipt(&plan)?;
    if !answer.awaited_nodes.is_empty() {
        let awaited = format_nodes(answer.awaited_nodes.iter().copied());
        answer.add_next_step(
            format!("Apply the plan on {awaited}, and copy the kit back from there:"),
            restore_command("apply", path),
        );
        return Err(KitError::ReceiptsMissing(awaited));
    }
    answer.add_summary(format!(
        "Every node has a receipt of plan {id}. It holds for their next start, and no later one."
    ));
    if let Some(text) = plan.configuration {
        answer.add_next_step(text, None);
    }
    if plan.clients_wait {
        let text = "Stop all clients, or keep them from the brokers, until the script says that they may \
                    run. Partitions may have lost records, and consumers would skip new ones.";
        answer.add_next_step(text, None);
    }
    let text = format!(
        "Start {}, in any order. Then run this until it exits with 0:",
        format_nodes(plan.node_plans.into_keys())
    );
    answer.add_next_step(
        text,
        command_with("sh", &join(path, SCRIPT), "--bootstrap-server HOST:PORT"),
    );
    Ok(())
}
