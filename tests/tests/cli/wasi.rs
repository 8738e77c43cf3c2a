//! Tests the `.wasm` in Node.js and wasmtime: preopened directories, their names in the guest, the
//! message if none is suitable, and how a failed run exits.

use krabka_format_tests::cases_in;
use krabka_format_tests::forms::{Form, Invocation, Run, wasi_conformance};
use krabka_format_tests::suite::{Context, Suite};

const REASON: &str = "nothing is preopened for a form of the native binary";

const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases_in!(
        suite,
        &Form::THIRD_PARTY,
        REASON,
        [
            formats_a_preopened_directory_itself,
            formats_a_directory_below_a_preopened_one,
            creates_missing_parents_below_a_preopened_directory,
            finds_each_of_several_preopened_directories,
            uses_the_innermost_of_nested_preopened_directories,
            refuses_log_directories_with_nested_guest_names,
            formats_a_directory_with_two_guest_names_once,
            ignores_trailing_slashes_of_a_path,
            uses_the_root_as_the_working_directory,
            refuses_a_path_outside_of_all_preopened_directories,
            refuses_a_path_that_leaves_a_preopened_directory,
            refuses_every_path_if_nothing_is_preopened,
            ignores_the_flag_sandbox,
            slow_the_file_system_keeps_the_contract
        ]
    );
    suite
        .case(
            "only_a_failed_module_traps_and_only_on_request",
            only_a_failed_module_traps_and_only_on_request,
        )
        .case_in(
            &[Form::Wasmtime],
            "Node follows a link that leads out of a preopened directory",
            "refuses_a_link_that_leaves_a_preopened_directory",
            refuses_a_link_that_leaves_a_preopened_directory,
        )
        .case_in(
            &[Form::Wasmtime],
            "Node finds nothing below a name that ends in a slash",
            "ignores_trailing_slashes_of_a_guest_name",
            ignores_trailing_slashes_of_a_guest_name,
        )
}

/// Returns the command that formats these guest paths, the first as the
/// metadata log directory. Nothing is preopened yet.
fn invocation(context: &Context, log_directories: &str) -> Invocation {
    let fixed = ["--node-id", "7", "--cluster-id", CLUSTER_ID];
    let invocation = context.invocation(&["--log-dir", log_directories]);
    invocation.arguments(fixed).nothing_preopened()
}

/// Asserts that exactly these directories were formatted. They are given by
/// their guest paths, the metadata log directory first.
#[track_caller]
fn assert_formatted(run: &Run, log_directories: &[&str]) {
    let kinds = std::iter::once("metadata directory").chain(std::iter::repeat("data directory"));
    let mut lines: Vec<String> = log_directories
        .iter()
        .zip(kinds)
        .map(|(path, kind)| format!("Formatting {kind} {path} with metadata.version 4.3-IV0."))
        .collect();
    let count = match log_directories.len() {
        1 => "1 log directory".to_owned(),
        more => format!("{more} log directories"),
    };
    lines.push(format!(
        "Formatted {count} with cluster id {CLUSTER_ID} (6 seed records)."
    ));
    run.assert_code(0).assert_stdout_lines(&lines);
}

/// Asserts which of the host's directories are formatted now.
#[track_caller]
fn assert_formatted_on_host(context: &Context, expected: &[&str]) {
    let tree = context.tree();
    let formatted: Vec<&str> = tree
        .paths()
        .into_iter()
        .filter_map(|path| path.strip_suffix("/meta.properties"))
        .collect();
    assert_eq!(formatted, expected, "{tree}");
}

fn formats_a_preopened_directory_itself(context: &Context) {
    context.create("host");
    let run = invocation(context, "/data").preopened(context.path("host"), "/data");
    assert_formatted(&run.run(), &["/data"]);
    assert_formatted_on_host(context, &["host"]);
}

fn formats_a_directory_below_a_preopened_one(context: &Context) {
    context.create("host/node");
    let run = invocation(context, "/data/node").preopened(context.path("host"), "/data");
    assert_formatted(&run.run(), &["/data/node"]);
    assert_formatted_on_host(context, &["host/node"]);
}

fn creates_missing_parents_below_a_preopened_directory(context: &Context) {
    context.create("host");
    let run = invocation(context, "/data/a/b").preopened(context.path("host"), "/data");
    assert_formatted(&run.run(), &["/data/a/b"]);
    assert_formatted_on_host(context, &["host/a/b"]);
}

fn finds_each_of_several_preopened_directories(context: &Context) {
    context.create("one");
    context.create("two");
    let run = invocation(context, "/b,/a/node")
        .preopened(context.path("one"), "/a")
        .preopened(context.path("two"), "/b");
    assert_formatted(&run.run(), &["/b", "/a/node"]);
    assert_formatted_on_host(context, &["one/node", "two"]);
}

fn uses_the_innermost_of_nested_preopened_directories(context: &Context) {
    context.create("one/meta");
    context.create("two");
    let run = invocation(context, "/data/meta,/data/metadata")
        .preopened(context.path("one"), "/data")
        .preopened(context.path("two"), "/data/meta");
    assert_formatted(&run.run(), &["/data/meta", "/data/metadata"]);
    assert_formatted_on_host(context, &["one/metadata", "two"]);
}

fn refuses_log_directories_with_nested_guest_names(context: &Context) {
    context.create("one");
    context.create("two");
    let before = context.tree();
    let run = invocation(context, "/data,/data/meta")
        .preopened(context.path("one"), "/data")
        .preopened(context.path("two"), "/data/meta")
        .run();
    run.assert_code(3).assert_stdout("").assert_stderr_lines(&[
        "Log directory /data/meta is inside log directory /data. Kafka does not start with both: \
         do not nest log directories.",
    ]);
    context.assert_unchanged(&before);
}

