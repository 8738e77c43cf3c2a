//! Tests the diagnosis and the remedies for each measured case in `tests/data/backups`.

use krabka_format_tests::accidents::{BackupCase, ExpectedRecovery, Operator};
use krabka_format_tests::environment::temporary_directory;

#[test]
fn measured_cases_get_the_expected_diagnosis_and_recovery() {
    let mut failed = Vec::new();
    for case in BackupCase::selected("states") {
        let accident = &case.row.accident;
        if case.row.needs_root() {
            println!(
                "{} is left to `make test-nodes SUITE=doctor`",
                accident.name
            );
            continue;
        }
        let disk = temporary_directory();
        accident.unpack(disk.path());
        let operator = case.operator(Operator::new(disk.path()));
        let mut faults = case.check_diagnosis(&operator.run_doctor());
        if case.expected != ExpectedRecovery::Untouched {
            faults.extend(case.check_recovery(&case.run_remedies(&operator)));
        }
        if !faults.is_empty() {
            println!("\n{}\n    {}", accident.name, faults.join("\n    "));
            failed.push(accident.name.clone());
        }
    }
    assert!(failed.is_empty(), "{} failed: {failed:?}", failed.len());
}
