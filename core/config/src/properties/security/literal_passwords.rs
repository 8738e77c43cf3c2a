//! Finds accepted PLAIN passwords that were not meant as they stand. Kafka expands only the references
//! of config providers, and leaves one without a value as it is (`ConfigTransformer`). So whoever knows
//! the configuration can log in.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, DoctorEffect, RefusalCase, declare_rules,
};
use krabka_format_formatter::internal::java::text::trim;
use krabka_format_formatter::internal::mask::is_password_key;
use krabka_format_formatter::internal::pasted::{self, Artifact};
use zeroize::Zeroize as _;

use super::jaas::{self, LoginEntry};
use super::sasl::{self, PLAIN};
use super::settings::ListenerSettings;
use crate::properties::node::NodeConfig;
use crate::properties::node_environment::NodeEnvironment;
use crate::properties::providers::{Sources, UnknownSources};
use crate::properties::server_properties::ServerProperties;

declare_rules! {
    fn reference_as_password(listener: &str) {
        name: "security/reference-as-password",
        code: UnexpandedVariable,
        format: Refuse if NewNode else Warn,
        check: Strict,
        doctor: Note,
        message: "the listener {listener} accepts a password whose config provider has no value here. \
                  Kafka then takes the reference itself as the password.",
        help: "Set the variable or the file, and let the provider's allowlist.pattern or allowed.paths \
               admit it. Better, make the whole value one reference, so that a node without it stops.",
    }

    fn variable_as_password(listener: &str) {
        name: "security/variable-as-password",
        code: UnexpandedVariable,
        format: Refuse if NewNode else Warn,
        check: Strict,
        doctor: Note,
        message: "the listener {listener} accepts a password that looks like an unexpanded variable or \
                  template. Kafka takes that text itself as the password.",
        help: "Replace it before Kafka reads the configuration, or use a config provider.",
    }

    fn pasted_password(listener: &str, artifact: Detail<'_>) {
        name: "security/pasted-password",
        code: PastedText,
        format: Refuse if NewNode else Warn,
        check: Strict,
        doctor: Note,
        message: "the listener {listener} accepts a password that {artifact}.",
        help: "Correct the file or the variable that supplies it.",
    }

    fn quoted_password(listener: &str, artifact: Detail<'_>) {
        name: "security/quoted-password",
        code: PastedText,
        format: Warn,
        check: Strict,
        doctor: Note,
        message: "the listener {listener} accepts a password that {artifact}.",
        help: "Remove the inner quotes, unless the clients send them too.",
    }

    fn reference_as_secret(key: &str) {
        name: "security/reference-as-secret",
        code: UnexpandedVariable,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "{key} has a reference whose config provider has no value here. Kafka then takes \
                  the reference itself as the secret.",
        help: "Set the variable or the file, and let the provider's allow list admit it. Or run doctor \
               in the node's environment.",
    }
}

const PLAIN_HANDLER: &str =
    "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler";

impl NodeConfig {
    /// Checks the `user_NAME` options of each listener that accepts PLAIN. `file` must have the node's
    /// own variables and files.
    pub fn check_passwords(&self, file: &ServerProperties<'_>) -> Vec<Diagnostic> {
        check_listeners(&ListenerSettings::all(file, self.view()), file.sources)
    }

    /// Like [`Self::check_passwords`]. Away from the node, skips each password for which a provider
    /// must be asked.
    pub(crate) fn review_passwords(
        &self,
        file: &ServerProperties<'_>,
        node_environment: &NodeEnvironment,
    ) -> Vec<Diagnostic> {
        if node_environment.reads_files {
            return self.check_passwords(file);
        }
        check_listeners(&ListenerSettings::all(file, self.view()), &UnknownSources)
    }

    /// Completes the `findings` of a review for `doctor`, which runs in the node's environment. There,
    /// any secret that stays a reference degrades the node.
    pub fn judge_secrets(&self, file: &ServerProperties<'_>, findings: &mut Vec<Diagnostic>) {
        let listeners = ListenerSettings::all(file, self.view());
        let mut accepted = check_listeners(&listeners, file.sources);
        accepted.retain(|it| {
            it.rule()
                .is_some_and(|rule| rule.refusal_case == Some(RefusalCase::NewNode))
        });
        findings.retain(|finding| !accepted.contains(finding));
        let stays_reference = |key: &&str| {
            let value = file.secret(key);
            value.is_some_and(|value| file.keeps_reference(key, value.reveal(), file.sources))
        };
        let others: Vec<_> = (file.keys())
            .filter(|key| is_password_key(key) && is_used(key, &listeners))
            .filter(stays_reference)
            .map(|key| file.finding(key, reference_as_secret(key)))
            .filter(|finding| accepted.iter().all(|it| it.place() != finding.place()))
            .collect();
        let all = accepted.into_iter().chain(others);
        findings.extend(all.map(|it| it.with_effect(DoctorEffect::Degraded)));
    }
}

