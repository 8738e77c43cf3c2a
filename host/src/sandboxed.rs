//! Runs a command with `--sandbox`, or rejects the flag if this build has no sandbox.

#[cfg(feature = "sandbox")]
pub(crate) use with_guest::{describe_guest, run};
#[cfg(not(feature = "sandbox"))]
pub(crate) use without_guest::{describe_guest, run};

/// The reader of a run's output.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Caller {
    /// The user of the program, who reads the streams of this process.
    Program,
    /// Other code in this process, which gets the lines.
    Library,
}

#[cfg(feature = "sandbox")]
mod with_guest {

    use krabka_format_cli::kafka_storage::SandboxStart;
    use krabka_format_cli::{Invocation, SandboxInputs, prepare_for_sandbox};
    use krabka_format_command::console::{Console, Styled};
    use krabka_format_command::exit::{Ended, print_usage};
    use krabka_format_command::format::{ParsedFormat, succeed};
    use krabka_format_command::render::{self, Line, Stream};
    use krabka_format_command::system::{Inputs, System};
    use krabka_format_command::usage::Usage;
    use krabka_format_formatter::Code;
    use krabka_format_formatter::filesystem::Fault;
    use krabka_format_formatter::format::{Report, RunOptions};
    use krabka_format_sandbox as sandbox;
    use krabka_format_sandbox::{Job, SandboxError};

    use super::Caller;

    /// Describes the embedded guest.
    pub(crate) fn describe_guest() -> String {
        match sandbox::guest_sha256() {
            Some(digest) => format!("sha256 {digest}"),
            None => "none in this build".to_owned(),
        }
    }

    /// Runs the guest with the invocation. Before a run that formats, checks what the guest cannot
    /// see from its handles. If a check fails, refuses the run.
    pub(crate) fn run(
        inputs: &Inputs,
        invocation: &Invocation,
        has_records: bool,
        caller: Caller,
        system: &mut dyn System,
        console: &mut dyn Console,
    ) -> Ended {
        let run_job =
            |job: Job<'_>, console: &mut dyn Console| run_guest(inputs, job, caller, console);
        let run_with_inputs =
            |shared: Result<SandboxInputs, Fault>, console: &mut dyn Console| match shared {
                Ok(shared) => run_job(Job::Read(&shared), console),
                Err(fault) => Ok(report_stdin_error(fault, invocation, console)),
            };
        let ended = match invocation {
            Invocation::Format(_) | Invocation::Delegated(_) if has_records => {
                let usage = Usage::new("--sandbox takes no records from the caller");
                Ok(print_usage(&usage, console).into())
            }
            Invocation::Format(invocation) => {
                run_format(inputs, invocation, caller, system, console)
            }
            Invocation::Dump(dump) => match dump.with_directories(system, console) {
                Ok(dump) => {
                    let job = Job::Dump(&dump.invocation);
                    run_job(Job::WithDirectories(&job, &dump.configured), console)
                }
                Err(code) => Ok(code.into()),
            },
            Invocation::Info(info) => run_job(Job::Look(&info.paths), console),
            Invocation::Doctor(doctor) if doctor.reads_server_logs(system) => {
                run_job(Job::ReadLogs(&doctor.options.paths), console)
            }
            Invocation::Doctor(doctor) => {
                run_job(Job::Read(&doctor.sandbox_inputs(system)), console)
            }
            Invocation::Quorum(quorum) => match quorum.with_directories(system, console) {
                Ok(quorum) => {
                    let job = Job::Compare(&quorum.invocation.directories);
                    run_job(Job::WithDirectories(&job, &quorum.configured), console)
                }
                Err(code) => Ok(code.into()),
            },
            Invocation::Delegated(command) => match command.prepare_for_sandbox(system, console) {
                SandboxStart::Format(format) => run_job(Job::FormatConfigured(&format), console),
                SandboxStart::Ended(code) => Ok(code.into()),
                SandboxStart::Unsupported => Ok(reject_unsupported(invocation, console)),
            },
            Invocation::Configured(configured) => match configured.sandbox_inputs(system) {
                Some(shared) => run_with_inputs(shared, console),
                None => Ok(reject_unsupported(invocation, console)),
            },
            Invocation::InitialControllers(command) => {
                run_with_inputs(command.sandbox_inputs(system), console)
            }
            Invocation::Check(check) => match check.sandbox_inputs(system, console) {
                Ok(shared) => run_job(Job::Read(&shared), console),
                Err(code) => Ok(code.into()),
            },
            _ => run_job(Job::Answer, console),
        };
        ended.unwrap_or_else(|error| {
            let text = error.to_string();
            if invocation.refuses_in_json() && !error.may_have_begun() {
                console.print(&render::refused_json(error.code(), text.clone()));
            }
            report_error(error.code(), &text, console)
        })
    }

    fn run_format(
        inputs: &Inputs,
        invocation: &ParsedFormat,
        caller: Caller,
        system: &mut dyn System,
        console: &mut dyn Console,
    ) -> Result<Ended, SandboxError> {
        let prepared = match prepare_for_sandbox(invocation, system, console) {
            Ok(prepared) => prepared,
            Err(ended) => return Ok(*ended),
        };
        let options = &prepared.options;
        let job = Job::Format(&prepared);
        // The guest's JSON lacks the host's notes, so the host has to capture it and add
        // them.
        let lacks_notes = invocation.json && !options.notes.is_empty();
        if caller == Caller::Library || lacks_notes {
            format_captured(inputs, invocation, job, options, console)
        } else {
            sandbox::run(inputs, job).map(Ended::from)
        }
    }

