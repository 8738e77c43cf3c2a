//! Reads the settings of a krabka broker from its command line, its variables and its TOML file.
//!
//! Each flag, `KRABKA_*` variable and key is checked, listed as harmless, or reported as not checked.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::properties::address::Address;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

use super::config_file::ConfigFile;
use crate::container::files::FileCache;
use crate::container::mounted;
use crate::container::mounts::MountSource;
use crate::container::text::{PartialText, Variables};
use crate::deployment::format::ContainerProcess;

declare_rules! {
    fn krabka_flag(name: &str) {
        name: "formatter/krabka-flag",
        code: NotChecked,
        check: Note,
        message: "not checked: the effect of {name} on krabka.",
        advice: "Compare the option with krabka's documentation, then accept the note.",
    }

    pub(super) fn krabka_value(name: &str) {
        name: "formatter/krabka-value",
        code: NotChecked,
        check: Note,
        message: "not checked: the value of {name} for krabka.",
        advice: "Write the value literally, or verify it by starting the broker.",
    }

    fn krabka_word() {
        name: "formatter/krabka-word",
        code: NotChecked,
        check: Note,
        message: "not checked: the krabka command, which has arguments other than flags.",
        advice: "Pass only flags to krabka, or verify the command by starting the broker.",
    }

    fn config_not_given() {
        name: "formatter/krabka-config-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: krabka's --config-file, which is a template or is not among these \
                  files.",
        advice: "Pass its ConfigMap too, or mount the file from the repository.",
    }

    fn config_missing(path: &str) {
        name: "formatter/krabka-config-missing",
        code: CommandFails,
        check: Error,
        message: "krabka cannot read {path}: the mounted object has no key with that file name.",
        help: "Make the file name match a key.",
    }

    fn config_refused(path: &str, line: usize, reason: Detail<'_>) {
        name: "formatter/krabka-config-refused",
        code: CommandFails,
        check: Error,
        message: "krabka cannot parse line {line} of {path}: {reason}.",
        advice: "Correct that line of the TOML file.",
    }

    fn flag_beside_config(flag: StaticText) {
        name: "formatter/krabka-flag-beside-config",
        code: CommandFails,
        check: Error,
        message: "krabka refuses {flag} together with --config-file.",
        help: "Remove it, and set the address under [[listeners]] in the file.",
    }
}

/// A setting that is compared with the format.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Setting {
    AdvertisedListener,
    BootstrapServers,
    BrokerId,
    ClusterId,
    ConfigFile,
    ControllerListenAddress,
    ExtraLogDirs,
    ListenAddress,
    LogDir,
    MetadataLogDir,
    Roles,
    Voters,
}

/// Each setting with its flag, and whether a variable can set it too.
const FLAGS: [(Setting, &str, bool); 12] = [
    (Setting::AdvertisedListener, "--advertised-listener", true),
    (
        Setting::BootstrapServers,
        "--controller-bootstrap-servers",
        true,
    ),
    (Setting::BrokerId, "--broker-id", false),
    (Setting::ClusterId, "--cluster-id", true),
    (Setting::ConfigFile, "--config-file", false),
    (
        Setting::ControllerListenAddress,
        "--controller-listen-addr",
        true,
    ),
    (Setting::ExtraLogDirs, "--extra-log-dirs", true),
    (Setting::ListenAddress, "--listen-addr", false),
    (Setting::LogDir, "--log-dir", false),
    (Setting::MetadataLogDir, "--metadata-log-dir", true),
    (Setting::Roles, "--process-roles", true),
    (Setting::Voters, "--controller-quorum-voters", true),
];

/// The prefixes of the flags that affect neither whether the node starts, nor where its data is.
const HARMLESS_FLAG_PREFIXES: [&str; 7] = [
    "--controller-auto-join",
    "--health-listen-addr",
    "--krabka-otlp-",
    "--metrics-listen-addr",
    "--otel-",
    "--otlp-",
    "--readiness-max-metadata-lag",
];

const DEFAULT_CONTROLLER_PORT: u16 = 9093;

impl Setting {
    const fn default_value(self) -> &'static str {
        match self {
            Self::BrokerId => "1",
            Self::ListenAddress => "127.0.0.1:9092",
            Self::LogDir => "./krabka-data",
            Self::Roles => "controller,broker",
            Self::AdvertisedListener
            | Self::BootstrapServers
            | Self::ClusterId
            | Self::ConfigFile
            | Self::ControllerListenAddress
            | Self::ExtraLogDirs
            | Self::MetadataLogDir
            | Self::Voters => "",
        }
    }
}

/// The checked settings of a broker. A list is separated by commas.
#[derive(Default)]
pub(super) struct BrokerSettings {
    values: BTreeMap<Setting, PartialText>,
    /// True if a script or an unread file may set whatever no flag sets.
    has_unknown_source: bool,
    /// True if the file has the listeners for clients.
    pub(super) has_file_listeners: bool,
    /// The errors, and the notes about what cannot be checked.
    pub(super) problems: Vec<Diagnostic>,
}

impl BrokerSettings {
    pub(super) fn read(
        broker: &ContainerProcess,
        variables: &Variables,
        files: &mut FileCache<'_>,
    ) -> Self {
        let mut settings = Self::default();
        for (name, assignment) in variables {
            if let Some(rest) = name.strip_prefix("KRABKA_") {
                let flag = ["--", &rest.to_ascii_lowercase().replace('_', "-")].concat();
                settings.add(&flag, name, assignment.value.clone());
            }
        }
        settings.add_arguments(broker);
        if let Some(path) = settings.values.get(&Setting::ConfigFile).cloned() {
            for (setting, flag, _) in FLAGS {
                let conflicts = matches!(
                    setting,
                    Setting::ListenAddress | Setting::AdvertisedListener
                );
                if conflicts && settings.values.contains_key(&setting) {
                    settings.problems.push(flag_beside_config(StaticText(flag)));
                }
            }
            match read_file(&path, broker, files) {
                Ok(file) => settings.add_file(file),
                Err(problem) => {
                    settings.problems.push(problem);
                    settings.forget_what_a_file_sets();
                }
            }
        }
        settings
    }

