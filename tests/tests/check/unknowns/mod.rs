//! Tests that an unknown withholds exactly the errors that it could cure, by adding details to each
//! deployment in the test data. The lists of details and rules are model-labelled.

mod corpus;
mod detail;
mod variations;

use std::collections::BTreeSet;

use krabka_format_tests::rows::Rows;
use krabka_format_tests::table_tests;

use corpus::CASES;
use detail::Detail::{self, Command, EmptyMount, Label, UnreadMount, UnreadVariables, Variable};

/// The rules that need only ids, voters and bound listeners, which no added key changes.
const EXPLICIT_VALUE_RULES: [&str; 6] = [
    "cluster/node-id-repeated",
    "cluster/voter-port-differs",
    "cluster/voter-sets-differ",
    "cluster/voter-without-node",
    "container/port-of-neighbour",
    "deployment/replicas-share-id",
];

/// Further rules whose cases in the test data set every key that the rule needs.
const ADDRESS_RULES: [&str; 10] = [
    "cluster/address-twice",
    "container/port-of-listener",
    "deployment/advertised-port-differs",
    "deployment/directory-shared",
    "deployment/host-of-other",
    "deployment/host-unknown",
    "deployment/no-common-network",
    "deployment/published-elsewhere",
    "kubernetes/name-needs-readiness",
    "kubernetes/name-of-no-pod",
];

const MISSING_CLASS: &str = "container/class-not-in-image";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Remains,
    Withheld,
}

/// Asserts that each error of a selected rule has this fate. A detail that hides no error must not
/// add one to a valid deployment either.
fn assert_fate(rows: Rows, details: &[Detail], fate: Fate, is_selected: impl Fn(&str) -> bool) {
    let mut failures = Vec::new();
    for detail in details {
        let mut fault_count = 0;
        for (index, case) in CASES.iter().enumerate() {
            // A sample takes every case until one has a fault, so that it tests something.
            if rows == Rows::Sample && Rows::having(index) != rows && fault_count > 0 {
                continue;
            }
            let selected: BTreeSet<&String> = case
                .errors()
                .iter()
                .filter(|rule| is_selected(rule))
                .collect();
            if selected.is_empty() && (fate == Fate::Withheld || !case.errors().is_empty()) {
                continue;
            }
            let Some(changed) = detail.add_to(&case.deployment) else {
                continue;
            };
            let errors = changed.errors();
            fault_count += selected.len();
            let has_fate = selected
                .iter()
                .all(|rule| errors.contains(*rule) == (fate == Fate::Remains));
            if !has_fate || (case.errors().is_empty() && !errors.is_empty()) {
                failures.push(format!(
                    "{} with {detail:?}: {:?} became {errors:?}",
                    case.name,
                    case.errors()
                ));
            }
        }
        assert!(fault_count > 0, "{detail:?} fits no faulty deployment");
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

table_tests!(
    a_harmless_field_hides_no_error,
    a_guard_or_the_steps_of_the_image_hide_no_error,
    an_unknown_that_cannot_override_a_value_hides_no_error_in_that_value,
    an_unknown_that_may_override_a_value_withholds_the_error,
    an_unknown_that_may_add_a_jar_withholds_a_missing_class,
    unread_variables_withhold_the_errors_that_another_variable_cures
);

fn a_harmless_field_hides_no_error(rows: Rows) {
    let details = [
        Label,
        Variable {
            name: "KAFKA_BROKER_RACK",
            value: "eu-cp1",
        },
        Variable {
            name: "MY_CLASSPATH_NOTE",
            value: "libs/a.jar",
        },
        Variable {
            name: "MY_TOKEN",
            value: "${NOT_SET}",
        },
        EmptyMount("/mnt/shared/config"),
        EmptyMount("/bitnami/kafka/config"),
        UnreadMount("/srv/libs/certs"),
    ];
    assert_fate(rows, &details, Fate::Remains, |_| true);
}

fn a_guard_or_the_steps_of_the_image_hide_no_error(rows: Rows) {
    let details = [
        Command("if [ ! -f /run/ready ]; then echo wait; exit 1; else START; fi"),
        Command("test -s /run/key || exit 64; [ -n \"$TOKEN\" ] && exec START"),
        Command("until nc -z db 5432; do sleep 1; done; START"),
        Command("STEPS"),
        Command("for n in a b; do [[ -f /$n && -r /$n ]] || exit; done; START & wait"),
    ];
    assert_fate(rows, &details, Fate::Remains, |_| true);
}

fn an_unknown_that_cannot_override_a_value_hides_no_error_in_that_value(rows: Rows) {
    let details = [
        UnreadVariables,
        UnreadMount("/mnt/shared/config"),
        Command("cat <<EOF >/tmp/client.properties\nacks=1\nEOF\nSTART"),
        Command("START & for n in $(seq 9); do kafka-topics --list | grep a; done; wait"),
        Command("export TOKEN=$(cat /run/token); echo \"$TOKEN\" >/tmp/token; START"),
    ];
    assert_fate(rows, &details, Fate::Remains, |rule| {
        EXPLICIT_VALUE_RULES.contains(&rule) || ADDRESS_RULES.contains(&rule)
    });
}

fn an_unknown_that_may_override_a_value_withholds_the_error(rows: Rows) {
    let details = [
        Command(". /run/settings; START"),
        Command("if [ -f /run/settings ]; then . /run/settings; fi; START"),
        Command("export $(cat /run/settings); START"),
        Command("eval \"$SETTINGS\"; STEPS"),
        Command("/run/prepare; START"),
        Command("[[ -f /a && -f /b ]] && socat a b & START"),
        Command("cat <<EOF >>/etc/kafka/docker/configure\nexit\nEOF\nSTART"),
        Command("cp -r /run/scripts/. /etc; START"),
        Command("cat /run/patch >>\"$TARGET\"; START"),
        Command("[ -d /run/b ] && export KAFKA_NODE_ID=7 KAFKA_CFG_NODE_ID=7; START"),
    ];
    assert_fate(rows, &details, Fate::Withheld, |rule| {
        EXPLICIT_VALUE_RULES.contains(&rule)
    });
}

fn an_unknown_that_may_add_a_jar_withholds_a_missing_class(rows: Rows) {
    let details = [
        UnreadVariables,
        UnreadMount("/opt/kafka/libs/plugin.jar"),
        Variable {
            name: "CLASSPATH",
            value: "/plugins/*",
        },
        Variable {
            name: "KAFKA_OPTS",
            value: "-cp /plugins/*",
        },
        Variable {
            name: "KAFKA_OPTS",
            value: "${NOT_SET}",
        },
        Command("cp /run/plugin.jar /opt/kafka/libs; START"),
    ];
    assert_fate(rows, &details, Fate::Withheld, |rule| rule == MISSING_CLASS);
}

fn unread_variables_withhold_the_errors_that_another_variable_cures(rows: Rows) {
    let rules = [
        "container/collector-beside-default",
        "container/heap-below-buffer",
        "deployment/cluster-id-generated",
        "images/dynamic-quorum",
        "reading/missing",
    ];
    assert_fate(rows, &[UnreadVariables], Fate::Withheld, |rule| {
        rules.contains(&rule)
    });
}
