//! Log patterns for failures of the JVM, its options and its class path.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::Advice;

const OPTIONS: Advice = Advice::Text(
    "Correct KAFKA_HEAP_OPTS, KAFKA_OPTS or KAFKA_JVM_PERFORMANCE_OPTS. krabka-format check reads \
     them in compose files and manifests.",
);

causes! {
    // Java itself
    Fatal JavaUnfit, "UnsupportedClassVersionError",
        "The Java version is too old for Kafka or for a plugin.",
        "Kafka 4 needs Java 17 or later. Set JAVA_HOME.";
    Fatal JavaUnfit,
        "java: not found" | "java: command not found" | "bin/java: No such file or directory",
        "The start script cannot find Java.", "Install Java 17 or later, or correct JAVA_HOME.";
    Fatal JavaUnfit, "CgroupInfo.getMountPoint()" | "CgroupV2Subsystem.getInstance",
        "This Java version cannot read the machine's cgroups.",
        "Use an image with a later Java, or add -XX:-UseContainerSupport to KAFKA_OPTS.";
    Fatal JavaUnfit, "A fatal error has been detected…SIG" | "Illegal instruction",
        "Java has crashed.",
        "Use a newer image, built for this CPU architecture. See hs_err_pid*.log for details.";
    Fatal JavaUnfit, "caught a segfault" | "Segfault detected",
        "The native build of Kafka has crashed.", "Start it again, or use the image with a JVM.";
    Fatal JavaUnfit, "UnsatisfiedLinkError",
        "Java cannot load a native library, such as one for compression.",
        "Kafka unpacks native libraries into java.io.tmpdir, which must be writable and not \
         mounted noexec.";

    // Memory and threads
    Fatal JavaOptions, "SkimpyOffsetMap…OutOfMemoryError",
        "The heap is too small for the log cleaner's buffer, which is 128 MiB by default.",
        "Raise -Xmx, or lower log.cleaner.dedupe.buffer.size.";
    Fatal OutOfMemory, "Map failed",
        "The process cannot map another index file.",
        "Raise vm.max_map_count: each segment takes two mappings.";
    Fatal OutOfMemory, "unable to create native thread" | "pthread_create failed",
        "The process cannot start a thread.",
        "Raise the process limit or the memory limit. Old Docker versions also prevent recent \
         Java versions from creating threads.";
    Fatal OutOfMemory | MemoryLimit,
        "insufficient memory for the Java Runtime" | "Could not reserve enough space"
            | "Cannot allocate memory" | "error='Not enough space'",
        "The machine or the container has less free memory than the heap needs.",
        "Lower -Xms and -Xmx in KAFKA_HEAP_OPTS, or add memory.";
    Fatal OutOfMemory | JavaOptions, "java.lang.OutOfMemoryError",
        "Java has run out of memory.", "Raise -Xmx in KAFKA_HEAP_OPTS.";

    // Options
    Fatal NotWritable, "Error opening log file" | "Invalid -Xlog option",
        "Java cannot write its GC log.",
        "Set LOG_DIR to a directory that the node's user can write to.";
    Fatal FileNotMounted | JavaOptions, "Error opening zip file or JAR manifest missing",
        "The jar of a -javaagent is missing.", "Correct its path in KAFKA_OPTS, or mount it.";
    Fatal PortTaken, "Port already in use" | "JavaAgent.premain…BindException",
        "The port for JMX or a Java agent is already in use.",
        "Use a separate port for each. Kafka's tools also read JMX_PORT and KAFKA_OPTS, so they \
         fail in the same way next to a running node.";
    Fatal HostUnknown, "Local host name unknown" | "InetAddress.getLocalHost…UnknownHostException",
        "The machine's hostname does not resolve.",
        "Add it to /etc/hosts, or give each listener a host.";
    Fatal JavaOptions, "processing of -javaagent failed" | "Exception thrown by the agent",
        "JMX or a Java agent rejects its configuration.", OPTIONS;
    FatalWithInput ImageHidden,
        "Could not find or load main class kafka." | "Classpath is empty",
        "The start script cannot find Kafka's jars.",
        "Use a binary distribution of Kafka, in a path without spaces. Check that no mount hides \
         its libs directory.";
    Fatal JavaOptions,
        "Unrecognized VM option" | "Improperly specified VM option" | "Invalid maximum heap size"
            | "Invalid initial heap size" | "Initial heap size set to a larger value"
            | "Too small maximum heap" | "Too small initial heap"
            | "Multiple garbage collectors selected" | "Missing +/- setting for VM option"
            | "Unrecognized option: -Xlog" | "Unrecognized option: --add-",
        "The JVM rejects its options.", OPTIONS;
    FatalWithInput JavaOptions,
        "Unrecognized option" | "Could not find or load main class"
            | "Could not create the Java Virtual Machine" | "Error occurred during initialization of",
        "The JVM rejects its options. An option may contain a space or quotes.", OPTIONS;

    // Classes
    Fatal ClassRemoved,
        "ClassNotFoundException: kafka.security.auth" | "\"connectString\" is null"
            | "AclAuthorizer.configure" | "Authorizer for KRaft is not",
        "The configured authorizer requires ZooKeeper.",
        "Set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer.";
    Fatal ClassNotKnown | ClassRemoved,
        "ClassNotFoundException" | "NoClassDefFoundError" | ": Class …could not be found"
            | "Could not load config provider",
        "Kafka cannot find a configured class.",
        "Correct or remove the key, or add the plugin's jar to the class path.";
    Fatal ClassNotKnown, "NoSuchMethodError" | "NoSuchFieldError" | "AbstractMethodError",
        "The class path contains jars of incompatible versions.",
        "Remove the jars of older Kafka versions, and use plugins that were built for this \
         version.";
}
