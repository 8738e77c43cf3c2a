package krabka.finish;

import java.util.StringJoiner;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;

/** Classifies and describes Kafka's exceptions, which often wrap the one that matters. */
final class Errors {
    private Errors() {
    }

    static boolean isCausedBy(Throwable error, Class<?> type) {
        return error != null && (type.isInstance(error) || isCausedBy(error.getCause(), type));
    }

    static boolean isTemporary(Throwable error) {
        return isCausedBy(error, RetriableException.class);
    }

    static boolean isForbidden(Throwable error) {
        return isCausedBy(error, AuthorizationException.class);
    }

    /** Returns whether an error concerns only its own topic, group or broker, and a retry cannot help. */
    static boolean isRejection(Throwable error) {
        return !isTemporary(error) && !isForbidden(error);
    }

    static String describe(Throwable error) {
        StringJoiner causes = new StringJoiner(": ");
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause.getClass() != KafkaException.class) {
                causes.add(cause.getClass().getSimpleName());
            }
            if (cause.getMessage() != null) {
                causes.add(cause.getMessage());
            }
        }
        return causes.toString();
    }
}
