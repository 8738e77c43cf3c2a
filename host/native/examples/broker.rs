//! What a krabka broker with a static quorum does at each start: it formats its new log directories,
//! and runs the boot checks.
//!
//! The only dependencies are `krabka-format-formatter` and `krabka-format-native`, so the broker
//! compiles no argument parser, YAML parser or WebAssembly runtime.
//!
//! ```text
//! cargo run -p krabka-format-native --example broker -- CLUSTER_ID NODE_ID METADATA_DIR [LOG_DIR...]
//! ```
#![expect(clippy::print_stdout, reason = "it is a program")]

use krabka_format_formatter::Error;
use krabka_format_formatter::boot::{self, BootSettings, Node};
use krabka_format_formatter::format::{self, RunOptions, Settings};
use krabka_format_formatter::ids::NodeId;
use krabka_format_native::{NativeFilesystem, ThisProcess};

const USAGE: &str = "usage: broker CLUSTER_ID NODE_ID METADATA_DIR [LOG_DIR...]";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut arguments = std::env::args().skip(1);
    let cluster_id = arguments.next().ok_or(USAGE)?;
    let node_id = NodeId::new(arguments.next().ok_or(USAGE)?.parse()?)?;
    let metadata_directory = arguments.next().ok_or(USAGE)?;
    let config = BootSettings::new(metadata_directory, arguments, node_id);

    let node = start(&cluster_id, &config).map_err(|error| error.to_string())?;
    for directory in &node.directories {
        println!("{} {}", directory.directory_id, directory.path);
    }
    Ok(())
}

fn start(cluster_id: &str, config: &BootSettings) -> Result<Node, Error> {
    let mut platform = ThisProcess::new(NativeFilesystem);

    let mut paths = vec![config.metadata_log_directory.clone()];
    paths.extend_from_slice(&config.log_directories);
    let request = Settings::new(paths, config.node_id)
        .with_cluster_id(cluster_id.parse()?)
        .with_ignore_formatted(true)
        .check()?;
    format::run(&request, &RunOptions::default(), &mut platform, &mut |_| {})?;

    let node = boot::run(config, &mut platform, &mut |step| println!("{step}"))?;
    Ok(node)
}

#[test]
fn a_restart_keeps_the_ids_and_another_cluster_is_refused() {
    const CLUSTER_ID: &str = "MkU3OEVBNTcwNTJENDM2Qg";
    let disks = tempfile::tempdir().unwrap();
    let path = |name: &str| format!("{}/{name}", disks.path().display());
    let config = BootSettings::new(path("metadata"), [path("data")], NodeId::new(1).unwrap());

    let first = start(CLUSTER_ID, &config).unwrap();
    assert_eq!(first.cluster_id.to_string(), CLUSTER_ID);
    assert_eq!(first.directories.len(), 2);
    let second = start(CLUSTER_ID, &config).unwrap();
    assert_eq!(second.directories, first.directories);

    let refused = start("5L6g3nShT-eMCtK--X86sw", &config).unwrap_err();
    assert_eq!(refused.code().unwrap().name(), "cluster-id-mismatch");
}
