//! Tests restores from a node that stopped long before the others, while clients keep running.
//! Records written after it stopped are lost, but none that is acknowledged after the restore.

use krabka_format_kafka_tests::release::Release;

use super::steps;
use super::{Disaster, Order};
use crate::base::Baseline;
use crate::cluster::{Quorum, Roles, VOTERS};
use crate::ledger::History;
use crate::live_clients::LiveClients;

impl Baseline {
    /// Lets the other nodes give out leader epochs and producer ids that the survivor never sees.
    fn make_stale(&mut self, survivor: u32) -> LiveClients {
        self.start_and_sync();
        LiveClients::prepare(&self.cluster);
        self.ledger.wait_until_in_sync(&self.cluster, &|_| true);
        self.cluster.kill(&[survivor]);
        let others = Disaster::OnlySurvivor(survivor).lost_nodes();
        self.ledger.wait_for_isr(&self.cluster, &others);
        self.cluster.stop(&others);
        self.cluster.start(&others);
        self.ledger.wait_for_isr(&self.cluster, &others);
        let (clients, _lost_records) = LiveClients::start(&self.cluster);
        self.cluster.kill(&VOTERS);
        clients
    }

    fn restore_with(&mut self, clients: &mut LiveClients, flags: &str, order: Order) -> String {
        let restored = steps::restore(&self.cluster, flags);
        let starts = self.start_and_finish(order, &restored);
        format!("{}, started {starts}", self.assert_clients_resume(clients))
    }

    fn restore_from_stale(&mut self, survivor: u32, order: Order) -> String {
        let mut clients = self.make_stale(survivor);
        steps::lose_disks(&self.cluster, Disaster::OnlySurvivor(survivor));
        self.restore_with(&mut clients, "", order)
    }

    /// The second restore is from a restored node. The third is from the backup before the first, so
    /// no disk shows what the clients have seen.
    fn three_restores(&mut self) -> String {
        let mut clients = self.make_stale(3);
        let before = self.ledger.contents();
        steps::lose_disks(&self.cluster, Disaster::OnlySurvivor(3));
        self.restore_with(&mut clients, "", Order::Mixed);
        self.cluster.kill(&VOTERS);
        self.cluster.run("mv aside/kept/n3 aside/first");

        steps::lose_disks(&self.cluster, Disaster::OnlySurvivor(1));
        let second = self.restore_with(&mut clients, "", Order::Mixed);
        self.cluster.kill(&VOTERS);

        self.cluster.run("rm -r n3; mv aside/first n3");
        self.ledger.reset_to(before);
        steps::lose_disks(&self.cluster, Disaster::OnlySurvivor(3));
        let third = self.restore_with(&mut clients, "--earlier-restores 2", Order::Mixed);
        format!("second: {second}; third: {third}")
    }
}

fn each_survivor(release: Release, quorum: Quorum) {
    let mut base = Baseline::new(release, Roles::Combined, quorum, History::Killed);
    for (survivor, order) in [(1, Order::RestoredFirst), (2, Order::SurvivorsFirst)] {
        let name = format!("Stale({survivor}), {order:?}");
        base.trial(&name, |base| base.restore_from_stale(survivor, order));
    }
    base.trial("Stale(3), ThreeRestores", Baseline::three_restores);
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn loses_no_new_record_on_3_9_1() {
    each_survivor(Release::V3_9_1, Quorum::Dynamic);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn loses_no_new_record_on_4_4_0() {
    each_survivor(Release::V4_4_0, Quorum::Static);
}

impl Baseline {
    /// Adds the trial that CI runs.
    pub(crate) fn with_live_clients(mut self) -> Self {
        self.trial("Stale(2), Mixed", |base| {
            base.restore_from_stale(2, Order::Mixed)
        });
        self
    }
}
