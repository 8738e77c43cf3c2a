//! Warns about SCRAM credentials and ACLs that are valid, but will not have the intended effect.

use alloc::format;
use alloc::vec::Vec;
use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use crate::diagnostics::{Diagnostic, declare_rules};
use crate::format::options::RunOptions;
use crate::format::quorum::Quorum;
use crate::format::request::{CheckedRequest, ScramUse};
use crate::ids::Uuid;
use crate::log_directories::{KeptContent, SurveyedDirectory};
use crate::pasted::{self, Field};
use crate::records::{AccessControlEntry, AclOperation, PatternType, ResourceType};
use crate::shown::{Refused, Shown};
use crate::voters::recorded_host;

/// The name of Kafka's only resource of type cluster (`Resource.CLUSTER_NAME`).
const CLUSTER: &str = "kafka-cluster";

/// The feature level of 4.4-IV1, the first `metadata.version` whose brokers all support ranges of
/// addresses.
const MIN_LEVEL_FOR_CIDR: i16 = 32;

/// `Topic.MAX_NAME_LENGTH`.
const MAX_TOPIC_LENGTH: usize = 249;

const ANY_ADDRESS: &str = "a client's IP address, or * for all clients";

declare_rules! {
    /// A credential is for a user without a name.
    fn no_user() {
        code: CredentialWithoutUser,
        format: Refuse,
        message: "a SCRAM credential has an empty user name, so no client can use it. Set \
                  name=USER.",
        meaning: "A SCRAM credential has an empty user name. No client can use it.",
        advice: "Set `name=` in the credential.",
    }

    /// The principal of an ACL has no type.
    fn no_principal_type(number: usize, principal: &str) {
        code: PrincipalWithoutType,
        format: Refuse,
        message: "the principal '{}' of --add-acl number {number} has no type, and Kafka's \
                  authorizer fails on it. Use TYPE:NAME, such as User:alice.",
        arguments: [Shown(principal)],
        meaning: "The principal of an ACL has no type.",
        advice: "Write `User:alice` instead of `alice`.",
    }

    /// The host of an ACL is neither `*` nor a client's IP address as Java spells it.
    fn no_client_address(number: usize, host: &str, spelled: Option<&str>) {
        code: EntryForNoHost,
        format: Refuse,
        message: "the host '{}' of --add-acl number {number} matches no client. Use {}.",
        arguments: [
            Shown(host),
            spelled.map_or(ANY_ADDRESS.into(), |ip| format!("{ip}, as Kafka spells it")),
        ],
        meaning: "The host of an ACL matches no client.",
        advice: "Use an IP address, or `*`.",
    }

    /// The host of an ACL is an address range, which matches no client before Kafka 4.4
    /// (KIP-1276).
    fn address_range(number: usize, host: &str) {
        code: EntryForAddressRange,
        format: Refuse,
        message: "the host '{}' of --add-acl number {number} is an address range, which matches no \
                  client before Kafka 4.4. Use single addresses, or * for all clients.",
        arguments: [Shown(host)],
        meaning: "The host of an ACL is an address range, which needs Kafka 4.4 or later.",
        advice: "Use individual addresses, or `*`.",
    }

    /// The resource of an ACL has an empty name, which matches everything as a prefix, and
    /// otherwise nothing.
    fn no_resource(number: usize, pattern_type: PatternType) {
        code: EntryWithoutResource,
        format: Refuse,
        message: "the resource of --add-acl number {number} has no name, so it matches {}. Use a \
                  name, or * for all resources of the type.",
        arguments: [
            if pattern_type == PatternType::Literal { "nothing" } else { "every resource of the type" },
        ],
        meaning: "The resource name of an ACL is empty, for example because a shell variable is \
                  not set. With `Prefixed`, the ACL applies to every resource of that type.",
        advice: "Set the name, or use `*` for all resources.",
    }

    /// An ACL names a cluster other than `kafka-cluster`.
    fn other_cluster(number: usize, name: &str) {
        code: EntryForNoCluster,
        format: Refuse,
        message: "the resource 'Cluster:{}' of --add-acl number {number} has no effect. Use \
                  Cluster:{CLUSTER}, whatever the cluster id.",
        arguments: [Shown(name)],
        meaning: "The cluster resource of an ACL does not exist. The only cluster resource is \
                  `kafka-cluster`.",
        advice: "Use `resource=Cluster:kafka-cluster`.",
    }

    /// The principal of an ACL has an empty name, spells `User` in another case, or has a `*` that
    /// is no wildcard.
    fn no_principal(principal: Refused<'_>, number: usize) {
        code: EntryForNoPrincipal,
        format: Refuse,
        message: "the principal '{principal}' of --add-acl number {number} matches no client. Use \
                  User:NAME, or User:* for all users.",
        meaning: "An ACL has no effect: its principal has no name or a misspelled type, or no \
                  topic can have the name of its resource.",
        advice: "Write `User:NAME`. For a prefix, write `Topic:PREFIX:Prefixed` without `*`.",
        also_explains: [EntryForNoTopic],
    }

    /// An ACL names a topic or a prefix that no topic can have, such as `orders*`.
    fn no_topic(name: Refused<'_>, number: usize) {
        code: EntryForNoTopic,
        format: Refuse,
        message: "the resource '{name}' of --add-acl number {number} matches no topic: topic names \
                  have only letters, digits, '.', '_' and '-'. Use Topic:PREFIX:Prefixed for a \
                  prefix, or Topic:* for all topics.",
    }

    /// An ACL has a `*` in the name or the prefix of a group or a transactional id.
    fn literal_wildcard(name: Refused<'_>, number: usize, kind: ResourceType) {
        code: LiteralWildcard,
        format: Refuse,
        message: "the resource '{name}' of --add-acl number {number} matches only names that \
                  contain a *. Use {kind:?}:PREFIX:Prefixed for a prefix, or {kind:?}:* for all.",
        meaning: "The name of a group or a transactional id in an ACL contains `*`, which is a \
                  wildcard only as the whole name.",
        advice: "Use `TYPE:PREFIX:Prefixed` for a prefix, or `TYPE:*` for all names.",
    }

    /// An ACL names a topic that is `.`, `..`, or longer than any topic name.
    fn reserved_topic(number: usize) {
        code: EntryForNoTopic,
        format: Refuse,
        message: "the resource of --add-acl number {number} matches no topic: a topic name has at \
                  most {MAX_TOPIC_LENGTH} characters, and is neither '.' nor '..'.",
    }

    /// An ACL has an operation that the named Kafka lacks.
    fn no_operation(number: usize, release: &str) {
        code: EntryForNoOperation,
        format: Refuse,
        message: "Kafka {release} lacks the operation TwoPhaseCommit of --add-acl number {number}, \
                  and cannot list its ACLs with that entry. Remove it.",
        meaning: "An ACL has the operation `TwoPhaseCommit`, which Kafka has only from 4.1 on.",
        advice: "Remove the entry, and add it with `kafka-acls` after the upgrade.",
    }

    /// A later credential replaces an earlier one of the same user.
    fn credential_replaced(user: Shown<'_>, mechanism: &str) {
        code: CredentialsIgnored,
        format: Refuse,
        message: "user '{user}' has several {mechanism} credentials, and only the last one takes \
                  effect. Remove the others.",
        meaning: "SCRAM credentials or ACLs will have no effect. The node is not an initial \
                  controller or already has a metadata log, or a later credential replaces one.",
        advice: "Pass each credential once to every initial controller. In a running cluster, use \
                 `kafka-configs` and `kafka-acls`.",
    }

    /// Credentials or ACLs are given to a node that is not an initial controller.
    fn not_an_initial_controller() {
        code: CredentialsIgnored,
        format: Warn,
        message: "the SCRAM credentials and ACLs of this format have no effect: a cluster takes \
                  them only from its initial controllers. Pass them on those nodes, or use \
                  kafka-configs and kafka-acls once the cluster runs.",
    }
}

