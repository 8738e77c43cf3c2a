//! Tests the notes about the id of the cluster.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use crate::decisions::support::{
    CLUSTER, DIRECTORY, OTHER_DIRECTORY, assert_notes, properties, run, write_marker,
};

/// Sample ids from the documentation of Kafka and of its images.
const SAMPLES: [&str; 10] = [
    "4L6g3nShT-eMCtK--X86sw",
    "5L6g3nShT-eMCtK--X86sw",
    "MkU3OEVBNTcwNTJENDM2Qk",
    "ciWo7IWazngRchmPES6q5A==",
    "q1Sh-9_ISia_zwGINzRvyQ",
    "HsDBs9l6UUmQq7Y5E6bNlw",
    "abcdefghijklmnopqrstuv",
    "r4zt_wrqTRuT7W2NJsB_GA",
    "xtzWWN4bTjitpL3kfd9s5g",
    "Nk018hRAQFytWskYqtQduw",
];

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            prints_a_note_that_other_nodes_need_the_generated_cluster_id,
            prints_no_note_for_a_single_node,
            a_sample_cluster_id_is_noted_in_a_new_cluster,
        ]
    )
}

fn voters() -> String {
    format!("-I1@h1:9093:{DIRECTORY},2@h2:9093:{OTHER_DIRECTORY}")
}

fn prints_a_note_that_other_nodes_need_the_generated_cluster_id(context: &Context) {
    let voters = voters();
    let another = format!("-I2@h2:9093:{DIRECTORY}");
    for (name, mode) in [("a", "-N"), ("b", &voters)] {
        let dry = [(); 2].map(|()| run(context, &[name], &[mode, "--dry-run"]));
        assert_notes(&dry[0], &[&["--cluster-id", "all nodes"]]);
        assert_eq!(
            dry[0].stderr, dry[1].stderr,
            "the note names a generated id"
        );

        let output = run(context, &[name], &[mode]);
        output.assert_code(0);
        let id = &context.meta_properties(name)["cluster.id"];
        assert_notes(&output, &[&[&format!("--cluster-id {id}")]]);
        // A container that starts again gets no note.
        assert_notes(&run(context, &[name], &[mode, "-g"]), &[]);
        // A node with an additional disk gets no note either.
        assert_notes(
            &run(context, &[name, &format!("{name}2")], &[mode, "-g"]),
            &[],
        );
    }
    assert_notes(&run(context, &["c"], &["-N", "-t", CLUSTER]), &[]);
    // The only voter is not this node.
    let output = run(context, &["d"], &[&another]);
    assert_notes(&output, &[&["node 1"], &["--cluster-id"]]);
}

fn prints_no_note_for_a_single_node(context: &Context) {
    let itself = format!("-I1@localhost:9093:{DIRECTORY}");
    for (name, mode) in [
        ("static", &[][..]),
        (
            "standalone",
            &["-s", "--controller-listener", "localhost:9093"],
        ),
        ("initial", &[&itself]),
    ] {
        for extra in [&["--dry-run"][..], &[], &["-g"], &["-g", "--dry-run"]] {
            let run = run(context, &[name], &[mode, extra].concat());
            assert_notes(run.assert_code(0), &[]);
        }
    }
}

fn a_sample_cluster_id_is_noted_in_a_new_cluster(context: &Context) {
    for (number, id) in SAMPLES.iter().enumerate() {
        let name = format!("d{number}");
        let output = run(context, &[&name], &["-t", id]);
        output.assert_code(0);
        let written = &context.meta_properties(&name)["cluster.id"];
        let respelled: &[&str] = &[id, "is written as", written];
        let sample: &[&str] = &[written, "sample"];
        if written == id {
            assert_notes(&output, &[sample]);
        } else {
            assert_notes(&output, &[respelled, sample]);
        }
        // A cluster that already has the id keeps it, without a note.
        let again = run(
            context,
            &[&name, &format!("{name}-new")],
            &["-g", "-t", written],
        );
        assert_notes(&again, &[]);
    }
    write_marker(context, "kept", properties(SAMPLES[0], 1, DIRECTORY));
    assert_notes(&run(context, &["kept"], &["-g"]), &[]);
}
