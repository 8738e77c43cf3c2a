//! The options of the node's JVM. `kafka-run-class.sh` splits each variable at its blanks, and
//! removes no quotation mark. No message has a value, since a word may be a part of a password.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::diagnostics::Problem;

use super::java_option::JavaOption;
use super::subject::{KeySource, Subject};
use super::variables::value_needs;
use crate::container::runtime::Stated;
use crate::image_table::image::Image;
use crate::properties::surroundings::JAVA_OPTIONS;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn option_in_quotes(name: Words) {
        name: "container/option-in-quotes",
        code: JavaOptions,
        severity: Error,
        message: "{name} contains quotation marks, so Java reads the quoted word as the main \
                  class.",
        help: "Remove the quotation marks.",
    }

    fn word_without_dash(name: Words, number: usize) {
        name: "container/word-without-dash",
        code: JavaOptions,
        severity: Error,
        message: "word {number} of {name} does not begin with a dash, so Java reads it as the \
                  main class.",
        help: "Write each option without a space in it.",
    }

    fn option_malformed(name: Words, flag: Words) {
        name: "container/option-malformed",
        code: JavaOptions,
        severity: Error,
        message: "Java refuses the syntax of {flag} in {name}.",
        help: "Write options like -Xmx512m, -XX:+UseG1GC or -XX:MaxRAMPercentage=75, separated \
               by spaces.",
    }

    fn option_gone(name: Words, flag: Words) {
        name: "container/option-gone",
        code: JavaOptions,
        severity: Error,
        message: "the image's Java refuses the Java 8 option {flag} in {name}.",
        help: "Remove the option.",
    }

    fn option_not_known(name: Words, number: usize) {
        name: "container/option-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether Java accepts word {number} of {name}.",
        advice: "Try the option with java -version in the image, then accept the note.",
    }

    fn two_collectors(first: Words, second: Words) {
        name: "container/two-collectors",
        code: JavaOptions,
        severity: Error,
        message: "Java refuses {second} together with {first}.",
        help: "Choose one garbage collector.",
    }

    fn collector_beside_default(name: Words) {
        name: "container/collector-beside-default",
        code: JavaOptions,
        severity: Error,
        message: "Java refuses {name} together with UseG1GC, which Kafka's script adds.",
        help: "Choose the collector in KAFKA_JVM_PERFORMANCE_OPTS.",
    }

    fn heap_inverted() {
        name: "container/heap-inverted",
        code: JavaOptions,
        severity: Error,
        message: "Java refuses an -Xms larger than -Xmx.",
        help: "Set both to the same size.",
    }
}

const PERFORMANCE: &str = "KAFKA_JVM_PERFORMANCE_OPTS";
const HEAP: &str = "KAFKA_HEAP_OPTS";

/// The variables that Java reads itself. It removes their quotation marks.
const READ_BY_JAVA: [&str; 3] = ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"];

/// It has the arguments of `kafka-run-class.sh`, and Java gets what follows these.
const EXTRA_ARGS: &str = "EXTRA_ARGS";

/// What the options ask of the container. A later option takes the place of an earlier one.
#[derive(Default)]
pub(super) struct Jvm<'a> {
    pub(super) most_heap: Option<Stated<u64>>,
    first_heap: Option<Stated<u64>>,
    collector: Option<Stated<&'static str>>,
    pub(super) jaas_file: Option<Stated<&'a str>>,
    /// The files without which Java does not start.
    pub(super) agent_files: Vec<Stated<&'a str>>,
    /// The ports of JMX. They may be one and the same.
    pub(super) jmx_ports: Vec<Stated<&'a str>>,
    pub(super) agent_ports: Vec<Stated<&'a str>>,
}

pub(super) fn review<'a>(subject: &Subject<'a>, into: &mut Vec<ConfigFinding>) -> Jvm<'a> {
    let mut jvm = Jvm::default();
    for name in JAVA_OPTIONS {
        // `kafka-server-start.sh` sets the heap behind what Java reads first.
        if name == HEAP && subject.value(HEAP).is_none() {
            (jvm.most_heap, jvm.first_heap) = (None, None);
        }
        let Some(assigned) = subject.variables.get(name) else {
            continue;
        };
        let place = subject.place_of(name);
        let problem = if let Some(options) = assigned.value.known() {
            jvm.read(name, options, &place, subject)
        } else {
            let needed = assigned.value.needed_variable(name).unwrap_or_default();
            Some(value_needs(name, &needed))
        };
        into.extend(problem.map(|problem| ConfigFinding::new(&place, problem)));
    }
    if let (Some(first), Some(most)) = (&jvm.first_heap, &jvm.most_heap)
        && first.value > most.value
    {
        into.push(ConfigFinding::new(&first.place, heap_inverted()));
    }
    into.extend(beside_default_collector(subject, &jvm));
    jvm
}

