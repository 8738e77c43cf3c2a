package krabka.finish;

import java.util.ArrayList;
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
import org.apache.kafka.common.TopicPartition;

/** Ends the transactions from before the restore, which hide all later records from read_committed consumers. */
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
    private boolean hasUnsaved;

    Transactions(LiveCluster cluster, Options options, Journal journal, RecordArchive archive) {
        this.cluster = cluster;
        this.options = options;
        this.journal = journal;
        this.archive = archive;
    }

    void end(TransactionFinder finder, Waiter waiter, Report report) {
        try {
            if (cluster.facts.lossy) {
                waiter.retry(() -> cluster.facts.openTransactions.forEach(this::savePlanned));
            }
            waiter.repeat(() -> attempt(finder));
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

    /** A stale coordinator aborts by itself, even a transaction that had been committed. */
    private void savePlanned(Transaction transaction) {
        String event = "saved " + transaction.id();
        if (transaction.startOffset >= cluster.restoredEnd(transaction.partition) || journal.has(event)) {
            return;
        }
        if (save(transaction) || options.acceptUnsaved || mayBeCleanedUp(transaction)) {
            journal.add(event);
        } else {
            hasUnsaved = true;
        }
        describe("The restore may have lost the commit of ", transaction);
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
        if (open.isEmpty()) {
            return Optional.empty();
        }
        List<TransactionDescription> known = finder.askCoordinators(open);
        List<TopicPartition> awaited = new ArrayList<>();
        // Ask the leaders again: a coordinator may have ended a transaction between the two calls.
        finder.findOpen().forEach((transaction, request) -> {
            if (aborted.contains(transaction.id()) || known.stream().anyMatch(transaction::willBeEndedBy)) {
                awaited.add(transaction.partition);
            } else {
                abortIfAllowed(transaction, request);
            }
        });
        if (awaited.isEmpty() || hasUnsaved || !undecided.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("coordinators to end " + Text.counted("transaction", awaited)
                + " at the transaction timeout. Keep the clients stopped");
    }

    private void abortIfAllowed(Transaction transaction, AbortTransactionSpec request) {
        boolean mayHideRecords = save(transaction) || options.acceptUnsaved;
        hasUnsaved |= !mayHideRecords;
        if (options.abort && mayHideRecords && journal.has("named " + transaction.id())) {
            Calls.get(cluster.admin.abortTransaction(request).all());
            aborted.add(transaction.id());
            describe("Aborted ", transaction);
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
        String location = saved.get(transaction.id())
                ? "Its records are in " + archive.fileOf(transaction, "")
                : "Its records are NOT saved for certain. Those that could be read are in "
                        + archive.fileOf(transaction, ".partial");
        messages.put(transaction.id(), prefix + transaction + ". " + location + ".");
    }
}
