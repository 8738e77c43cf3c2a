package krabka.finish;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;

/** Settles the transactions from before the restore, which hide later records from read_committed consumers. */
final class Transactions {
    private final LiveCluster cluster;
    private final Options options;
    private final Journal journal;
    private final RecordArchive archive;
    /** The latest message about each transaction, by its id. */
    private final Map<String, String> messages = new TreeMap<>();
    private final Map<String, Boolean> saved = new HashMap<>();
    private final Set<String> undecided = new HashSet<>();
    private final Set<String> aborted = new HashSet<>();
    /** The transactional ids whose producers may still commit. */
    private final Set<String> ongoing = new HashSet<>();
    /** The transactions that the latest attempt has left open, by their ids. */
    private final Map<String, Transaction> stillOpen = new HashMap<>();
    private boolean mayHoldOffsets = true;
    private boolean hasUnsaved;

    Transactions(LiveCluster cluster, Options options, Journal journal, RecordArchive archive) {
        this.cluster = cluster;
        this.options = options;
        this.journal = journal;
        this.archive = archive;
    }

    /** Returns whether a transaction may still be open in the group coordinators' log. */
    boolean mayHoldOffsets() {
        return mayHoldOffsets;
    }

    /** An ongoing transaction does not keep clients away, because only its producer can commit it. */
    Optional<Stop> reminder() {
        if (ongoing.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Stop.needsOperator("transactions are still open for "
                + Text.counted("transactional id", ongoing) + ". Once clients may run, start their producers "
                + "before the deadline. Run this script again when the transactions have ended."));
    }

    void settle(TransactionFinder finder, TransactionResults results, Waiter waiter, Report report) {
        try {
            waiter.retry(() -> cluster.facts.openTransactions.forEach(this::savePlanned));
            waiter.repeat(() -> attempt(finder));
            ended().forEach(transaction -> describeEnded(transaction, results));
        } finally {
            report.list(new ArrayList<>(messages.values()));
        }
        // Consent to an abort counts only for transactions that the operator has been shown.
        undecided.forEach(id -> journal.add("named " + id));
        if (hasUnsaved) {
            throw Stop.needsOperator("some records are not saved. Run this script again. If they remain unsaved, "
                    + "check the .partial files, and add --accept-unsaved.");
        }
        if (!undecided.isEmpty()) {
            throw Stop.needsOperator("these transactions block read_committed consumers. An abort hides their records, "
                    + "even if they had been committed. Keep what you need, and run this script again with --abort.");
        }
    }

    /** A coordinator aborts at the deadline. A stale one does so even if the transaction had been committed. */
    private void savePlanned(Transaction transaction) {
        String event = "saved " + transaction.id();
        if (transaction.startOffset >= cluster.restoredEnd(transaction.partition) || journal.has(event)) {
            return;
        }
        if (save(transaction) || options.acceptUnsaved || mayBeCleanedUp(transaction)) {
            journal.add(event);
        } else {
            hasUnsaved |= cluster.facts.lossy;
        }
        describeUncertain(transaction);
    }

    /** Lists the ended transactions that the plan or any run has seen open, in the restored partitions. */
    private Collection<Transaction> ended() {
        Map<String, Transaction> ended = new TreeMap<>();
        journal.events().forEach(
                event -> Transaction.fromOpenEvent(event).ifPresent(seen -> ended.put(seen.id(), seen)));
        cluster.facts.openTransactions.forEach(planned -> ended.put(planned.id(), planned));
        ended.keySet().removeAll(stillOpen.keySet());
        ended.values().removeIf(
                each -> !cluster.exists(each.partition) || each.startOffset >= cluster.restoredEnd(each.partition));
        return ended.values();
    }

    /** Every run repeats an abort, since an operator may read only the last run. */
    private void describeEnded(Transaction transaction, TransactionResults results) {
        if (journal.has(abortEvent(transaction))) {
            describeAborted("Aborted ", transaction);
            return;
        }
        TransactionResults.Result result = results.find(transaction, stillOpen.values());
        if (result == TransactionResults.Result.ABORTED) {
            describeAborted("Kafka has aborted ", transaction);
        } else if (result == TransactionResults.Result.UNKNOWN) {
            describeUncertain(transaction);
        } else if (messages.containsKey(transaction.id())) {
            describe("Kafka has committed ", transaction);
        }
    }

