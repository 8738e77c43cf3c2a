package krabka.finish;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;

/** Asks leaders and coordinators about the transactions from before the restore. */
final class TransactionFinder {
    private static final String TOPIC = "__transaction_state";
    private static final int LOG_VALUE_VERSION = 1;

    private final LiveCluster cluster;
    private final LogReader reader;
    private Set<String> transactionalIds;

    TransactionFinder(LiveCluster cluster, LogReader reader) {
        this.cluster = cluster;
        this.reader = reader;
    }

    /** Returns the transactions that are still open, each with the request that would abort it. */
    Map<Transaction, AbortTransactionSpec> findOpen() {
        Map<Transaction, AbortTransactionSpec> open = new TreeMap<>(Comparator.comparing(Transaction::id));
        List<TopicPartition> partitions = cluster.partitions(partition -> cluster.restoredEnd(partition) > 0);
        for (List<TopicPartition> batch : Calls.batches(partitions)) {
            DescribeProducersResult result = cluster.admin.describeProducers(batch);
            batch.forEach(partition -> {
                String subject = "the producers of " + partition;
                for (ProducerState producer : Calls.get(result.partitionResult(partition), subject).activeProducers()) {
                    long start = producer.currentTransactionStartOffset().orElse(Long.MAX_VALUE);
                    // A later transaction belongs to a running producer.
                    if (start < cluster.restoredEnd(partition)) {
                        long id = producer.producerId();
                        open.put(new Transaction(partition, id, start, lastOffset(partition, id)),
                                new AbortTransactionSpec(partition, id, (short) producer.producerEpoch(),
                                        producer.coordinatorEpoch().orElse(0)));
                    }
                }
            });
        }
        return open;
    }

    private long lastOffset(TopicPartition partition, long producerId) {
        return cluster.facts.openTransactions.stream()
                .filter(planned -> planned.partition.equals(partition) && planned.producerId == producerId)
                .mapToLong(planned -> planned.lastOffset).findAny().orElse(Transaction.UNKNOWN_END);
    }

    /** Returns what the coordinators know about the producers of these transactions, by transactional id. */
    Map<String, TransactionDescription> askCoordinators(Set<Transaction> open) {
        if (transactionalIds == null) {
            transactionalIds = readIds(open.stream().map(each -> each.producerId).collect(Collectors.toSet()));
        }
        Map<String, TransactionDescription> known = new TreeMap<>();
        for (List<String> batch : Calls.batches(transactionalIds)) {
            DescribeTransactionsResult result = cluster.admin.describeTransactions(batch);
            batch.forEach(id -> Calls.getIfExists(result.description(id), "transactional id " + id)
                    .ifPresent(description -> known.put(id, description)));
        }
        return known;
    }

    /**
     * Decodes Kafka's TransactionLogKey and TransactionLogValue. The call listTransactions omits the ids that
     * the user may not see, whose transactions would then appear to have no coordinator.
     */
    private Set<String> readIds(Set<Long> producerIds) {
        Set<String> ids = new TreeSet<>();
        reader.replay(cluster, cluster.partitions(log -> log.topic().equals(TOPIC)), record -> {
            if (record.type == 0 && record.value != null) {
                record.readVersion(LOG_VALUE_VERSION);
                if (producerIds.contains(record.value.getLong())) {
                    ids.add(record.readKeyString());
                }
            }
        });
        return ids;
    }
}
