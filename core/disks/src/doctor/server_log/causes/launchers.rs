//! Log patterns for failures before Kafka has its configuration: in systemd, the command line, the
//! Windows scripts or a config provider. `check` detects none of them, so no row recommends it.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::Advice;

const START_SYNTAX: Advice = Advice::Text(
    "Write kafka-server-start [-daemon] server.properties [--override KEY=VALUE]. Move Java options \
     such as -D to KAFKA_OPTS, and -Xmx to KAFKA_HEAP_OPTS.",
);

causes! {
    // systemd
    Fatal CommandFails, "Failed at step EXEC" | "status=203/EXEC",
        "systemd cannot execute the unit's command, so Kafka has not run.",
        "Check the path in ExecStart=, the script's execute permission and its #! line. A noexec \
         mount or an SELinux label has the same effect.";
    Fatal CommandFails,
        "Failed at step USER" | "status=217/USER" | "Failed at step GROUP" | "status=216/GROUP",
        "systemd cannot switch to the unit's user or group, so Kafka has not run.",
        "Create the account, or correct User= and Group=.";
    Fatal CommandFails, "Failed at step CHDIR" | "status=200/CHDIR",
        "systemd cannot enter the unit's working directory, so Kafka has not run.",
        "Correct WorkingDirectory=, or let the unit's user enter that directory.";

    // The command line. Kafka's other tools use the same parser, and their errors stop no node.
    Fatal CommandFails,
        "Exiting Kafka…joptsimple." | "getPropsFromArgs…joptsimple." | "Utils.loadProps…NoSuchFileException: -",
        "kafka-server-start rejects an option.", START_SYNTAX;
    FatalWithInput CommandFails, "Found non argument parameters",
        "kafka-server-start rejects an argument after server.properties.", START_SYNTAX;

    // The Windows scripts
    Fatal CommandFails, "The input line is too long",
        "The classpath that Kafka's .bat scripts build exceeds the line limit of cmd.exe.",
        "Install Kafka at a short path, such as C:\\kafka. Keep log.dirs pointing to the same data.";
    Fatal CommandFails, "'wmic' is not recognized",
        "kafka-server-start.bat calls wmic to choose a heap size, and this Windows has no wmic.",
        "Set KAFKA_HEAP_OPTS, for example to -Xmx1G -Xms1G. The script then skips that call.";
    Fatal JavaUnfit, "java' is not recognized" | "java\"' is not recognized",
        "Kafka's .bat scripts cannot find Java.",
        "Install Java 17 or later, and set JAVA_HOME or PATH.";
    FatalWithInput CommandFails, "is not recognized as an internal or external",
        "cmd.exe cannot find a command.",
        "Use the .bat scripts in bin\\windows, from a path without spaces.";
    Note NoCauseInLog, "Reconfiguration failed: No configuration found",
        "log4j has not found its configuration. That is harmless, and affects only logging.",
        "To get Kafka's usual log, correct the path in KAFKA_LOG4J_OPTS.";

    // Config providers
    Fatal ServerProperties, "Failed to retrieve…from Kubernetes namespace",
        "A config provider cannot get a Secret or ConfigMap from the Kubernetes API.",
        "Check that the object exists, that the pod's service account may get it, and that no \
         NetworkPolicy blocks the API server.";
    Fatal NamedFileUnreadable,
        "Could not read properties from file" | "DirectoryConfigProvider…Could not",
        "A config provider cannot read its file or directory.",
        "Check the path in the ${PROVIDER:PATH:KEY} reference, its mount and its permissions.";
    Fatal ServerProperties,
        "Could not load config provider" | "instantiateConfigProviders…Exception",
        "Kafka cannot load a config provider.",
        "Check config.providers.NAME.class, and put the provider's jar on the classpath.";
    Fatal ServerProperties, "ConfigTransformer.transform…Exception",
        "A config provider cannot supply a value.",
        "Check that the node can reach the provider's source, and may read the value.";
}
