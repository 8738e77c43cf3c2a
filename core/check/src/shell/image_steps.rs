//! Interprets a command that calls the steps of the image's start script itself. In the script's own
//! order, and with unchanged settings, the steps start the same node as the script.

use krabka_format_config::image_table::Image;
use krabka_format_config::image_table::steps::{CONFLUENT_CONFIG_FILE, Step};
use krabka_format_config::image_table::traits::Sh;

use super::outcome::{Status, Stop};
use super::scope::Interpreter;
use crate::container::text::{PartialText, is_set, kafka_variables};

const UNSUPPORTED_STEPS: Stop = Stop::Unsupported("a variation of the image's steps");

/// How a command calls a script.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Call {
    Executed,
    /// With `.`, so that the script's exports remain.
    Sourced,
}

impl Interpreter<'_, '_> {
    /// Runs the step at `path`. Returns `None` for any other program, and for a launch that no
    /// configuration precedes.
    pub(super) fn run_image_step(&mut self, path: &str, call: Call) -> Option<Status> {
        let image = self.context.reference?.image;
        let step = Step::at(path, image)?;
        let is_sourced = call == Call::Sourced;
        if self.context.mounts.covers(path) || (is_sourced && self.scope.sh != Some(Sh::Bash)) {
            return None;
        }
        let is_configured = self.trace.steps.configured_with.is_some();
        match step {
            Step::ShellOptions => {
                self.scope.exits_on_error |= is_sourced;
                self.scope.fails_on_unset |= is_sourced;
            }
            Step::Defaults => self.trace.steps.has_defaults |= is_sourced,
            Step::Configure => return Some(self.configure(image, call)),
            Step::Format | Step::Launch if !is_configured => return None,
            Step::Format => self.trace.steps.skips_format = false,
            Step::Launch => return Some(self.launch()),
        }
        Some(Ok(true))
    }

    /// Returns whether `arguments` are just the file that the image's step has written.
    pub(super) fn is_generated_config(&self, arguments: &[PartialText]) -> bool {
        let generated = self.trace.steps.config_file;
        matches!(arguments, [path] if generated == Some(path.text.as_str()))
    }

    fn configure(&mut self, image: Image, call: Call) -> Status {
        let variables = self.invocation(&[])?.variables;
        let steps = &mut self.trace.steps;
        // An earlier format has read the image's sample configuration.
        if !self.trace.storage_calls.is_empty() {
            return Err(UNSUPPORTED_STEPS);
        }
        match image {
            Image::Apache => {
                // The step passes derived values on as variables, which a child process loses.
                let derives_values = !is_set(&variables, "KAFKA_LISTENERS")
                    || is_set(&variables, "KAFKA_SSL_KEYSTORE_FILENAME");
                let has_id = steps.has_defaults || is_set(&variables, "CLUSTER_ID");
                if !has_id || (derives_values && call == Call::Executed) {
                    return Err(UNSUPPORTED_STEPS);
                }
            }
            Image::Confluent | Image::ConfluentServer | Image::ConfluentLocal => {
                steps.config_file = Some(CONFLUENT_CONFIG_FILE);
                steps.skips_format = true;
            }
            Image::Bitnami => {}
        }
        steps.configured_with = Some(variables);
        Ok(true)
    }

    /// Starts Kafka with the generated configuration.
    pub(super) fn launch(&self) -> Status {
        let variables = self.invocation(&[])?.variables;
        let configured = self.trace.steps.configured_with.iter();
        if configured
            .flat_map(kafka_variables)
            .ne(kafka_variables(&variables))
        {
            return Err(UNSUPPORTED_STEPS);
        }
        Err(Stop::StartScript(variables))
    }
}
