package krabka.finish;

/**
 * Decides from a group's commits in one partition whether the group skips records.
 *
 * <p>An offset is stale if it was committed before the restore and lies beyond the restored end: it counts
 * lost records, whose offsets new records reuse. A reset is itself a commit, so every copy of the script sees it.
 */
final class OffsetHistory {
    /** What to do with an offset. */
    enum Verdict {
        SAFE,
        /** A reset repeats nothing that the group has consumed since the restore. */
        RESET,
        /** The group may have skipped records, but a reset would repeat others. */
        ASK,
        /** No commit from before the restore is left: the group is new, or Kafka has cleaned its log. */
        NO_EVIDENCE
    }

    private static final long NONE = -1;

    final long restoredEnd;
    /** The offset after the last record that the group will not receive again. */
    long current;
    /** Where the group continues. Below current only if a share group has acknowledged out of order. */
    long start;
    private long staleOffset = NONE;
    private boolean wasSafe;
    private boolean hasNewCommit;

    OffsetHistory(long restoredEnd, long current) {
        this.restoredEnd = restoredEnd;
        this.current = current;
        this.start = current;
    }

    /** Adds the next commit, in the order of the log. */
    void commit(long offset, boolean isBeforeRestore) {
        hasNewCommit = !isBeforeRestore;
        if (offset <= restoredEnd) {
            staleOffset = NONE;
            wasSafe = true;
        } else if (isBeforeRestore) {
            staleOffset = offset;
        }
    }

    void delete() {
        commit(NONE, false);
    }

    /** The end must be read after the group's offset, or a running consumer could appear to be beyond it. */
    Verdict verdict(long currentEnd) {
        if (current <= restoredEnd) {
            return Verdict.SAFE;
        }
        boolean isBeyondEnd = current > currentEnd;
        // A member that outlives the restore commits its stale offset again, without consuming anything.
        boolean isUnmoved = current == staleOffset && (!hasNewCommit || isBeyondEnd);
        if (currentEnd <= restoredEnd || isUnmoved) {
            return Verdict.RESET;
        }
        if (staleOffset != NONE || isBeyondEnd) {
            return Verdict.ASK;
        }
        return wasSafe ? Verdict.SAFE : Verdict.NO_EVIDENCE;
    }

    long resetTarget() {
        return Math.min(start, restoredEnd);
    }
}