    fn add_arguments(&mut self, broker: &ContainerProcess) {
        let mut words = broker.words.iter().peekable();
        words.next_if(|program| {
            let name = program.text.rsplit('/').next();
            !program.text.starts_with('-') && matches!(name, Some("krabka" | "krabka-broker"))
        });
        while let Some(word) = words.next() {
            if !word.text.starts_with("--") {
                self.problems.push(krabka_word());
                self.has_unknown_source = true;
                return;
            }
            let (flag, value) = match word.text.split_once('=') {
                Some((flag, value)) => (flag, Some(word.derive(value))),
                None => (
                    &**word.text,
                    words.next_if(|next| !next.text.starts_with("--")).cloned(),
                ),
            };
            self.add(flag, flag, value.unwrap_or_default());
        }
    }

    /// Records a flag. `spelling` is the flag itself, or the name of the variable that sets it.
    fn add(&mut self, flag: &str, spelling: &str, value: PartialText) {
        let is_harmless = |prefix: &&str| flag.starts_with(prefix);
        match FLAGS.into_iter().find(|(_, name, _)| *name == flag) {
            Some((setting, _, has_variable)) if has_variable || spelling == flag => {
                // A run-time value, such as the pod's address, needs no note.
                if value.needs_user_input() {
                    self.problems.push(krabka_value(spelling));
                }
                self.values.insert(setting, value);
            }
            _ if HARMLESS_FLAG_PREFIXES.iter().any(is_harmless) => {}
            _ => self.problems.push(krabka_flag(spelling)),
        }
    }

    /// The file's id and directories apply only while their flags have the default value, even if that
    /// value was typed. Its quorum and roles replace the flags.
    fn add_file(&mut self, file: ConfigFile) {
        let list = |items: Vec<String>| (!items.is_empty()).then(|| items.join(","));
        for (setting, value) in [
            (Setting::BrokerId, file.broker_id.map(|id| id.to_string())),
            (Setting::LogDir, file.log_dir),
            (Setting::MetadataLogDir, file.metadata_log_dir),
            (Setting::ExtraLogDirs, list(file.extra_log_dirs)),
        ] {
            if self.get(setting) == Some(setting.default_value()) {
                self.values
                    .extend(value.map(|it| (setting, PartialText::new(it))));
            }
        }
        for (setting, value) in [
            (Setting::Voters, list(file.voters)),
            (Setting::BootstrapServers, list(file.bootstrap_servers)),
            (Setting::Roles, list(file.roles)),
        ] {
            self.values
                .extend(value.map(|it| (setting, PartialText::new(it))));
        }
        self.has_file_listeners = file.has_listeners;
        if !file.unchecked_keys.is_empty() {
            self.problems
                .push(krabka_flag(&file.unchecked_keys.join(", ")));
        }
    }

    fn forget_what_a_file_sets(&mut self) {
        self.has_unknown_source = true;
        self.values.retain(|setting, value| {
            let is_replaced = matches!(
                setting,
                Setting::Voters | Setting::BootstrapServers | Setting::Roles
            );
            !is_replaced && value.known() != Some(setting.default_value())
        });
    }

    /// Returns a setting or its default, unless it is unknown.
    pub(super) fn get(&self, setting: Setting) -> Option<&str> {
        match self.values.get(&setting) {
            Some(value) => value.known(),
            None => (!self.has_unknown_source).then_some(setting.default_value()),
        }
    }

    /// Returns the log directories, that of the metadata log first.
    pub(super) fn directories(&self) -> Option<Vec<String>> {
        let first = self.get(Setting::LogDir)?;
        let metadata = self.get(Setting::MetadataLogDir)?;
        let extra = self
            .get(Setting::ExtraLogDirs)
            .unwrap_or_default()
            .split(',');
        let all = [metadata, first].into_iter().chain(extra);
        Some(
            all.filter(|path| !path.is_empty())
                .map(String::from)
                .collect(),
        )
    }

    pub(super) fn controller_address(&self) -> Option<Address> {
        let given = self.get(Setting::ControllerListenAddress)?;
        if !given.is_empty() {
            return Address::parse(given);
        }
        let host = if self.values.contains_key(&Setting::ConfigFile) {
            "0.0.0.0".into()
        } else {
            Address::<u16>::parse(self.get(Setting::ListenAddress)?)?.host
        };
        Some(Address {
            host,
            port: DEFAULT_CONTROLLER_PORT,
        })
    }
}

fn read_file(
    path: &PartialText,
    broker: &ContainerProcess,
    files: &mut FileCache<'_>,
) -> Result<ConfigFile, Diagnostic> {
    let path = path.known().ok_or_else(config_not_given)?;
    let Some(file) = mounted::read_script(&broker.mounts, path, &broker.place, files) else {
        let source = broker.mounts.find(path).map(|found| &found.mount.source);
        return Err(match source {
            Some(MountSource::Embedded(_)) => config_missing(path),
            Some(MountSource::Path(_) | MountSource::Unknown) | None => config_not_given(),
        });
    };
    // A CI pipeline may still substitute placeholders.
    let is_template = file.text.contains("${") || file.text.contains("{{");
    if is_template || files.budget.charge(file.text.len(), &broker.place).is_err() {
        return Err(config_not_given());
    }
    ConfigFile::parse(&file.text).map_err(|error| config_refused(path, error.line, &error.reason))
}
