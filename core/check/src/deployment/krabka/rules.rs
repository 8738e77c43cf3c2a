//! The combinations of valid settings with which krabka does not start.

use alloc::vec::Vec;
use core::net::{IpAddr, SocketAddr};

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::features::KrabkaRelease;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::format::CheckedRequest;

use super::config_file::has_placeholder;
use super::settings::{BrokerSettings, DEFAULT_LISTENER, Setting};

declare_rules! {
    fn roles_refused(cause: StaticText) {
        name: "formatter/krabka-roles-refused",
        code: CommandFails,
        check: Error,
        message: "krabka refuses its roles: {cause}.",
        advice: "Correct the roles, or the setting that the finding names.",
    }

    fn port_twice(port: u16) {
        name: "formatter/krabka-port-twice",
        code: CommandFails,
        check: Error,
        message: "two listeners of krabka bind to port {port}, so the node does not start.",
        help: "Give each its own port.",
    }

    fn listener_missing(name: &str) {
        name: "formatter/krabka-listener-missing",
        code: CommandFails,
        check: Error,
        message: "krabka needs the listener {name} between the brokers, and has none of that name.",
        help: "Set inter_broker_listener_name to the name of a listener.",
    }

    fn image_too_old(tag: Detail<'_>, level: Detail<'_>) {
        name: "formatter/krabka-image-too-old",
        code: FormatMismatch,
        check: Error,
        message: "the format writes {level}, which the image's krabka {tag} does not support.",
        help: "Pass the image's version to --krabka-version.",
    }
}

/// Compares the levels of a format with the version in the tag of the broker's image.
pub(super) fn check_image(request: &CheckedRequest, image: &str) -> Option<Diagnostic> {
    let (_, tag) = image.split('@').next()?.rsplit_once(':')?;
    // A major version alone moves with each release.
    let release: KrabkaRelease = tag.parse().ok().filter(|_| tag.contains('.'))?;
    let (feature, level) = request.level_unsupported_by(release)?;
    Some(image_too_old(&release, &feature.at(level)))
}

pub(super) fn check_settings(settings: &BrokerSettings) -> Vec<Diagnostic> {
    let roles = check_roles(settings).map(|cause| roles_refused(StaticText(cause)));
    let problems = [
        roles,
        check_ports(settings),
        check_inter_broker_listener(settings),
    ];
    problems.into_iter().flatten().collect()
}

fn check_roles(settings: &BrokerSettings) -> Option<&'static str> {
    let (is_broker, is_controller) = (
        settings.has_role("broker")?,
        settings.has_role("controller")?,
    );
    let voters = settings.get(Setting::Voters);
    let is_voter = voters
        .zip(settings.get(Setting::BrokerId))
        .is_some_and(|(voters, id)| {
            voters
                .split(',')
                .any(|voter| voter.split_once('@').is_some_and(|(voter, _)| voter == id))
        });
    if settings.has_role("witness")? && !(is_broker && is_controller) {
        Some("a witness must also be a broker and a controller")
    } else if is_broker && !is_controller && is_voter {
        Some("the node is among the quorum's voters, but is no controller")
    } else if is_broker
        && !is_controller
        && voters == Some("")
        && settings.get(Setting::BootstrapServers) == Some("")
    {
        Some("a node that is only a broker needs voters or bootstrap servers")
    } else if is_controller && !is_broker && !settings.listeners.is_empty() {
        Some("a node that is only a controller takes no [[listeners]]")
    } else {
        None
    }
}

fn check_ports(settings: &BrokerSettings) -> Option<Diagnostic> {
    let mut addresses: Vec<SocketAddr> = Vec::new();
    if settings.has_role("broker")? {
        let of_file = settings.listeners.iter().map(|it| it.bind_address.as_str());
        let of_flag = settings
            .get(Setting::ListenAddress)
            .filter(|_| settings.listeners.is_empty());
        addresses.extend(
            of_file
                .chain(of_flag)
                .filter_map(|it| it.parse::<SocketAddr>().ok()),
        );
    }
    if settings.has_role("controller")?
        && let Some(address) = settings.controller_address()
        && let Ok(host) = address.host.parse::<IpAddr>()
    {
        addresses.push(SocketAddr::new(host, address.port));
    }
    addresses.sort_unstable_by_key(SocketAddr::port);
    let collide = |[one, other]: &&[SocketAddr; 2]| {
        let covers = |it: &SocketAddr| it.ip().is_unspecified() && one.is_ipv4() == other.is_ipv4();
        one.port() == other.port()
            && one.port() != 0
            && (one == other || covers(one) || covers(other))
    };
    let [address, _] = addresses.array_windows().find(collide)?;
    Some(port_twice(address.port()))
}

fn check_inter_broker_listener(settings: &BrokerSettings) -> Option<Diagnostic> {
    let name = settings.inter_broker_listener.as_deref()?;
    let mut names = settings.listeners.iter().map(|it| it.name.as_str());
    let is_defined = if settings.listeners.is_empty() {
        name == DEFAULT_LISTENER
    } else {
        names.any(|own| own == name || has_placeholder(own))
    };
    (!is_defined && settings.has_role("broker")?).then(|| listener_missing(name))
}
