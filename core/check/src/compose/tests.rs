//! Tests of a container's environment. The expected values are the output of
//! `docker compose config` in Compose 5.5.1.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::providers::Sources;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};

use super::project::Project;
use super::project::Selection;
use super::variables::Environment;
use crate::container::files::FileCache;

/// A folder with `.env`, and with this text in `k.env`.
struct EnvFolder<'a>(&'a str);

impl Sources for EnvFolder<'_> {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        match path {
            ".env" => Ok("S=s\nEMPTY=\n".into()),
            "k.env" => Ok(self.0.into()),
            _ => Err(Fault::new(Operation::Open, ErrorKind::NotFound)),
        }
    }
}

/// Returns the variable `V`, if it is known.
fn value(environment: &str, env_file: &str) -> Option<String> {
    let text = format!(
        "x-a: &a {{V: a}}\nx-b: &b {{V: b}}\nservices:\n k:\n  env_file: k.env\n  environment:\n   \
         {environment}"
    );
    let folder = EnvFolder(env_file);
    let mut files = FileCache::new(&folder);
    let file = files.add("c.yaml", text.as_bytes()).unwrap();
    let project = Project::load(&file, &[], &Selection::Named, &mut files).unwrap();
    let environment = Environment::read(&project.services["k"], &mut files).unwrap();
    environment.variables["V"].value.known().map(Into::into)
}

#[test]
fn prints_scalars_as_compose_does() {
    for (scalar, expected) in [
        ("True", "true"),
        ("yes", "yes"),
        ("010", "8"),
        ("'010'", "010"),
        ("!!str 010", "010"),
        ("08", "8"),
        ("0x1F", "31"),
        ("0o17", "15"),
        ("-0b11", "-3"),
        ("+5", "5"),
        ("-0", "-0"),
        ("1_000", "1000"),
        ("1:30", "1:30"),
        ("9223372036854775807", "9223372036854775807"),
        ("99999999999999999999", "1e+20"),
        ("1.0", "1"),
        ("0.50", "0.5"),
        ("1e3", "1000"),
        ("10000000.0", "1e+07"),
        ("1.5e10", "1.5e+10"),
        ("0.00001", "1e-05"),
    ] {
        assert_eq!(value(&format!("V: {scalar}"), "").unwrap(), expected);
    }
}

#[test]
fn interpolates_every_variable_form() {
    for (template, expected) in [
        ("$S.", "s."),
        ("$$A $1 $(x) a$", "$A $1 $(x) a$"),
        ("${D:-${E:-x}y}z", "xyz"),
        ("${S+p} ${S:+p}", "p p"),
        ("${EMPTY:-d}.${EMPTY-d}.", "d.."),
        ("${D:-{a}b} ${D:-a}} ${D:-$$x}", "{a}b a} $x"),
        ("${S:?needed}", "s"),
    ] {
        assert_eq!(value(&format!("V: {template}"), "").unwrap(), expected);
    }
}

#[test]
fn unset_variable_makes_value_unknown() {
    for environment in ["V: a${D}", "V: $D", "V: ${D:?needed}", "V:", "- V"] {
        assert_eq!(value(environment, "V=file"), None, "{environment}");
    }
}

#[test]
fn prefers_own_keys_and_later_items() {
    assert_eq!(value("{V: own, <<: *a}", "V=file").unwrap(), "own");
    assert_eq!(value("<<: [*a, *b]", "").unwrap(), "a");
    assert_eq!(value("[V=1, V=2]", "").unwrap(), "2");
}

#[test]
fn reads_an_env_file_as_compose_does() {
    for (lines, expected) in [
        ("export V=a b # c", "a b"),
        ("V=a#b", "a#b"),
        ("V= #c", "#c"),
        ("V=a\t# tab", "a\t# tab"),
        ("V: yaml", "yaml"),
        (r#"V = "a\nb\"\$S $S\q" # c"#, "a\nb\"$S s\\q"),
        (r"V='a $S \' b'", "a $S ' b"),
        (r"V=a\nb\$S", r"a\nb\s"),
        ("V=\"x\ny\"", "x\ny"),
        ("E=\"a\" V=b", "b"),
        ("E=a b\nV=${E}-${A}-$$", "a b-own-$"),
        ("S=own\nV=$S", "s"),
    ] {
        assert_eq!(value("A: own", lines).unwrap(), expected, "{lines}");
    }
}
