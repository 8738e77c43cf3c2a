package krabka.finish;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/** Repeats checks with progress messages. All checks share one deadline. */
final class Waiter {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long FIRST_PAUSE_MILLIS = 500;
    private static final long MAX_PAUSE_MILLIS = 5000;

    private long deadline;
    private final Report report;

    Waiter(int timeoutSeconds, Report report) {
        this.deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        this.report = report;
    }

    /** Leaves each later check a single attempt. */
    void stopWaiting() {
        deadline = System.nanoTime();
    }

    /** Repeats an attempt, which returns what it is still waiting for, until it returns nothing. */
    void repeat(Supplier<Optional<String>> attempt) {
        long nextMessage = System.nanoTime();
        long pause = FIRST_PAUSE_MILLIS;
        for (Optional<String> awaited = run(attempt); awaited.isPresent(); awaited = run(attempt)) {
            long now = System.nanoTime();
            if (now - deadline >= 0) {
                throw Stop.timedOut(awaited.get());
            }
            if (now - nextMessage >= 0) {
                report.say("Waiting for " + awaited.get() + ".");
                nextMessage = now + PROGRESS_NANOS;
            }
            try {
                Thread.sleep(Math.min(pause, TimeUnit.NANOSECONDS.toMillis(deadline - now) + 1));
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
            pause = Math.min(pause * 2, MAX_PAUSE_MILLIS);
        }
    }

    /** Repeats an action while Kafka reports a temporary error. */
    void retry(Runnable action) {
        repeat(() -> {
            action.run();
            return Optional.empty();
        });
    }

    private static Optional<String> run(Supplier<Optional<String>> attempt) {
        try {
            return attempt.get();
        } catch (KafkaException e) {
            if (!Errors.isTemporary(e)) {
                throw e;
            }
            return Optional.of("an answer from Kafka (" + Errors.describe(e) + ")");
        }
    }
}
