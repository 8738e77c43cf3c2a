//! Tests that a dry run predicts the real run, and changes nothing.

use std::collections::BTreeMap;

use krabka_format_formatter::internal::records::krabka::read_records_file;
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_tests::forms::Run;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CLUSTER, DIRECTORY, FIXTURES, OTHER_DIRECTORY, State, error_lines, node_arguments, properties,
    read_file, write_marker,
};

/// The time of the two runs that [`assert_dry_run_matches`] compares.
const NOW: i64 = 1_796_000_000;

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for fixture in &FIXTURES {
        let name = format!("a_dry_run_reports_the_state_of_{}", fixture.name);
        suite = suite.case(&name, |context| {
            fixture.make(context, "d");
            let dry = assert_dry_run_matches(context, &["d"], &[]);
            dry.assert_code(fixture.state.code());
            dry.assert_stdout_contains(&state_line(context, fixture.state));
        });
        let name = format!(
            "a_dry_run_reports_the_state_of_{}_among_others",
            fixture.name
        );
        suite = suite.case(&name, |context| {
            fixture.make(context, "d");
            let dry = assert_dry_run_matches(context, &["m", "d"], &["--ignore-formatted"]);
            // A formatted data directory shows that there was a metadata log directory.
            let is_refused = matches!(fixture.state, State::Foreign | State::Formatted);
            let code = if is_refused || fixture.has_partitions() {
                3
            } else {
                0
            };
            dry.assert_code(code);
            dry.assert_stdout_contains(&state_line(context, fixture.state));
        });
    }
    output_cases(exit_code_cases(suite))
}

fn state_line(context: &Context, state: State) -> String {
    let state = format!("{state:?}").to_lowercase();
    format!("\n  {}: {state}", context.path("d"))
}

fn exit_code_cases(mut suite: Suite) -> Suite {
    for (name, code, flags) in [
        ("no_flag", 0, &[][..]),
        ("an_old_release", 0, &["-r", "3.3"]),
        (
            "a_standalone_node",
            0,
            &["-s", "--controller-listener", "h:9093"],
        ),
        ("a_joining_node", 0, &["-N"]),
        (
            "a_respelled_cluster_id",
            0,
            &["-t", "AQIDBAUGBwgJCgsMDQ4PEB"],
        ),
        ("an_unknown_flag", 2, &["--no-such-flag"]),
        ("no_cluster_id", 2, &["-t", "foo"]),
        ("an_unknown_release", 5, &["-r", "9.9"]),
        ("an_unknown_feature", 5, &["-f", "foo=1"]),
        (
            "kraft_version_of_a_static_quorum",
            5,
            &["-f", "kraft.version=1"],
        ),
        ("no_voters", 4, &["-I", ","]),
    ] {
        let name = format!("a_dry_run_exits_like_the_real_run_for_{name}");
        suite = suite.case(&name, move |context| {
            assert_dry_run_matches(context, &["a", "b"], flags).assert_code(code);
        });
    }
    suite
}

/// Runs a command line as a dry run and then for real. Checks that the dry run changes nothing, and
/// predicts the exit code, the errors and the files of the real run.
#[track_caller]
fn assert_dry_run_matches(context: &Context, directories: &[&str], flags: &[&str]) -> Run {
    let line = node_arguments(context, directories, flags);
    let before = context.tree();
    let dry = context
        .invocation(&line)
        .argument("--dry-run")
        .at(NOW)
        .run();
    context.assert_unchanged(&before);
    let real = context.invocation(&line).at(NOW).run();
    real.assert_code(dry.code);
    assert_eq!(
        error_lines(&dry),
        error_lines(&real),
        "the errors differ\n{dry}"
    );
    if dry.code == 0 {
        assert_eq!(
            planned_files(&dry),
            written_files(context, &before),
            "\n{dry}\n{real}"
        );
    }
    dry
}

