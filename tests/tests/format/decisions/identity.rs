//! Several paths to one directory, nested log directories, and links. Links in the path of a log
//! directory are followed, but links inside a log directory are not.

use std::fs;
use std::os::unix::fs::MetadataExt as _;

use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CHECKPOINT, CLUSTER, DIRECTORY, HOST_FORMS, assert_line_refused, assert_refused, create_link,
    error_lines, progress_lines, properties, read_file, run, write_file, write_marker,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    link_cases(nesting_cases(spelling_cases(suite)))
}

/// Other spellings of the directory `d` that [`create_spellings`] creates.
const SPELLINGS: [&str; 6] = ["d/", "d//.", "./d", "x/../d", "x/../y/.././d/", "link"];

fn create_spellings(context: &Context) {
    context.create("d");
    context.create("x");
    context.create("y");
    create_link(context, "d", "link");
}

fn spelling_cases(suite: Suite) -> Suite {
    suite
        .case(
            "two_spellings_of_a_directory_are_formatted_once",
            |context| {
                create_spellings(context);
                for spelling in SPELLINGS {
                    for [first, second] in [["d", spelling], [spelling, "d"]] {
                        let run = dry_run(context, &[&context.path(first), &context.path(second)]);
                        assert_listed_once(&run, &context.path(first));
                    }
                }
            },
        )
        .case(
            "a_directory_with_many_spellings_is_formatted_once",
            |context| {
                create_spellings(context);
                let spelled: Vec<String> =
                    SPELLINGS.iter().map(|name| context.path(name)).collect();
                let list = format!("--log-dir={}", spelled.join(","));
                let run = context.run(&["--node-id=1", &list]);
                run.assert_code(0);
                let first = format!("metadata directory {} with", context.path("d/"));
                let lines = progress_lines(&run);
                assert_eq!(lines.len(), 1, "{run}");
                assert!(lines[0].starts_with(&first), "{run}");
                assert!(context.tree().bytes("d/meta.properties").is_some(), "{run}");
            },
        )
        .case(
            "two_spellings_of_an_absent_directory_are_formatted_once",
            |context| {
                context.create("x");
                context.create("above");
                create_link(context, "above", "link");
                for [first, second] in [
                    ["d", "d/"],
                    ["d/", "d"],
                    ["d", "x/../d"],
                    ["missing/../d", "d"],
                    ["d/e", "d/./f/../e"],
                    ["above/d", "link/d"],
                    ["link/d", "above/d"],
                ] {
                    let run = dry_run(context, &[&context.path(first), &context.path(second)]);
                    assert_listed_once(&run, &context.path(first));
                }
            },
        )
        .case(
            "formats_a_directory_with_a_relative_and_an_absolute_path_once",
            |context| {
                for make in [|_: &Context| {}, |context: &Context| context.create("d")] {
                    make(context);
                    let absolute = context.path("d");
                    for [first, second] in [["d", &absolute], [&absolute, "d"], ["./d", "d/"]] {
                        assert_listed_once(&dry_run(context, &[first, second]), first);
                    }
                }
            },
        )
        .case(
            "formats_a_repeated_metadata_log_directory_once",
            |context| {
                create_spellings(context);
                let run = run(
                    context,
                    &["x", "d/"],
                    &["--metadata-log-dir", &context.path("link")],
                );
                run.assert_code(0);
                let expected = [
                    format!("metadata directory {} with", context.path("link")),
                    format!("data directory {} with", context.path("x")),
                ];
                let lines = progress_lines(&run);
                assert_eq!(lines.len(), 2, "{run}");
                for (line, expected) in lines.iter().zip(expected) {
                    assert!(line.starts_with(&expected), "{run}");
                }
                assert!(context.tree().bytes("d/bootstrap.json").is_some(), "{run}");
            },
        )
        .case(
            "creates_directories_below_two_spellings_of_a_parent",
            |context| {
                context.create("above");
                create_link(context, "above", "link");
                let run = run(context, &["above/a", "link/b"], &[]);
                run.assert_code(0);
                for name in ["above/a/meta.properties", "above/b/meta.properties"] {
                    assert!(context.tree().bytes(name).is_some(), "{name}\n{run}");
                }
            },
        )
        .case("messages_keep_the_first_spelling", |context| {
            create_spellings(context);
            write_file(context, "d", "holiday.jpg", "");
            for [first, second] in [["x/../d", "d"], ["link", "d"], ["d//.", "link"]] {
                let run = assert_refused(context, &[first, second], &[], 3);
                run.assert_stderr_contains(&format!("Log directory {} ", context.path(first)));
            }
        })
        .case("missing_parent_directories_are_created", |context| {
            context.create("there");
            run(context, &["there/p/q/d", "there/p/r/d"], &[]).assert_code(0);
            for name in ["there/p/q/d", "there/p/r/d"] {
                assert_eq!(context.meta_properties(name)["node.id"], "1");
            }
        })
        .case("formats_a_log_directory_through_a_link", |context| {
            context.create("real");
            create_link(context, "real", "link");
            let run = run(context, &["link", "link/../link-2/d"], &[]);
            run.assert_code(0);
            let tree = context.tree();
            assert!(tree.bytes("real/meta.properties").is_some(), "{tree}");
            let link = fs::symlink_metadata(context.path("link")).unwrap();
            assert!(link.is_symlink(), "the link was replaced");
        })
        .case_in(
            &[Form::Native, Form::Sandboxed, Form::Wasmtime],
            "Node.js resolves `..` without reading links",
            "formats_the_directory_that_the_operating_system_finds",
            |context| {
                context.create("a/b");
                create_link(context, "a/b", "link");
                for (spelling, formatted) in [
                    ("link/../d", "a/d"),
                    ("missing/../link/../e", "a/e"),
                    ("link/missing/../../f/g", "a/f/g"),
                ] {
                    run(context, &[spelling], &[]).assert_code(0);
                    assert_eq!(context.meta_properties(formatted)["node.id"], "1");
                    // The second run finds the same directory.
                    let run = run(context, &[spelling], &["-g"]);
                    run.assert_code(0)
                        .assert_stdout_contains("is already formatted.");
                }
            },
        )
        .case(
            "a_link_on_the_way_to_an_absent_directory_is_followed",
            |context| {
                context.create("real");
                create_link(context, "real", "link");
                run(context, &["link/p/d"], &[]).assert_code(0);
                assert_eq!(context.meta_properties("real/p/d")["node.id"], "1");
            },
        )
}

