package krabka.finish;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.common.TopicPartition;

/** Reads and resets the offsets of one kind of group. */
interface OffsetStore {
    /** May omit offsets that are not beyond the restored end. */
    GroupOffsets read(List<String> groups);

    Future<Void> reset(String group, Map<TopicPartition, Long> offsets);
}
