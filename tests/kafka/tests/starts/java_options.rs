//! Tests that `check` refuses the same JVM options as `java`.

use std::process::{Command, Stdio};

use krabka_format_tests::golden;
use krabka_format_tests::storage::KafkaHome;

/// Valid and invalid options. The installed `java` decides which are which.
const OPTIONS: [&str; 34] = [
    "-Xmx512m -Xms512M",
    "-Xmx1G -Xss1m -Xmn128m",
    "-Xmx536870912",
    "-Xmx512MB",
    "-Xmx1.5G",
    "-Xmx1Gi",
    "-Xmx=1G",
    "-Xmx 1G",
    "-Xmx512",
    "-Xmx1G,-Xms1G",
    "Xmx1G",
    "'-Xmx1G -Xms1G'",
    "-Xms2G -Xmx1G",
    "-Xmx1G -Xms2G -Xmx2G",
    "-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35",
    "-XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15 -Djava.awt.headless=true",
    "-XX:MetaspaceSize=96m -XX:G1HeapRegionSize=16M -XX:MinMetaspaceFreeRatio=50",
    "-XX:InitialRAMPercentage=1 -XX:MaxRAMPercentage=75.0",
    "-XX:MaxRAMPercentage=75%",
    "-XX:UseG1GC",
    "-XX:+MaxGCPauseMillis",
    "-XX:+UseSerialGC",
    "-XX:+UseG1GC -XX:+UseSerialGC",
    "-XX:+UseConcMarkSweepGC",
    "-XX:+UseParNewGC",
    "-XX:MaxPermSize=128m",
    "-XX:+PrintGCDateStamps",
    "-XX:+UseCGroupMemoryLimitForHeap",
    "--add-opens java.base/java.lang=ALL-UNNAMED",
    "--add-opens=java.base/java.lang=ALL-UNNAMED",
    "-Dsun.a=b c",
    "-Dcom.sun.management.jmxremote.port=none",
    "-javaagent:/agents/missing.jar",
    "-XX:+HeapDumpOnOutOfMemoryError -XX:HeapDumpPath=/tmp -XX:+ExitOnOutOfMemoryError",
];

#[test]
fn refuses_the_options_that_java_refuses() {
    let home = KafkaHome::without_jars();
    let template = golden::text("deployments/java-3-heap/compose.yaml");
    for options in OPTIONS {
        let mut java = Command::new("java");
        // As in `kafka-run-class.sh`, only blanks split the words.
        java.args(options.split(' ')).arg("-version");
        let starts = java.stdout(Stdio::null()).stderr(Stdio::null()).status();
        home.write(
            "compose.yaml",
            template.replace("-Xmx128m", &format!("\"{options}\"")),
        );
        let output = home.bash("krabka-format check --strict compose.yaml");
        let expected = if starts.unwrap().success() { 0 } else { 2 };
        assert_eq!(output.exit, expected, "{options}: {output:?}");
    }
}
