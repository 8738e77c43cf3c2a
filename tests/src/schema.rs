//! Checks JSON against the schemas in docs/schema, and against the released ones.

use boon::{Compiler, Schemas};
use serde_json::Value;

use crate::golden;

/// The released commits that have schemas.
const RELEASES: [&str; 2] = ["7f3c32c", "838b5b4f"];

/// Checks a value against the schema of this name, which must describe every field. Also checks the
/// value against each released schema of this name.
///
/// # Panics
/// If the value does not match.
#[track_caller]
pub fn assert_valid(name: &str, value: &Value) {
    let read = |path: &str| serde_json::from_str(&golden::text(path)).expect("it is JSON");
    let path = format!("../../docs/schema/{name}.schema.json");
    let mut present = read(&path);
    close(&mut present);
    validate(&path, present, value);
    for release in RELEASES {
        let path = format!("released/schema/{release}/{name}.schema.json");
        if golden::exists(&path) {
            validate(&path, read(&path), value);
        }
    }
}

#[track_caller]
fn validate(path: &str, schema: Value, value: &Value) {
    let (mut compiler, mut schemas) = (Compiler::new(), Schemas::new());
    compiler.add_resource("urn:schema", schema).expect(path);
    let index = compiler.compile("urn:schema", &mut schemas).expect(path);
    if let Err(why) = schemas.validate(value, index) {
        panic!("{path}: {why:#}\n{value:#}");
    }
}

/// Forbids fields that a schema does not name. The published schemas allow them, for later releases.
fn close(schema: &mut Value) {
    match schema {
        Value::Array(items) => items.iter_mut().for_each(close),
        Value::Object(keywords) => {
            keywords.values_mut().for_each(close);
            if keywords.contains_key("properties") {
                keywords
                    .entry("additionalProperties")
                    .or_insert(false.into());
            }
        }
        _ => {}
    }
}

#[test]
#[should_panic(expected = "additionalProperties 'other'")]
fn refuses_a_field_that_no_schema_describes() {
    assert_valid(
        "verify",
        &serde_json::json!({"schema": 1, "exitCode": 0, "files": [], "other": 1}),
    );
}
