package krabka.finish;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Runs the steps in their order. Each step reads from the cluster whether it is due. */
final class Finish {
    private final LiveCluster cluster;
    private final Options options;
    private final Path folder;
    private final Report report;
    private final Journal journal;
    private final Waiter waiter;
    private final Throttles throttles;

    Finish(LiveCluster cluster, Options options, Path folder) {
        this.cluster = cluster;
        this.options = options;
        this.folder = folder;
        report = new Report(System.out, folder.resolve("details.txt"));
        journal = new Journal(folder.resolve("journal"));
        waiter = new Waiter(options.timeoutSeconds, report);
        throttles = new Throttles(cluster, journal, report);
    }

    void run(Properties client) throws IOException {
        waiter.retry(cluster::requireThisRestore);
        waiter.retry(cluster::refresh);
        for (String topic : options.releasedTopics) {
            if (!cluster.topics.containsKey(topic)) {
                throw Stop.refused("There is no topic " + topic + ".");
            }
        }
        Files.createDirectories(folder);
        awaitPartitions("to get a leader and enough replicas in sync", Health.UNAVAILABLE);
        try (LogReader reader = new LogReader(client, "read_uncommitted")) {
            new Transactions(cluster, options, journal, new RecordArchive(folder, reader))
                    .end(new TransactionFinder(cluster, reader), waiter, report);
        }
        // Groups come second, because a transaction can commit offsets.
        try (LogReader reader = new LogReader(client, "read_committed")) {
            new Groups(cluster, options, journal, report).reset(reader, waiter);
        }
        admitClients();
        Retention retention = new Retention(cluster, options, report);
        waiter.retry(retention::releaseRequested);
        awaitPartitions("to have all replicas in sync", Health.UNAVAILABLE, Health.CATCHING_UP);
        // The empty replica of a late node could win an unclean election.
        if (cluster.absentNodes.isEmpty()) {
            waiter.retry(() -> UncleanElections.restore(cluster, report));
        }
        conclude(retention.suspended);
    }

    private void awaitPartitions(String goal, Health... awaitedStates) {
        waiter.repeat(() -> {
            cluster.refresh();
            // A broker's throttle can only be removed once that broker runs.
            throttles.remove();
            List<TopicPartition> awaited = cluster.restoredPartitions(awaitedStates);
            if (awaited.isEmpty()) {
                return Optional.empty();
            }
            boolean lacksLostNode = cluster.facts.lostNodes.stream()
                    .anyMatch(id -> !cluster.canConfigure(Settings.ofBroker(id)) && !cluster.absentNodes.contains(id));
            return Optional.of(Text.counted("partition", awaited) + " " + goal
                    + (lacksLostNode ? ". If a lost node is not replaced yet, add --absent-nodes IDS" : ""));
        });
    }

    private void admitClients() {
        report.say("Clients may run.");
        if (cluster.facts.clientsWait) {
            report.say("Restart librdkafka producers that ran before the restore: they fail on a shortened partition.");
        }
        report.list(cluster.restoredPartitions(Health.OFFLINE).stream()
                .map(partition -> partition + " has no leader without the absent or retired nodes.")
                .sorted().collect(Collectors.toList()));
        report.list(cluster.restoredPartitions(Health.READ_ONLY).stream()
                .map(partition -> partition + " is below min.insync.replicas without the absent or retired nodes.")
                .sorted().collect(Collectors.toList()));
    }

    private void conclude(Set<String> suspended) {
        List<String> remaining = new ArrayList<>();
        if (!suspended.isEmpty()) {
            report.say("Outdated settings could delete records, so correct them with kafka-configs before a release.");
            report.say("Set max.compaction.lag.ms together with min.compaction.lag.ms. Review users and ACLs too.");
            remaining.add("retention is suspended for " + Text.counted("topic", suspended)
                    + ", so disks fill until you add --release TOPIC or --release-all");
        }
        if (!cluster.absentNodes.isEmpty()) {
            remaining.add("replicas and unclean elections wait for " + Text.counted("absent node", cluster.absentNodes)
                    + ": run `restore apply` there, start Kafka, and run this script without --absent-nodes");
        }
        if (!throttles.unreachedBrokers().isEmpty()) {
            report.say("A replication throttle may remain on "
                    + Text.counted("stopped broker", throttles.unreachedBrokers()) + ". A later run removes it.");
        }
        if (!remaining.isEmpty()) {
            throw Stop.needsOperator(String.join(". Also, ", remaining) + ".");
        }
        report.say("The restore is finished. Remove all copies of the kit: they hold keys.");
    }
}
