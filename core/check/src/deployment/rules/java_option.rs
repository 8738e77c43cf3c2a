//! Classifies a single JVM option. The syntax errors are those that Java 17 reports.

use crate::container::programs::file_name;

/// The options that name a source of classes, or of further options.
const CLASS_SOURCES: &str = "-cp -classpath --class-path -p --module-path -Djava.class.path \
    -XX:VMOptionsFile";

/// The options whose value is the next word.
const WITH_NEXT_WORD: [&str; 3] = ["--add-exports", "--add-modules", "--add-opens"];

const HARMLESS: [&str; 7] = [
    "-server",
    "-ea",
    "-da",
    "-verbose:gc",
    "-Xshare:auto",
    "-Xshare:off",
    "-Xlog:disable",
];

/// The prefixes of the system properties that cannot stop a node, or that other rules check.
const KNOWN_PROPERTY_PREFIXES: &str = "com.sun.management. dd. file.encoding java.awt. java.net. java.rmi. \
    java.security.auth. java.security.egd java.security.krb5. javax.net. jdk. kafka.logs.dir log4j \
    networkaddress. org.apache.kafka. otel. sun. user. zookeeper.";

/// Java 24 has removed the Security Manager (JEP 486), and refuses to start if it is asked for.
const SECURITY_MANAGER: &str = "java.security.manager";

const COLLECTORS: &str = "UseG1GC UseParallelGC UseSerialGC UseShenandoahGC UseZGC";

/// The boolean `-XX:` flags that every Java since 11 has.
const BOOLEAN_FLAGS: &str = "AlwaysPreTouch CrashOnOutOfMemoryError DisableExplicitGC \
    ExitOnOutOfMemoryError ExplicitGCInvokesConcurrent HeapDumpOnOutOfMemoryError \
    OmitStackTraceInFastThrow ParallelRefProcEnabled PerfDisableSharedMem PrintGC PrintGCDetails \
    TieredCompilation UnlockDiagnosticVMOptions UnlockExperimentalVMOptions UseCompressedOops \
    UseContainerSupport UsePerfData UseStringDeduplication";

/// The `-XX:` flags with a number or a size that every Java since 11 has.
const NUMERIC_FLAGS: &str = "ActiveProcessorCount ConcGCThreads G1HeapRegionSize G1ReservePercent \
    InitiatingHeapOccupancyPercent MaxDirectMemorySize MaxGCPauseMillis MaxInlineLevel \
    MaxMetaspaceFreeRatio MaxMetaspaceSize MetaspaceSize MinMetaspaceFreeRatio ParallelGCThreads \
    ReservedCodeCacheSize TieredStopAtLevel";

const PERCENTAGE_FLAGS: &str = "InitialRAMPercentage MaxRAMPercentage MinRAMPercentage";
const PATH_FLAGS: &str = "ErrorFile HeapDumpPath SharedArchiveFile";

/// The flags of Java 8 that Java 11 refuses.
const REMOVED_IN_11: &str = "CMSIncrementalMode ExplicitGCInvokesConcurrentAndUnloadsClasses GCLogFileSize \
    NumberOfGCLogFiles PrintAdaptiveSizePolicy PrintFLSStatistics PrintGCApplicationConcurrentTime \
    PrintGCApplicationStoppedTime PrintGCCause PrintGCDateStamps PrintGCTimeStamps PrintHeapAtGC \
    PrintPromotionFailure PrintReferenceGC PrintTenuringDistribution UnlockCommercialFeatures \
    UseCGroupMemoryLimitForHeap UseCMSCompactAtFullCollection UseCompressedStrings \
    UseFastAccessorMethods UseGCLogFileRotation UseParNewGC UseStringCache";

/// The additional flags that Java 17 refuses.
const REMOVED_IN_17: &str = "AggressiveOpts CMSClassUnloadingEnabled CMSConcurrentMTEnabled \
    CMSInitiatingOccupancyFraction CMSMaxAbortablePrecleanTime CMSParallelRemarkEnabled \
    CMSScavengeBeforeRemark MaxPermSize PermSize UseCMSInitiatingOccupancyOnly UseConcMarkSweepGC \
    UseLargePagesInMetaspace UseParallelOldGC";

/// The additional flags that Java 21 refuses.
const REMOVED_IN_21: &str = "UseBiasedLocking";

/// The additional flags that Java 25 refuses.
const REMOVED_IN_25: &str = "InitialRAMFraction MaxRAMFraction MinRAMFraction ScavengeBeforeFullGC";

/// The options of Java 8, other than `-XX:` flags, that Java 11 refuses.
const REMOVED_OPTIONS: &str = "-d64 -Xincgc";

