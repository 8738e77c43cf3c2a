//! The edits that wait for a call of the admin API. A format skips a formatted node, so a new user,
//! level or voter in its command changes nothing.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_config::finding::BrokerLogin;
use krabka_format_config::properties::keys::{ROLES, VOTERS};
use krabka_format_formatter::features::Feature;
use krabka_format_formatter::internal::diagnostics::Detail;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::format::Quorum;

use super::edits::{Edit, static_voters_changed, version_name};
use super::founded::FoundedCluster;
use super::version::Node;
use crate::cluster::flags::seeds_all_of;
use crate::deployed::{NodeFormat, Rerun, Software};

declare_rules! {
    fn cluster_id_unused(old: &str) {
        name: "changes/cluster-id-unused",
        code: ChangeWithoutEffect,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the cluster id was {old}, and the node keeps that one. Its next empty volume gets the \
                  new id, and then cannot join.",
        help: "Keep the old id.",
    }

    fn users_unused() {
        name: "changes/users-unused",
        code: ChangeWithoutEffect,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the format has credentials or ACLs that it did not have. It skips a formatted node, \
                  so the cluster does not get them.",
        help: "Add them with kafka-configs or kafka-acls.",
    }

    fn level_unused(old: Detail<'_>) {
        name: "changes/level-unused",
        code: ChangeWithoutEffect,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the format had {old}. It skips a formatted node, so the cluster keeps its level.",
        help: "Change the level with kafka-features.",
    }

    fn initial_controllers_unused(old: &str) {
        name: "changes/initial-controllers-unused",
        code: ChangeWithoutEffect,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the initial controllers were {old}, and the cluster keeps their directory ids. The \
                  next empty disk gets an id that no voter has.",
        help: "Keep the old list, and change the voters with kafka-metadata-quorum.",
    }

    fn controller_added() {
        name: "changes/controller-added",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "this controller is new. In a dynamic quorum, it only observes.",
        help: "Once it has caught up, run kafka-metadata-quorum add-controller.",
    }

    fn login_changed() {
        name: "changes/broker-login",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the brokers had another SCRAM login. Until the cluster knows this one, the node \
                  cannot replicate, and writes with acks=all fail.",
        help: "First set the credential with kafka-configs.",
    }

    fn sole_voter_moved(old: Detail<'_>) {
        name: "changes/sole-voter-address",
        code: ChangeWithoutEffect,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the only voter was at {old}, and krabka keeps connecting to that address. Its start \
                  hangs if its controller no longer listens there.",
        help: "Keep the address.",
    }

    fn other_broker(old: &str) {
        name: "changes/other-broker",
        code: NotChecked,
        check: Note,
        message: "not checked: whether this broker can use the disks of {old}.",
        help: "Keep the broker, or give the new one new volumes.",
    }
}

/// Compares the formats of a node that keeps its metadata log directory, and whose format succeeds.
pub(super) fn without_effect(edit: Edit<'_>) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    if edit.has_other_cluster_id() {
        findings.push(edit.at_cluster_id(cluster_id_unused(edit.old_cluster_id())));
    }
    let is_shown = !matches!(edit.old.rerun, Rerun::ByHand | Rerun::Unknown);
    if let Some(new) = edit
        .new
        .format
        .as_ref()
        .filter(|_| is_shown || edit.old.format.is_some())
    {
        let problems = [
            new_users(edit, new),
            other_level(edit, new),
            other_voters(edit, new),
        ];
        let at_format = |it| edit.between(&edit.old.format_place(), &new.place, it);
        findings.extend(problems.into_iter().flatten().map(at_format));
    }
    findings
}

fn new_users(edit: Edit<'_>, new: &NodeFormat) -> Option<Diagnostic> {
    let command = &new.command;
    let seed = command.request.seed();
    let has_users =
        command.has_unknown_credentials || !seed.credentials.is_empty() || !seed.acls.is_empty();
    let mut formats = [edit.old, edit.cluster.founder]
        .into_iter()
        .flat_map(|it| &it.format);
    (has_users && !formats.any(|old| seeds_all_of(&old.command, command))).then(users_unused)
}

fn other_level(edit: Edit<'_>, new: &NodeFormat) -> Option<Diagnostic> {
    let old = edit.old.format.as_ref();
    let old = old.map_or(&edit.cluster.levels, |it| it.command.request.features());
    let differs = |(feature, level): &(Feature, i16)| {
        *feature != Feature::KRaftVersion && new.states(*feature) && old.level(*feature) != *level
    };
    let (feature, _) = new.command.request.features().all().find(differs)?;
    Some(level_unused(&feature.at(old.level(feature))))
}

