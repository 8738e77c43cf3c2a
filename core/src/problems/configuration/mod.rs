//! The table of what can be wrong with a configuration: for each problem its code and its text. Where
//! Kafka refuses the same, the text begins with Kafka's.
//!
//! | file | rows |
//! |---|---|
//! | `reading` | a file of properties, its values and its config providers |
//! | `node` | roles, ids, directories and the quorum |
//! | `listeners` | listeners and their protocols |
//! | `values` | all other keys, by themselves and against each other |
//! | `security` | SASL, TLS, the authorizer, and classes |
//! | `cluster` | several nodes side by side |
//! | `compose` | a compose file, and what it leaves unknown |
//! | `kubernetes` | manifests |
//! | `formatter` | this program in a container, and the node after it |
//! | `deployment` | the containers of both: their hosts, volumes and commands |
//! | `container` | one container: its fields, variables, user, mounts, JVM and ports |
//! | `images` | the start scripts of images |
//! | `inputs` | the files and directories of a check as a whole |
//! | `command` | the flags of `kafka-storage format`, and the release of Kafka |
//!
//! A row cannot print a text as it is given: see [`Filling`].

use alloc::string::ToString as _;
use core::fmt::Display;

use super::rule::{Row, Rule};
use super::{Detail, Problem};
use crate::definitions::InvalidValue;
use crate::mask::{Masked, Quoted};
use crate::shown::Shown;

/// Defines a function for each row. The text gets each field as its [`Filling`]. The names of the file
/// and the row are that of a [`Rule`], which users write down: rename neither.
macro_rules! rows {
    ($($name:ident($($field:ident: $kind:ty),*) => $code:ident, $text:literal;)+) => {
        $(pub(crate) fn $name($($field: $kind),*) -> crate::problems::Problem {
            $(let $field = super::Filling::filling($field);)*
            let marked = alloc::fmt::format(format_args!($text));
            let rule = super::Rule(&[module_path!(), stringify!($name)]);
            crate::problems::Problem::of_row(crate::Code::$code, rule, marked)
        })+

        pub(super) const RULES: &[super::Rule] =
            &[$(super::Rule(&[module_path!(), stringify!($name)])),+];

        pub(super) const ROWS: &[super::Row] = &[$(super::Row {
            rule: super::Rule(&[module_path!(), stringify!($name)]),
            code: crate::Code::$code,
            text: $text,
        }),+];
    };
}

pub(crate) mod cluster;
pub(crate) mod command;
pub(crate) mod compose;
pub(crate) mod container;
pub(crate) mod deployment;
pub(crate) mod formatter;
pub(crate) mod images;
pub(crate) mod inputs;
pub(crate) mod kubernetes;
pub(crate) mod listeners;
pub(crate) mod node;
pub(crate) mod reading;
pub(crate) mod security;
pub(crate) mod values;

/// Lists the rules apart from the rows, so that a program does not contain each text twice.
macro_rules! tables {
    ($($file:ident),+) => {
        pub(super) const RULES: &[&[Rule]] = &[$($file::RULES),+];
        pub(super) const ROWS: &[&[Row]] = &[$($file::ROWS),+];
    };
}

tables!(
    cluster, command, compose, container, deployment, formatter, images, inputs, kubernetes,
    listeners, node, reading, security, values
);

/// Words of this program or of Kafka. They are constant, so they have nothing of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Words(pub(crate) &'static str);

/// What a field of a row becomes in the text. All that may come from a file is [`Quoted`].
trait Filling {
    fn filling(self) -> impl Display;
}

/// Any text may come from a file.
impl Filling for &str {
    fn filling(self) -> impl Display {
        Quoted(Masked(self))
    }
}

impl Filling for Words {
    fn filling(self) -> impl Display {
        self.0
    }
}

impl Filling for &Problem {
    fn filling(self) -> impl Display {
        self.quoting()
    }
}

/// A place, an id, or an error with a text of its own. Its maker has masked what it quotes.
impl Filling for Detail<'_> {
    fn filling(self) -> impl Display {
        Quoted(Shown(&self.to_string()).to_string())
    }
}

impl Filling for &InvalidValue {
    fn filling(self) -> impl Display {
        self.message(&|value| Quoted(Shown(value)).to_string())
    }
}

macro_rules! numbers {
    ($($number:ty),+) => {
        $(impl Filling for $number {
            fn filling(self) -> impl Display {
                Quoted(self)
            }
        })+
    };
}

numbers!(i16, u16, i32, i64, usize);
