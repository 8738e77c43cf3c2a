//! Tests the refusal of a log directory whose declared volume is not mounted (INV-18).
//!
//! Each run has private mounts, with the case's `etc` as `/etc`. fstab(5) and systemd.mount(5) define
//! what the files declare.

use std::fs;

use krabka_format_tests::command_line::{CLUSTER, codes, invocation};
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tools::require_mount_namespace;

const NOT_MOUNTED: &str = "volume-not-mounted";
const FSTAB: &str = "echo \"UUID=0b5c7e52 $PWD/m xfs defaults,nofail 0 2\" >etc/fstab";
const UNIT: &str = r#"printf '[Unit]\nDescription=x\n[Mount]\nWhat=/dev/sdb\nWhere=%s\n' "$PWD/m""#;
const MOUNT: &str = "mount -t tmpfs tmpfs m";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Answer {
    Refused,
    Warned,
    Formatted,
}

/// The name of a case, the commands that set up its machine, its log directory, and the answer.
fn machines() -> Vec<(&'static str, String, &'static str, Answer)> {
    use Answer::{Formatted, Refused, Warned};
    let line = |entry: &str| format!("printf '{entry}\\n' \"$PWD\" >etc/fstab");
    let system = "mkdir -p etc/systemd/system/local-fs.target.wants && cd etc/systemd/system";
    let unit = format!("{UNIT} >unit; {system}");
    #[rustfmt::skip]
    let machines = vec![
        ("above", FSTAB.into(), "m/a/b", Refused),
        ("at", FSTAB.into(), "m", Refused),
        ("absent_mount_point", format!("{FSTAB}; rmdir m"), "m/d", Refused),
        ("dot_dot", FSTAB.into(), "x/../m/d", Refused),
        ("link_to_mount_point", format!("{FSTAB}; ln -s m link"), "link/d", Refused),
        ("declared_by_link", format!("ln -s m link; {}", line("a %s/link xfs rw")), "m/d", Refused),
        ("escaped_blank", line(r"a %s/n\\040m xfs rw 0 0"), "n m/d", Refused),
        ("trailing_slash_and_comment", line("a\\t%s/m/\\txfs rw # data"), "m/d", Refused),
        ("saved_on_windows", line(r"\357\273\277# \351\r\nbad\r\na %s/m xfs rw\r"), "m/d", Refused),
        ("below_a_mounted_volume", format!("{MOUNT}; {}", line("a %s/m/n xfs rw")), "m/n/d", Refused),
        ("bind_mount_missing", line("/srv %s/m none bind"), "m/d", Refused),
        ("automount_without_trigger", line("a %s/m xfs noauto,x-systemd.automount"), "m/d", Refused),
        ("unit", format!("{unit}; cp ../../../unit m.mount"), "m/d", Refused),
        ("enabled_unit", format!("{unit}; ln -s \"$OLDPWD/unit\" local-fs.target.wants/m.mount"), "m/d", Refused),
        ("noauto", line("a %s/m xfs noauto"), "m/d", Warned),
        ("mounted", format!("{FSTAB}; {MOUNT}"), "m/d", Formatted),
        ("mounted_with_blank", format!("{}; mkdir 'n m'; mount -t tmpfs '' 'n m'", line(r"a %s/n\\040m xfs rw")), "n m/d", Formatted),
        ("mounted_by_link", format!("ln -s m link; {}; {MOUNT}", line("a %s/link xfs rw")), "link/d", Formatted),
        ("bind_mount", format!("{}; mkdir src; mount --bind src m", line("/src %s/m none bind")), "m/d", Formatted),
        ("own_volume_below", format!("{FSTAB}; mkdir m/v; mount -t tmpfs tmpfs m/v"), "m/v/d", Formatted),
        ("link_out_of_mount_point", format!("{FSTAB}; mkdir other; ln -s ../other m/link"), "m/link/d", Formatted),
        ("neighbour", FSTAB.into(), "m2/d", Formatted),
        ("below_the_log_directory", line("a %s/m/d/x xfs rw"), "m/d", Formatted),
        ("comment", line("#a %s/m xfs rw"), "m/d", Formatted),
        ("root_and_swap", line(r"a / xfs rw\nb %s/m swap sw\nc none swap sw"), "m/d", Formatted),
        ("container_without_fstab", String::from(":"), "m/d", Formatted),
        ("container_without_proc", format!("{FSTAB}; mount -t tmpfs tmpfs /proc"), "m/d", Formatted),
        ("unreadable_fstab", String::from("mkdir etc/fstab"), "m/d", Formatted),
        ("fstab_is_a_pipe", String::from("mkfifo etc/fstab"), "m/d", Formatted),
        ("mounted_unit", format!("{MOUNT}; {unit}; cp ../../../unit m.mount"), "m/d", Formatted),
        ("masked_unit", format!("{unit}; cp ../../../unit local-fs.target.wants/m.mount; ln -s /dev/null m.mount"), "m/d", Formatted),
        ("unit_of_another_kind", format!("{unit}; cp ../../../unit m.mount.bak"), "m/d", Formatted),
    ];
    machines
}

