//! Selects the cases of a large suite that also run in the slower forms, such as Node.js.

use std::env;

use crate::forms::Form;

/// The variable that switches sampling off, if it is set and not empty.
pub const ALL_CASES_VARIABLE: &str = "KRABKA_FORMAT_ALL_CASES";

/// A sampled form runs about one of this many cases.
const SAMPLING_RATIO: u32 = 8;

/// The forms that run only a sample of the cases. By default, there are none.
#[derive(Debug, Default)]
pub(super) struct Sample {
    forms: Vec<Form>,
}

impl Sample {
    /// Creates a sample for `forms`.
    pub(super) fn in_forms(forms: &[Form]) -> Self {
        assert!(
            !forms.contains(&Form::Native),
            "the native form runs every case"
        );
        Self {
            forms: forms.to_vec(),
        }
    }

    /// Creates a sample for `forms`, unless [`ALL_CASES_VARIABLE`] switches sampling off.
    pub(super) fn requested_in(forms: &[Form]) -> Self {
        if is_sampling_disabled() {
            return Self::default();
        }
        Self::in_forms(forms)
    }

    /// Returns whether `form` leaves out the case `name`, which was written for `case_forms`.
    ///
    /// The choice depends only on the name, so it is reproducible, and unaffected by other cases.
    pub(super) fn leaves_out(&self, form: Form, name: &str, case_forms: &[Form]) -> bool {
        // Each form gets a different subset.
        let is_selected = crc32c::crc32c(name.as_bytes()) % SAMPLING_RATIO == form as u32;
        self.forms.contains(&form) && is_form_independent(case_forms) && !is_selected
    }

    /// Returns whether a trial only repeats a native case of a large suite in another form. Such
    /// trials run with `SLOW=yes`.
    pub(super) fn is_slow(&self, form: Form, case_forms: &[Form]) -> bool {
        !self.forms.is_empty() && form != Form::Native && is_form_independent(case_forms)
    }
}

/// Returns whether a case runs both natively and in a third-party runtime. Other cases test
/// something specific to their forms, so sampling never skips them.
fn is_form_independent(case_forms: &[Form]) -> bool {
    case_forms.contains(&Form::Native) && case_forms.iter().any(|form| form.is_third_party())
}

/// Returns whether [`ALL_CASES_VARIABLE`] asks for every case in every form.
fn is_sampling_disabled() -> bool {
    env::var_os(ALL_CASES_VARIABLE).is_some_and(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns how many of 800 cases for `case_forms` run in `form`.
    fn count_run(sample: &Sample, form: Form, case_forms: &[Form]) -> usize {
        (0..800)
            .filter(|number| !sample.leaves_out(form, &format!("case_{number}"), case_forms))
            .count()
    }

    #[test]
    fn runs_about_an_eighth_in_each_sampled_form() {
        let sample = Sample::in_forms(&Form::THIRD_PARTY);
        for form in Form::THIRD_PARTY {
            let count = count_run(&sample, form, &Form::ALL);
            assert!((70..=130).contains(&count), "{form}: {count}");
        }
        assert_eq!(count_run(&sample, Form::Native, &Form::ALL), 800);
        assert_eq!(count_run(&sample, Form::Sandboxed, &Form::ALL), 800);
    }

    #[test]
    fn only_repetitions_in_a_large_suite_are_slow() {
        let sample = Sample::in_forms(&Form::THIRD_PARTY);
        assert!(sample.is_slow(Form::Sandboxed, &Form::ALL));
        assert!(!sample.is_slow(Form::Native, &Form::ALL));
        assert!(!sample.is_slow(Form::Node, &Form::THIRD_PARTY));
        assert!(!Sample::default().is_slow(Form::Node, &Form::ALL));
    }

    #[test]
    fn keeps_the_cases_that_are_about_their_forms() {
        let sample = Sample::in_forms(&Form::GUESTS);
        assert_eq!(count_run(&sample, Form::Node, &Form::THIRD_PARTY), 800);
        let binary_forms = [Form::Native, Form::Sandboxed];
        assert_eq!(count_run(&sample, Form::Sandboxed, &binary_forms), 800);
    }
}
