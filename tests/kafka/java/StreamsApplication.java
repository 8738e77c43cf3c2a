import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;

import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;

/**
 * StreamsApplication SERVERS GROUP TOPIC END: processes a topic of one partition in a streams group, up to
 * the offset END. Then commits, leaves the group, and prints the processed offsets as JSON.
 */
public final class StreamsApplication extends ContextualProcessor<String, String, Void, Void> {
    private static final List<Long> OFFSETS = new CopyOnWriteArrayList<>();
    private static final long TIMEOUT_MS = 120_000;

    @Override
    public void process(Record<String, String> record) {
        OFFSETS.add(context().recordMetadata().orElseThrow().offset());
    }

    public static void main(String[] arguments) throws InterruptedException {
        Properties config = new Properties();
        config.put("bootstrap.servers", arguments[0]);
        config.put("application.id", arguments[1]);
        config.put("group.protocol", "streams");
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(arguments[2], Consumed.with(Serdes.String(), Serdes.String())).process(StreamsApplication::new);
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        streams.start();
        long last = Long.parseLong(arguments[3]) - 1;
        long deadline = System.currentTimeMillis() + TIMEOUT_MS;
        while (!OFFSETS.contains(last) && System.currentTimeMillis() < deadline) {
            Thread.sleep(100);
        }
        streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        System.out.println(OFFSETS);
    }
}