/// The meaning of one word on Java's command line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum JavaOption<'a> {
    Harmless,
    /// A harmless option whose value is the next word.
    TakesNextWord,
    /// `-Xmx`, in bytes.
    MaxHeap(u64),
    /// `-Xms`, in bytes.
    InitialHeap(u64),
    Collector(&'static str),
    Property {
        name: &'a str,
        value: &'a str,
    },
    Agent {
        jar: &'a str,
        options: &'a str,
    },
    /// A word without a leading dash, which Java reads as the main class.
    NotAnOption,
    /// The value of this option has a form that Java refuses.
    Malformed(&'static str),
    /// Java refuses this flag from this version on.
    Removed {
        flag: &'static str,
        since: u16,
    },
    Unknown,
}

fn find_in(names: &'static str, name: &str) -> Option<&'static str> {
    names.split_ascii_whitespace().find(|known| *known == name)
}

/// Reads a number of bytes, which may end with one letter for its unit.
fn parse_size(text: &str) -> Option<u64> {
    let digits = text.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let unit: u64 = match text.strip_prefix(digits)? {
        "" => 1,
        "k" | "K" => 1 << 10,
        "m" | "M" => 1 << 20,
        "g" | "G" => 1 << 30,
        "t" | "T" => 1 << 40,
        _ => return None,
    };
    if digits.starts_with('+') {
        return None;
    }
    digits.parse::<u64>().ok()?.checked_mul(unit)
}

/// Returns whether a jar has the name of a JMX exporter, such as `jmx_prometheus_javaagent.jar`.
pub(super) fn is_jmx_exporter(jar: &str) -> bool {
    let mut words = file_name(jar).split(['-', '_', '.']);
    words.any(|word| matches!(word, "jmx" | "jmxexporter" | "prometheus"))
}

/// Returns whether an option may give Java classes beyond those of Kafka's class path.
pub(super) fn may_add_classes(word: &str) -> bool {
    let word = word.trim_matches(['"', '\'']);
    if let JavaOption::Agent { jar, .. } = JavaOption::parse(word) {
        // Java appends an agent's jar to the class path. The exporter's jar has no Kafka plugin.
        return !is_jmx_exporter(jar);
    }
    let name = word.split('=').next().unwrap_or(word);
    word.starts_with('@')
        || word.starts_with("-Xbootclasspath/a:")
        || find_in(CLASS_SOURCES, name).is_some()
}

impl<'a> JavaOption<'a> {
    pub(super) fn parse(word: &'a str) -> Self {
        if let Some(property) = word.strip_prefix("-D") {
            let (name, value) = property.split_once('=').unwrap_or((property, ""));
            if name == SECURITY_MANAGER {
                let enabled = Self::Removed {
                    flag: "-Djava.security.manager",
                    since: 24,
                };
                return if value == "disallow" {
                    Self::Harmless
                } else {
                    enabled
                };
            }
            let mut known = KNOWN_PROPERTY_PREFIXES.split_ascii_whitespace();
            if known.any(|prefix| name.starts_with(prefix)) {
                return Self::Property { name, value };
            }
            return Self::Unknown;
        }
        if let Some(flag) = find_in(REMOVED_OPTIONS, word) {
            return Self::Removed { flag, since: 11 };
        }
        if let Some(agent) = word.strip_prefix("-javaagent:") {
            let (jar, options) = agent.split_once('=').unwrap_or((agent, ""));
            return Self::Agent { jar, options };
        }
        if let Some(flag) = word.strip_prefix("-XX:") {
            return Self::parse_xx_flag(flag);
        }
        for name in ["-Xmx", "-Xms", "-Xmn", "-Xss"] {
            match word.strip_prefix(name).map(parse_size) {
                None => {}
                Some(None) => return Self::Malformed(name),
                Some(Some(bytes)) if name == "-Xmx" => return Self::MaxHeap(bytes),
                Some(Some(bytes)) if name == "-Xms" => return Self::InitialHeap(bytes),
                // Java refuses a stack of less than some 150 KiB.
                Some(Some(bytes)) if bytes < 256 << 10 => return Self::Unknown,
                Some(Some(_)) => return Self::Harmless,
            }
        }
        let name = word.split('=').next().unwrap_or(word);
        if WITH_NEXT_WORD.contains(&word) {
            Self::TakesNextWord
        } else if HARMLESS.contains(&word) || WITH_NEXT_WORD.contains(&name) {
            Self::Harmless
        } else if word.starts_with(['-', '@']) {
            Self::Unknown
        } else {
            Self::NotAnOption
        }
    }

    /// Reads what follows `-XX:`.
    fn parse_xx_flag(flag: &str) -> Self {
        let (name, value) = flag.split_once('=').unwrap_or((flag, ""));
        let switched = name.strip_prefix(['+', '-']);
        let name = switched.unwrap_or(name);
        for (names, since) in [
            (REMOVED_IN_11, 11),
            (REMOVED_IN_17, 17),
            (REMOVED_IN_21, 21),
            (REMOVED_IN_25, 25),
        ] {
            if let Some(flag) = find_in(names, name) {
                return Self::Removed { flag, since };
            }
        }
        let is_switch = switched.is_some() && !flag.contains('=');
        let harmless_if = |known, is_valid| {
            if is_valid {
                Self::Harmless
            } else {
                Self::Malformed(known)
            }
        };
        if let Some(known) = find_in(COLLECTORS, name) {
            if is_switch && flag.starts_with('+') {
                return Self::Collector(known);
            }
            // Whether Java then has a collector left depends on the other options.
            if is_switch {
                return Self::Unknown;
            }
            Self::Malformed(known)
        } else if let Some(known) = find_in(BOOLEAN_FLAGS, name) {
            harmless_if(known, is_switch)
        } else if let Some(known) = find_in(NUMERIC_FLAGS, name) {
            harmless_if(known, switched.is_none() && parse_size(value).is_some())
        } else if let Some(known) = find_in(PERCENTAGE_FLAGS, name) {
            let is_percentage = |percent: f64| (0.0..=100.0).contains(&percent);
            harmless_if(
                known,
                switched.is_none() && value.parse().is_ok_and(is_percentage),
            )
        } else if find_in(PATH_FLAGS, name).is_some() && switched.is_none() {
            Self::Harmless
        } else {
            Self::Unknown
        }
    }
}
