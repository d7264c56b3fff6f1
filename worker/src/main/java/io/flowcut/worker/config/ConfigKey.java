package io.flowcut.worker.config;

import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Setting;
import java.lang.reflect.Type;
import java.util.Locale;

/**
 * One configuration key.
 *
 * @param section part before the dot
 * @param name part after the dot
 * @param type Java type of the value: int, long, double, boolean or String
 * @param setting what the key does, and the values that it allows
 * @param defaultValue value when nothing is set
 */
public record ConfigKey(String section, String name, Type type, Setting setting, Object defaultValue) {
    public String description() {
        return setting.value();
    }

    /** {@code section.name}. */
    public String key() {
        return section + "." + name;
    }

    /** Environment variable of the key: {@code ncut.maxMasks} is {@code FLOWCUT_NCUT_MAX_MASKS}. */
    public String environmentName() {
        return ConfigLoader.ENVIRONMENT_PREFIX + snake(section) + "_" + snake(name);
    }

    private static String snake(String camel) {
        return camel.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
    }

    /** What a value looks like: a whole number, a number, true or false, text; with its range where there is one. */
    public String expected() {
        String allowed = Settings.allowed(setting);
        String kind = type == boolean.class
                ? "true | false"
                : type == int.class || type == long.class ? "a whole number" : type == double.class ? "a number" : "";
        if (allowed.isEmpty() || kind.isEmpty()) {
            return kind.isEmpty() ? allowed : kind;
        }
        return kind + " " + (allowed.matches("-?[0-9].*") ? "from " : "") + allowed;
    }

    /**
     * Turns text into a value of this key's type.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type Config that names the key, the text and what is
     *     allowed
     */
    Object parse(String text) {
        String trimmed = text.trim();
        try {
            if (type == int.class) {
                return Integer.valueOf(trimmed);
            }
            if (type == long.class) {
                return Long.valueOf(trimmed);
            }
            if (type == double.class) {
                return Settings.decimal(trimmed);
            }
        } catch (NumberFormatException e) {
            throw Settings.invalid(key(), quoted(text), expected());
        }
        if (type == boolean.class) {
            return Settings.truth(trimmed).orElseThrow(() -> Settings.invalid(key(), quoted(text), expected()));
        }
        return trimmed;
    }

    private static String quoted(String text) {
        return text.isBlank() ? "an empty value" : text.trim();
    }
}
