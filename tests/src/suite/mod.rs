//! A test harness that runs each case in every [`Form`] of the program. One case in one form is a
//! *trial*.
//!
//! A suite is a `[[test]]` with `harness = false`:
//!
//! ```no_run
//! use krabka_format_tests::suite::Suite;
//!
//! fn main() -> std::process::ExitCode {
//!     Suite::new()
//!         .case("help_exits_0", |context| {
//!             context.run(&["--help"]).assert_code(0);
//!         })
//!         .run()
//! }
//! ```
//!
//! The trials are called `native::help_exits_0`, `sandboxed::help_exits_0` and so on. The suite
//! accepts libtest's arguments. `KRABKA_FORMAT_FORMS=native,node` leaves the other forms out. If a
//! form can't be run here, its trials are listed as ignored, with the reason. In continuous
//! integration (`CI` set and not empty), these trials fail.
//!
//! A large suite runs only a [sample](Suite::sampled_in) in its slower forms.
//! `KRABKA_FORMAT_ALL_CASES=1` runs every case in every form.

mod context;
mod failure;
mod macros;
mod sample;

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::sync::Arc;
use std::{env, mem};

use libtest_mimic::{Arguments, Failed, Trial};

use crate::forms::{Form, Unavailable, in_ci};
use sample::Sample;

pub use context::Context;
pub use sample::ALL_CASES_VARIABLE;

/// The variable that names the forms to run, separated by commas.
pub const FORMS_VARIABLE: &str = "KRABKA_FORMAT_FORMS";

/// Cases, and the forms in which they are run.
#[derive(Debug)]
pub struct Suite {
    /// The forms to run, each with the reason if it is unavailable.
    forms: BTreeMap<Form, Result<(), Unavailable>>,
    in_ci: bool,
    sample: Sample,
    /// The name of the current group and `::`. Empty outside a group.
    prefix: String,
    trials: Vec<Trial>,
    /// The number of trials that the sample leaves out.
    omitted: usize,
}

impl Suite {
    /// Creates a suite without cases.
    ///
    /// # Panics
    /// If [`FORMS_VARIABLE`] names an unknown form.
    pub fn new() -> Self {
        let available = |form: Form| (form, form.available());
        let forms = parse_forms(&env::var(FORMS_VARIABLE).unwrap_or_default());
        Self::with_forms(forms.into_iter().map(available).collect(), in_ci())
    }

    /// Creates a suite that runs every case natively, and a sample of the cases in `forms`. The
    /// other trials are only counted. [`ALL_CASES_VARIABLE`] runs them too.
    ///
    /// # Panics
    /// If `forms` has the native form, or [`FORMS_VARIABLE`] names an unknown form.
    pub fn sampled_in(forms: &[Form]) -> Self {
        Self::new().with_sample(Sample::requested_in(forms))
    }

    /// Adds a group of cases, whose trials are called `FORM::name::CASE`. The forms in
    /// `sampled_forms` run only a [sample](Self::sampled_in) of the group.
    #[must_use]
    pub fn group(
        mut self,
        name: &str,
        sampled_forms: &[Form],
        cases: impl FnOnce(Self) -> Self,
    ) -> Self {
        let prefix = mem::replace(&mut self.prefix, format!("{name}::"));
        let sample = mem::take(&mut self.sample);
        let suite = cases(self.with_sample(Sample::requested_in(sampled_forms)));
        Self {
            sample,
            prefix,
            ..suite
        }
    }

    fn with_sample(mut self, sample: Sample) -> Self {
        // Without the native form, a case that the sample leaves out would not run at all.
        if self.forms.get(&Form::Native).is_some_and(Result::is_ok) {
            self.sample = sample;
        }
        self
    }

    fn with_forms(forms: BTreeMap<Form, Result<(), Unavailable>>, in_ci: bool) -> Self {
        if !in_ci {
            print_skipped(&forms);
        }
        Self {
            forms,
            in_ci,
            sample: Sample::default(),
            prefix: String::new(),
            trials: Vec::new(),
            omitted: 0,
        }
    }

    /// Adds a case that is run in every form.
    #[must_use]
    pub fn case(self, name: &str, case: impl Fn(&Context) + Send + Sync + 'static) -> Self {
        self.case_in(&Form::ALL, "", name, case)
    }

