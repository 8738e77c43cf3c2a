//! What one word among the options of Java means. The refusals are those of `java` 17.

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

/// The beginnings of the system properties that stop no node, or that other rules judge.
const PROPERTIES: &str = "com.sun.management. dd. file.encoding java.awt. java.net. java.rmi. \
    java.security.auth. java.security.egd java.security.krb5. javax.net. jdk. kafka.logs.dir log4j \
    networkaddress. org.apache.kafka. otel. sun. user. zookeeper.";

const COLLECTORS: &str = "UseG1GC UseParallelGC UseSerialGC UseShenandoahGC UseZGC";

/// The flags behind `-XX:+` or `-XX:-` that every Java from 11 on has.
const SWITCHES: &str = "AlwaysPreTouch CrashOnOutOfMemoryError DisableExplicitGC \
    ExitOnOutOfMemoryError ExplicitGCInvokesConcurrent HeapDumpOnOutOfMemoryError \
    OmitStackTraceInFastThrow ParallelRefProcEnabled PerfDisableSharedMem PrintGC PrintGCDetails \
    TieredCompilation UnlockDiagnosticVMOptions UnlockExperimentalVMOptions UseCompressedOops \
    UseContainerSupport UsePerfData UseStringDeduplication";

/// The same for the flags with a number or a size.
const NUMBERS: &str = "ActiveProcessorCount ConcGCThreads G1HeapRegionSize G1ReservePercent \
    InitiatingHeapOccupancyPercent MaxDirectMemorySize MaxGCPauseMillis MaxInlineLevel \
    MaxMetaspaceFreeRatio MaxMetaspaceSize MetaspaceSize MinMetaspaceFreeRatio ParallelGCThreads \
    ReservedCodeCacheSize TieredStopAtLevel";

const PERCENTAGES: &str = "InitialRAMPercentage MaxRAMPercentage MinRAMPercentage";
const PATHS: &str = "ErrorFile HeapDumpPath SharedArchiveFile";

/// The flags of Java 8 that Java 11 refuses.
const GONE_IN_11: &str = "GCLogFileSize NumberOfGCLogFiles PrintGCApplicationStoppedTime \
    PrintGCDateStamps PrintGCTimeStamps PrintTenuringDistribution UseCGroupMemoryLimitForHeap \
    UseGCLogFileRotation UseParNewGC";

/// The further ones that Java 17 refuses.
const GONE_IN_17: &str = "AggressiveOpts CMSClassUnloadingEnabled CMSInitiatingOccupancyFraction \
    CMSScavengeBeforeRemark MaxPermSize PermSize UseCMSInitiatingOccupancyOnly UseConcMarkSweepGC";

/// The meaning of a word.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum JavaOption<'a> {
    Harmless,
    /// It is harmless, and so is the next word.
    TakesNextWord,
    /// `-Xmx`, in bytes.
    MostHeap(u64),
    /// `-Xms`, in bytes.
    FirstHeap(u64),
    Collector(&'static str),
    Property {
        name: &'a str,
        value: &'a str,
    },
    Agent {
        jar: &'a str,
        options: &'a str,
    },
    /// It has no dash, so Java takes it for the main class.
    NoOption,
    /// The value of this option has a form that Java refuses.
    Malformed(&'static str),
    /// Java refuses this flag from this version on.
    Gone {
        flag: &'static str,
        since: u16,
    },
    NotKnown,
}

fn listed(names: &'static str, name: &str) -> Option<&'static str> {
    names.split_ascii_whitespace().find(|known| *known == name)
}

/// Reads a number of bytes, which may end with one letter for its unit.
fn size(text: &str) -> Option<u64> {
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

impl<'a> JavaOption<'a> {
    pub(super) fn of(word: &'a str) -> Self {
        if let Some(property) = word.strip_prefix("-D") {
            let (name, value) = property.split_once('=').unwrap_or((property, ""));
            let mut known = PROPERTIES.split_ascii_whitespace();
            if known.any(|start| name.starts_with(start)) {
                return Self::Property { name, value };
            }
            return Self::NotKnown;
        }
        if let Some(agent) = word.strip_prefix("-javaagent:") {
            let (jar, options) = agent.split_once('=').unwrap_or((agent, ""));
            return Self::Agent { jar, options };
        }
        if let Some(flag) = word.strip_prefix("-XX:") {
            return Self::of_flag(flag);
        }
        for name in ["-Xmx", "-Xms", "-Xmn", "-Xss"] {
            match word.strip_prefix(name).map(size) {
                None => {}
                Some(None) => return Self::Malformed(name),
                Some(Some(bytes)) if name == "-Xmx" => return Self::MostHeap(bytes),
                Some(Some(bytes)) if name == "-Xms" => return Self::FirstHeap(bytes),
                // Java refuses a stack of less than some 150 KiB.
                Some(Some(bytes)) if bytes < 256 << 10 => return Self::NotKnown,
                Some(Some(_)) => return Self::Harmless,
            }
        }
        let name = word.split('=').next().unwrap_or(word);
        if WITH_NEXT_WORD.contains(&word) {
            Self::TakesNextWord
        } else if HARMLESS.contains(&word) || WITH_NEXT_WORD.contains(&name) {
            Self::Harmless
        } else if word.starts_with(['-', '@']) {
            Self::NotKnown
        } else {
            Self::NoOption
        }
    }

    /// Reads what follows `-XX:`.
    fn of_flag(flag: &str) -> Self {
        let (name, value) = flag.split_once('=').unwrap_or((flag, ""));
        let switched = name.strip_prefix(['+', '-']);
        let name = switched.unwrap_or(name);
        for (names, since) in [(GONE_IN_11, 11), (GONE_IN_17, 17)] {
            if let Some(flag) = listed(names, name) {
                return Self::Gone { flag, since };
            }
        }
        let is_switch = switched.is_some() && !flag.contains('=');
        let harmless_if = |known, is_right| {
            if is_right {
                Self::Harmless
            } else {
                Self::Malformed(known)
            }
        };
        if let Some(known) = listed(COLLECTORS, name) {
            if is_switch && flag.starts_with('+') {
                return Self::Collector(known);
            }
            // Whether Java then has a collector left depends on the other options.
            if is_switch {
                return Self::NotKnown;
            }
            Self::Malformed(known)
        } else if let Some(known) = listed(SWITCHES, name) {
            harmless_if(known, is_switch)
        } else if let Some(known) = listed(NUMBERS, name) {
            harmless_if(known, switched.is_none() && size(value).is_some())
        } else if let Some(known) = listed(PERCENTAGES, name) {
            let is_share = |share: f64| (0.0..=100.0).contains(&share);
            harmless_if(
                known,
                switched.is_none() && value.parse().is_ok_and(is_share),
            )
        } else if listed(PATHS, name).is_some() && switched.is_none() {
            Self::Harmless
        } else {
            Self::NotKnown
        }
    }
}
