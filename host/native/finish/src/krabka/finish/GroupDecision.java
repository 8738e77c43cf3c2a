package krabka.finish;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Combines the verdicts on a group's partitions with the operator's flags. */
final class GroupDecision {
    final Map<TopicPartition, Long> resets = new HashMap<>();
    /** The partitions that need --reset-group or --keep-group. */
    final List<TopicPartition> undecided = new ArrayList<>();
    boolean isUnchecked;
    private final boolean wantsReset;
    private final boolean wantsKeep;

    GroupDecision(boolean wantsReset, boolean wantsKeep) {
        this.wantsReset = wantsReset;
        this.wantsKeep = wantsKeep;
    }

    /** A safe offset is never reset, so repeating a command with --reset-group does not rewind twice. */
    void add(TopicPartition partition, OffsetHistory history, long currentEnd, boolean mayLackCommits) {
        OffsetHistory.Verdict verdict = history.verdict(currentEnd);
        if (verdict == OffsetHistory.Verdict.RESET || verdict == OffsetHistory.Verdict.ASK && wantsReset) {
            resets.put(partition, history.resetTarget());
        } else if (verdict == OffsetHistory.Verdict.ASK && !wantsKeep) {
            undecided.add(partition);
        } else if (verdict == OffsetHistory.Verdict.NO_EVIDENCE) {
            isUnchecked |= mayLackCommits && !wantsKeep;
        }
    }
}
