package krabka.finish;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.Test;

/** The partition was restored with 10 records, and now has 100. Records follow the share coordinator's schemas. */
public final class ShareStateTest {
    private static final int NEW_EPOCH = 1_000_000;

    private static StateRecord snapshot(int leaderEpoch, long start, boolean isCopy, boolean isBefore) {
        ByteBuffer value = ByteBuffer.allocate(40).putShort((short) 0).putInt(1).putInt(1).putInt(leaderEpoch)
                .putLong(start).putLong(5).putLong(isCopy ? 6 : 5).put((byte) 1);
        return new StateRecord(new byte[] {0, 0}, value.array(), isBefore);
    }

    private static StateRecord acknowledged(long first, long last, boolean isBefore) {
        ByteBuffer value = ByteBuffer.allocate(40).putShort((short) 0).putInt(1).putInt(isBefore ? 0 : NEW_EPOCH)
                .putLong(-1).put((byte) 2).putLong(first).putLong(last).put((byte) 2).putShort((short) 1);
        return new StateRecord(new byte[] {0, 1}, value.array(), isBefore);
    }

    private static String decide(StateRecord... records) {
        OffsetHistory history = new OffsetHistory(10, ShareState.UNSEEN);
        Arrays.stream(records).forEach(record -> new ShareState(record).applyTo(history, NEW_EPOCH));
        OffsetHistory.Verdict verdict = history.verdict(100);
        return verdict + (verdict == OffsetHistory.Verdict.RESET ? " " + history.resetTarget() : "");
    }

    @Test
    public void theCoordinatorsCopyIsNoCommit() {
        assertEquals("RESET 10", decide(snapshot(0, 80, false, true), snapshot(0, 80, true, false)));
        assertEquals("RESET 10", decide(snapshot(3, 80, true, false)));
        assertEquals("ASK", decide(snapshot(0, 80, true, false)));
    }

    @Test
    public void aResetKeepsUnacknowledgedRecordsAndRepeatsNoAcknowledgedPrefix() {
        assertEquals("RESET 4", decide(snapshot(0, 4, false, true), acknowledged(5, 30, true)));
        assertEquals("RESET 10", decide(snapshot(0, 4, false, true), acknowledged(4, 30, true)));
    }

    @Test
    public void progressIsSafeOnlyAfterAReset() {
        assertEquals("ASK", decide(snapshot(0, 80, false, true), acknowledged(80, 99, false)));
        assertEquals("SAFE",
                decide(snapshot(0, 80, false, true), snapshot(0, 10, false, false), acknowledged(10, 99, false)));
        assertEquals("NO_EVIDENCE", decide(snapshot(NEW_EPOCH, 100, true, false)));
    }
}
