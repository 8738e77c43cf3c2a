//! Runs trials on several real nodes in parallel, since a trial mostly waits.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::{env, thread};

use krabka_format_kafka_tests::release::Release;

use crate::node_runner::NodeRunner;

/// A trial computes for about a fifth of its time, so this many keep two cores busy.
const DEFAULT_WORKERS: usize = 8;

/// Does `work` for each item, and returns the results in the same order. The variable `JUDGES` sets
/// the number of workers.
pub(crate) fn map<T: Sync, R: Send>(
    release: Release,
    items: &[T],
    work: impl Fn(&mut NodeRunner, &T) -> R + Sync,
) -> Vec<R> {
    let workers =
        env::var("JUDGES").map_or(DEFAULT_WORKERS, |number| number.parse().expect("JUDGES"));
    let next = AtomicUsize::new(0);
    let worker = || {
        let mut runner = NodeRunner::new(release);
        let mut results = Vec::new();
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            let Some(item) = items.get(index) else {
                return results;
            };
            results.push((index, work(&mut runner, item)));
        }
    };
    let mut results: Vec<(usize, R)> = thread::scope(|scope| {
        let threads: Vec<_> = (0..items.len().min(workers))
            .map(|_| scope.spawn(worker))
            .collect();
        threads
            .into_iter()
            .flat_map(|thread| thread.join().unwrap())
            .collect()
    });
    results.sort_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}
