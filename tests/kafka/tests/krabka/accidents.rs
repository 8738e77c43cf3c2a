//! Damages recorded disks at random, starts the broker on them, and compares its fate with the verdict
//! of `doctor --deep`. `KRABKA_FORMAT_SEED` selects other accidents.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::{env, fs};

use krabka_format_tests::command_line::run_line;
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden;
use krabka_format_tests::random::Random;
use krabka_format_tests::suite::Context;
use serde_json::json;

use crate::broker::{ALONE, Broker, Start};
use crate::ledger::Ledger;

trials!(after_a_clean_stop, after_a_kill);

const ACCIDENTS_PER_DISK: usize = 55;

fn after_a_clean_stop() {
    compare("used-clean");
}

fn after_a_kill() {
    compare("used-killed");
}

fn unpack(disk: &str) -> Context {
    let context = Context::new(Form::Native);
    golden::unpack(&format!("krabka/disks/{disk}.tar.gz"), context.dir());
    context
}

struct Served {
    all: BTreeSet<String>,
    /// The committed records of the topic with transactions.
    committed: BTreeSet<String>,
}

/// Starts the node, and returns the records that it serves, or `None` if it does not run.
fn serve(context: &Context, ledger: &mut Ledger) -> Option<Served> {
    let flags = format!(
        "--log-dir d1 --extra-log-dirs d2 --controller-listen-addr 127.0.0.1:26701 {ALONE} \
         --heartbeat-interval 200ms --heartbeat-timeout 2s"
    );
    let mut node = Broker::with_flags(context.dir(), "broker", &flags);
    if node.wait_for_start() != Start::Ready {
        return None;
    }
    let [all, mut committed] = ["read_uncommitted", "read_committed"].map(|isolation| {
        let records = ledger.call("readAll", json!({"seconds": 10, "isolation": isolation}));
        serde_json::from_value::<BTreeSet<String>>(records).unwrap()
    });
    committed.retain(|record| record.starts_with("txn-"));
    (!node.has_exited()).then_some(Served { all, committed })
}

fn compare(disk: &str) {
    let original = unpack(disk);
    let mut ledger = Ledger::new(original.dir(), "127.0.0.1:9092");
    // Each start adds records of its own.
    let [first, second] = [(); 2].map(|()| serve(&unpack(disk), &mut ledger).unwrap());
    let expected = &first.all & &second.all;
    assert!(expected.len() > 200, "{expected:?}");
    let seed = env::var("KRABKA_FORMAT_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut random = Random::new(seed + u64::try_from(disk.len()).unwrap() * 1000);
    let mut table = "command\tbroker\n".to_owned();
    let mut results = BTreeMap::<(&str, String), usize>::new();
    for _ in 0..ACCIDENTS_PER_DISK {
        let command = accident(&original, &mut random);
        let context = unpack(disk);
        golden::shell(&command, context.dir());
        let doctor = run_line(&context, "doctor --deep @/d1 @/d2");
        let verdict = doctor.stdout.lines().next().unwrap().to_owned();
        let fate = match serve(&context, &mut ledger) {
            None => "fails",
            Some(Served { all, committed })
                if all.is_superset(&expected) && committed == first.committed =>
            {
                "starts"
            }
            Some(_) => "degraded",
        };
        println!("{disk}: broker {fate}, doctor {verdict}: {command}");
        writeln!(table, "{command}\t{fate}").unwrap();
        *results.entry((fate, verdict)).or_default() += 1;
    }
    if env::var_os("KRABKA_FORMAT_RECORD").is_some() {
        let path = golden::path("krabka").join(format!("{disk}.tsv"));
        fs::write(path, table).unwrap();
    }
    println!("{disk}: (broker, doctor): {results:?}");
    let false_start = results
        .keys()
        .find(|(fate, verdict)| verdict == "starts" && fate != verdict);
    assert_eq!(false_start, None);
    let agreed = results
        .iter()
        .filter(|((fate, verdict), _)| fate == verdict);
    assert!(agreed.map(|(_, count)| count).sum::<usize>() * 10 >= ACCIDENTS_PER_DISK * 9);
}

fn choose<T: Clone>(random: &mut Random, items: &[T]) -> T {
    items[random.below(u64::try_from(items.len()).unwrap())].clone()
}

/// Returns a shell command that damages one file or directory. Each kind of file is equally likely,
/// however many there are.
fn accident(original: &Context, random: &mut Random) -> String {
    let tree = original.tree();
    let mut kinds = BTreeMap::<String, Vec<&str>>::new();
    for path in tree.paths() {
        // Most of the internal partitions are empty.
        let is_empty_partition = (path.split('/').nth(1)).is_some_and(|name| {
            let log = format!("{}/{name}/{:020}.log", &path[..2], 0);
            tree.bytes(&log).is_some_and(<[u8]>::is_empty)
        });
        if path.starts_with('d') && !is_empty_partition {
            let kind = match tree.bytes(path) {
                None => "directory",
                Some(_) => path.rsplit(['/', '.']).next().unwrap(),
            };
            let place = if path.contains("metadata-0") { "m" } else { "" };
            kinds
                .entry(format!("{place} {kind}"))
                .or_default()
                .push(path);
        }
    }
    let mut groups: Vec<&Vec<&str>> = kinds.values().collect();
    // Segments are most of a disk.
    groups.extend([&kinds[" log"], &kinds[" log"], &kinds["m log"]]);
    let group = choose(random, &groups);
    let path = choose(random, group);
    let Some(bytes) = tree.bytes(path) else {
        let other = if path.starts_with("d1") { "d2" } else { "d1" };
        return match random.below(3) {
            0 if path.contains('/') => format!("mv {path} {other}"),
            1 => format!("rm -r {path} && mkdir {path}"),
            _ => format!("rm -r {path}"),
        };
    };
    let position = random.below(u64::try_from(bytes.len().max(1)).unwrap());
    let overwrite = format!("dd of={path} bs=1 seek={position} conv=notrunc status=none");
    match random.below(7) {
        0 => format!("rm {path}"),
        1 => format!(": >{path}"),
        2 => format!("echo junk >{path}"),
        3 => format!("truncate -s {position} {path}"),
        4 => format!("head -c 64 /dev/zero | {overwrite}"),
        _ => {
            let byte = bytes.get(position).unwrap_or(&0) ^ 1 << random.below(8);
            format!(r"printf '\{byte:03o}' | {overwrite}")
        }
    }
}