/// Whether the credentials and ACLs of a format can reach the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SeedEffect {
    MayApply,
    /// The node gets its users from the cluster, or from the log that it already has.
    None,
}

impl SeedEffect {
    pub(super) fn of(request: &CheckedRequest, metadata: Option<&SurveyedDirectory>) -> Self {
        let keeps_log = metadata.is_some_and(|it| it.kept == Some(KeptContent::MetadataLog));
        if request.may_bootstrap() && !keeps_log {
            Self::MayApply
        } else {
            Self::None
        }
    }

    /// Lowers the refusals of values without effect to warnings. Scripts pass one list to every role.
    pub(super) fn limit(self, notes: Vec<Diagnostic>) -> Vec<Diagnostic> {
        let limit = |note: Diagnostic| note.refusing_only_if(self == Self::MayApply);
        notes.into_iter().map(limit).collect()
    }
}

/// Checks each credential and ACL of a request. The notes are in print order.
pub(super) fn check(request: &CheckedRequest) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    let seed = request.seed();
    if seed
        .credentials
        .iter()
        .any(|credential| credential.whose().0.is_empty())
    {
        notes.push(no_user());
    }
    for (number, specification) in (1..).zip(&seed.acls) {
        let entry = specification.with_id(Uuid::ZERO);
        let looks_like_list = specification
            .names_with_stray_text()
            .any(|name| name == entry.resource_name);
        notes.extend(check_principal(number, &entry.principal));
        notes.extend(check_host(number, &entry.host, request));
        notes.extend(check_operation(number, entry.operation, request));
        notes.extend(check_resource(number, &entry));
        // A list and pasted text have their own warnings.
        if !looks_like_list && pasted::find(&entry.resource_name, Field::Name).is_none() {
            notes.extend(check_resource_name(number, &entry));
        }
    }
    notes
}