pub(crate) fn cases(mut suite: Suite) -> Suite {
    let add = |suite: Suite, name: &str, case: Box<dyn Fn(&Context) + Send + Sync>| {
        let forms = [Form::Native, Form::Sandboxed];
        let reason = "an external WASI runtime shows no mounts";
        suite.case_requiring(&require_mount_namespace(), &forms, reason, name, case)
    };
    for (name, setup, directory, answer) in machines() {
        let case = move |context: &Context| assert_answer(context, &setup, directory, answer);
        suite = add(suite, name, Box::new(case));
    }
    suite = add(suite, "no_consent", Box::new(consent_does_not_help));
    add(suite, "formatted", Box::new(a_formatted_directory_warns))
}

/// Runs a command line on a machine. `directory` is its last argument.
fn run_on(context: &Context, setup: &str, line: &str, directory: &str) -> Run {
    for name in ["etc", "m"] {
        fs::create_dir_all(context.dir().join(name)).expect(name);
    }
    let script = format!("set -e; ({setup}); mount --bind etc /etc; exec \"$@\"");
    invocation(context, line)
        .argument(directory)
        .under(["unshare", "-rm", "sh", "-c", &script, "sh"])
        .run()
}

fn format_line(flags: &str) -> String {
    format!("--kafka-version 4.3.1 -g --node-id 1 -t {CLUSTER} {flags} --log-dir=@/metadata")
}

fn format_on(context: &Context, setup: &str, flags: &str, directory: &str) -> Run {
    let argument = format!("--log-dir={directory}");
    run_on(context, setup, &format_line(flags), &argument)
}

fn assert_answer(context: &Context, setup: &str, directory: &str, answer: Answer) {
    let run = format_on(context, setup, "", directory);
    let (exit, expected): (i32, &[&str]) = match answer {
        Answer::Refused => (3, &[NOT_MOUNTED, "unsafe-format"]),
        Answer::Warned => (0, &[NOT_MOUNTED]),
        Answer::Formatted => (0, &[]),
    };
    assert_eq!(codes(run.assert_code(exit)), expected, "{run}");
    assert_eq!(context.dir().join("metadata").exists(), exit == 0);
}

fn consent_does_not_help(context: &Context) {
    let late = "-N --found-until 2020-01-01T00:00:00Z";
    for flags in [late.to_owned(), format!("{late} --replaced-nodes 1")] {
        let run = format_on(context, FSTAB, &flags, "m/d");
        assert_eq!(codes(run.assert_code(3)), [NOT_MOUNTED, "unsafe-format"]);
        run.assert_stderr_contains("/etc/fstab");
        assert!(!run.stderr.contains("KRABKA_FORMAT_"), "{run}");
    }
    context.write(
        "p",
        "node.id=1\nprocess.roles=controller\nlisteners=CONTROLLER://a:1\n\
         controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@a:1\nlog.dirs=m/d\n",
    );
    let drop_in = format!("kafka-storage format --kafka-version 4.3.1 -t {CLUSTER}");
    let run = run_on(context, FSTAB, &drop_in, "--config=p");
    assert_eq!(codes(run.assert_code(1)), [NOT_MOUNTED, "unsafe-format"]);
    assert!(!context.dir().join("m/d").exists());
    format_on(context, FSTAB, "--ignore volume-not-mounted", "m/d").assert_code(0);
}

fn a_formatted_directory_warns(context: &Context) {
    format_on(context, ":", "", "m/d").assert_code(0);
    let doctor = |setup| run_on(context, setup, "doctor @/metadata", "m/d");
    assert!(doctor(":").assert_code(0).stdout.starts_with("starts"));

    let rerun = format_on(context, FSTAB, "--strict", "m/d");
    assert_eq!(codes(rerun.assert_code(0)), [NOT_MOUNTED]);
    rerun.assert_stderr_contains("Warning: m/d ");
    let run = doctor(FSTAB);
    assert!(run.assert_code(4).stdout.starts_with("unknown"), "{run}");
    assert!(run.stdout.contains("/etc/fstab"), "{run}");

    // Exit code 1 would tell a script that a format is all that the node needs.
    shell("rm -r metadata m/d", context.dir());
    doctor(FSTAB).assert_code(3);
}
