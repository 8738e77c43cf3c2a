//! `doctor` on full and read-only disks. `tests/kafka/tests/doctor/full.rs` starts real nodes on
//! full ones.

use krabka_format_tests::forms::Unavailable;
use krabka_format_tests::golden::unpack;
use krabka_format_tests::suite::{Context, Suite};

use super::OWN_FORMS;
use super::mount::Disk;

pub(crate) fn add(suite: Suite, mounts: &Result<(), Unavailable>) -> Suite {
    let reason = "WASI does not show the free space";
    suite.case_where(mounts, &OWN_FORMS, reason, "doctor_sees_full_disks", full)
}

fn full(context: &Context) {
    let mount = |name: &str, options| {
        context.create(name);
        Disk::mount(context.dir().join(name), options)
    };
    let disks = [mount("d1", "size=1m"), mount("d2", "size=1m,nr_inodes=200")];
    unpack("node-states/base.tar.gz", context.dir());
    let says = |code, beginning: &str| {
        let run = context.run(&["doctor", "d1", "d2"]);
        run.assert_code(code);
        assert!(run.stdout.starts_with(beginning), "{run}");
    };
    for (disk, bytes, code, verdict) in [(0, &[0; 4096][..], 3, "fails"), (1, &[], 4, "unknown")] {
        let mut filler = disks[disk].fill(bytes);
        // The name of the filler's folder would stop a broker.
        let name = format!("d{}", disk + 1);
        let [from, to] = ["filler", "remote-log-index-cache"].map(|one| format!("{name}/{one}"));
        let rename = |from, to| std::fs::rename(context.path(from), context.path(to)).unwrap();
        rename(&from, &to);
        says(code, &format!("{verdict}\n\n{verdict}: {name} is on a "));
        rename(&to, &from);
        filler.remove(1);
        rename(&from, &to);
        says(4, &format!("unknown\n\nunknown: {name} is on a "));
        rename(&to, &from);
        filler.remove_all();
        rename(&from, &to);
        says(0, "starts\n\nAssumed");
    }
    disks[1].make_read_only();
    says(
        0,
        "starts\n\nnote: d2 is on a file system that is mounted read-only",
    );
}
