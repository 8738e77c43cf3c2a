package krabka.finish;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;

/** One partition's part of a transaction that was open at the restore. */
final class Transaction {
    static final long UNKNOWN_END = Long.MAX_VALUE;
    private static final Pattern OPEN_EVENT = Pattern.compile("open (\\S+) (\\d{1,9}) (\\d{1,18}) (\\d{1,18})");

    final TopicPartition partition;
    final long producerId;
    final long startOffset;
    final long lastOffset;

    Transaction(TopicPartition partition, long producerId, long startOffset, long lastOffset) {
        this.partition = partition;
        this.producerId = producerId;
        this.startOffset = startOffset;
        this.lastOffset = lastOffset;
    }

    String id() {
        return partition + "-" + startOffset;
    }

    /** Returns the journal's event for a transaction that a run has found open. */
    String openEvent() {
        return "open " + partition.topic() + " " + partition.partition() + " " + producerId + " " + startOffset;
    }

    static Optional<Transaction> fromOpenEvent(String event) {
        Matcher fields = OPEN_EVENT.matcher(event);
        if (!fields.matches()) {
            return Optional.empty();
        }
        return Optional.of(new Transaction(new TopicPartition(fields.group(1), Integer.parseInt(fields.group(2))),
                Long.parseLong(fields.group(3)), Long.parseLong(fields.group(4)), UNKNOWN_END));
    }

    /** A read_committed consumer stops at the start of an open transaction. */
    boolean blocks(Transaction other) {
        return partition.equals(other.partition) && startOffset <= other.startOffset;
    }

    /** If the plan has not seen the last record, the transaction may reach the end of the partition. */
    boolean isCoveredBy(long firstRead, long lastRead, long restoredEnd) {
        return firstRead == startOffset && lastRead >= Math.min(lastOffset, restoredEnd - 1);
    }

    /** A coordinator writes markers only to the partitions that it knows to be in the transaction. */
    boolean willBeEndedBy(TransactionDescription known) {
        return known.producerId() == producerId && known.topicPartitions().contains(partition);
    }

    @Override
    public String toString() {
        return "the transaction of producer " + producerId + " in " + partition + ", from offset " + startOffset;
    }
}
