//! The passwords that Bitnami's image takes if no variable sets them (`kafka-env.sh`). Everybody
//! knows them, so they are written only for a release that certainly has them.

use super::names::{BROKER_PASSWORD, CONTROLLER_PASSWORD, PASSWORDS, USERS};
use crate::images::shell::Shell;
use crate::properties::dialect::Dialect;
use crate::rule::declare_rules;

declare_rules! {
    fn default_password(name: &str) {
        name: "images/default-password",
        code: DefaultPassword,
        severity: Note,
        message: "{name} is not set, so a login uses this image's publicly known default \
                  password.",
        help: "Set the variable.",
    }

    fn password_missing(name: &str) {
        name: "images/password-missing",
        code: PasswordMissing,
        severity: Note,
        message: "{name} is not set, and only images up to Kafka 4.1 are known to have a default. \
            The logins that need it are left out.",
        help: "Set the variable.",
    }
}

const PASSWORD: &str = "bitnami";

const DEFAULTS: [(&str, &str); 4] = [
    (BROKER_PASSWORD, PASSWORD),
    (CONTROLLER_PASSWORD, PASSWORD),
    (USERS, "user"),
    (PASSWORDS, PASSWORD),
];

/// Whether the image of a release has the defaults.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Defaults {
    Present,
    Dropped,
    /// Builds of 4.1 have them, and builds of 4.3 do not.
    NotKnown,
}

impl Defaults {
    fn of(dialect: Dialect) -> Self {
        if !dialect.is_known {
            Self::NotKnown
        } else if dialect.is_at_least(4, 3) {
            Self::Dropped
        } else if dialect.is_at_least(4, 2) {
            Self::NotKnown
        } else {
            Self::Present
        }
    }
}

pub(super) fn apply_defaults(shell: &mut Shell<'_>) {
    for (name, default) in DEFAULTS {
        match Defaults::of(shell.dialect) {
            Defaults::Present => shell.default(name, default),
            Defaults::NotKnown if shell.runs_itself() && shell.is_empty(name) => {
                shell.export(name, None, name);
            }
            Defaults::NotKnown | Defaults::Dropped => {}
        }
    }
}

/// Records that the script ends if a listener's variable is empty (`check_listener_protocols`).
pub(super) fn require(shell: &mut Shell<'_>, name: &str) {
    if Defaults::of(shell.dialect) != Defaults::Dropped {
        return;
    }
    if name == PASSWORDS && shell.is_empty(PASSWORDS) && shell.is_empty(USERS) {
        shell.ensure(
            USERS,
            " and KAFKA_CLIENT_PASSWORDS for a listener with SASL",
        );
    } else if name != PASSWORDS {
        // If only one of the clients' lists is empty, they differ in length.
        shell.ensure(name, " for a listener with SASL");
    }
}

/// Notes that a login entry has the default of this variable, or lacks its password.
pub(super) fn note(shell: &mut Shell<'_>, name: &str) {
    if shell.text(name) == Some(PASSWORD) && shell.place(name) == shell.container.place {
        shell.note(name, default_password(name));
    } else if shell.is_empty(name) && !shell.runs_itself() {
        shell.note(name, password_missing(name));
    }
}