/// Returns the warnings about credentials and ACLs that never reach the cluster.
pub(super) fn check_ignored_users(
    request: &CheckedRequest,
    options: &RunOptions,
) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    let effective = request.seed.counting_credentials();
    for credential in &request.seed.credentials {
        let (user, mechanism) = credential.whose();
        if effective.get(&(user, mechanism)) != Some(&credential) {
            warnings.push(credential_replaced(Shown(user), mechanism.name()));
        }
    }
    let is_expected = request.may_bootstrap() || shares_command_line(request, options);
    // `check` knows that there are credentials, even if it cannot read them.
    let has_unread = request.scram == ScramUse::Typed && !request.derives_keys;
    if (has_unread || request.seed.has_users()) && !is_expected {
        warnings.push(not_an_initial_controller());
    }
    warnings
}

/// With `--found-until`, the initial controllers and later nodes share one command line.
fn shares_command_line(request: &CheckedRequest, options: &RunOptions) -> bool {
    let is_shared = match request.quorum {
        Quorum::InitialControllers(_) => options.found_until_ms.is_some(),
        Quorum::Static | Quorum::Standalone(_) | Quorum::NoInitialControllers => {
            request.joins_after_deadline()
        }
    };
    is_shared && !request.is_known_broker()
}

fn check_operation(
    number: usize,
    operation: AclOperation,
    request: &CheckedRequest,
) -> Option<Diagnostic> {
    let kafka = request.feature_settings.kafka?;
    (operation == AclOperation::TwoPhaseCommit && !kafka.node().has_two_phase_commit)
        .then(|| no_operation(number, kafka.name()))
}

