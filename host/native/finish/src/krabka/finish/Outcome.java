package krabka.finish;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/** Collects what keeps the restore from finishing, so that one problem does not skip independent steps. */
final class Outcome {
    private final List<Stop> problems = new ArrayList<>();
    private final List<String> closingLines = new ArrayList<>();

    /** Adds a line that is printed after all problems. */
    void closeWith(String line) {
        closingLines.add(line);
    }

    List<String> closingLines() {
        return closingLines;
    }

    void add(Stop problem) {
        problems.add(problem);
    }

    /** Runs a step, and returns whether it succeeded. Wrong flags and missing rights end the whole run. */
    boolean attempt(String goal, Runnable step) {
        int before = problems.size();
        try {
            step.run();
        } catch (Stop stop) {
            if (stop.exitCode == Stop.REFUSED) {
                throw stop;
            }
            add(stop);
        } catch (KafkaException e) {
            if (Errors.isForbidden(e)) {
                throw e;
            }
            add(Stop.rejected(goal, e));
        }
        return problems.size() == before;
    }

    List<String> messages() {
        return problems.stream().map(Stop::getMessage).distinct().collect(Collectors.toList());
    }

    /** Refusals and failures come first. Otherwise the earliest problem counts: later ones may follow from it. */
    int exitCode() {
        for (int code : Arrays.asList(Stop.REFUSED, Stop.FAILED)) {
            if (problems.stream().anyMatch(problem -> problem.exitCode == code)) {
                return code;
            }
        }
        return problems.isEmpty() ? 0 : problems.get(0).exitCode;
    }
}
