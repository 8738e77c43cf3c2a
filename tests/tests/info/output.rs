//! Tests the output of `info`, and its exit codes.

use std::fs;
use std::os::unix::fs::symlink;

use krabka_format_tests::cases;
use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::Run;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            describes_formatted_directories,
            exits_1_for_unformatted_directories,
            exits_3_if_directories_disagree,
            names_each_kind_of_disagreement,
            names_a_voter_that_cannot_vote,
            names_unreadable_files,
            names_a_bootstrap_file_that_is_not_regular,
            names_a_file_that_no_formatter_wrote,
            notes_files_that_are_too_large,
            names_the_metadata_log_to_be_removed,
            detects_a_data_directory_that_comes_first,
            splits_paths_like_the_format_command,
            changes_nothing_and_needs_no_lock,
            describes_directories_that_kafka_formatted,
            ignores_a_partial_checkpoint_of_kafkas_formatter
        ]
    )
}

fn format(context: &Context, names: &[&str], flags: &[&str]) {
    let mut arguments = vec!["--node-id=1".to_owned(), format!("--cluster-id={CLUSTER}")];
    arguments.extend(
        names
            .iter()
            .map(|name| format!("--log-dir={}", context.path(name))),
    );
    arguments.extend(flags.iter().map(|flag| (*flag).to_owned()));
    context.run(&arguments).assert_code(0);
}

fn info(context: &Context, names: &[&str], flags: &[&str]) -> Run {
    let mut arguments = vec!["info".to_owned()];
    arguments.extend(names.iter().map(|name| context.path(name)));
    arguments.extend(flags.iter().map(|flag| (*flag).to_owned()));
    context.run(&arguments)
}

fn parse_report(run: &Run) -> Value {
    let report = serde_json::from_str(&run.stdout).unwrap_or_else(|error| panic!("{error}\n{run}"));
    assert_valid("info", &report);
    report
}

fn describes_formatted_directories(context: &Context) {
    let credential = "--add-scram=SCRAM-SHA-256=[name=alice,password=x]";
    let acl = "--add-acl=principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t";
    let quorum = ["--standalone", "--controller-listener=h1:9093"];
    format(
        context,
        &["a", "b"],
        &[&quorum[..], &[credential, acl]].concat(),
    );
    let run = info(context, &["a", "b"], &[]);
    run.assert_code(0).assert_stderr("");
    for line in [
        "Found log directories:",
        "  SCRAM credential: alice (SCRAM-SHA-256)",
        "  Access control entries: 1",
        "  Quorum: dynamic (kraft.version 1)",
        "  Feature: metadata.version=30 (4.3-IV0)",
    ] {
        assert!(
            run.stdout.lines().any(|found| found == line),
            "{line}\n{run}"
        );
    }
    let report = parse_report(&info(context, &["a", "b"], &["--json"]));
    assert_eq!(report["result"], "formatted");
    assert_eq!(report["directories"][0]["clusterId"], CLUSTER);
    assert_eq!(report["metadata"]["layout"], "krabka");
    assert_eq!(report["metadata"]["started"], false);
    assert_eq!(report["metadata"]["voters"][0]["endpoint"]["host"], "h1");
    assert_eq!(report["metadata"]["accessControlEntries"], 1);
    assert_eq!(report["problems"].as_array().map(Vec::len), Some(0));

    // A node has run since.
    context.write("a/__cluster_metadata-0/00000000000000000000.log", "");
    let run = info(context, &["a", "b"], &[]);
    run.assert_code(0);
    run.assert_stdout_contains("a node has run since");
}

fn exits_1_for_unformatted_directories(context: &Context) {
    context.create("empty");
    context.write("cut/bootstrap.json", "{\n  \"version\": 1,\n  \"clu");
    let run = info(context, &["empty", "absent", "cut"], &[]);
    run.assert_code(1).assert_stderr("");
    let [empty, absent, cut] = ["empty", "absent", "cut"].map(|name| context.path(name));
    for line in [
        format!("  {empty} is not formatted."),
        format!("  {absent} does not exist"),
        format!(
            "  {cut} is not formatted: it holds the files of an interrupted run. To finish that \
             run, repeat its command with --ignore-formatted."
        ),
    ] {
        assert!(
            run.stdout.lines().any(|found| found == line),
            "{line}\n{run}"
        );
    }
    // The exit code is also 1 if only some of the directories are formatted.
    format(context, &["a"], &[]);
    info(context, &["a", "empty"], &[]).assert_code(1);
}

