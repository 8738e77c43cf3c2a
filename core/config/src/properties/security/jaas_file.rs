//! Locates and reads the JAAS file named by `-Djava.security.auth.login.config`. Kafka falls back
//! to it if a listener has no `sasl.jaas.config`.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};

use krabka_format_formatter::filesystem::ErrorKind;
use zeroize::Zeroizing;

use super::jaas::section_names;
use super::java_options::SystemProperty;
use super::settings::read;
use crate::mask::masked;
use crate::properties::node_environment::NodeEnvironment;
use crate::properties::server_properties::ServerProperties;

pub(super) const SERVICE_NAME: &str = "serviceName";
const PROPERTY: &str = "java.security.auth.login.config";

/// What is known about the file.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum JaasFile {
    /// It is unknown whether the Java options name a file.
    Unknown,
    /// The Java options name no file.
    NotConfigured,
    /// The Java options name a file that this check cannot inspect.
    NotRead,
    /// Reading the file failed with this message.
    Unreadable(String),
    Read {
        path: String,
        sections: BTreeSet<String>,
        /// True if the file mentions `serviceName`, which Kerberos needs.
        has_service_name: bool,
    },
}

impl JaasFile {
    pub(super) fn find(file: &ServerProperties<'_>, node_environment: &NodeEnvironment) -> Self {
        let path = match SystemProperty::find(PROPERTY, node_environment) {
            SystemProperty::Unknown => return Self::Unknown,
            SystemProperty::NotSet => return Self::NotConfigured,
            SystemProperty::Set(path) => path,
        };
        // Java's `ConfigFile` drops a second `=`. It also accepts URLs and expands `${PROPERTY}`,
        // so such paths are not read here.
        let path = path.trim_prefix('=');
        if !node_environment.reads_files || path.contains([':', '$', '"', '\'']) {
            return Self::NotRead;
        }
        match read(file, path).map(Zeroizing::new) {
            Ok(bytes) => {
                let text = Zeroizing::new(String::from_utf8_lossy(&bytes).into_owned());
                Self::Read {
                    path: masked(path).into(),
                    sections: section_names(&text)
                        .iter()
                        .map(|name| String::clone(name))
                        .collect(),
                    has_service_name: text.contains(SERVICE_NAME),
                }
            }
            Err(fault)
                if matches!(
                    fault.kind,
                    ErrorKind::FileTooLarge | ErrorKind::NotPreopened { .. }
                ) =>
            {
                Self::NotRead
            }
            Err(fault) => Self::Unreadable(fault.at(masked(path)).to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::properties::testing::file;

    #[test]
    fn indirect_options_leave_the_file_unknown() {
        for (options, expected) in [
            (
                "-Xmx1g -javaagent:jmx_exporter.jar",
                JaasFile::NotConfigured,
            ),
            ("@options.txt", JaasFile::Unknown),
            ("-Djava.security.properties=own", JaasFile::Unknown),
            (
                "-Djava.security.auth.login.config=file:/a",
                JaasFile::NotRead,
            ),
        ] {
            let node_environment = NodeEnvironment {
                java_options: Some(Zeroizing::new(options.into())),
                reads_files: true,
                ..NodeEnvironment::default()
            };
            assert_eq!(
                JaasFile::find(&file("4.3.1", &[]), &node_environment),
                expected
            );
        }
    }
}