impl<'a> Jvm<'a> {
    /// Takes the options of one variable. Returns the first fault, or else the first gap.
    fn read(
        &mut self,
        name: &'static str,
        options: &'a str,
        place: &Place,
        subject: &Subject<'_>,
    ) -> Option<Problem> {
        let is_native = subject.reference.is_some_and(|image| image.is_native);
        if is_native && name != "KAFKA_OPTS" && name != "KAFKA_JMX_OPTS" {
            // That image has no JVM, and its script passes only those two on.
            return None;
        }
        if READ_BY_JAVA.contains(&name) && options.contains(['"', '\'']) {
            return Some(option_not_known(Words(name), 1));
        }
        let mut words = (1..).zip(options.split_ascii_whitespace());
        let mut gap = None;
        while let Some((number, word)) = words.next() {
            let option = match JavaOption::of(word) {
                _ if name == EXTRA_ARGS && word == "-name" => JavaOption::TakesNextWord,
                _ if name == EXTRA_ARGS && word == "-loggc" => JavaOption::Harmless,
                option @ JavaOption::Property { .. } => option,
                _ if is_native => JavaOption::NotKnown,
                option => option,
            };
            // An unknown option may take the next word, or make Java more lenient.
            let is_certain = gap.is_none() && !options.contains("IgnoreUnrecognizedVMOptions");
            let fault = match option {
                JavaOption::TakesNextWord => {
                    words.next();
                    continue;
                }
                JavaOption::NoOption if word.starts_with(['"', '\'']) => {
                    Some(option_in_quotes(Words(name)))
                }
                JavaOption::NoOption => Some(word_without_dash(Words(name), number)),
                JavaOption::Malformed(flag) => Some(option_malformed(Words(name), Words(flag))),
                JavaOption::Gone { flag, since } if earliest_java(subject) >= since => {
                    Some(option_gone(Words(name), Words(flag)))
                }
                JavaOption::Gone { .. } | JavaOption::NotKnown => None,
                known => match self.take(known, place) {
                    Ok(()) => continue,
                    Err(fault) => Some(fault),
                },
            };
            if fault.is_some() && is_certain {
                return fault;
            }
            gap.get_or_insert_with(|| option_not_known(Words(name), number));
        }
        gap
    }

    fn take(&mut self, option: JavaOption<'a>, place: &Place) -> Result<(), Problem> {
        fn at<T>(value: T, place: &Place) -> Stated<T> {
            let place = place.clone();
            Stated { value, place }
        }
        match option {
            JavaOption::MostHeap(bytes) => self.most_heap = Some(at(bytes, place)),
            JavaOption::FirstHeap(bytes) => self.first_heap = Some(at(bytes, place)),
            JavaOption::Collector(name) => {
                let earlier = self.collector.replace(at(name, place));
                if let Some(earlier) = earlier.filter(|earlier| earlier.value != name) {
                    return Err(two_collectors(Words(earlier.value), Words(name)));
                }
            }
            JavaOption::Property { name, value } => match name {
                "java.security.auth.login.config" => {
                    let path = value.strip_prefix('=').unwrap_or(value);
                    self.jaas_file = Some(at(path, place));
                }
                "com.sun.management.jmxremote.port" | "com.sun.management.jmxremote.rmi.port" => {
                    self.jmx_ports.push(at(value, place));
                }
                _ => {}
            },
            JavaOption::Agent { jar, options } => {
                self.agent_files.push(at(jar, place));
                // The exporter for Prometheus takes `[HOST:]PORT:FILE`.
                let mut parts = options.rsplit(':');
                if jar.contains("jmx")
                    && let (Some(file), Some(port)) = (parts.next(), parts.next())
                {
                    self.agent_files.push(at(file, place));
                    self.agent_ports.push(at(port, place));
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// Kafka 4 needs Java 17, and Apache's image has never had an earlier one.
fn earliest_java(subject: &Subject<'_>) -> u16 {
    let image = subject.reference.map(|reference| reference.image);
    if image == Some(Image::Apache) || subject.review.dialect.is_at_least(4, 0) {
        17
    } else {
        11
    }
}

/// `kafka-run-class.sh` chooses G1 unless its variable for that is set. Apache's start script sets it.
fn beside_default_collector(subject: &Subject<'_>, jvm: &Jvm<'_>) -> Option<ConfigFinding> {
    let collector = jvm.collector.as_ref()?;
    let image = subject.reference?.image;
    let is_set = subject.variables.contains_key(PERFORMANCE)
        || (image == Image::Apache && subject.key_source == KeySource::Script);
    if is_set || collector.value == "UseG1GC" {
        return None;
    }
    let problem = collector_beside_default(Words(collector.value));
    Some(ConfigFinding::new(&collector.place, problem))
}
