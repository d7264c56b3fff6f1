package io.flowcut.worker.config;

import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Setting;
import java.util.Locale;

/**
 * One configuration key, {@code section.name}, with the value that it has in some configuration.
 *
 * @param type Java type of the value: int, long, double, boolean or String
 */
public record ConfigKey(String section, String name, Class<?> type, Setting setting, Object value) {
    public String key() {
        return section + "." + name;
    }

    /** Environment variable of the key: {@code ncut.maxMasks} is {@code FLOWCUT_NCUT_MAX_MASKS}. */
    public String environmentName() {
        String words = key().replace('.', '_').replaceAll("([a-z0-9])([A-Z])", "$1_$2");
        return ConfigLoader.ENVIRONMENT_PREFIX + words.toUpperCase(Locale.ROOT);
    }

    /** What a value looks like: a whole number, a number, true or false, text; with its range where there is one. */
    public String expected() {
        String allowed = Settings.allowed(setting);
        String kind = switch (type.getName()) {
            case "boolean" -> "true | false";
            case "int", "long" -> "a whole number";
            case "double" -> "a number";
            default -> "";
        };
        if (allowed.isEmpty() || kind.isEmpty()) {
            return kind.isEmpty() ? allowed : kind;
        }
        return kind + " " + (allowed.matches("-?[0-9].*") ? "from " : "") + allowed;
    }

    /** Turns text into a value of this key's type, or fails with a message that says what is allowed. */
    Object parse(String text) {
        String trimmed = text.trim();
        try {
            return switch (type.getName()) {
                case "boolean" -> Settings.truth(trimmed).orElseThrow(IllegalArgumentException::new);
                case "int" -> Integer.valueOf(trimmed);
                case "long" -> Long.valueOf(trimmed);
                case "double" -> Settings.decimal(trimmed);
                default -> trimmed;
            };
        } catch (IllegalArgumentException e) {
            throw Settings.invalid(key(), text.isBlank() ? "an empty value" : trimmed, expected());
        }
    }
}