    /// Adds a case that is run only in `forms`. `reason` tells the reader of
    /// the case why the other forms are left out.
    #[must_use]
    pub fn case_in(
        self,
        forms: &[Form],
        reason: &str,
        name: &str,
        case: impl Fn(&Context) + Send + Sync + 'static,
    ) -> Self {
        self.case_requiring(&Ok(()), forms, reason, name, case)
    }

    /// Adds a case with a further requirement, such as `strace`. If `requirement` is an error, the
    /// case is treated as if its forms were unavailable.
    #[must_use]
    pub fn case_requiring(
        mut self,
        requirement: &Result<(), Unavailable>,
        forms: &[Form],
        reason: &str,
        name: &str,
        case: impl Fn(&Context) + Send + Sync + 'static,
    ) -> Self {
        let case = Arc::new(case);
        let omits_a_form = Form::ALL.len() > forms.len();
        assert!(
            !omits_a_form || !reason.is_empty(),
            "{name}: give the reason for leaving out a form"
        );
        for (form, available) in &self.forms {
            if !forms.contains(form) {
                continue;
            }
            let form = *form;
            if available.is_ok() && self.sample.leaves_out(form, name, forms) {
                self.omitted += 1;
                continue;
            }
            let case = Arc::clone(&case);
            let is_slow = self.sample.is_slow(form, forms);
            let speed = if is_slow { "slow_" } else { "" };
            let trial_name = format!("{speed}{form}::{}{name}", self.prefix);
            let run = move || failure::catch(|| case(&Context::new(form)));
            let trial = match available.as_ref().and(requirement.as_ref()) {
                Ok(()) => Trial::test(trial_name, run),
                Err(unavailable) if self.in_ci => {
                    failing_trial(trial_name, &unavailable.to_string())
                }
                Err(unavailable) => ignored_trial(trial_name, unavailable.missing),
            };
            self.trials.push(trial);
        }
        self
    }

    /// Adds one case that gets all of `forms` that can be run here, and
    /// compares them. Each form that the comparison lacks is listed as ignored.
    #[must_use]
    pub fn case_across(
        mut self,
        forms: &[Form],
        name: &str,
        case: impl FnOnce(&[Form]) + Send + 'static,
    ) -> Self {
        let name = format!("{}{name}", self.prefix);
        let wanted = self.forms.iter().filter(|(form, _)| forms.contains(form));
        let (runnable, missing): (Vec<_>, Vec<_>) =
            wanted.partition(|(_, available)| available.is_ok());
        let runnable: Vec<Form> = runnable.into_iter().map(|(form, _)| *form).collect();
        let trial = match missing.first() {
            Some((_, Err(unavailable))) if self.in_ci => {
                failing_trial(name, &unavailable.to_string())
            }
            _ if runnable.len() < 2 => ignored_trial(name, "a comparison needs two forms"),
            _ => {
                for (form, available) in missing {
                    if let Err(unavailable) = available {
                        let trial = ignored_trial(format!("{form}::{name}"), unavailable.missing);
                        self.trials.push(trial);
                    }
                }
                Trial::test(name, move || failure::catch(|| case(&runnable)))
            }
        };
        self.trials.push(trial);
        self
    }

    /// Adds a case that needs no form.
    #[must_use]
    pub fn plain(mut self, name: &str, case: impl FnOnce() + Send + 'static) -> Self {
        let name = format!("{}{name}", self.prefix);
        self.trials.push(Trial::test(name, || failure::catch(case)));
        self
    }

    /// Runs the cases that this process's arguments select. A case fails if it panics.
    pub fn run(self) -> ExitCode {
        print_omitted(self.omitted);
        libtest_mimic::run(&Arguments::from_args(), self.trials).exit_code()
    }
}

impl Default for Suite {
    fn default() -> Self {
        Self::new()
    }
}

/// Returns the forms that a value of [`FORMS_VARIABLE`] names, or all if it is empty.
fn parse_forms(value: &str) -> Vec<Form> {
    if value.is_empty() {
        return Form::ALL.to_vec();
    }
    value
        .split(',')
        .map(|name| {
            Form::named(name.trim()).unwrap_or_else(|| {
                let known = Form::ALL.map(Form::name).join(", ");
                panic!("{FORMS_VARIABLE}: {name:?} is not one of {known}")
            })
        })
        .collect()
}

