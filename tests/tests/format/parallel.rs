//! Several nodes of one machine that are formatted at the same time.

use std::thread;

use krabka_format_tests::command_line::{CLUSTER, invocation};
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite.case("parallel_nodes_share_a_new_parent", new_parent)
}

fn new_parent(context: &Context) {
    for round in 0..10 {
        let formats = [1, 2, 3].map(|node| {
            let flags = format!("--kafka-version 4.3.1 -N -t {CLUSTER} --node-id {node}");
            invocation(
                context,
                &format!("{flags} --log-dir @/{round}/kafka/node-{node}"),
            )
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
