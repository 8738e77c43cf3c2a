//! Checks the JVM options in variables such as `KAFKA_OPTS` and `KAFKA_HEAP_OPTS`.
//!
//! `kafka-run-class.sh` splits each variable at whitespace, and does not remove quotes. Messages
//! never include a value, since a word may be part of a password.

use alloc::vec::Vec;

use krabka_format_config::image_table::image::Image;
use krabka_format_config::properties::node_environment::JAVA_OPTIONS;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::java_option::{JavaOption, is_jmx_exporter};
use super::node_container::{ConfigSource, NodeContainer};
use super::variables::value_needs;
use crate::container::runtime::Located;

declare_rules! {
    fn option_in_quotes(name: StaticText) {
        name: "container/option-in-quotes",
        code: JavaOptions,
        check: Error,
        message: "{name} contains quotation marks, so Java reads the quoted word as the main \
                  class.",
        help: "Remove the quotation marks.",
    }

    fn word_without_dash(name: StaticText, number: usize) {
        name: "container/word-without-dash",
        code: JavaOptions,
        check: Error,
        message: "word {number} of {name} does not begin with a dash, so Java reads it as the \
                  main class.",
        help: "Write each option without a space in it.",
    }

    fn option_malformed(name: StaticText, flag: StaticText) {
        name: "container/option-malformed",
        code: JavaOptions,
        check: Error,
        message: "Java refuses the syntax of {flag} in {name}.",
        help: "Write options like -Xmx512m, -XX:+UseG1GC or -XX:MaxRAMPercentage=75, separated \
               by spaces.",
    }

    fn option_gone(name: StaticText, flag: StaticText) {
        name: "container/option-gone",
        code: JavaOptions,
        check: Error,
        message: "the image's Java refuses {flag} in {name}, which is an option of an older Java.",
        help: "Remove the option.",
    }

    fn option_not_known(name: StaticText, number: usize) {
        name: "container/option-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether Java accepts word {number} of {name}.",
        advice: "Try the option with java -version in the image, then accept the note.",
    }

    fn two_collectors(first: StaticText, second: StaticText) {
        name: "container/two-collectors",
        code: JavaOptions,
        check: Error,
        message: "Java refuses {second} together with {first}.",
        help: "Choose one garbage collector.",
    }

    fn collector_beside_default(name: StaticText) {
        name: "container/collector-beside-default",
        code: JavaOptions,
        check: Error,
        message: "Java refuses {name} together with UseG1GC, which Kafka's script adds.",
        help: "Choose the collector in KAFKA_JVM_PERFORMANCE_OPTS.",
    }

    fn heap_inverted() {
        name: "container/heap-inverted",
        code: JavaOptions,
        check: Error,
        message: "Java refuses an -Xms larger than -Xmx.",
        help: "Set both to the same size.",
    }
}

const PERFORMANCE_OPTS: &str = "KAFKA_JVM_PERFORMANCE_OPTS";
const HEAP_OPTS: &str = "KAFKA_HEAP_OPTS";

/// The variables that Java reads itself. It removes their quotation marks.
const READ_BY_JAVA: [&str; 3] = ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"];

/// Holds the arguments of `kafka-run-class.sh`, which passes those after its own on to Java.
const EXTRA_ARGS: &str = "EXTRA_ARGS";

/// The effective JVM options that other rules need. A later option overrides an earlier one.
#[derive(Default)]
pub(super) struct JvmOptions<'a> {
    pub(super) max_heap: Option<Located<u64>>,
    initial_heap: Option<Located<u64>>,
    collector: Option<Located<&'static str>>,
    pub(super) jaas_file: Option<Located<&'a str>>,
    /// The files without which Java does not start.
    pub(super) agent_files: Vec<Located<&'a str>>,
    /// The JMX and RMI ports, which may be equal.
    pub(super) jmx_ports: Vec<Located<&'a str>>,
    pub(super) agent_ports: Vec<Located<&'a str>>,
}

/// Checks all option variables, and returns the effective options.
pub(super) fn check<'a>(
    container: &NodeContainer<'a>,
    findings: &mut Vec<Diagnostic>,
) -> JvmOptions<'a> {
    let mut jvm = JvmOptions::default();
    for name in JAVA_OPTIONS {
        // The default heap of `kafka-server-start.sh` overrides the options that Java read earlier.
        if name == HEAP_OPTS && container.variable(HEAP_OPTS).is_none() {
            jvm.max_heap = None;
            jvm.initial_heap = None;
        }
        let Some(assignment) = container.variables.get(name) else {
            continue;
        };
        let place = container.place_of(name);
        let problem = if let Some(options) = assignment.value.known() {
            jvm.apply_variable(name, options, &place, container)
        } else {
            let needed = assignment.value.missing_variable(name).unwrap_or_default();
            assignment
                .value
                .needs_user_input()
                .then(|| value_needs(name, &needed))
        };
        findings.extend(problem.map(|problem: Diagnostic| problem.at(&place)));
    }
    if let (Some(initial), Some(max)) = (&jvm.initial_heap, &jvm.max_heap)
        && initial.value > max.value
    {
        findings.push(heap_inverted().at(&initial.place));
    }
    findings.extend(check_default_collector(container, &jvm));
    jvm
}