/// Returns whether the node uses a secret. A template often has keys for listeners, protocols or
/// mechanisms that this node lacks.
fn is_used(key: &str, listeners: &[ListenerSettings<'_>]) -> bool {
    if key.starts_with("delegation.token.") {
        return true;
    }
    listeners.iter().any(|listener| {
        let own = key.strip_prefix(&listener.prefix);
        if own.unwrap_or(key).starts_with("ssl.") {
            let is_overridden = listener.file.has(&format!("{}{key}", listener.prefix));
            return listener.protocol.has_tls() && !is_overridden;
        }
        let mechanism = own.and_then(|own| own.strip_suffix(".sasl.jaas.config"));
        let mechanism = mechanism.filter(|_| listener.protocol.has_sasl());
        mechanism.is_some_and(|mechanism| has_mechanism(listener, mechanism))
    })
}

/// Returns whether a listener accepts a mechanism, or logs in to the controllers with it.
fn has_mechanism(listener: &ListenerSettings<'_>, mechanism: &str) -> bool {
    let is_it = |name: &str| name.eq_ignore_ascii_case(mechanism);
    let accepts = |names: Vec<String>| names.iter().any(|name| is_it(name));
    let sends = || {
        let name = listener.file.text("sasl.mechanism.controller.protocol");
        name.is_ok_and(|name| name.is_some_and(|name| is_it(&name)))
    };
    listener.is_bound && sasl::enabled_mechanisms(listener).is_ok_and(accepts)
        || listener.connects_to_quorum && sends()
}

fn check_listeners(listeners: &[ListenerSettings<'_>], sources: &dyn Sources) -> Vec<Diagnostic> {
    let check = |listener| check_listener(listener, sources);
    listeners.iter().filter_map(check).collect()
}

fn check_listener(listener: &ListenerSettings<'_>, sources: &dyn Sources) -> Option<Diagnostic> {
    if !listener.is_bound || !listener.protocol.has_sasl() {
        return None;
    }
    let file = listener.file;
    let key = sasl::jaas_config_key(listener, PLAIN);
    let line = file.secret(&key)?.reveal();
    let enabled = sasl::enabled_mechanisms(listener).ok();
    if enabled.is_some_and(|enabled| enabled.iter().all(|mechanism| mechanism != PLAIN)) {
        return None;
    }
    let resolve = |text: &str| file.substitute_variables(&key, text, sources).ok();
    let artifacts: Vec<Artifact> = if let Some(entry) = parse(line) {
        let keeps_reference = |password| file.keeps_reference(&key, password, sources);
        if entry.accepted_passwords().any(keeps_reference) {
            return Some(file.finding(&key, reference_as_password(&listener.name)));
        }
        let passwords = entry.accepted_passwords().filter_map(resolve);
        passwords.filter_map(|it| artifact(it.reveal())).collect()
    } else {
        // A provider may supply the whole line. One that still does not parse stops the node.
        let entry = parse(resolve(line)?.reveal())?;
        entry.accepted_passwords().filter_map(artifact).collect()
    };
    let is_quote = |artifact: &Artifact| matches!(artifact, Artifact::Quote(_));
    let worst = artifacts.into_iter().min_by_key(is_quote)?;
    (!has_own_handler(listener)).then(|| file.finding(&key, problem(&listener.name, worst)))
}

fn parse(line: &str) -> Option<LoginEntry> {
    let line = Some(trim(line)).filter(|line| line.len() <= jaas::MAX_BYTES)?;
    LoginEntry::parse(line).ok()
}

/// Applies the rule of SCRAM passwords to the text as the editor has saved it. Java reads a UTF-8 letter
/// such as `ß` with a control character, but so does a client with the same kind of file.
fn artifact(password: &str) -> Option<Artifact> {
    let mut saved = pasted::reinterpret_as_utf8(password);
    let found = pasted::in_password(&saved);
    if let Cow::Owned(copy) = &mut saved {
        copy.zeroize();
    }
    found
}

/// Returns whether another class than Kafka's may verify the passwords. It may expand or ignore them.
fn has_own_handler(listener: &ListenerSettings<'_>) -> bool {
    let key = format!(
        "{}plain.sasl.server.callback.handler.class",
        listener.prefix
    );
    let class = listener.file.secret(&key);
    listener.file.has(&key) && class.is_none_or(|class| trim(class.reveal()) != PLAIN_HANDLER)
}

fn problem(listener: &str, artifact: Artifact) -> Diagnostic {
    match artifact {
        Artifact::Template => variable_as_password(listener),
        // The login works if the clients get the same quotes, and otherwise fails loudly.
        Artifact::Quote(_) => quoted_password(listener, &artifact),
        Artifact::MissingValue | Artifact::Invisible(_) | Artifact::Space => {
            pasted_password(listener, &artifact)
        }
    }
}
