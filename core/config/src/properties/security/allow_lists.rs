//! Checks login modules and OAuth URLs against the allow and deny lists that Kafka reads from Java
//! system properties (`JaasContext`, `ConfigurationUtils`).

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::java::text::trim;

use super::java_options::SystemProperty;
use super::settings::{ListenerSettings, UnknownValue, secret, text};
use crate::properties::findings::NodeFindings;
use crate::properties::node_environment::NodeEnvironment;
use crate::properties::server_properties::ServerProperties;
use crate::rule::StaticText;

declare_rules! {
    fn url_not_allowed(key: &str, property: StaticText) {
        name: "security/url-not-allowed",
        code: SystemProperty,
        check: Error,
        message: "Kafka opens the URL of {key} only if the system property {property} lists it.",
        help: "Add -D{property}=URL to KAFKA_OPTS. Separate several URLs with commas.",
    }

    fn keys_not_requested(key: &str, property: StaticText) {
        name: "security/keys-not-requested",
        code: SystemPropertyNotSeen,
        check: Note,
        message: "Kafka 4.1.0 and 4.1.1 start without requesting the keys of {key}. From 4.1.2 on, \
                  the node fails unless the system property {property} lists that URL.",
        help: "Add -D{property}=URL to KAFKA_OPTS, and upgrade Kafka.",
    }

    fn module_not_allowed(key: &str, property: StaticText) {
        name: "security/module-not-allowed",
        code: SystemProperty,
        check: Error,
        message: "Kafka refuses the login module of {key}, which the system property {property} \
                  does not list.",
        help: "Add the module to that property, or use another module.",
    }

    fn module_disallowed(key: &str, property: StaticText) {
        name: "security/module-disallowed",
        code: SystemProperty,
        check: Error,
        message: "Kafka refuses the login module of {key}, unless the system property {property} \
                  is set and does not list it.",
        help: "Use another module, or set that property in KAFKA_OPTS.",
    }

    fn unless_in_java_options(refusal: &Diagnostic) {
        name: "security/unless-in-java-options",
        code: SystemPropertyNotSeen,
        check: Note,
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

const KEYS_URL: &str = "sasl.oauthbearer.jwks.endpoint.url";
const OAUTH_PACKAGE: &str = "org.apache.kafka.common.security.oauthbearer.";

/// A URL that one of Kafka's built-in callback handlers opens at startup.
struct OauthEndpoint {
    url_key: &'static str,
    handler_key: &'static str,
    handler: &'static str,
    /// The key of a plugin that takes over the handler's work, and may not need the URL.
    plugin_key: &'static str,
}

const ENDPOINTS: [OauthEndpoint; 2] = [
    OauthEndpoint {
        url_key: KEYS_URL,
        handler_key: "sasl.server.callback.handler.class",
        handler: "OAuthBearerValidatorCallbackHandler",
        plugin_key: "sasl.oauthbearer.jwt.validator.class",
    },
    OauthEndpoint {
        url_key: "sasl.oauthbearer.token.endpoint.url",
        handler_key: "sasl.login.callback.handler.class",
        handler: "OAuthBearerLoginCallbackHandler",
        plugin_key: "sasl.oauthbearer.jwt.retriever.class",
    },
];

/// Checks that the login module configured in `key` is allowed.
pub(super) fn check_module(
    file: &ServerProperties<'_>,
    key: &str,
    module: &str,
    node_environment: &NodeEnvironment,
) -> Option<Diagnostic> {
    let dialect = file.dialect;
    let behavior = dialect.config();
    let allowed = if behavior.has_allowed_login_modules {
        SystemProperty::list(ALLOWED_MODULES, node_environment)
    } else {
        SystemProperty::NotSet
    };
    if let SystemProperty::Set(_) = allowed {
        let refusal = module_not_allowed(key, StaticText(ALLOWED_MODULES));
        return (!allowed.has(module)).then(|| error_or_note(file, key, refusal, true));
    }
    let disallowed = SystemProperty::list(DISALLOWED_MODULES, node_environment);
    // `None` if the answer depends on an unknown patch version.
    let is_refused = match disallowed {
        SystemProperty::Set(_) => Some(behavior.disallows_jndi_login && disallowed.has(module)),
        _ if module == LDAP => dialect.has_patch_in(behavior.disallows_ldap_login),
        _ => Some(behavior.disallows_jndi_login && module == JNDI),
    };
    let is_known = |property| !matches!(property, SystemProperty::Unknown);
    let is_certain = is_refused.is_some() && is_known(allowed) && is_known(disallowed);
    let refusal = || module_disallowed(key, StaticText(DISALLOWED_MODULES));
    (is_refused != Some(false)).then(|| error_or_note(file, key, refusal(), is_certain))
}

/// Checks that the URLs of a listener that serves OAUTHBEARER are allowed.
pub(super) fn check_urls(
    listener: &ListenerSettings<'_>,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) -> Result<(), UnknownValue> {
    let file = listener.file;
    let allowed = SystemProperty::list(ALLOWED_URLS, node_environment);
    let behavior = file.dialect.config();
    let is_limited = match allowed {
        SystemProperty::Set(_) => {
            file.dialect.has_patch_in(behavior.has_allowed_urls) == Some(true)
        }
        SystemProperty::Unknown | SystemProperty::NotSet => behavior.allows_no_url_by_default,
    };
    if !is_limited {
        return Ok(());
    }
    for endpoint in &ENDPOINTS {
        let handler = text(file, &oauth_key(listener, endpoint.handler_key))?.unwrap_or_default();
        let is_builtin = handler.strip_prefix(OAUTH_PACKAGE) == Some(endpoint.handler);
        if !is_builtin || file.has(&effective_oauth_key(listener, endpoint.plugin_key)) {
            continue;
        }
        // A URL may have a password in it.
        let key = effective_oauth_key(listener, endpoint.url_key);
        if secret(file, &key)?.is_some_and(|url| !allowed.has(trim(url.reveal()))) {
            let property = StaticText(ALLOWED_URLS);
            let requests_keys = file.dialect.has_patch_in(behavior.requests_keys_at_startup);
            if endpoint.url_key == KEYS_URL && requests_keys != Some(true) {
                findings.add(file.finding(&key, keys_not_requested(&key, property)));
                continue;
            }
            let is_known = !matches!(allowed, SystemProperty::Unknown);
            findings.add(error_or_note(
                file,
                &key,
                url_not_allowed(&key, property),
                is_known,
            ));
        }
    }
    Ok(())
}

fn oauth_key(listener: &ListenerSettings<'_>, base_key: &str) -> String {
    format!("{}oauthbearer.{base_key}", listener.prefix)
}

fn effective_oauth_key(listener: &ListenerSettings<'_>, base_key: &str) -> String {
    let own = Some(oauth_key(listener, base_key)).filter(|key| listener.file.has(key));
    own.unwrap_or_else(|| listener.effective_key(base_key))
}

/// Returns an error only if the refusal is certain. An unknown version or a vendor's build may have
/// other defaults, and so gets a note.
fn error_or_note(
    file: &ServerProperties<'_>,
    key: &str,
    refusal: Diagnostic,
    is_certain: bool,
) -> Diagnostic {
    if is_certain && file.dialect.is_apache_build() {
        return file.finding(key, refusal);
    }
    file.finding(key, unless_in_java_options(&refusal))
}
