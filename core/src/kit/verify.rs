//! `restore verify`: whether every node has applied the plan.

use alloc::format;

use super::answer::{Answer, command};
use super::checksums::id_of;
use super::error::KitError;
use super::nodes;
use super::store::{Kit, SCRIPT, require};
use crate::filesystem::join;
use crate::remedy::command_with;
use crate::repair::Machine;

pub(super) fn run(path: &str, machine: &Machine<'_>, answer: &mut Answer) -> Result<(), KitError> {
    let kit = Kit::open(path, machine)?;
    let plan = kit.plan()?;
    require(&kit.folder, SCRIPT, &plan.script, u64::MAX)?;
    let id = answer.plan_id.insert(id_of(&plan)).clone();
    answer.awaited_nodes = kit.awaited(&plan)?;
    if !answer.awaited_nodes.is_empty() {
        let awaited = nodes(answer.awaited_nodes.iter().copied());
        answer.then(
            format!("Apply the plan on {awaited}, and copy the kit back from there:"),
            command("apply", path),
        );
        return Err(KitError::ReceiptsMissing(awaited));
    }
    answer.say(format!(
        "Every node has a receipt of plan {id}. It holds for their next start, and no later one."
    ));
    if let Some(text) = plan.configuration {
        answer.then(text, None);
    }
    if plan.clients_wait {
        let text = "Stop all clients, or keep them from the brokers, until the script says that they may \
                    run. Partitions may have lost records, and consumers would skip new ones.";
        answer.then(text, None);
    }
    let text = format!(
        "Start {}, in any order. Then run this until it exits with 0:",
        nodes(plan.parts.into_keys())
    );
    answer.then(
        text,
        command_with("sh", &join(path, SCRIPT), "--bootstrap-server HOST:PORT"),
    );
    Ok(())
}
