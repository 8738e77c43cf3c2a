package krabka.finish;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;

/** Restores unclean.leader.election.enable, which could erase a partition until all replicas are in sync. */
final class UncleanElections {
    static final String KEY = "unclean.leader.election.enable";

    private UncleanElections() {
    }

    /** Decodes the spellings of "false" in restore/new_log/unclean.rs. Any other value is the operator's. */
    static Optional<AlterConfigOp> original(String brokerDefault) {
        switch (String.valueOf(brokerDefault)) {
            case "fALSE":
                return Optional.of(Settings.set(KEY, "true"));
            case "faLSE":
                return Optional.of(Settings.set(KEY, "false"));
            case "falSE":
                return Optional.of(Settings.delete(KEY));
            default:
                return Optional.empty();
        }
    }

    static void restore(LiveCluster cluster, Report report) {
        cluster.readSettings(Collections.singleton(Settings.BROKER_DEFAULTS));
        Optional<AlterConfigOp> ofDefaults = original(cluster.settingsOf(Settings.BROKER_DEFAULTS).own.get(KEY));
        List<ConfigResource> planned = cluster.facts.uncleanElections;
        cluster.readSettings(planned.stream().filter(cluster::canConfigure).collect(Collectors.toList()));
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        List<String> lines = new ArrayList<>();
        for (ConfigResource resource : planned) {
            String owner = Settings.label(resource);
            if (!cluster.canConfigure(resource)) {
                if (ofDefaults.isPresent() && resource.type() == ConfigResource.Type.BROKER) {
                    lines.add(KEY + " stays false for node " + resource.name() + ", which is not a running broker.");
                }
            } else if ("false".equalsIgnoreCase(cluster.settingsOf(resource).own.get(KEY))) {
                if (ofDefaults.isPresent()) {
                    changes.put(resource, Collections.singleton(Settings.set(KEY, "true")));
                    lines.add("Put " + KEY + " back for " + owner + ".");
                } else {
                    lines.add(KEY + " stays false for " + owner + ": this setting or its default was changed since.");
                }
            }
        }
        cluster.alter(changes);
        // Kafka shows the spelling only for brokers. The default therefore marks this step as due, and changes last.
        if (ofDefaults.isPresent()) {
            cluster.alter(Collections.singletonMap(Settings.BROKER_DEFAULTS, Collections.singleton(ofDefaults.get())));
            lines.add("Put " + KEY + " back for broker defaults.");
        }
        report.list(lines);
    }
}
