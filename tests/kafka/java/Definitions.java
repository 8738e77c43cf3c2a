import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Prints a line for each key of a broker and of a topic: scope, name, type, default, the name of
 * its check, and the check's arguments. tests/kafka/definitions joins the lines of several releases.
 *
 * <p>An unknown kind of validator is an error, so that no release loses a check unnoticed.
 */
public final class Definitions {
    private static final Pattern RANGE_OR_NUMBER =
        Pattern.compile("\\[(\\d+),\\.\\.\\.,(\\d+)] or (-?\\d+)");

    public static void main(String[] arguments) throws Exception {
        print("broker", broker());
        print("topic", topic());
    }

    private static ConfigDef broker() throws Exception {
        return (ConfigDef) Class.forName("kafka.server.KafkaConfig").getMethod("configDef").invoke(null);
    }

    private static ConfigDef topic() throws Exception {
        Field field = Class.forName("org.apache.kafka.storage.internals.log.LogConfig")
            .getDeclaredField("CONFIG");
        field.setAccessible(true);
        return (ConfigDef) field.get(null);
    }

    private static void print(String scope, ConfigDef definition) throws Exception {
        for (ConfigDef.ConfigKey key : definition.configKeys().values()) {
            String row = String.join("\t", scope, key.name, key.type.name(), defaultOf(key), check(key));
            System.out.println(row.strip());
        }
    }

    private static String defaultOf(ConfigDef.ConfigKey key) {
        if (!key.hasDefault() || key.defaultValue == null) {
            return "null";
        }
        String text = ConfigDef.convertToString(key.defaultValue, key.type);
        // This default comes from a hash map of enums, whose order differs between runs.
        if (key.name.equals("listener.security.protocol.map")) {
            return String.join(",", new TreeSet<>(List.of(text.split(","))));
        }
        return text;
    }

    /** Returns the name of the check and its arguments, with a tab between them. */
    private static String check(ConfigDef.ConfigKey key) throws Exception {
        ConfigDef.Validator validator = key.validator;
        if (validator == null) {
            return "any";
        }
        return switch (validator.getClass().getSimpleName()) {
            // A file cannot hold a null.
            case "NonNullValidator" -> "any";
            case "Range" -> "range\t" + bound(validator, "min") + "," + bound(validator, "max");
            case "ValidString" -> "word\t" + words(validator);
            case "CaseInsensitiveValidString" -> "word-in-any-case\t" + words(validator);
            case "NonEmptyString" -> "not-empty";
            case "ValidList" -> listCheck(key) + "\t" + words(field(validator, "validString"));
            case "ThrottledReplicaListValidator" -> "replicas";
            case "MetadataVersionValidator" -> "version\t" + versions(key);
            case "ControllerQuorumVotersValidator", "ControllerQuorumBootstrapServersValidator" -> "quorum";
            default -> checkInCode(key);
        };
    }

    private static String listCheck(ConfigDef.ConfigKey key) throws Exception {
        try {
            return (Boolean) field(key.validator, "isEmptyAllowed") ? "items" : "some-items";
        } catch (NoSuchFieldException beforeKafka42) {
            return "words";
        }
    }

    /** Recognises a validator without fields by its description. */
    private static String checkInCode(ConfigDef.ConfigKey key) {
        String description = key.validator.toString();
        Matcher range = RANGE_OR_NUMBER.matcher(description);
        if (range.matches()) {
            return "range-or\t" + range.group(1) + "," + range.group(2) + "," + range.group(3);
        }
        if (description.startsWith("The default value of -1") && !accepts(key, 0) && !accepts(key, -2)) {
            return "positive-or\t-1";
        }
        throw new IllegalStateException(key.name + " has an unknown validator: " + description);
    }

    /** Returns the names of versions, such as 3.9-IV0, and of the releases that stand for one. */
    private static String versions(ConfigDef.ConfigKey key) {
        TreeSet<String> names = new TreeSet<>();
        for (String version : key.validator.toString().replaceAll("[\\[\\]]", "").split(", ")) {
            names.addAll(List.of(version, version.split("-")[0]));
        }
        names.removeIf(name -> !accepts(key, name));
        return String.join(",", names);
    }

    private static boolean accepts(ConfigDef.ConfigKey key, Object value) {
        try {
            key.validator.ensureValid(key.name, value);
            return true;
        } catch (ConfigException refused) {
            return false;
        }
    }

    private static String bound(Object range, String name) throws Exception {
        Object bound = field(range, name);
        return bound == null ? "" : bound.toString();
    }

    private static String words(Object validator) throws Exception {
        Collection<?> words = (Collection<?>) field(validator, "validStrings");
        return String.join(",", words.stream().map(Object::toString).toList());
    }

    private static Object field(Object owner, String name) throws Exception {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