/// Returns the files that a dry run lists, with their sizes.
fn planned_files(dry: &Run) -> BTreeMap<String, usize> {
    let mut files = BTreeMap::new();
    let mut directory = "";
    for line in dry.stdout.lines() {
        if let Some(listed) = line.strip_prefix("    ") {
            let size = listed
                .strip_suffix(" bytes)")
                .and_then(|line| line.rsplit_once(" ("));
            if let Some((name, size)) = size {
                let size = size.parse().expect("a number of bytes");
                files.insert(format!("{directory}/{name}"), size);
            }
        } else if let Some((path, _)) = line
            .strip_prefix("  ")
            .and_then(|line| line.split_once(": "))
        {
            directory = path;
        }
    }
    files
}

/// Returns the files that the real run wrote, with their sizes.
fn written_files(
    context: &Context,
    before: &krabka_format_tests::tree::Tree,
) -> BTreeMap<String, usize> {
    let after = context.tree();
    let written = after.paths().into_iter().filter_map(|path| {
        let bytes = after.bytes(path)?;
        let is_new = before.bytes(path) != Some(bytes);
        is_new.then(|| (context.path(path), bytes.len()))
    });
    written.collect()
}

fn output_cases(suite: Suite) -> Suite {
    suite
        .case("a_dry_run_says_that_nothing_is_changed", |context| {
            dry_run(context, &["d"], &[]).assert_stdout_contains("nothing is changed");
        })
        .case(
            "a_dry_run_says_where_the_cluster_id_comes_from",
            |context| {
                let cluster = |name: &str, flags: &[&str]| {
                    let flags = [&["-g", "--replaced-nodes=1"], flags].concat();
                    let run = dry_run(context, &["a", name], &flags);
                    let line = run
                        .stdout
                        .lines()
                        .find(|line| line.starts_with("Cluster id: "));
                    line.unwrap().to_owned()
                };
                write_marker(context, "formatted", properties(CLUSTER, 1, DIRECTORY));
                assert_eq!(cluster("b", &[]), "Cluster id: to be generated");
                assert_eq!(
                    cluster("b", &["-t", CLUSTER]),
                    format!("Cluster id: {CLUSTER} (given)")
                );
                assert_eq!(
                    cluster("formatted", &[]),
                    format!("Cluster id: {CLUSTER} (kept)")
                );
            },
        )
        .case(
            "a_dry_run_says_where_the_directory_ids_come_from",
            |context| {
                write_marker(context, "formatted", properties(CLUSTER, 1, DIRECTORY));
                let flags = [
                    "-g",
                    "--replaced-nodes=1",
                    "--directory-id",
                    OTHER_DIRECTORY,
                ];
                let run = dry_run(context, &["a", "b", "formatted"], &flags);
                for (name, text) in [
                    ("a", format!("{OTHER_DIRECTORY} (given)")),
                    ("b", "to be generated".to_owned()),
                    ("formatted", format!("{DIRECTORY} (kept)")),
                ] {
                    let path = context.path(name);
                    let (_, below) = run
                        .stdout
                        .split_once(&format!("  {path}: "))
                        .expect("its line");
                    let (_, id) = below.split_once("directory id ").expect("its id");
                    assert!(id.starts_with(&text), "{name}: {text}\n{run}");
                }
            },
        )
        .case(
            "a_dry_run_names_the_quorum_mode_and_kraft_version",
            |context| {
                let voter = format!("-I1@h:9093:{DIRECTORY}");
                for (flags, mode, level) in [
                    (&[][..], "static", 0),
                    (&["-s", "--controller-listener=h:9093"], "standalone", 1),
                    (&[&voter], "initial controllers", 1),
                    (&["-N"], "no initial controllers", 1),
                ] {
                    let run = dry_run(context, &["d"], flags);
                    let line = run.stdout.lines().find(|line| line.starts_with("Quorum: "));
                    let line = line.unwrap();
                    let ends = format!("{mode} (kraft.version {level})");
                    assert!(line.ends_with(&ends), "{ends}\n{run}");
                }
            },
        )
        .case(
            "a_dry_run_lists_the_levels_that_are_written",
            a_dry_run_lists_the_levels_that_are_written,
        )
        .case("a_dry_run_lists_the_voters", |context| {
            let voters = format!("-I2@[2001:db8::2]:9094:{OTHER_DIRECTORY},1@h1:9093:{DIRECTORY}");
            let run = dry_run(
                context,
                &["d"],
                &[&voters, "--controller-listener-name=ctl"],
            );
            let (_, listed) = run.stdout.split_once("Voters:\n").expect("a list");
            let listed: Vec<&str> = listed.lines().take(2).collect();
            assert_eq!(listed.len(), 2, "{run}");
            for (line, parts) in listed.iter().zip([
                ["node 1 ", "h1", ":9093", "CTL", DIRECTORY],
                [
                    "node 2 ",
                    "[2001:db8:0:0:0:0:0:2]",
                    ":9094",
                    "CTL",
                    OTHER_DIRECTORY,
                ],
            ]) {
                for part in parts {
                    assert!(line.contains(part), "{part}\n{run}");
                }
            }
        })
        .case("a_dry_run_shows_no_generated_id", |context| {
            let flags = ["-s", "--controller-listener=h:9093"];
            let [one, two] = [(); 2].map(|()| dry_run(context, &["d"], &flags));
            assert_eq!(one.stdout, two.stdout);
            one.assert_stdout_contains("directory id to be generated");
        })
}

