package krabka.finish;

import java.util.Map;
import java.util.TreeMap;

/** Decodes Kafka's ShareSnapshotValue or ShareUpdateValue, and interprets it as a commit. */
final class ShareState {
    /** The offset of a history before its first record. */
    static final long UNSEEN = Long.MIN_VALUE;
    private static final int SNAPSHOT_TYPE = 0;
    private static final int UPDATE_TYPE = 1;
    private static final byte AVAILABLE = 0;

    private final boolean isBeforeRestore;
    private final boolean isSnapshot;
    /** The coordinator copies the snapshots of idle groups every few minutes, and deletes the originals. */
    private final boolean isCopy;
    private final int leaderEpoch;
    private final long startOffset;
    /** The first offset and the end of each batch that will not be delivered again. */
    private final Map<Long, Long> delivered = new TreeMap<>();

    ShareState(StateRecord record) {
        if (record.type > UPDATE_TYPE) {
            throw new IllegalArgumentException("unknown type");
        }
        isBeforeRestore = record.isBeforeRestore;
        isSnapshot = record.type == SNAPSHOT_TYPE;
        record.readVersion(0);
        record.skip(isSnapshot ? 2 * Integer.BYTES : Integer.BYTES); // SnapshotEpoch, StateEpoch
        leaderEpoch = record.value.getInt();
        startOffset = record.value.getLong();
        long createTime = isSnapshot ? record.value.getLong() : 0;
        long writeTime = isSnapshot ? record.value.getLong() : 0;
        isCopy = createTime != writeTime;
        for (int batches = record.readVarint() - 1; batches > 0; batches--) {
            long firstOffset = record.value.getLong();
            long lastOffset = record.value.getLong();
            if (record.value.get() != AVAILABLE) {
                delivered.put(firstOffset, lastOffset + 1);
            }
            record.skip(Short.BYTES); // DeliveryCount
            record.skipTaggedFields();
        }
    }

    void applyTo(OffsetHistory history, long firstNewEpoch) {
        long deliveredEnd = delivered.values().stream().reduce(startOffset, Math::max);
        // An update has only the changed batches, and -1 for an unchanged start.
        long offset = isSnapshot ? deliveredEnd : Math.max(deliveredEnd, history.current);
        if (history.current == UNSEEN && !isBeforeRestore && isCopy && leaderEpoch < firstNewEpoch) {
            history.commit(offset, true);
            // An operator's reset stores no leader epoch, so such a copy may also be from after the restore.
            history.commit(offset, leaderEpoch > 0);
        } else if (offset != history.current) {
            history.commit(offset, isBeforeRestore);
        }
        history.current = offset;
        history.start = Math.max(0, isSnapshot ? startOffset : Math.max(startOffset, history.start));
        // The stored start lags behind the latest acknowledgements.
        delivered.forEach((first, end) -> {
            if (first <= history.start) {
                history.start = Math.max(history.start, end);
            }
        });
    }
}
