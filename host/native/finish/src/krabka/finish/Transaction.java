package krabka.finish;

import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;

/** One partition's part of a transaction that was open at the restore. */
final class Transaction {
    static final long UNKNOWN_END = Long.MAX_VALUE;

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
