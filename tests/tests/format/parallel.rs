//! Several nodes of one machine that are formatted at the same time.

use std::thread;

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, invocation};
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(suite, [parallel_nodes_share_a_new_parent,])
}

fn parallel_nodes_share_a_new_parent(context: &Context) {
    for round in 0..10 {
        let formats = [1, 2, 3].map(|node| {
            let flags = format!("--kafka-version 4.3.1 -N -t {CLUSTER} --node-id {node}");
            let line = format!("{flags} --log-dir @/{round}/kafka/node-{node}");
            invocation(context, &line)
        });
        thread::scope(|scope| {
            for format in &formats {
                scope.spawn(|| {
                    format.run().assert_code(0);
                });
            }
        });
    }
}
