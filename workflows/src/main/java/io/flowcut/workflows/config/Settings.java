package io.flowcut.workflows.config;

import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.AddedFields;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the configuration records say of their components. A component with a {@link Setting} is a key that users can set.
 * One without belongs to the method, or to a preset of training: it is part of the request, and nobody needs to set it.
 */
public final class Settings {
    private Settings() {}

    /** Names a config record: the part of each key before the dot. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    public @interface Section {
        String value();
    }

    /** Documents one configuration key and the values it may take. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Setting {
        /** What the key does, with the unit of its value. */
        String value();

        double min() default Double.NEGATIVE_INFINITY;

        /** Largest allowed number. */
        double max() default Double.POSITIVE_INFINITY;

        /** Allowed words; empty when any will do. */
        String[] oneOf() default {};

        /** An enum whose constants, in lower case, are allowed words too. */
        Class<? extends Enum<?>>[] orConstantOf() default {};

        /** What a text value must look like. */
        Form form() default Form.ANY;
    }

    /** The forms of text values, each as the program checks it and as users are told it. */
    public enum Form {
        ANY("(?s).*", ""),
        MODEL("[A-Za-z0-9][A-Za-z0-9._-]{0,99}|.*/.*", "a name or a path"),
        MODEL_OR_EMPTY("|" + MODEL.pattern, "a name, a path, or empty"),
        DIGEST_OR_EMPTY("|[0-9a-f]{64}", "64 hexadecimal digits in lower case, or empty"),
        DEVICE("auto|cpu|gpu(:[0-9]{1,2})?", "auto, cpu, gpu, or gpu:N for the GPU of that number"),
        FEATURE_SIZE(
                "auto|fit[1-9][0-9]{1,3}|[1-9][0-9]{1,3}x[1-9][0-9]{1,3}", "auto, or a size such as 480x848 or fit360"),
        SIZE_OR_EMPTY("|[1-9][0-9]{0,4}x[1-9][0-9]{0,4}", "a size such as 1280x720, or empty"),
        FIRST_FRAME("auto|0|1", "auto, 0 or 1"),
        LAYOUT("|files|packed", "files, packed, or empty"),
        OBJECT_OR_EMPTY("|\\{[\\s\\S]*\\}", "a JSON object, or empty"),
        HEAD("|pretrained|random", "pretrained, random, or empty");

        private final String pattern;
        private final String words;

        Form(String pattern, String words) {
            this.pattern = pattern;
            this.words = words;
        }

        /** A regular expression. */
        public String pattern() {
            return pattern;
        }
    }

    /**
     * Checks every setting of a config record.
     *
     * @throws FlowCutException of type Config that names the key, the value and what is allowed
     */
    public static void check(Record config) {
        String section = config.getClass().getAnnotation(Section.class).value();
        for (RecordComponent component : config.getClass().getRecordComponents()) {
            Setting setting = component.getAnnotation(Setting.class);
            if (setting != null) {
                Object value = AddedFields.value(component, config);
                if (!fits(value, setting)) {
                    throw invalid(section + "." + component.getName(), value, allowed(setting));
                }
            }
        }
    }

    /** The values of all settings of a config record or of its sections, by {@code section.name}. */
    public static Map<String, Object> values(Record config) {
        Section section = config.getClass().getAnnotation(Section.class);
        Map<String, Object> values = new LinkedHashMap<>();
        for (RecordComponent component : config.getClass().getRecordComponents()) {
            Object value = AddedFields.value(component, config);
            if (section == null) {
                values.putAll(values((Record) value));
            } else if (component.isAnnotationPresent(Setting.class)) {
                values.put(section.value() + "." + component.getName(), value);
            }
        }
        return values;
    }

    /** A copy of a config record in which the named components have other values. */
    @SuppressWarnings("unchecked") // a record is final, so its class makes another T
    public static <T extends Record> T with(T config, Map<String, ?> changed) {
        RecordComponent[] components = config.getClass().getRecordComponents();
        if (!Stream.of(components).map(RecordComponent::getName).toList().containsAll(changed.keySet())) {
            throw new IllegalArgumentException(config.getClass() + " lacks one of " + changed.keySet());
        }
        Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] values = Stream.of(components)
                .map(one -> changed.containsKey(one.getName())
                        ? changed.get(one.getName())
                        : AddedFields.value(one, config))
                .toArray();
        try {
            return (T) config.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof FlowCutException invalid
                    ? invalid
                    : new IllegalStateException(config.getClass() + " cannot be built", e);
        }
    }

    /** A copy of a config record with other defaults. A named component keeps its value if the user has changed that. */
    public static <T extends Record> T withDefaults(T config, T usual, Map<String, ?> defaults) {
        Map<String, ?> unchanged = new HashMap<>(defaults);
        Stream.of(config.getClass().getRecordComponents())
                .filter(one -> !Objects.equals(AddedFields.value(one, config), AddedFields.value(one, usual)))
                .forEach(one -> unchanged.remove(one.getName()));
        return with(config, unchanged);
    }

    /** The words that a setting allows; none where any will do. */
    public static List<String> words(Setting setting) {
        Stream<String> constants = Stream.of(setting.orConstantOf())
                .flatMap(type -> Stream.of(type.getEnumConstants()))
                .map(constant -> constant.name().toLowerCase(Locale.ROOT));
        return Stream.concat(Stream.of(setting.oneOf()), constants).toList();
    }

    private static boolean fits(Object value, Setting setting) {
        if (value instanceof Number number) {
            return number.doubleValue() >= setting.min() && number.doubleValue() <= setting.max();
        }
        if (value instanceof String text) {
            boolean known = words(setting).isEmpty() || words(setting).contains(text);
            return known && text.matches(setting.form().pattern);
        }
        return true;
    }

    /** The allowed values in words, for messages and the configuration table; empty when anything is allowed. */
    public static String allowed(Setting setting) {
        if (!words(setting).isEmpty()) {
            return String.join(" | ", words(setting));
        }
        if (setting.form() != Form.ANY) {
            return setting.form().words;
        }
        boolean low = setting.min() != Double.NEGATIVE_INFINITY;
        boolean high = setting.max() != Double.POSITIVE_INFINITY;
        if (low && high) {
            return number(setting.min()) + " to " + number(setting.max());
        }
        return low ? "at least " + number(setting.min()) : high ? "at most " + number(setting.max()) : "";
    }

    /**
     * A number as people and tools write it: 29.97, 29,97 or 30000/1001.
     *
     * @throws NumberFormatException also for 1,500 and 10,000, whose comma may separate thousands
     */
    public static double decimal(String text) {
        String[] fraction = text.split("/", 2);
        if (fraction.length == 2) {
            return Double.parseDouble(withPoint(fraction[0])) / Double.parseDouble(withPoint(fraction[1]));
        }
        return Double.parseDouble(withPoint(text));
    }

    /** A number with a point for its decimal comma. A comma that may separate thousands stays. */
    static String withPoint(String number) {
        return number.matches("[1-9],\\d{3}|[1-9]\\d*,000") ? number : number.replace(',', '.');
    }

    /** The truth that a word stands for, if any. */
    public static Optional<Boolean> truth(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> Optional.of(true);
            case "false", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** The exception for a value that a key cannot take. */
    public static FlowCutException invalid(String key, @Nullable Object value, String allowed) {
        return FlowCutException.config(
                key + ": " + value + " is not allowed" + (allowed.isEmpty() ? "" : "; allowed: " + allowed));
    }

    private static String number(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }
}