fn exits_3_if_directories_disagree(context: &Context) {
    format(context, &["a", "b"], &[]);
    let path = context.dir().join("b/meta.properties");
    let text = fs::read_to_string(&path).unwrap();
    fs::write(&path, text.replace("node.id=1", "node.id=2")).unwrap();
    let run = info(context, &["a", "b"], &[]);
    run.assert_code(3);
    run.assert_stdout_contains("  Mismatched node IDs between storage directories.");
    let other = text.replace(CLUSTER, "ERITFBUWFxgZGhscHR4fIA");
    fs::write(&path, other).unwrap();
    let run = info(context, &["a", "b"], &["--codes"]);
    run.assert_code(3).assert_stdout_contains(
        "  Mismatched cluster IDs between storage directories. [cluster-id-mismatch]",
    );
    fs::write(&path, "version=1\n").unwrap();
    info(context, &["a", "b"], &[]).assert_code(3);

    // Two files of one directory disagree.
    fs::write(&path, &text).unwrap();
    let manifest = context.dir().join("a/bootstrap.json");
    let text = fs::read_to_string(&manifest).unwrap();
    let other = text.replace(CLUSTER, "ERITFBUWFxgZGhscHR4fIA");
    fs::write(&manifest, other).unwrap();
    let run = info(context, &["a"], &["--json"]);
    run.assert_code(3);
    assert_eq!(parse_report(&run)["problems"][0]["code"], "files-disagree");

    // These two ids have the same bytes, but Apache Kafka compares ids as text. No file shows
    // whether the directories are for Apache Kafka.
    for (name, last) in [("c", 'A'), ("d", 'B')] {
        let text = format!("cluster.id=AQIDBAUGBwgJCgsMDQ4PE{last}\nnode.id=1\nversion=1\n");
        context.write(&format!("{name}/meta.properties"), text);
    }
    let run = info(context, &["c", "d"], &[]);
    run.assert_code(3);
    run.assert_stdout_contains("  Mismatched cluster IDs between storage directories.");

    context.write("foreign/notes.txt", "");
    let run = info(context, &["foreign"], &["--json"]);
    run.assert_code(3);
    assert_eq!(
        parse_report(&run)["problems"][0]["code"],
        "foreign-directory"
    );
}

/// Checks directories of another node and of another cluster. The texts are Kafka's.
fn names_each_kind_of_disagreement(context: &Context) {
    format(context, &["a", "b", "c"], &[]);
    for (name, from, to) in [
        ("b", "node.id=1", "node.id=2"),
        ("c", CLUSTER, "ERITFBUWFxgZGhscHR4fIA"),
    ] {
        let path = context.dir().join(name).join("meta.properties");
        let text = fs::read_to_string(&path).unwrap();
        fs::write(&path, text.replace(from, to)).unwrap();
    }
    context.write("d/meta.properties", "version=1\nnode.id=x\n");
    context.write("e", "a file");
    let run = info(context, &["a", "b", "c", "d", "e"], &[]);
    let (_, problems) = run
        .stdout
        .split_once("Found problems:\n")
        .expect("problems");
    let expected = format!(
        "  Error loading {}/meta.properties: Unable to read node.id as a base-10 number.\n  \
         {} is not a directory\n  Mismatched cluster IDs between storage directories.\n  \
         Mismatched node IDs between storage directories.\n",
        context.path("d"),
        context.path("e")
    );
    assert_eq!(problems, expected, "{run}");
}

