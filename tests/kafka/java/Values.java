import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Tries values for every key of this release, and prints a line for each trial. Its columns are the
 * kind of trial, Kafka's refusal or nothing, and the settings as KEY=VALUE.
 *
 * <p>The arguments are the settings that each node has unless a trial replaces them. Standard input
 * has further trials: the settings of each in one line, with tabs between them.
 */
public final class Values {
    private static final Pattern NUMBER = Pattern.compile("-?\\d+");
    private static final List<String> GROUPS = List.of("group.consumer.", "group.share.", "group.streams.");
    private static final int DRAWN_FOR_EACH_GROUP = 100;

    private static final StringBuilder ANSWERS = new StringBuilder();
    private static List<String> base;

    public static void main(String[] arguments) throws Exception {
        base = List.of(arguments);
        Collection<ConfigKey> brokerKeys = KafkaConfig.configDef().configKeys().values();
        for (ConfigKey key : brokerKeys) {
            for (String value : values(key)) {
                judge("broker", List.of(key.name + "=" + value));
            }
        }
        Field topicKeys = LogConfig.class.getDeclaredField("CONFIG");
        topicKeys.setAccessible(true);
        for (ConfigKey key : ((ConfigDef) topicKeys.get(null)).configKeys().values()) {
            for (String value : values(key)) {
                judge("topic", List.of(key.name + "=" + value));
            }
        }
        for (String prefix : GROUPS) {
            tryGroup(brokerKeys.stream()
                .filter(key -> key.name.startsWith(prefix) && key.defaultValue instanceof Number)
                .toList());
        }
        new BufferedReader(new InputStreamReader(System.in)).lines()
            .forEach(line -> judge("between", List.of(line.split("\t"))));
        System.out.print(ANSWERS);
    }

    /** Returns values of a wrong type, at and beyond each bound, and valid ones. */
    private static Set<String> values(ConfigKey key) {
        Set<String> values = new LinkedHashSet<>();
        if (key.type == ConfigDef.Type.CLASS) {
            return values;
        }
        values.addAll(List.of("x", ""));
        if (key.hasDefault() && key.defaultValue != null) {
            values.add(ConfigDef.convertToString(key.defaultValue, key.type));
        }
        String allowed = key.validator == null ? "" : key.validator.toString();
        switch (key.type) {
            case BOOLEAN -> values.addAll(List.of("TRUE", "false", "1"));
            case SHORT -> values.addAll(integers(allowed, Short.MAX_VALUE));
            case INT -> values.addAll(integers(allowed, Integer.MAX_VALUE));
            case LONG -> values.addAll(integers(allowed, Long.MAX_VALUE));
            case DOUBLE -> values.addAll(List.of(
                "-0.01", "0", ".5", "0.51", "1", "1.01", "1e-1f", "0x1p-1", "NaN", "nan", "Infinity", "0,5"));
            default -> values.addAll(texts(allowed));
        }
        return values;
    }

    private static Set<String> integers(String allowed, long most) {
        Set<String> values = new LinkedHashSet<>(List.of("1.0", "-1", "0", "+1", Long.toString(most)));
        values.add(BigInteger.valueOf(most).add(BigInteger.ONE).toString());
        NUMBER.matcher(allowed).results().forEach(bound -> values.addAll(around(Long.parseLong(bound.group()))));
        return values;
    }

    private static List<String> around(long number) {
        return List.of(Long.toString(number - 1), Long.toString(number), Long.toString(number + 1));
    }

    private static Set<String> texts(String allowed) {
        Set<String> values = new LinkedHashSet<>(List.of("a,,b"));
        if (allowed.startsWith("[partitionId]")) {
            values.addAll(List.of("*", "0:1, 1:2,", "*,", "*,0:1", "0:", "0:1:2"));
        } else if (allowed.endsWith("]")) {
            for (String word : allowed.replaceAll(".*\\[|]", "").split(", ")) {
                values.addAll(List.of(word, word.toLowerCase(Locale.ROOT), word.toUpperCase(Locale.ROOT)));
                values.addAll(word.contains(".")
                    ? List.of(word.split("-")[0], word.split("-")[0] + ".1")
                    : List.of(word + ",", word + " , " + word));
            }
        }
        return values;
    }

    /** Sets each number of a kind of group to the defaults of the others, and draws some pairs. */
    private static void tryGroup(List<ConfigKey> keys) {
        Set<String> numbers = new TreeSet<>();
        keys.forEach(key -> numbers.addAll(around(((Number) key.defaultValue).longValue())));
        List<String> accepted = new ArrayList<>();
        for (ConfigKey key : keys) {
            for (String number : numbers) {
                String setting = key.name + "=" + number;
                if (isInRange(key, number) && judge("between", List.of(setting))) {
                    accepted.add(setting);
                }
            }
        }
        Random random = new Random(1);
        for (int drawn = 0; drawn < DRAWN_FOR_EACH_GROUP && !accepted.isEmpty(); drawn++) {
            judge("between", random.ints(4, 0, accepted.size()).mapToObj(accepted::get).toList());
        }
    }

    private static boolean isInRange(ConfigKey key, String number) {
        try {
            Object value = ConfigDef.parseType(key.name, number, key.type);
            if (key.validator != null) {
                key.validator.ensureValid(key.name, value);
            }
            return true;
        } catch (RuntimeException refused) {
            return false;
        }
    }

    /** Returns whether Kafka accepts the settings. */
    private static boolean judge(String kind, List<String> settings) {
        String refusal = "";
        try {
            if (kind.equals("topic")) {
                new LogConfig(properties(List.of(), settings));
            } else {
                start(KafkaConfig.fromProps(properties(base, settings), false));
            }
        } catch (Exception thrown) {
            refusal = String.valueOf(thrown.getMessage()).replaceAll("\\s", " ");
        }
        ANSWERS.append(kind + "\t" + refusal + "\t" + String.join("\t", settings) + "\n");
        return refusal.isEmpty();
    }

    /** Repeats the calls with which a starting node reads the configuration. */
    private static void start(KafkaConfig config) throws Exception {
        Sensor.RecordingLevel.forName(config.getString("metrics.recording.level"));
        config.valuesWithPrefixOverride("listener.name.plaintext.");
        if (config.getList("process.roles").contains("broker")) {
            Map<String, Object> defaults = config.extractLogConfigMap();
            validate(defaults, config.getBoolean("remote.log.storage.system.enable"));
            new LogConfig(defaults);
        }
    }

    /** Calls what LogManager.apply calls. Kafka 3.5 has no rules about remote storage there. */
    private static void validate(Map<String, Object> defaults, boolean isTiered) throws Exception {
        try {
            try {
                LogConfig.class.getMethod("validateBrokerLogConfigValues", Map.class, boolean.class)
                    .invoke(null, defaults, isTiered);
            } catch (NoSuchMethodException beforeKafka36) {
                LogConfig.class.getMethod("validateValues", Map.class).invoke(null, defaults);
            }
        } catch (InvocationTargetException refused) {
            throw (Exception) refused.getCause();
        }
    }

    private static Properties properties(List<String> first, List<String> later) {
        Properties properties = new Properties();
        for (List<String> settings : List.of(first, later)) {
            for (String setting : settings) {
                String[] parts = setting.split("=", 2);
                properties.put(parts[0], parts[1]);
            }
        }
        return properties;
    }
}
