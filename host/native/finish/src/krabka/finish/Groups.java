package krabka.finish;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Resets the groups that would skip new records. */
final class Groups {
    private static final String CHECKED = "checked all groups";
    private static final String KEPT = "kept group ";

    private final LiveCluster cluster;
    private final Options options;
    private final Journal journal;
    private final Report report;
    private final Outcome outcome;
    private final Set<String> settled = new HashSet<>();
    private final Set<String> busy = new TreeSet<>();
    private final Set<String> unchecked = new TreeSet<>();
    private final Set<String> findings = new TreeSet<>();
    private final Set<String> requests = new TreeSet<>();
    private final List<String> changes = new ArrayList<>();

    Groups(LiveCluster cluster, Options options, Journal journal, Report report, Outcome outcome) {
        this.cluster = cluster;
        this.options = options;
        this.journal = journal;
        this.report = report;
        this.outcome = outcome;
    }

    void reset(LogReader reader, Waiter waiter) {
        try {
            waiter.repeat(() -> attempt(reader));
        } finally {
            report.list(changes);
            report.list(new ArrayList<>(findings));
        }
        if (!journal.has(CHECKED)) {
            report.list(unchecked.stream().map(group -> "Not checked: group " + group
                    + " is new, or Kafka has cleaned up its offsets from before the restore.")
                    .collect(Collectors.toList()));
        }
        if (!requests.isEmpty()) {
            throw Stop.needsOperator("consumers may skip records. " + String.join(" ", requests));
        }
        journal.add(CHECKED);
    }

