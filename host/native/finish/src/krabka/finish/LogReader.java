package krabka.finish;

import java.nio.BufferUnderflowException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads ranges of partitions, without joining a group or committing offsets. */
final class LogReader implements AutoCloseable {
    private static final Duration MAX_STALL = Duration.ofSeconds(20);
    private static final Duration POLL_TIME = Duration.ofMillis(100);

    private final Properties properties = new Properties();
    private KafkaConsumer<byte[], byte[]> consumer;

    LogReader(Properties client, String isolationLevel) {
        properties.putAll(client);
        properties.keySet().removeIf(key -> key.toString().startsWith("group."));
        properties.remove("interceptor.classes");
        properties.put("isolation.level", isolationLevel);
        properties.put("enable.auto.commit", "false");
        properties.put("allow.auto.create.topics", "false");
        properties.put("auto.offset.reset", "earliest");
        // A pending fetch at the end of one partition delays the first fetch of the next.
        properties.put("fetch.max.wait.ms", "20");
    }

    /** Visits the records from start to before end. Throws a TimeoutException if reading stalls. */
    void read(TopicPartition partition, long start, long end, Consumer<ConsumerRecord<byte[], byte[]>> visitor) {
        if (consumer == null) {
            consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }
        consumer.assign(Collections.singleton(partition));
        consumer.seek(partition, start);
        long position = start;
        long lastProgress = System.nanoTime();
        while (position < end) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIME)) {
                if (record.offset() >= position && record.offset() < end) {
                    visitor.accept(record);
                }
            }
            if (consumer.position(partition) > position) {
                position = consumer.position(partition);
                lastProgress = System.nanoTime();
            } else if (System.nanoTime() - lastProgress > MAX_STALL.toNanos()) {
                throw new TimeoutException("cannot read " + partition + " beyond offset " + position);
            }
        }
    }

    /** Visits all records in partitions of an internal topic, and returns whether their offsets have gaps. */
    boolean replay(LiveCluster cluster, Collection<TopicPartition> partitions, Consumer<StateRecord> visitor) {
        long[] missing = {0};
        cluster.offsets(partitions, OffsetSpec.latest()).forEach((partition, highWatermark) -> {
            long restoredEnd = cluster.restoredEnd(partition);
            // After a start, the high watermark can lag behind the restored records.
            long end = Math.max(highWatermark, restoredEnd);
            missing[0] += end;
            read(partition, 0, end, record -> {
                missing[0]--;
                try {
                    visitor.accept(new StateRecord(record.key(), record.value(), record.offset() < restoredEnd));
                } catch (BufferUnderflowException | IllegalArgumentException e) {
                    throw Stop.failed("The record at offset " + record.offset() + " of " + partition
                            + " has a format that this kit does not know. Check groups and transactions by hand.");
                }
            });
        });
        return missing[0] > 0;
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close();
        }
    }
}
