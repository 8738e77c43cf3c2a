//! Runs trials on several real nodes in parallel, since a trial mostly waits.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::{env, thread};

use krabka_format_kafka_tests::release::Release;

use crate::node_runner::NodeRunner;

/// A trial computes for about a fifth of its time, so this many keep two cores busy.
const JUDGES: usize = 8;

/// Does `work` for each item, and returns the results in the same order. The variable `JUDGES`
/// sets the number of judges.
pub(crate) fn each<T: Sync, R: Send>(
    release: Release,
    items: &[T],
    work: impl Fn(&mut NodeRunner, &T) -> R + Sync,
) -> Vec<R> {
    let judges = env::var("JUDGES").map_or(JUDGES, |number| number.parse().expect("JUDGES"));
    let next = AtomicUsize::new(0);
    let worker = || {
        let mut judge = NodeRunner::new(release);
        let mut results = Vec::new();
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            let Some(item) = items.get(index) else {
                return results;
            };
            results.push((index, work(&mut judge, item)));
        }
    };
    let mut results: Vec<(usize, R)> = thread::scope(|scope| {
        let threads: Vec<_> = (0..items.len().min(judges))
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
