package krabka.finish;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.stream.Collectors;

/** Formats names and lists for messages and files. */
final class Text {
    private static final int MAX_NAMES = 5;

    private Text() {
    }

    /** Clients choose the names of groups, so a name may contain terminal escapes or line breaks. */
    static String printable(String text) {
        StringBuilder escaped = new StringBuilder();
        for (char letter : text.toCharArray()) {
            if (Character.isISOControl(letter) || Character.getType(letter) == Character.FORMAT) {
                escaped.append(String.format("\\u%04x", (int) letter));
            } else {
                escaped.append(letter);
            }
        }
        return escaped.toString();
    }

    static String jsonString(String text) {
        return '"' + printable(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    /** Returns a count with the first names, such as "2 topics (a, b)". */
    static String counted(String noun, Collection<?> items) {
        String names = items.stream().map(Object::toString).sorted().limit(MAX_NAMES).collect(Collectors.joining(", "));
        return items.size() + " " + noun + (items.size() == 1 ? " (" : "s (") + names
                + (items.size() > MAX_NAMES ? ", ...)" : ")");
    }

    static String sha256(byte[] bytes) {
        try {
            return String.format("%064x", new BigInteger(1, MessageDigest.getInstance("SHA-256").digest(bytes)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java requires SHA-256 of every runtime", e);
        }
    }
}
