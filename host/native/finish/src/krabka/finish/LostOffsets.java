package krabka.finish;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Asks for consent if the coordinators' logs have lost commits. No call can list a group that has vanished. */
final class LostOffsets {
    private static final String ACCEPTED = "accepted lost offsets";

    private LostOffsets() {
    }

    static void requireConsent(LiveCluster cluster, Options options, Journal journal, Report report) {
        Set<TopicPartition> logs = cluster.facts.incompleteLogs;
        if (options.acceptLostOffsets) {
            journal.add(ACCEPTED);
        }
        if (logs.isEmpty() || journal.has(ACCEPTED)) {
            return;
        }
        GroupCatalog catalog = new GroupCatalog(cluster);
        Set<String> affected = new TreeSet<>(catalog.consumerGroups);
        affected.addAll(catalog.shareGroups);
        affected.removeIf(group -> !logs.contains(ConsumerOffsets.logOf(group, cluster)));
        // The state of one share group is spread over all partitions.
        if (logs.stream().anyMatch(log -> log.topic().equals(ShareOffsets.TOPIC))) {
            affected.addAll(catalog.shareGroups);
        }
        report.list(affected.stream().map(group -> "Group " + group + " may have old or missing offsets.")
                .collect(Collectors.toList()));
        throw Stop.needsOperator("group offsets are lost or out of date in " + Text.counted("partition", logs)
                + ". A group that has vanished cannot be listed, and skips all records with auto.offset.reset=latest. "
                + "Compare your applications with the --list of kafka-consumer-groups and kafka-share-groups, and set "
                + "missing offsets with their --reset-offsets. Then add --accept-lost-offsets.");
    }
}
