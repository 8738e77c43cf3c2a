//! The default passwords of Bitnami's image (`kafka-env.sh`). They are publicly known, so they are
//! applied only for versions whose image certainly has them, and never written to a file (INV-17).

use krabka_format_formatter::internal::diagnostics::declare_rules;

use super::names::{BROKER_PASSWORD, CONTROLLER_PASSWORD, PASSWORDS, USERS};
use crate::images::shell::ScriptState;
use crate::properties::dialect::Dialect;

declare_rules! {
    fn default_password(name: &str) {
        name: "images/default-password",
        code: DefaultPassword,
        check: Note,
        message: "{name} is not set, so a login uses this image's publicly known default \
                  password.",
        help: "Set the variable.",
    }

    fn password_missing(name: &str) {
        name: "images/password-missing",
        code: PasswordMissing,
        check: Note,
        message: "{name} is not set, and only images up to Kafka 4.1 are known to have a default, \
            which is public and never written. The logins that need it are left out.",
        help: "Set the variable.",
    }
}

const DEFAULT_PASSWORD: &str = "bitnami";

const DEFAULTS: [(&str, &str); 4] = [
    (BROKER_PASSWORD, DEFAULT_PASSWORD),
    (CONTROLLER_PASSWORD, DEFAULT_PASSWORD),
    (USERS, "user"),
    (PASSWORDS, DEFAULT_PASSWORD),
];

/// Whether the image of a release has the defaults.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Defaults {
    Present,
    Dropped,
    /// An unknown version, or 4.2: builds of 4.1 have the defaults, and builds of 4.3 do not.
    Unknown,
}

impl Defaults {
    fn for_version(dialect: Dialect) -> Self {
        if !dialect.is_known {
            Self::Unknown
        } else if dialect.is_at_least(4, 3) {
            Self::Dropped
        } else if dialect.is_at_least(4, 2) {
            Self::Unknown
        } else {
            Self::Present
        }
    }
}

pub(super) fn apply_defaults(shell: &mut ScriptState<'_>) {
    for (name, default) in DEFAULTS {
        match Defaults::for_version(shell.dialect) {
            Defaults::Present if name != USERS && shell.container.omits_default_passwords => {}
            Defaults::Present => shell.set_default(name, default),
            Defaults::Unknown if shell.uses_image_script() && shell.is_empty(name) => {
                shell.export(name, None, name);
            }
            Defaults::Unknown | Defaults::Dropped => {}
        }
    }
}

/// Records that the script fails if the password variable `name` is empty and has no default
/// (`check_listener_protocols`).
pub(super) fn require(shell: &mut ScriptState<'_>, name: &str) {
    if Defaults::for_version(shell.dialect) != Defaults::Dropped {
        return;
    }
    if name == PASSWORDS && shell.is_empty(PASSWORDS) && shell.is_empty(USERS) {
        shell.require(
            USERS,
            " and KAFKA_CLIENT_PASSWORDS for a listener with SASL",
        );
    } else if name != PASSWORDS {
        // Client passwords are skipped: if only one list is empty, the length check reports it.
        shell.require(name, " for a listener with SASL");
    }
}

/// Adds a note if a login uses the default password, or has no password.
pub(super) fn note(shell: &mut ScriptState<'_>, name: &str) {
    if shell.text(name) == Some(DEFAULT_PASSWORD) && shell.place(name) == shell.container.place {
        shell.note(name, default_password(name));
    } else if shell.is_empty(name) && !shell.uses_image_script() {
        shell.note(name, password_missing(name));
    }
}
