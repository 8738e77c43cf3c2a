//! The names of the commands, for every parser and every comparison with an argument.
//!
//! They are plain strings, so that the init `.wasm` can recognise a command that it lacks.

/// The default command. Its name may be omitted.
pub const FORMAT: &str = "format";

/// Declares one constant per subcommand, and the list of them all.
macro_rules! subcommands {
    ($($constant:ident = $name:literal,)*) => {
        $(
            #[doc = concat!("The command `", $name, "`.")]
            pub const $constant: &str = $name;
        )*

        /// Every command of `krabka-format` except [`FORMAT`].
        pub const SUBCOMMANDS: [&str; [$($name),*].len()] = [$($constant),*];
    };
}

subcommands! {
    INFO = "info",
    DOCTOR = "doctor",
    REPAIR = "repair",
    QUORUM = "quorum",
    RESTORE = "restore",
    CHECK = "check",
    DUMP = "dump",
    RANDOM_UUID = "random-uuid",
    INITIAL_CONTROLLERS = "initial-controllers",
    EXPLAIN = "explain",
    VERSION_MAPPING = "version-mapping",
    FEATURE_DEPENDENCIES = "feature-dependencies",
    KAFKA_STORAGE = "kafka-storage",
    HELP = "help",
}
