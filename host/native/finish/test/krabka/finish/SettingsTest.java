package krabka.finish;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.junit.Test;

/** The restore's own settings are reverted, and the operator's are not. */
public final class SettingsTest {
    private static List<AlterConfigOp> release(String key, String value) {
        return Retention.release(Collections.singletonMap(key, value));
    }

    @Test
    public void releasesOnlySuspendedValues() {
        for (String key : Arrays.asList("retention.ms", "local.retention.bytes", "max.compaction.lag.ms")) {
            assertEquals(Arrays.asList(Settings.set(key, "604800000")), release(key, "4000000000604800000"));
            assertEquals(Arrays.asList(Settings.set(key, "0")), release(key, "4000000000000000000"));
            assertEquals(Arrays.asList(Settings.delete(key)), release(key, "3000000000000000000"));
            assertEquals(Arrays.asList(Settings.delete(key)), release(key, "5000000000000000000"));
            for (String value : Arrays.asList("-1", "40000", "9223372036854775807", "4611686018427387904")) {
                assertTrue(release(key, value).isEmpty());
            }
        }
        assertTrue(release("segment.ms", "3000000000000000000").isEmpty());
    }

    @Test
    public void removesOnlyThePlansThrottles() {
        Map<String, String> planned = Collections.singletonMap("key", "0:1,0:2");
        assertEquals(planned.keySet(), Throttles.leftovers(planned, Collections.singletonMap("key", "0:1, 0:2")));
        assertEquals(planned.keySet(), Throttles.leftovers(planned, Collections.singletonMap("key", null)));
        assertTrue(Throttles.leftovers(planned, Collections.singletonMap("key", "0:3")).isEmpty());
        assertTrue(Throttles.leftovers(planned, Collections.emptyMap()).isEmpty());
    }

    @Test
    public void neverEnablesElectionsThatTheOperatorHasDisabled() {
        assertTrue(UncleanElections.isSuspended(Settings.BROKER_DEFAULTS, "FaLsE"));
        assertTrue(UncleanElections.isSuspended(Settings.ofTopic("t"), null));
        assertFalse(UncleanElections.isSuspended(Settings.BROKER_DEFAULTS, null));
        for (String value : Arrays.asList("false", "False", "FALSE", "true")) {
            assertFalse(UncleanElections.isSuspended(Settings.BROKER_DEFAULTS, value));
            assertFalse(UncleanElections.isSuspended(Settings.ofTopic("t"), value));
        }
    }
}
