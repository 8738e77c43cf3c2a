//! Tests `restore` and `finish.sh` on real clusters.
//!
//! `audit` checks the random and the recorded disasters. The other trials may lose no ledger entry,
//! since each was acknowledged while a surviving replica was in sync. `KRABKA_FORMAT_SEED=7`
//! selects other disasters and start orders.

mod absent;
mod accidents;
mod audit;
mod backups;
mod decisions;
mod deleted_records;
mod edge_cases;
mod new_addresses;
mod out_of_sync;
mod production;
mod recorded;
mod released_kit;
mod stale;
mod start_order;
pub(crate) mod steps;
mod table;

use krabka_format_kafka_tests::cluster::until;
use serde_json::{Value, json};

pub(crate) use start_order::Order;

use crate::base::Baseline;
use crate::cluster::VOTERS;
use crate::live_clients::LiveClients;
use steps::RestoreResult;

/// The failure that makes a restore necessary.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Disaster {
    /// The other two voters lose their disks.
    OnlySurvivor(u32),
    AllControllersLost,
    /// Controller 1 and the last two brokers are left.
    MajorityAndBrokerLost,
    AddressesChanged,
}

impl Disaster {
    fn lost_nodes(self) -> Vec<u32> {
        match self {
            Self::OnlySurvivor(survivor) => {
                VOTERS.into_iter().filter(|id| *id != survivor).collect()
            }
            Self::AllControllersLost => VOTERS.into(),
            Self::MajorityAndBrokerLost => vec![2, 3, 4],
            Self::AddressesChanged => Vec::new(),
        }
    }
}

impl Baseline {
    /// Adds the trial of a whole recovery.
    pub(crate) fn recovery(mut self, disaster: Disaster, order: Order) -> Self {
        self.trial(&format!("{disaster:?}, {order:?}"), |base| {
            let restored = steps::restore_after(&mut base.cluster, disaster);
            base.start_and_verify(&restored, order)
        });
        self
    }

    /// Starts all nodes and runs `finish.sh`. Returns the start order.
    fn start_and_finish(&mut self, order: Order, restored: &RestoreResult) -> String {
        let starts = self.start_in(order, &restored.empty);
        steps::finish(&self.cluster, "--release-all");
        starts
    }

    fn start_and_verify(&mut self, restored: &RestoreResult, order: Order) -> String {
        let starts = self.start_and_finish(order, restored);
        format!("{}, started {starts}", self.assert_recovered(None))
    }

    /// Starts the cluster on its undamaged disks.
    pub(crate) fn start_and_sync(&mut self) {
        self.cluster.start(&self.cluster.nodes());
        self.ledger.wait_until_in_sync(&self.cluster, &|_| true);
    }

    /// Writes with the clients from before the restore and with new ones, and reads all back.
    fn assert_clients_resume(&mut self, clients: &mut LiveClients) -> String {
        self.ledger.wait_until_in_sync(&self.cluster, &|_| true);
        let (written, needs_restart) = clients.resume();
        self.ledger.add(&self.cluster, written.clone());
        let kept = self.assert_recovered(None);
        clients.wait_until_consumed(&written);
        let restarted = if needs_restart { "one" } else { "no" };
        format!(
            "{kept}, {} of them new, {restarted} client restarted",
            written.len()
        )
    }

    fn assert_recovered(&mut self, gone: Option<&str>) -> String {
        let kept = self.assert_no_loss(gone);
        until("three voters without lag", || {
            let voters = self.ledger.call(&self.cluster, "quorum", &json!({}));
            let ends = VOTERS.map(|id| voters[id.to_string()].get("end").and_then(Value::as_i64));
            ends.iter()
                .all(|end| *end > Some(0) && *end == ends[0])
                .then_some(())
        });
        let strays = "find n? -name '*-stray'";
        assert_eq!(self.cluster.run(strays), "");
        kept
    }
}
