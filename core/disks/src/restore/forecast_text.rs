//! Renders a forecast: totals first, then the notes, worst first.
//!
//! The terminal gets one screen, and the kit's `forecast.txt` and the JSON get every note. Wholly
//! lost topics and warnings about the whole cluster are never left out.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use krabka_format_formatter::internal::shown::{Shown, counted, joined};
use krabka_format_formatter::{Code, Note};

use super::answer::Answer;
use super::forecast::Forecast;
use super::topic_changes::LossCause;
use super::topic_notes::TRANSACTION_STATE_TOPIC;
use super::{deleted_records, forecast_notes, format_nodes};
use crate::cluster::forecast::RestoreForecast;

/// The terminal lines for notes on single topics, and the usual length of such a line.
const NOTE_LINES: usize = 10;
const LINE_LENGTH: usize = 68;

/// A long note keeps this many words at each end. Its middle is a list of partitions or offsets.
const KEPT_WORDS: usize = 36;

impl Forecast {
    /// Fills in the summary and the notes. `file` is the path of the full list.
    pub(super) fn render(&self, outlook: &RestoreForecast, file: &str, answer: &mut Answer) {
        let disk_warnings = mem::take(&mut answer.notes);
        self.render_nodes(answer);
        self.render_totals(disk_warnings.len(), answer);
        answer.notes = forecast_notes::worst_first(self, outlook, disk_warnings);
        let mut shown = one_screen(&answer.notes, file);
        let warnings = self.cluster_warnings();
        shown.extend_from_slice(&warnings);
        answer.notes.extend(warnings);
        answer.abridged_notes = Some(shown);
    }

    fn render_nodes(&self, answer: &mut Answer) {
        answer.add_summary(format!(
            "Survived: {}.",
            format_nodes(self.survivors.iter().copied())
        ));
        if !self.lost_nodes.is_empty() {
            answer.add_summary(format!(
                "Lost with all disks: {}. If one of those disks still exists, collect it, and \
                 plan again. After the restore, never start a node on it.",
                format_nodes(self.lost_nodes.iter().copied())
            ));
        }
        answer.add_summary(format!(
            "The metadata comes from node {}, up to {}.",
            self.source, self.source_ends_at
        ));
        if self.elections_stay_off {
            answer.add_summary(
                "Unclean elections stay off, because an earlier restore has not released them. \
                 Its finish.facts lists the original settings.",
            );
        }
        if !self.has_backups {
            answer.add_summary(
                "If the cluster kept running after that, add --from-backups. That is for a backup, \
                 and for a survivor that stopped before the others.",
            );
        }
    }

    fn render_totals(&self, disk_warnings: usize, answer: &mut Answer) {
        answer.add_summary(self.partition_totals());
        if !self.lost_topics.is_empty() {
            answer.add_summary(format!(
                "{} lost all records: {}.",
                counted(self.lost_topics.len(), "topic", "topics"),
                joined(
                    self.lost_topics
                        .iter()
                        .map(|topic| Shown(topic).to_string())
                )
            ));
        }
        let mut totals = Vec::new();
        let mut add = |label: &str, count: usize| {
            if count > 0 {
                totals.push(format!("{label}: {count}."));
            }
        };
        let replicas = self.set_aside.iter().map(|replica| replica.is_loss);
        let set_aside = replicas.chain(self.damaged_logs.iter().map(|log| log.is_loss));
        add("Logs or tails to move aside", set_aside.clone().count());
        add(
            "Losses that need --accept-loss",
            set_aside.filter(|is_loss| *is_loss).count(),
        );
        add("Topics recovered from disks", self.kept_topics.len());
        add("Topics not kept", self.stray_topics.len());
        add("Open transactions", self.open_transactions.len());
        add("Disk warnings", disk_warnings);
        if !totals.is_empty() {
            answer.add_summary(totals.join(" "));
        }
    }

