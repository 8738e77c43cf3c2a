//! The listeners of one node. Most texts are those of `KafkaConfig` and `CoreUtils`. `all` is a list of
//! listeners, with commas between them.

use crate::problems::Problem;

rows! {
    // The grammar
    pair_malformed(pair: &str) => ServerProperties,
        "Error parsing configuration property 'listener.security.protocol.map': '{pair}' is not \
         NAME:PROTOCOL";
    protocol_unknown(protocol: &str) => ServerProperties,
        "Invalid security protocol `{protocol}` defined in listener.security.protocol.map";
    malformed(all: &str, entry: &str) => ServerProperties,
        "Error creating broker listeners from '[{all}]': Unable to parse {entry} to a broker endpoint";
    without_protocol(all: &str, name: &str) => ServerProperties,
        "Error creating broker listeners from '[{all}]': No security protocol defined for listener \
         {name}";
    name_repeated(all: &str) => ServerProperties,
        "Error creating broker listeners from '[{all}]': Each listener must have a different name, \
         listeners: [{all}]";
    port_repeated(all: &str) => ServerProperties,
        "Error creating broker listeners from '[{all}]': Each listener must have a different port, \
         listeners: [{all}]";
    port_of_two_addresses(all: &str, port: i32) => ServerProperties,
        "Error creating broker listeners from '[{all}]': If you have two listeners on the same port \
         then one needs to be IPv4 and the other IPv6, listeners: [{all}], port: {port}";
    port_of_more_hosts(all: &str, port: i32) => ServerProperties,
        "Error creating broker listeners from '[{all}]': Each listener must have a different port \
         unless exactly one listener has an IPv4 address and the other IPv6 address, listeners: \
         [{all}], port: {port}";
    port_too_large(key: &str, name: &str, port: i32) => ServerProperties,
        "{key} has the port {port} for {name}, but ports end at 65535.";

    // The listener between brokers
    inter_broker_twice() => ServerProperties,
        "Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.";
    inter_broker_without_protocol(name: &str) => ServerProperties,
        "Listener with name {name} defined in inter.broker.listener.name not found in \
         listener.security.protocol.map.";
    inter_broker_of_controller() => ServerProperties,
        "requirement failed: controller.listener.names must not contain an explicitly set \
         inter.broker.listener.name configuration value when process.roles=controller'";
    inter_broker_not_advertised(advertised: &str) => ServerProperties,
        "requirement failed: inter.broker.listener.name must be a listener name defined in \
         advertised.listeners. The valid options based on currently configured listeners are \
         {advertised}";

    // The listeners of controllers
    controller_has_others() => ServerProperties,
        "requirement failed: The listeners config must only contain KRaft controller listeners from \
         controller.listener.names when process.roles=controller";
    controller_has_none() => ServerProperties,
        "requirement failed: controller.listener.names must contain at least one value appearing in \
         the 'listeners' configuration when running the KRaft controller role";
    controller_lacks_one() => ServerProperties,
        "requirement failed: controller.listener.names must only contain values appearing in the \
         'listeners' configuration when running the KRaft controller role";
    broker_has_controllers() => ServerProperties,
        "requirement failed: controller.listener.names must not contain a value appearing in the \
         'listeners' configuration when running KRaft with just the broker role";
    controller_without_protocol(name: &str) => ServerProperties,
        "Controller listener with name {name} defined in controller.listener.names not found in \
         listener.security.protocol.map  (an explicit security mapping for each controller listener \
         is required if listener.security.protocol.map is non-empty, or if there are security \
         protocols other than PLAINTEXT in use)";

    // What a node advertises
    not_routable() => ServerProperties,
        "requirement failed: advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. \
         Use a routable IP address.";
    controller_not_routable(refusal: &Problem, name: &str) => ServerProperties,
        "{refusal} Kafka 3.9.0 advertises {name} as it is bound: leave its host empty in listeners, \
         or add it to advertised.listeners.";
    controller_advertised() => ServerProperties,
        "requirement failed: The advertised.listeners config must not contain KRaft controller \
         listeners from controller.listener.names when process.roles contains the broker role. \
         Remove them there: Kafka allows them from 3.9 on.";
    controller_advertises() => ServerProperties,
        "requirement failed: The advertised.listeners config must be empty when \
         process.roles=controller. Remove the key: Kafka allows it from 3.9 on.";
    none_advertised() => ServerProperties,
        "requirement failed: There must be at least one broker advertised listener. Perhaps all \
         listeners appear in controller.listener.names?";
    advertised_not_bound(advertised: &str, bound: &str) => ServerProperties,
        "requirement failed: advertised.listeners listener names must be equal to or a subset of the \
         ones defined in listeners. Found {advertised}. The valid options based on the current \
         configuration are {bound}";
    early_not_bound(name: &str) => ServerProperties,
        "early.start.listeners contains listener {name}, but this is not contained in listeners or \
         controller.listener.names";
}
