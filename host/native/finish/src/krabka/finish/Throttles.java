package krabka.finish;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;

/** Removes the replication throttles from before the restore, which would stall the new replicas. */
final class Throttles {
    static final String KEY_PATTERN = "(leader|follower)\\.replication\\.throttled\\.(rate|replicas)";

    private final LiveCluster cluster;
    private final Journal journal;
    private final Report report;
    private final Set<ConfigResource> pending;

    Throttles(LiveCluster cluster, Journal journal, Report report) {
        this.cluster = cluster;
        this.journal = journal;
        this.report = report;
        pending = new HashSet<>(cluster.facts.throttles.keySet());
        // The operator may have set the very same throttle again.
        pending.removeIf(resource -> journal.has(event(resource)));
    }

    /** Returns the keys that still have the plan's value. Some versions of Kafka hide the value of a rate. */
    static Set<String> leftovers(Map<String, String> planned, Map<String, String> current) {
        Set<String> keys = new TreeSet<>(planned.keySet());
        keys.retainAll(current.keySet());
        keys.removeIf(key -> current.get(key) != null
                && !current.get(key).replaceAll("\\s", "").equals(planned.get(key)));
        return keys;
    }

    void remove(Outcome outcome) {
        List<ConfigResource> reachable = pending.stream().filter(cluster::canConfigure).collect(Collectors.toList());
        if (reachable.isEmpty()) {
            return;
        }
        cluster.readSettings(reachable);
        // A reassignment that began after the restore needs the brokers' rates, even if they equal the old ones.
        boolean keepsRates = cluster.topics.keySet().stream().map(Settings::ofTopic).anyMatch(this::hasNewThrottle);
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        for (ConfigResource resource : reachable) {
            Set<String> keys = leftoversOf(resource);
            if (!keys.isEmpty() && !(keepsRates && resource.type() == ConfigResource.Type.BROKER)) {
                changes.put(resource, keys.stream().map(Settings::delete).collect(Collectors.toList()));
            }
        }
        Set<ConfigResource> removed = cluster.alter(changes, "remove the replication throttle of", outcome);
        for (ConfigResource resource : reachable) {
            if (removed.contains(resource) || !changes.containsKey(resource)) {
                journal.add(event(resource));
            }
            pending.remove(resource);
        }
        report.list(removed.stream().map(Settings::label).sorted()
                .map(owner -> "Removed the replication throttle of " + owner + ".").collect(Collectors.toList()));
    }

    /** Returns the brokers that were not running when their throttles were due for removal. */
    List<String> unreachedBrokers() {
        return pending.stream().filter(resource -> resource.type() == ConfigResource.Type.BROKER)
                .map(ConfigResource::name).collect(Collectors.toList());
    }

    private Set<String> leftoversOf(ConfigResource resource) {
        Map<String, String> planned = cluster.facts.throttles.getOrDefault(resource, Collections.emptyMap());
        return leftovers(planned, cluster.settingsOf(resource).own);
    }

    private boolean hasNewThrottle(ConfigResource topic) {
        Set<String> old = leftoversOf(topic);
        return cluster.settingsOf(topic).own.keySet().stream()
                .anyMatch(key -> key.matches(KEY_PATTERN) && !old.contains(key));
    }

    private static String event(ConfigResource resource) {
        return "unthrottled " + Settings.label(resource);
    }
}
