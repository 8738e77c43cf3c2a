//! Whether Kafka's own authorizer lets the nodes talk to a controller (`StandardAuthorizer`).

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::Suspicion;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::java::text::trim;
use zeroize::Zeroizing;

use super::sasl::own_user;
use super::settings::{ListenerSettings, Unknown, text};
use crate::properties::findings::NodeFindings;
use crate::properties::known::Outline;
use crate::properties::server_properties::ServerProperties;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn super_user_malformed() {
        name: "security/super-user-malformed",
        code: ServerProperties,
        severity: Error,
        message: "super.users: expected a string in format principalType:principalName.",
        help: "Write each principal as User:NAME, separated by semicolons.",
    }

    fn no_super_user(listener: &str, who: Words, effect: Words) {
        name: "security/no-super-user",
        code: SuperUserMissing,
        severity: Note,
        message: "on the listener {listener} this node is {who}, which is not in super.users. \
                  {effect}.",
        help: "Make the nodes authenticate on that listener, and list them in super.users, \
               separated by semicolons.",
    }

    /// Once the cluster has run, the other voters may have a leader already.
    fn locked_out(no_super_user: &Problem) {
        name: "security/locked-out",
        code: NodeLockedOut,
        severity: ErrorAtFirstStart,
        message: "{no_super_user}",
        meaning: "the authorizer denies the requests between nodes, since their principal is not a \
                  super user.",
        advice: "Add the principals of all nodes to super.users, separated by semicolons.",
    }
}

// What happens to a controller that is no super user.
const NO_ELECTION: Words =
    Words("Voters that start together cannot elect a leader, regardless of ACLs");
const NO_BROKER: Words =
    Words("Unless an ACL allows it, a broker with this principal cannot register");

const AUTHORIZER: &str = "authorizer.class.name";
const STANDARD: &str = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
const SUPER_USERS: &str = "super.users";
const ALLOW_EVERYONE: &str = "allow.everyone.if.no.acl.found";
const PRINCIPAL_BUILDER: &str = "principal.builder.class";
const ANONYMOUS: &str = "User:ANONYMOUS";

/// Who the node is for a controller (`DefaultKafkaPrincipalBuilder`).
enum Principal {
    /// The listener does not authenticate, so all nodes have the same name.
    Anonymous,
    User(Zeroizing<String>),
    /// A certificate, a file or a class decides.
    NotKnown,
}

/// Checks the form of `super.users`, which no further key can correct.
pub(super) fn review_given(
    file: &ServerProperties<'_>,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    if text(file, AUTHORIZER)?.as_deref() == Some(STANDARD)
        && text(file, SUPER_USERS)?.is_some_and(|list| is_malformed(&list))
    {
        into.add(file.finding(SUPER_USERS, super_user_malformed()));
    }
    Ok(())
}

fn is_malformed(super_users: &str) -> bool {
    super_users
        .split(';')
        .map(trim)
        .any(|user| !user.is_empty() && !user.contains(':'))
}

/// `listener` is the one with which the node connects to the controllers.
pub(super) fn review(
    listener: &ListenerSettings<'_>,
    node: Outline<'_>,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    let file = listener.file;
    if text(file, AUTHORIZER)?.as_deref() != Some(STANDARD) {
        return Ok(());
    }
    into.leave_out("what the ACLs allow");
    let list = text(file, SUPER_USERS)?.unwrap_or_default();
    let super_users = list.split(';').map(trim).filter(|user| !user.is_empty());
    let super_users: Vec<&str> = super_users.collect();
    if is_malformed(&list) {
        return Ok(());
    }
    // The controllers decide, and a broker does not have their keys.
    if !node.roles.is_controller {
        return Ok(());
    }
    let principal = principal(listener)?;
    let (is_super_user, who) = match &principal {
        Principal::Anonymous => (super_users.contains(&ANONYMOUS), ANONYMOUS),
        Principal::User(name) => {
            let is_own = |user: &&str| user.strip_prefix("User:") == Some(name.as_str());
            (
                super_users.iter().any(is_own),
                "the user of its login entry",
            )
        }
        Principal::NotKnown if super_users.is_empty() => (false, "its principal"),
        Principal::NotKnown => {
            into.leave_out("whether the nodes are among super.users");
            return Ok(());
        }
    };
    let is_open = text(file, ALLOW_EVERYONE)?.is_some_and(|flag| flag.eq_ignore_ascii_case("true"));
    let hits_every_node = super_users.is_empty() || matches!(principal, Principal::Anonymous);
    if is_super_user {
        return Ok(());
    }
    let key = if file.has(SUPER_USERS) {
        SUPER_USERS
    } else {
        AUTHORIZER
    };
    let lacking = |effect| no_super_user(&listener.name, Words(who), effect);
    match danger(node, is_open, hits_every_node) {
        Danger::LockedOut(effect) => into.suspicions.push(Suspicion::LockedOut {
            place: file.places.of(key),
            problem: locked_out(&lacking(effect)),
            note: lacking(effect),
        }),
        Danger::DependsOnPeers(effect) => into.add(file.finding(key, lacking(effect))),
        Danger::None => {}
    }
    Ok(())
}

fn principal(listener: &ListenerSettings<'_>) -> Result<Principal, Unknown> {
    if listener.has(PRINCIPAL_BUILDER) {
        return Ok(Principal::NotKnown);
    }
    if listener.protocol.has_sasl() {
        return Ok(own_user(listener).map_or(Principal::NotKnown, Principal::User));
    }
    let asks = listener.text("ssl.client.auth")?;
    let asks = asks.is_some_and(|asks| !asks.eq_ignore_ascii_case("none"));
    let may_ask = asks || listener.has("ssl.engine.factory.class");
    Ok(if listener.protocol.has_tls() && may_ask {
        Principal::NotKnown
    } else {
        Principal::Anonymous
    })
}

/// What happens to a controller that is no super user, at the first start of its cluster.
enum Danger {
    LockedOut(Words),
    /// Other nodes may have other principals.
    DependsOnPeers(Words),
    None,
}

/// Until the authorizer has loaded the log, it refuses all but the super users. It loads the log only
/// after an election (`StandardAuthorizerData.authorize`).
fn danger(node: Outline<'_>, is_open: bool, hits_every_node: bool) -> Danger {
    let refuses_own_broker = !is_open && node.roles.is_broker;
    let Some(quorum) = node.quorum else {
        return if refuses_own_broker && hits_every_node {
            Danger::LockedOut(NO_BROKER)
        } else {
            Danger::None
        };
    };
    let has_peers = quorum.names_several();
    if quorum.voters.len() > 1 && hits_every_node {
        Danger::LockedOut(NO_ELECTION)
    } else if refuses_own_broker && (hits_every_node || !has_peers) {
        Danger::LockedOut(NO_BROKER)
    } else if has_peers {
        Danger::DependsOnPeers(NO_ELECTION)
    } else if is_open {
        Danger::None
    } else {
        Danger::DependsOnPeers(NO_BROKER)
    }
}
