//! An *accident* is a shell script that damages or rearranges the recorded disk of a real Kafka
//! node, as an operator, a cron job or fsck might.

use std::fmt;
use std::path::Path;

use super::Ledger;
use crate::golden;

/// A recorded disk, and the script that changes it. `Display` prints a shell script that reproduces
/// the accident.
#[derive(Debug, Clone)]
pub struct Accident {
    /// The name for reports.
    pub name: String,
    /// The archive of the disk, below `tests/data`.
    pub archive: String,
    /// The shell commands that change the unpacked disk.
    pub command: String,
}

impl Accident {
    /// Unpacks the disk into a directory, and changes it.
    pub fn unpack(&self, into: &Path) {
        golden::unpack(&self.archive, into);
        golden::shell(&self.script(), into);
    }

    /// Returns the commands, preceded by a definition of `$ARCHIVES` if they use it.
    pub fn script(&self) -> String {
        if !self.command.contains("$ARCHIVES") {
            return self.command.clone();
        }
        let archives = golden::path("used-disks");
        format!("ARCHIVES='{}'\n{}", archives.display(), self.command)
    }

    /// Returns the batches that the node served before the accident. An archive that was derived
    /// from another one shares the ledger of the original.
    pub fn ledger(&self) -> &'static Ledger {
        if self.archive.ends_with("-after-start.tar.gz") {
            Ledger::for_archive("used-disks/rich.tar.gz")
        } else if self.archive.starts_with("backups/aged-") {
            Ledger::for_archive("backups/aged.tar.gz")
        } else if self.archive.starts_with("backups/snapshots/") {
            Ledger::for_archive("backups/life.tar.gz")
        } else {
            Ledger::for_archive(&self.archive)
        }
    }
}

impl fmt::Display for Accident {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let archive = golden::path(&self.archive);
        writeln!(f, "# {}", self.name)?;
        writeln!(f, "cd \"$(mktemp -d)\" && tar xzf '{}'", archive.display())?;
        writeln!(f, "{}\nkrabka-format doctor --deep d1 d2", self.script())
    }
}
