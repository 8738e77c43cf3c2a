package krabka.finish;

import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Ends a step with a message and one of the documented exit codes. */
final class Stop extends RuntimeException {
    static final int FAILED = 1;
    static final int REFUSED = 2;
    private static final long serialVersionUID = 1;

    final int exitCode;

    private Stop(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    static Stop failed(String message) {
        return new Stop(FAILED, message);
    }

    static Stop rejected(String goal, Throwable error) {
        // Kafka validates all settings of a topic when one changes, even those that an upgrade has removed.
        String advice = Errors.isCausedBy(error, InvalidConfigurationException.class)
                ? "Correct or delete that setting with kafka-configs" : "Correct the cause";
        return failed("Cannot " + goal + " (" + Errors.describe(error) + "). " + advice
                + ", and run this script again.");
    }

    static Stop refused(String message) {
        return new Stop(REFUSED, message);
    }

    static Stop needsOperator(String message) {
        return new Stop(3, "Not finished: " + message);
    }

    static Stop timedOut(String awaited) {
        return new Stop(4, "Not finished: still waiting for " + awaited + ". Run this script again.");
    }
}