    private static String abortEvent(Transaction transaction) {
        return "requested the abort of " + transaction.id();
    }

    private void describeAborted(String prefix, Transaction transaction) {
        describe(prefix, transaction);
        String effect = transaction.partition.topic().equals(ConsumerOffsets.TOPIC)
                ? " Its offset commits are discarded, so their groups read those records again."
                : " The records are hidden from read_committed consumers. If the transaction was committed before "
                        + "the restore, send them again.";
        messages.merge(transaction.id(), effect, String::concat);
    }

    private void describeUncertain(Transaction transaction) {
        describe(cluster.facts.lossy ? "The restore may have lost the commit of "
                : "At its deadline, Kafka may have aborted ", transaction);
    }

    /** Records that retention or compaction has removed must not stop a run days later. */
    private boolean mayBeCleanedUp(Transaction transaction) {
        TopicPartition partition = transaction.partition;
        Settings settings = cluster.settingsOf(partition.topic());
        boolean isCompacting = settings.cleanupPolicy.contains("compact") && Retention.release(settings.own).isEmpty();
        Map<TopicPartition, Long> starts = cluster.offsets(Collections.singleton(partition), OffsetSpec.earliest());
        return isCompacting || starts.getOrDefault(partition, 0L) > transaction.startOffset;
    }

    private Optional<String> attempt(TransactionFinder finder) {
        Set<Transaction> open = finder.findOpen().keySet();
        open.forEach(transaction -> journal.add(transaction.openEvent()));
        ongoing.clear();
        stillOpen.clear();
        mayHoldOffsets = open.stream().anyMatch(each -> each.partition.topic().equals(ConsumerOffsets.TOPIC));
        if (open.isEmpty()) {
            return Optional.empty();
        }
        Map<String, TransactionDescription> known = finder.askCoordinators(open);
        List<TopicPartition> awaited = new ArrayList<>();
        // Ask the leaders again: a coordinator may have ended a transaction between the two calls.
        finder.findOpen().forEach((transaction, request) -> {
            stillOpen.put(transaction.id(), transaction);
            Optional<String> owner =
                    known.keySet().stream().filter(id -> transaction.willBeEndedBy(known.get(id))).findAny();
            if (owner.isPresent() && known.get(owner.get()).state() == TransactionState.ONGOING) {
                listOngoing(transaction, owner.get(), known.get(owner.get()));
            } else if (owner.isPresent() || aborted.contains(transaction.id())) {
                awaited.add(transaction.partition);
            } else {
                abortIfAllowed(transaction, request);
            }
        });
        if (awaited.isEmpty() || hasUnsaved || !undecided.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("Kafka to write the markers of " + Text.counted("decided transaction", awaited));
    }

    private void listOngoing(Transaction transaction, String id, TransactionDescription known) {
        ongoing.add(id);
        long deadline = known.transactionStartTimeMs().orElse(0) + known.transactionTimeoutMs();
        describe("The producer with transactional.id " + id + " may still commit until "
                + Instant.ofEpochMilli(deadline) + ". Then Kafka aborts ", transaction);
    }

    private void abortIfAllowed(Transaction transaction, AbortTransactionSpec request) {
        boolean mayHideRecords = save(transaction) || options.acceptUnsaved;
        hasUnsaved |= !mayHideRecords;
        if (options.abort && mayHideRecords && journal.has("named " + transaction.id())) {
            Calls.get(cluster.admin.abortTransaction(request).all(), "aborting " + transaction);
            aborted.add(transaction.id());
            journal.add(abortEvent(transaction));
            stillOpen.remove(transaction.id());
            describeAborted("Aborted ", transaction);
        } else {
            undecided.add(transaction.id());
            describe("No coordinator will end ", transaction);
        }
    }

    private boolean save(Transaction transaction) {
        return saved.computeIfAbsent(transaction.id(),
                id -> archive.save(transaction, cluster.restoredEnd(transaction.partition)));
    }

    private void describe(String prefix, Transaction transaction) {
        String location = save(transaction)
                ? "Its records are in " + archive.fileOf(transaction, "")
                : "Its records are NOT saved for certain. Those that could be read are in "
                        + archive.fileOf(transaction, ".partial");
        messages.put(transaction.id(), prefix + transaction + ". " + location + ".");
    }
}
