package krabka.finish;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.TopicPartition;
import org.junit.Test;

/** The partition was restored with 10 records. Records follow the schemas of Kafka's group coordinator. */
public final class GroupDecisionTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final byte[] KEY = {0, 1, 0, 1, 'g', 0, 1, 't', 0, 0, 0, 0};

    /** In the log, a number is a commit, "x" a tombstone, and "|" the restore. */
    private static String decide(String log, long end, String flag) {
        OffsetHistory history = new OffsetHistory(10, Long.parseLong(log.replaceAll(".*?([0-9]+)[ |]*$", "$1")));
        GroupOffsets offsets = new GroupOffsets();
        offsets.of("g").put(PARTITION, history);
        boolean isBefore = true;
        for (String entry : log.split(" ")) {
            if (entry.equals("|")) {
                isBefore = false;
            } else {
                byte[] value = entry.equals("x") ? null
                        : ByteBuffer.allocate(24).putShort((short) 3).putLong(Long.parseLong(entry)).array();
                ConsumerOffsets.apply(new StateRecord(KEY, value, isBefore), offsets);
            }
        }
        GroupDecision decision = new GroupDecision(flag.equals("reset"), flag.equals("keep"));
        decision.add(PARTITION, history, end, true);
        if (!decision.resets.isEmpty()) {
            return "reset to " + decision.resets.get(PARTITION);
        }
        if (decision.isUnchecked) {
            return "unchecked";
        }
        return decision.undecided.isEmpty() ? "leave" : "ask";
    }

    @Test
    public void resetsAStaleOffsetEvenIfAProducerWroteFirst() {
        for (long end : new long[] {10, 15, 20, 40}) {
            assertEquals("reset to 10", decide("5 20 |", end, ""));
        }
    }

    @Test
    public void resetsAMemberThatOnlyRepeatsItsStaleOffset() {
        assertEquals("reset to 10", decide("20 | 20", 15, ""));
        assertEquals("reset to 10", decide("5 | 20", 10, ""));
    }

    @Test
    public void asksIfTheGroupHasMovedOnFromAStaleOffset() {
        for (String log : Arrays.asList("20 | 40", "20 | 15", "20 | 20", "5 | 50")) {
            assertEquals("ask", decide(log, 40, ""));
            assertEquals("reset to 10", decide(log, 40, "reset"));
            assertEquals("leave", decide(log, 40, "keep"));
        }
    }

    @Test
    public void neverRewindsAHealthyGroup() {
        for (String log : Arrays.asList("10 |", "10 | 40", "20 5 | 40", "20 | 10 20", "20 | 30 10 40", "20 | x 40")) {
            assertEquals(log, "leave", decide(log, 40, ""));
            assertEquals(log, "leave", decide(log, 40, "reset"));
        }
    }

    @Test
    public void aCompactedHistoryIsNamedAndStopsNothing() {
        assertEquals("unchecked", decide("| 40", 40, ""));
        assertEquals("unchecked", decide("| 40", 40, "reset"));
    }
}
