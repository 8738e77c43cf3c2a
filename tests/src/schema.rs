//! Checks JSON against the schemas in docs/schema.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use boon::{Compiler, SchemaIndex, Schemas};
use serde_json::Value;

use crate::golden;

/// A compiled schema file.
struct Schema {
    path: String,
    compiled: Schemas,
    root: SchemaIndex,
}

/// Checks a value against the schema of this name, which must describe every field.
///
/// # Panics
/// If the value does not match.
#[track_caller]
pub fn assert_valid(name: &str, value: &Value) {
    let schema = cached_schema(name);
    if let Err(error) = schema.compiled.validate(value, schema.root) {
        panic!("{}: {error:#}\n{value:#}", schema.path);
    }
}

/// Returns the schema of this name. A suite compiles it once, since that takes longer than a run.
fn cached_schema(name: &str) -> Arc<Schema> {
    static COMPILED: Mutex<BTreeMap<String, Arc<Schema>>> = Mutex::new(BTreeMap::new());
    let mut compiled = COMPILED.lock().unwrap_or_else(PoisonError::into_inner);
    let schema = compiled.entry(name.to_owned());
    Arc::clone(schema.or_insert_with(|| compile(name).into()))
}

fn compile(name: &str) -> Schema {
    let path = &format!("../../docs/schema/{name}.schema.json");
    let mut schema = serde_json::from_str(&golden::text(path)).expect("valid JSON");
    forbid_unknown_fields(&mut schema);
    let mut compiler = Compiler::new();
    let mut schemas = Schemas::new();
    compiler.add_resource("urn:schema", schema).expect(path);
    let root = compiler.compile("urn:schema", &mut schemas).expect(path);
    Schema {
        path: path.to_owned(),
        compiled: schemas,
        root,
    }
}

/// Forbids fields that a schema does not name. The published schemas allow them, for later
/// releases.
fn forbid_unknown_fields(schema: &mut Value) {
    match schema {
        Value::Array(items) => items.iter_mut().for_each(forbid_unknown_fields),
        Value::Object(keywords) => {
            keywords.values_mut().for_each(forbid_unknown_fields);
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
