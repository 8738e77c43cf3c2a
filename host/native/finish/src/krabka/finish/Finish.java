package krabka.finish;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Runs the steps in their order. Each step reads from the cluster whether it is due. */
final class Finish {
    static final String ABSENT_HINT = "If a lost node is not replaced yet, add --absent-nodes IDS";

    private final LiveCluster cluster;
    private final Options options;
    private final Path folder;
    private final Outcome outcome;
    private final Report report;
    private final Journal journal;
    private final Waiter waiter;
    private final Throttles throttles;

    Finish(LiveCluster cluster, Options options, Path folder, Outcome outcome) {
        this.cluster = cluster;
        this.options = options;
        this.folder = folder;
        this.outcome = outcome;
        report = new Report(System.out, folder.resolve("details.txt"));
        journal = new Journal(folder.resolve("journal"));
        waiter = new Waiter(options.timeoutSeconds, report);
        throttles = new Throttles(cluster, journal, report);
    }

    void run(Properties client) throws IOException {
        waiter.retry(() -> Identity.require(cluster.admin, cluster.facts));
        Voters voters = new Voters(cluster);
        waiter.retry(voters::refresh);
        waiter.retry(cluster::refresh);
        for (String topic : options.releasedTopics) {
            if (!cluster.topics.containsKey(topic)) {
                throw Stop.refused("There is no topic " + topic + ".");
            }
        }
        Files.createDirectories(folder);
        // Every later step needs the leaders.
        awaitPartitions("to get a leader and enough replicas in sync", Health.UNAVAILABLE);
        listUnavailable();
        try (LogReader reader = new LogReader(client, "read_uncommitted");
                LogReader committedReader = new LogReader(client, "read_committed")) {
            TransactionResults results = new TransactionResults(journal, reader, committedReader);
            Transactions transactions = new Transactions(cluster, options, journal, new RecordArchive(folder, reader));
            boolean areSaved = outcome.attempt("check the transactions",
                    () -> transactions.settle(new TransactionFinder(cluster, reader), results, waiter, report));
            // Groups come second, because a transaction can commit offsets.
            boolean areGroupsSafe = checkGroups(client, transactions.mayHoldOffsets());
            if (areSaved && areGroupsSafe) {
                admitClients();
            } else {
                // Clients are down until the operator acts, so slow replicas must not delay the question.
                waiter.stopWaiting();
            }
            completeRestore(voters, areSaved);
            transactions.reminder().ifPresent(outcome::add);
        }
    }

    /** An open transaction blocks read_committed. It also calls for another run, which checks again. */
    private boolean checkGroups(Properties client, boolean hasOpenCommits) {
        try (LogReader reader = new LogReader(client, hasOpenCommits ? "read_uncommitted" : "read_committed")) {
            boolean areReset = outcome.attempt("check the groups",
                    () -> new Groups(cluster, options, journal, report, outcome).reset(reader, waiter));
            boolean isAccepted = outcome.attempt("list the groups with lost offsets",
                    () -> waiter.retry(() -> LostOffsets.requireConsent(cluster, options, journal, report)));
            return areReset && isAccepted;
        }
    }

    private void completeRestore(Voters voters, boolean areTransactionsSaved) {
        Retention retention = new Retention(cluster, options, report);
        // Retention could delete the records of a transaction before they are saved.
        if (areTransactionsSaved) {
            outcome.attempt("release retention", () -> waiter.retry(retention::releaseRequested));
        }
        outcome.attempt("check the voters", () -> waiter.repeat(voters::awaited));
        boolean isInSync = outcome.attempt("check the replicas",
                () -> awaitPartitions("to have all replicas in sync", Health.UNAVAILABLE, Health.CATCHING_UP));
        UncleanElections elections = new UncleanElections(cluster, options, journal, report);
        outcome.attempt("release unclean elections", () -> waiter.retry(
                () -> elections.releaseRequested(isInSync && cluster.absentNodes.isEmpty(), outcome)));
        listRemaining(retention.suspended);
    }

    private void awaitPartitions(String goal, Health... awaitedStates) {
        waiter.repeat(() -> {
            cluster.refresh();
            // A broker's throttle can only be removed once that broker runs.
            throttles.remove(outcome);
            List<TopicPartition> awaited = cluster.restoredPartitions(awaitedStates);
            if (awaited.isEmpty()) {
                return Optional.empty();
            }
            Set<Integer> missing = cluster.missingBrokers(awaited);
            return Optional.of(Text.counted("partition", awaited) + " " + goal
                    + (missing.isEmpty() ? "" : ". Start " + Text.counted("broker", missing))
                    + (Collections.disjoint(missing, cluster.facts.lostNodes) ? "" : ". " + ABSENT_HINT));
        });
    }

    private void admitClients() {
        report.say("Clients may run.");
        if (cluster.facts.clientsWait) {
            report.say("Restart librdkafka producers that ran before the restore: they fail on a shortened partition.");
        }
    }

    private void listUnavailable() {
        report.list(cluster.restoredPartitions(Health.OFFLINE).stream()
                .map(partition -> partition + " has no leader without the absent or retired nodes.")
                .sorted().collect(Collectors.toList()));
        report.list(cluster.restoredPartitions(Health.READ_ONLY).stream()
                .map(partition -> partition + LiveCluster.BELOW_MIN_IN_SYNC)
                .sorted().collect(Collectors.toList()));
    }

    private void listRemaining(Set<String> suspended) {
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
        List<TopicPartition> impaired = cluster.restoredPartitions(Health.OFFLINE, Health.READ_ONLY);
        if (!impaired.isEmpty()) {
            remaining.add(Text.counted("partition", impaired) + " cannot serve without the absent or retired nodes");
        }
        if (!throttles.unreachedBrokers().isEmpty()) {
            report.say("A replication throttle may remain on "
                    + Text.counted("stopped broker", throttles.unreachedBrokers()) + ". A later run removes it.");
        }
        if (!remaining.isEmpty()) {
            outcome.add(Stop.needsOperator(String.join(". Also, ", remaining) + "."));
        }
    }
}