fn other_voters(edit: Edit<'_>, new: &NodeFormat) -> Option<Diagnostic> {
    let ids = |format: &NodeFormat| -> BTreeSet<_> {
        match format.command.request.quorum() {
            Quorum::InitialControllers(voters) => voters
                .iter()
                .map(|it| (it.node_id, it.directory_id))
                .collect(),
            Quorum::Static | Quorum::Standalone(_) | Quorum::NoInitialControllers => {
                BTreeSet::new()
            }
        }
    };
    let known = [edit.old, edit.cluster.founder]
        .into_iter()
        .flat_map(|it| &it.format);
    let known: BTreeSet<_> = known.flat_map(ids).collect();
    let is_comparable = edit.cluster.is_dynamic && edit.old.format.is_some();
    (is_comparable && !ids(new).is_subset(&known))
        .then(|| initial_controllers_unused(&edit.old_voters()))
}

/// Checks what `doctor` has no rule for: a change of the broker, and krabka's levels and voters.
pub(super) fn check_software(edit: Edit<'_>) -> Option<Diagnostic> {
    let (old, new) = (&edit.old.software, &edit.new.software);
    match (old.value, new.value) {
        (Software::Kafka(_), Software::Kafka(_)) => None,
        (Software::Kafka(_), Software::Krabka(_)) | (Software::Krabka(_), Software::Kafka(_)) => {
            Some(edit.between(
                &old.place,
                &new.place,
                other_broker(&version_name(edit.old)),
            ))
        }
        (Software::Krabka(before), Software::Krabka(after)) => {
            let request = &edit.cluster.founder.format.as_ref()?.command.request;
            let unsupported = after.and_then(|release| request.level_unsupported_by(release));
            if before != after && unsupported.is_some() {
                return Some(edit.explain_downgrade());
            }
            if let Some(finding) = check_sole_voter(edit) {
                return Some(finding);
            }
            let sorted = |node: &Node| BTreeSet::from_iter(node.static_voters.clone());
            (!edit.cluster.is_dynamic && sorted(edit.old) != sorted(edit.new))
                .then(|| edit.at_key(VOTERS, static_voters_changed(&edit.old_voters())))
        }
    }
}

/// Unlike Kafka, krabka does not replace the recorded address of a sole voter with the configured one.
fn check_sole_voter(edit: Edit<'_>) -> Option<Diagnostic> {
    let old = edit.old.initial_voters.get(&edit.old.id)?.destination();
    let new = edit.new.initial_voters.get(&edit.new.id)?.destination();
    (edit.cluster.voters.len() == 1 && old != new).then(|| {
        let places = (edit.old.format_place(), edit.new.format_place());
        edit.between(&places.0, &places.1, sole_voter_moved(&old))
    })
}

pub(super) fn check_added_controller(
    new: &Node,
    cluster: &FoundedCluster<'_>,
) -> Option<Diagnostic> {
    let joins_by_itself = new
        .config
        .as_ref()
        .is_some_and(|config| config.quorum.auto_join);
    let is_added = new.role.is_controller() && !cluster.voters.contains_key(&new.id);
    (cluster.is_dynamic && is_added && !joins_by_itself)
        .then(|| controller_added().at(&new.place_of(ROLES)))
}

/// A login is known to work if an old broker has it, or if the old format has its credential.
pub(super) fn check_login(new: &Node, cluster: &FoundedCluster<'_>) -> Option<Diagnostic> {
    fn login_of(node: &Node) -> Option<&BrokerLogin> {
        node.config.as_ref()?.broker_login.as_ref()
    }
    let login = login_of(new)?;
    let is_same = |old: &BrokerLogin| {
        (old.mechanism, &old.user, &old.password) == (login.mechanism, &login.user, &login.password)
    };
    let own = cluster.nodes.get(&new.id).into_iter();
    if own
        .chain(cluster.nodes.values())
        .filter_map(|old| login_of(old))
        .any(is_same)
    {
        return None;
    }
    let seeded = cluster
        .founder
        .format
        .iter()
        .flat_map(|it| &it.command.request.seed().credentials);
    let seeded = seeded
        .rev()
        .find(|it| it.whose() == (login.user.as_str(), login.mechanism));
    if seeded.is_some_and(|credential| credential.accepts_password(&login.password)) {
        return None;
    }
    Some(login_changed().at(&new.in_service(&login.place)))
}
