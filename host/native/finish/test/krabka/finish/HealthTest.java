package krabka.finish;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.Test;

/** Each digit is a node. The partition has the replicas 1 to 3, and min.insync.replicas=2. */
public final class HealthTest {
    private static List<Node> nodes(String ids) {
        return ids.chars().mapToObj(digit -> new Node(digit - '0', "host", 9092)).collect(Collectors.toList());
    }

    private static Health health(String inSync, String running, String excused) {
        Node leader = inSync.isEmpty() ? null : nodes(inSync).get(0);
        TopicPartitionInfo partition = new TopicPartitionInfo(0, leader, nodes("123"), nodes(inSync));
        return Health.of(partition, 2, Health.ids(nodes(running)), Health.ids(nodes(excused)));
    }

    @Test
    public void waitsForExpectedNodes() {
        assertEquals(Health.UNAVAILABLE, health("", "123", ""));
        assertEquals(Health.UNAVAILABLE, health("", "1", "3"));
        assertEquals(Health.UNAVAILABLE, health("1", "12", "3"));
        assertEquals(Health.CATCHING_UP, health("12", "12", ""));
    }

    @Test
    public void doesNotWaitForAbsentNodes() {
        assertEquals(Health.OFFLINE, health("", "12", "3"));
        assertEquals(Health.READ_ONLY, health("1", "1", "23"));
        assertEquals(Health.IN_SYNC, health("12", "12", "3"));
    }
}
