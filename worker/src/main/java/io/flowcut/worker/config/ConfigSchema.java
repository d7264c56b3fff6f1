package io.flowcut.worker.config;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.config.Spelling;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.AddedFields;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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

    /** The key of this name, when there is one. */
    public Optional<ConfigKey> find(String key) {
        return Optional.ofNullable(keys.get(key));
    }

    /** Whether a key begins with this section. */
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
                .orElseThrow(() -> new FlowCutException(
                        ErrorType.CONFIG,
                        source + ": unknown key " + key + "; did you mean " + nearest(key)
                                + "? (flowcut config lists all keys)"));
    }

    private String nearest(String unknown) {
        String nearest = "";
        int least = Integer.MAX_VALUE;
        for (String key : keys.keySet()) {
            int distance = Spelling.distance(unknown, key);
            // A right name in the wrong section is nearer than its letters say.
            if (key.endsWith(unknown.substring(unknown.lastIndexOf('.') + 1))) {
                distance = Math.min(distance, 1);
            }
            if (distance < least) {
                least = distance;
                nearest = key;
            }
        }
        return nearest;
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

    /** The keys of a part of the configuration, in order. */
    static Set<String> keysOf(Record part) {
        return values(part).keySet().stream().map(ConfigKey::key).collect(Collectors.toCollection(LinkedHashSet::new));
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

    /**
     * Builds the configuration: defaults, except where a value is given.
     *
     * @param given values of the right type by key
     */
    FlowCutConfig build(Map<String, Object> given) {
        return (FlowCutConfig) rebuild(FlowCutConfig.DEFAULT, given);
    }

    static Record rebuild(Record defaults, Map<String, Object> given) {
        Class<? extends Record> type = defaults.getClass();
        Section section = type.getAnnotation(Section.class);
        List<Class<?>> types = new ArrayList<>();
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Object value = AddedFields.value(component, defaults);
            types.add(component.getType());
            values.add(
                    section == null
                            ? rebuild((Record) value, given)
                            : given.getOrDefault(section.value() + "." + component.getName(), value));
        }
        try {
            Record built =
                    type.getDeclaredConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
            if (section != null) {
                Settings.check(built);
            }
            return built;
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof FlowCutException invalid) {
                throw invalid;
            }
            throw new IllegalStateException(type + " cannot be built", e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " cannot be built", e);
        }
    }
}
