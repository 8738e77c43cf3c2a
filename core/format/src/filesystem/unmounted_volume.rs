//! A volume that the machine declares for a log directory, but has not mounted.

use alloc::format;
use alloc::string::String;

/// A declared mount point at or above a log directory, on which nothing is mounted.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnmountedVolume {
    /// The log directory, as it was given.
    pub log_directory: String,
    /// The mount point, as it is declared.
    pub mount_point: String,
    /// The file that declares it: `/etc/fstab`, or a systemd mount unit.
    pub declared_in: String,
    /// True if the machine does not mount the volume by itself, as with `noauto`. The entry may then
    /// be that of a retired disk.
    pub is_manual: bool,
}

impl UnmountedVolume {
    /// Describes a volume that the machine should have mounted.
    pub fn new(
        log_directory: impl Into<String>,
        mount_point: impl Into<String>,
        declared_in: impl Into<String>,
    ) -> Self {
        Self {
            log_directory: log_directory.into(),
            mount_point: mount_point.into(),
            declared_in: declared_in.into(),
            is_manual: false,
        }
    }

    /// Returns the text in which the sandbox's host passes the volume to its guest. It lacks the log
    /// directory, and has neither a colon nor a line end.
    #[doc(hidden)]
    pub fn encode(&self) -> String {
        let [mount_point, declared_in] = [&self.mount_point, &self.declared_in].map(hex::encode);
        format!("{mount_point} {declared_in} {}", self.is_manual)
    }

    /// Parses the result of [`Self::encode`].
    #[doc(hidden)]
    pub fn decode(log_directory: &str, text: &str) -> Option<Self> {
        let mut fields = text.split(' ');
        let mut next_text = || String::from_utf8(hex::decode(fields.next()?).ok()?).ok();
        let mut volume = Self::new(log_directory, next_text()?, next_text()?);
        volume.is_manual = fields.next()? == "true";
        Some(volume)
    }
}
