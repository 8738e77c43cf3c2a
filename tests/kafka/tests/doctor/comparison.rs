//! Compares what `doctor` says about one state with what a node does, before and after the remedy.

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::{Ledger, Operator, Property, Survey, Violation};
use krabka_format_tests::kept_logs::{HEALTHY, SavedLogs};
use krabka_format_tests::verdict_exceptions;

use crate::disk::Disk;
use crate::node_runner::{NodeRunner, Outcome, PARTITIONS, RECORDS};
use crate::report::Report;
use crate::table::{State, Verdict};
use crate::{log, remedy};

/// The result for one state.
#[derive(Debug, Clone)]
pub(crate) struct Comparison {
    pub(crate) table: &'static str,
    pub(crate) node: Verdict,
    /// The verdict with `--deep` and `--roles`.
    pub(crate) deep: Option<Verdict>,
    /// The verdict without flags.
    pub(crate) plain: Option<Verdict>,
    /// Whether the node logged a predicted line, if the verdict is correct and predicts one.
    pub(crate) logged: Option<bool>,
    pub(crate) remedy: Remedy,
    /// False if the node's behaviour is known to be unpredictable from its disk.
    pub(crate) is_predictable: bool,
}

/// The result of running the printed commands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Remedy {
    /// There is no command.
    None,
    /// The commands were not run.
    Untried,
    /// No file or record is lost, the node is no worse than before, and does what `doctor` then says.
    Worked(Verdict),
    Failed,
}

impl Comparison {
    /// Prints each disagreement at once.
    pub(crate) fn measure(
        runner: &mut NodeRunner,
        release: Release,
        state: &State,
        remedies: bool,
    ) -> Self {
        let disagree = |what: String| println!("disagreement: {release} {state}: {what}");
        let disk = Disk::in_state(state);
        let report = Report::deep(&disk);
        let plain = Report::run(&disk, &[]);
        let node = runner.trial(&disk);
        // The table has no finding codes, so the expected causes come from the report on the disk.
        let causes = if node.verdict == Verdict::Fails {
            report.codes()
        } else {
            vec![HEALTHY]
        };
        SavedLogs::open(&format!("disks-{release}")).keep(&state.to_string(), &causes, &node.log);
        if let Some(recorded) = state.node.filter(|recorded| *recorded != node.verdict) {
            disagree(format!("the table has {recorded}, the node {node}"));
        }
        let is_equal = report.verdict() == Some(node.verdict);
        if !is_equal {
            disagree(format!("doctor says {report}, the node {node}"));
        }
        let predicted = report.predicted_lines();
        let root = format!("{}/", disk.path().display());
        let is_logged = |line: &&str| log::has(&node.log, &line.replace(&root, ""));
        let logged = (is_equal && !predicted.is_empty()).then(|| predicted.iter().any(is_logged));
        if logged == Some(false) {
            disagree(format!(
                "the log has none of {predicted:?}, the node {node}"
            ));
        }
        let remedy = match (report.commands().is_empty(), remedies) {
            (true, _) => Remedy::None,
            (false, false) => Remedy::Untried,
            (false, true) => try_remedy(runner, release, state, &node).map_or_else(
                |reason| {
                    disagree(format!("after the remedy for {report}: {reason}"));
                    Remedy::Failed
                },
                Remedy::Worked,
            ),
        };
        Self {
            table: state.table,
            node: node.verdict,
            deep: report.verdict(),
            plain: plain.verdict(),
            logged,
            is_predictable: verdict_exceptions::verdict(state.table, &state.name).is_none(),
            remedy,
        }
    }

    pub(crate) fn is_equal(&self) -> bool {
        self.deep == Some(self.node)
    }

    /// Returns whether `doctor` has the verdict `predicted`, and the node the verdict `actual`.
    pub(crate) fn has_verdicts(&self, predicted: Verdict, actual: Verdict) -> bool {
        self.deep == Some(predicted) && self.node == actual
    }

    /// Returns whether the predicted line and the remedy are correct, if there are any.
    pub(crate) fn has_correct_advice(&self) -> bool {
        self.logged != Some(false) && self.remedy != Remedy::Failed
    }
}

fn survey(disk: &Disk) -> Survey {
    Survey::scan(Ledger::for_archive("node-states/base.tar.gz"), disk.path())
}

/// Returns how the remedies have lost records, if they have.
fn loss(before: &Survey, disk: &Disk) -> Option<Violation> {
    let faults = Violation::find_all(
        before,
        &survey(disk),
        &Operator::new(disk.path()).run_doctor(),
    );
    // What was in service is known from the real node, and the remedies may include consent.
    faults.into_iter().find(|fault| {
        !matches!(
            fault.property,
            Property::StillServed | Property::NoResurrection | Property::OffsetsKept
        )
    })
}

/// Returns what the node does after the remedy, or else what is wrong with the remedy.
fn try_remedy(
    runner: &mut NodeRunner,
    release: Release,
    state: &State,
    before: &Outcome,
) -> Result<Verdict, String> {
    let disk = Disk::in_state(state);
    // The other disks have peers, which the model of a sole node does not know.
    let survey = (state.disk == "base").then(|| survey(&disk));
    let report = remedy::apply(&disk)?;
    let loss = survey.and_then(|before| loss(&before, &disk));
    let after = runner.trial(&disk);
    if report.verdict() != Some(after.verdict) {
        // A trial is never retried, so keep the logs that explain its result.
        let kept_logs = SavedLogs::open(&format!("remedies-{release}"));
        kept_logs.keep(&state.to_string(), &["node"], &after.log);
        kept_logs.keep(&state.to_string(), &["peers"], &after.peer_log);
    }
    if let Some(loss) = loss.filter(|_| after.read < PARTITIONS.len() * RECORDS) {
        return Err(format!("the node {after}, and {loss}"));
    }
    if after.verdict > before.verdict || after.read < before.read {
        return Err(format!(
            "the node {after}, which is worse: before, it {before}"
        ));
    }
    // The result depends on the other replicas, which this disk does not show.
    let depends_on_peers = state.table == "replicated" && report.is_unknown_for("cut-at-start");
    // Nor does the disk show which metadata records the damage has destroyed.
    let is_unpredictable =
        report.is_unknown_for("metadata-log-cut") && after.verdict == Verdict::Starts;
    if report.verdict() != Some(after.verdict) && !depends_on_peers && !is_unpredictable {
        return Err(format!("doctor says {report}, the node {after}"));
    }
    Ok(after.verdict)
}
