package krabka.finish;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Helpers for calls of the Admin API. */
final class Calls {
    /** Bounds the memory of one response: a batch of groups can have offsets in every partition. */
    private static final int BATCH_SIZE = 50;

    private Calls() {
    }

    /** Waits for a result, and throws Kafka's own exception on failure. */
    static <T> T get(Future<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException ? (KafkaException) e.getCause() : new KafkaException(e);
        }
    }

    /** Like get, and names the subject of the call, which Kafka's messages often omit. */
    static <T> T get(Future<T> future, String subject) {
        try {
            return get(future);
        } catch (KafkaException e) {
            throw new KafkaException(subject, e);
        }
    }

    /** Returns nothing if the topic or the transactional id does not exist. */
    static <T> Optional<T> getIfExists(Future<T> future, String subject) {
        try {
            return Optional.of(get(future));
        } catch (UnknownTopicOrPartitionException | TransactionalIdNotFoundException e) {
            return Optional.empty();
        } catch (KafkaException e) {
            throw new KafkaException(subject, e);
        }
    }

    static <T> List<List<T>> batches(Collection<T> items) {
        List<T> all = new ArrayList<>(items);
        List<List<T>> batches = new ArrayList<>();
        for (int start = 0; start < all.size(); start += BATCH_SIZE) {
            batches.add(all.subList(start, Math.min(all.size(), start + BATCH_SIZE)));
        }
        return batches;
    }
}