/// Checks that a dry run lists the feature levels that the real run then writes. Levels of 0 are
/// not written. If the metadata log directory stays unchanged, the dry run lists no levels.
fn a_dry_run_lists_the_levels_that_are_written(context: &Context) {
    for (number, flags) in [
        &[][..],
        &["-r", "3.3"],
        &["-r", "4.2", "-f", "group.version=0"],
        &["-N", "-t", CLUSTER],
        &["-N", "-t", CLUSTER, "-r", "3.3", "-f", "krabka.version=1"],
    ]
    .into_iter()
    .enumerate()
    {
        let name = format!("d{number}");
        let listed = dry_run(context, &[&name], flags);
        let real = context.run(&node_arguments(context, &[&name], flags));
        real.assert_code(0);
        let records = read_file(context, &format!("{name}/bootstrap.records.bin"));
        let mut written = Vec::new();
        for record in read_records_file(&records).expect("it was just written") {
            let MetadataRecord::FeatureLevel(feature) = record else {
                panic!("only feature levels were requested: {record:?}")
            };
            written.push(format!("{}={}", feature.name, feature.level));
        }
        if flags.contains(&"-N") {
            written.push("kraft.version=1".to_owned());
        }
        assert!(!written.is_empty(), "no feature was written");
        assert_eq!(features(&listed), written, "\n{listed}");

        let again = dry_run(context, &[&name, "data"], &[flags, &["-g"]].concat());
        assert_eq!(features(&again), [""; 0], "\n{again}");
    }
    // In Kafka's layout, the level of kraft.version is written only together with voters.
    let standalone = ["-s", "--controller-listener=h:9093"];
    for (quorum, level) in [
        (&["-N", "-t", CLUSTER][..], None),
        (&standalone, Some("kraft.version=1")),
    ] {
        let flags = [quorum, &["-r", "4.1", "--kafka-version=4.4.0"]].concat();
        let listed = dry_run(context, &["kafka"], &flags);
        let mut found = features(&listed).into_iter();
        let found = found.find(|feature| feature.starts_with("kraft.version"));
        assert_eq!(found, level, "\n{listed}");
    }
    let refused = context.run(&node_arguments(context, &["d0"], &["--dry-run"]));
    refused.assert_code(3);
    assert_eq!(features(&refused), [""; 0], "\n{refused}");
}

/// Returns the features that a dry run lists, without the names of versions.
fn features(dry: &Run) -> Vec<&str> {
    let lines = dry.stdout.lines().skip_while(|line| *line != "Features:");
    lines
        .skip(1)
        .map_while(|line| line.strip_prefix("  "))
        .filter_map(|line| line.split(' ').next())
        .collect()
}

fn dry_run(context: &Context, directories: &[&str], flags: &[&str]) -> Run {
    let run = context
        .invocation(&node_arguments(context, directories, flags))
        .argument("--dry-run")
        .run();
    run.assert_code(0);
    run
}
