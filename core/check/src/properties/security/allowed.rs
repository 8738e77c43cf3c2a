//! The login modules and the URLs of OAuth that only a system property allows (`JaasContext`,
//! `ConfigurationUtils`).

use alloc::format;
use alloc::string::String;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::java::text::trim;

use super::java_options::Property;
use super::settings::{ListenerSettings, Unknown, secret, text};
use crate::properties::findings::NodeFindings;
use crate::properties::server_properties::ServerProperties;
use crate::properties::surroundings::Surroundings;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn url_not_allowed(key: &str, property: Words) {
        name: "security/url-not-allowed",
        code: SystemProperty,
        severity: Error,
        message: "Kafka opens the URL of {key} only if the system property {property} lists it.",
        help: "Add -D{property}=URL to KAFKA_OPTS. Separate several URLs with commas.",
    }

    fn module_not_allowed(key: &str, property: Words) {
        name: "security/module-not-allowed",
        code: SystemProperty,
        severity: Error,
        message: "Kafka refuses the login module of {key}, which the system property {property} \
                  does not list.",
        help: "Add the module to that property, or use another module.",
    }

    fn module_disallowed(key: &str, property: Words) {
        name: "security/module-disallowed",
        code: SystemProperty,
        severity: Error,
        message: "Kafka refuses the login module of {key}, unless the system property {property} \
                  is set and does not list it.",
        help: "Use another module, or set that property in KAFKA_OPTS.",
    }

    fn unless_in_java_options(refusal: &Problem) {
        name: "security/unless-in-java-options",
        code: SystemPropertyNotSeen,
        severity: Note,
        message: "{refusal}",
        meaning: "Kafka refuses a security setting, unless a Java system property allows it.",
        advice: "Verify that the node's Java options set the system property that the finding names.",
    }
}

const ALLOWED_MODULES: &str = "org.apache.kafka.allowed.login.modules";
const DISALLOWED_MODULES: &str = "org.apache.kafka.disallowed.login.modules";
const ALLOWED_URLS: &str = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

const JNDI: &str = "com.sun.security.auth.module.JndiLoginModule";
const LDAP: &str = "com.sun.security.auth.module.LdapLoginModule";

const OAUTH_PACKAGE: &str = "org.apache.kafka.common.security.oauthbearer.";

/// A URL that one of Kafka's own handlers opens at the start.
struct Endpoint {
    url_key: &'static str,
    handler_key: &'static str,
    handler: &'static str,
    /// The key of a class that does the handler's work, and may not need the URL.
    plugin_key: &'static str,
}

const ENDPOINTS: [Endpoint; 2] = [
    Endpoint {
        url_key: "sasl.oauthbearer.jwks.endpoint.url",
        handler_key: "sasl.server.callback.handler.class",
        handler: "OAuthBearerValidatorCallbackHandler",
        plugin_key: "sasl.oauthbearer.jwt.validator.class",
    },
    Endpoint {
        url_key: "sasl.oauthbearer.token.endpoint.url",
        handler_key: "sasl.login.callback.handler.class",
        handler: "OAuthBearerLoginCallbackHandler",
        plugin_key: "sasl.oauthbearer.jwt.retriever.class",
    },
];

/// Judges the module of the login entry in `key`.
pub(super) fn review_module(
    file: &ServerProperties<'_>,
    key: &str,
    module: &str,
    surroundings: &Surroundings,
) -> Option<ConfigFinding> {
    let dialect = file.dialect;
    let behavior = dialect.config();
    let allowed = if behavior.has_allowed_login_modules {
        Property::list(ALLOWED_MODULES, surroundings)
    } else {
        Property::NotSet
    };
    if let Property::Set(_) = allowed {
        let refusal = module_not_allowed(key, Words(ALLOWED_MODULES));
        return (!allowed.has(module)).then(|| finding(file, key, refusal, true));
    }
    let disallowed = Property::list(DISALLOWED_MODULES, surroundings);
    // `None` if the third number of the version decides.
    let is_refused = match disallowed {
        Property::Set(_) => Some(behavior.disallows_jndi_login && disallowed.has(module)),
        _ if module == LDAP => dialect.is_among(behavior.disallows_ldap_login),
        _ => Some(behavior.disallows_jndi_login && module == JNDI),
    };
    let is_seen = |property| !matches!(property, Property::NotKnown);
    let is_certain = is_refused.is_some() && is_seen(allowed) && is_seen(disallowed);
    let refusal = || module_disallowed(key, Words(DISALLOWED_MODULES));
    (is_refused != Some(false)).then(|| finding(file, key, refusal(), is_certain))
}

/// Judges the URLs of a listener that serves OAUTHBEARER.
pub(super) fn review_urls(
    listener: &ListenerSettings<'_>,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) -> Result<(), Unknown> {
    let (file, allowed) = (listener.file, Property::list(ALLOWED_URLS, surroundings));
    let behavior = file.dialect.config();
    let is_limited = match allowed {
        Property::Set(_) => file.dialect.is_among(behavior.has_allowed_urls) == Some(true),
        Property::NotKnown | Property::NotSet => behavior.allows_no_url_by_default,
    };
    if !is_limited {
        return Ok(());
    }
    for endpoint in &ENDPOINTS {
        let handler = text(file, &of_oauth(listener, endpoint.handler_key))?.unwrap_or_default();
        let is_kafkas = handler.strip_prefix(OAUTH_PACKAGE) == Some(endpoint.handler);
        if !is_kafkas || file.has(&key_that_counts(listener, endpoint.plugin_key)) {
            continue;
        }
        // A URL may have a password in it.
        let key = key_that_counts(listener, endpoint.url_key);
        if secret(file, &key)?.is_some_and(|url| !allowed.has(trim(url.reveal()))) {
            let refusal = url_not_allowed(&key, Words(ALLOWED_URLS));
            let is_seen = !matches!(allowed, Property::NotKnown);
            into.add(finding(file, &key, refusal, is_seen));
        }
    }
    Ok(())
}

fn of_oauth(listener: &ListenerSettings<'_>, general: &str) -> String {
    format!("{}oauthbearer.{general}", listener.prefix)
}

fn key_that_counts(listener: &ListenerSettings<'_>, general: &str) -> String {
    let own = Some(of_oauth(listener, general)).filter(|key| listener.file.has(key));
    own.unwrap_or_else(|| listener.key(general))
}

/// Another release, or a vendor's build, may have other defaults.
fn finding(
    file: &ServerProperties<'_>,
    key: &str,
    refusal: Problem,
    is_certain: bool,
) -> ConfigFinding {
    if is_certain && file.dialect.is_apaches() {
        return file.finding(key, refusal);
    }
    file.finding(key, unless_in_java_options(&refusal))
}
