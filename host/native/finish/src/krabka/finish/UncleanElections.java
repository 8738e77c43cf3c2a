package krabka.finish;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;

/** Puts unclean.leader.election.enable back on request. It can lose records, and the source may be outdated. */
final class UncleanElections {
    static final String KEY = "unclean.leader.election.enable";
    /** The brokers' default that restore/new_log/unclean.rs writes. Kafka reads it as false. */
    private static final String SUSPENDED_DEFAULT = "FaLsE";

    private final LiveCluster cluster;
    private final Options options;
    private final Journal journal;
    private final Report report;

    UncleanElections(LiveCluster cluster, Options options, Journal journal, Report report) {
        this.cluster = cluster;
        this.options = options;
        this.journal = journal;
        this.report = report;
    }

    /** The restore removes the overrides of topics and single brokers, so any value there is the operator's. */
    static boolean isSuspended(ConfigResource resource, String value) {
        return resource.isDefault() ? SUSPENDED_DEFAULT.equals(value) : value == null;
    }

    /** Until all replicas are in sync, an empty one could win an election, so nothing is released. */
    void releaseRequested(boolean isInSync, Outcome outcome) {
        List<ConfigResource> suspended = findSuspended();
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        suspended.stream().filter(resource -> isInSync && isRequested(resource)).forEach(resource ->
                changes.put(resource, Collections.singleton(cluster.facts.uncleanElections.get(resource))));
        Set<ConfigResource> released = cluster.alter(changes, "put " + KEY + " back for", outcome);
        released.forEach(resource -> journal.add(event(resource)));
        report.list(released.stream().map(resource -> "Put " + KEY + " back for " + Settings.label(resource) + ".")
                .sorted().collect(Collectors.toList()));
        suspended.removeAll(released);
        report.list(suspended.stream().map(this::describe).sorted().collect(Collectors.toList()));
        if (!suspended.stream().allMatch(this::isRequested)) {
            outcome.add(Stop.needsOperator("unclean elections are suspended, because they can lose records. To keep "
                    + "them off, set " + KEY + "=false with kafka-configs where they are listed. "
                    + "Put the other settings back with --release TOPIC or --release-all."));
        }
    }

    private List<ConfigResource> findSuspended() {
        List<ConfigResource> planned = new ArrayList<>(cluster.facts.uncleanElections.keySet());
        // The operator may have removed an override since its release.
        planned.removeIf(resource -> journal.has(event(resource)));
        report.list(planned.stream()
                .filter(resource -> resource.type() == ConfigResource.Type.BROKER && !cluster.canConfigure(resource))
                .map(node -> KEY + " stays unset for node " + node.name() + ", which is not a running broker.")
                .collect(Collectors.toList()));
        planned.removeIf(resource -> !cluster.canConfigure(resource));
        cluster.readSettings(planned);
        planned.removeIf(resource -> !isSuspended(resource, cluster.settingsOf(resource).own.get(KEY)));
        return planned;
    }

    private boolean isRequested(ConfigResource resource) {
        return options.releaseAll
                || resource.type() == ConfigResource.Type.TOPIC && options.releasedTopics.contains(resource.name());
    }

    private String describe(ConfigResource resource) {
        boolean wasSet = cluster.facts.uncleanElections.get(resource).opType() == AlterConfigOp.OpType.SET;
        return "Unclean elections are suspended for " + Settings.label(resource) + ". A release goes back to "
                + (wasSet ? KEY + "=true." : "the value in the nodes' server.properties.");
    }

    private static String event(ConfigResource resource) {
        return "released unclean elections of " + Settings.label(resource);
    }
}