/// Warns about a principal that matches no client. The authorizer compares its type and its name as
/// text (`KafkaPrincipal`).
fn check_principal(number: usize, principal: &str) -> Option<Diagnostic> {
    let Some((kind, name)) = principal.split_once(':') else {
        return Some(no_principal_type(number, principal));
    };
    let is_misspelled = kind != "User" && kind.eq_ignore_ascii_case("User");
    // The only wildcard is `User:*`. A `*` inside a name may come from a wildcard certificate.
    let has_literal_wildcard = principal != "User:*" && (kind.contains('*') || name.ends_with('*'));
    (kind.is_empty() || name.is_empty() || is_misspelled || has_literal_wildcard)
        .then(|| no_principal(Refused(principal), number))
}

fn check_host(number: usize, host: &str, request: &CheckedRequest) -> Option<Diagnostic> {
    if !is_cidr_range(host) {
        return check_client_address(number, host);
    }
    let level = request.features().metadata_version().feature_level();
    let named_kafka = request.feature_settings.kafka;
    let has_ranges = level >= MIN_LEVEL_FOR_CIDR
        || named_kafka.is_some_and(|kafka| kafka.node().matches_address_ranges);
    (!has_ranges).then(|| address_range(number, host))
}

fn check_resource(number: usize, entry: &AccessControlEntry) -> Option<Diagnostic> {
    if entry.resource_name.is_empty() {
        return Some(no_resource(number, entry.pattern_type));
    }
    let is_other_cluster =
        entry.resource_type == ResourceType::Cluster && !matches_cluster_name(entry);
    is_other_cluster.then(|| other_cluster(number, &entry.resource_name))
}

/// Warns about a name that no resource can have, or is meant to have. `*` is a wildcard only as a
/// whole literal name (`StandardAuthorizerData`).
fn check_resource_name(number: usize, entry: &AccessControlEntry) -> Option<Diagnostic> {
    let name = entry.resource_name.as_str();
    let is_literal = entry.pattern_type == PatternType::Literal;
    if name == "*" && is_literal || entry.resource_type == ResourceType::Cluster {
        return None;
    }
    if entry.resource_type != ResourceType::Topic {
        return name
            .contains('*')
            .then(|| literal_wildcard(Refused(name), number, entry.resource_type));
    }
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    if !name.bytes().all(is_legal) {
        return Some(no_topic(Refused(name), number));
    }
    let is_reserved = is_literal && matches!(name, "." | "..");
    (is_reserved || name.len() > MAX_TOPIC_LENGTH).then(|| reserved_topic(number))
}

/// Returns whether the host of an entry is a range of addresses, such as `10.0.0.0/8`
/// (`org.apache.kafka.server.authorizer.internals.CidrUtils`).
fn is_cidr_range(host: &str) -> bool {
    host.split_once('/').is_some_and(|(address, length)| {
        let max_length = match address.parse() {
            Ok(IpAddr::V4(_)) => 32,
            Ok(IpAddr::V6(_)) => 128,
            Err(_) => return false,
        };
        length
            .parse::<u8>()
            .is_ok_and(|length| length <= max_length)
    })
}

/// Returns a note if the host of an entry matches no client. Kafka's authorizer compares
/// addresses as text.
fn check_client_address(number: usize, host: &str) -> Option<Diagnostic> {
    let spelled = recorded_host(host);
    let is_address = match spelled.split_once('%') {
        None => spelled.parse().is_ok_and(can_be_client),
        // Java adds the network interface to a link-local address.
        Some((address, scope)) => !scope.is_empty() && address.parse::<Ipv6Addr>().is_ok(),
    };
    let matches = host == "*" || is_address && host == spelled;
    (!matches).then(|| no_client_address(number, host, is_address.then_some(&spelled)))
}

/// Returns whether a connection can come from this address.
fn can_be_client(address: IpAddr) -> bool {
    !address.is_unspecified() && !address.is_multicast() && address != Ipv4Addr::BROADCAST
}

fn matches_cluster_name(entry: &AccessControlEntry) -> bool {
    let name = entry.resource_name.as_str();
    match entry.pattern_type {
        PatternType::Literal => name == CLUSTER || name == "*",
        PatternType::Prefixed => CLUSTER.starts_with(name),
    }
}
