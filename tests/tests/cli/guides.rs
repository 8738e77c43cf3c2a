//! Tests that the commands of each guide print the output that the guide shows.

use std::fs;

use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::guide::{self, WORKSTATION};
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    let pages = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/guide")).unwrap();
    pages.fold(suite, |suite, page| {
        let path = page.unwrap().path();
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        suite.case_in(
            &[Form::Native],
            "a shell runs the installed program",
            &format!("guide_shows_its_output_{}", name.replace('-', "_")),
            move |context| {
                create_disks(context, &name);
                guide::run_guide(context, &guide::read(&name), copy_examples(&name));
            },
        )
    })
}

/// Creates the disks and logs of real nodes that a guide starts from.
fn create_disks(context: &Context, name: &str) {
    context.create(WORKSTATION);
    let workstation = context.dir().join(WORKSTATION);
    match name {
        "diagnose" => {
            node_state("partition-metadata-missing", &workstation);
            unpack("quorums/three-leader-killed.tar.gz", &workstation);
            unpack("kept-logs.tar.gz", context.dir());
            shell(
                "cp ../processes-4.4.0/other-node.* server.log",
                &workstation,
            );
            context.create("old-node");
            unpack(
                "used-disks/up39-smallseg.tar.gz",
                &context.dir().join("old-node"),
            );
        }
        "format" => shell("mkdir k1 k2 k3", context.dir()),
        "restore" => {
            unpack("restores/stale-restart-4.1.1.tar.gz", context.dir());
            let place =
                "mkdir -p node-1 node-2 node-3/var/lib/kafka; mv n3 node-3/var/lib/kafka/data";
            shell(place, context.dir());
        }
        _ => {}
    }
}

/// Returns the command that copies the files which a guide tells the user to copy.
fn copy_examples(name: &str) -> &'static str {
    match name {
        "kubernetes" => r#"cp "$REPOSITORY/deploy/kafka-statefulset.yaml" ."#,
        "compose-systemd" => {
            r#"cp "$REPOSITORY/deploy/compose.yaml" "$(command -v kafka-storage)" ."#
        }
        _ => "",
    }
}
