//! The separate stages of a format, with their signatures of 0.1.0.

use krabka_format_core::filesystem::{Durability, Filesystem, components};
use krabka_format_core::format::{Plan, Request};
use krabka_format_core::log_directories::{self, Journal, StepError, Survey, SurveyError};

/// Inspects the log directories of a request.
///
/// # Errors
/// [`SurveyError`].
#[deprecated(since = "0.1.0", note = "use `log_directories::observe`")]
pub fn observe(filesystem: &dyn Filesystem, request: &Request) -> Result<Survey, SurveyError> {
    log_directories::observe(filesystem, request.log_directories(), request.layout())
}

/// Carries out a plan.
///
/// # Errors
/// [`StepError`].
#[deprecated(since = "0.1.0", note = "use `format` or `log_directories::apply`")]
pub fn apply(
    plan: &Plan,
    survey: &Survey,
    journal: &mut dyn Journal,
) -> Result<Durability, StepError> {
    log_directories::apply(&plan.steps, &plan.places, survey, journal)
}

/// A plan that is carried out one step at a time.
#[derive(Debug)]
#[deprecated(since = "0.1.0", note = "use `log_directories::Walk`")]
pub struct Walk<'a>(log_directories::Walk<'a>);

impl<'a> Walk<'a> {
    /// Starts before the first step.
    pub fn new(plan: &'a Plan, survey: &'a Survey) -> Self {
        Self(log_directories::Walk::new(
            &plan.steps,
            &plan.places,
            survey,
        ))
    }

    /// Takes the next step, and returns whether there was one.
    ///
    /// # Errors
    /// [`StepError`], after which no step may be taken.
    pub fn take_step(&mut self, journal: &mut dyn Journal) -> Result<bool, StepError> {
        self.0.take_step(journal)
    }
}

/// Returns whether `inner` lies below `outer`, by the text of the paths alone.
#[deprecated(
    since = "0.1.0",
    note = "compare the results of `filesystem::components`"
)]
pub fn contains(outer: &str, inner: &str) -> bool {
    let above = components(outer);
    let below = components(inner);
    outer.starts_with('/') == inner.starts_with('/')
        && above.len() < below.len()
        && below
            .first()
            .is_none_or(|first| *first != ".." || above.first() == Some(&".."))
        && below.starts_with(&above)
}
