package krabka.finish;

/** Ends the run with a message and one of the documented exit codes. */
final class Stop extends RuntimeException {
    private static final long serialVersionUID = 1;

    final int exitCode;

    private Stop(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    static Stop failed(String message) {
        return new Stop(1, message);
    }

    static Stop refused(String message) {
        return new Stop(2, message);
    }

    static Stop needsOperator(String message) {
        return new Stop(3, "Not finished: " + message);
    }

    static Stop timedOut(String awaited) {
        return new Stop(4, "Not finished: timed out waiting for " + awaited + ". Run this script again.");
    }
}