fn nesting_cases(suite: Suite) -> Suite {
    suite
        .case("a_directory_inside_another_is_refused", |context| {
            context.create("there/sub/deep");
            context.create("e");
            for [outer, inner] in [
                ["there", "there/sub"],
                ["there", "there/sub/deep"],
                ["there/", "there//sub/"],
                ["there", "there/absent"],
                ["there", "there/absent/deep"],
                ["absent", "absent/deep"],
                ["absent", "absent/very/deep"],
                ["there/absent", "there/absent/deep"],
                ["there", "e/../there/sub"],
                ["e/../there", "there/absent"],
            ] {
                assert_pair_is_refused(context, outer, inner);
            }
        })
        .case_in(
            &HOST_FORMS,
            LINK_REASON,
            "a_directory_inside_another_through_a_link_is_refused",
            |context| {
                context.create("there/sub/deep");
                create_link(context, "there", "link");
                create_link(context, "there/sub", "link-to-sub");
                for [outer, inner] in [
                    ["there", "link-to-sub"],
                    ["there", "link-to-sub/absent"],
                    ["there", "link/sub"],
                    ["there", "link/absent"],
                    ["link", "there/sub"],
                    ["link", "there/absent"],
                    ["link/absent", "there/absent/deep"],
                    ["link-to-sub", "there/sub/deep"],
                ] {
                    assert_pair_is_refused(context, outer, inner);
                }
            },
        )
        .case(
            "refuses_nesting_with_the_metadata_log_directory",
            |context| {
                for (metadata, data, outer, inner) in
                    [("d", "d/x", "d", "d/x"), ("d/x", "d", "d", "d/x")]
                {
                    let metadata = context.path(metadata);
                    let run = assert_refused(
                        context,
                        &["e", data],
                        &["--metadata-log-dir", &metadata],
                        3,
                    );
                    assert_nested(&run, &context.path(outer), &context.path(inner));
                }
            },
        )
        .case(
            "refuses_a_relative_path_inside_an_absolute_one",
            |context| {
                for make in [|_: &Context| {}, |context: &Context| context.create("d/x")] {
                    make(context);
                    for (outer, inner) in [
                        (context.path("d"), "d/x".to_owned()),
                        ("d".to_owned(), context.path("d/x")),
                    ] {
                        let list = format!("--log-dir={inner},{outer}");
                        let run = assert_line_refused(context, &["--node-id=1", &list], 3);
                        assert_nested(&run, &outer, &inner);
                    }
                }
            },
        )
        .case("refuses_a_directory_inside_a_formatted_one", |context| {
            run(context, &["d"], &[]).assert_code(0);
            let run = assert_refused(context, &["d", "d/x"], &["--ignore-formatted"], 3);
            assert_nested(&run, &context.path("d"), &context.path("d/x"));
        })
        .case(
            "accepts_directories_whose_names_have_a_common_prefix",
            |context| {
                context.create("data");
                let run = run(context, &["d", "data", "data2", "da"], &[]);
                run.assert_code(0);
                assert_eq!(progress_lines(&run).len(), 4, "{run}");
            },
        )
}