    fn partition_totals(&self) -> String {
        let mut without_replica = 0_usize;
        // A partition can appear in all three lists, and counts once.
        let mut incomplete = BTreeSet::new();
        for loss in &self.losses {
            if loss.cause == LossCause::NoReplica {
                without_replica = without_replica.saturating_add(loss.partitions.len());
            } else {
                incomplete.extend(loss.partitions.iter().map(|index| (&loss.topic, *index)));
            }
        }
        incomplete.extend(self.holes.iter().map(|hole| (&hole.topic, hole.partition)));
        let set_aside = self.set_aside.iter().filter(|replica| replica.is_loss);
        incomplete.extend(set_aside.map(|replica| (&replica.topic, replica.partition)));
        let total = counted(self.partition_count, "partition", "partitions");
        if without_replica == 0 && incomplete.is_empty() {
            return format!(
                "The disks show no loss of committed records in {total}. If Kafka has started \
                 since the failure, it may have truncated records, which no plan can see or recover."
            );
        }
        format!(
            "Of {total}, {without_replica} lost all records, and {} lost or may have lost some.",
            incomplete.len()
        )
    }

    fn cluster_warnings(&self) -> Vec<Note> {
        let mut warnings = Vec::new();
        // A coordinator with an incomplete log would reuse producer epochs.
        if self
            .losses
            .iter()
            .any(|loss| loss.topic == TRANSACTION_STATE_TOPIC && loss.cause != LossCause::NoReplica)
        {
            let text = "transaction state may be incomplete. Give each transactional producer a \
                        new transactional.id before the cluster starts.";
            warnings.push(Note::new(Code::ReplicasLost, text));
        }
        for log in &self.incomplete_group_logs {
            warnings.push(Note::new(Code::ReplicasLost, log.warning()));
        }
        if let Some(text) = deleted_records::warning(&self.probable_starts) {
            warnings.push(Note::new(Code::OffsetCheckpoint, text));
        }
        if !self.quick_nodes.is_empty() {
            let text = format!(
                "--quick skipped the older batches of {}. A replica with corruption in those \
                 batches may become the leader.",
                format_nodes(self.quick_nodes.iter().copied())
            );
            warnings.push(Note::new(Code::ReplicasNotCompared, text));
        }
        if self.cleanup_suspended {
            let text = "the metadata may be out of date, and no survivor shows which records, \
                        topics or settings came later. Newer groups and commits may have \
                        vanished. Retention and compaction are suspended, so \
                        disks fill until you run finish.sh --release. Pause topic operators, \
                        which would revert the suspension. Review users and ACLs: revoked ones \
                        may be back.";
            warnings.push(Note::new(Code::CleanupHeld, text));
        }
        warnings
    }
}

/// Returns the content of `forecast.txt`, with one line for each note. The heading identifies the
/// plan, because the kit may still have an earlier one.
pub(super) fn full_text(plan_id: &str, answer: &Answer) -> String {
    let mut text = format!(
        "Forecast of plan {plan_id}\n\n{}\n\n",
        answer.summary.join("\n")
    );
    for note in &answer.notes {
        text.extend([note.code.name(), ": ", &note.message, "\n"]);
    }
    text
}

/// Returns the first notes, and a pointer to `file` if anything is left out.
fn one_screen(notes: &[Note], file: &str) -> Vec<Note> {
    let mut shown = Vec::new();
    let mut lines = 0_usize;
    let mut omitted_code = None;
    for note in notes {
        let text = shortened(&note.message);
        lines = lines.saturating_add(text.len().div_ceil(LINE_LENGTH));
        if lines > NOTE_LINES && !shown.is_empty() {
            omitted_code = Some(note.code);
            break;
        }
        if text != note.message {
            omitted_code = Some(note.code);
        }
        shown.push(Note::new(note.code, text));
    }
    if let Some(code) = omitted_code {
        let text = format!(
            "showing the worst {} of {}. The full list is in {}",
            shown.len(),
            notes.len(),
            Shown(file)
        );
        shown.push(Note::new(code, text));
    }
    shown
}

fn shortened(message: &str) -> String {
    let mut words: Vec<&str> = message.split(' ').collect();
    let middle = KEPT_WORDS..words.len().saturating_sub(KEPT_WORDS);
    if !middle.is_empty() {
        words.splice(middle, ["..."]);
    }
    words.join(" ")
}
