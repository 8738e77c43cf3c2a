//! The checks that the host makes before the sandbox's guest runs the format.

use alloc::boxed::Box;
use alloc::vec::Vec;

use krabka_format_config::properties::ServerProperties;
use krabka_format_formatter::format::{FailedRun, Platform};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::format::{GuestAccess, check_on_host, check_outside};

use super::bind::DropInFormat;
use super::configuration::Configuration;

impl Configuration {
    /// Returns the warnings about passwords whose config provider has no value on the host. The guest is
    /// not given the variables and files of providers, so it cannot find them.
    ///
    /// # Errors
    /// That of `read`, which returns the configuration with the host's providers. A restart does not call it.
    pub fn literal_passwords<'a>(
        &self,
        read: impl FnOnce() -> Result<ServerProperties<'a>, Diagnostic>,
    ) -> Result<Vec<Diagnostic>, Diagnostic> {
        let (Ok(config), Some(_)) = (&self.parsed.config, &self.review) else {
            return Ok(Vec::new());
        };
        let warnings = config.check_passwords(&read()?).into_iter();
        Ok(warnings
            .map(|it| it.in_format(self.has_new_paths))
            .collect())
    }
}

impl DropInFormat {
    /// Makes the checks that the guest cannot make through its handles. `warnings` are those that only
    /// the host can find.
    pub fn check_for_sandbox(
        &self,
        mut warnings: Vec<Diagnostic>,
        platform: &mut dyn Platform,
    ) -> Result<(), Box<FailedRun>> {
        let (request, options) = (&self.prepared.request, &self.prepared.options);
        warnings.retain(|warning| options.refuses(warning));
        if warnings.is_empty() {
            return check_outside(
                request,
                options,
                GuestAccess::Everything,
                platform,
                &mut |_| (),
            );
        }
        let mut options = options.clone();
        options.argument_notes.extend(warnings);
        check_on_host(request, &options, platform, &mut |_| ())
    }
}
