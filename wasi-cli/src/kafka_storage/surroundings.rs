//! What `doctor` knows about a node beside its keys. It runs where the node does.

use krabka_format_core::config::Surroundings;
use zeroize::Zeroizing;

use super::Call;

/// The variables from which Java and `kafka-run-class.sh` take options. A later option wins.
const JAVA_OPTIONS: [&str; 10] = [
    "JAVA_TOOL_OPTIONS",
    "JDK_JAVA_OPTIONS",
    "KAFKA_HEAP_OPTS",
    "KAFKA_JVM_PERFORMANCE_OPTS",
    "KAFKA_GC_LOG_OPTS",
    "KAFKA_JMX_OPTS",
    "KAFKA_LOG4J_OPTS",
    "KAFKA_OPTS",
    "EXTRA_ARGS",
    "_JAVA_OPTIONS",
];

pub(super) fn of_this_machine(call: &Call<'_>) -> Surroundings {
    let options = JAVA_OPTIONS.into_iter().filter_map(call.variables);
    let options = Zeroizing::new(options.collect::<Vec<String>>());
    let mut surroundings = Surroundings::default();
    surroundings.java_options = Some(Zeroizing::new(options.join(" ")));
    surroundings.reads_files = true;
    surroundings
}