    private Optional<String> attempt(LogReader reader) {
        cluster.refresh();
        ConsumerOffsets consumerOffsets = new ConsumerOffsets(cluster, reader);
        consumerOffsets.awaitCoordinators();
        GroupCatalog catalog = new GroupCatalog(cluster);
        checkCatalog(catalog);
        busy.clear();
        resetAll(consumerOffsets, catalog.consumerGroups);
        resetAll(new ShareOffsets(cluster, reader), catalog.shareGroups);
        if (busy.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("the members of " + Text.counted("group", busy)
                + " to leave, so that offsets can be reset. Stop these consumers; a session expires after about 45 s");
    }

    private void checkCatalog(GroupCatalog catalog) {
        Set<String> unknown = new TreeSet<>(options.resetGroups);
        unknown.addAll(options.keptGroups);
        unknown.removeIf(catalog::contains);
        if (!unknown.isEmpty()) {
            throw Stop.refused("There is no group " + unknown.iterator().next() + ".");
        }
        options.keptGroups.forEach(group -> journal.add(KEPT + group));
        if (catalog.isIncomplete) {
            requests.add("The installed Kafka cannot list this cluster's share groups and streams groups. "
                    + "Set KAFKA_HOME to the brokers' version.");
        }
        for (String group : catalog.unsupportedGroups) {
            if (!journal.has(KEPT + group)) {
                findings.add("The installed Kafka cannot reset groups of the type of " + group + ".");
                requests.add("Set KAFKA_HOME to the brokers' version, or accept the risk with --keep-group GROUP.");
            }
        }
    }

    private void resetAll(OffsetStore store, Set<String> groups) {
        List<String> pending = new ArrayList<>(groups);
        pending.removeAll(settled);
        // In this order, each batch reads few partitions of the coordinators' log.
        pending.sort(Comparator.comparingInt(group -> ConsumerOffsets.logOf(group, cluster).partition()));
        for (List<String> batch : Calls.batches(pending)) {
            GroupOffsets offsets = store.read(batch);
            Set<TopicPartition> partitions = new HashSet<>(offsets.partitions());
            partitions.removeIf(cluster::isReadOnly);
            Map<TopicPartition, Long> ends = cluster.offsets(partitions, OffsetSpec.latest());
            List<Runnable> confirmations = new ArrayList<>();
            for (String group : batch) {
                Map<TopicPartition, Long> resets = decide(group, offsets, ends).resets;
                if (!resets.isEmpty() && canReset(group)) {
                    Future<Void> result = store.reset(group, resets);
                    confirmations.add(() -> confirm(group, result, describe(resets.keySet(), group, offsets)));
                } else {
                    settled.add(group);
                }
            }
            confirmations.forEach(Runnable::run);
        }
    }

    private GroupDecision decide(String group, GroupOffsets offsets, Map<TopicPartition, Long> ends) {
        GroupDecision decision = new GroupDecision(options.resetGroups.contains(group), journal.has(KEPT + group));
        offsets.of(group).forEach((partition, history) -> {
            if (cluster.exists(partition)) {
                // Without a leader or enough replicas the end is unknown, so only the commits decide.
                long end = ends.getOrDefault(partition, Long.MAX_VALUE);
                decision.add(partition, history, end, offsets.hasGaps && cluster.facts.clientsWait);
            } else if (history.current > 0) {
                findings.add("Group " + group + " has offsets in topic " + partition.topic()
                        + ", which is lost or has lost partitions.");
                requests.add("Create the lost topics again, or delete their groups. Then run this script again.");
            }
        });
        if (decision.isUnchecked) {
            unchecked.add(group);
        }
        if (!decision.undecided.isEmpty()) {
            findings.add("Group " + group + " has committed since the restore, and may have skipped records. "
                    + "A reset would move it " + describe(decision.undecided, group, offsets) + ".");
            requests.add("Add --reset-group GROUP to consume all records since the restore again, "
                    + "or --keep-group GROUP to accept the gap.");
        }
        decideLostState(group, offsets.lostState.getOrDefault(group, Collections.emptyMap()), decision);
        return decision;
    }

    /** Nothing shows what such a group had consumed, so only the operator can choose to repeat it all. */
    private void decideLostState(String group, Map<TopicPartition, Long> starts, GroupDecision decision) {
        if (options.resetGroups.contains(group)) {
            decision.resets.putAll(starts);
        } else if (!starts.isEmpty() && !journal.has(KEPT + group)) {
            findings.add("Share group " + group + " has lost its state, and receives nothing from "
                    + Text.counted("partition", starts.keySet()) + ".");
            requests.add("Add --reset-group GROUP to deliver all records of partitions without a state again, "
                    + "or --keep-group GROUP to leave them.");
        }
    }

    private boolean canReset(String group) {
        TopicPartition log = ConsumerOffsets.logOf(group, cluster);
        if (cluster.isWritable(log)) {
            return true;
        }
        findings.add("Group " + group + " cannot be reset: " + log + " has too few replicas in sync.");
        requests.add("Start the absent nodes, or lower min.insync.replicas of " + log.topic() + ".");
        return false;
    }

    private void confirm(String group, Future<Void> result, String change) {
        try {
            Calls.get(result);
            settled.add(group);
            changes.add("Reset group " + group + " " + change + ".");
        } catch (UnknownMemberIdException | GroupNotEmptyException | RebalanceInProgressException e) {
            busy.add(group);
        } catch (KafkaException e) {
            if (!Errors.isRejection(e)) {
                throw new KafkaException("group " + group, e);
            }
            settled.add(group);
            outcome.add(explain("reset group " + group + " " + change, e));
        }
    }

    private static Stop explain(String goal, KafkaException error) {
        // The jars of Kafka 3 lack this class.
        if (!error.getClass().getSimpleName().equals("FencedStateEpochException")) {
            return Stop.rejected(goal, error);
        }
        return Stop.needsOperator("cannot " + goal + " (" + Errors.describe(error) + "), because its share state is "
                + "newer than the group. To deliver that topic again, run kafka-share-groups for this group and topic "
                + "with --describe to note the offsets, then --delete-offsets, then --reset-offsets --to-earliest "
                + "--execute.");
    }

    private static String describe(Collection<TopicPartition> partitions, String group, GroupOffsets offsets) {
        TopicPartition first = Collections.min(partitions, Comparator.comparing(TopicPartition::toString));
        OffsetHistory history = offsets.of(group).get(first);
        String move = history == null ? "to offset " + offsets.lostState.get(group).get(first)
                : "from offset " + history.current + " to " + history.resetTarget();
        return move + " in " + first
                + (partitions.size() > 1 ? ", and in " + (partitions.size() - 1) + " more of its partitions" : "");
    }
}
