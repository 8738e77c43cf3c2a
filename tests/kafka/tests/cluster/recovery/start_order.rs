//! The orders in which nodes start after a restore.

use std::env;
use std::thread::sleep;
use std::time::Duration;

use krabka_format_tests::random::Random;

use crate::base::Baseline;

/// Longer than `broker.session.timeout.ms`, and than `controller.quorum.fetch.timeout.ms`.
pub(super) const PAST_TIMEOUTS: Duration = Duration::from_secs(8);

/// Within each group of nodes, the order and the pauses are random.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    /// The empty nodes start first. As a majority, they serve, and fence the survivors.
    RestoredFirst,
    /// The survivors try to elect a leader before the empty nodes start.
    SurvivorsFirst,
    Mixed,
}

impl Order {
    pub(super) const ALL: [Self; 3] = [Self::RestoredFirst, Self::SurvivorsFirst, Self::Mixed];
}

/// Returns a generator that depends only on the seed and on this text.
pub(super) fn random_for(name: &str) -> Random {
    let seed = env::var("KRABKA_FORMAT_SEED").map_or(1, |seed| seed.parse::<u64>().unwrap());
    Random::new(seed << 32 | u64::from(crc32c::crc32c(name.as_bytes())))
}

impl Baseline {
    /// Starts all nodes, and returns their order for the table.
    pub(super) fn start_in(&mut self, order: Order, restored: &[u32]) -> String {
        let random = &mut random_for(&format!("{} {order:?} {restored:?}", self.name()));
        let mut others = self.cluster.nodes();
        others.retain(|id| !restored.contains(id));
        let groups = match order {
            Order::RestoredFirst => [restored.to_vec(), others],
            Order::SurvivorsFirst => [others, restored.to_vec()],
            Order::Mixed => [Vec::new(), self.cluster.nodes()],
        };
        let [first, second] = groups;
        let mut started = self.launch_shuffled(first, random);
        if !started.is_empty() && !second.is_empty() {
            let voters = restored
                .iter()
                .filter(|id| self.cluster.voters.contains(id));
            if order == Order::RestoredFirst && voters.count() > 1 {
                self.cluster.start(restored);
            }
            sleep(PAST_TIMEOUTS);
            started.push("…".into());
        }
        started.extend(self.launch_shuffled(second, random));
        self.cluster.start(&self.cluster.nodes());
        started.join(" ")
    }

    fn launch_shuffled(&mut self, mut ids: Vec<u32>, random: &mut Random) -> Vec<String> {
        let mut started = Vec::new();
        while !ids.is_empty() {
            if !started.is_empty() {
                sleep(Duration::from_millis(random.below(2500) as u64));
            }
            let id = ids.remove(random.below(ids.len() as u64));
            self.cluster.launch(&[id]);
            started.push(id.to_string());
        }
        started
    }
}
