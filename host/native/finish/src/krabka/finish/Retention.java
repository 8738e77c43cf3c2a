package krabka.finish;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/** Resumes the retention and compaction that restore/restored_state.rs has suspended. */
final class Retention {
    private static final List<String> KEYS = Arrays.asList("retention.ms", "retention.bytes", "local.retention.ms",
            "local.retention.bytes", "min.compaction.lag.ms", "max.compaction.lag.ms");
    private static final long SUSPENDED = 4_000_000_000_000_000_000L;

    /** The topics that are still suspended after this run. */
    final Set<String> suspended = new TreeSet<>();
    private final LiveCluster cluster;
    private final Options options;
    private final Report report;

    Retention(LiveCluster cluster, Options options, Report report) {
        this.cluster = cluster;
        this.options = options;
        this.report = report;
    }

    /** Returns the changes that release a topic. Values that the operator has set since are left alone. */
    static List<AlterConfigOp> release(Map<String, String> settings) {
        List<AlterConfigOp> changes = new ArrayList<>();
        for (String key : KEYS) {
            String value = String.valueOf(settings.get(key));
            if (value.matches("[35]0{18}")) {
                changes.add(Settings.delete(key));
            } else if (value.matches("4000[0-9]{15}")) {
                changes.add(Settings.set(key, Long.toString(Long.parseLong(value) - SUSPENDED)));
            }
        }
        return changes;
    }

    void releaseRequested() {
        cluster.refresh();
        suspended.clear();
        List<String> released = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        for (List<String> batch : Calls.batches(cluster.topics.keySet())) {
            cluster.admin.incrementalAlterConfigs(requestedChanges(batch)).values().forEach((topic, result) -> {
                try {
                    Calls.get(result);
                    suspended.remove(topic.name());
                    released.add("Released " + topic.name() + ".");
                } catch (KafkaException e) {
                    if (!Errors.isRejection(e)) {
                        throw new KafkaException(Settings.label(topic), e);
                    }
                    refused.add("Kafka refuses to release " + topic.name() + ": " + Errors.describe(e));
                }
            });
        }
        Collections.sort(released);
        report.list(released);
        report.list(refused);
        report.list(suspended.stream().map(this::describe).collect(Collectors.toList()));
    }

    private Map<ConfigResource, Collection<AlterConfigOp>> requestedChanges(List<String> topics) {
        // The operator may have corrected a value while this run was waiting.
        cluster.readSettings(topics.stream().map(Settings::ofTopic).collect(Collectors.toList()));
        Map<ConfigResource, Collection<AlterConfigOp>> requested = new HashMap<>();
        for (String topic : topics) {
            List<AlterConfigOp> changes = release(cluster.settingsOf(topic).own);
            if (!changes.isEmpty()) {
                suspended.add(topic);
                if (options.releaseAll || options.releasedTopics.contains(topic)) {
                    requested.put(Settings.ofTopic(topic), changes);
                }
            }
        }
        return requested;
    }

    private String describe(String topic) {
        Settings settings = cluster.settingsOf(topic);
        StringJoiner values = new StringJoiner(" ").setEmptyValue("the defaults of the brokers");
        for (AlterConfigOp change : release(settings.own)) {
            if (change.opType() == AlterConfigOp.OpType.SET) {
                values.add(change.configEntry().name() + "=" + change.configEntry().value());
            }
        }
        return "Topic " + topic + " is suspended, with cleanup.policy=" + settings.cleanupPolicy
                + ". A release goes back to " + values + ".";
    }
}
