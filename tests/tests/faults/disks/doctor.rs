//! `doctor` on full and read-only disks. `tests/kafka/tests/doctor/full.rs` starts real nodes on
//! full ones.

use krabka_format_tests::forms::{Form, Unavailable};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

use super::mount::Disk;
use crate::OWN_FORMS;

pub(crate) fn add(suite: Suite, mounts: &Result<(), Unavailable>) -> Suite {
    let reason = "WASI does not show the free space";
    suite
        .case_requiring(
            mounts,
            &OWN_FORMS,
            reason,
            "doctor_sees_full_disks",
            doctor_sees_full_disks,
        )
        .case_requiring(
            mounts,
            &OWN_FORMS,
            "WASI shows no permissions",
            "doctor_as_root_checks_the_permissions_of_the_owner",
            doctor_as_root_checks_the_permissions_of_the_owner,
        )
        .case_requiring(
            mounts,
            &[Form::Native],
            "only this form repairs",
            "repair_refuses_to_fill_a_disk",
            repair_refuses_to_fill_a_disk,
        )
}

fn doctor_sees_full_disks(context: &Context) {
    let mount = |name: &str, options| {
        context.create(name);
        Disk::mount(context.dir().join(name), options)
    };
    let disks = [mount("d1", "size=1m"), mount("d2", "size=1m,nr_inodes=200")];
    unpack("node-states/base.tar.gz", context.dir());
    let assert_doctor = |code, beginning: &str| {
        let run = context.run(&["doctor", "d1", "d2"]);
        run.assert_code(code);
        assert!(run.stdout.starts_with(beginning), "{run}");
    };
    // The metadata disk d1 runs out of blocks, and d2 out of inodes. `doctor` sees each disk full,
    // then with room for one file, then without the filler files.
    for (disk, bytes, code, verdict) in [(0, &[0; 4096][..], 3, "fails"), (1, &[], 4, "unknown")] {
        let mut filler = disks[disk].fill(bytes);
        // A directory named `filler` would stop a broker, so it has a name that Kafka ignores
        // while `doctor` runs.
        let name = format!("d{}", disk + 1);
        let [from, to] = ["filler", "remote-log-index-cache"].map(|one| format!("{name}/{one}"));
        let rename = |from, to| std::fs::rename(context.path(from), context.path(to)).unwrap();
        rename(&from, &to);
        assert_doctor(code, &format!("{verdict}\n\n{verdict}: {name} is on a "));
        rename(&to, &from);
        filler.remove(1);
        rename(&from, &to);
        assert_doctor(4, &format!("unknown\n\nunknown: {name} is on a "));
        rename(&to, &from);
        filler.remove_all();
        rename(&from, &to);
        assert_doctor(0, "starts\n\nNot read");
    }
    disks[1].make_read_only();
    assert_doctor(3, "degraded\n\ndegraded: d2 is mounted read-only");
    disks[0].make_read_only();
    assert_doctor(
        4,
        "unknown\n\nunknown: d1 is on a file system that is mounted read-only",
    );
}

/// `doctor` assumes that Kafka runs as the owner of the log directories, who cannot write root's
/// files. See the accidents `root-partition-copied-with-sudo` and `root-started-once-with-sudo`.
fn doctor_as_root_checks_the_permissions_of_the_owner(context: &Context) {
    unpack("node-states/base.tar.gz", context.dir());
    let verdict_after = |change: &str| {
        shell(change, context.dir());
        context.run(&["doctor", "d1", "d2"]).stdout
    };
    assert!(
        verdict_after("chown -R 1001:1001 d?; chown 0:0 d?/meta.properties").starts_with("starts")
    );
    assert!(verdict_after("chown -R 0:0 d2/orders-1").starts_with("degraded"));
    let printed = verdict_after("chown 0:0 d1/events-0/*.log d1/__*/*30.log");
    assert!(printed.starts_with("fails"), "{printed}");
    // The printed `chown` must fix the node. The sandbox cannot see user ids.
    if context.form() == Form::Native {
        let lines: Vec<&str> = printed
            .lines()
            .filter(|line| line.contains("chown"))
            .collect();
        assert_eq!(lines.len(), 1, "{printed}");
        assert!(verdict_after(lines[0]).starts_with("starts"));
    }
}

fn repair_refuses_to_fill_a_disk(context: &Context) {
    context.create("d2");
    let _disk = Disk::mount(context.dir().join("d2"), "size=1m");
    unpack("node-states/base.tar.gz", context.dir());
    shell("gzip d2/users-0/*.log", context.dir());
    let printed = context.run(&["doctor", "d1", "d2"]).stdout;
    let line = printed
        .lines()
        .find_map(|line| line.strip_prefix("    krabka-format "));
    let before = context.tree();
    context
        .run(&line.unwrap().split(' ').collect::<Vec<_>>())
        .assert_code(4)
        .assert_stderr_contains("MiB free");
    context.assert_unchanged(&before);
}
