package krabka.finish;

import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.KafkaException;

/** Finds out how a transaction has ended. Clients cannot read markers, so it compares the isolation levels. */
final class TransactionResults {
    /** The result is unknown if the first record cannot be read. */
    enum Result { COMMITTED, ABORTED, UNKNOWN }

    private final Journal journal;
    private final LogReader uncommitted;
    private final LogReader committed;

    TransactionResults(Journal journal, LogReader uncommitted, LogReader committed) {
        this.journal = journal;
        this.uncommitted = uncommitted;
        this.committed = committed;
    }

    /** The journal keeps the result, because retention and compaction remove the evidence. */
    Result find(Transaction ended, Collection<Transaction> open) {
        for (Result result : Result.values()) {
            if (journal.has(result + " " + ended.id())) {
                return result;
            }
        }
        Result result = open.stream().anyMatch(other -> other.blocks(ended)) ? Result.UNKNOWN : read(ended);
        if (result != Result.UNKNOWN) {
            journal.add(result + " " + ended.id());
        }
        return result;
    }

    private Result read(Transaction ended) {
        try {
            // In this order, a record that is deleted between the two reads does not appear to be aborted.
            if (showsFirstRecord(committed, ended)) {
                return Result.COMMITTED;
            }
            return showsFirstRecord(uncommitted, ended) ? Result.ABORTED : Result.UNKNOWN;
        } catch (KafkaException e) {
            // A damaged batch must not keep the restore from finishing.
            return Result.UNKNOWN;
        }
    }

    private static boolean showsFirstRecord(LogReader reader, Transaction transaction) {
        AtomicBoolean isShown = new AtomicBoolean();
        long start = transaction.startOffset;
        reader.read(transaction.partition, start, start + 1, record -> isShown.set(true));
        return isShown.get();
    }
}
