package io.flowcut.worker.config;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.AddedFields;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All configuration keys, as the {@link Section} and {@link Setting} annotations of the config records define them, and
 * the way from values back to the records. A record that joins {@link FlowCutConfig} or {@link PipelineConfig} is
 * configurable and documented with nothing else to do.
 */
public final class ConfigSchema {
    private ConfigSchema() {}

    /** The keys of a configuration, or of a part of it, section by section and with the values that they have there. */
    public static List<ConfigKey> keys(Record config) {
        Section section = config.getClass().getAnnotation(Section.class);
        List<ConfigKey> keys = new ArrayList<>();
        for (RecordComponent component : config.getClass().getRecordComponents()) {
            Object value = AddedFields.value(component, config);
            Setting setting = component.getAnnotation(Setting.class);
            if (section == null) {
                keys.addAll(keys((Record) value));
            } else if (setting != null) {
                keys.add(new ConfigKey(section.value(), component.getName(), component.getType(), setting, value));
            }
        }
        return keys;
    }

    /** The values of some parts of a configuration by {@code section.name}. */
    public static Map<String, Object> values(Record... parts) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Record part : parts) {
            values.putAll(Settings.values(part));
        }
        return values;
    }

    /** The values by section and then by name, as run.json has them. */
    public static Map<String, Map<String, Object>> sections(List<ConfigKey> keys) {
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        for (ConfigKey key : keys) {
            sections.computeIfAbsent(key.section(), name -> new LinkedHashMap<>())
                    .put(key.name(), key.value());
        }
        return sections;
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