/// Checks the only voter of a quorum, whose directory id is not the one in the voter set. Apache
/// Kafka then never elects a leader.
fn names_a_voter_that_cannot_vote(context: &Context) {
    let id = "4znU-ou9Taa06bmEJxsjnw";
    let given = format!("--directory-id={id}");
    let quorum = ["-s", "--controller-listener=h1:9093", &given];
    format(context, &["krabka"], &quorum);
    format(
        context,
        &["kafka"],
        &[&quorum[..], &["--kafka-version=4.4.0", "-r=4.1"]].concat(),
    );
    for name in ["krabka", "kafka"] {
        let path = context.dir().join(name).join("meta.properties");
        let intact = fs::read_to_string(&path).unwrap();
        for (directory_id, found) in [
            (
                "directory.id=MvDxzVmcRsaTz33bUuRU6A",
                "directory id MvDxzVmcRsaTz33bUuRU6A",
            ),
            ("", "no directory id"),
        ] {
            let changed = intact.replace(&format!("directory.id={id}"), directory_id);
            fs::write(&path, changed).unwrap();
            let run = info(context, &[name], &["--codes"]);
            run.assert_code(3).assert_stdout_contains(&format!(
                ": meta.properties has {found}, but 00000000000000000000-0000000000.checkpoint has \
                 {id} for voter 1: this node cannot vote [not-a-voter]\n"
            ));
            context
                .run(&["dump", "--verify", &context.path(name)])
                .assert_code(3);
        }
        // After the first start, the voter set may have changed.
        context.write(&format!("{name}/__cluster_metadata-0/quorum-state"), "");
        info(context, &[name], &[]).assert_code(0);
    }
}

fn names_unreadable_files(context: &Context) {
    format(
        context,
        &["a", "b"],
        &["-s", "--controller-listener=h1:9093"],
    );
    // The metadata log directory is not the first directory on the command
    // line.
    let run = info(context, &["b", "a"], &["--json"]);
    run.assert_code(3);
    assert_eq!(
        parse_report(&run)["problems"][0]["code"],
        "metadata-log-elsewhere"
    );

    let checkpoint = "a/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    // The file version, and a topic configuration record that is truncated after its variant tag.
    let cut = "\0\0\u{4}\0\0\0\u{4}\0\0\0";
    let records = "a/bootstrap.records.bin";
    let manifest = "a/bootstrap.json";
    for (name, bytes) in [
        (records, ""),
        (records, cut),
        (checkpoint, "x"),
        (manifest, ""),
        (manifest, "{}"),
    ] {
        let path = context.dir().join(name);
        let intact = fs::read(&path).unwrap();
        fs::write(&path, bytes).unwrap();
        let run = info(context, &["a", "b"], &["--json"]);
        run.assert_code(3);
        let report = parse_report(&run);
        assert_eq!(report["problems"][0]["code"], "bootstrap-records", "{name}");
        let expected = format!(
            "{} is corrupt: krabka-format dump shows where.",
            context.path(name)
        );
        let message = report["problems"][0]["message"].as_str().expect("a text");
        assert!(message.starts_with(&expected), "{message}");
        assert_eq!(report["metadata"]["started"], false);
        fs::write(&path, intact).unwrap();
    }
    info(context, &["a", "b"], &[]).assert_code(0);
}

/// Checks a directory and a dangling symbolic link in place of each bootstrap file.
fn names_a_bootstrap_file_that_is_not_regular(context: &Context) {
    format(context, &["a"], &[]);
    format(context, &["b"], &["--kafka-version=4.4.0", "-r=4.1"]);
    for (directory, file) in [
        ("a", "bootstrap.json"),
        ("a", "bootstrap.records.bin"),
        ("b", "bootstrap.checkpoint"),
    ] {
        let name = format!("{directory}/{file}");
        let assert_named = || {
            let run = info(context, &[directory], &[]);
            run.assert_code(4)
                .assert_stdout_contains(&context.path(&name));
            run.assert_stdout_contains("not a regular file");
        };
        let path = context.dir().join(&name);
        let intact = fs::read(&path).unwrap();
        fs::remove_file(&path).unwrap();
        context.create(&name);
        assert_named();
        fs::remove_dir(&path).unwrap();
        symlink("nowhere", &path).unwrap();
        assert_named();
        fs::remove_file(&path).unwrap();
        context.write(&name, intact);
    }
}

