//! Reads the settings of a krabka broker from its command line, its variables and its TOML file.
//!
//! Each flag, `KRABKA_*` variable and key is checked, listed as harmless, or reported as not checked.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::address::Address;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

use super::config_file::{ConfigFile, Listener, has_placeholder};
use super::syntax::Syntax;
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

    fn krabka_value(name: &str) {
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

    fn value_refused(name: &str, expected: StaticText) {
        name: "formatter/krabka-value-refused",
        code: CommandFails,
        check: Error,
        message: "krabka refuses the value of {name}.",
        help: "Write {expected}.",
        advice: "Write the value in the form that the finding names.",
    }

    fn flag_repeated(name: &str) {
        name: "formatter/krabka-flag-repeated",
        code: CommandFails,
        check: Error,
        message: "krabka refuses a second {name}.",
        help: "Keep one.",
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
pub(crate) enum Setting {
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

/// The name of the listener of `--listen-addr`, and of the one between the brokers.
pub(super) const DEFAULT_LISTENER: &str = "PLAINTEXT";

const AUTO_JOIN: &str = "--controller-auto-join";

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

/// The value of a flag, and the flag or the variable that has set it.
struct GivenValue {
    spelling: String,
    value: PartialText,
}

/// The checked settings of a broker. A list is separated by commas.
#[derive(Default)]
pub(crate) struct BrokerSettings {
    values: BTreeMap<Setting, PartialText>,
    given: BTreeMap<String, GivenValue>,
    /// True if a script or an unread file may set whatever no flag sets.
    has_unknown_source: bool,
    /// The listeners for clients, if the file has them.
    pub(super) listeners: Vec<Listener>,
    /// `None` if it is not known.
    pub(super) inter_broker_listener: Option<String>,
    /// The errors, and the notes about what cannot be checked.
    pub(super) problems: Vec<Diagnostic>,
}

impl BrokerSettings {
    pub(super) fn read(
        broker: &ContainerProcess,
        variables: &Variables,
        files: &mut FileCache<'_>,
    ) -> Self {
        let mut settings = Self {
            inter_broker_listener: Some(DEFAULT_LISTENER.into()),
            ..Self::default()
        };
        for (name, assignment) in variables {
            if let Some(rest) = name.strip_prefix("KRABKA_") {
                let flag = ["--", &rest.to_ascii_lowercase().replace('_', "-")].concat();
                settings.add(&flag, name, assignment.value.clone());
            }
        }
        settings.add_arguments(broker);
        settings.check_syntax();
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
        let mut seen = BTreeSet::new();
        while let Some(word) = words.next() {
            if !word.text.starts_with("--") {
                self.problems.push(krabka_word());
                self.has_unknown_source = true;
                return;
            }
            let (flag, attached) = word
                .text
                .split_once('=')
                .map_or((&**word.text, None), |(flag, value)| (flag, Some(value)));
            let is_list = Syntax::of_flag(flag).is_some_and(Syntax::is_list);
            let is_known =
                FLAGS.iter().any(|(_, name, _)| *name == flag) || Syntax::of_flag(flag).is_some();
            let is_repeated = !seen.insert(flag);
            if is_repeated && is_known && !is_list {
                self.problems.push(flag_repeated(flag));
            }
            let mut value = attached.map(|value| word.derive(value));
            if flag == AUTO_JOIN {
                self.problems.extend(
                    value.map(|_| value_refused(flag, StaticText("the flag without a value"))),
                );
                continue;
            }
            // A list takes every word up to the next flag.
            while attached.is_none()
                && (is_list || value.is_none())
                && let Some(next) = words.next_if(|next| !next.text.starts_with("--"))
            {
                value = Some(with_item(value, next.clone()));
            }
            let earlier = self
                .given
                .get(flag)
                .filter(|_| is_repeated && is_list)
                .map(|it| it.value.clone());
            self.add(flag, flag, with_item(earlier, value.unwrap_or_default()));
        }
    }

    /// Reports each value that krabka cannot parse. A flag replaces its variable.
    fn check_syntax(&mut self) {
        for (flag, GivenValue { spelling, value }) in &self.given {
            if let Some((syntax, text)) = Syntax::of_flag(flag).zip(value.known())
                && !syntax.accepts(text)
                // An empty variable counts as unset for some flags.
                && (!text.is_empty() || spelling == flag && !syntax.is_list())
            {
                self.problems
                    .push(value_refused(spelling, StaticText(syntax.description())));
            }
        }
    }

    /// Records a flag. `spelling` is the flag itself, or the name of the variable that sets it.
    fn add(&mut self, flag: &str, spelling: &str, value: PartialText) {
        let is_harmless = |prefix: &&str| flag.starts_with(prefix);
        let row = FLAGS.into_iter().find(|(_, name, _)| *name == flag);
        if spelling == flag || row.is_none_or(|(_, _, has_variable)| has_variable) {
            let given = GivenValue {
                spelling: spelling.into(),
                value: value.clone(),
            };
            self.given.insert(flag.into(), given);
        }
        match row {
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
        let text = |value: String| {
            if has_placeholder(&value) {
                PartialText::unset("a placeholder")
            } else {
                PartialText::new(value)
            }
        };
        for (setting, value) in [
            (Setting::BrokerId, file.broker_id),
            (Setting::LogDir, file.log_dir),
            (Setting::MetadataLogDir, file.metadata_log_dir),
            (Setting::ExtraLogDirs, list(file.extra_log_dirs)),
        ] {
            if self.get(setting) == Some(setting.default_value()) {
                self.values.extend(value.map(|it| (setting, text(it))));
            }
        }
        for (setting, value) in [
            (Setting::Voters, list(file.voters)),
            (Setting::BootstrapServers, list(file.bootstrap_servers)),
            (Setting::Roles, list(file.roles)),
        ] {
            self.values.extend(value.map(|it| (setting, text(it))));
        }
        self.listeners = file.listeners;
        if let Some(name) = file.inter_broker_listener {
            self.inter_broker_listener = text(name).known().map(String::from);
        }
        self.problems
            .extend(file.templated_keys.iter().map(|key| krabka_value(key)));
        if !file.unchecked_keys.is_empty() {
            self.problems
                .push(krabka_flag(&file.unchecked_keys.join(", ")));
        }
    }

    fn forget_what_a_file_sets(&mut self) {
        self.has_unknown_source = true;
        self.inter_broker_listener = None;
        self.values.retain(|setting, value| {
            let is_replaced = matches!(
                setting,
                Setting::Voters | Setting::BootstrapServers | Setting::Roles
            );
            !is_replaced && value.known() != Some(setting.default_value())
        });
    }

    /// Returns a setting or its default, unless it is unknown.
    pub(crate) fn get(&self, setting: Setting) -> Option<&str> {
        match self.values.get(&setting) {
            Some(value) => value.known(),
            None => (!self.has_unknown_source).then_some(setting.default_value()),
        }
    }

    /// Returns whether the node has a role, if its roles are known. An empty list means the default.
    pub(crate) fn has_role(&self, role: &str) -> Option<bool> {
        let roles = Some(self.get(Setting::Roles)?).filter(|roles| !roles.is_empty());
        let mut roles = roles.unwrap_or(Setting::Roles.default_value()).split(',');
        Some(roles.any(|own| own.eq_ignore_ascii_case(role)))
    }

    /// Returns the log directories, that of the metadata log first.
    pub(crate) fn directories(&self) -> Option<Vec<String>> {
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
    if files.budget.charge(file.text.len(), &broker.place).is_err() {
        return Err(config_not_given());
    }
    ConfigFile::parse(&file.text).map_err(|error| {
        // A CI pipeline may still substitute a placeholder that is no TOML.
        let mut lines = file
            .text
            .lines()
            .filter(|line| !line.trim_start().starts_with('#'));
        if error.is_syntax_error && lines.any(has_placeholder) {
            config_not_given()
        } else {
            config_refused(path, error.line, &error.reason)
        }
    })
}

/// Appends an item to a list that is separated by commas.
fn with_item(list: Option<PartialText>, item: PartialText) -> PartialText {
    let Some(mut list) = list else {
        return item;
    };
    list.append(PartialText::new(","));
    list.append(item);
    list
}
