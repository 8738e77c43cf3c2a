//! Checks that `StandardAuthorizer` lets the nodes talk to a controller, which usually requires
//! their principals in `super.users`.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::java::text::trim;
use zeroize::Zeroizing;

use super::sasl::outbound_user;
use super::settings::{ListenerSettings, UnknownValue, text};
use super::voter_access::VoterAccess;
use crate::finding::{Expectation, Expected, Suspicion};
use crate::properties::findings::NodeFindings;
use crate::properties::keys::{AUTHORIZER, SUPER_USERS};
use crate::properties::node::NodeConfig;
use crate::properties::partial::NodeView;
use crate::properties::server_properties::ServerProperties;
use crate::rule::StaticText;

declare_rules! {
    fn super_user_malformed() {
        name: "security/super-user-malformed",
        code: ServerProperties,
        check: Error,
        message: "super.users: expected a string in format principalType:principalName.",
        help: "Write each principal as User:NAME, separated by semicolons.",
    }

    fn no_super_user(listener: &str, who: StaticText, effect: StaticText) {
        name: "security/no-super-user",
        code: SuperUserMissing,
        format: Note,
        check: Strict,
        doctor: Note,
        message: "on the listener {listener} this node is {who}, which is not in super.users. \
                  {effect}.",
        help: "Make the nodes authenticate on that listener, and list them in super.users, \
               separated by semicolons.",
    }

    fn acls_not_enforced() {
        name: "formatter/acls-not-enforced",
        code: AclsNotEnforced,
        format: Refuse,
        check: Defect,
        doctor: Note,
        message: "the format stores ACLs, but this node has no authorizer, so it allows every request.",
        help: "Set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer and \
               super.users on all nodes.",
    }

    /// Once the cluster has run, the other voters may have a leader already.
    fn locked_out(no_super_user: &Diagnostic) {
        name: "security/locked-out",
        code: NodeLockedOut,
        format: Warn,
        check: Error,
        doctor: ByState,
        message: "{no_super_user}",
        meaning: "the authorizer denies the requests between nodes, since their principal is not a \
                  super user.",
        advice: "Add the principals of all nodes to super.users, separated by semicolons.",
    }
}

// The consequences for a controller that is not a super user.
const NO_ELECTION: StaticText =
    StaticText("Voters that start together cannot elect a leader, regardless of ACLs");
const NO_BROKER: StaticText =
    StaticText("Unless an ACL allows it, a broker with this principal cannot register");

pub(crate) const STANDARD_AUTHORIZER: &str =
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
const ALLOW_EVERYONE: &str = "allow.everyone.if.no.acl.found";
const PRINCIPAL_BUILDER: &str = "principal.builder.class";
const ANONYMOUS: &str = "User:ANONYMOUS";

/// The principal with which the node reaches a controller (`DefaultKafkaPrincipalBuilder`).
enum Principal {
    /// The listener does not authenticate, so all nodes have the same name.
    Anonymous,
    User(Zeroizing<String>),
    /// The principal comes from a certificate, a JAAS file or a custom class.
    Unknown,
}

impl NodeConfig {
    /// Expects that the format of a node without an authorizer has no ACLs.
    pub(crate) fn expect_no_acls(&self) -> Option<Suspicion> {
        (!self.has_authorizer).then(|| {
            Suspicion::from_expectation(Expectation {
                place: self.places.for_key(AUTHORIZER),
                expected: Expected::NoAccessControlEntries,
                problem: acls_not_enforced(),
            })
        })
    }
}

impl VoterAccess {
    /// Returns `None` for another authorizer, and if a value is not known.
    pub(crate) fn read(file: &ServerProperties<'_>, node: NodeView<'_>) -> Option<Self> {
        if !node.roles.is_controller || text(file, AUTHORIZER).ok()?? != STANDARD_AUTHORIZER {
            return None;
        }
        let mut listeners = ListenerSettings::all(file, node).into_iter();
        let listener = listeners.find(|listener| listener.connects_to_quorum)?;
        let principal = match principal(&listener).ok()? {
            Principal::Anonymous => Some(ANONYMOUS.into()),
            Principal::User(name) => Some(["User:", &name].concat()),
            Principal::Unknown => None,
        };
        let list = text(file, SUPER_USERS).ok()?.unwrap_or_default();
        let users = list.split(';').map(trim);
        let users = users.filter(|user| !user.is_empty() && !is_joined_by_comma(user));
        (!is_malformed(&list)).then(|| Self {
            principal: principal.map(Zeroizing::new),
            super_users: users.map(String::from).collect(),
        })
    }
}

/// Checks the syntax of `super.users`. This is safe even if other keys are unknown.
pub(super) fn check_explicit_keys(
    file: &ServerProperties<'_>,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    if text(file, AUTHORIZER)?.as_deref() == Some(STANDARD_AUTHORIZER)
        && text(file, SUPER_USERS)?.is_some_and(|list| is_malformed(&list))
    {
        findings.add(file.finding(SUPER_USERS, super_user_malformed()));
    }
    Ok(())
}

fn is_malformed(super_users: &str) -> bool {
    super_users
        .split(';')
        .map(trim)
        .any(|user| !user.is_empty() && !user.contains(':'))
}

