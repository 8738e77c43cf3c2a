//! Checks JSON against the schemas in docs/schema, and against the released ones.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use boon::{Compiler, SchemaIndex, Schemas};
use serde_json::Value;

use crate::golden;

/// The released commits that have schemas.
const RELEASES: [&str; 9] = [
    "7f3c32c", "838b5b4f", "e6c78285", "c13163f3", "e69b76dc", "bb833c8b", "37354a14", "ccbd76de",
    "7e4ab0f9",
];

/// A compiled schema file.
struct Schema {
    path: String,
    compiled: Schemas,
    root: SchemaIndex,
}

/// Checks a value against the schema of this name, which must describe every field. Also checks the
/// value against each released schema of this name.
///
/// # Panics
/// If the value does not match.
#[track_caller]
pub fn assert_valid(name: &str, value: &Value) {
    for schema in cached_schemas(name).iter() {
        if let Err(error) = schema.compiled.validate(value, schema.root) {
            panic!("{}: {error:#}\n{value:#}", schema.path);
        }
    }
}

/// Returns the schemas of this name. A suite compiles them once, since that takes longer than a
/// run.
fn cached_schemas(name: &str) -> Arc<[Schema]> {
    static COMPILED: Mutex<BTreeMap<String, Arc<[Schema]>>> = Mutex::new(BTreeMap::new());
    let mut compiled = COMPILED.lock().unwrap_or_else(PoisonError::into_inner);
    let schemas = compiled.entry(name.to_owned());
    Arc::clone(schemas.or_insert_with(|| compile_all_versions(name).into()))
}

fn compile_all_versions(name: &str) -> Vec<Schema> {
    let read = |path: &str| serde_json::from_str(&golden::text(path)).expect("valid JSON");
    let path = format!("../../docs/schema/{name}.schema.json");
    let mut current = read(&path);
    forbid_unknown_fields(&mut current);
    let mut schemas = vec![compile(&path, current)];
    for release in RELEASES {
        let path = format!("released/schema/{release}/{name}.schema.json");
        if golden::exists(&path) {
            schemas.push(compile(&path, read(&path)));
        }
    }
    schemas
}

fn compile(path: &str, schema: Value) -> Schema {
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