/// Creates a trial that is not run. The reason is the trial's kind, which libtest-mimic prints
/// beside the name. With `--ignored` or `--include-ignored`, the trial runs, and fails with the
/// reason.
fn ignored_trial(name: String, reason: &str) -> Trial {
    failing_trial(name, reason)
        .with_ignored_flag(true)
        .with_kind(reason)
}

fn failing_trial(name: String, reason: &str) -> Trial {
    let failed = Failed::from(reason);
    Trial::test(name, move || Err(failed))
}

fn print_skipped(forms: &BTreeMap<Form, Result<(), Unavailable>>) {
    for (form, available) in forms {
        if let Err(unavailable) = available {
            eprintln!("SKIPPED the {form} form: {unavailable}");
        }
    }
}

fn print_omitted(omitted: usize) {
    if omitted > 0 {
        eprintln!(
            "SAMPLED: {omitted} trials are left out, none of them native; {ALL_CASES_VARIABLE}=1 runs \
             them"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Mutex;

    fn run_counts(suite: Suite, arguments: &[&str]) -> (u64, u64, u64) {
        // Discard the output, in which the intended failures would look real.
        let arguments = [&["suite", "--logfile", "/dev/null"], arguments].concat();
        let conclusion = libtest_mimic::run(&Arguments::from_iter(arguments), suite.trials);
        let passed = conclusion.num_passed;
        let failed = conclusion.num_failed;
        (passed, failed, conclusion.num_ignored)
    }

    fn forms(available: &[Form]) -> BTreeMap<Form, Result<(), Unavailable>> {
        let missing = Err(Unavailable {
            missing: "no program",
            remedy: "build it".to_owned(),
        });
        let mut forms = BTreeMap::from(Form::ALL.map(|form| (form, missing.clone())));
        forms.extend(available.iter().map(|form| (*form, Ok(()))));
        forms
    }

    #[test]
    fn runs_a_case_in_every_form() {
        let seen = Arc::new(Mutex::new(Vec::new()));
        let suite = Suite::with_forms(forms(&Form::ALL), true).case("case", {
            let seen = Arc::clone(&seen);
            move |context| seen.lock().unwrap().push(context.form())
        });
        let names: Vec<&str> = suite.trials.iter().map(Trial::name).collect();
        let expected = [
            "native::case",
            "sandboxed::case",
            "node::case",
            "wasmtime::case",
        ];
        assert_eq!(names, expected);
        assert_eq!(run_counts(suite, &[]), (4, 0, 0));
        let mut seen = seen.lock().unwrap();
        seen.sort();
        assert_eq!(*seen, Form::ALL);
    }

    #[test]
    fn fails_a_case_that_panics() {
        let suite = Suite::with_forms(forms(&Form::ALL), true)
            .case("case", |context| assert_ne!(context.form(), Form::Node))
            .plain("plain", || panic!("plainly"))
            .plain("fine", || {});
        assert_eq!(run_counts(suite, &[]), (4, 2, 0));
    }

    #[test]
    fn ignores_a_missing_form_but_fails_it_in_ci() {
        let suite = |in_ci| Suite::with_forms(forms(&[Form::Native]), in_ci).case("case", |_| {});
        assert_eq!(run_counts(suite(false), &[]), (1, 0, 3));
        assert_eq!(suite(false).trials[1].kind(), "no program");
        assert_eq!(run_counts(suite(true), &[]), (1, 3, 0));
        // With `--ignored`, the missing forms run, and fail outside of CI too.
        assert_eq!(run_counts(suite(false), &["--ignored"]), (0, 3, 0));
    }

    #[test]
    fn leaves_out_forms_for_a_reason() {
        let suite = Suite::with_forms(forms(&Form::ALL), true).case_in(
            &[Form::Native, Form::Sandboxed],
            "a foreign runtime runs as this user",
            "case",
            |_| {},
        );
        let names: Vec<&str> = suite.trials.iter().map(Trial::name).collect();
        assert_eq!(names, ["native::case", "sandboxed::case"]);
        assert_eq!(run_counts(suite, &[]), (2, 0, 0));
    }

    #[test]
    fn ignores_a_case_whose_requirement_is_missing() {
        let requirement = Err(Unavailable {
            missing: "no mounts",
            remedy: "be root".to_owned(),
        });
        let suite = |in_ci, requirement| {
            Suite::with_forms(forms(&Form::ALL), in_ci).case_requiring(
                requirement,
                &Form::ALL,
                "",
                "case",
                |_| {},
            )
        };
        assert_eq!(run_counts(suite(true, &Ok(())), &[]), (4, 0, 0));
        assert_eq!(run_counts(suite(false, &requirement), &[]), (0, 0, 4));
        assert_eq!(suite(false, &requirement).trials[0].kind(), "no mounts");
        assert_eq!(run_counts(suite(true, &requirement), &[]), (0, 4, 0));
    }

    #[test]
    fn passes_the_available_forms_to_a_comparison() {
        let suite = |available: &[Form], in_ci| {
            let wanted = [Form::Native, Form::Node];
            let expected: Vec<Form> = available.to_vec();
            Suite::with_forms(forms(available), in_ci)
                .case_across(&wanted, "case", move |forms| assert_eq!(forms, expected))
        };
        let both = [Form::Native, Form::Node];
        assert_eq!(run_counts(suite(&both, true), &[]), (1, 0, 0));
        assert_eq!(run_counts(suite(&[Form::Node], false), &[]), (0, 0, 1));
        assert_eq!(run_counts(suite(&[Form::Node], true), &[]), (0, 1, 0));
        // The case gets only the two wanted forms. Its assertion expects all forms, so it fails.
        assert_eq!(run_counts(suite(&Form::ALL, true), &[]), (0, 1, 0));
    }

    #[test]
    fn lists_the_forms_that_a_comparison_lacks() {
        let suite =
            Suite::with_forms(forms(&Form::GUESTS), false).case_across(&Form::ALL, "case", |_| {});
        assert_eq!(suite.trials[0].name(), "native::case");
        assert_eq!(run_counts(suite, &[]), (1, 0, 1));
    }

    /// Returns a suite with one case, sampled in the guest forms. The CRC-32C of the case's name is
    /// 0xE3069283, which is 3 modulo 8, and so selects wasmtime.
    fn sampled_suite(available: &[Form]) -> Suite {
        Suite::with_forms(forms(available), false)
            .with_sample(Sample::in_forms(&Form::GUESTS))
            .case("123456789", |_| {})
    }

    #[test]
    fn counts_the_trials_that_the_sample_leaves_out() {
        let suite = sampled_suite(&Form::ALL);
        let names: Vec<&str> = suite.trials.iter().map(Trial::name).collect();
        assert_eq!(names, ["native::123456789", "slow_wasmtime::123456789"]);
        assert_eq!(suite.omitted, 2);
        assert_eq!(run_counts(suite, &[]), (2, 0, 0));
    }

    #[test]
    fn gives_a_group_its_own_prefix_and_sample() {
        let suite = Suite::with_forms(forms(&Form::ALL), false)
            .with_sample(Sample::in_forms(&Form::GUESTS))
            .group("group", &[], |suite| {
                suite
                    .case("123456789", |_| {})
                    .case_across(&Form::ALL, "across", |_| {})
                    .plain("plain", || {})
            })
            .case("123456789", |_| {});
        let names: Vec<&str> = suite.trials.iter().map(Trial::name).collect();
        let expected = [
            "native::group::123456789",
            "sandboxed::group::123456789",
            "node::group::123456789",
            "wasmtime::group::123456789",
            "group::across",
            "group::plain",
            "native::123456789",
            "slow_wasmtime::123456789",
        ];
        assert_eq!(names, expected);
    }

    #[test]
    fn takes_no_sample_without_the_native_form() {
        assert_eq!(run_counts(sampled_suite(&Form::GUESTS), &[]), (3, 0, 1));
    }

    #[test]
    fn chooses_the_forms_by_name() {
        assert_eq!(parse_forms(""), Form::ALL);
        assert_eq!(parse_forms("node, native"), [Form::Node, Form::Native]);
        let unknown = std::panic::catch_unwind(|| parse_forms("native,wasmer"));
        let message = unknown.expect_err("there is no such form");
        let message = message.downcast_ref::<String>().expect("a text");
        assert!(message.contains("\"wasmer\" is not one of"), "{message}");
    }
}