/// Checks a valid file with epoch 1. Kafka's formatter writes only epoch 0.
fn names_a_file_that_no_formatter_wrote(context: &Context) {
    format(context, &["a"], &["--kafka-version=4.4.0", "-r=4.1"]);
    let name = "a/bootstrap.checkpoint";
    let mut bytes = fs::read(context.dir().join(name)).unwrap();
    // The last batch has 75 bytes. Its epoch ends with byte 15, and no checksum covers it.
    let epoch = bytes.len() - 75 + 15;
    bytes[epoch] = 1;
    context.write(name, bytes);
    let path = context.path(name);
    context.run(&["dump", "--verify", &path]).assert_code(0);
    let run = info(context, &["a"], &["--codes"]);
    run.assert_code(3).assert_stdout_contains(&format!(
        "\n  {path} was not written by a formatter: krabka-format dump shows its records. \
         [bootstrap-records]\n"
    ));
}

/// Checks valid files that are too large, as after a restore of many topics.
fn notes_files_that_are_too_large(context: &Context) {
    format(context, &["a"], &["-s", "--controller-listener=h1:9093"]);
    let read = |name: &str| fs::read(context.dir().join(name)).unwrap();
    let mut manifest = read("a/bootstrap.json");
    manifest.resize(manifest.len() + (16 << 20), b' ');
    context.write("a/bootstrap.json", manifest);
    let not_compared = format!(
        "Note: {}: the bootstrap records are too long to be compared",
        context.path("a")
    );
    let run = info(context, &["a"], &[]);
    run.assert_code(0).assert_stderr_lines(&[&not_compared]);

    let records = read("a/bootstrap.records.bin");
    let (version, records) = records.split_at(2);
    let many = records.repeat((32 << 20) / records.len() + 1);
    context.write("a/bootstrap.records.bin", [version, &many].concat());
    let not_read = format!(
        "Note: {} is too large to check: krabka-format dump shows its records",
        context.path("a/bootstrap.records.bin")
    );
    let run = info(context, &["a"], &["--json"]);
    run.assert_code(0)
        .assert_stderr_lines(&[&not_read, &not_compared]);
    let report = parse_report(&run);
    assert_eq!(report["result"], "formatted");
    assert_eq!(report["notes"][0]["code"], "too-large");
    assert_eq!(report["notes"][1]["code"], "not-compared");
    assert_eq!(report["metadata"]["features"], Value::Null);

    // The directory ids are compared nevertheless.
    let properties = String::from_utf8(read("a/meta.properties")).unwrap();
    let without_id = properties.replace("directory.id=", "other=");
    context.write("a/meta.properties", without_id);
    let run = info(context, &["a"], &[]);
    run.assert_code(3)
        .assert_stdout_contains(": this node cannot vote\n");
}

/// Each of two directories was formatted as the metadata log directory. Their order determines
/// which log is to be removed only if no node has written to either log.
fn names_the_metadata_log_to_be_removed(context: &Context) {
    for name in ["a", "b"] {
        format(context, &[name], &["-s", "--controller-listener=h1:9093"]);
    }
    let assert_advice = |names: &[&str], advice: &str| {
        let run = info(context, names, &[]);
        run.assert_code(3).assert_stdout_contains(advice);
    };
    let remove = |name: &str| {
        let log = context.path(&format!("{name}/__cluster_metadata-0"));
        format!("remove {log}, to which no node has written.")
    };
    assert_advice(&["a", "b"], &remove("b"));
    assert_advice(&["b", "a"], &remove("a"));
    context.write("a/__cluster_metadata-0/quorum-state", "{}");
    assert_advice(&["a", "b"], &remove("b"));
    let name_the_other = format!("pass --metadata-log-dir {}, and ", context.path("a"));
    assert_advice(&["b", "a"], &(name_the_other + &remove("b")));
    context.write("b/__cluster_metadata-0/quorum-state", "{}");
    assert_advice(
        &["a", "b"],
        "keep this node's log, and move the other aside.",
    );
}