/// Returns whether an item is several principals with commas between them. Kafka reads it as one name,
/// which no node has. The commas of an X.500 name are not followed by `User:`.
fn is_joined_by_comma(item: &str) -> bool {
    let mut later_parts = item.split(',').skip(1);
    later_parts.any(|part| trim(part).starts_with("User:"))
}

/// Checks that a controller is a super user on `listener`, with which it connects to the quorum.
pub(super) fn check(
    listener: &ListenerSettings<'_>,
    node: NodeView<'_>,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    let file = listener.file;
    if text(file, AUTHORIZER)?.as_deref() != Some(STANDARD_AUTHORIZER) {
        return Ok(());
    }
    findings.mark_unchecked("what the ACLs allow");
    let list = text(file, SUPER_USERS)?.unwrap_or_default();
    let super_users = list.split(';').map(trim).filter(|user| !user.is_empty());
    let super_users: Vec<&str> = super_users.collect();
    if is_malformed(&list) {
        return Ok(());
    }
    // The controllers' `super.users` decides, and a broker's file does not show it.
    if !node.roles.is_controller {
        return Ok(());
    }
    let lists_nobody = super_users.iter().all(|user| is_joined_by_comma(user));
    let principal = principal(listener)?;
    let (is_super_user, description) = match &principal {
        Principal::Anonymous => (super_users.contains(&ANONYMOUS), ANONYMOUS),
        Principal::User(name) => {
            let is_this_user = |user: &&str| user.strip_prefix("User:") == Some(name.as_str());
            (
                super_users.iter().any(is_this_user),
                "the user of its login entry",
            )
        }
        Principal::Unknown if lists_nobody => (false, "its principal"),
        Principal::Unknown => {
            findings.mark_unchecked("whether the nodes are among super.users");
            return Ok(());
        }
    };
    let allows_everyone =
        text(file, ALLOW_EVERYONE)?.is_some_and(|flag| flag.eq_ignore_ascii_case("true"));
    let affects_every_node = lists_nobody || matches!(principal, Principal::Anonymous);
    if is_super_user {
        return Ok(());
    }
    let key = if file.has(SUPER_USERS) {
        SUPER_USERS
    } else {
        AUTHORIZER
    };
    let describe = |effect| no_super_user(&listener.name, StaticText(description), effect);
    match lockout_risk(node, allows_everyone, affects_every_node) {
        LockoutRisk::LockedOut(effect) => findings.suspicions.push(Suspicion::LockedOut {
            place: file.places.for_key(key),
            problem: locked_out(&describe(effect)),
            note: describe(effect),
        }),
        LockoutRisk::DependsOnVoters => findings.suspicions.push(Suspicion::NoElection {
            place: file.places.for_key(key),
            problem: locked_out(&describe(NO_ELECTION)),
            note: describe(NO_ELECTION),
        }),
        LockoutRisk::DependsOnPeers(effect) => findings.add(file.finding(key, describe(effect))),
        LockoutRisk::None => {}
    }
    Ok(())
}

fn principal(listener: &ListenerSettings<'_>) -> Result<Principal, UnknownValue> {
    if listener.has(PRINCIPAL_BUILDER) {
        return Ok(Principal::Unknown);
    }
    if listener.protocol.has_sasl() {
        return Ok(outbound_user(listener).map_or(Principal::Unknown, Principal::User));
    }
    let client_auth = listener.text("ssl.client.auth")?;
    let requests_certificate = client_auth.is_some_and(|mode| !mode.eq_ignore_ascii_case("none"));
    let may_use_certificate = requests_certificate || listener.has("ssl.engine.factory.class");
    Ok(if listener.protocol.has_tls() && may_use_certificate {
        Principal::Unknown
    } else {
        Principal::Anonymous
    })
}

/// The risk at a cluster's first start for a controller that is not a super user.
enum LockoutRisk {
    LockedOut(StaticText),
    /// Only the format shows whether the quorum starts with several voters.
    DependsOnVoters,
    /// Other nodes may have other principals.
    DependsOnPeers(StaticText),
    None,
}

/// Until the authorizer has loaded the log, it refuses all but the super users. It loads the log
/// only after an election (`StandardAuthorizerData.authorize`).
fn lockout_risk(
    node: NodeView<'_>,
    allows_everyone: bool,
    affects_every_node: bool,
) -> LockoutRisk {
    let refuses_own_broker = !allows_everyone && node.roles.is_broker;
    let Some(quorum) = node.quorum else {
        return if refuses_own_broker && affects_every_node {
            LockoutRisk::LockedOut(NO_BROKER)
        } else {
            LockoutRisk::None
        };
    };
    let has_peers = quorum.lists_several_controllers();
    if quorum.voters.len() > 1 && affects_every_node {
        LockoutRisk::LockedOut(NO_ELECTION)
    } else if refuses_own_broker && (affects_every_node || !has_peers) {
        LockoutRisk::LockedOut(NO_BROKER)
    } else if has_peers && affects_every_node {
        LockoutRisk::DependsOnVoters
    } else if has_peers {
        LockoutRisk::DependsOnPeers(NO_ELECTION)
    } else if allows_everyone {
        LockoutRisk::None
    } else {
        LockoutRisk::DependsOnPeers(NO_BROKER)
    }
}