fn link_cases(suite: Suite) -> Suite {
    suite
        .case("a_link_inside_a_log_directory_is_foreign", |context| {
            context.write("aside/file", "precious");
            for name in [
                "meta.properties",
                "meta.properties.tmp",
                "meta.properties.json",
                "bootstrap.json",
                "bootstrap.records.bin",
                "__cluster_metadata-0",
                "other",
            ] {
                for (kind, target) in [
                    ("file", "../aside/file"),
                    ("directory", "../aside"),
                    ("nothing", "nowhere"),
                ] {
                    let dir = format!("{name}-{kind}");
                    context.create(&dir);
                    create_link(context, target, &format!("{dir}/{name}"));
                }
                for dir in ["file", "directory", "nothing"].map(|kind| format!("{name}-{kind}")) {
                    for directories in [&[dir.as_str()][..], &["data", &dir]] {
                        let run = assert_refused(context, directories, &["--ignore-formatted"], 3);
                        if name == "meta.properties" {
                            run.assert_stderr_contains("a meta.properties that is a symlink");
                        } else {
                            assert_foreign(&run, &context.path(&dir), name);
                        }
                    }
                }
            }
        })
        .case(
            "a_link_in_place_of_the_zero_checkpoint_is_foreign",
            |context| {
                context.write("aside/file", "precious");
                context.create("d/__cluster_metadata-0");
                create_link(context, "../../aside/file", &format!("d/{CHECKPOINT}"));
                let run = assert_refused(context, &["d"], &["--no-initial-controllers"], 3);
                assert_foreign(&run, &context.path("d"), CHECKPOINT);
            },
        )
        .case("never_truncates_a_file_with_two_hard_links", |context| {
            let names = [
                "bootstrap.json",
                "bootstrap.records.bin",
                "meta.properties.tmp",
                CHECKPOINT,
            ];
            // Leading zeros, as after a crash, make the file look like a
            // leftover.
            let original = [&[0; 100][..], b"precious"].concat();
            for name in names {
                write_file(context, "d", name, "left");
                fs::remove_file(context.path(&format!("d/{name}"))).unwrap();
                context.write(&format!("aside/{name}"), &original);
                hard_link(context, &format!("aside/{name}"), &format!("d/{name}"));
            }
            run(context, &["d"], &["--no-initial-controllers"]).assert_code(0);
            for name in names {
                let aside = format!("aside/{name}");
                assert_eq!(read_file(context, &aside), original, "{name}");
                let links = fs::metadata(context.path(&aside)).unwrap().nlink();
                assert_eq!(links, 1, "{name} was created anew");
            }
            assert_eq!(context.meta_properties("d")["version"], "1");
        })
        .case("never_changes_a_marker_with_two_hard_links", |context| {
            context.write("aside/formatted", properties(CLUSTER, 1, DIRECTORY));
            context.write("aside/garbage", "");
            context.create("m");
            context.create("d");
            hard_link(context, "aside/formatted", "m/meta.properties");
            hard_link(context, "aside/garbage", "d/meta.properties");
            let before = context.tree();
            let run = run(context, &["m", "d"], &["--ignore-formatted"]);
            run.assert_code(0);
            context.assert_unchanged(&before);
        })
        .case("never_replaces_a_marker", |context| {
            write_marker(context, "d", "version=9");
            assert_refused(context, &["d"], &["--ignore-formatted"], 3);
            write_marker(context, "e", "version=9");
            run(context, &["f", "e"], &[]).assert_code(0);
            assert_eq!(read_file(context, "e/meta.properties"), b"version=9");
        })
}

const LINK_REASON: &str =
    "a guest sees nothing above its preopens, and Node.js resolves `..` without reading links";

#[track_caller]
fn assert_pair_is_refused(context: &Context, outer: &str, inner: &str) {
    for order in [[outer, inner], [inner, outer]] {
        let run = assert_refused(context, &order, &[], 3);
        assert_nested(&run, &context.path(outer), &context.path(inner));
    }
}

fn hard_link(context: &Context, existing: &str, name: &str) {
    fs::hard_link(context.path(existing), context.path(name)).unwrap();
}

/// Runs a dry run over these paths, as they are spelled.
fn dry_run(context: &Context, paths: &[&str]) -> Run {
    let list = format!("--log-dir={}", paths.join(","));
    let run = context.run(&["--node-id=1", &list, "--dry-run"]);
    run.assert_code(0);
    run
}

/// Asserts that a dry run lists one directory, with this spelling.
#[track_caller]
fn assert_listed_once(run: &Run, spelling: &str) {
    let (_, listed) = run.stdout.split_once("Log directories:\n").expect("a list");
    let found: Vec<&str> = listed
        .lines()
        .filter(|line| is_directory_line(line))
        .collect();
    let expected = format!("  {spelling}: ");
    assert!(
        matches!(found[..], [one] if one.starts_with(&expected)),
        "{spelling}\n{run}"
    );
}

fn is_directory_line(line: &str) -> bool {
    line.starts_with("  ") && !line.starts_with("    ")
}

#[track_caller]
fn assert_nested(run: &Run, outer: &str, inner: &str) {
    let expected = format!("Log directory {inner} is inside log directory {outer}.");
    assert!(
        matches!(error_lines(run)[..], [line] if line.starts_with(&expected)),
        "{expected}\n{run}"
    );
    run.assert_stdout("");
}

#[track_caller]
fn assert_foreign(run: &Run, path: &str, name: &str) {
    let lines = error_lines(run);
    let names_entry = |line: &str| line.contains(path) && line.contains(&format!(" {name},"));
    assert!(
        matches!(lines[..], [line] if names_entry(line)),
        "{path}: {name}\n{run}"
    );
}
