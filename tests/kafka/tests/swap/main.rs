//! Tests our `kafka-storage` as a drop-in replacement for Kafka's. `KRABKA_FORMAT_SEED` selects
//! other random cases.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests look at the real file system, beside the program under test"
)]

mod compare;
mod example;
mod quick_start;
mod random_configs;
mod recorded;
mod restart;
mod scenarios;
mod wrapper;

/// Returns the settings that concern storage, roles, listeners and the quorum in one of the
/// configurations that Kafka ships.
fn stock_config(name: &str, [client, controller]: [u16; 2], log_dir: &str) -> String {
    let plain = format!("PLAINTEXT://:{client}");
    let quorum = format!("CONTROLLER://:{controller}");
    let (roles, id, listeners) = match name {
        "broker" => ("broker", 2, plain.replace("//", "//localhost")),
        "controller" => ("controller", 1, quorum),
        _ => ("broker,controller", 1, format!("{plain},{quorum}")),
    };
    let mut lines = vec![
        format!("process.roles={roles}"),
        format!("node.id={id}"),
        match name {
            "server of 3.9" => format!("controller.quorum.voters=1@localhost:{controller}"),
            _ => format!("controller.quorum.bootstrap.servers=localhost:{controller}"),
        },
        format!(
            "advertised.listeners={}",
            listeners.replace("//:", "//localhost:")
        ),
        format!("listeners={listeners}"),
        "controller.listener.names=CONTROLLER".to_owned(),
        format!("log.dirs={log_dir}"),
        "offsets.topic.replication.factor=1".to_owned(),
    ];
    if name != "controller" {
        let own =
            ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"].map(|one| format!("{one}:{one}"));
        lines.push(format!(
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,{}",
            own.join(",")
        ));
        lines.push("inter.broker.listener.name=PLAINTEXT".to_owned());
    }
    lines.join("\n") + "\n"
}