fn formats_a_directory_with_two_guest_names_once(context: &Context) {
    context.create("host");
    let run = invocation(context, "/a,/b")
        .preopened(context.path("host"), "/a")
        .preopened(context.path("host"), "/b");
    assert_formatted(&run.run(), &["/a"]);
    assert_formatted_on_host(context, &["host"]);
}

fn ignores_trailing_slashes_of_a_path(context: &Context) {
    context.create("host");
    let run = invocation(context, "/data//,/data").preopened(context.path("host"), "/data");
    assert_formatted(&run.run(), &["/data//"]);
    assert_formatted_on_host(context, &["host"]);
}

fn ignores_trailing_slashes_of_a_guest_name(context: &Context) {
    context.create("host");
    let run = invocation(context, "/data").preopened(context.path("host"), "/data/");
    assert_formatted(&run.run(), &["/data"]);
    assert_formatted_on_host(context, &["host"]);
}

/// Checks relative paths. Every C library for WASI treats `/` as the working
/// directory.
fn uses_the_root_as_the_working_directory(context: &Context) {
    context.create("host");
    for (number, name) in ["/", "."].into_iter().enumerate() {
        let path = format!("d{number}");
        let run = invocation(context, &path).preopened(context.path("host"), name);
        assert_formatted(&run.run(), &[&path]);
    }
    assert_formatted_on_host(context, &["host/d0", "host/d1"]);
}

/// Asserts that `path` is refused because it is below none of the preopened
/// directories.
#[track_caller]
fn assert_refused(run: &Run, path: &str, preopened: &str) {
    run.assert_code(4).assert_stdout("").assert_stderr_lines(&[
        format!(
            "cannot open {path}: it is not in a preopened directory (preopened: {preopened}); \
             give the runtime a directory above it, e.g. --dir HOST_DIR::GUEST_DIR"
        ),
        "A retry cannot help until the runtime preopens the directory.".to_owned(),
    ]);
}

fn refuses_a_path_outside_of_all_preopened_directories(context: &Context) {
    context.create("one");
    context.create("two");
    let before = context.tree();
    // The second path only begins like a preopened name, and the third is a
    // path of the host.
    for path in ["/elsewhere/d", "/database", &context.path("one")] {
        let run = invocation(context, &format!("/data/d,{path}"))
            .preopened(context.path("one"), "/data")
            .preopened(context.path("two"), "/meta");
        assert_refused(&run.run(), path, "/data, /meta");
    }
    context.assert_unchanged(&before);
}

fn refuses_a_path_that_leaves_a_preopened_directory(context: &Context) {
    context.create("one/d");
    context.create("two");
    let before = context.tree();
    let run = invocation(context, "/data/d/../../two").preopened(context.path("one"), "/data");
    assert_refused(&run.run(), "/data/d/../../two", "/data");
    context.assert_unchanged(&before);
}

fn refuses_every_path_if_nothing_is_preopened(context: &Context) {
    for path in ["/data", "d"] {
        assert_refused(&invocation(context, path).run(), path, "none");
    }
    assert_eq!(context.tree().paths(), [""; 0]);
}

fn refuses_a_link_that_leaves_a_preopened_directory(context: &Context) {
    context.create("one");
    context.create("two/d");
    std::os::unix::fs::symlink(context.path("two"), context.dir().join("one/link")).unwrap();
    let before = context.tree();
    for path in ["/data/link", "/data/link/d", "/data/link/new"] {
        let run = invocation(context, path).preopened(context.path("one"), "/data");
        run.run().assert_code(3).assert_stderr_lines(&[
            format!("cannot open {path}: permission denied"),
            format!("Encountered I/O error in metadata log directory {path}. Cannot continue."),
        ]);
    }
    context.assert_unchanged(&before);
}

fn ignores_the_flag_sandbox(context: &Context) {
    context.create("host");
    let run = invocation(context, "/data")
        .argument("--sandbox")
        .preopened(context.path("host"), "/data");
    assert_formatted(&run.run(), &["/data"]);
    assert_formatted_on_host(context, &["host"]);
}

/// The image for crun sets the variable. The native binary, its sandbox and the component never
/// lose an exit code, so they ignore it.
fn only_a_failed_module_traps_and_only_on_request(context: &Context) {
    let run = |value: &str| {
        let arguments = ["--log-dir", &context.path("d"), "--node-id", "7"];
        let invocation = context.invocation(&arguments);
        invocation.variable("KRABKA_FORMAT_TRAP", value).run()
    };
    run("1").assert_code(0);
    let refusal = run("");
    refusal.assert_code(3);
    run("0").assert_code(3).assert_stderr(&refusal.stderr);
    let trapping = run("1");
    if !context.form().is_third_party() || context.form().is_component() {
        trapping.assert_code(3).assert_stderr(&refusal.stderr);
        return;
    }
    let last = "The exit code is 3. A trap follows, since KRABKA_FORMAT_TRAP is set.\n";
    assert!(
        trapping.stderr.starts_with(&(refusal.stderr + last)),
        "{trapping}"
    );
    trapping.assert_stderr_contains("unreachable");
    assert_ne!(trapping.code, 0, "{trapping}");
}

fn slow_the_file_system_keeps_the_contract(context: &Context) {
    context.create("host");
    let mut command = wasi_conformance(context.form(), &context.path("host"));
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let report = String::from_utf8(output.stdout).unwrap();
    let lines: Vec<&str> = report.lines().collect();
    // WASI has no locks. Every other rule is checked.
    assert!(
        matches!(lines[..], [skipped, passed]
            if skipped.starts_with("skipped: `Directory::lock`") && passed.ends_with("rules hold")),
        "{report}"
    );
}
