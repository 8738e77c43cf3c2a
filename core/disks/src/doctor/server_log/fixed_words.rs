//! Lists the fixed wording of Kafka, Java and shells in the lines that may also hold a secret. It is
//! shown wherever it occurs, while the text around it is masked.

/// The options of `kafka-storage`, as its errors name them.
#[rustfmt::skip]
const STORAGE_OPTIONS: &[&str] = &[
    "--add-scram/-S", "--cluster-id/-t", "--config/-c", "--feature/-f", "--ignore-formatted/-g",
    "--initial-controllers/-I", "--no-initial-controllers/-N", "--release-version/-r",
    "--standalone/-s",
];

/// The errors of `kafka-storage`'s argument parser. It wraps long lines, so some occur in parts.
#[rustfmt::skip]
const ARGUMENT_ERRORS: &[&str] = &[
    " error: unrecognized arguments", " error: too few arguments", " error: too many arguments",
    " error: argument", " error: one of the arguments", " error: invalid choice", "(choose from",
    " error: ambiguous option", " error: ambiguous command", " could match", " is required",
    ": expected one argument", ": expected one", ": expected", ": not allowed", "allowed with",
    "with argument", "ignore implicit argument", "could not convert",
    "'info'", "'format'", "'version-mapping'", "'feature-dependencies'", "'random-uuid'",
];

/// The errors of the start scripts, the JVM and shells.
#[rustfmt::skip]
const LAUNCHER_ERRORS: &[&str] = &[
    "USAGE: java [options] KafkaServer", "USAGE: java [options] Kafka", "[-daemon]",
    "server.properties [--override property=value]", "[-name servicename] [-loggc] classname [opts]",
    "Classpath is empty. Please build the project first e.g. by running",
    "Error occurred during initialization of VM", "Error occurred during initialization of boot layer",
    "is not recognized as an internal or external command", "executable file not found in $PATH",
    "Error response from daemon", "failed to create task for container", "failed to create shim task",
    "OCI runtime create failed", "runc create failed", "unable to start container process",
    "error during container init", ": exec: ",
];

/// The errors about logins and key stores, whose words mark a line as secret.
#[rustfmt::skip]
const SECURITY_ERRORS: &[&str] = &[
    " in JAAS config", "JAAS config entry not terminated by semi-colon",
    "Invalid login module control flag", "Login module control flag not specified",
    "Login module control flag is not available in the JAAS config",
    "Authentication failed: Invalid username or password",
    "the client is being asked for a password, but the Kafka client code does not currently support \
     obtaining a password from the user",
    "is not allowed. Update System property", "' to allow ",
    "SSL certificate chain is specified, but private key is not specified",
    "SSL key store is not specified, but key store password is specified",
    "SSL key store is specified, but key store password is not specified",
    "SSL key store password cannot be specified with PEM format, only key password may be specified",
    "SSL private key can be specified only for PEM, but key store type is",
    "SSL private key is specified, but certificate chain is not specified",
    "SSL trust store is not specified, but trust store password is specified",
    "Keystore was tampered with, or password was incorrect",
    "You must supply one of", "You must only supply one of", " for add-scram using",
    "[Producer clientId=", "[Consumer clientId=", "[AdminClient clientId=",
];

/// The errors about settings and disks that quote fixed text, or follow a masked value.
#[rustfmt::skip]
const SETTING_ERRORS: &[&str] = &[
    "Each entry should be in the form `{id}@{host}:{port}`",
    "Each entry should be in the form \"{host}:{port}\"",
    "when the `version` field is missing", "in loaded `meta.properties`",
    "Error creating broker listeners from", "Unable to parse", ": Not a number of type INT",
    ": Not a number of type LONG", ": Not a number of type SHORT", ": Not a number of type DOUBLE",
    ": Expected value to be either true or false", ": Value must be at least",
    ": Value must be no more than", ": String must be one of", "needs CLUSTER_ACTION permission",
];

pub(super) fn fixed_words() -> impl Iterator<Item = &'static str> {
    let lists = [
        STORAGE_OPTIONS,
        ARGUMENT_ERRORS,
        LAUNCHER_ERRORS,
        SECURITY_ERRORS,
        SETTING_ERRORS,
    ];
    lists.into_iter().flatten().copied()
}
