//! Compares the startup checks of `krabka_format::boot` with Kafka's
//! `KafkaRaftServer.initializeLogDirs`. The cases are sets of log directories in many combinations
//! of states.

use krabka_format_formatter::boot::BootSettings;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::boot::{self, ChangeKind};
use krabka_format_kafka_tests::release::Release;
use krabka_format_native::NativeFilesystem;
use krabka_format_os::SystemEntropy;

use crate::both::{Fixture, NOW_S};
use crate::state::{CLUSTER_ID, DirectorySet, PADDED, STATES, State, name};
use crate::support::Comparison;

/// The result of a start: the directories that get a directory id, or the message.
type BootResult = Result<Vec<String>, String>;

fn our_result(fixture: &Fixture, set: &DirectorySet) -> BootResult {
    let node = set.node(fixture);
    let metadata = node
        .metadata_log_dir
        .unwrap_or_else(|| node.log_dirs[0].clone());
    let node_id = NodeId::new(1).expect("it is not negative");
    let settings = BootSettings::new(metadata, node.log_dirs, node_id);
    let findings = boot::observe(&NativeFilesystem, &settings).expect("it can be looked at");
    let boot = boot::check(&settings, &findings, &mut SystemEntropy, NOW_S * 1000);
    // krabka-format's message has the padded id from the file. For Kafka's run, the file had the
    // same id without padding.
    let boot = boot.map_err(|error| error.to_string().replace(PADDED, CLUSTER_ID))?;
    let assigned = boot.directories.iter().filter(|directory| {
        let change = directory.change.as_ref();
        change.is_some_and(|change| change.kind == ChangeKind::AddDirectoryId)
    });
    Ok(assigned.map(|directory| directory.path.clone()).collect())
}

/// Returns the result that krabka-format must have. It follows from Kafka's result for a similar
/// set, in which [`State::for_kafka`] has replaced some states. Listed as a difference in
/// `docs/reference/kafka-compatibility.md`: krabka-format treats an unformatted data directory as a
/// new disk, and gives it a `meta.properties`.
fn expected_result(
    fixture: &Fixture,
    set: &DirectorySet,
    kafka: Result<String, String>,
) -> BootResult {
    let path = |number: usize| fixture.path(&name(number));
    let unformatted = |number| {
        format!(
            "No `meta.properties` found in {} (have you run `kafka-storage.sh` to format the \
             directory?)",
            path(number)
        )
    };
    let order = set.in_order();
    match kafka {
        // Kafka refuses any unformatted directory. krabka-format refuses only the metadata log
        // directory, `order[0]`, or a directory with foreign files.
        Err(message) if (0..set.states.len()).any(|number| message == unformatted(number)) => {
            if !set.states[order[0]].is_formatted() {
                return Err(unformatted(order[0]));
            }
            if let Some(number) = set.first(|state| state == State::Foreign) {
                return Err(format!(
                    "Log directory {} is not empty, and has no meta.properties: it holds data, \
                     which krabka-format did not write. Check the path. A new node needs an empty directory.",
                    path(number)
                ));
            }
        }
        Err(message) => return Err(message),
        Ok(_) => {}
    }
    let without_id = order
        .into_iter()
        .filter(|number| set.states[*number] == State::NoDirectoryId);
    Ok(without_id.map(path).collect())
}

#[test]
fn boots_are_refused_as_by_kafka() {
    let mut comparison = Comparison::new();
    let mut random = comparison.random();
    let fixture = Fixture::new();
    let mut sets = Vec::new();
    for first in STATES {
        for second in STATES {
            sets.push(DirectorySet {
                states: vec![first, second],
                metadata: None,
                ignore_formatted: false,
            });
        }
    }
    let all: Vec<&State> = STATES.iter().collect();
    let common_states = [
        &State::Formatted,
        &State::NoDirectoryId,
        &State::Empty,
        &State::Damaged,
    ];
    for _ in 0..150 {
        let from: &[&State] = if random.below(2) == 0 {
            &all
        } else {
            &common_states
        };
        let states: Vec<State> = (0..3).map(|_| *random.pick(from)).collect();
        sets.push(DirectorySet {
            states,
            metadata: Some(random.below(3)),
            ignore_formatted: false,
        });
    }
    let mut started = 0;
    for (set, release) in sets
        .iter()
        .flat_map(|set| Release::ALL.map(|release| (set, release)))
    {
        fixture.prepare(|directory| set.build(directory, State::for_kafka));
        let kafka = fixture.boot(release, &set.node(&fixture));
        let kafka = kafka.map_err(|error| error.message);
        started += usize::from(kafka.is_ok());
        fixture.prepare(|directory| set.build(directory, |state| state));
        let case = format!("{release}: {set:?}\nKafka: {kafka:?}");
        comparison.equal(
            case,
            &expected_result(&fixture, set, kafka),
            &our_result(&fixture, set),
        );
    }
    assert!(started > 20, "only {started} nodes of Kafka started");
    comparison.end(812); // The minimum number of cases.
}
