//! The format functions of 0.1.0, which return the printed lines.

use krabka_format_cli::{Line, Stream, render};
use krabka_format_core::ExitCode;
use krabka_format_core::filesystem::{ErrorKind, Fault, Filesystem, FsError, ReadFile};
use krabka_format_core::format::{Platform, Request, RunOptions};
use krabka_format_core::ids::{Entropy, EntropyError};
use krabka_format_native::NativeFilesystem;

use super::platform::{LegacyPlatform, ThisProcess};
use crate::library::{Outcome, format_on};

/// Carries out a request on the operating system's file system.
#[deprecated(since = "0.1.0", note = "use `format`")]
pub fn run_request(request: &Request, options: &RunOptions) -> Outcome {
    run_request_on(request, options, &mut ThisProcess::new(NativeFilesystem))
}

/// Carries out a request on the caller's platform, without printing.
#[deprecated(since = "0.1.0", note = "use `format_on`")]
pub fn run_request_on(
    request: &Request,
    options: &RunOptions,
    platform: &mut dyn LegacyPlatform,
) -> Outcome {
    let mut lines = Vec::new();
    let result = format_on(
        request,
        options,
        &mut PlatformAdapter(platform),
        &mut |event| {
            lines.extend(render::event(&event));
        },
    );
    let report = match result {
        Ok(report) => {
            lines.extend(render::end(&report));
            report
        }
        Err(failed) => {
            lines.extend(render::findings(&failed.report));
            lines.extend(render::ending(failed.error.code(), &failed.error));
            failed.report
        }
    };
    Outcome {
        exit_code: report.exit_code(),
        report: Some(report),
        lines,
    }
}

struct PlatformAdapter<'a>(&'a mut dyn LegacyPlatform);

impl Entropy for PlatformAdapter<'_> {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        self.0.entropy().map_err(EntropyError::Unavailable)
    }
}

impl Platform for PlatformAdapter<'_> {
    fn filesystem(&self) -> &dyn Filesystem {
        self.0.filesystem()
    }

    fn now_ms(&self) -> i64 {
        self.0.now_ms()
    }
}

impl Outcome {
    /// Creates an outcome without a report.
    #[deprecated(since = "0.1.0", note = "`run_from_args` returns an outcome")]
    pub fn new(exit_code: ExitCode, lines: Vec<Line>) -> Self {
        Self {
            exit_code,
            report: None,
            lines,
        }
    }

    /// Calls `run` with a platform that keeps its lines instead of printing them.
    #[deprecated(since = "0.1.0", note = "use `format_on`")]
    pub fn of(
        platform: &mut dyn LegacyPlatform,
        run: impl FnOnce(&mut dyn LegacyPlatform) -> ExitCode,
    ) -> Self {
        let mut capturing = CapturingPlatform {
            platform,
            lines: Vec::new(),
        };
        let exit_code = run(&mut capturing);
        Self::new(exit_code, capturing.lines)
    }
}

/// A platform that collects lines instead of printing them.
struct CapturingPlatform<'a> {
    platform: &'a mut dyn LegacyPlatform,
    lines: Vec<Line>,
}

impl LegacyPlatform for CapturingPlatform<'_> {
    fn filesystem(&self) -> &dyn Filesystem {
        self.platform.filesystem()
    }

    fn now_ms(&self) -> i64 {
        self.platform.now_ms()
    }

    fn entropy(&mut self) -> Result<[u8; 16], String> {
        self.platform.entropy()
    }

    fn read_input(&mut self, path: &str) -> Result<Vec<u8>, FsError> {
        self.platform.read_input(path)
    }

    fn open_input(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.platform.open_input(path)
    }

    fn stdout(&mut self, line: &str) {
        self.lines.push(Line::new(Stream::Stdout, line));
    }

    fn stderr(&mut self, line: &str) {
        self.lines.push(Line::new(Stream::Stderr, line));
    }

    fn stdout_fault(&self) -> Option<ErrorKind> {
        None
    }
}
