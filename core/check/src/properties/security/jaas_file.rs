//! The JAAS file that the Java options name. It has the login entries that the keys lack.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::mask::masked;
use zeroize::Zeroizing;

use super::jaas::section_names;
use super::java_options::Property;
use super::settings::read;
use crate::properties::server_properties::ServerProperties;
use crate::properties::surroundings::Surroundings;

pub(super) const SERVICE_NAME: &str = "serviceName";
const PROPERTY: &str = "java.security.auth.login.config";

/// What is known about the file.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum JaasFile {
    /// It is not known whether the options name one.
    NotKnown,
    /// They name none.
    NotNamed,
    /// They name one, which is not read.
    NotRead,
    /// The message of the failure to read it.
    Unreadable(String),
    Read {
        path: String,
        sections: BTreeSet<String>,
        /// True if any entry may have the option that Kerberos needs.
        has_service_name: bool,
    },
}

impl JaasFile {
    pub(super) fn find(file: &ServerProperties<'_>, surroundings: &Surroundings) -> Self {
        let path = match Property::named(PROPERTY, surroundings) {
            Property::NotKnown => return Self::NotKnown,
            Property::NotSet => return Self::NotNamed,
            Property::Set(path) => path,
        };
        // `ConfigFile` drops a second `=`, takes a URL too, and replaces `${PROPERTY}`.
        let path = path.strip_prefix('=').unwrap_or(path);
        if !surroundings.reads_files || path.contains([':', '$', '"', '\'']) {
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
    fn concludes_nothing_from_options_that_lead_elsewhere() {
        for (options, expected) in [
            ("-Xmx1g -javaagent:jmx_exporter.jar", JaasFile::NotNamed),
            ("@options.txt", JaasFile::NotKnown),
            ("-Djava.security.properties=own", JaasFile::NotKnown),
            (
                "-Djava.security.auth.login.config=file:/a",
                JaasFile::NotRead,
            ),
        ] {
            let surroundings = Surroundings {
                java_options: Some(Zeroizing::new(options.into())),
                reads_files: true,
                ..Surroundings::default()
            };
            assert_eq!(JaasFile::find(&file("4.3.1", &[]), &surroundings), expected);
        }
    }
}
