package io.flowcut.worker.config;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.config.Spelling;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.AddedFields;
import java.lang.reflect.RecordComponent;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * All configuration keys, as the {@link Section} and {@link Setting} annotations of the config records define them, and
 * the way from values back to the records. A record that joins {@link FlowCutConfig} or {@link PipelineConfig} is
 * configurable and documented with nothing else to do.
 */
public final class ConfigSchema {
    private final Map<String, ConfigKey> keys = new LinkedHashMap<>();

    public ConfigSchema() {
        values(FlowCutConfig.DEFAULT).forEach((key, value) -> keys.put(key.key(), key));
    }

    /** Every key, section by section. */
    public List<ConfigKey> keys() {
        return List.copyOf(keys.values());
    }

    public Optional<ConfigKey> find(String key) {
        return Optional.ofNullable(keys.get(key));
    }

    public boolean hasSection(String section) {
        return keys.values().stream().anyMatch(key -> key.section().equals(section));
    }

    /**
     * The key of this name.
     *
     * @param source where the name stands, for the message
     * @throws FlowCutException of type Config that names the nearest known key
     */
    ConfigKey require(String key, String source) {
        return find(key)
                .orElseThrow(() -> FlowCutException.config(source + ": unknown key " + key + "; did you mean "
                        + nearest(key) + "? (flowcut config lists all keys)"));
    }

    private String nearest(String unknown) {
        String name = unknown.substring(unknown.lastIndexOf('.') + 1);
        return Collections.min(keys.keySet(), Comparator.comparingInt(key -> {
            int distance = Spelling.distance(unknown, key);
            // A right name in the wrong section is nearer than its letters say.
            return key.endsWith(name) ? Math.min(distance, 1) : distance;
        }));
    }

    /** The effective values as sections of keys, for printing and for run.json. */
    public Map<String, Map<String, Object>> sections(Record config) {
        return sections(config, key -> true);
    }

    /** The same of some keys. */
    public Map<String, Map<String, Object>> sections(Record config, Predicate<ConfigKey> wanted) {
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        values(config).forEach((key, value) -> {
            if (wanted.test(key)) {
                sections.computeIfAbsent(key.section(), name -> new LinkedHashMap<>())
                        .put(key.name(), value);
            }
        });
        return sections;
    }

    static Map<ConfigKey, Object> values(Record config) {
        Map<ConfigKey, Object> values = new LinkedHashMap<>();
        collect(config, values);
        return values;
    }

    private static void collect(Record holder, Map<ConfigKey, Object> values) {
        Section section = holder.getClass().getAnnotation(Section.class);
        for (RecordComponent component : holder.getClass().getRecordComponents()) {
            Object value = AddedFields.value(component, holder);

            Setting setting = component.getAnnotation(Setting.class);
            if (section == null) {
                collect((Record) value, values);
            } else if (setting != null) {
                values.put(
                        new ConfigKey(section.value(), component.getName(), component.getGenericType(), setting, value),
                        value);
            }
        }
    }

    /** @param given values of the right type by key, which take the place of the defaults */
    static Record rebuild(Record defaults, Map<String, Object> given) {
        Section section = defaults.getClass().getAnnotation(Section.class);
        Map<String, Object> values = new HashMap<>();
        for (RecordComponent component : defaults.getClass().getRecordComponents()) {
            String name = component.getName();
            Object value = AddedFields.value(component, defaults);
            values.put(
                    name,
                    section == null
                            ? rebuild((Record) value, given)
                            : given.getOrDefault(section.value() + "." + name, value));
        }
        Record built = Settings.with(defaults, values);
        if (section != null) {
            Settings.check(built);
        }
        return built;
    }
}