    fn report_stdin_error(
        fault: Fault,
        invocation: &Invocation,
        console: &mut dyn Console,
    ) -> Ended {
        let code = fault.code();
        let text = fault.at("-").to_string();
        if invocation.refuses_in_json() {
            console.print(&render::refused_json(code, text.clone()));
        }
        report_error(code, &text, console)
    }

    /// Rejects `--from-environment`, which needs the whole environment, and the commands of
    /// `kafka-storage` other than `format`.
    fn reject_unsupported(invocation: &Invocation, console: &mut dyn Console) -> Ended {
        let text = "the sandbox does not run this command: omit --sandbox. It has no \
                    --from-environment, and of kafka-storage it runs only format";
        let usage = Usage {
            json: invocation.refuses_in_json(),
            ..Usage::new(text)
        };
        print_usage(&usage, console).into()
    }

    /// Runs the guest, and prints its output.
    fn run_guest(
        inputs: &Inputs,
        job: Job<'_>,
        caller: Caller,
        console: &mut dyn Console,
    ) -> Result<Ended, SandboxError> {
        if caller == Caller::Program {
            return sandbox::run(inputs, job).map(Ended::from);
        }
        let (code, printed) = sandbox::run_quietly(inputs, job)?;
        for (stream, bytes) in [
            (Stream::Stdout, printed.stdout),
            (Stream::Stderr, printed.stderr),
        ] {
            console.print_all(&render::printed(stream, &String::from_utf8_lossy(&bytes)));
        }
        Ok(code.into())
    }

    /// Reports why the guest did not do its task.
    fn report_error(code: Code, text: &str, console: &mut dyn Console) -> Ended {
        console.print_all(&render::ending(code, &text));
        code.exit_code().into()
    }

    /// Inserts `--json` after the verb `format`. At the end, it could follow a `--`.
    fn insert_json_flag(inputs: &mut Inputs) {
        let verb = inputs
            .command_index()
            .filter(|_| inputs.command() == Some("format"));
        let index = verb.map_or(1, |at| at.saturating_add(1));
        inputs.arguments.insert(index, "--json".into());
    }

    /// Runs the guest with `--json`, and prints its report as lines. If the caller gave `--json`,
    /// prints the report as JSON. The report is only the guest's claim: this process does not check
    /// whether the report is true.
    fn format_captured(
        inputs: &Inputs,
        invocation: &ParsedFormat,
        job: Job<'_>,
        options: &RunOptions,
        console: &mut dyn Console,
    ) -> Result<Ended, SandboxError> {
        let mut inputs = inputs.clone();
        if !invocation.json {
            insert_json_flag(&mut inputs);
        }
        let finished = sandbox::run_quietly(&inputs, job);
        inputs.wipe();
        let (code, printed) = finished?;
        let Ok(mut report) = Report::from_json(&printed.stdout) else {
            let text = "stopped in the sandbox: its report cannot be parsed";
            return Ok(report_error(Code::SandboxDefect, text, console));
        };
        if report.exit_code() != code {
            let text = "stopped in the sandbox: its report does not match its exit code";
            return Ok(report_error(Code::SandboxDefect, text, console));
        }
        let lines = render::whole(&report);
        report.add_notes_before(&Vec::from_iter(options.notes.iter().map(Into::into)));
        if invocation.json {
            let is_error = |line: &&Line| line.stream() == Stream::Stderr;
            lines
                .iter()
                .filter(is_error)
                .for_each(|line| console.print(line));
            if report.error.is_none() {
                return Ok(succeed(report, true, console));
            }
            console.print(&render::json(&report));
        } else {
            Styled::quiet(console, invocation.is_quiet()).print_all(&lines);
        }
        Ok(Ended::new(report.exit_code(), Some(report)))
    }
}

#[cfg(not(feature = "sandbox"))]
mod without_guest {
    use krabka_format_cli::Invocation;
    use krabka_format_command::console::Console;
    use krabka_format_command::exit::Ended;
    use krabka_format_command::render;
    use krabka_format_command::system::{Inputs, System};
    use krabka_format_formatter::Code;

    use super::Caller;

    pub(crate) fn describe_guest() -> String {
        "none in this build".to_owned()
    }

    /// Refuses `--sandbox`.
    pub(crate) fn run(
        _inputs: &Inputs,
        invocation: &Invocation,
        _has_records: bool,
        _caller: Caller,
        _system: &mut dyn System,
        console: &mut dyn Console,
    ) -> Ended {
        let text = "this build of krabka-format has no sandbox: it was built without the feature \
                    `sandbox`";
        if invocation.refuses_in_json() {
            console.print(&render::refused_json(Code::NoSandbox, text.to_owned()));
        }
        console.print_all(&render::ending(Code::NoSandbox, &text));
        Code::NoSandbox.exit_code().into()
    }
}