/// If the data directory comes first, a node starts without the requested features and users.
fn detects_a_data_directory_that_comes_first(context: &Context) {
    format(context, &["a", "b"], &[]);
    let kafka = ["--kafka-version=4.4.0", "-r=4.1"];
    format(context, &["c", "d"], &kafka);
    for [metadata, data] in [["a", "b"], ["c", "d"]] {
        info(context, &[metadata, data], &[]).assert_code(0);
        info(context, &[data], &[]).assert_code(0);
        let run = info(context, &[data, metadata], &["--codes"]);
        let [metadata, data] = [metadata, data].map(|name| context.path(name));
        run.assert_code(3).assert_stdout_contains(&format!(
            "\n  {data} was formatted as a data directory, but {metadata} has the bootstrap \
             records: pass --metadata-log-dir {metadata}. [data-directory]\n"
        ));
    }
    // Kafka 4.3.1 writes the bootstrap records into each log directory.
    for directory in ["d1", "d2"] {
        for file in ["meta.properties", "bootstrap.checkpoint"] {
            let file = format!("{directory}/{file}");
            let bytes = krabka_format_tests::golden::bytes(&format!("kafka-4.3.1/static/{file}"));
            context.write(&file, bytes);
        }
    }
    info(context, &["d1", "d2"], &[]).assert_code(0);
    info(context, &["d2", "d1"], &[]).assert_code(0);
}

fn splits_paths_like_the_format_command(context: &Context) {
    format(context, &["a", "b"], &[]);
    let both = format!("--log-dir={}, {},", context.path("a"), context.path("b"));
    let invocation = context.invocation(&["info", &both]);
    let run = invocation.preopened(context.dir(), &context.path("")).run();
    run.assert_code(0);
    let run = context.run(&["info", "--json", ""]);
    run.assert_code(2);
    assert_eq!(parse_report(&run)["result"], "refused");
}

fn changes_nothing_and_needs_no_lock(context: &Context) {
    format(context, &["a"], &[]);
    context.create("b");
    let before = context.tree();
    info(context, &["a", "b", "c"], &[]).assert_code(1);
    context.assert_unchanged(&before);
}

/// Kafka 4.4 writes no `bootstrap.checkpoint`: the zero checkpoint has the bootstrap records.
fn describes_directories_that_kafka_formatted(context: &Context) {
    let name = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    let files = ["meta.properties", name, "bootstrap.checkpoint"];
    for (release, files, layout, level) in [
        ("kafka-4.3.1", &files[..], Value::from("kafka"), 30),
        ("kafka-4.4-trunk", &files[..2], Value::Null, 33),
    ] {
        for file in files {
            let bytes =
                krabka_format_tests::golden::bytes(&format!("{release}/standalone/d1/{file}"));
            context.write(&format!("{release}/{file}"), bytes);
        }
        let run = info(context, &[release], &["--json"]);
        run.assert_code(0);
        let report = parse_report(&run);
        assert_eq!(report["metadata"]["layout"], layout);
        assert_eq!(report["metadata"]["dynamic"], true);
        assert_eq!(report["metadata"]["features"]["metadata.version"], level);
        assert_eq!(report["metadata"]["features"]["kraft.version"], 1);
    }
}

/// A killed run of Kafka's formatter leaves a file that the next run does not remove. The file does
/// not show that a node has started.
fn ignores_a_partial_checkpoint_of_kafkas_formatter(context: &Context) {
    format(context, &["a"], &["-s", "--controller-listener=h1:9093"]);
    let started = |name: &str| {
        context.write(&format!("a/__cluster_metadata-0/{name}"), "");
        parse_report(&info(context, &["a"], &["--json"]))["metadata"]["started"].clone()
    };
    let unfinished = "00000000000000000000-0000000000-12445978214572263019.checkpoint.part";
    assert_eq!(started(unfinished), false);
    assert_eq!(started("quorum-state"), true);
}