impl<'a> JvmOptions<'a> {
    /// Applies the options in one variable. Returns the first error, or else the first note.
    fn apply_variable(
        &mut self,
        name: &'static str,
        options: &'a str,
        place: &Place,
        container: &NodeContainer<'_>,
    ) -> Option<Diagnostic> {
        let is_native = container.reference.is_some_and(|image| image.is_native);
        if is_native && name != "KAFKA_OPTS" && name != "KAFKA_JMX_OPTS" {
            // That image has no JVM, and its script passes only those two on.
            return None;
        }
        if READ_BY_JAVA.contains(&name) && options.contains(['"', '\'']) {
            return Some(option_not_known(StaticText(name), 1));
        }
        let mut words = (1..).zip(options.split_ascii_whitespace());
        let mut may_be_excused = options
            .split_ascii_whitespace()
            .any(|word| word == "-XX:+IgnoreUnrecognizedVMOptions");
        let mut not_checked = None;
        while let Some((number, word)) = words.next() {
            let option = match JavaOption::parse(word) {
                _ if name == EXTRA_ARGS && word == "-name" => JavaOption::TakesNextWord,
                _ if name == EXTRA_ARGS && word == "-loggc" => JavaOption::Harmless,
                option @ JavaOption::Property { .. } => option,
                _ if is_native => JavaOption::Unknown,
                option => option,
            };
            let error = match option {
                JavaOption::TakesNextWord => {
                    words.next();
                    continue;
                }
                JavaOption::NotAnOption if word.starts_with(['"', '\'']) => {
                    Some(option_in_quotes(StaticText(name)))
                }
                JavaOption::NotAnOption => Some(word_without_dash(StaticText(name), number)),
                JavaOption::Malformed(flag) => {
                    Some(option_malformed(StaticText(name), StaticText(flag)))
                }
                JavaOption::Removed { flag, since } if earliest_java(container) >= since => {
                    Some(option_gone(StaticText(name), StaticText(flag)))
                }
                JavaOption::Removed { .. } | JavaOption::Unknown => None,
                known => match self.apply_option(known, place) {
                    Ok(()) => continue,
                    Err(error) => Some(error),
                },
            };
            if error.is_some() && !may_be_excused {
                return error;
            }
            // Any other unknown option may take the next word, or make Java more lenient.
            may_be_excused |=
                !word.starts_with("-D") && !word.starts_with("-XX:+") && !word.starts_with("-XX:-");
            not_checked.get_or_insert_with(|| option_not_known(StaticText(name), number));
        }
        not_checked
    }

    fn apply_option(&mut self, option: JavaOption<'a>, place: &Place) -> Result<(), Diagnostic> {
        fn located<T>(value: T, place: &Place) -> Located<T> {
            let place = place.clone();
            Located { value, place }
        }
        match option {
            JavaOption::MaxHeap(bytes) => self.max_heap = Some(located(bytes, place)),
            JavaOption::InitialHeap(bytes) => self.initial_heap = Some(located(bytes, place)),
            JavaOption::Collector(name) => {
                let earlier = self.collector.replace(located(name, place));
                if let Some(earlier) = earlier.filter(|earlier| earlier.value != name) {
                    return Err(two_collectors(StaticText(earlier.value), StaticText(name)));
                }
            }
            JavaOption::Property { name, value } => match name {
                "java.security.auth.login.config" => {
                    let path = value.trim_prefix('=');
                    self.jaas_file = Some(located(path, place));
                }
                "com.sun.management.jmxremote.port" | "com.sun.management.jmxremote.rmi.port" => {
                    self.jmx_ports.push(located(value, place));
                }
                _ => {}
            },
            JavaOption::Agent { jar, options } => {
                self.agent_files.push(located(jar, place));
                // The exporter for Prometheus takes `[HOST:]PORT:FILE`. Its jar may be renamed.
                let mut parts = options.rsplit(':');
                if let (Some(file), Some(port)) = (parts.next(), parts.next())
                    && (is_jmx_exporter(jar)
                        || (port.parse::<u16>().is_ok()
                            && matches!(file.rsplit('.').next(), Some("yaml" | "yml"))))
                {
                    self.agent_files.push(located(file, place));
                    self.agent_ports.push(located(port, place));
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// Returns the oldest Java that the image may have, according to its Dockerfile. Kafka 4 needs Java 17.
fn earliest_java(container: &NodeContainer<'_>) -> u16 {
    let dialect = container.review.dialect;
    match container.reference.map(|reference| reference.image) {
        Some(Image::Apache) if dialect.is_known && dialect.is_at_least(4, 4) => 25,
        Some(Image::Apache) => 21,
        Some(Image::Bitnami) if dialect.is_at_least(3, 5) => 17,
        Some(Image::Confluent | Image::ConfluentServer) if dialect.is_at_least(3, 7) => 17,
        _ if dialect.is_at_least(4, 0) => 17,
        _ => 11,
    }
}

/// Reports a collector that conflicts with G1, which `kafka-run-class.sh` selects unless
/// `KAFKA_JVM_PERFORMANCE_OPTS` is set. Apache's start script sets that variable.
fn check_default_collector(
    container: &NodeContainer<'_>,
    jvm: &JvmOptions<'_>,
) -> Option<Diagnostic> {
    let collector = jvm.collector.as_ref()?;
    let image = container.reference?.image;
    let is_set = container.variables.contains_key(PERFORMANCE_OPTS)
        || (image == Image::Apache && container.config_source == ConfigSource::Script);
    if is_set || !container.has_all_variables || collector.value == "UseG1GC" {
        return None;
    }
    let problem = collector_beside_default(StaticText(collector.value));
    Some(problem.at(&collector.place))
}
