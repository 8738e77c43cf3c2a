//! The `server.properties` of a node that is both broker and controller.

use crate::storage::KafkaHome;

/// The cluster id in [`FORMAT`].
pub const ID: &str = "4L6g3nShT-eMCtK--X86sw";

/// Formats the node of `server.properties`.
pub const FORMAT: &str = "kafka-storage format -t 4L6g3nShT-eMCtK--X86sw -c server.properties";

/// The settings of a combined node, except those of the quorum.
pub const COMBINED: &str = "process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
controller.listener.names=CONTROLLER
log.dirs=d1
";

/// The setting for a static quorum.
pub const STATIC: &str = "controller.quorum.voters=1@localhost:9093\n";

/// The setting for a dynamic quorum.
pub const DYNAMIC: &str = "controller.quorum.bootstrap.servers=localhost:9093\n";

/// Returns a mock Kafka 4.3.1 installation whose `server.properties` ends with `lines`.
pub fn node(lines: &[&str]) -> KafkaHome {
    let home = KafkaHome::with_version("4.3.1");
    home.write("server.properties", [COMBINED, &lines.concat()].concat());
    home
}
